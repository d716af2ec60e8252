import type { Failure } from "../../src/examine/failure/failure.ts";
import { sumOutcomes, type BatchResult } from "../../src/search/sweep/statistics.ts";
import type { RunRange, SweepPlan } from "../../src/search/sweep/plan.ts";
import { RunIndex } from "../../src/search/sweep/plan.ts";
import { createSweepResult, type SweepResult } from "../../src/search/sweep/result.ts";
import { EMPTY_STATISTICS, type RunStatistics } from "../../src/search/sweep/statistics.ts";

export function somePlan(seeds = "1..200", names = ["alpha"]): SweepPlan {
  const scenarios = names.map((name) => ({ name, path: `scenarios/${name}.yaml`, hash: `hash of ${name}` }));
  return { scenarios, seeds, plans: "written" };
}

/** A part as runs would give it of which every seventh fails, each with figures of its own. */
export function somePart(plan: SweepPlan, span: RunRange): BatchResult {
  const places = new RunIndex(plan);
  const runs = Array.from({ length: span.to - span.from }, (_, i) => {
    const place = span.from + i;
    const failures = place % 7 === 3 ? [failureAt(plan, place)] : [];
    return { tallies: { [places.resolveScenario(place)]: tallyAt(place) }, failures };
  });
  return { ...span, ...sumOutcomes(runs) };
}

export function resultOf(plan: SweepPlan, span: RunRange, shard?: string): SweepResult {
  return createSweepResult(plan, [somePart(plan, span)], { spans: [span], shard });
}

function tallyAt(place: number): RunStatistics {
  return {
    ...EMPTY_STATISTICS,
    runs: 1,
    outcomes: { [place % 7 === 3 ? "violated" : "holds"]: 1 },
    counts: { records: 100 + place },
    checkers: { [`checker-${String(place % 3)}`]: { holds: 1, judged: place } },
    digest: (0x1234_5678 + place * 7_919).toString(16).padStart(16, "0"),
  };
}

function failureAt(plan: SweepPlan, place: number): Failure {
  return {
    place,
    seed: new RunIndex(plan).seedOf(place),
    outcome: "violated",
    exitCode: 1,
    fingerprint: `way ${String(place % 2)}`,
    what: ["election-safety"],
    message: `Two leaders at ${String(place)}.`,
    time: 1_000 * place,
    records: 1_000 - place,
    digest: "0123456789abcdef",
  };
}
