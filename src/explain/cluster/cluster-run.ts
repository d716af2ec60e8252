// The records of a run, sorted into what an explanation of a cluster asks for: its members, their states, disks and messages.
import { findRunCatalog } from "../../catalog/catalog.ts";
import { Topology } from "../../topology/topology.ts";
import type { AccountStep, MessageMark, Moment, Period } from "../../results/cluster-explanation.ts";
import { Column, Kind, KIND_MASK } from "../../trace/column.ts";
import { isCleanExit, isProcessRecord } from "../../trace/process-ends.ts";
import type {
  CompleteRecord,
  DeliveredRecord,
  DroppedRecord,
  FaultRecord,
  Micros,
  PointRecord,
  RecordId,
  SentRecord,
  StateRecord,
} from "../../trace/record.ts";
import { AUDITOR, listNeededFaults } from "../../results/findings.ts";
import type { RunResult } from "../../results/result.ts";
import type { Trace } from "../../trace/trace.ts";
import { FaultEffects } from "../../results/why/fault-effects.ts";
import { lastUpTo } from "../../results/why/slice.ts";
import { WorldLog } from "../../results/why/world-log.ts";
import { buildRequestLog, type RequestLog } from "../request-log.ts";

/** A message between two members, with the end of its first copy that has one. */
export interface Transfer {
  readonly sent: SentRecord;
  end?: DeliveredRecord | DroppedRecord;
}

/** A search for messages reads no more records than this, so that a long run is explained quickly. */
const SCAN_MAX = 400_000;
const COMPLAINT = /error|exception|fatal|panic|fail|corrupt|empty|missing|invalid|not? .*found/i;
/** The level of a line that is no error, whatever its words. */
const ROUTINE = /\b(?:INFO|DEBUG|TRACE)\b|\blevel"?[=:] ?"?(?:info|debug|trace)\b/;

export class ClusterRun {
  readonly result: RunResult;
  readonly trace: Trace;
  readonly topology: Topology;
  /** The nodes that are no clients, in the order of the scenario. */
  readonly members: readonly string[];
  readonly end: Moment;
  /** The ids of the faults without which the failure vanished. No other fault is told as a cause. */
  readonly needed: readonly string[];
  readonly faults: FaultRecord[] = [];
  /** The records of cut and restored links. */
  readonly links: StateRecord[] = [];
  /** By the record of their invocation. */
  readonly completions = new Map<RecordId, CompleteRecord>();
  /** The points at which a node threw away data of its own, as the packs name them. */
  readonly discards: PointRecord[] = [];
  /** The points at which a fault changed a file behind the program's back. */
  readonly damages: PointRecord[] = [];
  readonly diskErrors: PointRecord[] = [];
  readonly renames: PointRecord[] = [];
  /** The points at which a client reports an error with a node outside of an operation, as when it cannot connect. */
  readonly failedOpenings: PointRecord[] = [];
  readonly #states = new Map<string, StateRecord[]>();
  readonly #disks = new Map<string, PointRecord[]>();
  readonly #writes = new Map<string, PointRecord[]>();
  readonly #printed = new Map<string, PointRecord[]>();
  readonly #discardWords: ReadonlyMap<string, string>;
  #effects: FaultEffects | undefined;
  #log: RequestLog | undefined;

  constructor(result: RunResult, trace: Trace) {
    this.result = result;
    this.trace = trace;
    this.topology = new Topology(result.nodes);
    this.members = this.topology.members;
    this.end = { time: result.endTime, record: trace.count };
    this.needed = listNeededFaults(result);
    this.#discardWords = new Map(
      findRunCatalog(result).packs.flatMap(({ page }) => Object.entries(page?.discards ?? {})),
    );
    for (let id = 0; id < trace.count; id++) {
      const kind = trace.cell(id, Column.head) & KIND_MASK;
      if (kind === Kind.sent) this.#noteMessage(id);
      else if (kind >= Kind.state && kind !== Kind.timer) this.#note(id);
    }
  }

  #noteMessage(id: RecordId): void {
    const from = this.#readName(id, Column.node);
    this.topology.addMessage({ from, to: this.#readName(id, Column.subject), type: this.#readName(id, Column.name) });
  }

  #readName(id: RecordId, column: number): string {
    return this.trace.strings[this.trace.cell(id, column)] as string;
  }

  #note(id: RecordId): void {
    const record = this.trace.record(id);
    if (record.kind === "fault") this.faults.push(record);
    else if (record.kind === "complete") this.completions.set(record.invoke, record);
    else if (record.kind === "state") {
      if (record.origin === "world" && record.key.startsWith("link>")) this.links.push(record);
      else this.#states.getOrInsertComputed(record.node, () => []).push(record);
    } else if (record.kind === "point") {
      const { name, node } = record;
      if (name === "disk.sync" || name === "disk.lost") this.#disks.getOrInsertComputed(node, () => []).push(record);
      else if (name === "disk.damage" || name === "disk.rot") this.damages.push(record);
      else if (name === "disk.error") this.diskErrors.push(record);
      else if (name === "disk.rename") this.renames.push(record);
      else if (name === "disk.write") this.#writes.getOrInsertComputed(node, () => []).push(record);
      else if (name === "stdout" || name === "stderr") this.#printed.getOrInsertComputed(node, () => []).push(record);
      else if (!this.members.includes(node) && typeof record.fields["error"] === "string" && "node" in record.fields)
        this.failedOpenings.push(record);
      else if (this.#discardWords.has(name)) this.discards.push(record);
    }
  }

  get log(): RequestLog {
    return (this.#log ??= buildRequestLog(this));
  }

  /** The states of a node's program and of its process. */
  statesOf(node: string): readonly StateRecord[] {
    return this.#states.get(node) ?? [];
  }

  /** Its syncs, and the losses of its disk. */
  diskOf(node: string): readonly PointRecord[] {
    return this.#disks.get(node) ?? [];
  }

  writesOf(node: string): readonly PointRecord[] {
    return this.#writes.get(node) ?? [];
  }

  /** False for a node whose files are not on the simulated disk, or that has none. */
  hasDisk(node: string): boolean {
    return this.diskOf(node).length > 0 || this.writesOf(node).length > 0;
  }

  hasSynced(node: string, { from, to }: Period): boolean {
    return this.diskOf(node).some(({ name, id }) => name === "disk.sync" && id > from.record && id < to.record);
  }

  isAuditor(node: string): boolean {
    return node === AUDITOR && !this.members.includes(node);
  }

  /** False for a spare that never started, and for a node that did its work and exited, as a set-up or a migration does. */
  isLasting(node: string): boolean {
    const ends = this.listEnds(node);
    const last = this.statesOf(node).findLast(isProcessRecord);
    return this.hasRun(node) && last !== undefined && !(isCleanExit(last) && ends.length === 1);
  }

  /** False for a member that had no process before that moment, such as a spare. */
  hasRun(node: string, until: Moment = this.end): boolean {
    const isUp = (state: StateRecord): boolean => isProcessRecord(state) && state.value === "up";
    return this.statesOf(node).some((state) => isUp(state) && state.id <= until.record);
  }

  printedBy(node: string): readonly PointRecord[] {
    return this.#printed.get(node) ?? [];
  }

  describeDiscard({ name }: PointRecord): string {
    return this.#discardWords.get(name) ?? name;
  }

  /** True for a node that runs a Node.js file of the project. */
  isOwnCode(node: string): boolean {
    return Object.hasOwn(this.result.files ?? {}, this.result.nodes.find(({ id }) => id === node)?.program ?? "");
  }

  /** The place of a time among the records: after all those that are not later. */
  findMoment(time: Micros): Moment {
    return { time, record: lastUpTo(this.trace, time) };
  }

  /** The record that cut a link, if that is cut at a moment. */
  findCut(from: string, to: string, at: Moment): StateRecord | undefined {
    const key = `link>${to}`;
    const last = this.links.findLast((link) => link.id <= at.record && link.node === from && link.key === key);
    return last?.value === "cut" ? last : undefined;
  }

  /** The ends of a node's processes, for any reason. */
  listEnds(node: string): StateRecord[] {
    return this.statesOf(node).filter((state) => isProcessRecord(state) && state.value === "down");
  }

  /** The id of the fault that caused a record, or that delayed its message; `""` for none. */
  findFault(record: RecordId): string {
    this.#effects ??= new FaultEffects(this.trace, new WorldLog(this.trace, this.trace.count - 1));
    return this.#effects.findFault(record);
  }

  /** True if a needed fault caused a record. */
  isCause(record: RecordId): boolean {
    return this.needed.includes(this.findFault(record));
  }

  /** True if a fault caused a record, and the failure also comes without that fault. */
  isRuledOut(record: RecordId): boolean {
    const fault = this.findFault(record);
    return this.result.faults.some(({ id, isNeeded }) => id === fault && isNeeded === false);
  }

  /** The end of a fault, or of the run if it has none. */
  findEnd(fault: string): Moment {
    const stop = this.faults.findLast((record) => record.fault === fault && record.phase === "stop");
    return stop === undefined ? this.end : momentOf(stop);
  }

  /** @returns a test for the paths whose names occur in the errors that a node printed between two records. */
  createBlameTest(node: string, { from, to }: { from: RecordId; to: RecordId }): (path: string) => boolean {
    const lines = this.printedBy(node).flatMap(({ id, fields }) =>
      id > from && id < to ? String(fields["text"]) : [],
    );
    const words = new Set(
      lines
        .filter((line) => COMPLAINT.test(line) && !ROUTINE.test(line))
        .join(" ")
        .split(/[^\w.-]+|\.(?!\w)/),
    );
    return (path) => {
      const name = path.replace(/^.*\//, "");
      // A program may speak of its "snapshot" where the file is "snapshot.1a".
      return /[a-z]/i.test(name) && (words.has(name) || words.has(name.replace(/[-.][\da-f]+$/, "")));
    };
  }

  /** The messages that members sent to each other between two records, apart from those that only maintain a connection. */
  listTransfers(first: RecordId, last: RecordId): Transfer[] {
    const { trace } = this;
    const members = new Set(this.members);
    const transfers = new Map<RecordId, Transfer>();
    const stop = Math.min(trace.count, first + SCAN_MAX);
    let open = 0;
    for (let id = Math.max(0, first); id < stop && (id <= last || open > 0); id++) {
      const kind = trace.cell(id, Column.head) & KIND_MASK;
      if (kind === Kind.sent && id <= last) {
        const sent = trace.record(id) as SentRecord;
        const matters = carriesData(sent) || sent.type === "tcp.connect";
        if (!matters || sent.node === sent.to || !members.has(sent.node) || !members.has(sent.to)) continue;
        transfers.set(id, { sent });
        open++;
      } else if (kind === Kind.delivered || kind === Kind.dropped) {
        const transfer = transfers.get(trace.cell(id, Column.link));
        if (transfer === undefined || transfer.end !== undefined) continue;
        transfer.end = trace.record(id) as DeliveredRecord | DroppedRecord;
        open--;
      }
    }
    return [...transfers.values()];
  }

  /** True if a segment arrived on a connection that its receiver had closed, so that no program read it. */
  isRefused({ id, from, message }: DeliveredRecord): boolean {
    const next = id + 1 < this.trace.count ? this.trace.record(id + 1) : undefined;
    if (next?.kind !== "sent" || next.type !== "tcp.reset" || next.cause !== id) return false;
    return next.to === from && next.message["dport"] === message["sport"];
  }

  /** True if {@link listTransfers} reads all records between these. */
  canScan(first: RecordId, last: RecordId): boolean {
    return last - first < SCAN_MAX;
  }
}

/** False for the segments that open, acknowledge, probe and close a connection. */
export function carriesData({ type, message }: Pick<SentRecord, "type" | "message">): boolean {
  if (type === "tcp.data" || type === "tcp.end") return (message["data"] ?? "") !== "";
  return !type.startsWith("tcp.") && type !== "udp.unreachable";
}

export function momentOf({ time, id }: { readonly time: number; readonly id: RecordId }): Moment {
  return { time, record: id };
}

/** A step whose only mark is one event on a node. */
export function createEventStep(
  node: string,
  at: Moment,
  { text, label }: Record<"text" | "label", string>,
): AccountStep {
  return { ...at, text, marks: [{ type: "event", node, at, text: label }] };
}

export function markTransfer({ sent, end }: Transfer, text: string): MessageMark {
  const period = { from: momentOf(sent), to: momentOf(end ?? sent) };
  const fate = end?.kind === "dropped" ? "dropped" : "delivered";
  return { type: "message", sender: sent.node, node: sent.to, ...period, fate, text };
}
