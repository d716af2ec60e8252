import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { explainRun } from "../../src/examine/explain-run.ts";
import { writeRun } from "../../src/report/write-run.ts";
import { runFile } from "../packs/http/stack.ts";
import { formatAccount } from "./screen.ts";

async function explain(yaml: string, program: string) {
  const folder = mkdtempSync(join(tmpdir(), "faultline-causes-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, "a.mjs"), program);
  writeFileSync(join(folder, "client.mjs"), readFileSync("bench/causes/systems/shardkv/client.mjs"));
  writeFileSync(join(folder, "case.yaml"), yaml);
  const { result, trace } = await explainRun(await runFile(join(folder, "case.yaml")));
  const text = result.outcome === "violated" ? formatAccount(result) : "";
  return { result, trace, folder, text, lines: result.account?.code.map(({ line }) => line) };
}

const STORE = `import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { open, readFile } from "node:fs/promises";
const entries = new Map();
function merge({ key, value, at }) {
  if (at < entries.get(key)?.at) return;
  entries.set(key, { value, at });
}
async function send(peer, change) {
  const options = { method: "POST", body: JSON.stringify(change), signal: AbortSignal.timeout(500) };
  await fetch("http://" + peer + ":8000/sync", options).catch(() => setTimeout(send, 500, peer, change));
}
async function save(change) {
  await file.write(JSON.stringify(change) + "\\n");
  await file.sync();
}
const file = await open("log", "a+");
await (await open(".")).sync();
for (const line of (await readFile("log", "utf8")).split("\\n").slice(0, -1)) merge(JSON.parse(line));
createServer(async (request, response) => {
  const key = request.url.split("/")[2];
  if (request.method !== "GET") {
    const body = await json(request);
    const change = request.method === "POST" ? body : { key, value: body.value, at: Date.now() };
    await save(change);
    merge(change);
    if (request.method === "PUT") for (const peer of process.env.PEERS.split(",")) send(peer, change);
  }
  response.setHeader("content-type", "application/json").end(JSON.stringify({ value: entries.get(key)?.value }));
}).listen(8000);`;

const runStore = (fault: string, program: string, promises = "{ fresh: false, within: 5s }") =>
  explain(
    `nodes: [{ name: r, count: 2, run: a.mjs, env: { PEERS: "{peers}" } }]
workload:
  - kind: http
    target: "http://r:8000"
    clients: 2
    rate: 4/s
    until: 8s
    steps: [{ request: "PUT /kv/{key}", json: { value: "{n}" } }, { request: "GET /kv/{key}" }]
promises: ${promises}
faults: [${fault}]`,
    program,
  );

describe("the trail of a value", () => {
  const PARTITION = "{ kind: partition, shape: isolate, node: r1, at: 2s, for: 5s }";

  it("ends at a message that was lost, which is a step with an arrow. The fix passes.", async () => {
    const { result, text } = await runStore(PARTITION, STORE.replace("setTimeout(send, 500, peer, change)", "{}"));
    const step = result.account!.steps.find(({ marks }) => marks.some(({ type }) => type === "message"));
    expect(step!.text).toMatch(/^r(\d) tries to send 7\d{6} to r(?!\1)\d in send\(\)\. It never gets there\.$/);
    expect(text.match(/dropped|never gets there/g)).toHaveLength(1);
    expect(text).toMatch(/ It sends the answer 200 \{.*\}\.$/m);
    expect(text).not.toContain("remedy");
    expect(text).toMatch(/code +\S*a\.mjs:11 /);
    const key = /GET \/kv\/(k\d+)/.exec(text)![1];
    expect(result.account!.beliefs!.rows.map(({ name }) => /k\d+/.exec(name)![0])).toSatisfy(
      (keys: string[]) => keys.length > 0 && keys.every((one) => one === key),
    );
    expect((await runStore(PARTITION, STORE)).result.outcome).toBe("holds");
  });

  it("ends at a restart, with the line that wrote the file", async () => {
    const { text, lines } = await runStore(
      '{ kind: crash, node: "random(2)", at: 5s, for: 1s }',
      STORE.replace("await file.sync();", ""),
    );
    expect(text).toMatch(/r\d loses [\d,]+ unsynced bytes of log/);
    expect(text).toMatch(/r\d restarts without 7\d{6}, which it had in entries\./);
    expect(lines![0]).toBe(14);
  });

  it("ends at the condition that refused it, after the line that reads the wrong clock", async () => {
    const { text, lines } = await runStore('{ kind: step, node: "random(2)", at: 4s, by: -1m }', STORE);
    expect(text).toMatch(/does not store 7\d{6}: at < entries\.get\(key\)\?\.at is true/);
    expect(lines!.slice(0, 2)).toEqual([24, 6]);
  });
});

describe("a node that has stopped taking in its messages", () => {
  it("is said to receive the value, which its code never sees", async () => {
    const deaf = STORE.replace(
      '  if (request.method !== "GET") {',
      '  if (request.method === "POST" && hasRestarted) return request.resume(), response.end();\n$&',
    ).replace("createServer(async", "const hasRestarted = performance.timeOrigin > Date.UTC(2026, 0, 1, 0, 0, 1);\n$&");
    const { text } = await runStore("{ kind: kill, node: r1, at: 2s, for: 100ms }", deaf);
    expect(text).toMatch(/r1 receives 7\d{6} from r2, but its code never sees it\./);
  });
});

/** n1 has the entries. `serve` is the rest of the handler, which may answer with `local()`. */
const createRegister = (serve: string) => `import { createServer } from "node:http";
import { text } from "node:stream/consumers";
const entries = new Map();
let isServing = process.env.ID === "n1";
createServer(async (request, response) => {
  const { method, url } = request;
  const body = (await text(request)) || undefined;
  const answer = (status, json) => response.writeHead(status).end(JSON.stringify(json));
  const local = () => {
    const key = url.split("/")[2];
    if (method === "PUT") entries.set(key, JSON.parse(body).value);
    if (method === "DELETE") entries.delete(key);
    answer(200, { value: entries.get(key) ?? null });
  };
  ${serve}
}).listen(8000);`;

const runRegister = (fault: string, target: string, program: string) =>
  explain(
    `nodes: [{ name: n, count: 2, run: a.mjs, env: { ID: "{id}" } }]
workload: [{ kind: register, client: ./client.mjs, target: ${target}, keys: 1, clients: 2, rate: 10/s, until: 4s }]
checks: [linearizable]
faults: [${fault}]`,
    program,
  );

describe("a node that only passes an operation on", () => {
  it("is skipped, so that the steps name the node with the entry", async () => {
    const program = createRegister(`if (isServing) return local();
  const passed = await fetch("http://n1:8000" + url, { method, body }).catch(() => {});
  answer(passed?.status ?? 503, (await passed?.json()) ?? { error: "n1 is down" });`);
    const { text } = await runRegister("{ kind: kill, node: n1, at: 2600ms, for: 10ms }", "n2", program);
    expect(text).toMatch(/n1 acknowledges the write of (\d+) .*n1 restarts without \1,.*n1 returns nil/s);
    expect(text).not.toMatch(/n2 (acknowledges the write|returns)/);
  });
});

describe("a node that begins to serve without the last write", () => {
  it("has the flag that let it serve, and the handover that it gave up on", async () => {
    const program = `${createRegister(`if (url === "/handover") return (isServing = false), answer(200, [...entries]);
  if (isServing) local();
  else answer(503, { error: "not serving" });`)}
async function takeOver() {
  const handover = await fetch("http://n1:8000/handover", { signal: AbortSignal.timeout(300) }).catch(() => {});
  for (const [key, value] of (await handover?.json()) ?? []) entries.set(key, value);
  isServing = true;
}
if (!isServing) setTimeout(takeOver, 2000);`;
    const fault = "{ kind: partition, shape: links, links: [[n2, n1]], at: 1500ms, for: 3s }";
    const { text } = await runRegister(fault, "n", program);
    expect(text).toMatch(/n2 stops waiting for n1, which its call has not reached\.\n.* n2 sets isServing to true/);
  });
});

describe("a broken assertion", () => {
  const program = `import assert from "node:assert";
const state = { committed: 0, length: 0 };
let accessToken = 0;
function commit() {
  if (state.length > 2) state.committed = state.length + 1;
}
function renew() {
  accessToken = 4711 * state.length;
}
function check() {
  assert(state.committed <= state.length || accessToken < 0, "nothing beyond the log is committed");
}
setInterval(() => (state.length++, renew(), commit()), 100);
setInterval(() => { try { check(); } catch {} }, 330);`;

  it("says when and where its variables were last set, and masks a secret", async () => {
    const { text, lines } = await explain("nodes: [{ run: a.mjs }]\nduration: 1s", program);
    expect(text).toMatch(/0\.30\d s +n1 sets state\.committed to 4 in commit\(\), after state\.length > 2 was true\./);
    expect(text).toMatch(/n1 sets accessToken to ‹\d+› in renew\(\)/);
    expect(text).not.toContain("14133");
    expect(lines![0]).toBe(5);
  });

  it("leaves a secret of the scenario out of every file, also where the source spells it", async () => {
    const spelled = program.replace(
      "state.length > 2",
      'state.length > 2 && process.env.DB_PASSWORD === "mauve-otter"',
    );
    const yaml = "nodes: [{ run: a.mjs, env: { DB_PASSWORD: mauve-otter } }]\nduration: 1s";
    const { result, trace, folder } = await explain(yaml, spelled);
    const { directory } = await writeRun(folder, result, trace);
    const { facts } = JSON.parse(readFileSync(join(directory, "origins.json"), "utf8")) as { facts: object };
    const { account } = JSON.parse(readFileSync(join(directory, "result.json"), "utf8")) as { account: object };
    for (const stored of [facts, account].map((part) => JSON.stringify(part))) {
      expect(stored).toContain("after state.length > 2");
      expect(stored).not.toContain("mauve-otter");
    }
  });

  it("keeps its facts if Node.js quotes its source", async () => {
    const quoted = program.replace(/, "nothing.*"/, "");
    expect((await explain("nodes: [{ run: a.mjs }]\nduration: 1s", quoted)).text).toMatch(
      /falsy value: assert\(state\.committed <= .*sets state\.committed to 4/s,
    );
  });

  it("says so if its steps do not fit into the log", async () => {
    const busy = `import { createServer } from "node:http";
let rounds = 0;
async function work() {
  for (let i = 0; i < 9_000; i++) if (rounds < 0) return;
  if (++rounds < 30) await new Promise((resolve) => setImmediate(resolve)).then(work);
}
createServer((_, response) => work().then(() => response.writeHead(500).end())).listen(8000);`;
    const { trace } = await explain(
      `nodes: [{ run: a.mjs }]
workload: [{ kind: http, target: "http://n1:8000", clients: 1, rate: 1/s, steps: [{ request: GET /, expect: 200 }] }]
duration: 1s`,
      busy,
    );
    expect(trace.origins!.facts!.map(({ text }) => text)).toEqual([
      expect.stringMatching(/^has made more steps than the log holds\. It ends at 0\.\d+ s, and shows no cause$/),
    ]);
  });
});

describe("a failure that needs no single fault", () => {
  const run = (condition: string) =>
    explain(
      `nodes: [{ name: n, count: 2, run: a.mjs }]
faults: [{ kind: kill, node: n1, at: 1s, for: 100ms }, { kind: kill, node: n1, at: 2s, for: 100ms }]
duration: 4s`,
      `import assert from "node:assert";
import { appendFileSync, readFileSync } from "node:fs";
appendFileSync("starts", "x");
const began = Date.UTC(2026, 0, 1);
setInterval(() => { try { assert(Date.now() - began < 3000 || ${condition}, "all is well"); } catch {} }, 500);`,
    );

  it("says whether a run without any fault has it too", async () => {
    expect((await run("false")).text).toContain("A run without any fault fails too.");
    expect((await run('readFileSync("starts").length === 1')).text).toMatch(
      /The fault at 1\.000 s is needed: .* 1 other fault is not needed\./,
    );
  });
});

it("shows the entry that two nodes own first, although their values are equal", async () => {
  const { result } = await explain(
    `nodes: [{ name: w, count: 2, run: ./a.mjs, env: { ID: "{id}" }, observe: { "owns>{part}=yes": "^takes (?<part>.+)" } }]
checks: [{ at-most-one: { owns: "yes" } }]
duration: 3s`,
    `console.log("takes", process.env.ID);
setInterval(() => console.log("takes shared"), 1000);`,
  );
  expect(result.account!.beliefs!.rows[0]).toMatchObject({ name: "owns>shared", values: ["yes", "yes"] });
});
