#!/usr/bin/python3
"""orders.py NAME HOST:PORT PAUSE_MS [prepare_threshold=None]

psycopg 3 with its defaults, which prepare a statement after its fifth use. Each of four connections inserts one row per
transaction into the table `pooled`, and some are rolled back. Nothing is retried. It runs until it is killed, and prints
"ok ID MS" for a commit, "undone ID MS" for a rollback, and "error ID MS TEXT".
"""
import itertools
import os
import sys
import threading
import time

import psycopg

LANES = 4
name, place, pause_ms, *settings = sys.argv[1:]
options = {"prepare_threshold": None} if settings == ["prepare_threshold=None"] else {}


def journal(what, key, text=""):
    os.write(1, f"{what} {key} {time.monotonic_ns() // 1000000} {' '.join(str(text).split())}\n".encode())


def work(lane):
    connection = None
    for number in itertools.count(lane):
        key = f"{name}-{lane}-{number}"
        time.sleep(int(pause_ms) / 1000)
        try:
            if connection is None or connection.closed:
                connection = psycopg.connect(f"postgresql://app:app@{place}/app", **options)
            # psycopg forgets its prepared statements at a rollback, so only the first connection makes any.
            undoes = lane == 0 and number % LANES == 0
            with connection.transaction(force_rollback=undoes):
                connection.execute("INSERT INTO pooled VALUES (%s)", [key])
                connection.execute("SELECT count(*) FROM pooled WHERE id = %s", [key])
            journal("undone" if undoes else "ok", key)
        except psycopg.Error as error:
            journal("error", key, error)


for each in range(LANES):
    threading.Thread(target=work, args=[each]).start()
