import { DiskError, FailStopError } from "../../ports/errors.ts";
import type { NodeEnv, NodeId, Program, RunningProgram } from "../../ports/node.ts";
import type { Message, Plain } from "../../ports/transport.ts";
import { SplitBrainCoordinator, type SplitBrainEvent } from "../../components/split-brain/split-brain-coordinator.ts";
import { isolationOf, type Isolation } from "../isolation-device/client.ts";
import type { DatabaseMachine } from "./async-store.ts";
import { requirePossible } from "./combinations.ts";
import {
  describeDatabase,
  resolveHaNodeConfig,
  storedHaNodeConfig,
  type HaNodeConfig,
  type ResolvedHaNodeConfig,
} from "./config.ts";
import type { Election, ElectionHost } from "./election.ts";
import { electionParts } from "./election-parts.ts";
import { GuardedFront } from "./guarded-front.ts";
import { KvServer } from "./kv-server.ts";
import { Link } from "./link.ts";
import { takeOrder } from "./orders.ts";
import { PeerWatch } from "./peer-watch.ts";
import { Promotion } from "./promotion.ts";
import { ReleaseRequest } from "./release-request.ts";
import { SafeEnd } from "./safe-end.ts";
import type { Committed, ReplicationFacts, StoreBackend } from "./store-backend.ts";
import { Transactions } from "./transactions.ts";
import { describeWait, WaitLog } from "./wait-log.ts";
import type { WriteAccess } from "./write-access.ts";
import { writeAccessOf } from "./write-access-of.ts";

/**
 * The program `ha-node`: a member of a replicated key-value store, with Raft, a failure detector, a write fence, and
 * the split-brain and failover coordinators. A quorum commits each write, or with `durability: async` the primary
 * alone.
 */
export const haNode: Program<HaNodeConfig> = {
  name: "ha-node",
  ambient: "refuse",
  resolve: storedHaNodeConfig,
  start: (env: NodeEnv, config: HaNodeConfig): RunningProgram => startHaNode(env, config),
};

/** Facts about an `ha-node` for a program in front of it. */
export interface HaNodeFacts {
  /** True if it accepts writes now. */
  readonly isPrimary: boolean;
  /** Of the leadership that is known here; of its own while writes are let in. */
  readonly epoch: number;
  /** Current or next leader; `""` if unknown. */
  readonly leader: string;
  /** Where the data are a chain of transactions. */
  readonly replication: ReplicationFacts | undefined;
  /** `undefined` until the disk was read. */
  readonly coordinator: SplitBrainCoordinator | undefined;
  /** Makes a transaction on this node, as {@link Transactions.commit} does. */
  commit(changes: Plain): Promise<Committed>;
  /** Of an election by votes. */
  readonly voters?: readonly NodeId[] | undefined;
  /** Reports that a peer has restarted. */
  recheck?(peer: NodeId): void;
}

/**
 * Starts an {@link haNode} as a part of another program.
 *
 * @param machine  Storage for a database of transactions, with the durability of `config`. Default: keys and values.
 */
export function startHaNode(
  env: NodeEnv,
  config: HaNodeConfig,
  machine?: DatabaseMachine,
): RunningProgram & { readonly facts: HaNodeFacts } {
  const node = new HaNode(env, resolveHaNodeConfig(config), machine);
  void node.open();
  return {
    facts: node,
    stop: () => {
      node.stop();
    },
    control: (order) => {
      node.control(order);
    },
  };
}

class HaNode implements HaNodeFacts {
  readonly #env: NodeEnv;
  readonly #config: ResolvedHaNodeConfig;
  readonly #election: Election;
  readonly #store: StoreBackend;
  readonly #peers: PeerWatch;
  readonly #access: WriteAccess;
  readonly #kv: KvServer;
  readonly #transactions: Transactions;
  readonly #safeEnd: SafeEnd;
  readonly #isolation: Isolation | undefined;
  readonly #release: ReleaseRequest | undefined;
  readonly #promotion: Promotion;
  readonly #machine: DatabaseMachine | undefined;
  /** Only with a logger. It describes the node and changes nothing. */
  readonly #waitLog: WaitLog | undefined;
  #coordinator: SplitBrainCoordinator | undefined;
  #front: GuardedFront | undefined;
  #isGone = false;

  /** @throws {LiteFSConfigError} `HA_NODE_CONFIG` for a configuration that cannot work here. */
  constructor(env: NodeEnv, config: ResolvedHaNodeConfig, machine?: DatabaseMachine) {
    requirePossible(env, config);
    const { id, transport, observer } = env;
    observer.point("database.config", describeDatabase(config));
    const node = new Link<ElectionHost>();
    const { election, port, store } = electionParts(env, config, node, machine);
    const peers = new PeerWatch({ env, config, election, port, store });
    const access = writeAccessOf(env, config, { election, port, store, peers });
    this.#env = env;
    this.#config = config;
    this.#election = election;
    this.#store = store;
    this.#peers = peers;
    this.#access = access;
    this.#kv = new KvServer({ transport, observer, store, access });
    this.#transactions = new Transactions({ id, store, access });
    this.#safeEnd = new SafeEnd({
      env,
      store,
      fence: access.fence,
      drained: () => access.inFlight.drained(),
      flush: () => this.#flush(),
      leave: () => this.#leave(),
    });
    const isolation = config.isolation === "" ? undefined : isolationOf(env, config.isolation);
    this.#isolation = isolation;
    if (isolation !== undefined) {
      const afterMs = 10 * config.electionTimeoutMs;
      this.#release = new ReleaseRequest({ env, isolation, election, peers, access, afterMs });
    }
    this.#promotion = new Promotion({ env, config, election, access, isolation, claims: peers.claims });
    this.#machine = machine;
    if (env.log !== undefined) {
      const parts = { env, config, election, store, peers, access, promotion: this.#promotion };
      this.#waitLog = new WaitLog(env, () => describeWait(parts));
    }
    node.connect(this.#host());
  }

  /** Functions of this node that its parts call. */
  #host(): ElectionHost {
    const { strategies } = this.#safeEnd;
    return {
      mayCampaign: () => this.#peers.health.isHealthy && !strategies.isEnding && this.#machine?.mayLead !== false,
      isTransferTarget: (peer) => this.#peers.health.isTransferTarget(peer),
      isReachable: (peer) => this.#peers.isReachable(peer),
      isHolding: () => this.#peers.isHolding,
      mayWrite: () => this.#access.canWrite,
      onRoleChange: () => {
        this.#peers.claims.noteOwn();
        this.#access.endIfOver();
        this.#access.observe();
      },
      onLeaseChange: (isValid) => {
        this.#access.observe();
        if (isValid) this.#promotion.attempt();
        else if (this.#election.isLeader) this.#check();
      },
      onReady: () => {
        this.#promotion.attempt();
      },
      onStuck: (error) => {
        void strategies.shutDown(error.message);
      },
    };
  }

  async open(): Promise<void> {
    const { transport, timers } = this.#env;
    transport.subscribe((from, message) => {
      this.#receive(from, message);
    });
    await this.#openDisk();
    const coordinator = this.#newCoordinator();
    this.#coordinator = coordinator;
    this.#access.obey(coordinator);
    if (this.#config.guard !== undefined && !this.#access.mode.isSticky) {
      this.#front = new GuardedFront({
        env: this.#env,
        coordinator,
        access: this.#access,
        config: this.#config.guard,
      });
      this.#kv.guardBy(this.#front);
    }
    this.#peers.start();
    const poll = timers.create("poll", () => {
      poll.arm(this.#config.pollMs);
      this.#poll();
    });
    poll.arm(this.#config.pollMs);
    this.#access.observe();
  }

  #newCoordinator(): SplitBrainCoordinator {
    const { clock, observer, id } = this.#env;
    return new SplitBrainCoordinator({
      detector: this.#peers.detector,
      resolver: this.#safeEnd.strategies,
      strategy: this.#config.strategy,
      failover: this.#access.failover,
      clock,
      observer,
      nodeId: id,
      electionTimeoutMs: this.#config.electionTimeoutMs,
      initialState: this.#access.fence.isFenced ? "resolved" : "healthy",
      findStaleness: () => this.#access.staleness ?? (this.#peers.claims.isOutdated ? "dual-leader" : undefined),
      isReconciled: () => (this.#election.isLeader ? this.#access.isGranted : this.#store.isReconciled),
      onEvent: (event) => {
        this.#onEdge(event);
      },
      onReintegrated: (holdDownMs) => {
        this.#election.holdDown?.(holdDownMs);
      },
    });
  }

  /** @throws {FailStopError} when the disk is damaged, or does not do what a start needs. */
  async #openDisk(): Promise<void> {
    try {
      await this.#safeEnd.mayStart();
      await this.#access.fence.open();
      await this.#store.open?.();
      await this.#election.open();
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      const { operation, path } = error.facts;
      throw new FailStopError("The disk does not let this node start.", { operation, path }, { cause: error });
    }
  }

  get isPrimary(): boolean {
    return this.#access.canWrite;
  }
  get epoch(): number {
    return this.#access.epoch;
  }
  get leader(): string {
    return this.#election.leader;
  }
  get voters(): readonly NodeId[] | undefined {
    return this.#election.voters;
  }
  get replication(): ReplicationFacts | undefined {
    return this.#store.replication;
  }

  get coordinator(): SplitBrainCoordinator | undefined {
    return this.#coordinator;
  }
  commit(changes: Plain): Promise<Committed> {
    return this.#transactions.commit(changes);
  }
  recheck(peer: NodeId): void {
    this.#election.recheck?.(peer);
  }

  stop(): void {
    this.#front?.stop();
    this.#access.stop();
    this.#election.demote?.("stopped");
    this.#peers.stop();
  }

  /** @throws {FaultlineError} `HA_NODE_ORDER` for an order that no ha-node takes. */
  control(order: Message): void {
    if (order.type === "clear-shutdown") this.#safeEnd.clear();
    else takeOrder(order, this.#election);
  }

  /** Gives up leadership, if possible to a complete member, and leaves the group's work. */
  #leave(): Promise<void> {
    return new Promise((resolve) => {
      const end = (): void => {
        this.#election.demote?.("shut down");
        this.#peers.stop();
        // Later requests are ignored, so no write is incomplete when the process ends.
        this.#isGone = true;
        resolve(this.#flush());
      };
      if (this.#election.isLeader && this.#peers.hasQuorum()) this.#election.transferTo(undefined, end);
      else end();
    });
  }

  async #flush(): Promise<void> {
    await Promise.all([this.#store.flush(), this.#election.flush?.()]);
  }

  #receive(from: NodeId, message: Message): void {
    if (this.#isGone) return;
    const { type } = message;
    switch (type) {
      // Most of what arrives, and known without looking into the name.
      case "detector.ping":
      case "detector.ack":
        this.#peers.receive(from, message);
        return;
      case "raft.append":
      case "raft.append-reply":
      case "raft.heartbeat":
      case "raft.heartbeat-reply":
        this.#election.receive?.(from, message);
        return;
      case "kv.request":
        this.#kv.receive(from, message);
        return;
      default:
        if (type.startsWith("raft.")) this.#election.receive?.(from, message);
        else if (type.startsWith("repl.")) this.#store.receive?.(from, message);
        else if (type.startsWith("isolation.")) this.#isolation?.receive?.(from, message);
    }
  }

  #poll(): void {
    if (this.#safeEnd.strategies.isEnding) return;
    if (!this.#peers.health.sample() && this.#election.isLeader) this.#giveUpLead();
    this.#peers.claims.observe();
    this.#promotion.noteRival();
    this.#access.tick();
    this.#check();
    this.#release?.tick(this.#coordinator?.state);
    this.#promotion.attempt();
    this.#store.tick?.();
    this.#access.observe();
    this.#peers.report();
    this.#waitLog?.tick();
    // A disk has slow moments. Without a leader nothing is written, and one slow write would count for ever.
    const { isHealthy, reason } = this.#peers.health.status;
    if (!isHealthy && reason === "disk_slow") this.#election.measureDisk?.();
  }

  /** An unhealthy leader hands over to a complete member. Without one, there is no leader for a while. */
  #giveUpLead(): void {
    if (!this.#config.transferOnUnhealthy) this.#access.failover.demoteForHealth();
    else if (!this.#election.isTransferring) {
      this.#election.transferTo(undefined, (outcome) => {
        if (outcome === "aborted" || outcome === "refused") this.#access.failover.demoteForHealth();
      });
    }
  }

  #check(): void {
    if (this.#access.mode.isSticky) return;
    // The coordinator never rejects; its states say what came of it.
    void this.#coordinator?.checkAndResolveSplitBrain();
  }

  #onEdge(event: SplitBrainEvent): void {
    this.#front?.noteEvent(event);
    if (event.detected)
      this.#env.observer.point("stale-leadership", { reason: event.reason, term: this.#election.term });
    if (event.state === "healthy" && !this.#election.isLeader) this.#access.fence.markReconciled();
    this.#access.observe();
  }
}
