import { readFileSync } from "node:fs";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { exploreReport } from "../../../../src/output/console/explore-report.ts";
import { measureModel } from "../../../../src/runner/faults/failover.ts";
import { ClusterSearch } from "../../../../src/search/strategies/nemesis/cluster-search.ts";
import { trySeed } from "../../../../src/search/strategies/seed.ts";
import type { SurveyWithCluster } from "../../../../src/survey/survey.ts";
import { withTimeToSettle } from "../../../../src/plans/settling.ts";
import { runScenario } from "../../../../src/examine/examine.ts";
import { surveyScenario } from "../../../../src/examine/discovery.ts";
import { searchPlans } from "../../../../src/search/search-plans.ts";
import { assignRun, NEMESIS_SHARES } from "../../../../src/search/strategies/shares.ts";
import { createStrategy } from "../../../../src/search/strategies/strategies.ts";
import { mergeSweeps } from "../../../../src/search/sweep/merge.ts";
import { sweep } from "../../../../src/search/sweep/sweep.ts";
import { inferLeaders } from "../../../../src/topology/inferred-leaders.ts";
import { project, SERVER } from "../../../lab/stack/project.ts";
import { runFile } from "../../../packs/http/stack.ts";

const { load, run } = project({
  "package.json": '{ "type": "module" }',
  "kit.js": readFileSync("test/clusters/kit.js"),
  "member.js": readFileSync("test/search/strategies/nemesis/member.js"),
  "client.js": `
    import { call } from "./kit.js";
    let node;
    export const open = (name) => void (node = name);
    export const isDefinite = (error) => error.status === 421;
    export const generate = () => call(node, "generate", []);`,
  "server.js": SERVER,
  "set-up.js": "setTimeout(() => {}, Number(process.env.TAKES));",
  "front.js": `
    import { createServer, get } from "node:http";
    createServer((_, response) => get("http://back", (answer) => answer.pipe(response))).listen(80);`,
  // It sends each new number to its peer once, and never repeats it.
  "mirror.js": `
    import { openUdp, serve } from "./kit.js";
    const numbers = [];
    const send = openUdp(({ number }) => numbers.push(number));
    serve({ list: () => numbers, next: () => send("n2", { number: numbers.push(numbers.length) - 1 }) });`,
});

const cluster = (env: string, { keys = "", rest = "", workload = "until: 4s" } = {}) => `
nodes: [{ name: n, count: 3, run: ./member.js, env: { PEERS: "{peers}", ${env} }, ${keys} }]
workload: [{ kind: unique-ids, client: ./client.js, rate: 12/s, ${workload} }]
${rest}`;

async function surveyCluster(yaml: string) {
  const loaded = await load(yaml);
  const survey = await measureModel(loaded, (await surveyScenario(loaded)).survey);
  return { loaded, survey, cluster: survey.cluster };
}

/** The faults of the runs with these seeds. */
async function listTrials(yaml: string, seeds: readonly number[]) {
  const { loaded, survey } = await surveyCluster(yaml);
  const strategy = await createStrategy(loaded, { plans: "search", survey });
  const trials = [];
  for (const seed of seeds) trials.push(await strategy.run({ seed: `${seed}` }));
  return trials;
}

describe("the survey", () => {
  it.each([
    ["role", "MODE: hub", "observe: { role: 'now (\\w+)' }"],
    ["acknowledgements", "MODE: refuses", ""],
    ["messages", "MODE: hub", ""],
  ])("finds the leader by its %s", async (evidence, env, keys) => {
    const { cluster: found } = await surveyCluster(cluster(env, { keys, workload: "until: 8s" }));
    expect(found).toMatchObject({ standing: "subject", peers: ["n1", "n2", "n3"], evidence, survivesCut: true });
  });

  it("measures how long the others take to replace the leader", async () => {
    const { cluster: found } = await surveyCluster(cluster("MODE: refuses", { workload: "until: 8s" }));
    expect(found?.failover).toBeGreaterThan(600_000);
    expect(found?.failover).toBeLessThan(2_000_000);
  });

  it("finds no leader where every node takes writes", async () => {
    const { cluster: found } = await surveyCluster(cluster(""));
    expect(found).toMatchObject({ hasDatagrams: true, durable: [] });
    expect(found?.evidence).toBeUndefined();
  });

  it.each([
    ["gives the nemesis only a part of the default load", "", 6, 8],
    ["keeps a load whose end is stated", "until: 12s", 11, 13],
  ])("%s", async (_, workload, least, most) => {
    const { cluster: found } = await surveyCluster(cluster("", { workload }));
    expect(found!.window[1] / 1e6).toSatisfy((seconds: number) => seconds > least && seconds < most);
  });

  it("finds no cluster in a service that calls another", async () => {
    const { cluster: found } = await surveyCluster(`
      nodes: [{ name: api, run: ./front.js }, { name: back, run: ./server.js }]
      workload: [{ kind: http, target: "http://api", until: 1s, steps: [{ request: GET / }] }]`);
    expect(found).toBeUndefined();
  });

  it("finds no cluster in replicas that never talk to each other", async () => {
    const { cluster: found } = await surveyCluster(`
      nodes: [{ name: api, count: 3, run: ./server.js }]
      workload: [{ kind: http, target: "http://api", until: 1s, steps: [{ request: GET / }] }]`);
    expect(found).toBeUndefined();
  });
});

it("infers from a whole run who led when", async () => {
  const rest = "faults: [{ kind: kill, node: n1, at: 3s, for: 3s }]";
  const loaded = await load(cluster("MODE: refuses", { rest, workload: "until: 9s" }));
  const { trace } = await runScenario(loaded, { seed: "1", keepTrace: true });
  const { evidence, spans } = inferLeaders(trace!, ["n1", "n2", "n3"])!;
  const leadersAt = (time: number) =>
    spans.filter(({ from, to }) => from.time <= time && time <= to.time).map(({ node }) => node);
  expect(evidence).toBe("acknowledgements");
  expect(leadersAt(2_000_000)).toEqual(["n1"]);
  expect(leadersAt(5_300_000)).toEqual(["n2"]);
  expect(leadersAt(7_800_000)).toEqual(["n1"]);
});

it("takes the busiest node of a chain for no leader", async () => {
  const { trace } = await runFile("test/clusters/shown/counted-twice.yaml");
  expect(inferLeaders(trace, ["n1", "n2", "n3"])).toBeUndefined();
});

describe("the nemesis", () => {
  it("first cuts the leader from its peers, for longer than the failover, and leaves it its clients", async () => {
    const [trial] = await listTrials(cluster("MODE: refuses", { workload: "until: 8s" }), [1]);
    const cut = trial!.result.faults.find(({ kind }) => kind === "partition")!;
    expect(cut.groups.map((side) => side.toSorted())).toEqual([["n1"], ["n2", "n3"]]);
    expect(cut.stoppedAt - cut.startedAt).toBeGreaterThan(1_500_000);
  });

  it.each([
    ["a leader that is replaced", "MODE: refuses", "pause the leader"],
    ["no leader", "", "lose, repeat and delay messages"],
  ])("orders its tactics for a cluster with %s", async (_, env, fourth) => {
    const [trial] = await listTrials(cluster(`FILES: 'yes', ${env}`, { workload: "until: 8s" }), [4]);
    expect(trial!.tactics![0]).toBe(fourth);
  });

  it("keeps an opening run short, and gives a later one the whole default load", async () => {
    const [opening, full] = await listTrials(cluster("FILES: 'yes'", { workload: "" }), [3, 48]);
    expect(opening!.result.endTime).toBeLessThan(15_000_000);
    expect(full!.result.endTime).toBeGreaterThan(20_000_000);
  });

  it("plays every tactic so that the written faults give the same digest", { timeout: 900_000 }, async () => {
    // A stated window could be too short for the tactics that share a run.
    const { loaded, survey } = await surveyCluster(cluster("MODE: refuses, FILES: 'yes'"));
    const search = new ClusterSearch(loaded, survey as SurveyWithCluster);
    const trials = [];
    for (const turn of search.rows.keys()) trials.push(await trySeed(search, { seed: `${turn + 1}` }, turn + 1));
    const played = new Set(trials.flatMap(({ tactics = [] }) => tactics));
    expect(played.size).toBeGreaterThanOrEqual(30);
    expect(search.tactics.filter(({ name }) => !played.has(name))).toEqual([]);
    for (const { result, written } of trials)
      expect((await runScenario(written(), { seed: result.seed })).result.digest, result.seed).toBe(result.digest);
  });

  it.each([
    ["only one member if they write no file", "", "", 1],
    ["all members if they write files", "FILES: 'yes'", "", 3],
    ["all members if the scenario allows the loss of data", "", "explore: { allow: [data-loss] }", 3],
  ])("takes the power of %s", async (_, env, rest, most) => {
    const [trial] = await listTrials(cluster(env, { rest }), [2]);
    const crashes = trial!.result.faults.filter(({ kind }) => kind === "crash");
    expect(Math.max(...crashes.map(({ groups }) => groups.flat().length))).toBe(most);
  });

  it("keeps to the families and nodes that the scenario permits", async () => {
    const rest = "explore: { without: [kills, power-loss, clocks, delays, losses], spare: [n1] }";
    const trials = await listTrials(cluster("MODE: refuses", { rest }), [1, 2, 3, 4]);
    const faults = trials.flatMap(({ result }) => result.faults);
    expect(new Set(faults.map(({ kind }) => kind))).toEqual(new Set(["partition", "pause"]));
    expect(faults.filter(({ kind }) => kind === "pause").flatMap(({ groups }) => groups.flat())).not.toContain("n1");
  });

  it.each([
    ["in its own runs", ["1"]],
    ["at sites", ["32", "42"]],
  ])("spares a set-up that takes longer than in the survey, %s", async (_, seeds) => {
    const withSetUp = (ms: number) => `
      nodes:
        - { name: n, count: 3, run: ./member.js, env: { PEERS: "{peers}", MODE: hub } }
        - { name: job, run: ./set-up.js, env: { TAKES: ${ms} } }
      workload: [{ kind: unique-ids, client: ./client.js, target: n, after: job, rate: 12/s, until: 6s }]`;
    const { survey } = await surveyCluster(withSetUp(10));
    const strategy = await createStrategy(await load(withSetUp(3000)), { plans: "search", survey });
    const starts = [];
    for (const seed of seeds)
      starts.push(
        ...(await strategy.run({ seed })).result.faults.flatMap(({ startedAt }) => (startedAt < 0 ? [] : startedAt)),
      );
    expect(starts).not.toEqual([]);
    expect(Math.min(...starts)).toBeGreaterThanOrEqual(3_000_000);
  });

  it.each([
    ["in its own runs", ["1", "2"], "none"],
    ["at sites", ["22", "32", "42"], "none"],
    ["while its founder already serves", ["1", "2"], "n1"],
  ])("spares a boot that takes longer than in the survey, %s", async (_, seeds, founder) => {
    const withBoot = (ms: number) =>
      cluster(`MODE: hub, BOOT_MS: ${ms}, FOUNDER: ${founder}`, { workload: "until: 8s" });
    const { survey } = await surveyCluster(withBoot(0));
    const strategy = await createStrategy(await load(withBoot(4000)), { plans: "search", survey });
    const starts = [];
    for (const seed of seeds) starts.push(...(await strategy.run({ seed })).result.faults.map((one) => one.startedAt));
    expect(starts).not.toEqual([]);
    expect(starts.filter((time) => time >= 0 && time < 4_000_000)).toEqual([]);
  });

  it("finds a lost datagram, and shrinks it to one fault", async () => {
    const loaded = await load(`
      nodes: [{ name: n, count: 2, run: ./mirror.js }]
      workload: [{ kind: http, target: "http://n1:8000", rounds: 5, steps: [{ request: POST /next, json: [] }] }]
      finally:
        - { name: first, request: "POST http://n1:8000/list", json: [], wait: 1s }
        - { request: "POST http://n2:8000/list", json: [], sameAs: first, wait: 1s }
      explore: { without: [kills, power-loss, deployments] }`);
    const { found } = await searchPlans(loaded, { seed: 1, runs: 4 });
    expect(found?.fingerprint).toMatch(/^finally/);
    expect(found?.input.faults).toHaveLength(1);
  });

  it("gives the same result in shards as in one piece", async () => {
    const loaded = await load(cluster("", { rest: "explore: { window: [0s, 2s] }", workload: "until: 2s" }));
    const search = (shard?: string) => sweep([loaded], { seeds: "9..14", plans: "search", shard });
    const parts = [
      { file: "a", result: await search("1/2") },
      { file: "b", result: await search("2/2") },
    ];
    expect(mergeSweeps(parts)).toEqual(await search());
  });

  it("lists its tactics in the report, and does not call their sites unreached", async () => {
    const loaded = await load(cluster("", { rest: "explore: { window: [0s, 2s] }", workload: "until: 2s" }));
    const result = await sweep([loaded], { seeds: "1..2", plans: "search" });
    const text = exploreReport({ result, exitCode: 0, startedAt: "2026-01-01T00:00:00Z" });
    expect(text).toContain("tried  tactic");
    expect(text).not.toContain("never reached");
    expect(text).toMatch(/\d+ tactics never ran: .*let links flap/);
    expect(result.tallies[0]?.tacticEffects?.["cut off the leader"]).toBeGreaterThan(0);
    const tallies = result.tallies.map((tally) => ({ ...tally, tacticEffects: { "cut off the leader": 0 } }));
    expect(exploreReport({ result: { ...result, tallies }, exitCode: 0, startedAt: "2026-01-01T00:00:00Z" })).toContain(
      "1 tactic never took effect: cut off the leader.",
    );
  });

  it("shares the seeds with the search at sites, and numbers the runs of each without a gap", async () => {
    await fc.assert(
      fc.property(
        fc.constantFrom(...Object.values(NEMESIS_SHARES)),
        fc.integer({ min: 1, max: 99 }),
        (share, count) => {
          const runs = Array.from({ length: count }, (_, i) => assignRun(i + 1, share));
          for (const isOwn of [true, false]) {
            const numbers = runs.filter(({ isNemesis }) => isNemesis === isOwn).map(({ number }) => number);
            expect(numbers).toEqual(numbers.map((_, i) => i + 1));
          }
        },
      ),
    );
  });
});

describe("recovery", () => {
  const CUT = "{ kind: partition, shape: isolate, node: n1, at: 1s, for: 1s }";
  const AWAY = "{ kind: kill, node: n2, at: 3s, for: 9s }";
  const LISTED = "checks: [all, { majority-serves: { bound: 6s } }]";
  const judge = async (env: string, rest: string, workload = "until: 11s") =>
    (await run(cluster(env, { rest, workload }))).result.verdicts.find(({ checker }) => checker === "majority-serves");

  it("is violated if the majority no longer serves while a minority is away", async () => {
    const verdict = await judge("BUG: gives-up", `faults: [${CUT}, ${AWAY}]\n${LISTED}`);
    expect(verdict?.violation?.message).toMatch(
      /^No request for an id was answered for 6s .* n1 and n3 were running and connected$/,
    );
  });

  it.each([
    ["without the bug", "", `faults: [${CUT}, ${AWAY}]\n${LISTED}`, "until: 11s"],
    [
      "while a majority is away",
      "",
      `faults: [${CUT}, { kind: kill, nodes: [n2, n3], at: 3s, for: 9s }]\n${LISTED}`,
      "until: 11s",
    ],
    [
      "if no client asks the new leader",
      "MODE: refuses",
      `faults: [{ kind: partition, shape: isolate, node: n3, at: 1s, for: 1s }, { kind: kill, node: n1, at: 3s, for: 9s }]\n${LISTED}`,
      "until: 11s, target: n1",
    ],
    [
      "with a minority away, unless the scenario lists the rule",
      "BUG: gives-up",
      `faults: [${CUT}, { kind: kill, node: n2, at: 3s, for: 35s }]`,
      "until: 36s",
    ],
  ])("is not violated %s", async (_, env, rest, workload) => {
    expect((await judge(env, rest, workload))?.verdict).toBe("holds");
  });

  it("is checked by a search that names no fault", async () => {
    const { found } = await searchPlans(await load(cluster("BUG: gives-up", { workload: "until: 12s" })), {
      seed: 1,
      runs: 10,
      shrinkRuns: 0,
    });
    expect(found?.fingerprint).toMatch(/^majority-serves/);
  });

  it.each([3_000, 15_000])("gives a victim %d ms to rejoin, before another member stays away", async (ms) => {
    const [trial] = await listTrials(cluster(`REJOIN_MS: ${ms}`, { rest: "explore: { without: [mixed] }" }), [1]);
    expect(trial!.result.verdicts.flatMap(({ violation }) => violation?.message ?? [])).toEqual([]);
    expect(trial!.result.exitCode).toBe(0);
  });

  it.each([
    ["no finding", "", "holds"],
    ["a finding if the scenario lists the rule", "checks: [majority-serves]", "violated"],
  ])("makes a backlog that ends just after the bound %s", async (_, rest, outcome) => {
    const [trial] = await listTrials(cluster("MODE: refuses, BUSY_UNTIL_MS: 37500", { rest }), [1]);
    expect(trial!.result.verdicts.some(({ violation }) => violation) ? "violated" : "holds").toBe(outcome);
  });

  describe("of a cluster that a cut leaves stuck", () => {
    const STUCK = "BUG: never-again";
    const overHttp = (env: string, target: string) => `
      nodes: [{ name: n, count: 3, run: ./member.js, env: { PEERS: "{peers}", ${env} } }]
      workload:
        - kind: http
          target: "http://${target}:8000"
          until: 12s
          steps: [{ request: POST /generate, json: ["{n}"], as: { write: key, value: "{n}" }, expect: [200, 503] }]`;
    const searchOnce = async (yaml: string) => (await listTrials(yaml, [1]))[0]!;

    it("is violated with the clients of an http history, and replays", async () => {
      const { result, written } = await searchOnce(overHttp(STUCK, "n"));
      const again = (await runScenario(written(), { seed: "1" })).result;
      expect(again.digest).toBe(result.digest);
      expect(again.verdicts.find(({ violation }) => violation)?.checker).toBe("majority-serves");
    });

    it("is judged by the bound that the scenario states", async () => {
      const rest = "checks: [{ majority-serves: { bound: 14s } }]";
      const { result } = await searchOnce(cluster(STUCK, { rest, workload: "until: 12s" }));
      expect(result.verdicts.find(({ violation }) => violation)?.violation?.message).toContain("answered for 14s");
    });

    it("is not decided if the clients ask only one node", async () => {
      const { result } = await searchOnce(overHttp(STUCK, "n1"));
      expect(result.verdicts.flatMap(({ violation }) => violation?.message ?? [])).toEqual([]);
      expect(result.exitCode).toBe(3);
      expect(result.unproven?.join()).toContain("not every node was asked");
    });

    it.each([
      ["decided by write probes", STUCK, 1],
      ["not doubted without the bug", "", 0],
    ])("is %s if the clients cannot go on", async (_, env, exitCode) => {
      const rest = "explore: { window: [0s, 14s] }";
      const { result } = await searchOnce(cluster(env, { rest, workload: "until: 14s" }));
      expect(result.exitCode).toBe(exitCode);
      expect(result.unproven?.join().includes("ended too soon") ?? false).toBe(false);
    });
  });
});

describe("a fault at a step of any program", () => {
  it.each([
    ["a datagram", "{ before: n1 -> n3 message ask }", "before n1 → n3 message ask"],
    ["a printed line", "{ after: n1 print now leader }", "after n1 print now leader"],
    ["a part of a line", "{ after: n print *follower, nth: 2 }", "print now follower"],
  ])("starts at %s", async (_, at, trigger) => {
    const rest = `faults: [{ kind: kill, at: ${at}, for: 100ms }]`;
    const { trace } = await runScenario(await load(cluster("MODE: refuses", { rest, workload: "until: 2s" })), {
      seed: "1",
      keepTrace: true,
    });
    const start = [...trace!].find((record) => record.kind === "fault");
    expect(start?.fields["trigger"]).toContain(trigger);
  });

  it("keeps the datagram from leaving if the fault ends its sender", async () => {
    const rest = "faults: [{ kind: kill, at: { before: n1 -> n3 message ask }, for: 1s }]";
    const { trace, result } = await runScenario(await load(cluster("", { rest, workload: "until: 2s" })), {
      seed: "1",
      keepTrace: true,
    });
    const { stoppedAt } = result.faults[0]!;
    const receivers = [...trace!].flatMap((record) => {
      const isOwn = record.kind === "sent" && record.node === "n1" && record.time < stoppedAt;
      return isOwn && (record.message["data"] as string | undefined)?.includes('"ask"') === true ? record.to : [];
    });
    expect(receivers).not.toContain("n3");
  });
});

it("ends a run soon after its final reads, unless a listed rule awaits more", async () => {
  const measure = async (rest: string) => (await run(cluster("", { rest, workload: "until: 2s" }))).result.endTime;
  expect(await measure("")).toBeLessThan(6_000_000);
  expect(await measure("checks: [all, requests-end]")).toBeGreaterThan(32_000_000);
});

it("waits for the leases of ended processes only if something judges late effects", async () => {
  const measure = async (rest: string) => {
    const yaml = `
      nodes: [{ name: n, count: 2, run: ./mirror.js }]
      workload: [{ kind: http, target: "http://n1:8000", rounds: 5, steps: [{ request: POST /next, json: [] }] }]
      ${rest}`;
    return (await listTrials(yaml, [1]))[0]!.result.endTime;
  };
  expect(await measure("")).toBeLessThan(50_000_000);
  expect(await measure('finally: [{ request: "POST http://n1:8000/list", json: [] }]')).toBeGreaterThan(90_000_000);
});

it("adds to the time in which requests may fail, only if the scenario states one", async () => {
  const findSettle = async (keys: string) => {
    const { loaded, survey } = await surveyCluster(`
      nodes: [{ name: n, count: 2, run: ./mirror.js }]
      workload: [{ kind: http, target: "http://n1:8000", rounds: 5, ${keys} steps: [{ request: POST /next, json: [] }] }]`);
    return withTimeToSettle(loaded, survey, { outage: 500_000, endsProcesses: true, overrun: 0, moreLoad: 0 }).workload;
  };
  expect((await findSettle(""))?.[0]).not.toHaveProperty("settle");
  expect(await findSettle("settle: 2s,")).toMatchObject([{ settle: "3s" }]);
});
