import { FailStopError, SplitBrainDetectedError } from "../../ports/errors.ts";
import type { NodeId } from "../../ports/node.ts";
import type { Observer } from "../../ports/observer.ts";
import type { ConflictResolutionPort, ConflictResolutionStrategy } from "../../ports/split-brain.ts";
import type { Timers } from "../../ports/timers.ts";
import type { ShutdownFlag } from "./shutdown-flag.ts";

/** Actions of a node that the strategies use. */
export interface StrategyActions {
  /**
   * Returns to the last position on the new primary's chain and follows it from there. The node's own later data is
   * kept.
   *
   * @returns `pending` if no new primary is known yet; the rollback then happens before the node counts as
   * reconciled.
   * @throws {SplitBrainDetectedError} without such a position, or without anything to undo.
   */
  rollback(): Promise<"done" | "pending">;
  /** Resolves when no write that was let in is without its answer. */
  drain(): Promise<void>;
  /** Resolves when everything written is durable. */
  flush(): Promise<void>;
  /** Gives up leadership, to another node if possible. */
  leave(): Promise<void>;
  /** Gives back every lock this node holds. */
  releaseLocks(): Promise<void>;
  /**
   * Ends the process with a non-zero exit code. An error of this function stays uncaught, which also ends the
   * process.
   */
  end(error: FailStopError): void;
}

export interface ResolutionStrategiesOptions {
  /** The name of this node. */
  readonly id: NodeId;
  /** Stops the writes of this node. */
  readonly fence: ConflictResolutionPort;
  /** The steps of a rollback or a shutdown, which the application provides. */
  readonly actions: StrategyActions;
  /** Remembers a safe shutdown across a restart. */
  readonly flag: ShutdownFlag;
  readonly timers: Timers;
  readonly observer: Observer;
  /** A shutdown does not wait longer than this for one step. Default 1 s. */
  readonly stepMsMax?: number;
}

/**
 * A {@link ConflictResolutionPort} that adds rollback and safe shutdown to a fence, which by itself can only demote the
 * node.
 *
 * `force_replica`: fenced; the coordinator's next steps change the role. `rollback_to_checkpoint`: the node saves its
 * own history and returns to the last common position. `shutdown_safe`: the node ends its process in order, and does
 * not start until an operator has cleared its flag.
 */
export class ResolutionStrategies implements ConflictResolutionPort {
  readonly #options: ResolutionStrategiesOptions;
  readonly #stepMsMax: number;
  #ending: Promise<void> | undefined;

  constructor(options: ResolutionStrategiesOptions) {
    this.#options = options;
    this.#stepMsMax = options.stepMsMax ?? 1_000;
  }

  /** The process is being ended. */
  get isEnding(): boolean {
    return this.#ending !== undefined;
  }

  fenceWriteAccess(): Promise<void> {
    return this.#options.fence.fenceWriteAccess();
  }
  restoreWriteAccess(epoch: number): Promise<void> {
    if (this.isEnding) return Promise.reject(new SplitBrainDetectedError("This node is shutting down.", { epoch }));
    return this.#options.fence.restoreWriteAccess(epoch);
  }

  async applyResolutionStrategy(strategy: ConflictResolutionStrategy): Promise<void> {
    switch (strategy) {
      case "force_replica":
        await this.#options.fence.applyResolutionStrategy(strategy);
        return;
      case "rollback_to_checkpoint":
        await this.#rollBack();
        return;
      case "shutdown_safe":
        await this.shutDown("strategy shutdown_safe");
        return;
      default:
        throw new SplitBrainDetectedError(`Unknown strategy: ${String(strategy)}.`, { strategy });
    }
  }

  /** Ends this node in order. Single-flight: every call joins the first. Never rejects; a step that fails does not keep the others from running. */
  shutDown(reason: string): Promise<void> {
    this.#ending ??= this.#shutDown(reason);
    return this.#ending;
  }

  async #rollBack(): Promise<void> {
    const { fence, actions, observer } = this.#options;
    // Nothing is taken back from under a writer.
    await fence.applyResolutionStrategy("force_replica");
    const outcome = await actions.rollback();
    observer.point("rollback", { outcome });
  }

  async #shutDown(reason: string): Promise<void> {
    const { id, fence, flag, actions, observer } = this.#options;
    observer.state("shutdown", "under-way", { reason });
    // The flag comes first: whatever ends the process from here on, no service manager can start the node again.
    const steps: readonly (readonly [string, () => Promise<void>])[] = [
      ["fence", () => fence.fenceWriteAccess()],
      ["flag", () => flag.raise({ node: id, reason })],
      ["drain", () => actions.drain()],
      ["flush", () => actions.flush()],
      ["leave", () => actions.leave()],
      ["release-locks", () => actions.releaseLocks()],
    ];
    const failed: string[] = [];
    for (const [name, step] of steps) {
      const result = await this.#bounded(name, step);
      observer.point("shutdown.step", { step: name, result });
      if (result !== "done") failed.push(name);
    }
    const what = failed.length === 0 ? "in order" : `without ${failed.join(", ")}`;
    observer.state("shutdown", "ended", { reason });
    const error = new FailStopError(
      `Shut down ${what}: ${reason}. Clear ${flag.path} before this node is started again.`,
      { node: id, reason, failed },
    );
    try {
      actions.end(error);
    } catch (thrown) {
      // It ends the process, so the caller of the shutdown must not catch it.
      void Promise.reject(thrown instanceof Error ? thrown : error);
    }
  }

  /** @returns how it ended: `done`, `late`, or the error's text. */
  #bounded(name: string, step: () => Promise<void>): Promise<string> {
    return new Promise((resolve) => {
      const timeout = this.#options.timers.create(`shutdown ${name}`, () => {
        resolve("late");
      });
      timeout.arm(this.#stepMsMax);
      const settle = (result: string): void => {
        timeout.cancel();
        resolve(result);
      };
      const fail = (error: unknown): void => {
        settle(error instanceof Error ? error.message : String(error));
      };
      try {
        // A step of an application without types may give no promise.
        Promise.resolve(step()).then(() => {
          settle("done");
        }, fail);
      } catch (error) {
        fail(error);
      }
    });
  }
}
