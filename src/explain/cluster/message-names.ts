// The name of a message in a step. The bytes of a connection are named by the call or message that they belong to.
import { findRunCatalog } from "../../catalog/catalog.ts";
import { decodeRecords } from "../../catalog/find-secrets.ts";
import type { Call } from "../../trace/calls/call.ts";
import { findMessageShape } from "../../trace/calls/shape.ts";
import { CallTracker } from "../../trace/calls/tracker.ts";
import { decodeRecord, truncate, truncateWords } from "../../trace/decoder.ts";
import { replayTrace } from "../../trace/listeners.ts";
import type { DeliveredRecord, RecordId, SentRecord, TraceRecord } from "../../trace/record.ts";
import { maskSecrets } from "../../text/secrets/masks.ts";
import { describeCall } from "../step-text.ts";
import type { ClusterRun } from "./cluster-run.ts";

type MessageRecord = Extract<TraceRecord, { readonly type: string }>;

const NAME_MAX = 36;
/** A decoded message shows its ids only in its body. */
const MESSAGE_MAX = 72;
const CONTENT_MAX = 110;
/** Records before a segment in which those that have overtaken it are sought. */
const OVERTAKING_MAX = 20_000;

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
  const segment = segmentsByRun.getOrInsertComputed(run, findSegments).get(sent.id);
  if (segment !== undefined) {
    const call = quote(describeCall(segment.call, { isBare: false }, "brief"));
    return segment.isAnswer ? `the answer to ${call}` : call;
  }
  const isUnknown = decoded === undefined || decoded.kind === "data";
  const line = isUnknown && /^[ -~\s]+$/.test(data) ? data.trim().split(/\r?\n/)[0] : undefined;
  const content = line ?? decoded?.text;
  return content === undefined ? "a message" : quote(content);
}

/**
 * A message with its body, as far as that is text: `accept {ballot: 7, value: "a"}`, or `POST /sync [["k1", 5]]`.
 *
 * @param token  Chooses among the lines of a segment. Without it, several are only named.
 */
export function quoteContent(record: MessageRecord, run: ClusterRun, token = ""): string {
  const sent = record.kind === "sent" ? record : (run.trace.record(record.sent) as SentRecord);
  const { type: _, ...fields } = sent.message;
  const { data } = fields;
  const show = (text: string): string =>
    truncate(
      maskSecrets(text)
        .replace(/"(\w+)":/g, "$1: ")
        .replace(/,(?=\w+: |\{)/g, ", "),
      CONTENT_MAX,
    );
  if (typeof data !== "string" || !sent.type.includes(".")) return show(`${sent.type} ${JSON.stringify(fields)}`);
  const whole = data + (record.kind === "delivered" ? readOvertaking(record, run) : "");
  const [, head = "", body = whole] =
    /^(?:HTTP\/\S+ )?(\w+(?: \/\S*)?)[^\r]*\r\n(?:[^\r]+: [^\r]*\r\n)+\r\n(.*)$/s.exec(whole) ?? [];
  // A chunked body has the sizes of its chunks on lines of their own.
  const lines = body
    .replace(/^[\da-f]+\r\n(.*)\r\n0\r\n\r\n$/s, "$1")
    .split(/\r?\n/)
    .filter((line) => line !== "");
  const line =
    token === "" && lines.length > 1 ? undefined : (lines.findLast((one) => one.includes(token)) ?? lines.at(-1) ?? "");
  if (line === undefined && lines.every((one) => one.startsWith("{")))
    return `${lines.length} messages (${show([...new Set(lines.map(findMessageShape))].join(", "))})`;
  const isReadable = line !== undefined && /^[ -~]*$/.test(line) && (head !== "" || /^[[{]/.test(line));
  return isReadable
    ? `${/^\d/.test(head) ? "the answer " : ""}${show(`${head} ${line}`.trim())}`
    : nameMessage(record, run);
}

/** The data of later segments that arrived before this one. TCP hands them to the program together with it. */
function readOvertaking({ id, node, from, message }: DeliveredRecord, { trace }: ClusterRun): string {
  const segments = new Map<number, string>();
  for (let earlier = Math.max(0, id - OVERTAKING_MAX); earlier < id; earlier++) {
    const other = trace.record(earlier);
    if (other.kind !== "delivered" || other.node !== node || other.from !== from) continue;
    const { sport, dport, seq, data } = other.message;
    const isLater = sport === message["sport"] && dport === message["dport"] && Number(seq) > Number(message["seq"]);
    if (isLater && typeof data === "string") segments.set(Number(seq), data);
  }
  return [...segments]
    .sort(([a], [b]) => a - b)
    .map(([, data]) => data)
    .join("");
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
  return segments;
}
