// The pieces from which checkers build their sentences.
import { isList, isRecord, type ClientOperation, type Datum } from "./client-operation.ts";

const ITEMS_MAX = 8;
const TEXT_MAX = 60;

/** A value as people read it: `3`, `"a"`, `nil`, `[1, 2]`. A long list shows its end, where the newest items are. */
export function show(value: Datum): string {
  if (value === null) return "nil";
  if (isList(value)) return `[${value.length > ITEMS_MAX ? "…, " : ""}${value.slice(-ITEMS_MAX).map(show).join(", ")}]`;
  if (isRecord(value)) {
    const fields = Object.entries(value).map(([name, field]) => `${name}: ${show(field)}`);
    return `{${fields.slice(0, 2 * ITEMS_MAX).join(", ")}${fields.length > 2 * ITEMS_MAX ? ", …" : ""}}`;
  }
  if (typeof value !== "string") return String(value);
  return JSON.stringify(value.length > TEXT_MAX ? `${value.slice(0, TEXT_MAX)}…` : value);
}

/** `1`, `1 and 2`, `1, 2, 3, 4, 5 and 7 more`. */
export function showSome(values: readonly Datum[]): string {
  const shown = values.slice(0, 5).map(show);
  const last = values.length > shown.length ? `${values.length - shown.length} more` : shown.pop();
  return shown.length === 0 ? (last ?? "") : `${shown.join(", ")} and ${last ?? ""}`;
}

/** The client of an operation. Jepsen's clients are numbers, which need a noun. */
export function clientOf({ process }: ClientOperation): string {
  return /^\d+$/.test(process) ? `process ${process}` : process;
}

/** The start of a sentence about a result: `n3 returned`, or `process 2 received` if the node is unknown. */
export function returned(operation: ClientOperation): string {
  return operation.node === undefined ? `${clientOf(operation)} received` : `${operation.node} returned`;
}

/** ` at n3`, or nothing if the node is unknown. */
export function atNode({ node }: ClientOperation): string {
  return node === undefined ? "" : ` at ${node}`;
}

/** The note of a write. */
export function outcomeNote({ outcome }: ClientOperation): string {
  return { ok: "acknowledged", fail: "failed", info: "outcome unknown" }[outcome];
}

/** `48 acknowledged writes to n1 are lost`. @param nodes  The node of each write, as far as it is known. */
export function describeLostWrites(count: number, nodes: readonly (string | undefined)[]): string {
  const names = [...new Set(nodes)];
  const where = names.length > 2 || names.includes(undefined) ? "" : ` to ${names.join(" and ")}`;
  return `${String(count).replace(/\B(?=(\d{3})+$)/g, ",")} acknowledged writes${where} are lost`;
}
