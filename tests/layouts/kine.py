"""Moves keys between a stock etcd and a SQLite database with the table of kine, in which the id of a row is its revision.

Usage: kine.py follow DATABASE ETCDCTL...   writes every change of etcd into the database until it is killed
       kine.py snapshot DATABASE FOLDER     replaces the database with a snapshot and prints its revision; FOLDER has etcd and etcdctl
"""

import base64
import json
import sqlite3
import subprocess
import sys
import tempfile
import time
import urllib.request

TABLE = """CREATE TABLE kine (id INTEGER PRIMARY KEY AUTOINCREMENT, name TEXT, created INTEGER, deleted INTEGER,
    create_revision INTEGER, prev_revision INTEGER, lease INTEGER, value BLOB, old_value BLOB)"""


def follow(path: str, *etcdctl: str) -> None:
    database = sqlite3.connect(path, isolation_level=None)
    database.execute("PRAGMA journal_mode = WAL")
    # Checkpoints are frequent, so that a plain copy of the file would be torn.
    database.execute("PRAGMA wal_autocheckpoint = 10")
    database.execute(TABLE)

    def insert(pair: dict, deleted: bool) -> None:
        name, value = base64.b64decode(pair["key"]).decode(), base64.b64decode(pair.get("value", ""))
        row = (pair["mod_revision"], name, pair.get("version") == 1, deleted, pair.get("create_revision", 0), value)
        if name != "compact_rev_key":
            database.execute("INSERT OR IGNORE INTO kine VALUES (?, ?, ?, ?, ?, 0, 0, ?, NULL)", row)

    state = json.loads(subprocess.check_output([*etcdctl, "get", "", "--from-key", "-w", "json"]))
    database.execute("BEGIN")
    for pair in state["kvs"]:
        insert(pair, False)
    database.execute("COMMIT")
    print("following", flush=True)
    start = f"--rev={state['header']['revision'] + 1}"
    with subprocess.Popen([*etcdctl, "watch", "", "--prefix", start, "-w", "json"], stdout=subprocess.PIPE) as watch:
        for line in watch.stdout:
            for event in json.loads(line)["Events"]:
                insert(event["kv"], event.get("type") == 1)


def snapshot(path: str, programs: str) -> None:
    database = sqlite3.connect(path)
    current = "SELECT name, value FROM kine WHERE id IN (SELECT max(id) FROM kine GROUP BY name) AND NOT deleted"
    rows, (last,) = database.execute(current).fetchall(), database.execute("SELECT max(id) FROM kine").fetchone()
    database.close()
    with tempfile.TemporaryDirectory() as folder:
        server = subprocess.Popen([f"{programs}/etcd", "--data-dir", folder, "--unsafe-no-fsync", "--log-level=error"])
        try:
            while subprocess.call([f"{programs}/etcdctl", "endpoint", "health"], stdout=sys.stderr) != 0 and server.poll() is None:
                time.sleep(0.2)
            for name, value in rows:
                body = {"key": base64.b64encode(name.encode()).decode(), "value": base64.b64encode(value).decode()}
                urllib.request.urlopen("http://127.0.0.1:2379/v3/kv/put", json.dumps(body).encode()).close()
            subprocess.check_call([f"{programs}/etcdctl", "snapshot", "save", path], stdout=sys.stderr)
        finally:
            server.kill()
    print(last)


{"follow": follow, "snapshot": snapshot}[sys.argv[1]](*sys.argv[2:])
