import type { BatchResult } from "../../search/sweep/statistics.ts";
import type { BatchJob } from "./sweep-order.ts";

/** State of a unit. If its worker vanishes, the unit returns to the queue after a while. */
export type BatchState = "waiting" | "active" | "done" | "failed" | "absent";

export type BatchOutcome = { readonly part: BatchResult } | { readonly failure: string };

/** Events of a queue. They may be lost. */
export type QueueEvent =
  | { readonly type: "taken" | "ended"; readonly id: string }
  | { readonly type: "refused"; readonly id: string; readonly worker: string; readonly reason: string }
  /** The queue cannot be reached; calls wait until it is back. */
  | { readonly type: "away"; readonly reason: string }
  | { readonly type: "back" };

/** The side of a queue on which a sweep stands. */
export interface BatchQueue {
  /** Puts a unit on the queue; nothing happens when it is there already, in whatever state. */
  add(id: string, job: BatchJob): Promise<void>;
  stateOf(id: string): Promise<BatchState>;
  /** @returns `undefined` while it has not ended. */
  outcomeOf(id: string): Promise<BatchOutcome | undefined>;
  /** Removes a unit and its outcome from the queue, unless a worker runs it. */
  remove(id: string): Promise<void>;
  /** Removes all units of a sweep from the queue, except those in progress. */
  abandon(sweep: string): Promise<void>;
  listen(listener: (event: QueueEvent) => void): void;
  close(): Promise<void>;
}

export type BatchAnswer =
  | { readonly part: BatchResult }
  /** It ends before the unit does: another shall have it. */
  | { readonly returned: true }
  /** It must not run it, for this reason: others may. */
  | { readonly refused: string };

/** The side of a queue on which a worker stands. It takes units until it is closed. */
export interface BatchServer {
  /** Stops taking batches, finishes the current ones, and leaves. @returns true if the queue acknowledged that. */
  close(): Promise<boolean>;
}
