import type { PrimaryDetectorPort } from "../../ports/split-brain.ts";
import type { SplitBrainEvent, SplitBrainState } from "../split-brain/split-brain-coordinator.ts";

/**
 * Functions of a split-brain coordinator that the guard uses.
 *
 * Contract: a check changes `state` from `healthy` before its first await, so that writes are refused in the same
 * turn. A check that is impossible also changes it, or throws. `SplitBrainCoordinator` does both.
 */
export interface GuardCoordinator {
  readonly state: SplitBrainState;
  checkAndResolveSplitBrain(): Promise<SplitBrainState>;
}

export interface GuardPrimary extends PrimaryDetectorPort {
  /** Host of the primary for the application's clients; `undefined` if unknown. */
  primaryHostname?(): string | undefined;
}

/**
 * State of the guard: the coordinator's state, or `off` (disabled), `starting` (no check has succeeded yet), `broken`
 * (the coordinator could not be created, or a check threw or did not end). Only `off` and `healthy` permit writes.
 */
export type GuardState = SplitBrainState | "off" | "starting" | "broken";

export interface GuardEdge {
  readonly state: GuardState;
  readonly from: GuardState;
  readonly reason: string;
}

/** Argument for receivers of `splitBrainDetected`. */
export interface SplitBrainSignal {
  readonly status: { readonly isSplitBrain: boolean; readonly state: SplitBrainState };
  readonly event: SplitBrainEvent;
}

export type CheckCause = "start" | "count" | "time" | "write";

export function isSplit(state: GuardState): state is SplitBrainState {
  return state === "split_brain_detected" || state === "resolved" || state === "failed";
}

/** An event emitter with any number of receivers, modelled on Django's signals. */
export class Signal<Payload> {
  readonly #receivers = new Set<(payload: Payload) => void>();

  /** Adds a receiver; the same function is added once. @returns a function that takes it away. */
  connect(receiver: (payload: Payload) => void): () => void {
    this.#receivers.add(receiver);
    return () => {
      this.#receivers.delete(receiver);
    };
  }

  /**
   * Calls every receiver, in the order in which they came.
   *
   * @returns what receivers threw: none keeps the others from being called.
   */
  send(payload: Payload): unknown[] {
    const errors: unknown[] = [];
    for (const receiver of [...this.#receivers]) {
      try {
        receiver(payload);
      } catch (error) {
        errors.push(error);
      }
    }
    return errors;
  }
}
