// Finds the fault behind a record: the one that dropped or delayed a message, cut a link, or stopped a process.
import type { Micros, RecordId, TraceRecord } from "../../trace/record.ts";
import type { Trace } from "../../trace/trace.ts";
import { parseDuration } from "../../text/units.ts";
import {
  DELIVERED,
  DROPPED,
  dropReason,
  FAULT,
  faultOf,
  kindAt,
  linkedAt,
  nodeName,
  ownName,
  subjectName,
} from "./columns.ts";
import type { FaultInterval, WorldLog } from "./world-log.ts";

/** A message that took less time than this is never called late. */
const LATE_MIN_US: Micros = 5_000;
/** The setting that limits the delay of each message, for the kinds that have one. */
const DELAY_SETTINGS = new Map([
  ["delay", "by"],
  ["reorder", "by"],
  ["jitter", "upTo"],
]);
/** Kinds that end a process by a signal, which it may obey many records later. */
const STOPPING_KINDS = ["stop", "restart", "rolling-restart", "restart-loop", "leave"];

export class FaultEffects {
  readonly #trace: Trace;
  readonly #log: WorldLog;
  readonly #delays = new Map<RecordId, string>();

  constructor(trace: Trace, log: WorldLog) {
    this.#trace = trace;
    this.#log = log;
  }

  /** @returns the id of the fault; `""` if none caused the record, or if its message arrived in the usual time. */
  findFault(id: RecordId): string {
    const trace = this.#trace;
    const kind = kindAt(trace, id);
    if (kind === FAULT) return ownName(trace, id);
    if (kind === DELIVERED) return this.#delays.getOrInsertComputed(id, () => this.#findDelay(id));
    if (kind === DROPPED)
      return faultOf(trace, id) || (dropReason(trace, id) === "crashed" ? this.#findOutage(id) : "");
    const record = trace.record(id);
    if ((record.kind !== "state" && record.kind !== "point") || record.origin !== "world") return "";
    const { fault } = record.fields;
    if (typeof fault === "string" && fault !== "") return fault;
    if (ownName(trace, id) === "disk.error") return this.#findActive(id, (name) => name.startsWith("disk-"));
    const isEnd = record.kind === "state" && record.key === "process" && record.value === "down";
    // A process that fails by itself soon after its restart was not ended by that fault.
    const isOwn = isEnd && record.fields["reason"] !== "stop" && "code" in record.fields && record.fields["code"] !== 0;
    if (isOwn || record.fields["reason"] === "uncaught") return "";
    return this.#log.faultBehind(id) || (isEnd ? this.#findActive(id, (name) => STOPPING_KINDS.includes(name)) : "");
  }

  /** For the reset by which a machine answers for its ended process: the fault that still keeps that process down. */
  findRefusal(delivery: RecordId): string {
    const trace = this.#trace;
    if (ownName(trace, delivery) !== "tcp.reset") return "";
    const sent = linkedAt(trace, delivery);
    const fault = this.#log.faults.get(this.#findOutage(sent));
    return fault !== undefined && (fault.stop < 0 || fault.stop > sent) ? fault.id : "";
  }

  /** The fault that last stopped the node of a record. */
  #findOutage(id: RecordId): string {
    const trace = this.#trace;
    const events = this.#log.events.get(nodeName(trace, id)) ?? [];
    const end = events.findLast(({ index }) => index < id && subjectName(trace, index) === "down");
    return end === undefined ? "" : this.findFault(end.index);
  }

  #findActive(id: RecordId, isMeant: (kind: string) => boolean): string {
    const node = nodeName(this.#trace, id);
    const isActive = ({ kind, start, stop, nodes }: FaultInterval): boolean =>
      isMeant(kind) && nodes.has(node) && start < id && (stop < 0 || this.#trace.time(stop) >= this.#trace.time(id));
    return [...this.#log.faults.values()].findLast(isActive)?.id ?? "";
  }

  /** No record names the fault that delays a message. It is the one that can account for at least half of the time under way. */
  #findDelay(delivery: RecordId): string {
    const trace = this.#trace;
    const transit = trace.time(delivery) - trace.time(linkedAt(trace, delivery));
    if (transit < LATE_MIN_US) return "";
    const rated = [...this.#log.faults.values()].map((fault) => ({
      fault,
      share: this.#measureDelay(fault, delivery),
    }));
    const [longest] = rated.sort((a, b) => b.share - a.share);
    return longest !== undefined && 2 * longest.share >= transit ? longest.fault.id : "";
  }

  /** The longest time by which a fault can have delayed a message. */
  #measureDelay(fault: FaultInterval, delivery: RecordId): Micros {
    const trace = this.#trace;
    const { kind, start, stop, touch, spec, nodes } = fault;
    const sent = linkedAt(trace, delivery);
    if (touch < 0 || start > delivery || (stop >= 0 && stop < sent)) return 0;
    const to = nodeName(trace, delivery);
    const overlap = trace.time(stop < 0 ? delivery : Math.min(stop, delivery)) - trace.time(Math.max(start, sent));
    if (kind === "pause" || kind === "suspend" || kind === "slow") return nodes.has(to) ? overlap : 0;
    if (!isOnLink(fault, subjectName(trace, delivery), to)) return 0;
    if (kind === "hold" || kind === "bandwidth") return overlap;
    const limit = spec[DELAY_SETTINGS.get(kind) ?? ""];
    if (start > sent) return 0;
    return typeof limit === "number" ? limit : (parseDuration(String(limit)) ?? 0);
  }
}

/** The fault records that directly caused any of these. A connection's reset has no other link to its fault. */
export function listCausingFaults(records: readonly TraceRecord[], trace: Trace): RecordId[] {
  return records.map(({ cause }) => cause).filter((cause) => cause >= 0 && kindAt(trace, cause) === FAULT);
}

/** The groups of a fault on links are pairs of senders and receivers, or one group with all its links, or none for all links. */
function isOnLink({ groups, spec }: FaultInterval, from: string, to: string): boolean {
  const [only, second] = groups;
  if (second === undefined) return only === undefined || only.includes(from) || only.includes(to);
  // A fault at a call names the caller first, also if it holds the answer.
  const isBoth = spec["both"] === true || spec["links"] === undefined;
  const has = (sender: string, receiver: string): boolean =>
    groups.some((group, i) => i % 2 === 0 && group.includes(sender) && groups[i + 1]?.includes(receiver) === true);
  return has(from, to) || (isBoth && has(to, from));
}
