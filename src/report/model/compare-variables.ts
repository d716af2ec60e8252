// One variable on all nodes at a moment, and the nodes on which it stands out.
import type { Micros } from "../../trace/record.ts";
import { findChangeAt, formatValue, listOddNodes, type VariableChange } from "../../trace/variables.ts";
import type { NodeLane, Variables } from "./model.ts";

export interface VariableCell {
  readonly node: string;
  /** The value. `none` if a replica lacks it, `down` without a process, and `–` in another program. */
  readonly text: string;
  readonly change: VariableChange | undefined;
  readonly isOdd: boolean;
}

export function compareVariable(
  { log, programs, marked }: Variables,
  { path, nodes, time }: { readonly path: string; readonly nodes: readonly NodeLane[]; readonly time: Micros },
): VariableCell[] {
  const having = new Set(log.paths[path]?.map(({ node }) => programs[node]));
  const cells = nodes.map(({ id: node, process }) => {
    const change = findChangeAt(log, { path, node, time });
    const isDown = process.some(({ kind, from, to }) => kind === "down" && from <= time && time < to);
    if (!having.has(programs[node])) return { node, change, text: formatValue(undefined), isCompared: false };
    if (isDown) return { node, change, text: "down", isCompared: false };
    return { node, change, text: formatValue(change?.value ?? null), isCompared: true };
  });
  const values = new Map(
    cells.filter(({ isCompared }) => isCompared).map(({ node, change }) => [node, change?.value ?? null]),
  );
  const isAsInSummary =
    Object.hasOwn(marked.odd, path) &&
    cells.every(({ node, change }) => change === findChangeAt(log, { path, node, time: marked.time }));
  const odd = (isAsInSummary ? marked.odd[path] : undefined) ?? listOddNodes(values);
  // Without a commonest value, all of them differ.
  const shown = odd.length === 0 && new Set(values.values()).size > 1 ? [...values.keys()] : odd;
  return cells.map(({ node, text, change }) => ({ node, text, change, isOdd: shown.includes(node) }));
}
