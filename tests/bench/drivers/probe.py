"""The yardstick: a tight reconnect loop. It also sends what the listeners and workers receive.
Lane 0 keeps a connection. Lane 1 tries new ones while lane 0 has had no answer for 0.1 s."""
import itertools
import os
import socket
import threading
import time
from lanes import HOST, KIND, PORT, attempt

driver = __import__({"pgsql": "psycopg2", "mysql": "pymysql", "redis": "redis"}[KIND])
answered = time.time()


def connect():
    socket.create_connection((HOST, PORT), 0.04).close()  # Do not wait a second for TCP to repeat a SYN.
    if KIND == "redis":
        client = driver.Redis(HOST, username="app", password="app", socket_timeout=1, retry=None)

        def write(key):
            pipeline = client.pipeline(transaction=False).rpush("w", key).publish("news", key)
            for queue in os.environ["QUEUES"].split():
                pipeline.rpush(queue, key)
            pipeline.execute()
        return write
    login = dict(host=HOST, user="app", password="app", database="app")
    if KIND == "mysql":
        cursor = driver.connect(**login, autocommit=True, connect_timeout=1, read_timeout=3).cursor()
        return lambda key: cursor.execute("INSERT INTO w VALUES (%s)", (key,))
    connection = driver.connect(**login, connect_timeout=2)
    connection.autocommit = True
    return lambda key: connection.cursor().execute("INSERT INTO w VALUES (%s); NOTIFY news, %s", (key, key))


def loop(lane, write=None):
    global answered

    def request(key):
        nonlocal write
        used, write = write or connect(), None
        used(key)
        write = used if lane == 0 else None
    for number in itertools.count():
        if (lane == 0 or time.time() - answered > 0.1) and attempt(request, lane, number):
            answered = time.time()
        time.sleep(0.025)


for lane in 0, 1:
    threading.Thread(target=loop, args=(lane,)).start()
