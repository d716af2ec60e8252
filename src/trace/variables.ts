// The variables of a run's Node.js programs over time. A repeated run collects them beside the records, so they enter no digest.
// They hold nothing that could be a secret: any value that is not known to be harmless has a label such as `‹3›` in its place.
import type { Micros, RecordId } from "./record.ts";

/** `null`: empty, or gone. An object is {@link OBJECT_TEXT}, and has paths of its own. */
export type VariableValue = string | number | boolean | null;
export const OBJECT_TEXT = "{…}";
/** Stands for an entry of a collection that has grown too large to follow. */
export const UNKNOWN_TEXT = "‹?›";

export interface VariableLine {
  /** The path from the working directory. */
  readonly file: string;
  readonly line: number;
  /** Name of the function around it; empty at the top level. */
  readonly owner: string;
  readonly code: string;
}

export interface VariableChange {
  readonly time: Micros;
  /** The last record before it. */
  readonly record: RecordId;
  readonly node: string;
  readonly value: VariableValue;
  /** Index in {@link VariableLog.lines}. */
  readonly line?: number;
  /** Set if a client has just sent this value. */
  readonly isSent?: true;
  /** Set if the process was still starting. */
  readonly isInitial?: true;
}

export interface VariableLog {
  /** By path, such as `shards>2.#epoch`: the changes on all nodes, in the order of time. */
  readonly paths: Readonly<Record<string, readonly VariableChange[]>>;
  readonly lines: readonly VariableLine[];
  /** By node: the times at which its process ended, which end all its values. */
  readonly ends: Readonly<Record<string, readonly Micros[]>>;
  /** Number of the variables that changed, and for which there was no room. */
  readonly omitted: number;
  /** Set if the run had too many changes: the time at which the recording stopped. */
  readonly until?: Micros;
}

/** The change that gave a node's variable its value at a time; `undefined` if its current process has not had the variable. */
export function findChangeAt(
  { paths, ends }: Pick<VariableLog, "paths" | "ends">,
  { path, node, time }: { readonly path: string; readonly node: string; readonly time: Micros },
): VariableChange | undefined {
  const change = paths[path]?.findLast((one) => one.node === node && one.time <= time);
  const hasEnded = change !== undefined && ends[node]?.some((end) => change.time <= end && end <= time) === true;
  return hasEnded ? undefined : change;
}

/** As a table shows it. A variable that a node does not have is a dash. */
export function formatValue(value: VariableValue | undefined): string {
  if (value === undefined || value === null) return value === null ? "none" : "–";
  return value === "" ? '""' : String(value);
}

/** The nodes that lack the commonest value. If no value is the commonest, none stands out. */
export function listOddNodes(values: ReadonlyMap<string, VariableValue>): string[] {
  const groups = [...Map.groupBy(values.keys(), (node) => values.get(node)).values()];
  const [most = [], next = []] = groups.sort((a, b) => b.length - a.length);
  return most.length > next.length ? [...values.keys()].filter((node) => !most.includes(node)) : [];
}

export function isLabel(value: VariableValue | undefined): boolean {
  return typeof value === "string" && value.startsWith("‹");
}

/** True for a variable that holds a time or a random number. Nodes never agree on one, so it says nothing. */
export function isClock(changes: readonly VariableChange[]): boolean {
  return changes.some(({ value }) => typeof value === "number" && (!Number.isInteger(value) || Math.abs(value) > 1e11));
}

/** `…>k114.value` for `entries>k114.value`. */
export function shortenPath(path: string): string {
  return path.replace(/^.+(?=>[^>]*$)/, "…");
}

export function isSizePath(path: string): boolean {
  return /\.(#?size|length)$/.test(path);
}

/** The entry of `observe` that makes a variable a state; `undefined` if its path has a label in it. */
export function formatObserveEntry(path: string): string | undefined {
  if (path.includes("‹") || path.endsWith(".#size")) return undefined;
  const name = path.split(/[.>:]/).findLast((part) => /^#?[A-Za-z_]/.test(part) && !/^(size|length)$/.test(part));
  const variable = /^[\w.]+$/.test(path) ? path : JSON.stringify(path);
  return `observe: { ${name?.replace(/\W/g, "").replace(/^(process|clock)$/, "own-$1") ?? "value"}: { variable: ${variable} } }`;
}
