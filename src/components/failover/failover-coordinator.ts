import type { LeaderElectionPort } from "../../ports/leader-election.ts";
import { OptionChecks } from "../../ports/option-checks.ts";
import type { Observer } from "../../ports/observer.ts";
import type { FailoverPort } from "../../ports/split-brain.ts";
import { isCertain } from "../../ports/port-answer.ts";

/** Role of a node for its application. */
export type NodeState = "primary" | "replica";

export type FailoverEventType =
  | "promoted_to_primary"
  | "demoted_to_replica"
  | "health_demotion"
  | "quorum_loss_demotion"
  | "graceful_handoff";

/** Emitted at every change between primary and replica. */
export interface FailoverEvent {
  readonly type: FailoverEventType;
  readonly epoch: number;
}

export interface FailoverCoordinatorOptions {
  /** The election whose leader becomes the primary. */
  readonly leaderElection: LeaderElectionPort;
  readonly observer: Observer;
  /** Term of the present leadership. Default 0. */
  epoch?(): number;
  /** True if the elected leader may become primary: its lease is valid and it has caught up. Default: always. */
  canBecomeLeader?(): boolean;
  /** Called at each change of role. */
  onEvent?(event: FailoverEvent): void;
}

/**
 * Promotes and demotes an application as the election changes. It becomes `primary` only once it has a lease and has
 * caught up, and `replica` at once. It needs no split-brain coordinator.
 */
export class FailoverCoordinator implements FailoverPort {
  readonly leaderElection: LeaderElectionPort;
  readonly #options: FailoverCoordinatorOptions;
  #state: NodeState = "replica";
  #epoch = 0;

  constructor(options: FailoverCoordinatorOptions) {
    const check = new OptionChecks("FailoverCoordinator");
    check.known(options, ["leaderElection", "epoch", "canBecomeLeader", "onEvent"]);
    check.required(options, ["leaderElection", "observer"]);
    check.type("leaderElection", options.leaderElection, "object");
    check.functions(options, ["epoch", "canBecomeLeader", "onEvent"]);
    this.leaderElection = options.leaderElection;
    this.#options = options;
    options.observer.state("failover", "replica", { epoch: 0 });
  }

  get state(): NodeState {
    return this.#state;
  }

  /** Moves to what the election says now; to replica when it gives no answer. Idempotent. */
  coordinateTransition(): void {
    if (!isCertain("isLeaderElected()", () => this.leaderElection.isLeaderElected()))
      this.#move("replica", "demoted_to_replica");
    else if (isCertain("canBecomeLeader()", () => this.#options.canBecomeLeader?.() ?? true))
      this.#move("primary", "promoted_to_primary");
  }

  /** An unhealthy primary gives up leading. */
  demoteForHealth(): void {
    this.#move("replica", "health_demotion");
    this.leaderElection.demoteFromLeader();
  }

  /** A primary whose quorum is gone gives up leading. */
  demoteForQuorumLoss(): void {
    this.#move("replica", "quorum_loss_demotion");
    this.leaderElection.demoteFromLeader();
  }

  #move(state: NodeState, type: FailoverEventType): void {
    if (state === this.#state) return;
    this.#state = state;
    // A demotion is reported with the epoch that it ends.
    if (state === "primary") this.#epoch = this.#options.epoch?.() ?? 0;
    this.#options.observer.state("failover", state, { epoch: this.#epoch });
    this.#options.observer.point("failover", { type, epoch: this.#epoch });
    this.#options.onEvent?.({ type, epoch: this.#epoch });
  }
}
