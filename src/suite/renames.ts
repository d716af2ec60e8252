// Recognises a renamed node by its rows: those of "cache" are gone, and "redis" has the same ones anew.
import type { Accepted, PlannedRow } from "./suite.ts";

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
  const renameId = (id: string): string => id.replace(/(?<=: )\S+(?: -> \S+)?/, (nodes) => renameWords(nodes, renames));
  return new Map(
    [...accepted].map(([name, cost]) => [
      cost.faults === undefined ? renameWords(name, renames) : name,
      { ...cost, fails: cost.fails.map(renameId) },
    ]),
  );
}

function renameWords(text: string, renames: Renames): string {
  return text.replace(/\S+/g, (word) => renames.get(word) ?? word);
}
