"""SQLAlchemy's default pool, on psycopg2 or PyMySQL."""
from sqlalchemy import create_engine, text
from lanes import HOST, KIND, PORT, SQL, VARIANT, WORK, driver_options, inside, run

scheme = {"pgsql": "postgresql", "mysql": "mysql+pymysql"}[KIND]
engine = create_engine(f"{scheme}://app:app@/app", connect_args=dict(host=HOST, port=int(PORT), **driver_options()),
                       pool_pre_ping=VARIANT == "checked")


def request(key):
    with engine.begin() as connection:
        connection.execute(text(SQL.replace("?", ":key")), {"key": key})
        inside()
        connection.execute(text(WORK))


run(request)
