import { describe, expect, it } from "vitest";
import { findRepeatedId } from "../../src/explain/title.ts";
import type { Violation } from "../../src/results/verdict.ts";
import { project } from "../lab/stack/project.ts";

const COMPONENTS = new URL("../../dist/components/index.js", import.meta.url).href;

const { load, run } = project({
  // Loses its log-ins in a restart. With EMPTY, it has no more jobs after the first seconds.
  "jobs.js": `
    let isKnown = false;
    require("node:http").createServer((request, response) => {
      isKnown ||= request.url === "/login";
      const isEmpty = process.env.EMPTY && new Date().getSeconds() + 60 * new Date().getMinutes() > 2;
      response.writeHead(isEmpty ? 404 : isKnown ? 200 : 401).end();
    }).listen(80);`,
  "worker.mjs": `
    const get = async (path) => (await fetch("http://jobs" + path)).status;
    setInterval(() => {}, 60_000);
    await get("/login");
    const loop = setInterval(async () => {
      const status = await get("/next").catch(() => process.env.STOPS && clearInterval(loop));
      if (status === 200) setTimeout(() => console.log("finished"), 2000);
      if (status === 401 && process.env.FIXED) await get("/login");
    }, 1000);`,
  "script.js": `
    const sha = require("node:crypto").createHash("sha1").update("return(1)").digest("hex");
    let command = "EVALSHA " + sha;
    const send = (line) => require("node:net").connect(6379, "redis").on("error", () => {}).on("data", (data) => {
      if (process.env.FIXED && data.includes("NOSCRIPT")) command = "EVAL return(1)";
    }).write("*3\\r\\n" + line.split(" ").map((word) => "$" + word.length + "\\r\\n" + word + "\\r\\n").join(""));
    send("SCRIPT LOAD return(1)");
    setInterval(() => [1, 2, 3].forEach(() => send(command + " 0")), 1000);`,
  "api.mjs": `
    import { createServer } from "node:http";
    import { CircuitBreaker } from "${COMPONENTS}";
    const breaker = new CircuitBreaker({ name: "db", failureThreshold: 1, successThreshold: 1, callTimeoutMs: 1000, recoveryTimeoutMs: 45000 });
    let isBroken = false;
    createServer(async (_, response) => {
      const call = () => (isBroken ? Promise.reject(new Error("closed")) : fetch("http://db/login"));
      const isOk = await breaker.call(call).then(() => true, () => false);
      isBroken ||= !isOk && !process.env.FIXED;
      response.writeHead(isOk ? 200 : 503).end();
    }).listen(80);`,
  "probes-once.mjs": `
    import { CircuitBreaker } from "${COMPONENTS}";
    const breaker = new CircuitBreaker({ name: "db", failureThreshold: 1, successThreshold: 2, callTimeoutMs: 30000, recoveryTimeoutMs: 500 });
    await breaker.call(() => Promise.reject(new Error("down"))).catch(() => {});
    setTimeout(() => breaker.call(async () => {}), 1000);
    setInterval(() => {}, 60000);`,
  "queue.js": `
    let last = Promise.resolve();
    require("node:http").createServer((_, response) => {
      const hangs = !process.env.FIXED && performance.now() > 10000;
      last = last.then(() => new Promise((resolve) => hangs || setTimeout(resolve, 100))).then(() => response.end());
    }).listen(80);`,
  "peer.js": `
    const socket = require("node:dgram").createSocket("udp4").bind(7000);
    let top = 0;
    const add = (value) => console.log("top " + (top = Math.max(top, value)));
    add(0);
    socket.on("message", add);
    if (require("node:os").hostname() === "n2") setTimeout(add, 2000, 1);
    setInterval(() => socket.send(String(top), 7000, "n1", () => {}), 100);`,
});

const RESTART = "{ kind: kill, node: jobs, at: 2500ms, for: 1s }";
const FIRST_CALL = "{ kind: reset, at: { before: worker -> jobs GET /next } }";

function work({ env = "", check = "all", fault = RESTART, more = "" }) {
  return run(`
    nodes:
      - { name: jobs, run: ./jobs.js, env: { ${env} } }
      - { name: worker, run: ./worker.mjs, after: jobs, env: { ${env} }, ${more} }
    faults: [${fault}]
    checks: [${check}]
    duration: 15s`);
}

describe("recovers", () => {
  it.each([
    ["", /never since .* 401 Unauthorized$/],
    ["FIXED: 1", /^$/],
    ["EMPTY: 1", /^$/],
  ])("compares endless error answers with the baseline: %s", async (env, expected) => {
    expect((await work({ env, check: "{ recovers: { bound: 5s } }" })).findings).toMatch(expected);
  });

  it.each([
    ["", /never since .* NOSCRIPT/],
    ["FIXED: 1", /^$/],
  ])("accepts NOSCRIPT only if EVAL follows: %s", async (env, expected) => {
    const { findings } = await run(`
      nodes: [{ name: redis, program: redis }, { name: app, run: ./script.js, after: redis, env: { ${env} } }]
      faults: [{ kind: kill, node: redis, at: 2500ms, for: 1s }]
      checks: [{ recovers: { bound: 5s } }]
      duration: 12s`);
    expect(findings).toMatch(expected);
  });
});

describe("keeps-coming", () => {
  const line = "{ keeps-coming: { line: ^finished, every: 5s } }";
  const call = "{ keeps-coming: { call: jobs GET /next, every: 5s } }";

  it.each([
    ["a worker that comes back", { env: "FIXED: 1", check: `${line}, ${call}` }, "holds", ""],
    ["a long outage", { env: "FIXED: 1", check: call, fault: RESTART.replace("1s", "8s") }, "holds", ""],
    ["a last job after the fault", { env: "STOPS: 1", check: line }, "violated", "came from 4.0"],
    ["endless errors", { check: call }, "violated", "The last answer was 401"],
    [
      "a fault after the deadline",
      { check: call, fault: `${RESTART}, { kind: pause, node: worker, at: 10s }` },
      "violated",
      "due by 8.500 s",
    ],
    [
      "a stop before the first line",
      { env: "STOPS: 1", check: line, fault: FIRST_CALL },
      "violated",
      "Without faults, the first",
    ],
    ["a wrong pattern", { check: line.replace("finished", "done") }, "inconclusive", "had no line like /^done/"],
    ["another node's line", { check: line.replace("every", "node: jobs, every") }, "inconclusive", "of jobs"],
    [
      "an end before the deadline",
      { check: call, fault: RESTART.replace("1s", "10s") },
      "inconclusive",
      "above 17.500 s",
    ],
  ])("judges %s", async (_, setting, outcome, text) => {
    const { result, findings } = await work(setting);
    expect(findings).toContain(text);
    expect(result.outcome).toBe(outcome);
  });

  it("lets work end with the clients that ask for it", async () => {
    const { result } = await run(`
      nodes: [{ name: jobs, run: ./jobs.js }]
      workload: [{ kind: http, target: "http://jobs", rate: 2/s, until: 6s, steps: [{ request: GET /login }] }]
      faults: [${RESTART}]
      checks: [{ keeps-coming: { call: jobs GET /login, every: 3s } }]`);
    expect(result.verdicts[0]).toMatchObject({
      verdict: "holds",
      unchecked: [expect.stringContaining("the clients ended")],
    });
  });

  it.each([
    ["keeps-coming", /every: 15s/],
    ["{ keeps-coming: { line: a } }", /every/],
    ["{ keeps-coming: { every: 1s } }", /call or line/],
    ["{ keeps-coming: { line: a, node: job, every: 1s } }", /Did you mean "jobs"/],
  ])("refuses %s", async (check, expected) => {
    await expect(load(`nodes: [{ name: jobs, run: ./jobs.js }]\nduration: 1s\nchecks: [${check}]`)).rejects.toThrow(
      expected,
    );
  });
});

it.each([
  ["^finished", "violated"],
  ["^done", "inconclusive"],
])("eventually asks the baseline whether the pattern %s can match", async (pattern, outcome) => {
  const check = "{ eventually: { job: done, within: 5s, after: all.stop } }";
  const { result } = await work({
    env: "STOPS: 1",
    fault: FIRST_CALL,
    check,
    more: `observe: { job=done: ${pattern} }`,
  });
  expect(result.outcome).toBe(outcome);
  expect(result.unproven === undefined).toBe(outcome === "violated");
});

it("nodes-converge waits for the look-ups that a partition held up", async () => {
  const { result } = await run(`
    nodes: [{ run: ./peer.js, count: 2, observe: { top: "^top (.*)" } }]
    faults: [{ kind: partition, shape: isolate, node: n2, at: 1s, for: 2s }]
    checks: [{ nodes-converge: { state: top, within: 1s } }]
    duration: 10s`);
  expect(result.outcome).toBe("holds");
});

describe.each([
  ["FIXED: 1", "holds"],
  ["", "violated"],
])("a failed request long after its fault, with { %s }", (env, outcome) => {
  it("is tolerated behind an open breaker until its probe", async () => {
    const { result } = await run(`
      nodes: [{ name: db, run: ./jobs.js }, { name: api, run: ./api.mjs, after: db, env: { ${env} } }]
      workload: [{ kind: http, target: "http://api", clients: 1, rate: 30/min, until: 90s, steps: [{ request: GET /, expect: 200 }] }]
      faults: [{ kind: kill, node: db, at: 3s, for: 2s }]
      checks: [recovers, clients-succeed]`);
    for (const rule of ["recovers", "clients-succeed"])
      expect(result.verdicts.find(({ checker }) => checker === rule)?.verdict).toBe(outcome);
  });

  it("is tolerated behind a backlog that moves", async () => {
    const { result } = await run(`
      nodes: [{ name: api, run: ./queue.js, env: { ${env} } }]
      workload: [{ kind: http, target: "http://api", clients: 2, rate: 2/s, until: 35s, steps: [{ request: GET /, expect: 200, timeout: 1s }] }]
      faults: [{ kind: pause, node: api, at: 3s, for: 20s }]
      checks: [clients-succeed]`);
    expect(result.outcome).toBe(outcome);
  });
});

it("breaker-recovers asks for no longer run if the breaker gets no more calls", async () => {
  const { result } = await run("nodes: [{ run: ./probes-once.mjs }]\nduration: 11s");
  expect(result.verdicts.map(({ checker }) => checker)).toContain("breaker-recovers");
  expect(result.warnings).toBeUndefined();
});

it("shows the key of a repeated call as it was sent", () => {
  const expected = `one effect for body ${JSON.stringify('{"id":"a\\\\b"}')}`;
  expect(findRepeatedId({ expected } as Violation)).toBe('{"id":"a\\\\b"}');
});
