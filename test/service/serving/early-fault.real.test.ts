// A fault during the start finds one node serving and the others not yet. That alone does not make the others standbys.
import { describe, expect, it } from "vitest";
import { faultline, testFolder } from "../../e2e/run-cli.ts";
import { IS_SUPPORTED } from "../../hosts/threaded/installed.ts";

const folder = testFolder();

// n1 serves at once. The others begin to serve after 3 s, or else once n1 has been silent for a second, and never step down.
folder.write(
  "peer.mjs",
  `import { createServer } from "node:http";
   import { setTimeout as sleep } from "node:timers/promises";
   const { ID, BEGINS, UNTIL_THEN } = process.env;
   let serves = ID === "n1";
   const server = createServer((_, answer) => answer.writeHead(serves ? 200 : 503).end());
   createServer((_, answer) => answer.end()).listen(81);
   if (serves || UNTIL_THEN === "503") server.listen(80);
   if (!serves) {
     if (BEGINS === "briefly, and after silence") {
       await sleep(2200).then(() => (serves = true));
       await sleep(1300).then(() => (serves = false));
     }
     const hearsLeader = () => fetch("http://n1:81", { signal: AbortSignal.timeout(1000) }).then(() => true, () => false);
     if (BEGINS === "late") await sleep(3000);
     else do await sleep(200); while (await hearsLeader());
     serves = true;
     if (!server.listening) server.listen(80);
   }`,
);
folder.write(
  "member.py",
  `import os, time
from http.server import BaseHTTPRequestHandler, HTTPServer

joins_at = time.monotonic() + (0 if os.environ["ID"] == "n1" else 3)

class Member(BaseHTTPRequestHandler):
    def do_PUT(self):
        self.send_response(200 if time.monotonic() >= joins_at else 503)
        self.send_header("content-length", "0")
        self.end_headers()

HTTPServer(("0.0.0.0", 80), Member).serve_forever()
`,
);
// Its reads find nothing, so each run fails and is explained.
folder.write(
  "client.mjs",
  `let origin;
   export const open = (node) => void (origin = "http://" + node);
   export const read = () => null;
   export async function write() {
     if (!(await fetch(origin, { method: "PUT" })).ok) throw new Error("refused");
   }`,
);

/** Pauses n1 at 2 s. @returns what the command prints. */
function runPause(node: object, length: string): string {
  const scenario = {
    nodes: [{ name: "n", count: 3, ...node }],
    workload: [{ kind: "register", client: "./client.mjs", target: "n", rate: "24/s", until: "8s" }],
    faults: [{ kind: "pause", node: "n1", at: "2s", for: length }],
    checks: ["linearizable"],
  };
  const file = folder.write("early.yaml", JSON.stringify(scenario));
  const { code, stdout } = faultline(folder.path, ["run", file, "--seed", "1", "--no-report"]);
  expect(code).toBe(1);
  return stdout;
}

const SPLIT = /split-brain|both acknowledged writes/i;

describe.each(["503", "closed"])("nodes that do not serve yet (%s)", (UNTIL_THEN) => {
  const createNode = (BEGINS: string) => ({ run: "./peer.mjs", env: { ID: "{id}", BEGINS, UNTIL_THEN } });

  it("are no second leaders if they also begin to serve without faults", () => {
    expect(runPause(createNode("late"), "100ms")).not.toMatch(SPLIT);
  });

  it("are second leaders if only the fault makes them serve", () => {
    expect(runPause(createNode("after silence"), "2s")).toContain("no-split-brain failed");
    expect(runPause(createNode("after silence"), "100ms")).not.toMatch(SPLIT);
  });
});

it("still reports two leaders if the run without faults has them only at its start", () => {
  const env = { ID: "{id}", BEGINS: "briefly, and after silence", UNTIL_THEN: "503" };
  expect(runPause({ run: "./peer.mjs", env }, "4s")).toContain("no-split-brain failed");
});

it.runIf(IS_SUPPORTED)("takes no command that joins late for a second leader", () => {
  expect(runPause({ command: ["python3", "./member.py"], env: { ID: "{id}" } }, "100ms")).not.toMatch(SPLIT);
});
