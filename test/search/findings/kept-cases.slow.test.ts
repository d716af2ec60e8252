import { describe, expect, it } from "vitest";
import { defineProgram, defineScenario } from "../../../src/index.ts";
import type { FaultInput, LoadedScenario } from "../../../src/lab/scenario/model.ts";
import { toLoadedScenario } from "../../../src/examine/run-spec.ts";
import { checkAtAllSeeds, runRegressionCase } from "../../../src/search/findings/corpus.ts";
import {
  countSeedsNeeded,
  estimateChance,
  listNewSeeds,
  measureRecurrence,
} from "../../../src/search/findings/recurrence.ts";
import { findReliableCase } from "../../../src/search/findings/reliable-case.ts";
import { listLongerVariants, listRepeatedVariants, listRoleVariants } from "../../../src/search/findings/variants.ts";

const bug = { isPresent: true };
/** After a restart it loses its data, with a chance of one in four. */
const fragile = defineProgram("fragile", ({ clock, random, observer }) => {
  const isRestart = clock.wall() > Date.UTC(2026, 0, 1) + 500;
  observer.state("data", isRestart && random.integer(0, 3) === 0 && bug.isPresent ? "lost" : "kept");
});
const CRASH: FaultInput = { kind: "crash", node: "n1", at: "1s", for: "200ms" };

function load(faults: FaultInput[], more: object = {}): LoadedScenario {
  const checks = [{ never: { data: "lost" } }];
  const nodes = [{ program: fragile, count: 3 }];
  return toLoadedScenario({ ...defineScenario({ name: "fragile", nodes, faults, checks, duration: "2s" }), ...more });
}

/** The first numeric seed at which the scenario fails, or passes. */
async function findSeed(fails: boolean): Promise<{ seed: string; fingerprint: string; version: string }> {
  for (let seed = 1; seed < 100; seed++) {
    const { fingerprint } = await runRegressionCase(load([CRASH]), String(seed));
    if ((fingerprint !== undefined) === fails)
      return { seed: String(seed), fingerprint: fingerprint ?? "", version: "1" };
  }
  throw new Error("No such seed.");
}

describe("the recurrence of a failure", () => {
  it("counts only the runs that fail in the same way", async () => {
    const { fingerprint } = await findSeed(true);
    const seeds = listNewSeeds(20);
    const { runs, failures } = await measureRecurrence(load([CRASH]), { fingerprint, seeds });
    expect(runs).toBe(20);
    expect(failures).toBeGreaterThan(0);
    expect(failures).toBeLessThan(12);
    expect(await measureRecurrence(load([CRASH]), { fingerprint: "other", seeds })).toMatchObject({ failures: 0 });
  });

  it("needs more seeds for a rarer failure, up to a limit", () => {
    expect(estimateChance({ runs: 8, failures: 8 })).toBeCloseTo(0.9);
    expect(countSeedsNeeded({ runs: 8, failures: 8 }, 100)).toBe(3);
    expect(countSeedsNeeded({ runs: 20, failures: 10 }, 100)).toBe(9);
    expect(countSeedsNeeded({ runs: 20, failures: 0 }, 100)).toBe(100);
  });
});

describe("a kept case", () => {
  it("takes a variant that fails more often, which passes after the fix", async () => {
    const found = await findSeed(true);
    const shrunk = load([CRASH], { found });
    const kept = (await findReliableCase(shrunk, { found, limitMs: 60_000, unshrunk: shrunk.input }))!;
    expect(kept.changes).toContain("repeated faults");
    expect(estimateChance(kept.recurrence)).toBeGreaterThan(estimateChance(kept.before) + 0.1);
    const fixed = toLoadedScenario({ ...kept.input, found: { ...kept.input.found!, fixedBy: "a sync" } });
    expect((await checkAtAllSeeds(fixed)).verdict.isAsKept).toBe(false);
    bug.isPresent = false;
    const { verdict } = await checkAtAllSeeds(fixed).finally(() => (bug.isPresent = true));
    expect(verdict).toMatchObject({ isAsKept: true, observed: expect.stringContaining("new seeds pass") });
  });

  it("has no measurement after an interruption", async () => {
    const found = await findSeed(true);
    const options = { found, limitMs: 60_000, signal: AbortSignal.abort(130) };
    expect(await findReliableCase(load([CRASH]), options)).toBeUndefined();
  });

  it("shows its bug at a new seed when its own seed passes", async () => {
    const found = { ...(await findSeed(true)), seed: (await findSeed(false)).seed };
    const check = async (more: object) => await checkAtAllSeeds(load([CRASH], { found: { ...found, ...more } }));
    expect((await check({ fixedBy: "a sync" })).verdict.isAsKept).toBe(true);
    const returned = await check({ fixedBy: "a sync", newSeeds: 20 });
    expect(returned.verdict.isAsKept).toBe(false);
    expect(returned.run.result.seed).toMatch(/^new-/);
    expect((await check({ newSeeds: 20 })).verdict).toMatchObject({ state: "open", isAsKept: true });
  });
});

describe("variants", () => {
  const cut: FaultInput = {
    kind: "partition",
    shape: "split",
    groups: [["n2"], ["n1", "n3"]],
    at: "1s",
    until: "1.5s",
  };

  it("name nodes by their roles", () => {
    expect(listRoleVariants(load([cut]))[1]?.input.faults).toMatchObject([{ groups: [["leader"], ["followers"]] }]);
  });

  it("make faults longer only under built-in rules", () => {
    expect(listLongerVariants(load([cut]))).toEqual([]);
    const [longer] = listLongerVariants(load([cut], { checks: "all" }));
    expect(longer?.input).toMatchObject({ faults: [{ until: "2s" }], duration: "2500ms" });
  });

  it("repeat no fault without an end, and none that an expectation was written for", () => {
    expect(listRepeatedVariants(load([{ kind: "crash", node: "n1", at: "1s" }]))).toEqual([]);
    const expected = [{ node: "n1", state: { data: "kept" }, by: "1s" }];
    expect(listRepeatedVariants(load([CRASH], { expect: expected }))).toEqual([]);
  });
});
