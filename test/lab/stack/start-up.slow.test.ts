import { describe, expect, it } from "vitest";
import { describeSlowRun } from "../../../src/cli/slow-run.ts";
import { withoutFaults } from "../../../src/service/runs/related-scenarios.ts";
import { startRun } from "../../../src/examine/runs/runs.ts";
import { runScenario } from "../../../src/examine/examine.ts";
import { ScriptRun } from "../../../src/runner/script/script-run.ts";
import type { Sim } from "../../../src/runner/script/sim.ts";
import type { RunResult } from "../../../src/results/result.ts";
import { project, SERVER } from "./project.ts";

const { load, run } = project({
  "server.mjs": SERVER,
  // Migrates for 5 s, and then calls its store without a catch.
  "api.mjs": `
    import { createServer } from "node:http";
    import { setTimeout as sleep } from "node:timers/promises";
    for (let step = 0; step < 5; step++) await Promise.all([fetch("http://db/"), sleep(1000)]);
    createServer(async (_, response) => response.end(await (await fetch("http://db/")).text())).listen(80);`,
  "early.js": `
    require("node:http").createServer((_, response) => response.writeHead(performance.now() > 2500 ? 200 : 404).end()).listen(80);`,
  // It can serve 8 s after each start. With ONCE, it never can after a restart.
  "warms.js": `
    const fs = require("node:fs");
    let status = Number(process.env.STATUS ?? 404);
    require("node:http").createServer((_, response) => response.writeHead(status).end()).listen(80);
    if (!fs.existsSync("/tmp/started")) setTimeout(() => ((status = 200), console.log("up")), 8000);
    else console.log("again");
    if (process.env.ONCE) fs.writeFileSync("/tmp/started", "");`,
  "worker.mjs": `
    await fetch("http://db/schema");
    setInterval(() => fetch("http://db/job"), process.env.EVERY ?? 1000);`,
  "stops.js": `
    require("./early.js");
    const loop = setInterval(() => fetch("http://db/job", { method: "POST" }).catch(() => process.env.FIXED || clearInterval(loop)), 1000);`,
  "lines.js": `setInterval(() => ["saved", "published", "done"].forEach((line) => console.log(line)), 1000);`,
  "parent.js": `require("node:child_process").spawn("node", [process.env.FLAG, __dirname + "/lines.js"], { stdio: "inherit" });`,
});

const DB = "{ name: db, run: ./server.mjs }";
const LOAD = `workload: [{ kind: http, target: "http://api", clients: 1, rate: 2/s, until: 5s, steps: [{ request: GET /, expect: 200 }] }]`;
const stack = (faults: string, keys = ""): string =>
  `nodes: [${DB}, { name: api, run: ./api.mjs, after: db, ${keys} }]\n${LOAD}\nfaults: [${faults}]`;
const listSeconds = ({ faults }: RunResult): number[] =>
  faults.flatMap(({ startedAt, stoppedAt }) => [startedAt, stoppedAt]).map((time) => Math.round(time / 1e6));

it.each([
  ["ready: up", "holds"],
  ["ready: 9s", "holds"],
  ["ready: { request: GET /ready }", "holds"],
  ["ready: up, env: { STATUS: 503 }", "holds"],
  ["ready: up, env: { ONCE: 1 }", "violated"],
  ["ready: up|again, env: { ONCE: 1 }", "violated"],
  ["ready: { request: GET /ready }, env: { ONCE: 1 }", "violated"],
])("excuses the errors of a restarted server only until it is ready: { %s } %s", async (keys, outcome) => {
  const { result } = await run(`
    nodes: [{ name: api, run: ./warms.js, ${keys} }]
    ${LOAD.replace("5s", "20s")}
    faults: [{ kind: kill, node: api, at: 12s, for: 1s }]`);
  const { violation } = result.verdicts.find(({ checker }) => checker === "clients-succeed")!;
  expect([result.outcome, violation !== undefined]).toEqual([outcome, outcome === "violated"]);
});

it("does not blame a restarted server if the run ends before it can be ready", async () => {
  const { result } = await run(`
    nodes: [{ name: api, run: ./warms.js, ready: up }]
    ${LOAD}
    faults: [{ kind: kill, node: api, at: 10s, for: 1s }]
    duration: 14s`);
  expect(result.outcome).toBe("holds");
});

describe("a fault with since: ready", () => {
  it.each([
    ["at: 1s, for: 2s", [6, 8]],
    ["at: [1s, 1100ms], until: 2s", [6, 7]],
    ["at: 30s, for: 1s", [35, 36]],
    ["at: { before: db GET / }, for: 1s", [5, 6]],
    ["at: { before: db GET /, since: 1900ms }, for: 1s", [7, 8]],
  ])("counts %s from the end of the start-up", async (times, expected) => {
    const { result } = await run(stack(`{ kind: pause, node: db, since: ready, ${times} }`));
    expect(listSeconds(result)).toEqual(expected);
  });

  it.each([
    ["", "violated"],
    ["FIXED: 1", "holds"],
  ])("is compared with a control run: { %s } %s", async (env, verdict) => {
    const { result } = await run(`
      nodes: [${DB}, { name: w, run: ./stops.js, after: db, ready: { request: GET /ready }, env: { ${env} } }]
      faults: [{ kind: kill, node: db, since: ready, at: 4s, until: 6s }]
      duration: 15s`);
    expect(result.verdicts.find(({ checker }) => checker === "work-resumes")?.verdict).toBe(verdict);
  });

  it("does not clash with a plain time, and is no late start", async () => {
    const fault = "kind: kill, node: db, at: 0s, for: 1s";
    const loaded = await load(stack(`{ ${fault} }, { ${fault}, since: ready }`));
    expect(withoutFaults(loaded, "all", { faults: [], endTime: 0 })?.input.faults).toHaveLength(1);
  });

  it.each([
    ["", "w was not ready: it neither listened"],
    ["ready: 9s", "The stack was ready at 9.000 s"],
  ])("says why it never started, with { %s }", async (ready, text) => {
    const { findings } = await run(`
      nodes: [{ name: w, run: ./lines.js, ${ready} }]
      faults: [{ kind: pause, node: w, since: ready, at: 2s }]
      duration: 10s`);
    expect(findings).toContain(text);
  });
});

it.each([
  ["at: 1s", true],
  ["at: 1s, since: start", false],
  ["at: 1s, since: ready", false],
  ["at: 4900ms", false],
])("says of a fault with %s that it ended before the clients began: %s", async (start, isEarly) => {
  const { result } = await run(stack(`{ kind: pause, node: db, for: 500ms, ${start} }`));
  const text = expect.stringMatching(/ended at 1\.500 s, before the clients began at 5\.0\d+ s/) as string;
  expect(result.unproven ?? []).toEqual(isEarly ? [text] : []);
  expect(result.exitCode).toBe(isEarly ? 3 : 0);
});

describe("ready as a request", () => {
  it.each(["false", "true"])(
    "starts replicas one by one, and then the clients, with snapshot: %s",
    async (snapshot) => {
      const { result, starts } = await run(
        `nodes: [{ name: api, count: 2, run: ./early.js, oneByOne: true, ready: { request: GET /ready } }]\n${LOAD}\nsnapshot: ${snapshot}`,
      );
      expect(["api1", "api2", "c1"].map((id) => Math.round((starts[id]?.[0] ?? NaN) / 1_000))).toEqual([0, 3, 6]);
      expect(result).toMatchObject({ outcome: "holds" });
      expect(result.notes).toBeUndefined();
    },
  );

  it.each([
    ["{ request: GET /ready }", "GET /ready on port 80 last got 404"],
    ["{ request: GET /ready, port: 81 }", "never answered GET /ready on port 81"],
    ["GET /ready", "For an HTTP request, write"],
  ])("explains that %s never passed", async (ready, text) => {
    const { findings } = await run(`nodes: [{ name: api, run: ./early.js, ready: ${ready} }]\n${LOAD}\nduration: 2s`);
    expect(findings).toContain(text);
  });

  it.each(["{ request: /ready }", "{ port: 80 }", "{ request: GET /, exec: [a] }"])("refuses %s", async (ready) => {
    await expect(load(`nodes: [{ name: api, run: ./early.js, ready: ${ready} }]\n${LOAD}`)).rejects.toThrow(
      /GET \/|METHOD \/|either exec/,
    );
  });
});

describe("an uncaught error while the store is down", () => {
  it.each([
    ["start", "restart: always", "holds"],
    ["start", "", "violated"],
    ["ready", "restart: always", "violated"],
  ])("of a server, 2 s after %s, with { %s }, %s", async (since, keys, outcome) => {
    const { result } = await run(stack(`{ kind: kill, node: db, at: 1500ms, for: 1s, since: ${since} }`, keys));
    expect(result.outcome).toBe(outcome);
  });

  it.each([
    ["{ kind: kill, node: w, at: 1200ms, for: 500ms }", "holds"],
    ["", "violated"],
  ])("of a worker, beside the faults [%s], %s", async (restart, outcome) => {
    const { result } = await run(`
      nodes: [${DB}, { name: w, run: ./worker.mjs, after: db, restart: always }]
      faults: [{ kind: kill, node: db, at: 1500ms, for: 1s }, ${restart}]
      duration: 8s`);
    expect(result.outcome).toBe(outcome);
  });
});

it.each(["", "duration: 2m"])("lets finally wait for the call of a fault, with { %s }", async (duration) => {
  const { result } = await run(`
    nodes: [${DB}, { name: w, run: ./worker.mjs, after: db, env: { EVERY: 60000 } }]
    faults: [{ kind: pause, at: { before: db GET /job }, for: 1s }]
    finally: [{ request: "GET http://db/", expect: 200 }]
    ${duration}`);
  expect(listSeconds(result)).toEqual([60, 61]);
  expect(result.outcome).toBe("holds");
});

it("takes the patterns of a silent standby for right if they match on another entry with its file", async () => {
  const node = "run: ./lines.js, observe: { job=done: done }";
  const { result } = await run(`
    nodes: [{ name: a, ${node} }, { name: b, delay: 1500ms, ${node} }]
    checks: [{ at-most-one: { job: done } }]
    duration: 2s`);
  expect(result.outcome).toBe("holds");
});

describe("a script", () => {
  async function play(nodes: string, script: (sim: Sim) => Promise<void>): Promise<void> {
    const options = { seed: "1", keepTrace: false, signal: new AbortController().signal };
    const {
      run: { result },
      failure,
    } = await new ScriptRun(await load(`nodes: [${nodes}]\nscript: []`), script, options).run(startRun);
    if (failure !== undefined) throw failure.error;
    expect((await runScenario(result.scenario as never, { seed: "1" })).result.digest).toBe(result.digest);
  }

  it("waits until the stack is ready", () =>
    play(`${DB}, { name: api, run: ./api.mjs, after: db }`, async (sim) => {
      await expect(sim.ready({ within: "1s" })).rejects.toThrow("api was not ready");
      await sim.ready();
      await sim.ready();
      expect(Math.round(sim.now / 1_000)).toBe(5);
    }));

  it("goes on from the line that ended the last wait, unless it has slept or started a fault", () =>
    play("{ name: job, count: 2, run: ./lines.js, stagger: [0s, 1h] }", async (sim) => {
      const seconds: number[] = [];
      const wait = async (line: string): Promise<void> => {
        await sim.waitForLine("job", line);
        seconds.push(Math.floor(sim.now / 1_000));
      };
      for (const line of ["saved", "published", "done", "published", "published"]) await wait(line);
      await sim.sleep("1ms");
      await wait("done");
      await wait("saved");
      sim.skew("job1", "1ms");
      await wait("done");
      expect(seconds).toEqual([1, 1, 1, 2, 3, 4, 5, 6]);
    }));
});

describe("an option of a child process", () => {
  const spawn = (flag: string) => run(`nodes: [{ name: app, run: ./parent.js, env: { FLAG: ${flag} } }]\nduration: 2s`);

  it("is skipped with a note if it only forbids something", async () => {
    const { result, lines } = await spawn("--frozen-intrinsics");
    expect(lines).toContain("app: done");
    expect(result.notes?.join()).toContain("ran without --frozen-intrinsics");
  });

  it("is otherwise refused at its line", async () => {
    const { error } = (await spawn("--unhandled-rejections=warn")).result;
    expect(JSON.stringify(error)).toContain("command: [node, FILE]");
    expect(JSON.stringify(error)).toContain("parent.js:1");
  });
});

it("blames a slow run on its start-up if that took most of it", () => {
  const times = (ownMs: number) => ({ ownMs, byNodeMs: new Map<string, number>() });
  const result = { endTime: 1, counts: { events: 1, operations: 1 } } as RunResult;
  expect(describeSlowRun(times(40_000), result, { startUp: times(34_000) })).toContain("The start-up took 85 %");
  expect(describeSlowRun(times(40_000), result, { startUp: times(4_000) })).toContain("A lower rate");
});
