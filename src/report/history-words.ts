// The sentences about a checked history, which the console and the page share.
import type { Anomaly, CitedOperation, IsolationLevel } from "../history/anomaly.ts";
import type { HistoryResult } from "../history/check-history.ts";
import { isSteps, type Datum } from "../history/client-operation.ts";
import { hasResult, findModel } from "../history/models/list.ts";
import type { FileFormat } from "../history/files/events.ts";
import { clientOf, show } from "../history/phrases.ts";
import { formatSeconds } from "../text/units.ts";
import { formatCount, listWords, plural } from "../text/words.ts";

/** The result of `faultline check`. */
export interface CheckedHistory extends HistoryResult {
  readonly file: string;
  readonly format: FileFormat;
  /** For transactions. */
  readonly level?: IsolationLevel;
  /** Numbers of operations by their outcome. */
  readonly operations: { readonly ok: number; readonly fail: number; readonly info: number };
}

export function describeVerdict({ verdict, model, level, anomalies, reason = "" }: CheckedHistory): string {
  if (verdict === "inconclusive") return `Inconclusive: ${reason}`;
  if (verdict === "holds") return `The history ${findModel(model).promise}${level === undefined ? "" : ` ${level}`}`;
  return `The history violates ${level ?? `the model ${model}`}: ${listWords(anomalies.map(({ kind }) => kind))}`;
}

export function describeCounts({ operations: { ok, fail, info }, judged }: CheckedHistory): string {
  const outcomes = `${formatCount(ok)} ok, ${formatCount(fail)} failed, ${formatCount(info)} unknown`;
  return `${plural(ok + fail + info, "operation")} (${outcomes}), ${formatCount(judged)} checked`;
}

/** A step of a transaction: `append 1 to x`, `read y → [2]`. */
export function describeStep([f, key = null, value = null]: readonly Datum[], showsResult: boolean): string {
  const name = typeof key === "string" ? key : show(key);
  if (f === "r" || f === "read") return `read ${name}${showsResult ? ` → ${show(value)}` : ""}`;
  return `${f === "append" ? "append" : "write"} ${show(value)} to ${name}`;
}

/** The request and the result: `write 3`, `read x → 3`. */
export function describeOperation({ f, key, value, outcome }: CitedOperation): string {
  if (f === "txn" && isSteps(value)) return value.map((step) => describeStep(step, outcome === "ok")).join(", ");
  const onKey = key === undefined ? "" : ` of key ${key}`;
  if (hasResult(f) && outcome === "ok")
    return f === "acquire" && value === null ? `${f}${onKey}` : `${f}${onKey} → ${show(value)}`;
  return value === null && f !== "write" ? `${f}${onKey}` : `${f} ${show(value)}${onKey.replace(" of ", " on ")}`;
}

/** The client, and the node that it asked. */
export function describeCaller(operation: CitedOperation): string {
  return `${clientOf(operation)}${operation.node === undefined ? "" : ` at ${operation.node}`}`;
}

/** The line of an operation in its file, and its times, as far as they are known. */
export function describePlace({ line, start, end }: CitedOperation): string {
  const until = end === undefined ? "" : ` to ${formatSeconds(end)}`;
  const parts = [
    line === undefined ? "" : `line ${line}`,
    start === undefined ? "" : `${formatSeconds(start)}${until}`,
  ];
  return parts.filter((part) => part !== "").join(", ");
}

export function describeRuledOut({ rulesOut }: Anomaly): string | undefined {
  return rulesOut === undefined ? undefined : `This rules out ${listWords(rulesOut)}.`;
}

export function describeAllowed({ allowed = [], level }: CheckedHistory): string | undefined {
  if (allowed.length === 0) return undefined;
  return `It also has ${listWords(allowed.map(({ kind }) => kind))}, which ${String(level)} allows.`;
}

/** The option that changes an assumption on which the first anomaly may rest. */
export function suggestOption({ model, anomalies: [first] }: CheckedHistory): string | undefined {
  const hasRegisters = model === "register" || model === "rw-register" || model === "multi-register";
  if (hasRegisters && (first?.kind === "unexpected-value" || model === "multi-register") && first !== undefined)
    return "If the registers had a value before their first write, name it with --initial.";
  if (model === "counter" && first?.kind === "stale-read")
    return "If reads may be stale until the end, use --model eventual-counter.";
  return first?.kind === "negative-balance" ? "If balances may be negative, use --allow-negative." : undefined;
}
