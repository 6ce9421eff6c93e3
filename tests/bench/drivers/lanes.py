"""The load and the journal of the Python clients. The clients in other languages do the same.

A line of the journal is: milliseconds, begin|inside|ok|error|message, lane, number, text. `inside` follows a transaction's first statement.
Lanes 0 to 2 make about 20 requests a second together. Lanes 3 to 5 make one each, every 4 seconds. No request is repeated.

HOST may list several hosts. SQL takes the request's key as "?", and WORK is the statement between that and the commit.
VARIANT names the settings of docs/tasks/applications.md that replace the driver's defaults: checked or timeouts."""
import itertools
import os
import threading
import time

KIND, HOST, PORT, NAME, SQL, WORK, VARIANT = (os.environ[name] for name in "KIND HOST PORT NAME SQL WORK VARIANT".split())
current = threading.local()


def driver_options():
    """For libpq, PyMySQL, mysqlclient or redis-py."""
    options = {"target_session_attrs": "read-write"} if "," in HOST else {}
    if VARIANT == "timeouts":
        options |= {"pgsql": dict(connect_timeout=2, tcp_user_timeout=1000, keepalives_idle=1, keepalives_interval=1),
                    "mysql": dict(connect_timeout=2, read_timeout=5, write_timeout=5),
                    "redis": dict(socket_connect_timeout=2, socket_timeout=5)}[KIND]
    return options


def journal(what, lane, number, text=""):
    os.write(1, f"{time.time() * 1000:.0f} {what} {lane} {number} {' '.join(str(text).split())[:400]}\n".encode())


def inside():
    journal("inside", *current.request)


def attempt(request, lane, number):
    current.request = lane, number
    journal("begin", lane, number)
    try:
        request(f"{NAME}-{lane}-{number}")
    except Exception as error:
        journal("error", lane, number, f"{type(error).__name__}: {error}")
        return False
    journal("ok", lane, number)
    return True


def run(request):
    def loop(lane):
        time.sleep(lane * 0.04)
        for number in itertools.count():
            attempt(request, lane, number)
            time.sleep(0.125 if lane < 3 else 4 - time.time() % 4)
    for lane in range(6):
        threading.Thread(target=loop, args=(lane,)).start()


def receive(messages):
    """`messages` connects, and yields what arrives. After an error it is called again, as a supervisor would."""
    while True:
        try:
            for key in messages():
                journal("message", 0, 0, key)
        except Exception as error:
            journal("error", 0, 0, f"{type(error).__name__}: {error}")
            time.sleep(0.125)
