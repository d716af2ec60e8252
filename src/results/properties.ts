// The *properties* of a scenario: the assertions in its programs, and the entries of its `sometimes`. A run notes what became of each, and
// tables and sweeps count those runs.

/** The rule that fails for a broken assertion. */
export const ASSERTIONS_HOLD = "assertions-hold";

/** `assert` is a `node:assert` or `console.assert`, of which only the failed ones are known. */
export type PropertyKind = "always" | "sometimes" | "unreachable" | "agree" | "faultPoint" | "rarely" | "assert";

/** Plain data. */
export interface Property {
  readonly kind: PropertyKind;
  /** With `#` for each number or other variable part. */
  readonly name: string;
  /** `file:line`; absent for an entry of the scenario. */
  readonly place?: string;
  /** Set for one of a package or of a component. */
  readonly isForeign?: true;
  /** The number of runs that have evaluated it. For `sometimes` and `rarely`: in which it was true. */
  readonly reached: number;
  readonly broken: number;
}

export type PropertyState = "held" | "broken" | "reached" | "never reached";

export function findPropertyState({ kind, reached, broken }: Property): PropertyState {
  if (broken > 0) return "broken";
  if (kind === "unreachable") return "held";
  if (reached === 0) return "never reached";
  return kind === "always" || kind === "agree" ? "held" : "reached";
}

/** Adds up the properties of several runs, in the order of their files and lines. */
export function sumProperties(lists: readonly (readonly Property[] | undefined)[]): Property[] {
  const groups = Map.groupBy(
    lists.flatMap((list) => list ?? []),
    ({ kind, name, place }) => `${kind} ${place ?? name}`,
  );
  const sums = [...groups.values()].map((same) =>
    same.reduce((sum, { reached, broken }) => ({
      ...sum,
      reached: sum.reached + reached,
      broken: sum.broken + broken,
    })),
  );
  const toKey = ({ place = "", name, kind }: Property): string =>
    `${place.replace(/\d+$/, (line) => line.padStart(7, "0"))} ${kind} ${name}`;
  return sums.sort((a, b) => (toKey(a) < toKey(b) ? -1 : 1));
}

/** True for an entry of the scenario's `sometimes`, which is in no code. */
export function isOfScenario({ place, isForeign }: Property): boolean {
  return place === undefined && !isForeign;
}

/** The same properties as those of one run. */
export function countAsOneRun(properties: readonly Property[]): Property[] {
  return properties.map((one) => ({ ...one, reached: Math.min(1, one.reached), broken: Math.min(1, one.broken) }));
}

/** The project's own `sometimes` that no run has reached. */
export function listUnreached(properties: readonly Property[] = []): Property[] {
  return properties.filter(({ kind, isForeign, reached }) => kind === "sometimes" && !isForeign && reached === 0);
}
