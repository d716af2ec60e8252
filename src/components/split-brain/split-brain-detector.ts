import { FaultlineError } from "../../ports/errors.ts";
import type { Election, RaftLeaderElectionPort } from "../../ports/leader-election.ts";
import { OptionChecks } from "../../ports/option-checks.ts";
import type { SplitBrainDetectorPort } from "../../ports/split-brain.ts";
import type { FailureDetectorPort } from "../failure-detector/failure-detector-port.ts";
import { RaftLeaderElection } from "../raft/raft-election-port.ts";
import type { RaftNode } from "../raft/raft-node.ts";
import { requireBoolean, requireNumber } from "../../ports/port-answer.ts";
import { startWatch } from "./start-watch.ts";
import type { WatchOptions } from "./watch-options.ts";
import type { WriteFence } from "../write-fence/write-fence.ts";

export type SplitBrainDetectorOptions = (
  | {
      /** A `LockElection`, a `RaftNode`, or your own {@link Election}. Give this or `raft`. */
      readonly election: Election | RaftNode;
    }
  | {
      /** A `RaftLeaderElectionPort`, for a coordinator that you connect yourself. */
      readonly raft: RaftLeaderElectionPort;
    }
) & {
  /** The source of {@link SplitBrainDetector.lastHeartbeatFrom}. Default none. */
  readonly failureDetector?: FailureDetectorPort;
};

const METHODS = ["isLeaderElected", "isQuorumReached", "demoteFromLeader"] as const;

/**
 * Detects that this node still acts as the leader although it has no quorum. It works with any election.
 *
 * Each method throws what the election throws, and `PORT_ANSWER` if the election returns no valid answer. A coordinator treats that as no quorum.
 *
 * @example
 * const detector = new SplitBrainDetector({ election });
 * const stop = await detector.watch(fence);
 */
export class SplitBrainDetector implements SplitBrainDetectorPort {
  readonly #election: Election | RaftLeaderElectionPort;
  readonly #failureDetector: FailureDetectorPort | undefined;

  /** @throws {FaultlineError} `ELECTION` for an election that lacks a method. */
  constructor(options: SplitBrainDetectorOptions) {
    const check = new OptionChecks("SplitBrainDetector");
    check.known(options as Record<"election" | "raft" | "failureDetector", unknown>, [
      "election",
      "raft",
      "failureDetector",
    ]);
    check.required({ options }, ["options"]);
    check.type("options", options, "object");
    check.methods("failureDetector", options.failureDetector, ["lastHeartbeatFrom"]);
    this.#election = "raft" in options ? options.raft : toElection(options.election, options.failureDetector);
    this.#failureDetector = options.failureDetector;
  }
  hasQuorum(): boolean {
    return requireBoolean("isQuorumReached()", this.#election.isQuorumReached());
  }
  canCommitWrites(): boolean {
    return this.#isElected() && this.hasQuorum();
  }
  /** `Infinity` without a failure detector. */
  lastHeartbeatFrom(node: string): number {
    if (this.#failureDetector === undefined) return Infinity;
    return requireNumber("lastHeartbeatFrom()", this.#failureDetector.lastHeartbeatFrom(node)) / 1_000;
  }
  detectStaleLeadership(): boolean {
    return this.#isElected() && !this.hasQuorum();
  }

  /**
   * Connects a fence: opens it for each new leadership of this node, and closes it when that leadership is stale or over.
   *
   * @returns the function that ends this, and gives up write access.
   * @throws {FaultlineError} `ELECTION` for an election without an epoch, `FENCE_TIMEOUT` if the fence's disk hangs for a minute,
   * and the errors of {@link WriteFence.open}.
   */
  async watch(fence: WriteFence, options: WatchOptions = {}): Promise<() => Promise<void>> {
    const election = this.#election;
    if (!("epoch" in election)) throw invalidElection("the property epoch");
    const watch = await startWatch({ election, detector: this, fence }, options);
    return () => watch.stop();
  }

  #isElected(): boolean {
    return requireBoolean("isLeaderElected()", this.#election.isLeaderElected());
  }
}

function toElection(given: Election | RaftNode, failureDetector: FailureDetectorPort | undefined): Election {
  if ("isQuorumAcked" in (Object(given) as object))
    return new RaftLeaderElection({
      raft: given as RaftNode,
      isReachable: (peer) => failureDetector?.available(peer) ?? true,
    });
  const missing = METHODS.find((name) => typeof (Object(given) as Partial<Election>)[name] !== "function");
  if (missing !== undefined) throw invalidElection(`the method ${missing}`);
  return given as Election;
}

function invalidElection(missing: string): FaultlineError {
  return new FaultlineError(
    "ELECTION",
    `The election of a SplitBrainDetector lacks ${missing}. Expected a RaftNode, a LockElection, or an object with epoch, ${METHODS.join(", ")}.`,
    { missing },
  );
}
