"""LISTEN with psycopg2. It only waits, and connects again when it is told of an error."""
import select
from contextlib import closing
import psycopg2
from lanes import HOST, PORT, driver_options, receive


def messages():
    with closing(psycopg2.connect(host=HOST, port=PORT, dbname="app", user="app", password="app", **driver_options())) as connection:
        connection.autocommit = True
        connection.cursor().execute("LISTEN news")
        while True:
            select.select([connection], [], [])
            connection.poll()
            while connection.notifies:
                yield connection.notifies.pop(0).payload


receive(messages)
