"""Keeps the orders in MariaDB, by the recipe of docs/tasks/applications.md.

docs/store/recipes.md has the table and the settings:

    ORDERS_DATABASE   SQLAlchemy's URL
    ORDERS_ENGINE     further arguments of create_engine, as JSON
"""
import json
import os
import time

from sqlalchemy import create_engine, exc, text

UNAVAILABLE = (exc.OperationalError,)
RETRY_FOR_S = 30
RETRY_AFTER_S = 0.1

# A repeated order is a write too. Its commit waits for a standby, which then
# also has the first attempt, whose commit may never have been acknowledged.
INSERT = text("INSERT INTO orders (id, body) VALUES (:key, :order)"
              " ON DUPLICATE KEY UPDATE attempts = attempts + 1")
# The address reaches a standby just before its promotion, when it may still lack
# orders. A read-only server refuses FOR UPDATE, so the read waits for the primary.
SELECT = text("SELECT body FROM orders WHERE id = :key FOR UPDATE")

engine = create_engine(os.environ["ORDERS_DATABASE"], hide_parameters=True,
                       **json.loads(os.environ.get("ORDERS_ENGINE", "{}")))


def transact(*statements, **values):
    """Commits the statements, and returns the value that the last one selects.

    They are repeated if the server is lost or read-only. A commit may have
    succeeded although it raised an error, so they must be idempotent."""
    deadline = time.monotonic() + RETRY_FOR_S
    while True:
        try:
            with engine.begin() as connection:
                for statement in statements:
                    result = connection.execute(statement, values)
                return result.scalar()
        except UNAVAILABLE:
            if time.monotonic() >= deadline:
                raise
            time.sleep(RETRY_AFTER_S)


def keep(key, order):
    return transact(INSERT, SELECT, key=key, order=order)


def find(key):
    return transact(SELECT, key=key)


def is_writable():
    return transact(text("SELECT @@read_only")) in (0, "OFF")
