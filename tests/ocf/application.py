"""application.py KIND PORT PID: runs the code of docs/tasks/applications.md against the primary on that
port of 127.0.0.1. PID is the process that acknowledges for its only standby. See run-applications."""
import os
import re
import signal
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path

kind, port, standby = sys.argv[1], int(sys.argv[2]), int(sys.argv[3])
module = {"pgsql": "psycopg2", "mysql": "pymysql", "redis": "redis"}[kind]
text = Path(os.environ["HOTWARM_SRCDIR"], "docs/tasks/applications.md").read_text(encoding="utf-8")
table, shared, *drivers = re.findall(r"^```\w+\n(.*?)^```", text, re.M | re.S)
page = {}
exec(shared + next(code for code in drivers if code.startswith(f"import {module}\n")), page)
page["SETTINGS"].update(host="127.0.0.1", port=port)
patient = {name: value for name, value in page["SETTINGS"].items() if "timeout" not in name}


class Sql:
    WAITING, END = {
        "pgsql": ("SELECT pid FROM pg_stat_activity WHERE wait_event = 'SyncRep'", "SELECT pg_terminate_backend(%d)"),
        "mysql": ("SELECT id FROM information_schema.processlist WHERE state LIKE '%semi-sync ACK%'", "KILL %d"),
    }.get(kind, ("", ""))

    def __init__(self):
        self.ask(table)
        self.ask("CREATE TABLE sales (amount int)")

    def ask(self, statement):
        with closing(page[module].connect(**patient)) as connection:
            cursor = connection.cursor()
            cursor.execute(statement)
            values = [row[0] for row in cursor.fetchall()] if cursor.description else []
            connection.commit()
            return values

    def sell(self, key):
        page["once"](key, lambda cursor: cursor.execute("INSERT INTO sales VALUES (1)"))

    def sold(self):
        return self.ask("SELECT count(*) FROM sales")[0]

    def waiting(self):
        return set(self.ask(self.WAITING))

    def end(self, session):
        self.ask(self.END % session)


class Redis:
    def __init__(self):
        self.client = page[module].Redis(**patient)

    def sell(self, key):
        page["once"](key, "INCR", "sales")

    def sold(self):
        return int(self.client.get("sales"))

    def waiting(self):
        return {one["id"] for one in self.client.client_list() if "b" in one["flags"]}

    def end(self, session):
        self.client.client_kill_filter(_id=session)


def while_unanswered(request, condition):
    """The recipe's own deadline bounds this."""
    while not (value := condition()):
        assert not request.done(), f"the request ended while no standby had it: {request.exception()!r}"
        time.sleep(0.05)
    return value


server = Redis() if kind == "redis" else Sql()
for request_key in "a", "b", "a":
    server.sell(request_key)
assert server.sold() == 2
with ThreadPoolExecutor() as pool:
    os.kill(standby, signal.SIGSTOP)
    try:
        sale = pool.submit(server.sell, "c")
        first = while_unanswered(sale, server.waiting).pop()
        server.end(first)
        while_unanswered(sale, lambda: server.sold() == 3)  # on the primary alone
        while_unanswered(sale, lambda: server.waiting() - {first})
    finally:
        os.kill(standby, signal.SIGCONT)
    sale.result()
assert server.sold() == 3
