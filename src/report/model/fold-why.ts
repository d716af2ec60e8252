import type { Fields } from "../../data/plain.ts";
import type { RecordId, TraceRecord, DeliveredRecord, SentRecord } from "../../trace/record.ts";
import { decodeRecord, decodeMessage, type DecodedMessage, type Decoder } from "../../trace/decoder.ts";
import type { Trace } from "../../trace/trace.ts";
import { formatSeconds } from "../../text/units.ts";
import type { Violation } from "../../results/verdict.ts";
import { whySlice } from "../../results/why/slice.ts";
import type { WhyRecord, WhyRole } from "../../results/why/why-slice.ts";
import { splitEnvelope } from "./envelope.ts";
import type { Why, WhyStep } from "./told-model.ts";
import { shorten } from "../../text/words.ts";

/** Steps a reader takes in at once; the others are behind one line. */
const SHOWN_MAX = 12;
const TEXT_MAX = 160;
const ROLE_ORDER: Readonly<Record<WhyRole, number>> = { decisive: 0, missing: 1, fault: 2, cause: 3 };

/** Why a rule was broken, as steps in the order of the run. */
export function foldWhy(
  trace: Trace,
  violation: Violation,
  { decoders, needed = [] }: { readonly decoders: readonly Decoder[]; readonly needed?: readonly string[] },
): Why {
  const slice = whySlice(trace, violation, needed);
  const shown = new Set(weightiest(slice.records, violation.record).map(({ index }) => index));
  const places = new Map(slice.records.map(({ index }, place) => [index, place]));
  const steps = slice.records.map(({ index, because, explains }): WhyStep => {
    const record = trace.record(index);
    return {
      record: index,
      time: record.time,
      kind: record.kind,
      ...placeOf(record),
      text: shorten(textOf(trace, record, decoders), TEXT_MAX),
      because,
      explains: places.get(explains) ?? -1,
      isShown: shown.has(index),
      isLast: index === violation.record,
    };
  });
  return { steps, left: slice.left };
}

/** The violating record, what decided, what was missing, the faults, then the causes nearest to the violation. */
function weightiest(records: readonly WhyRecord[], violating: number): readonly WhyRecord[] {
  const weight = ({ index, role }: WhyRecord): number => (index === violating ? -1 : ROLE_ORDER[role]);
  return [...records].sort((a, b) => weight(a) - weight(b) || b.index - a.index).slice(0, SHOWN_MAX);
}

/** A record in words: where, with whom, and what. */
export function recordWords(
  trace: Trace,
  id: RecordId,
  decoders: readonly Decoder[],
): Pick<WhyStep, "node" | "other" | "text"> {
  const record = trace.record(id);
  return { ...placeOf(record), text: shorten(textOf(trace, record, decoders), TEXT_MAX) };
}

function placeOf(record: TraceRecord): Pick<WhyStep, "node" | "other"> {
  switch (record.kind) {
    case "sent":
      return { node: record.node, other: record.to };
    case "delivered":
    case "dropped":
    case "duplicated":
      return { node: record.node, other: record.from };
    default:
      return { node: record.node, other: "" };
  }
}

function textOf(trace: Trace, record: TraceRecord, decoders: readonly Decoder[]): string {
  switch (record.kind) {
    case "sent":
      return `sends ${messageText(record, decoders)}`;
    case "delivered":
      return `receives ${messageText(record, decoders, formatSeconds(record.time - trace.time(record.sent)))}`;
    case "dropped":
      return lostText(decodeRecord(decoders, trace, record), record);
    case "duplicated":
      return `is sent a duplicate of ${record.type}`;
    case "state":
      return `${record.key} ${record.value.replaceAll("_", " ")}${fieldsText(record.fields)}`;
    case "point":
      return `${record.name}${fieldsText(record.fields)}`;
    case "invoke":
      return `calls ${record.name} ${record.key}${valueText(record.value)}`;
    case "complete":
      return `its call ends: ${record.outcome}${valueText(record.value)}`;
    case "fault":
      return faultText(record.fault, record.phase, record.fields);
    case "timer":
      return `timer ${record.name} fires`;
  }
}

/** Describes a message: a request in its own protocol, or a type with fields. */
function messageText(
  { type, message }: SentRecord | DeliveredRecord,
  decoders: readonly Decoder[],
  after = "",
): string {
  const delay = after === "" ? "" : ` after ${after}`;
  const decoded = decodeMessage(decoders, type, message);
  return decoded === undefined
    ? `${type}${delay}${fieldsText(splitEnvelope(message).payload)}`
    : `${decoded.text}${delay}`;
}

function lostText(
  decoded: DecodedMessage | undefined,
  { type, from }: { readonly type: string; readonly from: string },
): string {
  return decoded?.kind === "connect" ? `cannot be reached by ${from}` : `never receives ${decoded?.text ?? type}`;
}

function faultText(fault: string, phase: string, fields: Fields): string {
  const kind = typeof fields["kind"] === "string" ? ` (${fields["kind"]})` : "";
  return `${fault}${kind} ${phase === "start" ? "starts" : phase === "stop" ? "ends" : "takes effect"}`;
}

function valueText(value: unknown): string {
  return value === null ? "" : ` ${JSON.stringify(value)}`;
}

/** Fields as ` key=value`, except the empty ones. A nested value is JSON. */
export function fieldsText(fields: Readonly<Record<string, unknown>>): string {
  return Object.entries(fields)
    .filter(([key, value]) => key !== "type" && value !== "" && value !== null)
    .map(([key, value]) => ` ${key}=${typeof value === "string" ? value : JSON.stringify(value)}`)
    .join("");
}
