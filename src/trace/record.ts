// The records of a run. Everything above the simulator reads these, and nothing else of a run.
//
// An example. A partition drops a heartbeat, the follower's timer fires, and it becomes a candidate:
//
//   id  time     node  kind     content                cause
//   7   2.000 s        fault    "cut" starts
//   8   2.010 s  n1    sent     heartbeat to n2
//   9   2.011 s  n2    dropped  by the fault "cut"     8
//   10  2.300 s  n2    timer    election
//   11  2.300 s  n2    state    role=candidate         10
//
// A *record* is one such line, and its *cause* is the record whose handling produced it. A *state* is a named value of a node that
// changes over time, and a *point* is an event that a program reports. `trace-writer.ts` passes each record to the *listeners*, such as
// rules, and adds it to the *digest*, a hash of the whole run. A *trace* keeps all records, which only a run with a report needs.
// `results/verdict.ts` and `results/result.ts` have what remains of a run without them.
import type { Micros } from "../text/units.ts";
import type { Fields, Message, Outcome, Plain } from "../data/plain.ts";

export type { Micros };

/** Index of a record in its run, from 0; it counts every record, whether it is kept or not. −1 means none. */
export type RecordId = number;

/** Source of a record: the simulated world (ground truth) or a program (a claim). */
export type Origin = "world" | "program";

interface RecordBase {
  readonly id: RecordId;
  readonly time: Micros;
  /** The node at which it happened; `""` for the world itself. */
  readonly node: string;
  /** The record whose handling produced this one; −1 if there is none. */
  readonly cause: RecordId;
}

/** A node handed a message to the network. Later records refer to the message by this `id`. */
export interface SentRecord extends RecordBase {
  readonly kind: "sent";
  readonly to: string;
  readonly type: string;
  readonly message: Message;
}
/** A copy of a message reached the receiver's program. `node` is the receiver. */
export interface DeliveredRecord extends RecordBase {
  readonly kind: "delivered";
  readonly from: string;
  readonly type: string;
  readonly sent: RecordId;
  readonly message: Message;
}
/** Why a message was not delivered. */
export type DropReason =
  | "partition"
  | "loss"
  | "crashed"
  | "stale-connection"
  | "queue-full"
  | "unknown-node"
  | "blackhole"
  | "corrupt";
/** A copy of a message was lost. `node` is its intended receiver, and `fault` is the fault that dropped it, or `""`. */
export interface DroppedRecord extends RecordBase {
  readonly kind: "dropped";
  readonly from: string;
  readonly type: string;
  readonly sent: RecordId;
  readonly reason: DropReason;
  readonly fault: string;
  readonly message: Message;
}
/** The network made one more copy of a message. `node` is the receiver. */
export interface DuplicatedRecord extends RecordBase {
  readonly kind: "duplicated";
  readonly from: string;
  readonly type: string;
  readonly sent: RecordId;
  readonly fault: string;
  readonly message: Message;
}
/** `key` has `value` at `node` from now on. */
export interface StateRecord extends RecordBase {
  readonly kind: "state";
  readonly origin: Origin;
  readonly key: string;
  readonly value: string;
  readonly fields: Fields;
}
/** An event at one moment. */
export interface PointRecord extends RecordBase {
  readonly kind: "point";
  readonly origin: Origin;
  readonly name: string;
  readonly fields: Fields;
}
/** A client's call begins; its `id` names the operation. `node` is the client. */
export interface InvokeRecord extends RecordBase {
  readonly kind: "invoke";
  readonly name: string;
  readonly key: string;
  readonly value: Plain;
}
/** A client's call ended. `invoke` is the record that began it. */
export interface CompleteRecord extends RecordBase {
  readonly kind: "complete";
  readonly invoke: RecordId;
  readonly outcome: Outcome;
  readonly value: Plain;
}
/** A fault starts, stops, or has its first effect (`touch`). */
export interface FaultRecord extends RecordBase {
  readonly kind: "fault";
  readonly phase: "start" | "stop" | "touch";
  readonly fault: string;
  /** At `start`: `kind`, a JSON text of the spec and of the resolved targets. At `stop`: `touched`. */
  readonly fields: Fields;
}
/** A timer of a node's program fired. Its cause is the record during which the timer was set. */
export interface TimerRecord extends RecordBase {
  readonly kind: "timer";
  readonly name: string;
}

/** Every kind of record. Rules, the digest and the timeline read only these. */
export type TraceRecord =
  | SentRecord
  | DeliveredRecord
  | DroppedRecord
  | DuplicatedRecord
  | StateRecord
  | PointRecord
  | InvokeRecord
  | CompleteRecord
  | FaultRecord
  | TimerRecord;

export type RecordKind = TraceRecord["kind"];

/** Kinds in their stored order; the index is the number in a trace. Append only. */
export const RECORD_KINDS = [
  "sent",
  "delivered",
  "dropped",
  "duplicated",
  "state",
  "point",
  "invoke",
  "complete",
  "fault",
  "timer",
] as const satisfies readonly RecordKind[];
