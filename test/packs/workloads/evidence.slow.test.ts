// Each workload must make the requests under which its bug can show.
import { describe, expect, it } from "vitest";
import { runStack, runSteps, server, type Ran } from "../http/stack.ts";
import { listWarnings, OPEN, runProgram } from "./one-file.ts";
import { findAnomaly, findVerdict } from "./run.ts";

function describeScenario(workload: string, { count = 1, rest = "" } = {}): string {
  return `nodes: [{ name: n, ${count > 1 ? `count: ${count},` : ""} run: ./server.cjs, env: { ID: "{id}" } }]
workload: [{ client: ./client.mjs, ${workload} }]
${rest}`;
}

function listKeys({ trace }: Ran): Set<string> {
  return new Set([...trace].flatMap((record) => (record.kind === "invoke" ? record.key : [])));
}

describe("the workload register", () => {
  const client = `${OPEN}export const read = (key) => call("read", key);
export const write = (key, value) => call("write", key, value);`;
  const STORE = `if (f === "read") return state[a]; state[a] = b;`;

  it("finds the loss of old writes, which a key that is overwritten never shows", async () => {
    const handler = `if (f === "read") return now - state[a]?.at < 2500 ? state[a].b : null; state[a] = { b, at: now };`;
    const run = (keys: string) =>
      runProgram(describeScenario(`kind: register, until: 4s, ${keys}`), { handler, client });
    expect(findAnomaly(await run(""), "replicas-agree")?.kind).toBe("lost-write");
    expect((await run("writeOnceKeys: false")).outcome).toBe("holds");
  });

  it("reads a key before it overwrites it after a restart", async () => {
    const rest = "faults: [{ kind: kill, node: n, at: 600ms, for: 500ms }]";
    const yaml = describeScenario("kind: register, keys: 1, until: 1500ms", { rest });
    const outcomes = [];
    for (const seed of ["1", "2", "3", "4", "5", "6"])
      outcomes.push((await runProgram(yaml, { handler: STORE, client }, seed)).outcome);
    expect(outcomes).toEqual(Array(6).fill("violated"));
  });

  it("passes a correct store, and reads each write-once key back only once", async () => {
    const ran = await runProgram(describeScenario("kind: register, until: 3s"), { handler: STORE, client });
    expect(ran.outcome).toBe("holds");
    const newKeys = [...ran.trace].flatMap((one) => (one.kind === "invoke" && Number(one.key) > 3 ? one.name : []));
    const writes = newKeys.filter((name) => name === "write");
    expect(writes.length).toBeGreaterThan(2);
    expect(newKeys).toHaveLength(2 * writes.length);
  });

  it("keeps to its keys if a write to another one has no effect", async () => {
    const handler = `if (f === "read") return state[a]; if (a <= 3) state[a] = b;`;
    const ran = await runProgram(describeScenario("kind: register, until: 2s"), { handler, client });
    expect(ran.outcome).toBe("holds");
    expect(listKeys(ran)).toEqual(new Set(["1", "2", "3"]));
  });
});

describe("http steps with the generator register", () => {
  const steps = `{ request: "GET /{key}", as: { read: "{key}", value: json.value }, expect: 200 },
    { request: "PUT /{key}", body: "{n}", as: { write: "{key}", value: "{n}" }, expect: 200 }`;
  const store = (maxAgeMs: number): string => `if (q.method === "PUT") state[q.url] = { body, at: Date.now() };
s.end(JSON.stringify({ value: Date.now() - state[q.url]?.at < ${maxAgeMs} ? state[q.url].body : null }));`;
  const keys = "generator: register, keys: 2, clients: 3, rate: 60/s, until: 4s";

  it("find the loss of old writes", async () => {
    expect(findVerdict(await runSteps(store(2_500), steps, { keys }), "linearizable")).toBe("violated");
  });

  it("give each probe its own answer, although a slow node has several of them open", async () => {
    const slow = `if (process.env.ID !== "api1") return s.writeHead(503).end();
if (q.method === "PUT") state[q.url] = body;
const value = state[q.url] ?? null;
setTimeout(() => s.end(JSON.stringify({ value })), 600);`;
    const yaml = `nodes: [{ name: api, count: 2, run: ./api.cjs, env: { ID: "{id}" } }]
workload: [{ kind: http, target: "http://api:3000", ${keys}, probes: { from: 0s, until: 3s }, steps: [${steps}] }]`;
    const { trace } = await runStack(yaml, { "api.cjs": server(slow) });
    const probes = [...trace].flatMap((one) =>
      one.kind === "complete" && one.node === "probe-api1"
        ? `${one.outcome} after ${((one.time - trace.record(one.invoke).time) / 1e6).toFixed(1)} s`
        : [],
    );
    expect(probes).toEqual(Array(12).fill("ok after 0.6 s"));
  });

  it.each([
    ["setup creates the keys", "", `, setup: [{ request: "POST /{key}" }]`],
    ["the service knows no other key", `if (!/k[01]$/.test(q.url)) return s.writeHead(404).end();`, ""],
  ])("use no new key if %s", async (_, guard, more) => {
    const ran = await runSteps(guard + store(Infinity), steps, { keys: keys + more });
    expect(ran.findings).toBe("");
    expect([...listKeys(ran)].filter((key) => key !== "").sort()).toEqual(["k0", "k1"]);
  });
});

describe("the workload lock", () => {
  const client = `export const acquire = () => call("acquire");
export const release = (grant) => call("release", grant);`;
  const renewing = `${client}\nexport const renew = (grant) => call("renew", grant);`;
  const expiring = (ms: number, onRenew = `state.until = now + ${ms};`): string => `
if (now >= state.until) state.holder = undefined;
if (f === "acquire") return state.holder ? false : ((state.until = now + ${ms}), (state.holder = "grant" + n));
if (state.holder !== a) return false;
if (f === "release") state.holder = undefined; else { ${onRenew} }
return true;`;
  const run = (keys: string, handler: string, functions = client) =>
    runProgram(describeScenario(`kind: lock, clients: 3, until: 5s, ${keys}`), { handler, client: functions });

  it("holds the lock after a grant that took long", async () => {
    const handler = `if (f === "acquire") await new Promise((resolve) => setTimeout(resolve, 300)); return true;`;
    expect(findAnomaly(await run("", handler), "lock-excludes")?.kind).toBe("two-holders");
  });

  it.each([
    ["without", client],
    ["with", renewing],
  ])("finds a lock that expires before its lease, and passes its fix, %s renew", async (_, functions) => {
    expect(findVerdict(await run("lease: 2s", expiring(400), functions), "lock-excludes")).toBe("violated");
    expect((await run("lease: 2s", expiring(2_000), functions)).outcome).toBe("holds");
  });

  it("finds a renewal that has no effect", async () => {
    expect(findAnomaly(await run("lease: 1s", expiring(1_000, ""), renewing), "lock-excludes")?.kind).toBe(
      "two-holders",
    );
  });

  it("passes a lock that expires and states no lease, and asks for that lease", async () => {
    const ran = await run("", expiring(600));
    expect(ran.outcome).toBe("holds");
    expect(listWarnings(ran)).toEqual([expect.stringMatching(/^lock-excludes: .*state the lease/)]);
  });

  it("finds a second holder without a lease, if an earlier grant lasted longer, and passes its fix", async () => {
    const forgets = `if (process.uptime() > 5 && state.holder && now > state.until - 3_600_000 + 700) state.holder = undefined;`;
    const runLong = (handler: string) =>
      runProgram(describeScenario("kind: lock, clients: 3, until: 12s"), { handler, client });
    expect(findAnomaly(await runLong(forgets + expiring(3_600_000)), "lock-excludes")?.kind).toBe("two-holders");
    const fixed = await runLong(expiring(3_600_000));
    expect(fixed.outcome).toBe("holds");
    expect(listWarnings(fixed)).toEqual([]);
  });

  it("lets no client time out that waits in acquire", async () => {
    const handler = `state.queue ??= [];
if (f === "release") return void (state.queue.shift(), state.queue[0]?.());
await new Promise((resolve) => state.queue.push(resolve) === 1 && resolve());
return true;`;
    const ran = await run("", handler);
    expect(ran.outcome).toBe("holds");
    expect(ran.result.counts.info).toBe(0);
  });
});

const LOG_CLIENT = `${OPEN}export const send = (topic, value) => call("send", value);
export const poll = (topic, offset) => call("poll", offset);`;

describe("the workload log", () => {
  const run = (recordsAtFollower: number) =>
    runProgram(describeScenario("kind: log, keys: 1, until: 1s, settle: 2s", { count: 2 }), {
      client: LOG_CLIENT,
      handler: `if (id === "n2") {
  const answer = await (await fetch("http://n1:3000" + q.url)).json();
  return f === "poll" ? answer.filter(([offset]) => offset < ${recordsAtFollower}) : answer;
}
state.log ??= [];
return f === "send" ? state.log.push([state.log.length, +a]) - 1 : state.log.slice(+a);`,
    });

  it("finds a replica that is stuck, and passes its fix", async () => {
    const anomaly = findAnomaly(await run(5), "replicas-agree");
    expect(anomaly?.headline).toMatch(/n2 lacks .*, which n1 has/);
    expect(anomaly?.operations.map(({ f }) => f)).toEqual(["send", "poll", "poll"]);
    expect((await run(Infinity)).outcome).toBe("holds");
  });
});

describe.each([
  ["set", "set-complete", `${OPEN}export const add = (e) => call("send", e);\nexport const read = () => call("read");`],
  ["log", "log-keeps-records", LOG_CLIENT],
])("an element of a %s that is read without an acknowledgement, and then disappears,", (kind, rule, client) => {
  // From the 21st on, elements are visible until the end of the load, and get no acknowledgement.
  const handler = `state.log ??= [];
if (process.uptime() > 2.2) state.log.length = 20;
if (f === "read") return state.log.map(([, value]) => value);
if (f === "poll") return state.log.slice(+a);
if (process.uptime() > 2.2 || state.log.push([state.log.length, +a]) <= 20) return state.log.length - 1;
throw new Error();`;
  const run = (keys: string) =>
    runProgram(describeScenario(`kind: ${kind}, keys: 1, until: 2s, ${keys}`), { handler, client });

  it("fails, unless durableReads is false", async () => {
    expect(findAnomaly(await run(""), rule)?.kind).toBe("lost-write");
    expect(listWarnings(await run("durableReads: false"))).toEqual([]);
  });
});
