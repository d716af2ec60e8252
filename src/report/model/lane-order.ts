import { groupByCluster } from "../../topology/clusters.ts";
import { byCodeUnit } from "../../data/plain.ts";
import type { RunResult } from "../../results/result.ts";

/**
 * Nodes in the order of the scenario's clusters, and within a cluster by name.
 *
 * @param results  A run, or several that are to have their lanes in one order.
 */
export function laneOrder(...results: readonly RunResult[]): string[] {
  const clusters = groupByCluster(results.flatMap(({ nodes }) => nodes));
  return [...new Set([...clusters.values()].flatMap((nodes) => nodes.map(({ id }) => id).sort(byNumberedName)))];
}

/** Orders `n2` before `n10`. */
export function byNumberedName(a: string, b: string): number {
  const numberOf = (name: string): number => Number(/\d{1,9}$/.exec(name)?.[0] ?? -1);
  const stem = (name: string): string => name.replace(/\d{1,9}$/, "");
  return byCodeUnit(stem(a), stem(b)) || numberOf(a) - numberOf(b) || byCodeUnit(a, b);
}
