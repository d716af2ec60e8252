import type { NodeEnv } from "../../ports/node.ts";
import type { RaftLeaderElectionPort } from "../../ports/leader-election.ts";
import { RedisLock } from "../../components/lock/redis-lock.ts";
import { votersOf } from "../../components/raft/raft-config.ts";
import { RedisLeaseNotes } from "../../components/replication/lease-notes.ts";
import type { DataStanding } from "../../components/replication/lock-lease.ts";
import type { Leaser } from "../../components/replication/leaser.ts";
import { LockLeaser } from "../../components/replication/lock-leaser.ts";
import { formatPosition, START } from "../../components/replication/position.ts";
import { redisOf } from "../redis/client.ts";
import type { ResolvedHaNodeConfig } from "./config.ts";
import type { ElectionHooks, ElectionHost } from "./election.ts";
import { LeaseElection } from "./lease-election.ts";
import { LeaseHandoff } from "./lease-handoff.ts";
import { Link } from "./link.ts";
import { SharedPosition } from "./shared-position.ts";
import type { StoreBackend } from "./store-backend.ts";

interface LeaseParts {
  readonly election: LeaseElection;
  readonly port: RaftLeaderElectionPort;
  readonly store: StoreBackend;
}

/** An election by leases of a Redis, with a store that follows its leaser. */
export function leaseParts(
  env: NodeEnv,
  config: ResolvedHaNodeConfig,
  { node, hooks }: { readonly node: Link<ElectionHost>; readonly hooks: ElectionHooks },
  storeOf: (leaser: Leaser) => StoreBackend,
): LeaseParts {
  const { id, peers, clock, timers, random, observer, transport } = env;
  const { leaseTtlMs: ttlMs, leaseKey: key, electionTimeoutMs, allowEviction } = config;
  const timeoutMs = Math.max(1, Math.floor(ttlMs / 4));
  const redis = redisOf(env, config.leaseStore, { timeoutMs });
  // A program tells of a warning only by its event.
  const lock = new RedisLock({ redis, clock, timers, random, observer, allowEviction, onWarning: () => undefined });
  const notes = new RedisLeaseNotes(redis, key);
  const shared = new SharedPosition(transport, peers);
  const made = new Link<LeaseParts>();
  const leaser = new LockLeaser({
    id,
    lock,
    notes,
    clock,
    timers,
    key,
    ttlMs,
    standing: () => standingOf(made.part.store),
    shared: () => shared.of(made.part.election.term),
  });
  const store = storeOf(leaser);
  const members = votersOf(id, peers);
  const mayLead = (): boolean => hooks.mayCampaign() && store.canRead;
  const election = new LeaseElection({
    id,
    members,
    leaser,
    clock,
    timers,
    observer,
    electionTimeoutMs,
    hooks: { ...hooks, mayCampaign: mayLead },
  });
  const handoff = new LeaseHandoff({
    id,
    election,
    leaser,
    timers,
    observer,
    position: () => formatPosition(standingOf(store).position),
    flush: () => store.flush(),
    mayTake: () => mayLead() && store.isReconciled,
    target: () => peers.find((peer) => node.part.isReachable(peer) && hooks.isTransferTarget(peer)),
    send: (to, message) => {
      transport.send(to, message);
    },
  });
  election.connect(handoff);
  transport.subscribe((from, message) => {
    if (!election.isOpen || !peers.includes(from)) return;
    if (message.type.startsWith("lease.")) handoff.receive(from, message);
    else if (message.type === "detector.ping" && message["leads"] === true)
      election.hear(from, message["term"] as number);
  });
  const parts = { election, port: election, store };
  made.connect(parts);
  return parts;
}

function standingOf(store: StoreBackend): DataStanding {
  const database = store.replication?.database;
  const position = database?.appliedPosition ?? START;
  const mark = database?.marks.find((one) => one.position.txid >= position.txid);
  return { maxEpoch: store.maxEpoch, epoch: mark?.epoch ?? 0, position };
}
