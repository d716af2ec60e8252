// A service that runs as a command gets the table of a `run` node.
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { createFolder } from "../../suite/folder.ts";
import { IS_SUPPORTED } from "../../hosts/threaded/installed.ts";

const ends = (code: number, text: RegExp) => ({ code, text: expect.stringMatching(text) });
const readExample = (name: string) => [name, readFileSync(`examples/python-worker/${name}`, "utf8")] as const;
const WORKER = Object.fromEntries(["worker.py", "draft.yaml", "fixed.yaml"].map(readExample));

/** Keeps an outbox in SQLite. Its relay never runs again after an error. */
const OUTBOX = {
  "app.mjs": `import { createServer, request } from "node:http";
import { once } from "node:events";
import { json } from "node:stream/consumers";
import { DatabaseSync } from "node:sqlite";
const db = new DatabaseSync("orders.db");
db.exec("CREATE TABLE IF NOT EXISTS outbox (id TEXT PRIMARY KEY)");
createServer(async (order, response) => {
  const { id } = await json(order);
  db.prepare("INSERT INTO outbox VALUES (?)").run(id);
  response.writeHead(201).end();
}).listen(3000);
async function relay() {
  for (const { id } of db.prepare("SELECT id FROM outbox").all()) {
    const charge = request("http://pay/charges", { method: "POST", headers: { "content-type": "application/json" } });
    const [answer] = await once(charge.end(JSON.stringify({ id })), "response");
    if (answer.resume().statusCode !== 200) throw new Error("refused");
    db.prepare("DELETE FROM outbox WHERE id = ?").run(id);
  }
}
const plan = () => setTimeout(() => relay().then(plan, console.error), 4000);
plan();`,
  "shop.yaml": `nodes:
  - { name: pay, program: http-stub, config: { routes: { POST /charges: {} } } }
  - { name: api, command: [${JSON.stringify(process.execPath)}, app.mjs], cwd: ., after: pay }
workload:
  - { kind: http, target: "http://api:3000", clients: 1, rate: 15/m, until: 1m, steps: [{ request: POST /orders, json: { id: "{uuid}" }, expect: 201 }] }
incidents: { only: [pay answers 503], timings: 1 }
`,
};

describe.runIf(IS_SUPPORTED)("a Python worker with a lock in Redis", () => {
  it("fails when the holder of a lock without a lifetime is killed", () => {
    const { run, edit } = createFolder(WORKER);
    edit("draft.yaml", "timings: 1", "timings: 1, only: [worker is killed]");
    expect(run("run draft.yaml --no-report")).toMatchObject(
      ends(1, /POST \/reports to archive never succeeded again[^]*Only the network calls of worker are analysed/),
    );
  });

  it("survives a fault that outlasts the lifetime of its lock, with one digest", () => {
    const { run } = createFolder(WORKER);
    expect(run("run fixed.yaml --no-report --seed incident.worker-is-killed.1 --verify")).toMatchObject(
      ends(0, /completes POST \/reports again[^]*starts again[^]*the same in a second process/),
    );
  });

  it("meets an outage that outlasts the pause between its calls", () => {
    const { run, edit } = createFolder(WORKER);
    edit("worker.py", "sleep(5)", "sleep(39)");
    edit("draft.yaml", "count: 2", "count: 1");
    edit("draft.yaml", "1m", "4m");
    edit("draft.yaml", "timings: 1", "timings: 1, only: [archive is unreachable]");
    expect(run("run fixed.yaml --no-report")).toMatchObject(ends(0, /archive is unreachable for 49\.3 s +survived/));
  });
});

describe.runIf(IS_SUPPORTED)("a Node.js service with an outbox in SQLite", () => {
  it("fails if its relay stops, and writes only into its copy of the project", () => {
    const { run, path } = createFolder(OUTBOX);
    expect(run("run shop.yaml --no-report")).toMatchObject(ends(1, /POST \/charges to pay never succeeded again/));
    expect(existsSync(join(path, "orders.db"))).toBe(false);
  });

  it("survives if its relay goes on, with one digest", () => {
    const { run, edit } = createFolder(OUTBOX);
    edit("app.mjs", "plan, console.error", "plan, plan");
    expect(
      run("run shop.yaml --no-report --seed incident.pay-answers-503.1 --verify --reporter verbose"),
    ).toMatchObject(ends(0, /work-resumes[^]*the same in a second process/));
  });

  it("has its lost orders counted", () => {
    const { run, edit } = createFolder(OUTBOX);
    edit("app.mjs", 'throw new Error("refused")', 'console.log("refused")');
    expect(run("run shop.yaml --no-report").text).toMatch(/[1-9]\d* of \d+ .* never reached pay POST \/charges/);
  });

  it("refuses a working directory outside its folder", () => {
    const { run, edit } = createFolder(OUTBOX);
    edit("shop.yaml", "cwd: .", "cwd: ..");
    expect(run("validate shop.yaml")).toMatchObject(ends(2, /Name the root of the project in config.folder/));
  });
});

it.runIf(IS_SUPPORTED)("takes peers whose names stand only in their code for a cluster", () => {
  const { run } = createFolder({
    "peer.py": `import socket, time
port = socket.socket(type=socket.SOCK_DGRAM)
port.bind(("0.0.0.0", 7000))
leads = socket.gethostname() == "kv1"
print("leader" if leads else "follower")
while leads:
    time.sleep(1)
    port.sendto(b"beat", ("kv2", 7000))
while True:
    port.sendto(*port.recvfrom(9))`,
    "kv.yaml": `nodes: [{ name: kv, count: 2, command: [python3, ./peer.py], observe: { role: "(leader|follower)" } }]
duration: 15s
incidents: { only: ["* is paused"], timings: 1 }`,
  });
  const { text } = run("run kv.yaml --no-report");
  expect(text).toContain("the leader of kv is paused");
  expect(text).not.toContain("stopped work");
});
