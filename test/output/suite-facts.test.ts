import { expect, it } from "vitest";
import { listPropertyFacts, listStorms } from "../../src/output/results/suite-facts.ts";
import type { SuiteResult } from "../../src/suite/suite.ts";

const STORMS = [
  { faults: 3, servedPercent: 99 },
  { faults: 8, servedPercent: 40 },
];

function suiteOf(ran: number): SuiteResult {
  const worst = { seed: "incident.storms.2" };
  const row = { name: "storms", isStorm: true, storms: STORMS, ran, verdict: "failed", exitCode: 1, worst };
  return { path: "a.yaml", flags: {}, rows: [row] } as unknown as SuiteResult;
}

it("lists each storm with its command, and claims only the verdict that the row has stored", () => {
  const [first, second] = listStorms(suiteOf(2));
  expect(first).toMatchObject({ name: "incident.storms.1", state: "unknown" });
  expect(second).toMatchObject({ text: "failed, 8 faults with an effect, clients served for 40% of the time" });
  expect(second?.command).toMatch(/ run a.yaml --seed incident.storms.2$/);
});

it("names no seed if a storm is missing from the list", () => {
  expect(listStorms(suiteOf(3)).map(({ command }) => command)).toEqual([undefined, undefined]);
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
