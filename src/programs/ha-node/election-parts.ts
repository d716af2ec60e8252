import { raftConfig } from "../../components/raft/raft-config.ts";
import type { RaftLeaderElectionPort } from "../../ports/leader-election.ts";
import type { NodeEnv, NodeId } from "../../ports/node.ts";
import { votersOf } from "../../components/raft/raft-config.ts";
import { RaftLeaderElection } from "../../components/raft/raft-election-port.ts";
import { RaftNode, type RaftOptions } from "../../components/raft/raft-node.ts";
import type { StateMachinePort } from "../../components/raft/state-machine-port.ts";
import { KvStore } from "../../components/replication/kv-store.ts";
import { type Leaser, StaticLeaser } from "../../components/replication/leaser.ts";
import { QuorumDatabase } from "../../components/replication/quorum-database.ts";
import { RaftLeaser } from "../../components/replication/raft-leaser.ts";
import { AsyncStore, type DatabaseMachine } from "./async-store.ts";
import type { ResolvedHaNodeConfig } from "./config.ts";
import type { ElectionHooks, ElectionHost, ElectionParts } from "./election.ts";
import { leaseParts } from "./lease-parts.ts";
import { Link } from "./link.ts";
import { QuorumDatabaseStore } from "./quorum-database-store.ts";
import { QuorumStore } from "./quorum-store.ts";
import { StaticElection } from "./static-election.ts";
import type { StoreBackend } from "./store-backend.ts";

/** @param machine  Storage of the data. Default: keys and values in memory. */
export function electionParts(
  env: NodeEnv,
  config: ResolvedHaNodeConfig,
  node: Link<ElectionHost>,
  machine?: DatabaseMachine,
): ElectionParts {
  if (config.durability === "quorum")
    return machine === undefined ? quorumKeys(env, config, node) : quorumDatabase(env, config, node, machine);
  const asyncStore = (leaser: Leaser): AsyncStore =>
    new AsyncStore({
      env,
      leaser,
      retentionMs: config.retentionMs,
      limits: config,
      halt: config.halt,
      mayWrite: () => node.part.mayWrite(),
      ...(machine && { machine }),
      resync: config.strategy === "rollback_to_checkpoint" ? "rollback" : "snapshot",
      onStuck: (error) => {
        node.part.onStuck(error);
      },
    });
  switch (config.election) {
    case "static":
      return staticPrimary(env, config.primary, asyncStore);
    case "lease":
      return leaseParts(env, config, { node, hooks: hooksOf(node) }, asyncStore);
    case "raft":
      return electedPrimary(env, config, { node, machine }, asyncStore);
  }
}

/** Keys and values in Raft's log. */
function quorumKeys(env: NodeEnv, config: ResolvedHaNodeConfig, node: Link<ElectionHost>): ElectionParts {
  const store = new KvStore({ observer: env.observer });
  const raft = new RaftNode({
    apply: (entry) => store.apply(entry),
    snapshot: () => store.snapshot(),
    restore: (state) => {
      store.restore(state);
    },
    ...raftOptions(env, config, node),
  });
  return { election: raft, port: portOf(raft, node), store: new QuorumStore({ raft, store, reads: config.reads }) };
}

/** Transactions in Raft's log. */
function quorumDatabase(
  env: NodeEnv,
  config: ResolvedHaNodeConfig,
  node: Link<ElectionHost>,
  machine: DatabaseMachine,
): ElectionParts {
  const database = new QuorumDatabase({ machine });
  const raft = new RaftNode({
    apply: (entry) => database.apply(entry),
    snapshot: () => database.snapshot(),
    fullSnapshot: () => database.fullSnapshot(),
    isLogHeld: () => machine.images?.isLogHeld === true,
    hasLostDisk: machine.hasLostDisk,
    restore: (state) => {
      database.restore(state);
    },
    ...raftOptions(env, config, node),
  });
  return { election: raft, port: portOf(raft, node), store: new QuorumDatabaseStore({ env, raft, database }) };
}

function staticPrimary(env: NodeEnv, primary: NodeId, storeOf: (leaser: Leaser) => StoreBackend): ElectionParts {
  const { id, peers, observer } = env;
  const store = storeOf(new StaticLeaser({ id, primary }));
  const election = new StaticElection({
    id,
    members: votersOf(id, peers),
    primary,
    observer,
    dataEpoch: () => store.maxEpoch,
  });
  return { election, port: election, store };
}

/** Raft elects the primary, and its log holds nothing but the leaser's notes. */
function electedPrimary(
  env: NodeEnv,
  config: ResolvedHaNodeConfig,
  { node, machine }: { readonly node: Link<ElectionHost>; readonly machine: DatabaseMachine | undefined },
  storeOf: (leaser: Leaser) => StoreBackend,
): ElectionParts {
  const notes = new Link<RaftLeaser>();
  const data = new Link<StoreBackend>();
  const raft = new RaftNode({
    dataEpoch: () => data.part.maxEpoch,
    hasLostDisk: machine?.hasLostDisk,
    apply: (entry) => notes.part.apply(entry),
    snapshot: () => notes.part.snapshot(),
    restore: (state) => {
      notes.part.restore(state);
    },
    ...raftOptions(env, config, node),
  });
  const leaser = new RaftLeaser({ id: env.id, raft, timers: env.timers });
  notes.connect(leaser);
  const store = storeOf(leaser);
  data.connect(store);
  return { election: raft, port: portOf(raft, node), store };
}

function raftOptions(
  env: NodeEnv,
  config: ResolvedHaNodeConfig,
  node: Link<ElectionHost>,
): Omit<RaftOptions, keyof StateMachinePort | "incarnation"> {
  // No incarnation: a real node counts its starts on the disk that it may lose.
  const { id, peers, clock, timers, random, disk, observer, transport } = env;
  return {
    id,
    peers,
    clock,
    timers,
    random,
    disk,
    observer,
    caches: env.caches,
    config: raftConfig(config),
    group: config.group,
    send: (to, message) => {
      transport.send(to, message);
    },
    ...hooksOf(node),
  };
}

function hooksOf(node: Link<ElectionHost>): ElectionHooks {
  return {
    mayCampaign: () => node.part.mayCampaign(),
    isTransferTarget: (peer) => node.part.isTransferTarget(peer),
    onRoleChange: (role) => {
      node.part.onRoleChange(role);
    },
    onLeaseChange: (isValid) => {
      node.part.onLeaseChange(isValid);
    },
    onReady: (term) => {
      node.part.onReady(term);
    },
  };
}

function portOf(raft: RaftNode, node: Link<ElectionHost>): RaftLeaderElectionPort {
  return new RaftLeaderElection({
    raft,
    isReachable: (peer) => node.part.isReachable(peer),
    isHolding: () => node.part.isHolding(),
  });
}
