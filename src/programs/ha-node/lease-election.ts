import type { Clock } from "../../ports/clock.ts";
import type { FaultlineError } from "../../ports/errors.ts";
import type { RaftLeaderElectionPort } from "../../ports/leader-election.ts";
import type { NodeId } from "../../ports/node.ts";
import type { Observer } from "../../ports/observer.ts";
import type { Timer, Timers } from "../../ports/timers.ts";
import type { GroupChange } from "../../components/raft/group-config.ts";
import type { ChangeOutcome } from "../../components/raft/reconfiguration.ts";
import type { RaftOptions } from "../../components/raft/raft-node.ts";
import type { TransferOutcome } from "../../components/raft/transfer.ts";
import type { LockLease } from "../../components/replication/lock-lease.ts";
import type { LockLeaser } from "../../components/replication/lock-leaser.ts";
import type { Election } from "./election.ts";

/** Interval of requests to the store while another node leads, and delay after a failed renewal; values of LiteFS. */
const RECONNECT_MS = 1_000;
const RETRY_MS = 1_000;
/** Time for which a node that gave up its leadership does not ask for it again; LiteFS's demote delay. */
const DEMOTE_DELAY_MS = 10_000;
/** Time without a holder after which a hold-down lapses. Every other node has asked for the lease twice by then. */
const VACANT_MS = 2 * RECONNECT_MS;

export interface LeaseElectionOptions {
  readonly id: NodeId;
  readonly members: readonly NodeId[];
  readonly leaser: LockLeaser;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly observer: Observer;
  readonly electionTimeoutMs: number;
  readonly hooks: LeaseElectionHooks;
}

/** Functions of the node that an election by lease uses; the same as for Raft. */
export type LeaseElectionHooks = Required<
  Pick<RaftOptions, "mayCampaign" | "onRoleChange" | "onLeaseChange" | "onReady">
>;

/** Brings a leadership to another node; {@link LeaseHandoff}. */
export interface Handover {
  start(target: NodeId | undefined, done: (outcome: TransferOutcome) => void): void;
  /** The leadership ended meanwhile. */
  cancel(): void;
}

/**
 * {@link Election} by a lease from a store. Its holder leads, whichever other nodes are reachable, and there are no
 * votes.
 *
 * The store replaces the quorum: a leader has one while its lease is valid, and any other node while the store has
 * answered within the length of a lease. A lease is renewed after half of its time. It is given up when there is no
 * time for another attempt.
 */
export class LeaseElection implements Election, RaftLeaderElectionPort {
  readonly diskWriteMs = 0;
  readonly isDiskFull = false;
  readonly #options: LeaseElectionOptions;
  readonly #look: Timer;
  readonly #renewal: Timer;
  readonly #deadline: Timer;
  /** Time for which the leader keeps its role after its lease, so that the coordinator can detect this. */
  readonly #stepDown: Timer;
  #handover: Handover | undefined;
  #lease: LockLease | undefined;
  #term = 0;
  #leader: NodeId | "" = "";
  /** End of the demote delay. */
  #notBeforeMs = 0;
  #holdDownUntilMs = 0;
  /** Start of the hold-down, or the latest end of the lease of a peer that said it leads. */
  #vacantSinceMs = 0;
  /** A question for the lease is under way. */
  #isAsking = false;
  #isTransferring = false;
  #isOpen = false;
  #refusal: string | undefined;

  constructor(options: LeaseElectionOptions) {
    this.#options = options;
    const { timers } = options;
    this.#look = timers.create("lease", () => {
      this.#look.arm(RECONNECT_MS);
      this.#ask();
    });
    this.#renewal = timers.create("lease renewal", () => {
      void this.#renew();
    });
    this.#deadline = timers.create("lease deadline", () => {
      this.#onDeadline();
    });
    this.#stepDown = timers.create("step down", () => {
      if (this.#lease?.isValid === false) this.#end("its lease is over");
    });
  }

  /** Says who carries out {@link LeaseElection.transferTo}. */
  connect(handover: Handover): void {
    this.#handover = handover;
  }

  get term(): number {
    return this.#term;
  }
  get leader(): NodeId | "" {
    return this.#leader;
  }
  get isLeader(): boolean {
    return this.#lease !== undefined;
  }
  get hasLease(): boolean {
    return this.#lease?.isValid === true && !this.#isTransferring;
  }
  /** The store of the lease alone decides who leads. */
  needs(): boolean {
    return false;
  }
  /** Nothing has to be agreed on before the first write. */
  get isReady(): boolean {
    return this.isLeader;
  }
  get isTransferring(): boolean {
    return this.#isTransferring;
  }
  get refusal(): string | undefined {
    return this.#refusal;
  }
  /** The lease that this node leads by. */
  get lease(): LockLease | undefined {
    return this.#lease;
  }
  /** False while the node still reads its disk, which may hold the marker of an earlier leadership. */
  get isOpen(): boolean {
    return this.#isOpen;
  }

  open(): Promise<void> {
    this.#isOpen = true;
    this.#observeFollower();
    this.#look.arm(0);
    return Promise.resolve();
  }

  demote(reason: string): void {
    if (this.#lease === undefined) return;
    // By its own will only while it has something to give up.
    if (this.#lease.isValid) this.#notBeforeMs = this.#now() + DEMOTE_DELAY_MS;
    this.#end(reason);
  }
  /** Leaves the lease to other nodes for so long, unless none of them takes it. */
  holdDown(ms: number): void {
    this.#vacantSinceMs = Math.max(this.#vacantSinceMs, this.#now());
    this.#holdDownUntilMs = Math.max(this.#holdDownUntilMs, this.#now() + ms);
  }

  transferTo(target?: NodeId, done: (outcome: TransferOutcome) => void = () => undefined): void {
    if (!this.hasLease || this.#handover === undefined) {
      done("refused");
      return;
    }
    this.#isTransferring = true;
    this.#observeLease();
    this.#options.hooks.onLeaseChange(false);
    this.#handover.start(target, (outcome) => {
      this.#isTransferring = false;
      if (this.hasLease) {
        this.#observeLease();
        this.#options.hooks.onLeaseChange(true);
      }
      done(outcome);
    });
  }
  reconfigure(_change: GroupChange, done: (outcome: ChangeOutcome) => void = () => undefined): void {
    done({ status: "refused", reason: "nobody votes: the lease decides" });
  }

  /** Leads by a lease that was just granted. */
  lead(lease: LockLease): void {
    const { id, hooks, observer } = this.#options;
    this.#lease = lease;
    this.#term = lease.epoch;
    this.#leader = id;
    observer.state("role", "leader", { term: lease.epoch, leader: id });
    this.#observeLease();
    this.#renewal.arm(this.#renewMs);
    this.#deadline.arm(lease.leftMs);
    hooks.onRoleChange("leader");
    hooks.onLeaseChange(true);
    hooks.onReady(lease.epoch);
  }

  /**
   * A peer says that it leads `term`. A leader that learns of a newer one has lost its lease, whatever its own clock
   * says.
   */
  hear(node: NodeId, term: number): void {
    if (term >= this.#term) this.#vacantSinceMs = this.#now() + this.#options.leaser.ttlMs;
    if (term <= this.#term) return;
    this.#options.leaser.hear({ node, epoch: term });
    if (this.isLeader) this.#end("somebody leads a newer term");
    this.#learn();
  }

  /** Ends the leadership and reserves the lease for the receiver of `offer`. @returns `undefined` if it is over. */
  offer(): string | undefined {
    const lease = this.#lease;
    const offer = lease?.offer();
    if (lease !== undefined && offer !== undefined) this.#follow("its lease is offered", "");
    return offer;
  }

  /** Follows the node that took over, and leaves leadership to it for a while. */
  handedOver(to: NodeId, term: number): void {
    this.#term = Math.max(this.#term, term);
    this.#leader = to;
    this.#notBeforeMs = this.#now() + DEMOTE_DELAY_MS;
    this.#observeFollower();
  }

  isLeaderElected(): boolean {
    return this.isLeader;
  }
  electAsLeader(): void {
    this.#ask();
  }
  demoteFromLeader(): void {
    this.demote("demoted through the leader-election port");
  }
  getClusterMembers(): readonly NodeId[] {
    return this.#options.members;
  }
  isMemberInCluster(node: string): boolean {
    return this.#options.members.includes(node);
  }
  /** Minimum seconds until another leader after the last sign of the old one. */
  getElectionTimeout(): number {
    return this.#options.leaser.ttlMs / 1_000;
  }
  /** Seconds. */
  getHeartbeatInterval(): number {
    return this.#renewMs / 1_000;
  }
  isQuorumReached(): boolean {
    if (this.#lease !== undefined) return this.#lease.isValid;
    const { leaser } = this.#options;
    return this.#now() - leaser.answeredAtMs <= leaser.ttlMs;
  }

  #ask(): void {
    const { leaser, hooks } = this.#options;
    if (this.isLeader || this.#isAsking || this.#isTransferring) return;
    this.#isAsking = true;
    const mayLead = (): boolean => hooks.mayCampaign() && this.#now() >= this.#notBeforeMs && !this.#isHeldDown;
    const asked = mayLead() ? leaser.acquire() : leaser.refresh();
    asked.then(
      (lease) => {
        this.#isAsking = false;
        if (lease === undefined) this.#learn();
        else if (mayLead()) this.lead(lease);
        else lease.close();
      },
      (error: unknown) => {
        this.#refusal = String((error as Partial<FaultlineError>).facts?.["reason"] ?? error);
        // Another node has it, this node is not the newest, or the store does not answer: try again later.
        this.#isAsking = false;
        this.#learn();
      },
    );
  }

  /** Follows whom the store names. */
  #learn(): void {
    const { id, leaser } = this.#options;
    const primary = leaser.primaryInfo();
    if (this.isLeader || primary === undefined || primary.epoch < this.#term) return;
    const leader = primary.node === id ? "" : primary.node;
    if (primary.epoch === this.#term && leader === this.#leader) return;
    this.#term = primary.epoch;
    this.#leader = leader;
    this.#observeFollower();
  }

  async #renew(): Promise<void> {
    const lease = this.#lease;
    if (lease === undefined) return;
    const isRenewed = await lease.renew();
    if (lease !== this.#lease) return;
    if (isRenewed) {
      this.#observeLease();
      this.#renewal.arm(this.#renewMs);
      this.#deadline.arm(lease.leftMs);
    } else if (lease.leftMs > RETRY_MS) this.#renewal.arm(RETRY_MS);
    else if (lease.isValid) this.#end("its lease could not be renewed in time");
  }

  #onDeadline(): void {
    const lease = this.#lease;
    if (lease === undefined) return;
    if (lease.isValid) {
      this.#deadline.arm(lease.leftMs);
      return;
    }
    this.#observeLease();
    this.#stepDown.arm(this.#options.electionTimeoutMs);
    this.#options.hooks.onLeaseChange(false);
  }

  #end(reason: string): void {
    const lease = this.#lease;
    this.#follow(reason, "");
    this.#handover?.cancel();
    lease?.close();
  }

  #follow(reason: string, leader: NodeId | ""): void {
    const { observer, hooks } = this.#options;
    for (const timer of [this.#renewal, this.#deadline, this.#stepDown]) timer.cancel();
    this.#lease = undefined;
    this.#leader = leader;
    this.#observeLease();
    observer.point("lease.step-down", { term: this.#term, reason });
    this.#observeFollower();
    hooks.onRoleChange("follower");
  }

  #observeLease(): void {
    const { observer } = this.#options;
    const leftMs = this.hasLease ? (this.#lease?.leftMs ?? 0) : 0;
    if (leftMs > 0) observer.state("lease", "valid", { term: this.#term, untilMs: this.#now() + leftMs, leftMs });
    else observer.state("lease", "expired", { term: this.#term });
  }
  #observeFollower(): void {
    this.#options.observer.state("role", "follower", { term: this.#term, leader: this.#leader });
  }

  get #isHeldDown(): boolean {
    return this.#now() < Math.min(this.#holdDownUntilMs, this.#vacantSinceMs + VACANT_MS);
  }
  get #renewMs(): number {
    return Math.floor(this.#options.leaser.ttlMs / 2);
  }
  #now(): number {
    return this.#options.clock.monotonic();
  }
}
