"""The clients of run-dismissal.

  dismissal.py knock HOST PORT              prints what a new connection gets: accepted, refused or waits
  dismissal.py clients HOST PORT KIND DIR   fails unless each kind of client is treated as it should be in a demotion
"""
import select
import socket
import sys
import time
from pathlib import Path

LARGE = 1 << 20  # more than a client receives without reading
host, port = sys.argv[2], int(sys.argv[3])


def knock(seconds):
    try:
        socket.create_connection((host, port), seconds).close()
    except ConnectionRefusedError:
        return "refused"
    except TimeoutError:
        return "waits"
    return "accepted"


class Sql:
    def __init__(self, kind):
        login = dict(host=host, port=port, user="app", password="secret", database="app")
        if kind == "pgsql":
            self.connection = __import__("psycopg2").connect(**login)
            self.fd = self.connection.fileno()
        else:
            self.connection = __import__("pymysql").connect(**login)
            self.fd = self.connection._sock.fileno()

    def prepare(self):
        self.connection.cursor().execute("CREATE TABLE sales (amount int)")
        self.commit()

    def begin(self):
        self.connection.cursor().execute("INSERT INTO sales VALUES (1)")

    def commit(self):
        self.connection.commit()


class Redis:
    def __init__(self, _):
        self.connection = __import__("redis").Connection(host=host, port=port, password="secret")
        self.connection.connect()
        self.fd = self.connection._sock.fileno()

    def ask(self, *command):
        self.connection.send_command(*command)
        return self.connection.read_response()

    def prepare(self):
        pass

    def begin(self):
        self.ask("MULTI")
        self.ask("INCR", "sales")

    def commit(self):
        assert self.ask("EXEC") == [1]


def is_closed(client, seconds):
    return bool(select.select([client.fd], [], [], seconds)[0])


def clients(kind, folder):
    idle, short, long = ((Redis if kind == "redis" else Sql)(kind) for _ in range(3))
    idle.prepare()
    long.begin()
    if kind == "redis":
        reader, worker = Redis(kind), Redis(kind)
        reader.ask("SET", "large", "x" * LARGE)
        reader.connection.send_command("GET", "large")
        worker.connection.send_command("BLPOP", "jobs", 0)
    (folder / "ready").touch()
    (folder / "next").read_text()
    short.begin()
    (folder / "begun").write_text("")
    assert is_closed(idle, 60), "the idle connection stays"
    # Its transaction outlasts the quiet time after which an idle connection is closed.
    assert knock(0.06) == "waits", "a new connection does not wait"
    time.sleep(0.02)
    assert not is_closed(long, 0), "an open transaction was taken for an idle connection"
    short.commit()
    if kind == "redis":
        assert len(reader.connection.read_response()) == LARGE
        assert is_closed(worker, 60) and worker.connection._sock.recv(100) == b"", "a blocked client gets an error"
    assert is_closed(short, 60) and is_closed(long, 60), "a connection stays"


if sys.argv[1] == "knock":
    print(knock(2))
else:
    clients(sys.argv[4], Path(sys.argv[5]))
