import { queryObjects } from "node:v8";
import { describe, expect, it } from "vitest";
import { sweepHtml, sweepText } from "../../src/output/sweep-reporters.ts";
import { runScenario } from "../../src/examine/examine.ts";
import { surveyScenario } from "../../src/examine/discovery.ts";
import { searchPlans } from "../../src/search/search-plans.ts";
import { IncidentRuns } from "../../src/search/strategies/incidents/incident-runs.ts";
import { listOpeningRuns, planIncidents } from "../../src/search/strategies/incidents/incident-seeds.ts";
import { findIncidentBase } from "../../src/suite/incidents/incident-base.ts";
import { IncidentPlayer } from "../../src/suite/incidents/player.ts";
import { mergeSweeps } from "../../src/search/sweep/merge.ts";
import { sweepJson } from "../../src/search/sweep/result.ts";
import { sweep } from "../../src/search/sweep/sweep.ts";
import { project } from "../lab/stack/project.ts";
import { tabulateSearch } from "../../src/search/sweep/incident-table.ts";

const { load, run } = project({
  // Reconnects for ever, unless GIVES_UP limits its attempts. DEAF leaves out the time limit of its blocking call.
  // With FORGETS, it repeats that call only if the connection before had answered. With UPKEEP, a rare timer handles no error.
  // It uses only its first LIVES connections.
  "worker.mjs": `
    import { connect } from "node:net";
    const { GIVES_UP = Infinity, LIVES = Infinity, DEAF, FORGETS, UPKEEP } = process.env;
    let connections = 0;
    let isUnanswered = false;
    if (UPKEEP) setInterval(() => connect(6379, "redis").end(), 240_000);
    setInterval(() => {}, 1e6);
    (function open(failures) {
      const socket = connect(6379, "redis").on("error", () => {});
      const ask = () => socket.write("BLPOP jobs 2\\r\\n");
      if (!DEAF) socket.setTimeout(4_000, () => socket.destroy());
      socket.on("connect", () => {
        failures = 0;
        if (++connections <= LIVES && !(FORGETS && isUnanswered)) ask();
        isUnanswered = true;
      });
      socket.on("data", () => ((isUnanswered = false), console.log("polled"), ask()));
      socket.on("close", () => failures < GIVES_UP && setTimeout(open, 1_000, failures + 1));
    })(0);`,
  // Without FIXED, a slot runs twice if the clock is set back. With STOPS, the job ends then.
  "cron.mjs": `
    setInterval(() => {}, 1e6);
    (function plan(last) {
      const next = (Math.floor(Date.now() / 5_000) + 1) * 5_000;
      const due = process.env.FIXED ? Math.max(next, last + 5_000) : next;
      if (process.env.STOPS && due === last) return;
      setTimeout(() => {
        plan(due);
        console.log("slot", due);
        fetch("http://mail/send", { method: "POST", signal: AbortSignal.timeout(1_000) }).catch(() => {});
      }, due - Date.now());
    })(0);`,
  // Its breaker closes at the first request after 5 s, unless it is STUCK.
  "api.mjs": `
    import { createServer } from "node:http";
    let openUntil = 0;
    let served = 0;
    console.log("breaker closed");
    createServer(async ({ url }, response) => {
      if (url === "/served") return response.end(String(served));
      served++;
      if (performance.now() < openUntil) return response.writeHead(503).end();
      const sending = fetch("http://mail/send", { method: "POST", signal: AbortSignal.timeout(500) });
      const isOk = await sending.then(({ ok }) => ok, () => false);
      if (!isOk) openUntil = process.env.STUCK ? Infinity : performance.now() + 5_000;
      console.log(isOk ? "breaker closed" : "breaker open");
      response.writeHead(isOk ? 200 : 503).end();
    }).listen(80);`,
  // Without FIXED, its lock gets its expiry in a second command.
  "leader.mjs": `
    import { connect } from "node:net";
    import { hostname } from "node:os";
    const call = (command) =>
      new Promise((resolve) => {
        const socket = connect(6379, "redis").on("error", () => resolve(""));
        socket.on("data", (data) => (socket.destroy(), resolve(String(data)))).write(command + "\\r\\n");
      });
    const id = hostname() + Math.random();
    setInterval(async () => {
      await call(process.env.FIXED ? "SET boss " + id + " NX EX 5" : "SETNX boss " + id);
      if (!(await call("GET boss")).includes(id)) return;
      await call("EXPIRE boss 5");
      await call("INCR ticks");
    }, 2_000);`,
  "peer.mjs": `
    import { connect, createServer } from "node:net";
    import { hostname } from "node:os";
    createServer((socket) => socket.on("error", () => {}).resume()).listen(7000);
    const others = ["p1", "p2", "p3"].filter((peer) => peer !== hostname());
    setInterval(() => others.forEach((peer) => connect(7000, peer).on("error", () => {}).end("hi")), 1_000);`,
  "user.mjs": `
    import { connect } from "node:net";
    setInterval(() => connect(7000, "p1").on("error", () => {}).end("*2\\r\\n$3\\r\\nGET\\r\\n$1\\r\\na\\r\\n"), 1_000);`,
  "once.mjs": `await fetch("http://api/"); await fetch("http://api/");`,
  "true.mjs": "",
});

const REDIS = "{ name: redis, program: redis, config: { appendonly: yes, appendfsync: always } }";
const MAIL = "{ name: mail, program: http-stub, config: { routes: { POST /send: {} } } }";
const LOAD = `workload: [{ kind: http, target: "http://api", rate: 1/s, until: 6s, steps: [{ request: GET /, expect: 200 }] }]`;

const worker = (env = "{}", end = "duration: 20s") =>
  `nodes: [${REDIS}, { name: worker, run: ./worker.mjs, after: redis, env: ${env}, observe: { job=done: polled } }]\n${end}`;
const cron = (env: string) =>
  `nodes: [${MAIL}, { name: cron, run: ./cron.mjs, env: ${env} }]\nchecks: [all, { at-most-once: { line: 'slot (\\d+)' } }]\nduration: 30s`;
const api = (more = "", env = "{}") =>
  `nodes: [${MAIL}, { name: api, run: ./api.mjs, env: ${env}, observe: { circuit: '^breaker (\\w+)' } }]\n${LOAD}\n${more}`;
const leaders = (env: string) =>
  `nodes: [{ name: redis, program: redis }, { name: app, run: ./leader.mjs, count: 2, after: redis, env: ${env} }]\nduration: 20s`;

async function prepare(yaml: string) {
  const template = await load(yaml);
  return findIncidentBase(template, (await surveyScenario(template)).survey);
}

async function search(yaml: string, seeds = "incidents-1") {
  const result = await sweep([await load(yaml)], { seeds, plans: "search" });
  const outcomes = result.tallies[0]?.incidents ?? {};
  const others = Object.entries(outcomes).filter(([, { verdict }]) => verdict !== "passed");
  return { result, outcomes, notPassed: others.map(([id, { verdict }]) => `${id}: ${verdict}`) };
}

it("does not keep the programs of a run in memory for as long as its result", async () => {
  const strategy = new IncidentRuns(await prepare(worker()));
  const trials = [];
  for (let i = 0; i < 3; i++) trials.push(await strategy.run({ seed: "incident.redis-restarts.1" }));
  expect(queryObjects(IncidentPlayer, { format: "count" })).toBeLessThanOrEqual(1);
  expect(trials.map(({ result }) => result.outcome)).toEqual(["holds", "holds", "holds"]);
});

describe("the incidents of a service", () => {
  it.each([
    ["a correct worker", worker(), []],
    ["a client that gives up", worker("{ GIVES_UP: 12 }"), ["outage redis: failed"]],
    ["a blocking call without a time limit", worker("{ DEAF: 1 }"), ["silence redis: failed"]],
    ["a client that loses its call in a reconnect", worker("{ FORGETS: 1 }"), ["reconnect redis: failed"]],
    ["a job that trusts its timer", cron("{}"), ["clock cron: failed"]],
    ["a job that stops at a step of its clock", cron("{ STOPS: 1 }"), ["clock cron: failed"]],
    ["a correct job", cron("{ FIXED: 1 }"), []],
  ])("fail only where they should for %s", async (_, yaml, expected) => {
    const { notPassed, outcomes, result } = await search(yaml);
    expect(notPassed).toEqual(expected);
    expect(Object.keys(outcomes)).toHaveLength(yaml.includes("redis") ? 8 : 7);
    expect(result.failures.map(({ outcome }) => outcome)).toEqual(expected.map(() => "violated"));
  });

  it("are combined by numbered seeds, which find what none does alone", async () => {
    const { outcomes, result } = await search(
      worker("{ LIVES: 2 }"),
      "incident.redis-restarts.1,incident.redis-is-down.1,21,28",
    );
    expect(Object.values(outcomes).map(({ verdict }) => verdict)).toEqual(["passed", "passed"]);
    expect(result.failures).toContainEqual(expect.objectContaining({ what: ["work-resumes"] }));
  });

  it("fail the row whose fault a finding has, although its own timing has passed", async () => {
    const { result } = await search(worker(), "incident.redis-restarts.1,incident.redis-is-down.1");
    const failed = await run(
      worker("{ GIVES_UP: 12 }", "duration: 40s\nfaults: [{ kind: kill, node: redis, at: 9s, for: 20s }]"),
    );
    const kept = [
      { failure: { place: 0, seed: "1" } as never, result: failed.result, run: { seed: "1", command: "" } },
    ];
    expect(tabulateSearch(result, 0, { kept, commandOf: () => "" }).rows).toMatchObject([
      { state: "passed" },
      { state: "failed", reason: expect.stringMatching(/^a finding has this fault.*BLPOP jobs to redis stopped/) },
    ]);
  });

  it("count a rule as failed if any of their runs breaks it", async () => {
    const { result } = await search(worker("{ DEAF: 1, UPKEEP: 1 }"));
    expect(result.tallies[0]).toMatchObject({
      runs: 1,
      checkers: { "work-resumes": { violated: 1, holds: 0 }, "no-uncaught-exception": { violated: 1, holds: 0 } },
    });
  });

  it("repeat the single round that an earlier init wrote", async () => {
    const yaml = api("", "{ STUCK: 1 }").replace("rate: 1/s, until: 6s", "clients: 1, rounds: 1, mayEndEarly: true");
    expect((await search(yaml, "incident.connections-to-mail-are-reset.1")).notPassed).toEqual(["reset mail: failed"]);
  });

  it("keep a dependency down until a rare timer has fired", async () => {
    const { outcomes } = await search(worker("{ UPKEEP: 1 }", "duration: 20s\nexplore: { spare: [worker] }"));
    expect(outcomes["outage redis"]).toMatchObject({ verdict: "failed", reason: expect.stringContaining("REFUSED") });
  });

  it("restart a store that saves its data at SIGTERM, but do not kill it", async () => {
    const planned = planIncidents(await prepare(worker().replace(", appendfsync: always", "")));
    expect(planned.slice(0, 2)).toMatchObject([
      { title: "redis restarts in 5.3 s", seed: "incidents-1" },
      { title: "redis is unreachable for 30.3 s" },
    ]);
  });

  it("are not called survived if work stays stopped, although no listed rule looks at that", async () => {
    const yaml = worker("{ GIVES_UP: 12 }", "duration: 20s\nchecks: [no-uncaught-exception]");
    expect((await search(yaml)).notPassed).toEqual(["outage redis: warned"]);
  });

  it("hit the first election and the first connections of a worker", async () => {
    expect((await search(leaders("{}"), "incidents-2")).notPassed).toEqual(["first-election app: failed"]);
    const { outcomes } = await search(leaders("{ FIXED: 1 }"), "incidents-2,incidents-3");
    expect(outcomes).toMatchObject({
      "first-election app": { verdict: "passed" },
      "first-connection redis": { verdict: "passed" },
    });
  });

  it.each([
    ["a load", api()],
    ["a load and a duration", api("duration: 12s")],
    ["a load and final checks", api("finally: [{ run: ./true.mjs }]\nduration: 50s")],
    ["only a duration", worker()],
    ["only final checks", worker("{}", "finally: [{ run: ./true.mjs, wait: 2s }]")],
  ])("size a run with %s, which repeats from its written form", async (_, yaml) => {
    const strategy = new IncidentRuns(await prepare(yaml));
    const { result, written } = await strategy.run({ seed: strategy.listRuns("incidents-1")[0]! });
    const again = await runScenario(written(), { seed: result.seed });
    expect([result.outcome, result.warnings]).toEqual(["holds", undefined]);
    expect([again.result.digest, again.result.endTime]).toEqual([result.digest, result.endTime]);
    expect(result.endTime).toBeLessThan(500e6);
  });

  it("give their cost on the console and on the page, equally from two shards", async () => {
    const seeds = "incidents-1,21";
    const { result, outcomes } = await search(api(), seeds);
    const report = { result, exitCode: 0, startedAt: "" };
    // One request meets the reset, and the breaker then refuses those of 5 s.
    expect(outcomes["reset mail"]).toMatchObject({
      verdict: "passed",
      seed: "incidents-1",
      failed: expect.closeTo(5.5, -0.1),
    });
    expect(outcomes["reset mail"]?.normalAfter).toBeGreaterThan(5e6);
    expect(sweepText(report)).toMatch(
      /The affected work is GET \/\.[^]*connections to mail are reset +survived one timing +[56] +[4-6]\S* s +[56]\S* s +row\.\w{5}\.1/,
    );
    expect(sweepHtml(report, ".")).toMatch(
      /connections to mail are reset.*?survived.*?data-command="[^"]*--seed incident\.connections-to-mail-are-reset\.1/,
    );
    const parts = [];
    for (const shard of ["2/2", "1/2"])
      parts.push({ file: shard, result: await sweep([await load(api())], { seeds, plans: "search", shard }) });
    expect(sweepJson(mergeSweeps(parts))).toBe(sweepJson(result));
  });

  it.each([
    [
      leaders("{}").replace("program: redis", 'program: redis, config: { save: "" }'),
      "restart redis",
      "would lose data",
    ],
    [api("explore: { without: [pauses] }"), "pause api", "does not permit"],
    [api().replace(LOAD, "workload: [{ run: ./once.mjs, after: api }]"), "kill api", "has its own end"],
  ])("say why one is not tried (%#)", async (yaml, id, reason) => {
    expect(planIncidents(await prepare(yaml)).find((incident) => incident.id === id)?.obstacle).toContain(reason);
  });

  it("are not blamed for a check that counts the requests", async () => {
    const { outcomes } = await search(
      api("finally: [{ request: GET /served, equals: 6 }]\nexplore: { without: [collisions] }"),
    );
    const reason = expect.stringMatching(/^with more requests, the scenario fails even without faults: .*GET \/served/);
    expect(Object.values(outcomes)).toMatchObject(
      Array.from({ length: 7 }, () => ({ verdict: "inconclusive", reason })),
    );
  });

  it("share two seeds where start-up is most of a run", async () => {
    const searched = await prepare(
      api().replace("nodes: [", `nodes: [${REDIS}, { run: ./worker.mjs, after: redis }, `),
    );
    const { template, survey } = searched;
    const opening = listOpeningRuns([[template, survey]]);
    expect(opening.slice(0, 8)).toEqual([1, 2, 3, "incidents-1", 4, 5, 6, "incidents-2"]);
    // The later incidents wait until each family of faults has had a run.
    expect(opening.slice(-10)).toEqual([18, "incidents-3", 19, 20, 21, "incidents-4", 22, 23, 24, "incidents-5"]);
    const service = { ...survey.service!, isMostlyStartUp: true };
    expect(listOpeningRuns([[template, { ...survey, service }]])).toEqual(["incidents-1", 1, "incidents-2"]);
  });

  it("are found by a search in a test, whose path leads to them again", async () => {
    const loaded = await load(cron("{}"));
    const { found } = await searchPlans(loaded, { seed: 1, shrinkRuns: 3 });
    expect([found?.path, found?.input.faults]).toMatchObject(["incidents-1", [{ kind: "step" }]]);
    const { found: atFirstPath, undecided } = await searchPlans(loaded, { seed: 1, path: "0", runs: 1 });
    expect(atFirstPath).toBeUndefined();
    expect(undecided).toBeUndefined();
  });
});

describe("a search", () => {
  const CLOSES = `checks: [{ eventually: { circuit: closed, within: 20s, after: all.stop } }]
explore: { without: [collisions, delays, pauses, partitions, clocks, deployments, kills, power-loss, timers, mixed] }`;

  it("keeps its load until a deadline, which only a stuck breaker then misses", async () => {
    expect((await search(api(CLOSES), "1..4")).result.tallies[0]?.outcomes).toEqual({ holds: 4 });
    const { found } = await searchPlans(await load(api(CLOSES, "{ STUCK: 1 }")), { seed: 1, runs: 3, shrinkRuns: 25 });
    const { nodes } = (await load(api())).input;
    expect(found?.run.result.outcome).toBe("violated");
    expect((await runScenario({ ...found!.input, nodes }, { seed: found!.seed })).result.outcome).toBe("holds");
  });

  it("prolongs a duration that ends before a deadline, and warns of no run without faults", async () => {
    const rule = "checks: [all, { eventually: { job: done, within: 15s, after: all.stop, fresh: true } }]";
    const { result } = await search(worker("{}", `duration: 7s\n${rule}`), "1..12");
    expect([result.tallies[0]?.outcomes, result.tallies[0]?.warnings]).toEqual([{ holds: 12 }, undefined]);
  });

  it("takes no client of a cluster for a member", async () => {
    const { survey } = await prepare(
      "nodes: [{ name: p, run: ./peer.mjs, count: 3 }, { name: user, run: ./user.mjs }]\nduration: 6s",
    );
    expect(survey.cluster?.peers).toEqual(["p1", "p2", "p3"]);
  });

  it("excuses an injected error whose answer comes after its fault", async () => {
    const at = "node: mail, at: { before: api -> mail POST /send, nth: 6 }";
    const { result } = await run(
      api(`faults: [{ kind: stub-rate-limit, ${at}, for: 80ms }, { kind: stub-slow, by: 320ms, ${at}, for: 320ms }]`),
    );
    expect([result.outcome, result.counts.ok]).toEqual(["holds", 5]);
  });
});
