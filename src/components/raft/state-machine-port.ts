import type { Plain } from "../../ports/transport.ts";
import type { LogEntry } from "./raft-log.ts";

/** Result of an entry in the state machine; `hasEffect` is false for a repeated command. */
export interface Applied {
  readonly result: Plain;
  readonly hasEffect: boolean;
}

/** A state machine that a replicated log is applied to. One that gives no snapshot has its log applied from the start, whenever it starts. */
export interface StateMachinePort {
  /** Applies a committed command, once, in order. `hasEffect` is false for a repeated one. */
  apply(entry: LogEntry): Applied;
  /**
   * Everything that {@link StateMachinePort.restore} needs, client sessions included: the same at every member that applied the same
   * commands. The commands that come next do not change what was given.
   */
  snapshot?(): Plain;
  /**
   * A {@link StateMachinePort.snapshot} with the data, for a member that lacks them. For state machines that store their data
   * themselves, and whose `snapshot` only says which they are. Default, and for `null`: the last `snapshot`.
   */
  fullSnapshot?(): Plain;
  /** True while the log must keep its entries, for a member that is fetching the data. */
  isLogHeld?(): boolean;
  /** Goes on from a snapshot in place of what it has. */
  restore?(state: Plain): void;
}
