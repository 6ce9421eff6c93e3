#!/usr/bin/python3
"""sessions.py HOST:PORT: prints what a client of a pooler sees of another client's session. The pool must be idle."""
import sys

import psycopg


def connect():
    return psycopg.connect(f"postgresql://app:app@{sys.argv[1]}/app", autocommit=True, prepare_threshold=None)


SEEN = {
    "SET": "current_setting('statement_timeout') = '77s'",
    "advisory lock": "EXISTS (SELECT FROM pg_locks WHERE locktype = 'advisory' AND objid = 77)",
    "temporary table": "to_regclass('pg_temp.left_over') IS NOT NULL",
    "PREPARE": "EXISTS (SELECT FROM pg_prepared_statements WHERE name = 'left_over')",
    "LISTEN": "EXISTS (SELECT FROM pg_listening_channels())",
    "cursor": "EXISTS (SELECT FROM pg_cursors WHERE name = 'left_over')",
}
one, others = connect(), [connect() for _ in range(10)]
first = one.execute("SELECT pg_backend_pid(), pg_advisory_lock(77); SET statement_timeout = '77s'; CREATE TEMP TABLE left_over (); "
                    "PREPARE left_over AS SELECT; LISTEN here; DECLARE left_over CURSOR WITH HOLD FOR SELECT").fetchone()[0]
for other in others:
    if other.execute("SELECT pg_backend_pid(); BEGIN").fetchone()[0] == first:
        for what, condition in SEEN.items():
            if other.execute(f"SELECT {condition}").fetchone()[0]:
                print(what)
        sys.exit()
sys.exit("no other client has got that connection")
