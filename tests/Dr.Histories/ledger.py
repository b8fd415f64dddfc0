"""An application with a SQLite database. It moves money between accounts, so the balances always add up to zero.

Usage: ledger.py FILE create JOURNAL-MODE | write | check | count
"""

import random
import sqlite3
import sys
import time

# 4 MB, so that a copy spans several commits. It compresses well, because the stores of a history are small.
ACCOUNTS = 8000


def create(database, mode):
    database.executescript(f"""
        PRAGMA journal_mode = {mode};
        CREATE TABLE account (id INTEGER PRIMARY KEY, balance INTEGER, note BLOB);
        CREATE INDEX by_balance ON account (balance);
        WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < {ACCOUNTS})
            INSERT INTO account SELECT i, 0, zeroblob(500) FROM n;
        CREATE TABLE commits AS SELECT 0 AS count""")


def write(database):
    # Frequent checkpoints, so that the main file also changes in WAL mode.
    database.execute("PRAGMA wal_autocheckpoint = 10")
    while True:
        amount = random.randint(1, 999)
        database.execute("BEGIN IMMEDIATE")
        for change in (amount, -amount):
            database.execute("UPDATE account SET balance = balance + ? WHERE id = ?", (change, random.randint(1, ACCOUNTS)))
        database.execute("UPDATE commits SET count = count + 1")
        database.execute("COMMIT")
        time.sleep(0.01)


def check(database):
    """Prints what is wrong, or nothing."""
    try:
        (integrity,) = database.execute("PRAGMA integrity_check(1)").fetchone()
        accounts, total = database.execute("SELECT count(*), sum(balance) FROM account NOT INDEXED").fetchone()
        if (integrity, accounts, total) != ("ok", ACCOUNTS, 0):
            print(f"integrity_check: {integrity}; {accounts} accounts add up to {total}")
    except sqlite3.DatabaseError as error:
        print(error)


def count(database):
    print(*database.execute("SELECT count FROM commits").fetchone())


file, command, *arguments = sys.argv[1:]
try:
    connection = sqlite3.connect(f"file:{file}?mode={'rwc' if command == 'create' else 'rw'}", uri=True, isolation_level=None, timeout=120)
except sqlite3.OperationalError as error:
    print(error)
    sys.exit(command != "check")
{"create": create, "write": write, "check": check, "count": count}[command](connection, *arguments)
connection.close()
