// Small clusters with a known cause, whose explanations must name that cause and no other.
import { describe, expect, it } from "vitest";
import { explainCluster } from "../../src/explain/cluster/explain-cluster.ts";
import { runStack } from "../packs/http/stack.ts";
import { findAnomaly, findVerdict } from "../packs/workloads/run.ts";
import { listMarks } from "./first-screen.ts";

const CLIENT = `let url;
async function call(method, path) {
  const response = await fetch(url + path, { method });
  if (!response.ok) throw Object.assign(new Error(await response.text()), { definite: response.status === 409 });
  return response.json();
}
export const open = (node) => void (url = "http://" + node + ":8000/");
export const read = (key) => call("GET", key);
export const write = (key, value) => call("PUT", key + "/" + value);`;

/** `store` answers from this node's own data, and `ask` passes the request to another node. */
const createServer = (answer: string, start = ""): string => `import fs from "node:fs";
import { createServer } from "node:http";
import { hostname } from "node:os";
const [me, data] = [hostname(), new Map()];
${start}
const store = ({ method, url }) => {
  const [, key, value] = url.split("/");
  if (method === "PUT") data.set(key, value);
  return JSON.stringify(data.get(key) ?? null);
};
const ask = async (node, { method, url }) => (await fetch("http://" + node + ":7000" + url, { method })).text();
createServer((request, response) => response.end(store(request))).listen(7000);
createServer(async (request, response) => {
  const refuse = (text) => void response.writeHead(409).end(text);
  const [, key] = request.url.split("/");
  const text = await (async () => { ${answer} })();
  if (text !== undefined) response.end(text);
}).listen(8000);`;

async function explain(server: string, { rest = "", nodes = "", count = 3, keys = "until: 2s, settle: 1s" } = {}) {
  const run = await runStack(
    `nodes: [{ name: n, count: ${count}, run: ./server.mjs }${nodes}]
workload: [{ kind: register, client: ./client.mjs, target: n, ${keys} }]
${rest}`,
    { "server.mjs": server, "client.mjs": CLIENT, "once.mjs": "" },
  );
  const explanation = explainCluster(run)!;
  return { run, explanation, text: explanation.steps.map((step) => step.text).join("\n") };
}

it("says that a write took effect twice, and shows the call that was repeated", async () => {
  const retrying = `for (;;)
    try { return me === "n1" ? store(request) : await ask("n1", request); }
    catch { await new Promise((resolve) => setTimeout(resolve, 2500)); }`;
  const { run, explanation, text } = await explain(createServer(retrying), {
    // The fifth PUT must go to a key that is written again.
    keys: "until: 4s, settle: 1s, writeOnceKeys: false",
    rest: "faults: [{ kind: reset, at: { after: n2 -> n1 PUT /*/*, nth: 5 } }]",
  });
  expect(findAnomaly(run, "linearizable")?.kind).toBe("took-effect-twice");
  expect(explanation.headline).toMatch(/^The write of \d+ took effect twice/);
  expect(text).toMatch(/so the write has taken effect once[^]*n2 sends the same PUT \S+ to n1 again/);
  expect(text).not.toMatch(/never sent|no message/);
});

it("makes no leaders of nodes that forward in turn", async () => {
  const inTurn = `if (me !== "n" + Math.min(3, 1 + Math.floor(performance.now() / 600))) return refuse("busy");
    const fresh = await ask("n1", request);
    if (!cache.has(request.url)) cache.set(request.url, fresh);
    return me === "n3" ? cache.get(request.url) : fresh;`;
  const { explanation, text } = await explain(createServer(inTurn, "const cache = new Map();"));
  expect(text).not.toMatch(/lead|take over/);
  expect(explanation.lanes.flatMap(({ bands }) => bands)).toEqual([]);
});

it("lets no shard miss a key that it never holds, and gives a node that ran once no lane", async () => {
  const sharded = `const shards = Number(key) % 2 === 0 ? ["n1", "n2"] : ["n3", "n4"];
    if (request.method === "GET") return ask(shards[1], request);
    await Promise.all((performance.now() < 1500 ? shards : shards.slice(0, 1)).map((shard) => ask(shard, request)));
    return "null";`;
  const { run, explanation } = await explain(createServer(sharded), {
    count: 4,
    nodes: ", { name: setup, run: ./once.mjs }",
  });
  const shards = Number(findAnomaly(run, "linearizable")?.key) % 2 === 0 ? ["n1", "n2"] : ["n3", "n4"];
  for (const { node } of listMarks(explanation, "message")) expect(shards).toContain(node);
  expect(explanation.lanes.map(({ node }) => node)).toEqual(["n1", "n2", "n3", "n4"]);
  expect(explanation.omitted.nodes).toBe(0);
});

describe("after a power loss", () => {
  const rest = "faults: [{ kind: crash, node: n1, at: 1s, for: 100ms }]";
  const CREATE = `const isRestart = fs.existsSync("state");
    const others = ["a.stats", "b.stats", "c.stats"];
    for (const name of [...others, "state"]) fs.writeFileSync(name, "", { flag: "a", flush: true });
    fs.fsyncSync(fs.openSync(".", "r"));`;

  it("names the file that the next start complains about, counts all bytes, and quotes the root of the error", async () => {
    const start = `${CREATE}
      if (isRestart) {
        console.error("[main] ERROR org.example.Store - Caused by: java.io.IOException: state is empty");
        console.error("[main] ERROR org.example.Utils - Exiting JVM with code 1");
        process.exit(1);
      }
      for (const name of others) fs.appendFileSync(name, "x".repeat(3000));
      fs.appendFileSync("state", "x".repeat(50));`;
    const { run, explanation, text } = await explain(createServer('return ask("n2", request);', start), { rest });
    expect(explanation.headline).toBe('n1 exited with code 1: "state is empty"');
    const losses = [...run.trace].flatMap((one) =>
      one.kind === "point" && one.name === "disk.lost" ? Number(one.fields["bytes"]) : [],
    );
    const [, ofState = "", ofOthers = ""] =
      /loses (\d+) unsynced bytes of state \(and ([\d,]+) bytes of other files\)/.exec(text) ?? [];
    expect(Number(ofState) + Number(ofOthers.replace(",", "")), text).toBe(losses.reduce((a, b) => a + b));
  });

  it("blames no file for a routine line, and the power loss for a start that only refused segments", async () => {
    const start = `${CREATE}
      if (isRestart) {
        console.error("[main] INFO org.example.Store - The digest is empty in state");
        await new Promise((resolve) => setTimeout(resolve, 1000));
        throw new Error("unexpected end of file");
      }
      for (const name of [...others, "state"]) fs.appendFileSync(name, "x".repeat(50));`;
    const { explanation, text } = await explain(createServer('return ask("n2", request);', start), { rest });
    expect(listMarks(explanation, "fault").map(({ kind }) => kind)).toEqual(["crash"]);
    expect(text).not.toContain("bytes of state");
  });

  it("names the file whose sync has failed, and not a larger one", async () => {
    const start = `${CREATE}
      const log = fs.openSync("state", "a");
      function save() {
        fs.appendFileSync("a.stats", "x".repeat(20000));
        fs.appendFileSync(log, "x".repeat(9000));
        try { fs.fsyncSync(log); } catch {}
      }`;
    const { text } = await explain(createServer("save(); return store(request);", start), {
      count: 1,
      rest: `disk: { model: ext4 }
faults: [{ kind: disk-fsync-fails, node: n, at: 500ms, for: 200ms }, { kind: crash, node: n, at: 1s, for: 100ms }]`,
    });
    expect(text).toMatch(/unsynced bytes of state .*after its sync had failed/);
  });

  it("counts the writes that cannot be read, and quotes the clients' error", async () => {
    const server = createServer('return isRestart ? refuse("the bucket does not exist") : store(request);', CREATE);
    const { run, explanation } = await explain(server, {
      count: 1,
      rest: "faults: [{ kind: crash, node: n, at: 4s, for: 100ms }]",
      keys: "rate: 5/s, until: 36s, settle: 1s",
    });
    expect(explanation.headline).toMatch(
      /^\d acknowledged writes? cannot be read: the clients get ".*the bucket does not exist"$/,
    );
    expect(run.findings).toMatch(/\d+ acknowledged writes cannot be checked; the clients get "the bucket/);
  });
});

describe("a queue that a kill empties", () => {
  const runQueue = (dequeue: string) =>
    runStack(
      `nodes: [{ name: q, run: ./queue.cjs }]
workload: [{ kind: queue, client: ./client.mjs, until: 2s, settle: 1s }]
faults: [{ kind: kill, node: q, at: 500ms, for: 1s }]`,
      {
        "queue.cjs": `const queue = [];
require("node:http").createServer(({ method, url }, response) => {
  if (method === "POST") queue.push(Number(url.slice(1)));
  response.end(JSON.stringify(method === "DELETE" ? (queue.shift() ?? null) : null));
}).listen(8000);`,
        "client.mjs": `export const enqueue = (value) => fetch("http://q:8000/" + value, { method: "POST" });
const take = async () => (await fetch("http://q:8000/", { method: "DELETE" })).json();
export const dequeue = ${dequeue};`,
      },
    );

  it("has lost messages, since a refused connection takes none", async () => {
    const run = await runQueue("take");
    expect(explainCluster(run)?.headline).toMatch(/^\d+ acknowledged writes to q are lost$/);
  });

  it("is not decided if the client hides why its dequeues failed", async () => {
    const run = await runQueue('() => take().catch(() => Promise.reject(new Error("it failed")))');
    expect(findVerdict(run, "queue-delivers")).toBe("inconclusive");
    expect(run.findings).toContain("isDefinite");
  });
});
