"""Delays each HTTP request on loopback by 30 ms, and logs its time, method and target. Usage: proxy.py PORT SERVER-PORT LOG"""

import asyncio
import re
import sys
import time
from contextlib import closing, suppress

LATENCY = 0.030
BLOCK = 1 << 18


async def send(writer, data):
    writer.write(data)
    await writer.drain()


async def copy(reader, writer, length):
    for offset in range(0, length, BLOCK):
        await send(writer, await reader.readexactly(min(BLOCK, length - offset)))


async def forward_requests(client, server, log):
    with closing(server), suppress(asyncio.IncompleteReadError, ConnectionError):
        while True:
            head = await client.readuntil(b"\r\n\r\n")
            if b"\ntransfer-encoding:" in head.lower():
                sys.exit("cannot count requests whose body has no length")
            print(time.time(), *head.decode().split(" ")[:2], sep="\t", file=log, flush=True)
            await asyncio.sleep(LATENCY)
            await send(server, head)
            if length := re.search(rb"\ncontent-length: *(\d+)", head.lower()):
                await copy(client, server, int(length[1]))


async def forward_responses(server, client):
    with closing(client), suppress(ConnectionError):
        while data := await server.read(BLOCK):
            await send(client, data)


async def main(port, server_port, path):
    async def connect(from_client, to_client):
        with closing(to_client), suppress(ConnectionError):
            from_server, to_server = await asyncio.open_connection("127.0.0.1", server_port)
            await asyncio.gather(forward_requests(from_client, to_server, log), forward_responses(from_server, to_client))

    with open(path, "w") as log:
        await (await asyncio.start_server(connect, "127.0.0.1", port)).serve_forever()


asyncio.run(main(*sys.argv[1:]))
