import type { RaftLeaderElectionPort } from "../../ports/leader-election.ts";
import type { NodeEnv } from "../../ports/node.ts";
import { FailoverCoordinator } from "../../components/failover/failover-coordinator.ts";
import { LeaderWatchdog } from "../../components/split-brain/leader-watchdog.ts";
import { WriteFence } from "../../components/write-fence/write-fence.ts";
import { writeModeOf } from "./combinations.ts";
import type { ResolvedHaNodeConfig } from "./config.ts";
import type { Election } from "./election.ts";
import { Link } from "./link.ts";
import type { PeerWatch } from "./peer-watch.ts";
import type { StoreBackend } from "./store-backend.ts";
import { WriteAccess } from "./write-access.ts";

/** Creates the write access of a node with its fence, its watchdog and the application's role. */
export function writeAccessOf(
  env: NodeEnv,
  config: ResolvedHaNodeConfig,
  parts: {
    readonly election: Election;
    readonly port: RaftLeaderElectionPort;
    readonly store: StoreBackend;
    readonly peers: PeerWatch;
  },
): WriteAccess {
  const { id, disk, observer } = env;
  const { election, port, store, peers } = parts;
  const isReadyLeader = (): boolean => election.hasLease && election.isReady;
  const access = new Link<WriteAccess>();
  const fence = new WriteFence({
    id,
    disk,
    observer,
    mayWrite: (epoch) => election.term === epoch && isReadyLeader() && peers.hasQuorum(),
    onChange: () => {
      access.part.onFenceChange();
    },
  });
  const failover = new FailoverCoordinator({
    leaderElection: port,
    observer,
    epoch: () => election.term,
    canBecomeLeader: () => isReadyLeader() && fence.openEpoch === election.term,
  });
  const made = new WriteAccess({
    env,
    election,
    store,
    fence,
    failover,
    mode: writeModeOf(config),
    watchdog: watchdogOf(env, config.watchdogMs, { election, fence }),
    hasRoom: () => peers.health.hasRoom,
  });
  access.connect(made);
  return made;
}

function watchdogOf(
  { watchdog, timers }: NodeEnv,
  timeoutMs: number,
  { election, fence }: { readonly election: Election; readonly fence: WriteFence },
): LeaderWatchdog | undefined {
  if (timeoutMs === 0 || watchdog === undefined) return undefined;
  return new LeaderWatchdog({
    watchdog,
    timers,
    timeoutMs,
    isDangerous: () => fence.openEpoch !== 0 || (fence.isFenced && !fence.isVerified),
    isQuorumAcked: () => election.hasLease,
  });
}
