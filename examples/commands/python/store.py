"""A replicated key-value store. Each request needs a majority of the members, so a partition cannot split it.

It has a bug: a member confirms a value that has not reached its disk. SYNC=yes fixes that.
"""
import json
import os
import sys
import threading
from concurrent.futures import ThreadPoolExecutor, as_completed
from http.client import HTTPConnection, HTTPException
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from uuid import uuid4

members = ["localhost", *sys.argv[1].split(",")]
pool = ThreadPoolExecutor(32)
lock = threading.Lock()
log = open("log", "a+")
log.seek(0)
# Each key has a version, an id that orders equal versions, and a value.
entries = dict(json.loads(line) for line in log)


def keep(key, entry):
    """Stores an entry unless this member has a newer one. Returns the newest."""
    with lock:
        if entry > entries.get(key, []):
            print(json.dumps([key, entry]), file=log, flush=True)
            if os.environ.get("SYNC") == "yes":
                os.fsync(log)
            entries[key] = entry
        return entries.get(key, [])


def ask(member, key, entry):
    connection = HTTPConnection(member, 8000, timeout=0.5)
    try:
        connection.request("POST", key, json.dumps(entry))
        return json.load(connection.getresponse())
    finally:
        connection.close()


def ask_majority(key, entry):
    """Offers an entry to all members, and returns the newest one that a majority has."""
    answers = []
    for call in as_completed([pool.submit(ask, member, key, entry) for member in members]):
        if call.exception() is None:
            answers.append(call.result())
        if len(answers) > len(members) / 2:
            return max(answers)
    raise HTTPException("no majority")


class Handler(BaseHTTPRequestHandler):
    def serve(self, body):
        if self.command == "POST":
            return 200, keep(self.path, body)
        entry = ask_majority(self.path, [])
        if self.command == "PUT":
            entry = [entry[0] + 1 if entry else 1, uuid4().hex, body["value"]]
        # A read spreads what it found too, or a later read could miss it.
        ask_majority(self.path, entry)
        return (200, {"value": entry[2]}) if entry else (404, {})

    def answer(self):
        body = json.loads(self.rfile.read(int(self.headers.get("content-length", 0))) or "{}")
        try:
            status, answer = self.serve(body)
        except HTTPException:
            status, answer = 503, {}
        text = json.dumps(answer).encode()
        self.send_response(status)
        self.send_header("content-type", "application/json")
        self.send_header("content-length", len(text))
        self.end_headers()
        self.wfile.write(text)

    do_GET = do_PUT = do_POST = answer

    def log_message(self, *_):
        pass


ThreadingHTTPServer(("", 8000), Handler).serve_forever()
