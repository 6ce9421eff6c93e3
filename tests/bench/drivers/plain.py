"""psycopg2, PyMySQL or redis-py without a pool, in one lane. It pauses for 25 ms after a request, and for 50 ms after an error.
default: keeps its connection until an error. fresh: opens one for each request."""
import itertools
import sys
import time
from lanes import HOST, KIND, PORT, SQL, attempt, driver_options, inside

driver = __import__({"pgsql": "psycopg2", "mysql": "pymysql", "redis": "redis"}[KIND])
connection = None


def connect():
    login = dict(host=HOST, port=int(PORT), password="app", **driver_options())
    return driver.Redis(username="app", **login) if KIND == "redis" else driver.connect(user="app", database="app", **login)


def request(key):
    global connection
    used, connection = connection or connect(), None
    try:
        if KIND == "redis":
            used.execute_command(*SQL.replace("?", key).split())
        else:
            used.cursor().execute(SQL.replace("?", "%s"), (key,))
            inside()
            used.commit()
        if sys.argv[1] == "default":
            connection = used
    finally:
        if not connection:
            used.close()


for number in itertools.count():
    time.sleep(0.025 if attempt(request, 0, number) else 0.05)
