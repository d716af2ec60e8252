import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { exploreReport } from "../../../src/output/console/explore-report.ts";
import { measureModel } from "../../../src/runner/faults/failover.ts";
import { withTimeToSettle } from "../../../src/plans/settling.ts";
import { runScenario } from "../../../src/examine/examine.ts";
import { surveyScenario } from "../../../src/examine/discovery.ts";
import { searchPlans } from "../../../src/search/search-plans.ts";
import { createStrategy } from "../../../src/search/strategies/strategies.ts";
import { mergeSweeps } from "../../../src/search/sweep/merge.ts";
import { sweep } from "../../../src/search/sweep/sweep.ts";
import { inferLeaders } from "../../../src/topology/inferred-leaders.ts";
import { project, SERVER } from "../../lab/stack/project.ts";
import { runFile } from "../../packs/http/stack.ts";
import { openSubject } from "../../../src/plans/random-plan.ts";
import type { Trial } from "../../../src/runner/failures/trial.ts";
import type { Survey } from "../../../src/survey/survey.ts";
import { countOpeningSeeds, dealSeed } from "../../../src/plans/generators.ts";
import { openRecipes } from "./open-recipes.ts";

const { load, run } = project({
  "package.json": '{ "type": "module" }',
  "kit.js": readFileSync("test/clusters/kit.js"),
  "member.js": readFileSync("test/plans/recipes/member.js"),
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

/** A member that misses the first start of its cluster does so on purpose. */
const listStarts = ({ result }: Trial) =>
  result.faults.flatMap(({ startedAt, spec }) =>
    startedAt < 0 || (spec as { since?: string }).since === "start" ? [] : startedAt,
  );

it("begins with each recipe in turn if a storm has room for only one", async () => {
  const { search, names } = await openRecipes(
    await load(cluster("MODE: hub", { rest: "plan: { window: [1s, 9s] }\nexplore: {}", workload: "until: 10s" })),
  );
  const firsts = [];
  for (let seed = 1; seed <= 10; seed++) firsts.push((await search.draw(`${seed}`)).played?.[0]?.name ?? []);
  expect(firsts.flat().slice(0, 3)).toEqual(names.slice(0, 3));
});

describe("the survey", () => {
  it.each([
    ["role", "MODE: hub", "observe: { role: 'now (\\w+)' }"],
    ["acknowledgements", "MODE: refuses", ""],
    ["messages", "MODE: hub", ""],
  ])("finds the leader by its %s", async (evidence, env, keys) => {
    const { cluster: found } = await surveyCluster(cluster(env, { keys, workload: "until: 8s" }));
    expect(found).toMatchObject({ role: "under-test", peers: ["n1", "n2", "n3"], evidence, survivesCut: true });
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

describe("the episodes of a search", () => {
  const WITH_ROLES = { keys: "observe: { role: 'now (\\w+)' }", workload: "until: 8s" };

  it("first cut the leader from its peers, for longer than the failover, and leave it its clients", async () => {
    const [trial] = await listTrials(cluster("MODE: refuses", WITH_ROLES), [1]);
    const cut = trial!.result.faults.find(({ kind }) => kind === "partition")!;
    expect(cut.groups.map((side) => side.toSorted())).toEqual([["n1"], ["n2", "n3"]]);
    expect(cut.stoppedAt - cut.startedAt).toBeGreaterThan(700_000);
  });

  it("end their load soon after the last fault, whatever its `until` allows", async () => {
    const [{ result, written }] = (await listTrials(cluster("FILES: 'yes'", { workload: "" }), [1])) as [Trial];
    const last = Math.max(...result.faults.map(({ stoppedAt }) => stoppedAt));
    expect(result.endTime - last).toBeLessThan(10_000_000);
    expect(written().scenario.workload[0]!.until).toBeLessThan(result.endTime);
  });

  it("play every recipe so that the written faults give the same digest", { timeout: 900_000 }, async () => {
    const { search, names } = await openRecipes(await load(cluster("MODE: refuses, FILES: 'yes'", WITH_ROLES)));
    const played = new Set<string>();
    for (let number = 1; number <= countOpeningSeeds(search.subject); number++) {
      const seed = String(number);
      const { played: episodes = [] } = await search.draw(seed);
      if (episodes.every(({ name }) => played.has(name))) continue;
      const { result, written, tactics = [] } = await search.run({ seed }, { mayChangeLoad: true });
      for (const name of tactics) played.add(name);
      expect((await runScenario(written(), { seed })).result.digest, seed).toBe(result.digest);
    }
    expect(played.size).toBeGreaterThanOrEqual(20);
    expect(names.filter((name) => !played.has(name))).toEqual([]);
  });

  it.each([
    ["only one member if they write no file", "", "", 1],
    ["all members if they write files", "FILES: 'yes'", "", 3],
    ["all members if the scenario allows the loss of data", "", "explore: { allow: [data-loss] }", 3],
  ])("take the power of %s", async (_, env, rest, most) => {
    const [trial] = await listTrials(cluster(env, { rest }), [1]);
    const crashes = trial!.result.faults.filter(({ kind }) => kind === "crash");
    expect(Math.max(...crashes.map(({ groups }) => groups.flat().length))).toBe(most);
  });

  it("keep to the families and nodes that the scenario permits", async () => {
    const rest = "explore: { without: [kills, power-loss, clocks, delays, losses, deployments], spare: [n1] }";
    const trials = await listTrials(cluster("MODE: refuses", { ...WITH_ROLES, rest }), [1, 2, 3, 4]);
    const faults = trials.flatMap(({ result }) => result.faults);
    // Two kinds only shape the load, and a link that flaps belongs to the partitions.
    const kinds = new Set(faults.map(({ kind }) => kind)).difference(new Set(["lull", "write-burst", "flap"]));
    expect(kinds).toEqual(new Set(["partition", "pause"]));
    expect(faults.filter(({ kind }) => kind === "pause").flatMap(({ groups }) => groups.flat())).not.toContain("n1");
  });

  /** The first seed of each generator. */
  async function listFirstSeeds(yaml: string, survey: Survey) {
    const subject = openSubject(await load(yaml), { survey, isSearch: true });
    const seeds = Array.from({ length: 30 }, (_, i) => String(i + 1));
    return seeds.filter((seed) => dealSeed(subject, seed).turn === 0);
  }

  it("spare a set-up that takes longer than in the survey, as all generators do", async () => {
    const withSetUp = (ms: number) => `
      nodes:
        - { name: n, count: 3, run: ./member.js, env: { PEERS: "{peers}", MODE: hub } }
        - { name: job, run: ./set-up.js, env: { TAKES: ${ms} } }
      workload: [{ kind: unique-ids, client: ./client.js, target: n, after: job, rate: 12/s, until: 6s }]`;
    const { survey } = await surveyCluster(withSetUp(10));
    const strategy = await createStrategy(await load(withSetUp(3000)), { plans: "search", survey });
    const starts = [];
    for (const seed of await listFirstSeeds(withSetUp(10), survey))
      starts.push(...listStarts(await strategy.run({ seed })));
    expect(starts).not.toEqual([]);
    expect(Math.min(...starts)).toBeGreaterThanOrEqual(3_000_000);
  });

  it("spare a boot that takes longer than in the survey, as all generators do", async () => {
    const withBoot = (ms: number) => cluster(`MODE: hub, BOOT_MS: ${ms}`, { workload: "until: 8s" });
    const { survey } = await surveyCluster(withBoot(0));
    const strategy = await createStrategy(await load(withBoot(4000)), { plans: "search", survey });
    const starts = [];
    for (const seed of await listFirstSeeds(withBoot(0), survey))
      starts.push(...listStarts(await strategy.run({ seed })));
    expect(starts).not.toEqual([]);
    expect(Math.min(...starts)).toBeGreaterThanOrEqual(4_000_000);
  });

  it("begin only when each member has served a client, if the founder does so much earlier", async () => {
    const [trial] = await listTrials(cluster("MODE: hub, BOOT_MS: 4000, FOUNDER: n1", { workload: "until: 8s" }), [1]);
    expect(Math.min(...listStarts(trial!))).toBeGreaterThanOrEqual(4_000_000);
  });

  it("find a lost datagram, and shrink it to one fault", async () => {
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

  it("give the same result in shards as in one piece", async () => {
    const loaded = await load(cluster("", { rest: "explore: { window: [0s, 2s] }", workload: "until: 2s" }));
    const search = (shard?: string) => sweep([loaded], { seeds: "9..14", plans: "search", shard });
    const parts = [
      { file: "a", result: await search("1/2") },
      { file: "b", result: await search("2/2") },
    ];
    expect(mergeSweeps(parts)).toEqual(await search());
  });

  it("list their recipes in the report, and do not call their sites unreached", async () => {
    const loaded = await load(cluster("", { rest: "explore: { window: [0s, 2s] }", workload: "until: 2s" }));
    const result = await sweep([loaded], { seeds: "1..2", plans: "search" });
    const text = exploreReport({ result, exitCode: 0, startedAt: "2026-01-01T00:00:00Z" });
    expect(text).toContain("tried  recipe");
    expect(text).not.toContain("never reached");
    expect(text).toMatch(/\d+ recipes never ran: .*let links flap/);
    expect(result.tallies[0]?.tacticEffects?.["cut off the leader"]).toBeGreaterThan(0);
    const tallies = result.tallies.map((tally) => ({ ...tally, tacticEffects: { "cut off the leader": 0 } }));
    expect(exploreReport({ result: { ...result, tallies }, exitCode: 0, startedAt: "2026-01-01T00:00:00Z" })).toContain(
      "1 recipe never took effect: cut off the leader.",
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
    ["no finding", "", []],
    ["a finding if the scenario lists the rule", "checks: [majority-serves]", ["majority-serves"]],
  ])("makes a backlog that ends just after the bound %s", async (_, rest, broken) => {
    const recipes = await openRecipes(await load(cluster("MODE: refuses, BUSY_MS: 32000", { rest })));
    const { result } = await recipes.play("cut off the leader", { runs: 3 });
    const violated = result.verdicts.filter(({ violation }) => violation);
    expect(
      violated.map(({ checker }) => checker),
      violated[0]?.violation?.message,
    ).toEqual(broken);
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
      expect(again.verdicts.find(({ violation }) => violation)?.checker).toBe("recovers");
    });

    it("is judged by the bound that the scenario states", async () => {
      const rest = "checks: [{ majority-serves: { bound: 14s } }]";
      const { result } = await searchOnce(cluster(STUCK, { rest, workload: "until: 12s" }));
      expect(result.verdicts.find(({ violation }) => violation)?.violation?.message).toContain("answered for 14s");
    });

    it("is violated too if the clients ask only one node", async () => {
      const { result } = await searchOnce(overHttp(STUCK, "n1"));
      expect(result.verdicts.find(({ violation }) => violation)?.checker).toBe("recovers");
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
