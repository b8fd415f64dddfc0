"""Writes the volumes to nodes/NODE/CLAIM, and prints the namespace, name, node and kind of each claim. Usage: files.py TENTHS"""

import random
import sqlite3
import sys
from contextlib import closing
from pathlib import Path


def write_files(volume, count, size):
    for number in range(count):
        folder = volume / str(number // 5000) / str(number // 50)
        if number % 50 == 0:
            folder.mkdir(parents=True)
        (folder / f"{number}.bin").write_bytes(random.randbytes(size))


def write_databases(volume, count):
    volume.mkdir(parents=True)
    for number in range(count):
        with closing(sqlite3.connect(volume / f"{number}.db")) as database, database:
            database.execute("CREATE TABLE note (id INTEGER PRIMARY KEY, text TEXT UNIQUE)")
            database.executemany("INSERT INTO note (text) VALUES (?)", [(random.randbytes(50).hex(),) for _ in range(200)])


def main(tenths):
    random.seed(1)
    for number in range(10 * tenths):
        claim = f"claim-{number:02}"
        node = number % 4 + 1
        volume = Path(f"nodes/{node}/{claim}")
        kind = "sqlite" if number % 5 == 4 else "files"
        if kind == "sqlite":
            write_databases(volume, 25)
        elif number == 0:
            write_files(volume, 20_000 * tenths, 500)
        else:
            write_files(volume, 100, 10_000)
        print(f"team-{number * 4 // 10:02}", claim, node, kind, sep="\t")


if __name__ == "__main__":
    main(int(sys.argv[1]))
