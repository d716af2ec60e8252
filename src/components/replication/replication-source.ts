import { FailStopError } from "../../ports/errors.ts";
import type { NodeEnv, NodeId } from "../../ports/node.ts";
import type { Timer } from "../../ports/timers.ts";
import type { Message } from "../../ports/transport.ts";
import { type Ack, fitting, type Hello, type ReplicationMessage, snapshotMessage } from "./replication-messages.ts";
import { formatPosition, parsePosition, type Position } from "./position.ts";
import type { ReplicatedDatabase } from "./replicated-database.ts";
import { SnapshotSender } from "./snapshot-parts.ts";
import { encodeTransaction } from "./transaction.ts";

/** Sizes of what a primary sends to one replica. */
export interface StreamLimits {
  /** Transactions in one message. Default 64. */
  readonly batchMax?: number | undefined;
  /** Full messages under way. Default 8. */
  readonly windowMax?: number | undefined;
  /** Characters of a snapshot in one message. Default 131,072. */
  readonly partSize?: number | undefined;
}

export interface ReplicationSourceOptions extends Pick<NodeEnv, "clock" | "timers" | "observer"> {
  readonly database: ReplicatedDatabase;
  readonly limits?: StreamLimits | undefined;
  send(to: NodeId, message: Message): void;
  /** A replica follows a newer epoch, so this primary has been replaced. */
  onNewerEpoch?(epoch: number): void;
}

/** Between two messages to a replica that is up to date, and between two looks at those that are not. */
export const STREAM_TICK_MS = 100;
/** Time after which unacknowledged data is sent again. */
const RESEND_MS = 300;
const BATCH_MAX = 64;
const WINDOW_MAX = 8;

interface Stream {
  readonly session: number;
  /** Number of the last transaction that was sent, and of the last that is known to have arrived. */
  sent: bigint;
  acked: bigint;
  progressAtMs: number;
}

/** The primary's side of the replication. It sends each replica the transactions that it lacks, in order, and repeats lost messages. */
export class ReplicationSource {
  readonly #options: ReplicationSourceOptions;
  readonly #streams = new Map<NodeId, Stream>();
  readonly #snapshots: SnapshotSender;
  readonly #tick: Timer;
  /** Of the leadership that it serves; 0 while it serves none. */
  #epoch = 0;

  constructor(options: ReplicationSourceOptions) {
    this.#options = options;
    this.#snapshots = new SnapshotSender((to, message) => options.send(to, message), options.limits?.partSize);
    this.#tick = options.timers.create("replication stream", () => {
      this.#tick.arm(STREAM_TICK_MS);
      this.#onTick();
    });
  }

  get epoch(): number {
    return this.#epoch;
  }

  /** Serves replicas as the primary of `epoch`. */
  start(epoch: number): void {
    this.#epoch = epoch;
    this.#streams.clear();
    this.#snapshots.clear();
    this.#tick.arm(STREAM_TICK_MS);
  }

  stop(): void {
    this.#epoch = 0;
    this.#streams.clear();
    this.#snapshots.clear();
    this.#tick.cancel();
  }

  /** New transactions are durable: sends them on. */
  pump(): void {
    for (const [replica, stream] of this.#streams) this.#send(replica, stream);
  }

  receive(from: NodeId, raw: Message): void {
    const message = raw as ReplicationMessage;
    if (this.#epoch === 0) return;
    if (message.type === "repl.hello") this.#onHello(from, message);
    else if (message.type === "repl.ack") this.#onAck(from, message);
    else if (message.type === "repl.more" && message.epoch === this.#epoch)
      this.#snapshots.onMore(from, message, this.#now());
  }

  #onHello(from: NodeId, hello: Hello): void {
    const { database } = this.#options;
    const { session } = hello;
    if (hello.epoch > this.#epoch) this.#options.onNewerEpoch?.(hello.epoch);
    if (hello.epoch !== this.#epoch) return;
    if (hello.clusterId !== "" && hello.clusterId !== database.clusterId) {
      this.#streams.delete(from);
      const { clusterId } = database;
      this.#options.send(from, { type: "repl.refuse", epoch: this.#epoch, session, reason: "cluster", clusterId });
      return;
    }
    const position = parsePosition(hello.position);
    if (this.#mayStream(position)) {
      const at = position.txid;
      this.#streams.set(from, { session, sent: at, acked: at, progressAtMs: this.#now() });
      this.#send(from, this.#streams.get(from) as Stream, true);
      return;
    }
    if (!this.#snapshots.resume(from, session, { from: hello.position, nowMs: this.#now() }))
      this.#sendSnapshot(from, session, position);
  }

  /** True if the position is on the chain and all later transactions are kept. */
  #mayStream(position: Position): boolean {
    const { database } = this.#options;
    const isDurable = position.txid <= database.appliedPosition.txid;
    return isDurable && position.txid >= database.floor.txid && database.hasOnChain(position) === true;
  }

  #sendSnapshot(to: NodeId, session: number, position: Position): void {
    const { database, observer } = this.#options;
    const { clusterId } = database;
    const head = { epoch: this.#epoch, session, clusterId, isDiverged: database.hasOnChain(position) === false };
    try {
      const message = snapshotMessage(database.snapshot(), head);
      this.#snapshots.start(to, message, { from: formatPosition(position), nowMs: this.#now() });
    } catch (error) {
      if (error instanceof FailStopError) throw error;
      // One that cannot be made, or is too long for a text, is no reason for the primary to end.
      observer.point("repl.no-snapshot", { epoch: this.#epoch, to, reason: String(error) });
    }
    // Nothing more in this session, which a message that overtakes the snapshot would confirm: the replica asks again from there.
    this.#streams.delete(to);
  }

  #onAck(from: NodeId, ack: Ack): void {
    const stream = this.#streams.get(from);
    if (stream?.session !== ack.session || ack.epoch !== this.#epoch) return;
    const { txid } = parsePosition(ack.position);
    if (txid > stream.acked) {
      stream.acked = txid;
      stream.progressAtMs = this.#now();
      if (stream.sent < txid) stream.sent = txid;
    }
    // Nothing that is acknowledged and was sent again later is a gap.
    if (ack.isGap && txid === stream.acked && stream.sent > txid) this.#rewind(stream);
    this.#send(from, stream);
  }

  #onTick(): void {
    this.#snapshots.expire(this.#now());
    for (const [replica, stream] of this.#streams) {
      if (stream.sent > stream.acked && this.#now() - stream.progressAtMs >= RESEND_MS) this.#rewind(stream);
      this.#send(replica, stream, true);
    }
  }

  #rewind(stream: Stream): void {
    stream.sent = stream.acked;
    stream.progressAtMs = this.#now();
  }

  /** Sends what the window has room for; with `always`, at least where this primary is. */
  #send(to: NodeId, stream: Stream, always = false): void {
    const { database } = this.#options;
    const position = formatPosition(database.appliedPosition);
    const { batchMax = BATCH_MAX, windowMax = WINDOW_MAX } = this.#options.limits ?? {};
    let isSilent = true;
    // Transactions deleted by the retention can only be replaced by a snapshot.
    if (stream.sent < database.floor.txid) {
      this.#streams.delete(to);
      return;
    }
    for (;;) {
      const room = windowMax * batchMax - Number(stream.sent - stream.acked);
      const next = database.transactionsAfter(stream.sent, Math.min(batchMax, room));
      const batch = fitting(next);
      if (batch.length === 0 && !(always && isSilent)) return;
      isSilent = false;
      if (stream.sent === stream.acked) stream.progressAtMs = this.#now();
      stream.sent += BigInt(batch.length);
      this.#options.send(to, {
        type: "repl.tx",
        epoch: this.#epoch,
        session: stream.session,
        clusterId: database.clusterId,
        position,
        transactions: batch.map(encodeTransaction),
      });
      if (next.length < batchMax && batch.length === next.length) return;
    }
  }

  #now(): number {
    return this.#options.clock.monotonic();
  }
}
