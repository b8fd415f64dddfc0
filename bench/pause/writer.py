"""The client of bench/pause.sh.

fill                   inserts 200 MiB that do not compress.
measure FLAG FREEZER   creates FLAG, and updates documents until that is removed. Prints for how many milliseconds
                       FREEZER showed a freeze in all, and those of the longest write.
"""

import os
import random
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pymongo

DOCUMENTS = 200 * 1024
DOCUMENT_BYTES = 1024
WRITES_PER_SECOND = 200
POLL_SECONDS = 0.002

client = pymongo.MongoClient("127.0.0.1", journal=True)
orders = client.shop.orders


def fill():
    orders.insert_many({"_id": number, "note": os.urandom(DOCUMENT_BYTES)} for number in range(DOCUMENTS))
    client.admin.command("fsync")


def write(flag):
    longest = 0
    while flag.exists():
        started = time.monotonic()
        orders.update_one({"_id": random.randrange(DOCUMENTS)}, {"$set": {"note": os.urandom(DOCUMENT_BYTES)}})
        took = time.monotonic() - started
        longest = max(longest, took)
        time.sleep(max(0, 1 / WRITES_PER_SECOND - took))
    return longest


def watch(flag, freezer):
    """An interval counts if the group was freezing or frozen at either of its ends."""
    total, was_frozen, before = 0, False, time.monotonic()
    while flag.exists() or was_frozen:
        time.sleep(POLL_SECONDS)
        is_frozen = freezer.read_text().strip() not in ("THAWED", "0")
        now = time.monotonic()
        if was_frozen or is_frozen:
            total += now - before
        was_frozen, before = is_frozen, now
    return total


def measure(flag, freezer):
    orders.find_one()
    flag.touch()
    with ThreadPoolExecutor() as pool:
        frozen = pool.submit(watch, flag, freezer)
        longest = write(flag)
        print(round(frozen.result() * 1000), round(longest * 1000))


if sys.argv[1] == "fill":
    fill()
else:
    measure(Path(sys.argv[2]), Path(sys.argv[3]))
