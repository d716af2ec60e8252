// The operator of a run, as the faults `join` and `leave` know it. The scenario's `lab/stack` has the real one.
import type { Micros } from "../trace/record.ts";

export interface MemberChange {
  readonly kind: "join" | "leave";
  /** The member that leaves. A join takes the next spare. */
  readonly node?: string | undefined;
  /** The member on which the command is tried first. */
  readonly via?: string | undefined;
  /** Time after which the operator stops waiting and trying. */
  readonly timeout?: Micros | undefined;
  /** Time after which the removed node starts again, with its old disk. */
  readonly returnsAfter?: Micros | undefined;
  /** Called unless the change was never safe. */
  onBegin(): void;
  onEnd(): void;
}

/** Carries out the command `request`, which is the only one that a node with `run` has. */
export interface OperatorClient {
  /** True for a node that has no other commands. */
  serves(node: string): boolean;
  /** @param onEnd  Gets the body of the answer, or the error. */
  send(
    node: string,
    words: readonly string[],
    options: { timeout: Micros; onEnd: (isSuccess: boolean, text: string) => void },
  ): void;
}

export interface Operator {
  change(change: MemberChange): void;
}

/** The steps of a deployment, as the faults `surge` and `rolling-restart` know them. */
export interface Deployer {
  /** Calls the listener when the process that the node is about to start is ready, or else after `limit`. */
  awaitReady(node: string, limit: Micros, listener: () => void): void;
  /** True for the extra replica of a group with `surge: true`. */
  isExtra(node: string): boolean;
  /** Lets the names of its group lead to an extra replica, or no longer. */
  route(extra: string, isRouted: boolean): void;
}
