// What the page says of a suite beside its rows: its rules, its assertions and its storms.
import { listFailedRules, type SuiteFact, type SuiteIncident } from "../../report/suite/suite-model.ts";
import {
  describePropertyState,
  findPropertyState,
  UNDECLARED_NOTE,
  type Property,
  type PropertyState,
} from "../../results/properties.ts";
import { runLine } from "../../results/replay-line.ts";
import { nameTimingSeed } from "../../suite/incidents/timings.ts";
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

export function listStorms({ rows, path, flags }: SuiteResult): SuiteFact[] {
  const row = rows.find(({ isStorm }) => isStorm);
  if (row === undefined) return [];
  const { storms = [], ran, isSample, worst, verdict, exitCode, name } = row;
  // A storm without a verdict leaves no entry, and a sample skips timings. The place in the list is then not the timing.
  const hasSeeds = storms.length === ran && isSample !== true;
  return storms.map(({ faults, servedPercent }, i) => {
    const seed = hasSeeds ? nameTimingSeed(name, i + 1) : undefined;
    const served = servedPercent === undefined ? "" : `, clients served for ${servedPercent}% of the time`;
    const hasFailed = verdict === "failed" && seed === worst?.seed;
    const failure = exitCode === 0 ? "known" : "failed";
    return {
      name: seed ?? "storm",
      text: `${hasFailed ? "failed, " : ""}${plural(faults, "fault")} with an effect${served}`,
      // A row stores only the verdict of its worst timing.
      state: hasFailed ? failure : verdict === "passed" ? "passed" : "unknown",
      command: seed && runLine({ path, seed, ...flags }),
    };
  });
}
