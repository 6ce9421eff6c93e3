"""redis-py with its default pool: as a writer, a subscriber, or a worker that waits in BLPOP."""
import sys
from contextlib import closing
import redis
from lanes import HOST, NAME, PORT, SQL, driver_options, receive, run

client = redis.Redis(HOST, int(PORT), username="app", password="app", decode_responses=True, **driver_options())


def subscriber():
    with closing(client.pubsub(ignore_subscribe_messages=True)) as subscription:
        subscription.subscribe("news")
        for message in subscription.listen():
            yield message["data"]


def worker():
    while True:
        yield client.blpop(NAME)[1]


if sys.argv[1] == "writer":
    run(lambda key: client.execute_command(*SQL.replace("?", key).split()))
else:
    receive({"subscriber": subscriber, "worker": worker}[sys.argv[1]])
