import type { Measurement } from "../../results/metrics.ts";
import type { CallEvent } from "../../trace/calls/call.ts";

/** A write that only a leader makes or acknowledges. */
export interface LeaderWrite extends CallEvent {
  readonly node: string;
}

/** Two nodes that led at once. */
export interface Rivalry {
  readonly overlap: Measurement;
  /** A write of the rightful leader, and then one of the leader whose claim is stale. */
  readonly writes: readonly [LeaderWrite, LeaderWrite];
}
