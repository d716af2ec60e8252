// The same faults give the same verdict, however they were chosen: by a plan, in writing, as a row or in a test, and after a harmless delay.
import { describe, expect, it } from "vitest";
import { examine } from "../../src/examine/examine.ts";
import { toLoadedScenario } from "../../src/examine/run-spec.ts";
import { runScenario, type RunResult } from "../../src/index.ts";
import { loadSource } from "../../src/integrations/tests/scenario-source.ts";
import { planSuite } from "../../src/suite/plan-suite.ts";
import { chooseIncidents } from "../../src/suite/incidents/choose-incidents.ts";
import { findIncidentBase } from "../../src/suite/incidents/incident-base.ts";
import { playTiming } from "../../src/suite/incidents/incident-run.ts";
import { SYSTEMS } from "./systems.ts";

const STORMS_MAX = 20;
const EARLY_DELAY = { id: "early", kind: "delay", links: "all", by: "1ms", at: "5ms", for: "6s", optional: true };

const runPlan = async (scenario: object, seed: string) =>
  (await runScenario({ ...scenario, plan: {} } as never, { seed })).result;

/** Each way plays the scenario that a plan has written out, with two lists of faults. */
const WAYS = {
  async written(written: object, lists: object[][], seed: string) {
    const results = [];
    for (const faults of lists) results.push((await runScenario({ ...written, faults } as never, { seed })).result);
    return results;
  },
  async test(written: object, lists: object[][], seed: string) {
    const results = [];
    for (const faults of lists)
      results.push((await examine({ scenario: await loadSource({ ...written, faults } as never), seed })).result);
    return results;
  },
  async row(written: object, lists: object[][], seed: string) {
    const add = lists.map((faults, i) => ({ name: `list ${i}`, faults }));
    const loaded = toLoadedScenario({ ...written, faults: [], incidents: { add } } as never);
    const { survey } = await planSuite(loaded, { hasIncidents: true, skipsPromises: true, skipsStorms: true });
    const base = findIncidentBase(loaded, survey!);
    const results = [];
    for (const incident of chooseIncidents(base).filter(({ own }) => own !== undefined))
      results.push((await playTiming(base, { incident, timing: 1 }, { seed })).trial.result);
    return results;
  },
};

describe.each(Object.entries(SYSTEMS))("a system with the design %s", (_, { create, rules }) => {
  function judge({ outcome, verdicts }: RunResult): string {
    const broken = verdicts.flatMap(({ checker, violation }) => (violation === undefined ? [] : checker));
    return broken.some((rule) => rules.includes(rule)) ? "the mistake" : [outcome, ...broken].join(" ");
  }

  async function findSeed(): Promise<string> {
    for (let seed = 1; seed <= STORMS_MAX; seed++) {
      const result = await runPlan(create(true), String(seed));
      // A row begins its faults at another phase of the program's timers, so a fault that only just shows the mistake may then miss it.
      const isLong = result.faults.some(
        ({ kind, startedAt, stoppedAt }) => kind === "partition" && startedAt >= 0 && stoppedAt - startedAt > 3_000_000,
      );
      if (isLong && judge(result) === "the mistake") return String(seed);
    }
    throw new Error(`None of ${STORMS_MAX} storms has shown the mistake.`);
  }
  let found: Promise<string> | undefined;

  it.each([
    ["the mistake", true],
    ["holds", false],
  ])(
    "gets the verdict '%s' in every way",
    async (verdict, isBroken) => {
      const seed = await (found ??= findSeed());
      const planned = await runPlan(create(isBroken), seed);
      const { faults, promises: __, ...written } = planned.scenario as { faults: object[]; promises?: object };
      const { workload } = create(isBroken);

      const verdicts: Record<string, string[]> = { plan: [judge(planned)] };
      for (const [way, play] of Object.entries(WAYS))
        verdicts[way] = (await play({ ...written, workload }, [faults, [...faults, EARLY_DELAY]], seed)).map(judge);

      const both = [verdict, verdict];
      expect(verdicts).toEqual({ plan: [verdict], written: both, test: both, row: both });
    },
    600_000,
  );
});
