"""Fills etcd or MinIO, or writes to it until it is killed. Usage: writer.py bbolt|minio fill|write"""

import base64
import http.client
import itertools
import json
import os
import random
import sys
import time

OBJECTS = 70_000


def send(server: http.client.HTTPConnection, method: str, path: str, body: bytes) -> None:
    server.request(method, path, body)
    response = server.getresponse()
    text = response.read()
    if response.status != 200:
        sys.exit(f"{method} {path}: {response.status} {text!r}")


def put_key(server: http.client.HTTPConnection, number: int, size: int) -> None:
    fields = {"key": b"%d" % number, "value": os.urandom(size)}
    body = json.dumps({name: base64.b64encode(value).decode() for name, value in fields.items()})
    send(server, "POST", "/v3/kv/put", body.encode())


def put_object(server: http.client.HTTPConnection, number: int) -> None:
    send(server, "PUT", f"/objects/{number % 100}/{number}", os.urandom(1000))


def main(kind: str, action: str) -> None:
    server = http.client.HTTPConnection("127.0.0.1", 3379 if kind == "bbolt" else 9000)
    if (kind, action) == ("bbolt", "fill"):
        for number in range(365):
            put_key(server, number, 1_000_000)
    elif action == "fill":
        for number in range(OBJECTS):
            put_object(server, number)
    elif kind == "bbolt":
        while True:
            put_key(server, 1000 + random.randrange(1000), 100)
            time.sleep(0.05)
    else:
        # Every second write replaces a random object.
        for number in itertools.count(OBJECTS):
            put_object(server, number if number % 2 else random.randrange(OBJECTS))
            time.sleep(0.2)


main(*sys.argv[1:])
