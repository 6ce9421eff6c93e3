"""Django with persistent connections. Each lane is a thread of the web server, with the signals that Django sends around a request."""
import django
from django.conf import settings
from django.core.signals import request_finished, request_started
from django.db import connection, transaction
from lanes import HOST, KIND, PORT, SQL, VARIANT, WORK, driver_options, inside, run

database = {"ENGINE": "django.db.backends." + {"pgsql": "postgresql", "mysql": "mysql"}[KIND], "OPTIONS": driver_options(),
            "HOST": HOST, "PORT": PORT, "NAME": "app", "USER": "app", "PASSWORD": "app", "CONN_MAX_AGE": 600}
if VARIANT == "checked":
    database |= {"CONN_HEALTH_CHECKS": True} if django.VERSION >= (4, 1) else {"CONN_MAX_AGE": 0}
settings.configure(USE_TZ=True, DATABASES={"default": database})
django.setup()


def request(key):
    request_started.send(None)
    try:
        with transaction.atomic(), connection.cursor() as cursor:
            cursor.execute(SQL.replace("?", "%s"), [key])
            inside()
            cursor.execute(WORK)
    finally:
        request_finished.send(None)


run(request)
