// What the page says of a suite beside its rows, and of a sweep: its rules, its assertions and its storms.
import {
  listFailedRules,
  type SuiteFact,
  type SuiteIncident,
  type SuiteScenario,
} from "../../report/suite/suite-model.ts";
import {
  describePropertyState,
  findPropertyState,
  UNDECLARED_NOTE,
  type Property,
  type PropertyState,
} from "../../results/properties.ts";
import { runLine } from "../../results/replay-line.ts";
import { isInconclusive } from "../../results/findings.ts";
import type { StormFacts } from "../../results/storms.ts";
import type { SweepResult } from "../../search/sweep/result.ts";
import { KNOWN_WORDS, VERDICT_WORDS } from "../../suite/incidents/row-words.ts";
import { sumRowStorms } from "../../suite/suite-table.ts";
import { repeatLine } from "../console/sweep-report.ts";
import type { SuiteResult } from "../../suite/suite.ts";
import { plural } from "../../text/words.ts";

const PROPERTY_STATES: Readonly<Record<PropertyState, SuiteFact["state"]>> = {
  held: "passed",
  reached: "passed",
  broken: "failed",
  inconclusive: "untested",
  "never reached": "untested",
};

export function listRowRules(rows: readonly SuiteIncident[], checked: readonly string[]): SuiteFact[] {
  const failed = listFailedRules(rows.flatMap(({ failures = [] }) => failures));
  return [...new Set([...failed, ...checked])].map((name) => {
    const own = rows.filter(({ failures }) => listFailedRules(failures).includes(name));
    if (own.length === 0) return { name, text: "failed in no row", state: "passed" };
    const count = plural(own.length, "row");
    const unknown = own.flatMap(({ failures = [] }) => failures.filter(({ isKnown }) => !isKnown));
    return listFailedRules(unknown).includes(name)
      ? { name, text: `failed in ${count}`, state: "failed" }
      : { name, text: `failed and accepted in ${count}`, state: "known" };
  });
}

/** As on the console, those of packages and components show only if they are broken. */
export function listPropertyFacts(properties: readonly Property[] = []): SuiteFact[] {
  const facts = properties
    .filter(({ isForeign, broken }) => !isForeign || broken > 0)
    .map((property): SuiteFact => {
      const { kind, name, place } = property;
      const text = [describePropertyState(property), place ?? []].flat().join(" · ");
      return { kind, name, text, state: PROPERTY_STATES[findPropertyState(property)] };
    });
  const isPartial = properties.some(({ isUndeclared }) => isUndeclared);
  return isPartial ? [...facts, { name: UNDECLARED_NOTE, text: "unknown", state: "untested" }] : facts;
}

type Storms = Pick<SuiteScenario, "storms" | "stormCounts">;

export function listTableStorms(
  { rows, path, flags }: SuiteResult,
  findReport: (seed: string) => string | undefined,
): Storms {
  const row = rows.find(({ isStorm }) => isStorm);
  const { storms = [], timings = 0 } = row ?? {};
  if (row === undefined || storms.length === 0) return {};
  const facts = storms.map(({ seed, verdict, isKnown, ...storm }): SuiteFact => {
    const isAccepted = verdict === "failed" && (row.exitCode === 0 || isKnown === true);
    const { state, verdictText } = isAccepted ? KNOWN_WORDS : VERDICT_WORDS[verdict];
    return {
      name: seed,
      text: describeStorm(verdictText, storm),
      state: state === "warned" ? "known" : state,
      run: { seed, command: runLine({ path, seed, ...flags }), report: findReport(seed) },
    };
  });
  const failed = facts.filter(({ state }) => state === "failed").length;
  const accepted = storms.filter(({ verdict }) => verdict === "failed").length - failed;
  const totals = { faults: 0, ...sumRowStorms(row), storms: storms.length };
  return { storms: facts, stormCounts: { ...totals, failed, accepted, skipped: Math.max(0, timings - storms.length) } };
}

/** @param scenario  Its index in the plan. */
export function listSweptStorms(result: SweepResult, scenario: number, failed: number): Storms {
  const { storms } = result.tallies[scenario] ?? {};
  if (storms === undefined) return {};
  const { first, ...totals } = storms;
  const facts = first.map(({ place, seed, ...storm }): SuiteFact => {
    const failure = result.failures.find((run) => run.place === place);
    const verdict = failure === undefined ? "passed" : isInconclusive(failure.outcome) ? "inconclusive" : "failed";
    const run = { seed, command: repeatLine(result, { place, seed }) };
    return {
      name: `seed ${seed}`,
      text: describeStorm(VERDICT_WORDS[verdict].verdictText, storm),
      state: verdict,
      run,
    };
  });
  return { storms: facts, stormCounts: { ...totals, failed, accepted: 0, skipped: 0 } };
}

function describeStorm(verdictText: string, { faults, servedPercent }: Partial<StormFacts>): string {
  return [
    verdictText,
    ...(faults === undefined ? [] : [`${plural(faults, "fault")} with an effect`]),
    ...(servedPercent === undefined ? [] : [`clients served for ${servedPercent}% of the time`]),
  ].join(", ");
}
