"""Quorum registers over UDP: any member takes a request, and asks a majority.

The bug: a read does not store what it found at a majority, so a later read can miss that value.
"""

import asyncio
import json
import socket
import uuid

from kit import IS_FIXED, MAJORITY, PEERS, SELF, Durable, serve

state = Durable()
calls = {}


def keep(key, entry):
    if entry > state.get(key, []):
        state.save(**{key: entry})
    return state.get(key, [])


class Member(asyncio.DatagramProtocol):
    def datagram_received(self, data, address):
        message = json.loads(data)
        if message["type"] != "answer":
            entry = keep(message["key"], message["entry"])
            send(address[0], type="answer", id=message["id"], entry=entry, member=SELF)
        elif message["id"] in calls:
            calls[message["id"]].put_nowait(message)


def send(address, **message):
    transport.sendto(json.dumps(message).encode(), (address, 7000))


async def ask_majority(kind, key, entry):
    """Offers an entry to all members, and returns the newest one that a majority has."""
    call = uuid.uuid4().hex
    calls[call] = asyncio.Queue()
    entries = {SELF: keep(key, entry)}
    for address in addresses:
        send(address, type=kind, id=call, key=key, entry=entry)
    try:
        while len(entries) < MAJORITY:
            answer = await asyncio.wait_for(calls[call].get(), 0.3)
            entries[answer["member"]] = answer["entry"]
    finally:
        del calls[call]
    return max(entries.values())


async def read(key):
    entry = await ask_majority("query", key, [])
    if IS_FIXED:
        await ask_majority("store", key, entry)
    return entry[2] if entry else None


async def write(key, value):
    newest = await ask_majority("query", key, [])
    await ask_majority("store", key, [newest[0] + 1 if newest else 1, uuid.uuid4().hex, value])


async def main():
    global transport, addresses
    addresses = [socket.gethostbyname(peer) for peer in PEERS]
    transport, _ = await asyncio.get_running_loop().create_datagram_endpoint(Member, ("0.0.0.0", 7000))
    await serve({"read": read, "write": write})


asyncio.run(main())
