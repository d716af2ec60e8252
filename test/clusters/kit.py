"""The plumbing that the clusters in Python share: a durable state, and the HTTP interface for clients."""

import asyncio
import json
import os
import socket

SELF = socket.gethostname()
PEERS = os.environ["PEERS"].split(",")
MAJORITY = (len(PEERS) + 1) // 2 + 1
IS_FIXED = os.environ.get("FIXED") == "1"


class Refusal(Exception):
    """The request certainly had no effect."""


class Durable(dict):
    """A dictionary whose last saved form survives a power loss."""

    def __init__(self, **first):
        if IS_FIXED:
            rewrite("state.jsonl")
        self.file = open("state.jsonl", "a+")
        os.fsync(self.file.fileno())
        self.file.seek(0)
        lines = self.file.readlines()
        # A power loss may have torn the last line.
        if lines and not lines[-1].endswith("\n"):
            lines.pop()
            self.file.truncate(sum(map(len, lines)))
        super().__init__(json.loads(lines[-1]) if lines else first)

    def save(self, **changes):
        self.update(changes)
        try:
            self.file.write(json.dumps(self) + "\n")
            self.file.flush()
            os.fsync(self.file.fileno())
        except OSError as error:
            if not IS_FIXED:
                raise
            # Memory is now ahead of the file.
            print(error, flush=True)
            os._exit(1)


def rewrite(path):
    """A full disk may have left half a line, and a failed sync lines that are only in the page cache."""
    with open(path, "a+") as old, open("new", "w") as new:
        old.seek(0)
        new.writelines(line for line in old if line.endswith("\n"))
        new.flush()
        os.fsync(new.fileno())
    os.rename("new", path)
    os.fsync(os.open(".", os.O_RDONLY))


async def serve(functions):
    """Answers POST /NAME with the result of that function. The body is the list of its arguments."""

    async def answer(reader, writer):
        try:
            while True:
                head = (await reader.readuntil(b"\r\n\r\n")).decode().lower()
                length = int(head.split("content-length:")[1].split()[0])
                arguments = json.loads(await reader.readexactly(length))
                try:
                    status, result = 200, await functions[head.split()[1][1:]](*arguments)
                except Refusal as refusal:
                    status, result = 421, str(refusal)
                except asyncio.TimeoutError:
                    status, result = 503, "no majority"
                body = json.dumps(result)
                writer.write(f"HTTP/1.1 {status} -\r\ncontent-length: {len(body)}\r\n\r\n{body}".encode())
        except (OSError, EOFError):
            writer.close()

    await (await asyncio.start_server(answer, "0.0.0.0", 8000)).serve_forever()
