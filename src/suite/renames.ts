// Recognises a renamed node by its rows: those of "cache" are gone, and "redis" has the same ones anew. Renamed work is
// recognised by its name, its place and its rhythm.
import { ASSERTIONS_HOLD } from "../results/properties.ts";
import type { Accepted, Cost, PlannedRow, WorkCost } from "./suite.ts";

const GAP_CHANGE_MAX = 1 / 4;
/** These tell a step from a regular call, a flow of ids and a single effect. */
const KIND_METRICS = ["unserved", "downtime", "lost", "repeated"];

type WorkCosts = NonNullable<Cost["byWork"]>;

/** New names by old ones. */
export type Renames = ReadonlyMap<string, string>;

/** @param nodes  The present names of groups. One that is still there has not been renamed. */
export function findRenames(
  accepted: Accepted,
  rows: readonly Pick<PlannedRow, "name" | "target">[],
  nodes: readonly string[],
): Renames {
  const names = new Set(rows.map(({ name }) => name));
  const gone = [...accepted.keys()].filter((name) => !names.has(name));
  const newTargets = new Set(rows.map(({ target }) => target).filter((target) => target !== ""));
  for (const { name, target } of rows) if (accepted.has(name)) newTargets.delete(target);
  const oldWords = new Set(gone.flatMap((name) => name.split(" ")).filter((word) => !nodes.includes(word)));
  const pairs = [...oldWords].flatMap((old) => {
    const own = gone.filter((name) => name.split(" ").includes(old));
    const fits = (target: string): boolean =>
      own.every((name) => names.has(renameWords(name, new Map([[old, target]]))));
    return [...newTargets].filter(fits).map((target) => [old, target] as const);
  });
  return new Map(
    pairs.filter(([old, target]) => pairs.filter((other) => other[0] === old || other[1] === target).length === 1),
  );
}

export function applyRenames(accepted: Accepted, renames: Renames): Accepted {
  // After its rule, an id names one node or two. A key or a table may have a node's name too.
  const renameId = (id: string): string =>
    id.startsWith(`${ASSERTIONS_HOLD}:`)
      ? id
      : id.replace(/(?<=: )\S+(?: -> \S+)?/, (nodes) => renameWords(nodes, renames));
  return new Map(
    [...accepted].map(([name, cost]) => [
      cost.faults === undefined ? renameWords(name, renames) : name,
      {
        ...cost,
        fails: cost.fails.map(renameId),
        ...(cost.failedTimings && { failedTimings: renameKeys(cost.failedTimings, renameId) }),
        ...(cost.failureScopes && { failureScopes: renameKeys(cost.failureScopes, renameId) }),
      },
    ]),
  );
}

function renameKeys<Value>(
  values: Readonly<Record<string, Value>>,
  rename: (key: string) => string,
): Record<string, Value> {
  return Object.fromEntries(Object.entries(values).map(([key, value]) => [rename(key), value]));
}

function renameWords(text: string, renames: Renames): string {
  return text.replace(/\S+/g, (word) => renames.get(word) ?? word);
}

/**
 * Recognises renamed work, such as a route. It has the same metrics, about the same rhythm and at least half of its words or its place
 * in the workload, and no other work that has come or gone is as similar.
 */
export function findWorkRenames(before: WorkCosts, after: WorkCosts): Renames {
  const pace = findPace(before, after);
  const gone = Object.entries(before).filter(([work]) => !Object.hasOwn(after, work));
  const added = Object.entries(after).filter(([work]) => !Object.hasOwn(before, work));
  const pairs = gone.flatMap(([old, oldCost]) =>
    added.flatMap(([work, cost]) => {
      const isInPlace = oldCost.step !== undefined && oldCost.step === cost.step;
      const likeness = measureLikeness(old, work) + (isInPlace ? 1 / 2 : 0);
      return likeness >= 1 / 2 && isSameKind(oldCost, cost, pace) ? { old, work, likeness } : [];
    }),
  );
  const clear = pairs.filter((pair) =>
    pairs.every(
      (other) =>
        other === pair || (other.old !== pair.old && other.work !== pair.work) || other.likeness < pair.likeness,
    ),
  );
  return new Map(clear.map(({ old, work }) => [old, work]));
}

/** A further step slows a round down, and with it the calls that its requests cause. @returns the factor of their gaps. */
function findPace(before: WorkCosts, after: WorkCosts): number {
  const [old, now] = [before, after].map((all) => Object.values(all).find(({ metrics }) => "unserved" in metrics)?.gap);
  return old === undefined || now === undefined ? 1 : now / old;
}

function isSameKind(old: WorkCost, now: WorkCost, pace: number): boolean {
  const { gap: before = 0 } = old;
  const { gap: after = 0 } = now;
  const isStep = "unserved" in old.metrics;
  // The gap of a step changes with the other steps of its round.
  const hasSameRhythm = isStep || [before, pace * before].some((gap) => Math.abs(after - gap) <= GAP_CHANGE_MAX * gap);
  return hasSameRhythm && KIND_METRICS.every((metric) => metric in old.metrics === metric in now.metrics);
}

/**
 * The share of their words that two names have in common. Unrelated calls share a verb and "to", so those do not count.
 */
function measureLikeness(first: string, second: string): number {
  const listWords = (name: string): Set<string> =>
    new Set(name.split(/[\s/:(),]+/).filter((word, i) => i > 0 && !["", "to", "→"].includes(word)));
  const some = listWords(first);
  const others = listWords(second);
  return [...some].filter((word) => others.has(word)).length / Math.max(1, Math.min(some.size, others.size));
}
