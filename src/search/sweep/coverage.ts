import type { SweptScenario } from "./plan.ts";
import type { RunStatistics } from "./statistics.ts";
import { ENGINE_ACTIONS, HOLD_CALLER, RESET_ALL } from "../../plans/aimed/actions.ts";
import type { SearchFamily } from "../../sim/faults/actions.ts";

export interface SiteCoverage {
  readonly site: string;
  /** True if only a fault, or another seed, led to it. */
  readonly isNew: boolean;
  readonly actions: readonly { readonly name: string; readonly family: SearchFamily; readonly faults: number }[];
}

/** For each site, the actions that could hit it, and how often each did. */
export function listCoverage(
  { aims = [], ownActions = [] }: SweptScenario,
  { sites = {} }: RunStatistics,
): SiteCoverage[] {
  const describe = (site: string, possible: readonly string[], isNew: boolean): SiteCoverage => {
    const hits = Object.hasOwn(sites, site) ? (sites[site] ?? {}) : {};
    const actions = [...ENGINE_ACTIONS, HOLD_CALLER, RESET_ALL, ...ownActions].filter(
      ({ name }) => possible.includes(name) || name in hits,
    );
    return { site, isNew, actions: actions.map(({ name, family }) => ({ name, family, faults: hits[name] ?? 0 })) };
  };
  const known = aims.flatMap(({ actions, sites: names }) => names.map((site) => describe(site, actions, false)));
  const names = new Set(known.map(({ site }) => site));
  const others = Object.keys(sites).filter((site) => !names.has(site));
  return [...known, ...others.sort().map((site) => describe(site, [], true))];
}

export function isReached({ actions }: SiteCoverage): boolean {
  return actions.some(({ faults }) => faults > 0);
}

/** True if faults left more than half of the runs undecided, so that a search without findings shows little. */
export function isMostlyUndecided({ families = {} }: RunStatistics): boolean {
  const rows = Object.entries(families).filter(([family]) => !["no-faults", "collisions"].includes(family));
  const sum = (count: (row: Readonly<Record<string, number>>) => number): number =>
    rows.reduce((total, [, row]) => total + count(row), 0);
  return sum(({ inconclusive = 0 }) => inconclusive) > sum(({ holds = 0, violated = 0 }) => holds + violated);
}
