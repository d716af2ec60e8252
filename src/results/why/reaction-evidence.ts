// Leads from the reaction of a component back to its fault.
//
// An example. A breaker opens, and the cause of that record is only a timer. The breaker's pack knows that this timer waited for the
// answer to one call. It asks here what became of the messages between those two nodes in that time, and gets the dropped request and
// the fault that dropped it. A fault that was merely active at the time is never named.
import type { PointRecord, RecordId, StateRecord, TraceRecord } from "../../trace/record.ts";
import type { Trace } from "../../trace/trace.ts";
import { findTrigger } from "./causal-chain.ts";
import {
  causeAt,
  DELIVERED,
  DROPPED,
  familyAt,
  FAULT,
  kindAt,
  linkedAt,
  nodeName,
  ownName,
  POINT,
  SENT,
  STATE,
  subjectName,
} from "./columns.ts";
import { FaultEffects } from "./fault-effects.ts";
import { WorldLog } from "./world-log.ts";

/** One record on the way from a fault to a reaction. */
export interface ReactionStep {
  readonly record: RecordId;
  /** Continues the name of the record's node. Default: the record's own words. */
  readonly text?: string;
}

/** A time in which a node needed an answer. */
export interface AnswerWait {
  readonly node: string;
  readonly since: RecordId;
  readonly until: RecordId;
  /** The node that had to answer. Default: any. */
  readonly peer?: string | undefined;
  /** The protocol of its messages, such as `raft`. Default: any. */
  readonly family?: string | undefined;
}

/** The records of a run, as a pack needs them to explain a reaction. */
export interface ReactionEvidence {
  readonly trace: Trace;
  /** The states or points of a node with this name up to a record, the latest first. The node `""` stands for all. */
  listBefore(at: Pick<TraceRecord, "node" | "id">, name: string): Iterable<StateRecord | PointRecord>;
  /** The first of {@link listBefore} that passes a test. */
  findLast(
    at: Pick<TraceRecord, "node" | "id">,
    name: string,
    isMeant?: (record: StateRecord | PointRecord) => boolean,
  ): StateRecord | PointRecord | undefined;
  /** The delivery or timer whose handling produced a record. */
  findTrigger(record: RecordId): TraceRecord | undefined;
  /** The start of the fault that caused a record, and that record. Empty if no fault did. */
  traceFault(record: RecordId): ReactionStep[];
  /** For each fault that dropped or delayed a message of the wait, or stopped one of its ends: its start and its first such effect. */
  traceWait(wait: AnswerWait): ReactionStep[];
}

export class TraceEvidence implements ReactionEvidence {
  readonly trace: Trace;
  readonly #log: WorldLog;
  readonly #effects: FaultEffects;
  /** States and points by name. */
  readonly #named = new Map<string, RecordId[]>();
  /** For each sending, its first delivery or drop; 0 for none. */
  readonly #ends: Int32Array;

  constructor(trace: Trace) {
    this.trace = trace;
    this.#log = new WorldLog(trace, trace.count - 1);
    this.#effects = new FaultEffects(trace, this.#log);
    this.#ends = new Int32Array(trace.count);
    for (let id = trace.count - 1; id >= 0; id--) {
      const kind = kindAt(trace, id);
      if (kind === STATE || kind === POINT) this.#named.getOrInsertComputed(ownName(trace, id), () => []).push(id);
      else if (kind === DELIVERED || kind === DROPPED) this.#ends[linkedAt(trace, id)] = id;
    }
  }

  *listBefore(at: Pick<TraceRecord, "node" | "id">, name: string): Iterable<StateRecord | PointRecord> {
    for (const id of this.#named.get(name) ?? [])
      if (id <= at.id && (at.node === "" || nodeName(this.trace, id) === at.node))
        yield this.trace.record(id) as StateRecord | PointRecord;
  }

  findLast(...[at, name, isMeant]: Parameters<ReactionEvidence["findLast"]>): StateRecord | PointRecord | undefined {
    for (const record of this.listBefore(at, name)) if (isMeant?.(record) ?? true) return record;
    return undefined;
  }

  findTrigger(record: RecordId): TraceRecord | undefined {
    const trigger = findTrigger(this.trace, record);
    return trigger < 0 ? undefined : this.trace.record(trigger);
  }

  traceFault(record: RecordId): ReactionStep[] {
    const fault = this.#log.faults.get(this.#effects.findFault(record));
    return fault === undefined ? [] : [{ record: fault.start }, { record }];
  }

  traceWait(wait: AnswerWait): ReactionStep[] {
    const { trace } = this;
    const firstEffects = new Map<string, ReactionStep>();
    const add = (fault: string, step: ReactionStep): void => {
      if (!firstEffects.has(fault)) firstEffects.set(fault, step);
    };
    for (let id = wait.since; id < wait.until; id++) {
      const kind = kindAt(trace, id);
      if (kind === STATE && ownName(trace, id) === "process" && subjectName(trace, id) !== "up") {
        if ([wait.node, wait.peer].includes(nodeName(trace, id))) add(this.#effects.findFault(id), { record: id });
      } else if (kind === SENT && this.#isAwaited(id, wait)) {
        add(this.#findObstacle(id, wait.until), { record: this.#ends[id] || id });
      } else if (kind === FAULT && this.#isEffectOnPeer(id, wait)) add(ownName(trace, id), { record: id });
    }
    return [...firstEffects].flatMap(([name, effect]) => {
      const fault = this.#log.faults.get(name);
      return fault === undefined ? [] : [{ record: fault.start }, effect];
    });
  }

  #isAwaited(sent: RecordId, { node, peer, family }: AnswerWait): boolean {
    const ends = [nodeName(this.trace, sent), subjectName(this.trace, sent)];
    return (
      ends.includes(node) &&
      ends.includes(peer ?? node) &&
      (family === undefined || familyAt(this.trace, sent) === family)
    );
  }

  /** The fault that dropped a message, made it a refusal, or kept it under way at the end of the wait; `""` for none. */
  #findObstacle(sent: RecordId, until: RecordId): string {
    const { trace } = this;
    const end = this.#ends[sent] ?? 0;
    if (end === 0) return this.#findHold(sent);
    if (kindAt(trace, end) === DROPPED || end > until) return this.#effects.findFault(end);
    const cause = causeAt(trace, sent);
    return cause >= 0 && kindAt(trace, cause) === FAULT ? ownName(trace, cause) : this.#effects.findRefusal(end);
  }

  /** A message that is held until the end of the run has no further record. */
  #findHold(sent: RecordId): string {
    const { trace } = this;
    const hold = trace.annotations.links.find(
      ({ sender, receiver, state, from }) =>
        state === "held" &&
        from <= trace.time(sent) &&
        sender === nodeName(trace, sent) &&
        receiver === subjectName(trace, sent),
    );
    return hold?.fault ?? "";
  }

  /** True for the first effect of a fault of the server's program, if it came while the server handled a message of the wait. */
  #isEffectOnPeer(id: RecordId, wait: AnswerWait): boolean {
    const { trace } = this;
    const fault = this.#log.faults.get(ownName(trace, id));
    if (fault?.touch !== id || !fault.nodes.has(wait.peer ?? "")) return false;
    // The messages themselves show what a fault of the network did to them.
    if ("both" in fault.spec || "shape" in fault.spec) return false;
    for (let before = id - 1; before >= 0 && trace.time(before) === trace.time(id); before--)
      if (kindAt(trace, before) === DELIVERED)
        return nodeName(trace, before) === wait.peer && this.#isAwaited(linkedAt(trace, before), wait);
    return false;
  }
}
