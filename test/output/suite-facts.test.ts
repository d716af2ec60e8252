import { expect, it } from "vitest";
import { listPropertyFacts, listTableStorms } from "../../src/output/results/suite-facts.ts";
import type { SuiteResult } from "../../src/suite/suite.ts";

const STORMS = [
  { seed: "incident.storms.1", verdict: "passed", faults: 3, servedPercent: 99 },
  { seed: "incident.storms.2", verdict: "failed", faults: 8, servedPercent: 40, isKnown: true },
  { seed: "incident.storms.3", verdict: "inconclusive" },
  { seed: "incident.storms.4", verdict: "failed", faults: 5, servedPercent: 70 },
];

function listStorms(exitCode: number) {
  const row = { name: "storms", isStorm: true, storms: STORMS, timings: 6, exitCode };
  return listTableStorms({ path: "a.yaml", flags: {}, rows: [row] } as unknown as SuiteResult, (seed) =>
    seed.endsWith("4") ? "a.html" : undefined,
  );
}

it("lists each storm with its own verdict and its command", () => {
  const { storms = [] } = listStorms(1);
  expect(storms.map(({ state }) => state)).toEqual(["passed", "known", "inconclusive", "failed"]);
  expect(storms[3]?.text).toBe("failed, 5 faults with an effect, clients served for 70% of the time");
  expect(storms[1]?.run?.command).toMatch(/ run a.yaml --seed incident.storms.2$/);
  expect(storms.map(({ run }) => run?.report)).toEqual([undefined, undefined, undefined, "a.html"]);
  expect(listStorms(0).storms?.[3]?.state).toBe("known");
});

it("counts the storms that have failed, and those that have not run", () => {
  expect(listStorms(1).stormCounts).toEqual({
    storms: 4,
    faults: 16,
    servedPercents: [40, 99],
    failed: 1,
    accepted: 1,
    skipped: 2,
  });
});

it("lists an assertion of a package only if it is broken", () => {
  const facts = listPropertyFacts([
    { kind: "sometimes", name: "own", place: "a.js:1", reached: 0, broken: 0 },
    { kind: "always", name: "fine", isForeign: true, reached: 5, broken: 0 },
    { kind: "always", name: "wrong", isForeign: true, reached: 5, broken: 2 },
  ]);
  expect(facts.map(({ name, text }) => `${name}: ${text}`)).toEqual([
    "own: never reached · a.js:1",
    "wrong: broken in 2 runs",
  ]);
});
