import type { NodeEnv, NodeId } from "../../ports/node.ts";
import { DatabaseError, NotPrimaryError } from "../../ports/database-errors.ts";
import { FaultlineError, SplitBrainDetectedError } from "../../ports/errors.ts";
import type { Message, Plain } from "../../ports/transport.ts";
import { KvStateMachine, type KvChanges } from "../../components/replication/kv-store.ts";
import type { Leaser } from "../../components/replication/leaser.ts";
import { formatPosition, hex16, type Position } from "../../components/replication/position.ts";
import { ReplicatedDatabase, type AppliedBy } from "../../components/replication/replicated-database.ts";
import { ReplicationReplica, type ReplicaState } from "../../components/replication/replication-replica.ts";
import { ReplicationSource, type StreamLimits } from "../../components/replication/replication-source.ts";
import type { StateMachine, Transaction } from "../../components/replication/transaction.ts";
import type { HaltConfig } from "./config.ts";
import { HaltSides } from "./halt-sides.ts";
import { Link } from "./link.ts";
import {
  writeOutcome,
  type Committed,
  type ReplicaWrites,
  type ReplicationFacts,
  type StoreBackend,
  type StoreWrite,
  type WriteOutcome,
} from "./store-backend.ts";

export interface AsyncStoreOptions {
  readonly env: NodeEnv;
  readonly leaser: Leaser;
  readonly retentionMs: number;
  readonly limits?: StreamLimits;
  /** Default: keys and values in memory. */
  readonly machine?: DatabaseMachine;
  /** Settings for writes at replicas; `undefined`: replicas refuse them. */
  readonly halt: Required<HaltConfig> | undefined;
  /** True if the gate accepts writes. */
  mayWrite(): boolean;
  /** Way in which this node leaves its own chain. */
  readonly resync: "snapshot" | "rollback";
  /** It was to go back, and there is no way. */
  onStuck(error: SplitBrainDetectedError): void;
}

/** Storage of the data. If it has keys, clients can read and write them. */
export interface DatabaseMachine extends StateMachine {
  get?(key: string): Plain;
  /** True if this node may have voted or acknowledged entries on a disk that is gone. */
  readonly hasLostDisk?: boolean | undefined;
  /** False while the state is ahead of an empty log, so that this node cannot lead. */
  readonly mayLead?: boolean;
}

/** Time limit for finding the new primary of a rollback. */
const ROLLBACK_MS_MAX = 1_000;

/**
 * Number of recovered transactions to report after a restart. It exceeds one sync, so it includes those that became
 * durable at the end.
 */
const RECOVERED_SHOWN = 64n;

/**
 * {@link StoreBackend} like LiteFS: a write is done when it is on the primary's own disk, and replicas receive it
 * afterwards.
 *
 * Transactions that no replica received are lost to the cluster when another node becomes primary. The old primary
 * reports them and keeps a copy. Reads are local on every node, and may be old.
 */
export class AsyncStore implements StoreBackend {
  readonly #env: NodeEnv;
  readonly #leaser: Leaser;
  readonly #machine: DatabaseMachine;
  readonly #database: ReplicatedDatabase;
  readonly #source: ReplicationSource;
  readonly #replica: ReplicationReplica;
  readonly #halt: HaltSides | undefined;
  /** Callback for the end of a rollback, or for its failure. */
  #onSettled: ((state: ReplicaState) => void) | undefined;

  constructor(options: AsyncStoreOptions) {
    const { env, leaser, retentionMs, resync, halt } = options;
    const { id, disk, clock, timers, observer } = env;
    this.#env = env;
    this.#leaser = leaser;
    this.#machine = options.machine ?? new KvStateMachine();
    const store = new Link<AsyncStore>();
    this.#database = new ReplicatedDatabase({
      id,
      disk,
      clock,
      timers,
      machine: this.#machine,
      retention: { retentionMs },
      onApplied: (transaction, by, epoch) => {
        store.part.#onApplied(transaction, by, epoch);
      },
      onEpoch: (epoch) => {
        env.observer.point("repl.epoch", { epoch });
      },
    });
    const database = this.#database;
    const send = (to: NodeId, message: Message): void => {
      env.transport.send(to, message);
    };
    this.#source = new ReplicationSource({ database, clock, timers, observer, send, limits: options.limits });
    this.#replica = new ReplicationReplica({
      id,
      database,
      clock,
      timers,
      observer,
      send,
      resync,
      images: this.#machine.images,
      onState: (state) => {
        if (state === "streaming" || state === "stuck") this.#onSettled?.(state);
      },
      onStuck: (error) => {
        options.onStuck(error);
      },
    });
    if (halt !== undefined)
      this.#halt = new HaltSides({
        env,
        config: halt,
        database,
        replica: this.#replica,
        mayWrite: () => options.mayWrite(),
      });
    store.connect(this);
  }

  get maxEpoch(): number {
    return this.#database.maxEpoch;
  }
  get canRead(): boolean {
    return this.#replica.state !== "restoring";
  }
  get isReconciled(): boolean {
    return this.#replica.state === "streaming";
  }
  get waitsFor(): string | undefined {
    switch (this.#replica.state) {
      case "refused":
        return "its data belong to another cluster. Empty its folders to join this one";
      case "stuck":
        return "it has no checkpoint to roll back to. Empty its folders";
      case "restoring":
        return "it is receiving the whole database";
      default:
        return undefined;
    }
  }
  get isDiskFull(): boolean {
    return this.#database.isDiskFull;
  }
  get lagMs(): number {
    const { lagMs } = this.#replica;
    return this.#source.epoch !== 0 || lagMs === Infinity ? 0 : lagMs;
  }

  get replication(): ReplicationFacts {
    const database = this.#database;
    return { database, clusterId: database.clusterId, lagMs: this.#source.epoch === 0 ? this.#replica.lagMs : 0 };
  }

  async open(): Promise<void> {
    await this.#database.open();
    const { appliedPosition, floor } = this.#database;
    const { txid } = appliedPosition;
    const from = txid - RECOVERED_SHOWN < floor.txid ? floor.txid : txid - RECOVERED_SHOWN;
    const last = this.#database.transactionsAfter(from, Number(RECOVERED_SHOWN));
    for (const { position, epoch } of last) this.#observeRecovered(position, epoch);
    if (last.length === 0 && txid > 0n) this.#observeRecovered(appliedPosition, this.#database.epoch);
  }

  get(key: string): Plain {
    return this.#machine.get?.(key) ?? null;
  }

  async promote(epoch: number): Promise<void> {
    if (this.#replica.state === "restoring")
      throw new FaultlineError("REPLICATION_BUSY", "a snapshot of the last primary is being put in place.", { epoch });
    this.#replica.stop();
    this.#halt?.advance();
    const lease = await this.#leaser.acquire();
    await this.#joinCluster();
    await this.#database.adoptEpoch(epoch);
    if (lease.epoch === epoch && lease.isValid) {
      this.#source.start(epoch);
      this.#halt?.lead(epoch);
    } else throw new FaultlineError("LEASE_ENDED", "the lease ended before the store was ready.", { epoch });
  }

  demote(): void {
    this.#source.stop();
    this.#halt?.demote();
  }

  async rollback(): Promise<"done" | "pending"> {
    this.demote();
    const primary = this.#leaser.primaryInfo();
    if (primary === undefined || primary.node === this.#env.id) return "pending";
    this.#replica.follow(primary.node, primary.epoch);
    const state = await this.#settled();
    if (state === "stuck") throw new SplitBrainDetectedError("there is no position to go back to.", { ...primary });
    return state === "streaming" ? "done" : "pending";
  }

  flush(): Promise<void> {
    return this.#database.flush();
  }

  /** Follows the current primary, or the last known one. */
  tick(): void {
    const primary = this.#leaser.primaryInfo();
    if (primary !== undefined && primary.node !== this.#env.id && this.#source.epoch === 0)
      this.#replica.follow(primary.node, primary.epoch);
    this.#halt?.advance();
    this.#env.observer.state("position", formatPosition(this.#database.appliedPosition), {
      epoch: this.#database.epoch,
    });
  }

  get replicaWrites(): ReplicaWrites | undefined {
    return this.#source.epoch === 0 ? this.#halt : undefined;
  }

  releaseLocks(): void {
    this.#halt?.stop();
  }

  write(write: StoreWrite, done: (outcome: WriteOutcome) => void): void {
    const { key, value, client, seq, epoch } = write;
    const changes: KvChanges = { operation: "write", key, value, client, seq };
    if (this.#source.epoch !== epoch) {
      done({ status: "refused" });
      return;
    }
    if (this.#halt?.isHalted === true) {
      const isWaiting = this.#halt.afterwards(() => {
        this.write(write, done);
      });
      if (!isWaiting) done({ status: "refused" });
      return;
    }
    this.#database.commit(epoch, changes).then(
      ({ result }) => {
        done(writeOutcome(result));
      },
      (error: unknown) => {
        // Refused before it became a transaction.
        if (!(error instanceof DatabaseError) && !(error instanceof FaultlineError)) throw error;
        done({ status: "refused" });
      },
    );
  }

  async commit(epoch: number, changes: Plain): Promise<Committed> {
    await this.#unhalted();
    if (this.#source.epoch !== epoch) throw new NotPrimaryError(this.#leaser.primaryInfo()?.node, { epoch });
    const { transaction, result } = await this.#database.commit(epoch, changes);
    return { position: transaction.position, result };
  }

  receive(from: NodeId, message: Message): void {
    if (!this.#env.peers.includes(from)) return;
    this.#source.receive(from, message);
    this.#replica.receive(from, message);
    this.#halt?.receive(from, message);
  }

  /** Waits for a replica that has the right to write in this node's place. */
  #unhalted(): Promise<void> {
    const halt = this.#halt;
    if (halt?.isHalted !== true) return Promise.resolve();
    return new Promise((resolve, reject) => {
      if (!halt.afterwards(resolve))
        reject(new FaultlineError("REPLICATION_BUSY", "a replica writes, and too many wait for it.", {}));
    });
  }

  /** The state in which the replica came to rest; whichever it is in when that takes too long. */
  #settled(): Promise<ReplicaState> {
    const { state } = this.#replica;
    if (state === "streaming" || state === "stuck") return Promise.resolve(state);
    return new Promise((resolve) => {
      const end = (last: ReplicaState): void => {
        this.#onSettled = undefined;
        timeout.cancel();
        resolve(last);
      };
      const timeout = this.#env.timers.create("rollback", () => {
        end(this.#replica.state);
      });
      timeout.arm(ROLLBACK_MS_MAX);
      this.#onSettled = end;
    });
  }

  /** The first primary of all names the cluster; a later one of another name never serves it. */
  async #joinCluster(): Promise<void> {
    const database = this.#database;
    const { random } = this.#env;
    const drawn = [random.uint32(), random.uint32()].map((part) => part.toString(16).padStart(8, "0")).join("");
    const name = await this.#leaser.setClusterId(database.clusterId === "" ? `CL${drawn}` : database.clusterId);
    if (database.clusterId === "") await database.setClusterId(name);
    else if (database.clusterId !== name)
      throw new FaultlineError("CLUSTER_MISMATCH", `this node's data belong to cluster ${database.clusterId}.`, {
        name,
      });
  }

  #observeRecovered({ txid, checksum }: Position, epoch: number): void {
    this.#env.observer.point("repl.recover", { epoch, txid: String(txid), checksum: hex16(checksum) });
  }

  #onApplied(transaction: Transaction, by: AppliedBy, epoch: number): void {
    this.#observe(transaction, by, epoch);
    this.#source.pump();
    this.#halt?.advance();
  }

  #observe(transaction: Transaction, by: AppliedBy, streamEpoch: number): void {
    const { position, preChecksum, epoch, changes } = transaction;
    if (by === "recover") return;
    const { observer } = this.#env;
    const at = { txid: String(position.txid), checksum: hex16(position.checksum) };
    if (by === "apply") {
      observer.point("repl.apply", { epoch, stream: streamEpoch, ...at });
      return;
    }
    const { client = "", seq = 0, key = "" } = changes as Partial<KvChanges>;
    const origin = by === "post" && this.#halt !== undefined ? { halt: this.#halt.origin(transaction) } : {};
    observer.point("repl.commit", { epoch, ...at, pre: hex16(preChecksum), client, seq, key, ...origin });
  }
}
