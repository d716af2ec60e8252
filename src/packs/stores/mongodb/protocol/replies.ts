// The meaning of a reply: its documents, its counts and its errors.
import type { CallAnswer } from "../../../../trace/calls/call.ts";
import { truncate } from "../../../../trace/decoder.ts";
import { asDocument, asList, isDocument, listBatch, parseDocument, toBytes, type Document } from "./bson.ts";
import type { Command } from "./command.ts";
import { formatValue, toRow, toText } from "./values.ts";
import { listChanges } from "./changes.ts";

const DOCUMENTS_MAX = 5;
/** The meaning of a reply's `n`, by its command. */
const VERBS: ReadonlyMap<string, string> = new Map([
  ["insert", "inserted"],
  ["delete", "deleted"],
  ["count", "counted"],
]);
export const AUTHENTICATION_FAILED = 18;
export const UNAUTHORIZED = 13;
const DUPLICATE_KEY = 11_000;
/** LockTimeout, NamespaceExists and WriteConflict. */
const CONFLICTS = [24, 48, 112];
/** MaxTimeMSExpired, WriteConcernTimeout, ExceededTimeLimit and TransactionExceededLifetimeLimitSeconds. */
const TIMEOUTS = [50, 64, 262, 290];
/** A member that shuts down, steps down, or is not the primary. */
const UNAVAILABLE = [91, 189, 10_107, 11_600, 11_602, 13_435, 13_436];
/** InternalError, UnsatisfiableWriteConcern, Interrupted and OutOfDiskSpace. */
const FAILURES = [AUTHENTICATION_FAILED, UNAUTHORIZED, 1, 100, 11_601, 14_031];

export interface ServerError {
  readonly code: number;
  /** Such as `WriteConflict`. */
  readonly name: string;
  readonly message: string;
  /** True if the write was made, but not confirmed by the members that its write concern demands. */
  readonly isUnconfirmed: boolean;
}

export function findError(reply: Document): ServerError | undefined {
  const own = reply["ok"] === 0 ? reply : asList(reply["writeErrors"])[0];
  const error = own ?? reply["writeConcernError"];
  if (!isDocument(error)) return undefined;
  const code = Number(toText(error["code"]));
  const name = code === DUPLICATE_KEY ? "DuplicateKey" : (toText(error["codeName"]) ?? `error ${code}`);
  const { errmsg } = error;
  return { code, name, message: typeof errmsg === "string" ? errmsg : "", isUnconfirmed: own === undefined };
}

/** Describes a reply that may lack its request: `1 matched, 1 modified`, `2 documents: { _id: 1 }, { _id: 2 }`. */
export function describeReply(reply: Document, verb = "ok"): { readonly kind: string; readonly text: string } {
  const error = findError(reply);
  if (error !== undefined) return { kind: error.name, text: `${error.name}: ${error.message}` };
  const found = readDocuments(reply);
  if (found !== undefined) {
    const { count, first } = found;
    const shown = first.map((one) => formatValue(one)).join(", ");
    return {
      kind: "documents",
      text: count === 0 ? "no document" : count === 1 ? shown : `${count} documents: ${shown}`,
    };
  }
  const { n, nModified, upserted, values } = reply;
  if (upserted !== undefined) return { kind: "ok", text: `${asList(upserted).length} upserted` };
  if (typeof n !== "number") return { kind: "ok", text: values === undefined ? "ok" : formatValue(values) };
  return { kind: "ok", text: typeof nModified === "number" ? `${n} matched, ${nModified} modified` : `${n} ${verb}` };
}

export function createAnswer(request: Command, reply: Document): CallAnswer {
  if (request.isHandshake && reply["ok"] === 1) return { request, text: "ok", outcome: "ok" };
  const { kind, text } = describeReply(reply, VERBS.get(request.name));
  const answer = { request, kind, text: truncate(text) };
  const count = countDocuments(request, reply);
  const error = findError(reply);
  if (reply["ok"] === 1) request.changes = listChanges(request, reply);
  if (error !== undefined) {
    // The server keeps the writes of a batch that precede an error, unless a transaction contains them.
    const isPartlyDone = (count ?? 0) > 0 && !request.isTentative;
    if (reply["writeConcernError"] !== undefined) request.fate = { type: "unknown" };
    else if (isPartlyDone) request.fate = { type: "committed", by: undefined };
    return { ...answer, ...classifyError(error), details: { code: error.code, message: error.message } };
  }
  const isCount = request.name === "count";
  const documents = isCount ? [{ n: `${count ?? 0}` }] : (readDocuments(reply)?.first.map(toRow) ?? []);
  const details = {
    ...(count !== undefined && { rowCount: isCount ? 1 : count }),
    ...(documents.length > 0 && { documents }),
  };
  const changesNothing = count === 0 && request.actions[0]?.mode !== "read";
  return { ...answer, outcome: changesNothing ? "rejected" : "ok", details };
}

function classifyError({ code, isUnconfirmed }: ServerError): Omit<CallAnswer, "request" | "text"> {
  if (code === DUPLICATE_KEY) return { outcome: "rejected", isConflict: true, conflict: "duplicate" };
  if (CONFLICTS.includes(code)) return { outcome: "rejected", isConflict: true };
  if (TIMEOUTS.includes(code)) return { outcome: "failed", isTimeout: true };
  if (UNAVAILABLE.includes(code)) return { outcome: "failed", isUnavailable: true };
  return isUnconfirmed || FAILURES.includes(code) ? { outcome: "failed" } : { outcome: "rejected", isError: true };
}

/** The number of documents that a command found or wrote. */
function countDocuments({ name }: Command, reply: Document): number | undefined {
  if (name === "bulkWrite")
    return ["nInserted", "nMatched", "nUpserted", "nDeleted"].reduce((sum, key) => sum + Number(toText(reply[key])), 0);
  const { n = asDocument(reply["lastErrorObject"])["n"] } = reply;
  return typeof n === "number" ? n : "cursor" in reply ? listBatch(reply).length : undefined;
}

function readDocuments(reply: Document): { readonly count: number; readonly first: Document[] } | undefined {
  const { cursor, lastErrorObject, value } = reply;
  if (lastErrorObject !== undefined) return isDocument(value) ? { count: 1, first: [value] } : { count: 0, first: [] };
  if (cursor === undefined) return undefined;
  const batch = listBatch(reply);
  try {
    return { count: batch.length, first: batch.slice(0, DOCUMENTS_MAX).map((one) => parseDocument(toBytes(one))) };
  } catch {
    // A mock of the server may send any bytes.
    return { count: batch.length, first: [] };
  }
}
