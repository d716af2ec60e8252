import { describe, expect, it } from "vitest";
import { listProblems, runStack } from "./stack.ts";

const shop = (fault: string, env = "{}"): string => `
nodes:
  - { run: pay.cjs, prefix: pay, env: ${env}, observe: { last: "^charged (.*)" } }
  - { run: buyer.cjs, prefix: api, env: ${env} }
faults: [${fault}]
checks: []
duration: 3s`;

const short = (lines: string[]): string => lines.map((line) => line.replace(/^\w+: /, "")).join(", ");

describe("a fault at a call", () => {
  it.each([
    ["kind: kill", "before", "charged o1, paid 1"],
    ["kind: kill", "after", "charged o1, paid 1, charged o2"],
    ["kind: reset", "before", "charged o1, paid 1, error 2 ECONNRESET, charged o2, paid 2, charged o3, paid 3"],
    [
      "kind: reset",
      "after",
      "charged o1, paid 1, charged o2, error 2 ECONNRESET, charged o2, paid 2, charged o3, paid 3",
    ],
    [
      "kind: crash, node: pay1",
      "after",
      expect.stringMatching(/^charged o1, paid 1, charged o2, error 2 TIMEOUT, error/),
    ],
    ["kind: kill, node: pay1", "after", expect.stringMatching(/^charged o1, paid 1, charged o2, error 2 ECONNRESET/)],
    ["kind: pause", "before", "charged o1, paid 1"],
    ["kind: partition, shape: isolate", "before", expect.stringMatching(/^charged o1, paid 1(, error 2 TIMEOUT)+$/)],
    ["kind: blackhole", "after", expect.stringMatching(/^charged o1, paid 1, charged o2(, error 2 TIMEOUT)+$/)],
    // The held request arrives after its caller gave up, and later connections overtake it.
    [
      "kind: hold, for: 1s",
      "before",
      "charged o1, paid 1, error 2 TIMEOUT, charged o2, paid 2, charged o3, paid 3, charged o2",
    ],
  ])("%s, %s", async (fault, phase, lines: unknown) => {
    const run = await runStack(shop(`{ ${fault}, at: { ${phase}: "api -> pay POST /charges", nth: 2 } }`));
    expect(short(run.lines)).toEqual(lines);
    expect(run.result.outcome).toBe("holds");
  });

  it("reads calls through TLS, and is named in the story", async () => {
    const { result } = await runStack(shop(`{ kind: reset, at: { after: "pay post /ch*" } }`, "{ TLS: on }"));
    expect(result.story[0]?.text).toBe(
      "The connection between api1 and pay1 is reset, right after api1's POST /charges?v=1 to pay1.",
    );
  });

  it("cuts a pipeline at its call", async () => {
    const { lines } = await runStack(`
nodes:
  - { program: redis, prefix: cache }
  - { run: pipeline.cjs, prefix: api }
  - { run: pipeline.cjs, prefix: reader, env: { READ: on } }
faults: [{ kind: kill, at: { before: "cache SET b" } }]
checks: []
duration: 2s`);
    expect(lines).toEqual(["reader1: first"]);
  });

  it("is inert if the call is never made", async () => {
    const { result } = await runStack(shop(`{ kind: kill, at: { before: "pay POST /charge" } }`));
    expect(result.outcome).toBe("inert-fault");
  });
});

it("starts a fault at a state, on the node that entered it", async () => {
  const { result, lines } = await runStack(shop("{ kind: kill, when: { last: o2 }, for: 1s }"));
  expect(result.story[0]?.text).toBe("The process of pay1 is killed, when pay1 has last=o2.");
  expect(lines.filter((line) => line.includes("charged o2"))).toHaveLength(2);
});

it.each([
  ["{ kind: kill, node: pay1 }", /missing the required key "at".*when/],
  ["{ kind: partition, shape: isolate, node: pay1 }", /missing the required key "at".*when/],
  ["{ kind: kill, at: 1s }", /either node or nodes/],
  ["{ kind: kill, at: 1s, node: pay1, when: { last: o2 } }", /either at or when/],
  ["{ kind: kill, when: { process: asleep } }", /never "asleep"/],
  ["{ kind: kill, at: { before: pay } }", /faults.0.at.before: .*TO OPERATION/],
  ["{ kind: kill, at: { before: POST /charges } }", /refers to node "POST"/],
  ["{ kind: kill, at: { before: pay GET, after: pay GET } }", /one of before, after and answered/],
  ["{ kind: kill, at: { before: pay GET, nth: 0 } }", /faults.0.at.nth/],
])("rejects %s", async (fault, problem) => {
  expect(await listProblems(shop(fault))).toMatch(problem);
});

it.each([
  ["dns-slow, by: 300ms", "lookup 300 ms, resolve4 300 ms, localhost 0 ms"],
  ["dns-slow, by: 300ms, name: other, optional: true", "lookup 0 ms, resolve4 0 ms, localhost 0 ms"],
  ["dns-fails, name: N1", "lookup EAI_AGAIN 0 ms, resolve4 ESERVFAIL 0 ms, localhost 0 ms"],
])("%s affects look-ups until it ends", async (fault, during) => {
  const { lines, result } = await runStack(`
nodes: [{ run: names.cjs }]
network: { dns: 0ms }
faults: [{ kind: ${fault}, node: n1, at: 500ms, for: 2s }]
checks: []
duration: 4s`);
  expect(short(lines)).toBe(`${during}, lookup 0 ms, resolve4 0 ms, localhost 0 ms`);
  expect(result.outcome).toBe("holds");
});

it("gives a look-up a duration, and fails it on an isolated node at once or after the resolver's timeout", async () => {
  const outcomes = new Set<string>();
  for (const seed of ["1", "2", "3", "4", "5"]) {
    const { lines } = await runStack(
      `
nodes: [{ run: names.cjs, count: 2 }]
network: { dns: 7ms }
faults: [{ kind: partition, shape: isolate, node: n1, at: 500ms, for: 11s }]
checks: []
duration: 12s`,
      seed,
    );
    expect(lines).toContain("n2: resolve4 7 ms");
    outcomes.add(lines.find((line) => line.startsWith("n1: lookup EAI_AGAIN"))!.replace(/\d ms/, "x ms"));
  }
  expect([...outcomes].sort()).toEqual(["n1: lookup EAI_AGAIN 1000x ms", "n1: lookup EAI_AGAIN x ms"]);
});

it("no longer delays the look-ups that still wait for a thread when the fault ends", async () => {
  const { lines } = await runStack(`
nodes: [{ run: many-names.cjs }]
faults: [{ kind: dns-slow, by: 1s, node: n1, at: 500ms, for: 2s }]
checks: []
duration: 30s`);
  expect(short(lines)).toBe("done at 3 s");
});

describe("faults of connections", () => {
  it.each([
    ["{ kind: reset, links: [[cache1, n1]], at: 2s }", "", "+PONG, ECONNRESET"],
    ["{ kind: idle-drop, after: 30s, at: 0s, optional: true }", "", "+PONG, +PONG"],
    ["{ kind: idle-drop, after: 5s, at: 0s, for: 10s }", "", "+PONG"],
    ["{ kind: idle-drop, after: 5s, at: 0s, how: reset }", "", "+PONG, ECONNRESET"],
    ["{ kind: idle-drop, after: 5s, at: 0s }", "2000", "+PONG, +PONG"],
    ["{ kind: idle-drop, after: 5s, at: 0s }", "8000", "+PONG, ETIMEDOUT"],
  ])("%s with keepalive %j", async (fault, keepAlive, expected) => {
    const { lines, result } = await runStack(`
nodes: [{ program: redis, prefix: cache }, { run: idle.cjs, env: { KEEPALIVE: "${keepAlive}" } }]
faults: [${fault}]
checks: []
duration: 25s`);
    expect(short(lines)).toBe(expected);
    expect(result.outcome).toBe("holds");
  });
});
