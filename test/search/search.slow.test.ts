import { describe, expect, it } from "vitest";
import { listCoverage } from "../../src/search/sweep/coverage.ts";
import { DrawnRuns } from "../../src/search/strategies/drawn-runs.ts";
import { findSearchProblem } from "../../src/search/strategies/search-problem.ts";
import { findSearchSpace } from "../../src/plans/aimed/search-space.ts";
import { trySeed } from "../../src/search/strategies/seed.ts";
import { searchPlans } from "../../src/search/search-plans.ts";
import { mergeSweeps } from "../../src/search/sweep/merge.ts";
import { sweepJson } from "../../src/search/sweep/result.ts";
import { sweep } from "../../src/search/sweep/sweep.ts";
import { runScenario } from "../../src/examine/examine.ts";
import { surveyScenario } from "../../src/examine/discovery.ts";
import { createProject, ONCE, ORDERS, PAY, shop } from "./services.ts";
import { SEARCH_FAMILIES } from "../../src/sim/faults/actions.ts";
import { decideSweep } from "../../src/search/sweep/verdict.ts";

const { load } = createProject();

async function searchOf(yaml: string) {
  const loaded = await load(yaml);
  return new DrawnRuns(loaded, (await surveyScenario(loaded)).survey);
}

async function runsOf(yaml: string, count: number) {
  const search = await searchOf(yaml);
  const runs = [];
  for (let seed = 1; seed <= count; seed++) runs.push(await trySeed(search, { seed: `${seed}` }));
  return runs;
}

describe("a search", () => {
  it("finds a blind retry with no fault named, and keeps it as one fault at the call", async () => {
    const { runs, found } = await searchPlans(await load(shop()), { seed: 1, runs: 20 });
    expect(runs).toBeLessThan(20);
    expect(found?.input.faults).toHaveLength(1);
    expect(JSON.stringify(found?.input.faults)).toContain("api -> pay POST /charges");
    const { result } = await runScenario(found!.input, { seed: found!.seed });
    expect([result.exitCode, result.digest]).toEqual([1, found?.run.result.digest]);
  });

  it("begins with races, soon tries every family, and each run repeats from its list of faults", async () => {
    const runs = await runsOf(shop("{ KEY: 1 }"), 17);
    const families = runs.map(({ family }) => family);
    expect(families.slice(0, 2)).toEqual(["collisions", "delays"]);
    expect(SEARCH_FAMILIES.filter((family) => !families.includes(family))).toEqual(["no-faults"]);
    expect(runs.filter(({ hits = [] }) => hits.length > 0).length).toBeGreaterThanOrEqual(8);
    expect(runs.filter(({ result }) => result.outcome !== "holds").length).toBeLessThanOrEqual(1);
    for (const { result, written } of runs) {
      expect(["holds", "inconclusive"]).toContain(result.outcome);
      expect((await runScenario(written(), { seed: result.seed })).result.digest).toBe(result.digest);
    }
  });

  it("leaves out the families that a scenario switches off", async () => {
    const runs = await runsOf(
      shop("{ KEY: 1 }", "explore: { without: [delays, errors, kills, deployments, power-loss] }"),
      9,
    );
    const kinds = new Set(runs.flatMap(({ result }) => result.faults.map(({ kind }) => kind)));
    expect([...kinds].sort()).toEqual(["partition", "pause", "reset", "skew"]);
  });

  it("finds a file that is written in place, by a kill between two calls of one callback", async () => {
    const nodes = "nodes: [{ name: api, run: ./counter.mjs }]";
    const checks = "checks: [{ at-most-once: { line: 'counted (\\d+)' } }]";
    const only = "explore: { without: [no-faults, delays, losses, pauses, clocks, deployments, power-loss, mixed] }";
    const { found } = await searchPlans(await load([nodes, ORDERS, checks, only].join("\n")), { seed: 1, runs: 60 });
    expect(found?.input.faults).toMatchObject([{ kind: "kill", at: { before: "api disk append count" } }]);
  });

  it("reports a crash as a finding of its own, and goes on", async () => {
    const result = await sweep([await load(shop("{ THROWS: 1 }"))], { seeds: "1..14", plans: "search" });
    expect(result.groups.map(({ fingerprint }) => fingerprint.split(/[: ]/)[0]).sort()).toEqual(
      expect.arrayContaining(["at-most-once", "no-uncaught-exception"]),
    );
    const [crash] = result.failures.filter(({ what }) => what[0] === "no-uncaught-exception");
    const { result: again } = await trySeed(await searchOf(shop("{ THROWS: 1 }")), { seed: crash!.seed });
    expect(again.story.map(({ text }) => text)).toContain("api is started again by its supervisor.");
  });

  it("gives the same result from two shards, with the sites and actions that it tried", async () => {
    const scenarios = [await load(shop()), await load(shop("{ KEY: 1 }", "explore: { without: [kills] }"))];
    const options = { seeds: "2..11", plans: "search" } as const;
    const whole = await sweep(scenarios, options);
    const parts = [];
    for (const shard of ["1/2", "2/2"])
      parts.push({ file: shard, result: await sweep(scenarios, { ...options, shard }) });
    expect(sweepJson(mergeSweeps(parts))).toBe(sweepJson(whole));
    expect(decideSweep(whole).exitCode).toBe(1);
    const [clients, charges] = listCoverage(whole.plan.scenarios[1]!, whole.tallies[1]!);
    expect([clients?.site, charges?.site]).toEqual(["c -> api POST /orders/*", "api -> pay POST /charges"]);
    expect(charges?.actions.some(({ faults }) => faults > 0)).toBe(true);
    expect(charges?.actions.find(({ name }) => name === "kill caller after")).toBeUndefined();
  });

  it("refuses a scenario without sites, with advice", async () => {
    const loaded = await load("nodes: [{ run: ./idle.mjs }]\nduration: 5s");
    expect(findSearchProblem(loaded, await surveyScenario(loaded))).toMatchObject({
      code: "EXPLORE_NO_SITES",
      expected: expect.stringContaining("workload"),
    });
  });
});

describe("the faults of a search", () => {
  const STACK = `
    nodes:
      - ${PAY}
      - { name: cache, program: redis }
      - { name: migrate, run: ./migrate.mjs, after: pay }
      - { name: api, run: ./shop.mjs, after: migrate, env: { KEY: 1 } }
      - { name: locker, run: ./locker.mjs }
    workload: [{ run: ./buyer.mjs, after: api }]
    finally: [{ run: ./buyer.mjs }]`;
  const aimsOf = async (yaml: string) =>
    findSearchSpace((await searchOf(yaml)).subject).targets.map(({ site, action }) => `${action.name}: ${site.name}`);

  it("spare clients, their connections, one-off nodes, stubs and a store's data", async () => {
    const aims = await aimsOf(STACK);
    expect(aims.filter((aim) => /migrate|finally/.test(aim))).toEqual([]);
    expect(aims.filter((aim) => /(caller|^lose).*: c ->/.test(aim))).toEqual([]);
    expect(aims.filter((aim) => /^(kill|deploy|cut|step) callee.* -> (cache|pay) /.test(aim))).toEqual([]);
    expect(aims).toEqual(
      expect.arrayContaining(["kill callee: c -> api POST /orders/*", "pause callee: locker -> cache SET lock:*"]),
    );
  });

  it("do what the scenario allows, and spare what it names", async () => {
    const aims = await aimsOf(`${STACK}\n    explore: { allow: [data-loss, client-resets], spare: [api] }`);
    expect(aims).toEqual(
      expect.arrayContaining(["kill callee: locker -> cache SET lock:*", "lose answer: c -> api POST /orders/*"]),
    );
    expect(aims.filter((aim) => /^(kill|pause) caller.*: api/.test(aim))).toEqual([]);
  });

  it("outlast a lease of 30 s, and leave more time to settle after that", async () => {
    const off = SEARCH_FAMILIES.filter((family) => family !== "pauses").join(", ");
    const search = await searchOf(`${STACK}\n    explore: { without: [${off}] }`);
    const isLong = async (seed: number) =>
      (await search.draw(`${seed}`)).loaded.input.faults?.some((fault) => fault.for === "37s") === true;
    let seed = 1;
    while (seed < 100 && !(await isLong(seed))) seed++;
    const { result, written } = await trySeed(search, { seed: `${seed}` });
    expect(result.faults.map((fault) => fault.stoppedAt - fault.startedAt)).toContain(37e6);
    expect(written().scenario.explore?.settle).toBe(74e6);
    expect(result.outcome).toBe("holds");
  });

  it("end before a script that has rested judges", async () => {
    const yaml = `nodes: [${PAY}, { name: api, run: ./shop.mjs, env: { KEY: 1 } }]\nworkload: [{ run: ./auditor.mjs, after: api }]\n${ONCE}`;
    const ends = (await runsOf(yaml, 6)).flatMap(({ result }) => result.faults.map(({ stoppedAt }) => stoppedAt));
    expect(Math.max(...ends)).toBeGreaterThan(1e6);
    expect(Math.max(...ends)).toBeLessThan(2.3e6);
  });
});

describe("a kept failure whose call is gone", () => {
  const kept = (fixedBy: string) =>
    shop(
      "{}",
      `faults: [{ kind: kill, at: { before: api -> pay POST /payments, nth: 2 }, for: 1s }]\nfound: { seed: "1", fingerprint: x, version: 0.3.0${fixedBy} }`,
    );

  it.each([
    ["", 5, "add found.fixedBy"],
    [", fixedBy: another route", 3, "A fix may have replaced it"],
  ])("says so%s", async (fixedBy, exitCode, advice) => {
    const { result } = await runScenario(await load(kept(fixedBy)), { seed: "1" });
    expect(result.exitCode).toBe(exitCode);
    const [text] = result.unproven ?? result.notes ?? [];
    expect(text).toContain('"api -> pay POST /payments" was made fewer than 2 times');
    expect(text).toContain(advice);
  });
});

it("says that finally stopped waiting for the call of a fault", async () => {
  const scenario = `
nodes: [${PAY}, { name: cache, program: redis }, { name: w, run: ./locker.mjs }]
faults: [{ kind: kill, at: { after: w -> cache SET, nth: 30 }, for: 1s }]
finally: [{ run: ./migrate.mjs }]
duration: 55s`;
  const { result } = await runScenario(await load(scenario), { seed: "1" });
  expect(result.notes?.[0]).toMatch(
    /fewer than 30 times before finally stopped waiting for it at \d.* A longer duration/,
  );
});
