"""Viewstamped replication over TCP: the members lead in turn, and a majority stores each write.

The bug: a new primary starts from its own data, and not from the newest that a majority has.
"""

import asyncio
import json
import time

from kit import IS_FIXED, MAJORITY, PEERS, SELF, Durable, Refusal, serve

MEMBERS = sorted([SELF, *PEERS])
SILENCE = 1.0
state = Durable(view=0, version=[0, 0], data={})
last_contact = time.monotonic()
led_view = None
idle = {peer: [] for peer in PEERS}


def handle(request):
    global last_contact
    if request["view"] > state["view"]:
        state.save(view=request["view"])
    if request["view"] == state["view"]:
        last_contact = time.monotonic()
        if request["type"] == "store" and request["version"] > state["version"]:
            state.save(version=request["version"], data=request["data"])
    return state


async def answer_peer(reader, writer):
    try:
        while line := await reader.readline():
            writer.write(json.dumps(handle(json.loads(line))).encode() + b"\n")
    except (OSError, ValueError):
        pass
    writer.close()


async def ask(peer, request):
    reader, writer = idle[peer].pop() if idle[peer] else await asyncio.open_connection(peer, 7000)
    try:
        writer.write(json.dumps(request).encode() + b"\n")
        answer = json.loads(await reader.readline())
    except BaseException:
        writer.close()
        raise
    idle[peer].append((reader, writer))
    return answer


async def try_asking(peer, request):
    try:
        return await asyncio.wait_for(ask(peer, request), 0.4)
    except (OSError, ValueError, asyncio.TimeoutError):
        return None


async def ask_majority(**request):
    """Returns the states of a majority that is in the view of the request."""
    answers = [dict(state)]
    for call in asyncio.as_completed([try_asking(peer, request) for peer in PEERS]):
        answer = await call
        if answer and answer["view"] > state["view"]:
            state.save(view=answer["view"])
        if answer and answer["view"] == request["view"]:
            answers.append(answer)
        if len(answers) >= MAJORITY:
            return answers
    raise asyncio.TimeoutError


async def replicate():
    data = state["data"]
    await ask_majority(type="store", view=state["view"], version=state["version"], data=data)
    return data


async def take_over():
    global led_view
    view = next(view for view in range(state["view"] + 1, state["view"] + 9) if MEMBERS[view % len(MEMBERS)] == SELF)
    state.save(view=view)
    answers = await ask_majority(type="view-change", view=view)
    if state["view"] != view:
        return
    newest = max(answers, key=lambda answer: answer["version"]) if IS_FIXED else state
    state.save(version=[view, 0], data=newest["data"])
    led_view = view
    print(f"primary of view {view}", flush=True)


def check_role():
    if led_view != state["view"]:
        raise Refusal("not the primary")


async def read(key):
    check_role()
    return (await replicate()).get(key)


async def write(key, value):
    check_role()
    state.save(version=[led_view, state["version"][1] + 1], data={**state["data"], key: value})
    await replicate()


async def keep_time():
    global last_contact
    while True:
        await asyncio.sleep(0.2)
        turns_ahead = (MEMBERS.index(SELF) - state["view"] - 1) % len(MEMBERS)
        try:
            if led_view == state["view"]:
                last_contact = time.monotonic()
                await replicate()
            elif time.monotonic() - last_contact > SILENCE + 0.5 * turns_ahead:
                last_contact = time.monotonic()
                await take_over()
        except asyncio.TimeoutError:
            pass


async def main():
    await asyncio.start_server(answer_peer, "0.0.0.0", 7000)
    await asyncio.gather(keep_time(), serve({"read": read, "write": write}))


asyncio.run(main())
