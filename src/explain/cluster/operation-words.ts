// The words for an operation: a label for the picture, and a clause whose subject is the node that served it.
import type { CitedOperation } from "../../history/anomaly.ts";
import { isList, isRecord, type ClientOperation, type Datum } from "../../history/client-operation.ts";
import { findRole } from "../../history/models/list.ts";
import { show } from "../../history/phrases.ts";
import { shorten } from "../../text/words.ts";

const VALUE_MAX = 24;

export function isReadOperation({ f }: Pick<ClientOperation, "f">): boolean {
  return findRole(f) === "read" || findRole(f) === "take";
}

/** The one value that an operation puts into the store, if it has one. */
export function findWrittenValue({ f, value }: Pick<ClientOperation, "f" | "value">): Datum | undefined {
  const role = findRole(f);
  if (role === "pair-write") return isList(value) ? value[1] : value;
  return role === "write" ? value : undefined;
}

export function showBriefly(value: Datum): string {
  return shorten(show(value), VALUE_MAX);
}

/** A key that is a number needs a noun, or it reads as a value. */
function nameKey(key: string, f: string): string {
  return /^\d+$/.test(key) ? `${f === "send" || f === "poll" ? "topic" : "key"} ${key}` : shorten(key, VALUE_MAX);
}

/** `write 20`, `read 17`, `read: lacks 153`. */
export function labelOperation(operation: CitedOperation): string {
  const { f, value, note, outcome, process: client } = operation;
  if (f === "txn") return /^T\d+$/.test(note) ? note : `transaction of ${client}`;
  if (f === "acquire") return value === null ? `lock to ${client}` : `token ${showBriefly(value)} to ${client}`;
  if (f === "release" || f === "renew") return `${client} ${f}s`;
  if (f === "generate") return `id ${showBriefly(value)}`;
  if (isReadOperation(operation)) {
    if (outcome !== "ok") return f;
    const isLong = (isList(value) || isRecord(value)) && /^(has|lacks|adds up|account) /.test(note);
    if (isLong) return `${f}: ${shorten(note, 2 * VALUE_MAX)}`;
    return f === "dequeue" && value === null ? "queue empty" : `${f} ${showBriefly(value)}`;
  }
  if (f === "cas" && isList(value)) return `cas ${value.map(showBriefly).join(" → ")}`;
  if (f === "transfer" && isRecord(value)) return `transfer ${showBriefly(value["amount"] ?? null)}`;
  return value === null && f !== "write" ? f : `${f} ${showBriefly(value)}`;
}

/** `the write of 20 to k3`. */
export function nameChange({ f, key, value, note, process: client }: CitedOperation): string {
  const onKey = (preposition: string): string => (key === undefined ? "" : ` ${preposition} ${nameKey(key, f)}`);
  if (f === "txn") return /^T\d+$/.test(note) ? `${client}'s transaction ${note}` : `a transaction of ${client}`;
  if (f === "cas" && isList(value))
    return `the compare-and-set${onKey("of")} from ${value.map(showBriefly).join(" to ")}`;
  if (f === "transfer" && isRecord(value)) {
    const [amount, from, to] = ["amount", "from", "to"].map((name) => showBriefly(value[name] ?? null));
    return `a transfer of ${String(amount)} from account ${String(from)} to ${String(to)}`;
  }
  if (f === "acquire" || f === "release") return `${client}'s ${f} of the lock`;
  if (f === "renew") return `${client}'s renewal of the lock`;
  if (value === null && f !== "write") return `the ${f}${onKey("of")}`;
  return `the ${f === "remove" ? "removal" : f} of ${showBriefly(value)}${onKey(f === "remove" ? "from" : "to")}`;
}

/** The rest of a sentence that begins with the node: `acknowledges the write of 20 to k3`. */
export function describeService(operation: CitedOperation, { hasArrived }: { readonly hasArrived: boolean }): string {
  const { f, key, value, note, outcome, process: client } = operation;
  if (outcome !== "ok") {
    const end = outcome === "fail" ? "(which fails)" : "(which gets no acknowledgement)";
    return `${hasArrived ? "receives" : "is sent"} ${isReadOperation(operation) ? `a ${f}` : nameChange(operation)} ${end}`;
  }
  if (f === "acquire")
    return `grants the lock to ${client}${value === null ? "" : ` with the token ${showBriefly(value)}`}`;
  if (f === "generate") return `gives ${client} the id ${showBriefly(value)}`;
  if (f === "txn") return `commits ${nameChange(operation)}${/^T\d+$/.test(note) ? "" : ` (${note})`}`;
  if (!isReadOperation(operation)) return `acknowledges ${nameChange(operation)}`;
  if (f === "dequeue") return value === null ? "reports an empty queue" : `delivers ${showBriefly(value)}`;
  if (f === "drain") return "delivers the rest of the queue";
  if (note.startsWith("adds up to ")) return `returns balances that ${note.replace("adds", "add")}`;
  if (isList(value) && /^(has|lacks) /.test(note)) return `returns ${f === "read" ? "a set" : `a ${f}`} that ${note}`;
  return `returns ${shorten(show(value), 3 * VALUE_MAX)}${key === undefined ? "" : ` for ${nameKey(key, f)}`}`;
}

/** What a node does when an operation succeeds: `serves the read`. */
export function nameAnswer(operation: CitedOperation): string {
  const { f } = operation;
  if (f === "acquire") return "grants the lock";
  if (f === "generate") return "returns the id";
  return isReadOperation(operation)
    ? `serves the ${f}`
    : `acknowledges the ${f === "txn" ? "transaction" : f === "remove" ? "removal" : f}`;
}
