import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { runStack, type Ran } from "../http/stack.ts";
import { findAnomaly, findVerdict } from "../workloads/run.ts";

const FILES = { "node.mjs": readFileSync(new URL("node.mjs", import.meta.url), "utf8") };
const NOISE = `faults:
  - { kind: partition, shape: isolate, node: n0, at: 300ms, for: 300ms }
  - { kind: duplicate, rate: 50%, at: 0s, for: 1s }`;

function run(kind: string, { env = "", keys = "", rest = "", count = 2 } = {}): Promise<Ran> {
  const yaml = `nodes: [{ run: ./node.mjs, count: ${count}, protocol: maelstrom, env: { KIND: ${kind}, ${env} } }]
workload: [{ kind: ${kind}, until: 1500ms, settle: 3s, ${keys} }]
${rest}`;
  return runStack(yaml, FILES);
}

describe("a correct program", () => {
  it.each([
    ["echo", "maelstrom-protocol"],
    ["unique-ids", "ids-unique"],
    ["broadcast", "set-complete"],
    ["g-set", "set-complete"],
    ["g-counter", "counter-adds-up"],
    ["pn-counter", "counter-adds-up"],
    ["lin-kv", "linearizable"],
    ["txn-list-append", "isolation"],
    ["txn-rw-register", "isolation"],
    ["kafka", "log-keeps-records"],
  ])("passes %s, although the network repeats the messages of clients and services", async (kind, rule) => {
    const ran = await run(kind, { rest: NOISE });
    expect(ran.findings).toBe("");
    expect(findVerdict(ran, rule)).toBe("holds");
  });
});

describe("a program with a bug", () => {
  it.each([
    ["unique-ids", "STORE: local", "ids-unique", "duplicate"],
    ["broadcast", "STORE: local", "replicas-agree", "divergence"],
    ["g-set", "STORE: lww-kv", "set-complete", "lost-write"],
    ["g-counter", "BUG: blind", "counter-adds-up", "lost-write"],
    ["pn-counter", "STORE: local", "counter-adds-up", "lost-write"],
    ["txn-list-append", "STORE: local", "isolation", "incompatible-order"],
    ["broadcast", "BUG: drops-zero", "set-complete", "lost-write"],
    ["kafka", "BUG: mixes-keys", "log-keeps-records", "offset-conflict"],
    ["kafka", "BUG: forgets", "log-keeps-records", "lost-write"],
    ["kafka", "STORE: local", "log-keeps-records", "offset-conflict"],
    ["kafka", "BUG: repeats", "log-keeps-records", "duplicate"],
    ["kafka", "BUG: reverses", "log-keeps-records", "reordered"],
    ["kafka", "BUG: skips", "log-keeps-records", "poll-skip"],
    ["kafka", "BUG: commits-ahead", "log-keeps-records", "poll-skip"],
  ])("fails %s with %s: %s finds %s", async (kind, env, rule, anomaly) => {
    expect(findAnomaly(await run(kind, { env }), rule)?.kind).toBe(anomaly);
  });

  it.each(["drops-zero", "cas-creates"])("fails lin-kv with the bug %s", async (bug) => {
    const ran = await run("lin-kv", { env: `STORE: local, BUG: ${bug}`, keys: "target: n0, keys: 20, rate: 200/s" });
    expect(findVerdict(ran, "linearizable")).toBe("violated");
  });

  it("fails g-counter on seq-kv, because no node gets a second final read", async () => {
    const ran = await run("g-counter", { env: "STORE: seq-kv", count: 5 });
    expect(findAnomaly(ran, "counter-adds-up")?.kind).toBe("lost-write");
  });

  it("fails lin-kv on seq-kv", async () => {
    expect(findVerdict(await run("lin-kv", { env: "STORE: seq-kv" }), "linearizable")).toBe("violated");
  });
});

describe("the level of consistency", () => {
  it.each([
    ["txn-rw-register", "consistency: read-committed", "", "isolation"],
    ["g-counter", "", "staleReads: false", "counter-adds-up"],
  ])("decides whether %s may have stale reads", async (kind, weak, strong, rule) => {
    const env = kind === "g-counter" ? "STORE: lin-kv, BUG: caches" : "STORE: local";
    expect(findVerdict(await run(kind, { env, keys: weak }), rule)).toBe("holds");
    expect(findVerdict(await run(kind, { env, keys: strong }), rule)).toBe("violated");
  });
});

it("offers the topology that the workload names", async () => {
  const yaml = `nodes: [{ run: ./node.mjs, count: 3, protocol: maelstrom, env: { KIND: broadcast } }]
workload: [{ kind: broadcast, topology: line, until: 500ms }]`;
  const { trace } = await runStack(yaml, FILES);
  const printed = [...trace].find((one) => one.kind === "point" && one.name === "stderr");
  expect(printed).toMatchObject({ fields: { text: '{"n0":["n1"],"n1":["n0","n2"],"n2":["n1"]}' } });
});

it("counts messages, and measures latencies without the way to the client", async () => {
  const yaml = `nodes: [{ run: ./broadcast.mjs, count: 3, protocol: maelstrom }]
workload: [{ kind: broadcast, topology: line, until: 8s, clients: 30, rate: 100/s }]
network: { latency: 100ms }`;
  const files = { "broadcast.mjs": readFileSync("examples/maelstrom/broadcast.mjs", "utf8") };
  const { summary } = (await runStack(yaml, files)).result;
  const rows = Object.fromEntries(summary.map(({ name, value }) => [name, value]));
  // Half of the operations cross two links, with an answer on each, and a message needs up to two hops.
  expect(rows["messages per operation"]).toMatch(/^(1\.9|2\.[01]) between servers, (3\.9|4\.[01]) in all$/);
  expect(rows["latency"]).toBe("median 0 ms, 95th percentile 0 ms, maximum 0 ms");
  expect(rows["stable latency"]).toMatch(/maximum (19\d|200) ms$/);
});
