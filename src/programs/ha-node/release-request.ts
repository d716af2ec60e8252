import type { NodeEnv } from "../../ports/node.ts";
import type { SplitBrainState } from "../../components/split-brain/split-brain-coordinator.ts";
import type { Isolation } from "../isolation-device/client.ts";
import type { Election } from "./election.ts";
import type { PeerWatch } from "./peer-watch.ts";
import type { WriteAccess } from "./write-access.ts";

export interface ReleaseRequestOptions {
  readonly env: NodeEnv;
  readonly isolation: Isolation;
  readonly election: Election;
  readonly peers: PeerWatch;
  readonly access: WriteAccess;
  /** Time without a quorum after which the device is asked. */
  readonly afterMs: number;
}

/**
 * Asks the isolation device to release this host. The host may be isolated if it certainly writes nothing and has had
 * no quorum for a while.
 */
export class ReleaseRequest {
  readonly #options: ReleaseRequestOptions;
  #aloneSinceMs = 0;

  constructor(options: ReleaseRequestOptions) {
    this.#options = options;
  }

  /** Called at every poll. @param state  Of the coordinator. */
  tick(state: SplitBrainState | undefined): void {
    const { env, isolation, election, peers, access, afterMs } = this.#options;
    const { openEpoch, fenceEpoch } = access.fence;
    const now = env.clock.monotonic();
    // A node writes nothing while it is fenced, or if it never had write access or gave it back in a handover.
    const isReplica = state === "healthy" && openEpoch === 0 && !election.isLeader;
    if ((state !== "resolved" && !isReplica) || peers.hasQuorum()) this.#aloneSinceMs = now;
    else if (now - this.#aloneSinceMs >= afterMs) isolation.release?.(env.id, fenceEpoch);
  }
}
