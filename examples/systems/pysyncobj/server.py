"""A store of registers on PySyncObj: GET /KEY and PUT /KEY/VALUE."""
import json
import os
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from pysyncobj import SyncObj, SyncObjConf, SyncObjException, replicated

ROLES = ["follower", "candidate", "leader"]


class Store(SyncObj):
    def __init__(self, name, peers):
        settings = SyncObjConf(journalFile="journal", fullDumpFile="dump", onStateChanged=self.print_role)
        settings.logCompactionMinEntries = int(os.environ.get("LOG_ENTRIES", settings.logCompactionMinEntries))
        super().__init__(f"{name}:7000", [f"{peer}:7000" for peer in peers.split(",")], settings)
        self.values = {}

    def print_role(self, _old, new):
        print(ROLES[new], "in term", self.raftCurrentTerm, flush=True)

    @replicated
    def put(self, key, value):
        self.values[key] = value

    # A read goes through the log too, so that it is linearizable.
    @replicated
    def get(self, key):
        return self.values.get(key)


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def serve(self):
        call = store.put if self.command == "PUT" else store.get
        try:
            status, body = 200, json.dumps(call(*self.path.split("/")[1:], sync=True, timeout=1.5))
        except SyncObjException as error:
            status, body = 503, f"error {error.errorCode}"
        self.wfile.write(f"HTTP/1.1 {status} -\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())

    do_GET = do_PUT = serve


store = Store(*sys.argv[1:])
ThreadingHTTPServer(("", 8000), Handler).serve_forever()
