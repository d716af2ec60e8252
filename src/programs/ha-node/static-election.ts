import type { RaftLeaderElectionPort } from "../../ports/leader-election.ts";
import { FailStopError } from "../../ports/errors.ts";
import type { NodeId } from "../../ports/node.ts";
import type { Observer } from "../../ports/observer.ts";
import type { GroupChange } from "../../components/raft/group-config.ts";
import type { ChangeOutcome } from "../../components/raft/reconfiguration.ts";
import type { TransferOutcome } from "../../components/raft/transfer.ts";
import { STATIC_EPOCH } from "../../components/replication/leaser.ts";
import type { Election } from "./election.ts";

/** {@link Election} with one designated primary. It leads whenever it runs, and no other node replaces it. */
export class StaticElection implements Election, RaftLeaderElectionPort {
  readonly term = STATIC_EPOCH;
  readonly diskWriteMs = 0;
  readonly isDiskFull = false;
  readonly isTransferring = false;
  readonly leader: string;
  readonly isLeader: boolean;
  readonly #members: readonly NodeId[];
  readonly #observer: Observer;
  readonly #dataEpoch: () => number;

  /** @param options.dataEpoch  Greatest epoch of the data on this disk, once they are read. */
  constructor(options: {
    readonly id: NodeId;
    readonly members: readonly NodeId[];
    readonly primary: NodeId;
    readonly observer: Observer;
    readonly dataEpoch: () => number;
  }) {
    this.leader = options.primary;
    this.isLeader = options.id === options.primary;
    this.#members = options.members;
    this.#observer = options.observer;
    this.#dataEpoch = options.dataEpoch;
  }

  get hasLease(): boolean {
    return this.isLeader;
  }
  get isReady(): boolean {
    return this.isLeader;
  }
  /** The designated primary leads without any other node. */
  needs(): boolean {
    return false;
  }

  /** @throws {FailStopError} for data of elected primaries: this one's writes would be older than theirs. */
  async open(): Promise<void> {
    const epoch = this.#dataEpoch();
    if (epoch > STATIC_EPOCH)
      throw new FailStopError(
        "The data were written by elected primaries, and a designated one cannot continue them. Use the former election.",
        { epoch },
      );
    // There is no term, because there was no election.
    this.#observer.state("role", this.isLeader ? "leader" : "follower");
  }
  transferTo(_target?: NodeId, done: (outcome: TransferOutcome) => void = () => undefined): void {
    done("refused");
  }
  reconfigure(_change: GroupChange, done: (outcome: ChangeOutcome) => void = () => undefined): void {
    done({ status: "refused", reason: "the primary is designated" });
  }

  isLeaderElected(): boolean {
    return this.isLeader;
  }
  electAsLeader(): void {
    // It is designated, or it is not.
  }
  demoteFromLeader(): void {
    // A designation is not given up.
  }
  getClusterMembers(): readonly NodeId[] {
    return this.#members;
  }
  isMemberInCluster(node: string): boolean {
    return this.#members.includes(node);
  }
  getElectionTimeout(): number {
    return 0;
  }
  getHeartbeatInterval(): number {
    return 0;
  }
  /** The designated primary needs none, and the others have none to need. */
  isQuorumReached(): boolean {
    return true;
  }
}
