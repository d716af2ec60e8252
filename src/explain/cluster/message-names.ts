// The name of a message in a step. The bytes of a connection are named by the call or message that they belong to.
import { findRunCatalog } from "../../catalog/catalog.ts";
import { decodeRecords } from "../../catalog/find-secrets.ts";
import type { Call } from "../../trace/calls/call.ts";
import { CallTracker } from "../../trace/calls/tracker.ts";
import { decodeRecord, truncate, truncateWords } from "../../trace/decoder.ts";
import { replayTrace } from "../../trace/listeners.ts";
import type { RecordId, SentRecord, TraceRecord } from "../../trace/record.ts";
import { maskSecrets } from "../../text/secrets/masks.ts";
import { describeCall } from "../step-text.ts";
import type { ClusterRun } from "./cluster-run.ts";

type MessageRecord = Extract<TraceRecord, { readonly type: string }>;

const NAME_MAX = 36;
/** A decoded message shows its ids only in its body. */
const MESSAGE_MAX = 72;

/** The call of each segment, by the record of its sending. */
type Segments = ReadonlyMap<RecordId, { readonly call: Call; readonly isAnswer: boolean }>;

const segmentsByRun = new WeakMap<ClusterRun, Segments>();

/** For any message: its call, the first line of its text, or its type. */
export function nameMessage(record: MessageRecord, run: ClusterRun): string {
  const sent = record.kind === "sent" ? record : (run.trace.record(record.sent) as SentRecord);
  const { data } = sent.message;
  if (typeof data !== "string" || !sent.type.includes(".")) return quote(sent.type);
  const { decoders } = findRunCatalog(run.result);
  const decoded = decodeRecord(decoders, decodeRecords(run), decodeRecords(run).record(sent.id));
  if (decoded?.stream !== undefined) return quoteMessage(decoded.text);
  const segment = findSegments(run).get(sent.id);
  if (segment !== undefined) {
    const call = quote(describeCall(segment.call, { isBare: false }, "brief"));
    return segment.isAnswer ? `the answer to ${call}` : call;
  }
  const isUnknown = decoded === undefined || decoded.kind === "data";
  const line = isUnknown && /^[ -~\s]+$/.test(data) ? data.trim().split(/\r?\n/)[0] : undefined;
  const content = line ?? decoded?.text;
  return content === undefined ? "a message" : quote(content);
}

/** As {@link nameMessage} for the data of a connection. Any other message has a type that says what it is. */
export function nameCarried(record: MessageRecord, run: ClusterRun): string {
  return record.type === "tcp.data" ? nameMessage(record, run) : record.type;
}

/** A decoded message with its body. That has quotes of its own, so it gets none. */
export function quoteMessage(text: string): string {
  const shown = truncate(maskSecrets(text), MESSAGE_MAX);
  return shown.includes('"') ? shown : `"${shown}"`;
}

function quote(text: string): string {
  return `"${truncateWords(maskSecrets(text), NAME_MAX)}"`;
}

function findSegments(run: ClusterRun): Segments {
  const known = segmentsByRun.get(run);
  if (known !== undefined) return known;
  const segments = new Map<RecordId, { call: Call; isAnswer: boolean }>();
  const tracker = new CallTracker(findRunCatalog(run.result).decoders);
  tracker.listen((call, phase) => {
    const isAnswer = phase === "answered" || phase === "returned";
    if (!isAnswer && phase !== "sent" && phase !== "received") return;
    const id = call[phase]?.record ?? -1;
    const record = id < 0 ? undefined : run.trace.record(id);
    // The first call of a segment names it.
    const sent = record?.kind === "delivered" ? record.sent : id;
    if (!segments.has(sent)) segments.set(sent, { call, isAnswer });
  });
  replayTrace(run.trace, [tracker]);
  segmentsByRun.set(run, segments);
  return segments;
}
