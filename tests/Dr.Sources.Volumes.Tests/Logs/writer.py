"""Inserts rows into the primary of two servers, and prints each state that the table has had: EARLIEST LATEST DIGEST.

The state came about between those two times. It pauses while the file /shared/idle exists.
"""

import os
import random
import sys
import time

import psycopg2

DIGEST = "SELECT count(*) || ':' || coalesce(sum(id), 0) FROM item"


def write(cursor):
    global started, unconfirmed
    started = time.time()
    if os.path.exists("/shared/idle"):
        cursor.execute("SELECT 1")
        return
    cursor.execute(
        f"BEGIN; SET LOCAL synchronous_commit = %s; INSERT INTO item VALUES (%s, repeat('x', 1500)); {DIGEST}",
        (random.choice(["on", "on", "off"]), random.getrandbits(30)),
    )
    unconfirmed = cursor.fetchone()[0]
    committing = time.time()
    cursor.execute("COMMIT")
    print(committing, time.time(), unconfirmed, flush=True)
    unconfirmed = None


random.seed(sys.argv[1])
started, unconfirmed = time.time(), None
while True:
    try:
        connection = psycopg2.connect("host=/shared,/shared port=5430,5431 user=postgres target_session_attrs=read-write")
        connection.autocommit = True
        cursor = connection.cursor()
        cursor.execute(f"CREATE TABLE IF NOT EXISTS item (id int, filler text); {DIGEST}")
        # A restore, a crash or a failover may have taken commits back.
        for digest in filter(None, [unconfirmed, cursor.fetchone()[0]]):
            print(started, time.time(), digest, flush=True)
        unconfirmed = None
        while True:
            write(cursor)
            time.sleep(random.uniform(0.02, 0.1))
    except psycopg2.Error:
        time.sleep(0.2)
