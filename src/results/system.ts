// The system that many runs have tested, and what their faults have hit. Plain data, whose sums do not depend on the order of the runs.
//
// Replicas replace each other, so the *parts* of a system are the entries of `nodes` and the links between those, and not single machines.
import { byCodeUnit } from "../data/plain.ts";

export interface SystemGroup {
  readonly name: string;
  readonly nodes: readonly string[];
  /** Set for the one group that stands for the clients of all workloads. */
  readonly isOfClients?: true;
}

/** The names of two groups, sorted. They are equal for the links among the nodes of one group. */
export type SystemLink = readonly [string, string];

export interface SystemShape {
  readonly groups: readonly SystemGroup[];
  /** Those that have had traffic. */
  readonly links: readonly SystemLink[];
}

/** The kinds of fault, in the order in which they are listed. */
export const HARMS = [
  "kills",
  "power losses",
  "deployments",
  "pauses",
  "late starts",
  "clock faults",
  "disk faults",
  "errors",
  "partitions",
  "losses",
  "delays",
] as const;

export type Harm = (typeof HARMS)[number];

export interface Hit {
  /** The name of a group, or of a link as {@link nameLink} gives it. */
  readonly part: string;
  readonly harm: Harm;
  /** The number of runs in which such a fault had an effect there. */
  readonly runs: number;
}

export interface SystemHits {
  readonly parts: readonly Hit[];
  /** The single nodes behind the hits of groups. */
  readonly nodes: readonly string[];
}

/** What Faultline has understood of a system before it injects faults. */
export interface KnownSystem extends SystemShape {
  /** Sentences, such as `Writers of n: one (declared).` */
  readonly facts: readonly string[];
  /** Sentences about what no rule can judge in it. */
  readonly unjudged: readonly string[];
}

/** `api – db` */
export function nameLink(link: SystemLink): string {
  return link.join(" – ");
}

/** Each link once, in a fixed order. */
export function joinLinks(links: readonly SystemLink[]): SystemLink[] {
  const byName = new Map(links.map((link) => [nameLink(link), link]));
  return [...byName].sort(([a], [b]) => byCodeUnit(a, b)).map(([, link]) => link);
}

export function sumHits(all: readonly SystemHits[]): SystemHits {
  const byKey = Map.groupBy(
    all.flatMap(({ parts }) => parts),
    ({ part, harm }) => `${part}\n${harm}`,
  );
  const parts = [...byKey]
    .sort(([a], [b]) => byCodeUnit(a, b))
    .map(([, same]) => same.reduce((sum, { runs }) => ({ ...sum, runs: sum.runs + runs })));
  return { parts, nodes: [...new Set(all.flatMap(({ nodes }) => nodes))].sort(byCodeUnit) };
}

/** The same hits as those of one run. */
export function countHitsOnce({ parts, nodes }: SystemHits): SystemHits {
  return { parts: parts.map((hit) => ({ ...hit, runs: 1 })), nodes };
}
