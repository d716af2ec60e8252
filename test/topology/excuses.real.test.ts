// A fault on one command excuses the failures of another only if they have contact, or are members of one cluster.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { testFolder } from "../e2e/run-cli.ts";
import { runGuests } from "../packs/command/guests.ts";
import { IS_SUPPORTED } from "../hosts/threaded/installed.ts";

const folder = testFolder();

const API = `import http.server
served = 0
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        global served
        served += 1
        self.send_response(503 if served in (10, 11) else 200)
        self.send_header("content-length", "0")
        self.end_headers()
http.server.HTTPServer(("", 80), Handler).serve_forever()
`;
const PROBE = `import socket, time
socket.create_connection(("api", 80)).close()
time.sleep(100)
`;
const STRANGER = "import time\ntime.sleep(100)\n";

async function run(probe: string, keys: object = {}) {
  writeFileSync(join(folder.path, "api.py"), API);
  writeFileSync(join(folder.path, "probe.py"), probe);
  const nodes = [
    { name: "api", command: ["/usr/bin/python3", "/app/api.py"], ...keys },
    { name: "probe", command: ["/usr/bin/python3", "/app/probe.py"], after: "api", ready: "100ms", ...keys },
  ];
  const steps = [{ request: "GET /", expect: 200 }];
  const { result } = await runGuests(folder.path, nodes, {
    workload: [{ kind: "http", target: "http://api", clients: 1, rate: "5/s", until: "4s", steps }],
    faults: [{ kind: "kill", node: "probe", at: "1s", for: "3s" }],
  });
  return result;
}

describe.runIf(IS_SUPPORTED)("a 503 while another program is down", () => {
  it("is counted if the two have had contact", async () => {
    const { outcome, metrics } = await run(PROBE);
    expect([outcome, metrics?.unserved?.value]).toEqual(["holds", 2]);
  });

  it("is a failure if they have had none", async () => {
    expect((await run(STRANGER)).outcome).toBe("violated");
  });

  it("is counted without contact if both form one cluster", async () => {
    expect((await run(STRANGER, { cluster: "a" })).outcome).toBe("holds");
  });
});
