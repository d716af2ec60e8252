// The *properties* of a scenario: the assertions in its programs, and the entries of its `sometimes`. A run notes what became of each, and
// tables and sweeps count those runs.

/** The rule that fails for a broken assertion. */
export const ASSERTIONS_HOLD = "assertions-hold";

/** `assert` is a `node:assert` or `console.assert`, of which only the failed ones are known. */
export type PropertyKind =
  | "always"
  | "sometimes"
  | "unreachable"
  | "agree"
  | "exclusive"
  | "monotonic"
  | "faultPoint"
  | "rarely"
  | "assert";

/** The kinds that must be true whenever they run. */
export const INVARIANT_KINDS: readonly PropertyKind[] = ["always", "agree", "exclusive", "monotonic"];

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
  /** The number of runs in which its condition or its value could not be read. Absent for 0. */
  readonly unreadable?: number;
  /** Set if only the source shows it, with `#` for the parts of a template. The messages of its line replace it. */
  readonly isTemplate?: true;
  /** Set if it holds by not being reached, as an `AlwaysOrUnreachable` of an SDK. */
  readonly isOptional?: true;
  /** Set if its program reports assertions only as they run, so that the program may have others. */
  readonly isUndeclared?: true;
}

export type PropertyState = "held" | "broken" | "inconclusive" | "reached" | "never reached";

export function findPropertyState({ kind, reached, broken, unreadable = 0, isOptional }: Property): PropertyState {
  if (broken > 0) return "broken";
  if (unreadable > 0) return "inconclusive";
  if (kind === "unreachable" || isOptional) return "held";
  if (reached === 0) return "never reached";
  return INVARIANT_KINDS.includes(kind) ? "held" : "reached";
}

/** `broken in 3 runs` */
export function describePropertyState(property: Property): string {
  const state = findPropertyState(property);
  const { broken, unreadable = 0, reached } = property;
  const runs = state === "broken" ? broken : state === "inconclusive" ? unreadable : reached;
  return runs === 0 ? state : `${state} in ${runs} ${runs === 1 ? "run" : "runs"}`;
}

/** For a table with such a property. */
export const UNDECLARED_NOTE = "A command has not declared its assertions, so those that never ran are missing here";

/** Adds up the properties of several runs, in the order of their files and lines. */
export function sumProperties(lists: readonly (readonly Property[] | undefined)[]): Property[] {
  const all = lists.flatMap((list) => list ?? []);
  const nameLine = ({ kind, place = "" }: Property): string => `${kind} ${place}`;
  const filled = new Set(all.flatMap((one) => (one.isTemplate ? [] : nameLine(one))));
  const groups = Map.groupBy(
    all.filter((one) => !one.isTemplate || !filled.has(nameLine(one))),
    ({ kind, name, place }) => `${kind} ${place ?? ""} ${name}`,
  );
  const sums = [...groups.values()].map((same) =>
    same.reduce((sum, { reached, broken, unreadable }) => ({
      ...sum,
      ...(unreadable !== undefined && { unreadable: (sum.unreadable ?? 0) + unreadable }),
      reached: sum.reached + reached,
      broken: sum.broken + broken,
    })),
  );
  const toKey = ({ place = "", name, kind }: Property): string =>
    `${place.replace(/\d+$/, (line) => line.padStart(7, "0"))} ${kind} ${name}`;
  const keyed = sums.map((sum) => ({ sum, key: toKey(sum) }));
  return keyed.sort((a, b) => (a.key < b.key ? -1 : 1)).map(({ sum }) => sum);
}

/** True for an entry of the scenario's `sometimes`, which is in no code. */
export function isOfScenario({ place, isForeign }: Property): boolean {
  return place === undefined && !isForeign;
}

/** The same properties as those of one run. */
export function countAsOneRun(properties: readonly Property[]): Property[] {
  return properties.map((one) => ({
    ...one,
    reached: Math.min(1, one.reached),
    broken: Math.min(1, one.broken),
    ...(one.unreadable !== undefined && { unreadable: 1 }),
  }));
}

/** The project's own `sometimes` that no run has reached. */
export function listUnreached(properties: readonly Property[] = []): Property[] {
  return properties.filter(({ kind, isForeign, reached }) => kind === "sometimes" && !isForeign && reached === 0);
}
