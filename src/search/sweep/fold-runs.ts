// A seed such as `incidents-1` makes several runs, and counts as one. Each rule gets its worst verdict in any of them.
import { sumOutcomes, type NotedRuns, type Outcomes, type RunStatistics } from "./statistics.ts";
import { countAsOneRun } from "../../results/properties.ts";
import { countHitsOnce } from "../../results/system.ts";

type Counts = Readonly<Record<string, number>>;

const WORST_FIRST = ["violated", "inconclusive", "holds", "not-exercised"];

/** @param scenario  Its index in the plan. */
export function foldRuns(runs: readonly Outcomes[], scenario: number): Outcomes {
  const sum = sumOutcomes(runs);
  const all = sum.tallies[scenario] as RunStatistics;
  const worst =
    runs.find(({ failures }) => failures.length > 0) ??
    runs.find(({ undecided = [] }) => undecided.length > 0) ??
    runs[0];
  const { outcomes, families = {}, undecided = {} } = worst?.tallies[scenario] ?? all;
  const once = (noted: NotedRuns): NotedRuns => ({ ...noted, runs: 1 });
  const tally: RunStatistics = {
    ...all,
    runs: 1,
    outcomes,
    families,
    undecided,
    checkers: mapValues(all.checkers, (row) => keepWorst(row, WORST_FIRST)),
    expects: mapValues(all.expects, (row) => keepWorst(row, ["failed", "held"])),
    faults: mapValues(all.faults, ({ touches = 0, ...row }) => ({ ...countOnce(row), touches })),
    probes: countOnce(all.probes),
    sometimes: countOnce(all.sometimes),
    ...(all.properties && { properties: countAsOneRun(all.properties) }),
    ...(all.hits && { hits: countHitsOnce(all.hits) }),
    ...(all.known && { known: countOnce(all.known) }),
    ...(all.learned && { learned: mapValues(all.learned, countOnce) }),
    ...(all.warnings && { warned: 1, warnings: mapValues(all.warnings, once) }),
    ...(all.unchecked && { unchecked: mapValues(all.unchecked, once) }),
    ...(all.unvaried && { unvaried: once(all.unvaried) }),
    ...(all.endless && { endless: once(all.endless) }),
  };
  const failures = sum.failures.filter(
    ({ fingerprint }, i) => sum.failures.findIndex((other) => other.fingerprint === fingerprint) === i,
  );
  return { tallies: { [scenario]: tally }, failures, undecided: worst?.undecided ?? [] };
}

function keepWorst(row: Counts, verdicts: readonly string[]): Counts {
  const worst = verdicts.find((verdict) => (row[verdict] ?? 0) > 0);
  return { ...row, ...Object.fromEntries(verdicts.map((verdict) => [verdict, Number(verdict === worst)])) };
}

function countOnce(counts: Counts): Counts {
  return mapValues(counts, (count) => Math.min(1, count));
}

function mapValues<Value>(
  map: Readonly<Record<string, Value>>,
  change: (value: Value) => Value,
): Record<string, Value> {
  return Object.fromEntries(Object.entries(map).map(([key, value]) => [key, change(value)]));
}
