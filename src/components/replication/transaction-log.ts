import type { Disk } from "../../ports/disk.ts";
import { FailStopError } from "../../ports/errors.ts";
import type { Plain } from "../../ports/transport.ts";
import { requireOwner } from "../raft/disk-owner.ts";
import type { DiskRoom } from "../raft/disk-room.ts";
import { FrameBuffer, HEADER_BYTES } from "../raft/frame-buffer.ts";
import { readFrames } from "../raft/frame-reader.ts";
import { LogSpace } from "./log-space.ts";
import { formatPosition, parsePosition, START, type Position } from "./position.ts";
import type { EpochMark } from "./chain.ts";
import { decodeTransaction, encodeTransaction, type Transaction } from "./transaction.ts";

/** A state from which the transactions after it lead to the present. */
export interface Checkpoint {
  readonly position: Position;
  /** The state there; `null` when the state machine keeps its own. */
  readonly state: Plain;
  /** Where the epochs of the chain up to it end. */
  readonly marks: readonly EpochMark[];
}

export interface LogContent {
  readonly checkpoint: Checkpoint | undefined;
  /** In order, without a gap; those up to the checkpoint's position are kept for replicas that lag. */
  readonly transactions: readonly Transaction[];
  /** Largest epoch that was ever seen. */
  readonly maxEpoch: number;
  /** `""` while none is known. */
  readonly clusterId: string;
}

type StoredMark = readonly [epoch: number, position: string];
type Frame =
  | readonly ["checkpoint", string, Plain, readonly StoredMark[]]
  | readonly ["tx", Plain]
  | readonly ["epoch", number]
  | readonly ["cluster", string]
  | readonly ["owner", string];

/**
 * The file of a replicated database: transactions, and checkpoints of which the last one counts.
 *
 * A frame is durable before any answer depends on it. The next start removes a torn end. Damage before the end, or a
 * failed sync, stops the process. Before that, the unsynced part is cut off, so that a new process does not take the
 * page cache for durable data. On a full disk all writes wait. A file of another node also stops the process.
 */
export class TransactionLog {
  readonly #disk: Disk;
  readonly #directory: string;
  readonly #path: string;
  readonly #owner: string;
  readonly #room: DiskRoom | undefined;
  /** True if the file names its owner. */
  #isOwned = false;
  #frames = new FrameBuffer();
  /** Of the file as it is once everything is written. */
  #space = new LogSpace();
  /** A whole file that takes the place of the present one. */
  #replacement: Uint8Array | undefined;
  #waiting: (() => void)[] = [];
  #isWriting = false;
  /** Length of the file that is durable for sure. */
  #durableLength = 0;

  /**
   * @param options.room  Waits for space on a full disk; without it, a full disk stops the process. @param
   * options.owner  Owner of the file; `""` for none.
   */
  constructor(options: {
    readonly disk: Disk;
    readonly directory: string;
    readonly owner: string;
    readonly room?: DiskRoom | undefined;
  }) {
    this.#owner = options.owner;
    this.#room = options.room;
    this.#disk = options.disk;
    this.#directory = options.directory;
    this.#path = `${options.directory}/log`;
  }

  /** Reads what a former life stored, and repairs a torn tail. Call once, first. @throws {FailStopError} when it is damaged, or another node's. */
  async load(): Promise<LogContent> {
    const stored = await this.#disk.read(this.#path);
    const { frames, length } = readFrames(stored ?? new Uint8Array(0), this.#path);
    this.#checkOwner(frames.map(({ value }) => value as Frame));
    if (stored === undefined) await this.#disk.write(this.#path, new Uint8Array(0));
    if (stored !== undefined && length < stored.length) await this.#disk.truncate(this.#path, length);
    // A killed process may have left its last words in the page cache alone, and what was read counts as durable.
    await this.#disk.sync(this.#path);
    await this.#disk.syncDirectory(this.#directory);
    this.#durableLength = length;
    for (const { value, bytes } of frames) this.#space.add(HEADER_BYTES + bytes, (value as Frame)[0] === "tx");
    return fold(frames.map(({ value }) => value as Frame));
  }

  append(transaction: Transaction): void {
    this.#add(["tx", encodeTransaction(transaction)]);
  }
  saveEpoch(epoch: number): void {
    this.#add(["epoch", epoch]);
  }
  saveClusterId(id: string): void {
    this.#add(["cluster", id]);
  }

  /**
   * Saves a new checkpoint. The file is rewritten only when half of it is obsolete: a rewrite at every checkpoint
   * would copy all retained transactions each time, at a cost that grows with their square.
   *
   * @param content  Its transactions are the last ones that were appended.
   */
  saveCheckpoint(content: LogContent & { readonly checkpoint: Checkpoint }): void {
    if (this.#space.isHalfObsolete(content.transactions.length)) this.replace(content);
    else this.#add(frameOf(content.checkpoint));
  }

  /** Replaces the whole file by what `content` says, which holds everything that was appended so far. At every moment one of them is whole. */
  replace(content: LogContent): void {
    const { checkpoint, transactions, maxEpoch, clusterId } = content;
    this.#frames = new FrameBuffer();
    this.#space = new LogSpace();
    this.#isOwned = this.#owner === "";
    if (checkpoint !== undefined) this.#add(frameOf(checkpoint));
    this.saveEpoch(maxEpoch);
    if (clusterId !== "") this.saveClusterId(clusterId);
    for (const one of transactions) this.append(one);
    this.#replacement = this.#frames.take();
    // The old buffer has grown to the size of the whole file.
    this.#frames = new FrameBuffer();
  }

  #checkOwner(frames: readonly Frame[]): void {
    const owners = frames.flatMap((frame) => (frame[0] === "owner" ? [frame[1]] : []));
    if (this.#owner !== "") for (const owner of owners) requireOwner(owner, this.#owner, this.#path);
    this.#isOwned = this.#owner === "" || owners.length > 0;
  }

  /** The first frame of all says whose file it is. */
  #add(frame: Frame): void {
    if (!this.#isOwned) {
      this.#isOwned = true;
      this.#add(["owner", this.#owner]);
    }
    this.#frames.add(frame);
    this.#space.add(this.#frames.lastBytes, frame[0] === "tx");
  }

  /** Runs `then` once everything said so far is durable: at once when it is. */
  whenDurable(then: () => void): void {
    if (!this.#isWriting && this.#frames.isEmpty && this.#replacement === undefined) {
      then();
      return;
    }
    this.#waiting.push(then);
    if (!this.#isWriting) void this.#flush();
  }

  /** Group commit: what arrives while one sync runs goes into the next. A rejection leaves this promise unhandled and ends the process. */
  async #flush(): Promise<void> {
    this.#isWriting = true;
    while (this.#waiting.length > 0) {
      const waiting = this.#waiting;
      this.#waiting = [];
      await this.#write();
      for (const then of waiting) then();
    }
    this.#isWriting = false;
  }

  async #write(): Promise<void> {
    const replacement = this.#replacement;
    const bytes = this.#frames.isEmpty ? undefined : this.#frames.take();
    this.#replacement = undefined;
    try {
      if (replacement !== undefined) await this.#replaceFile(replacement);
      if (bytes === undefined) return;
      await this.#fit(() => this.#disk.append(this.#path, bytes));
      await this.#disk.sync(this.#path);
      this.#durableLength += bytes.length;
    } catch (error) {
      // Of no use to a disk that takes nothing any more; there the stop alone is left.
      await this.#disk.truncate(this.#path, this.#durableLength).catch(() => undefined);
      throw new FailStopError(
        "The transaction log could not be made durable; nothing that depends on it may be answered.",
        { file: this.#path },
        { cause: error },
      );
    }
  }

  async #replaceFile(bytes: Uint8Array): Promise<void> {
    const fresh = `${this.#path}.new`;
    await this.#fit(() => this.#disk.write(fresh, bytes));
    await this.#disk.sync(fresh);
    await this.#disk.rename(fresh, this.#path);
    this.#durableLength = bytes.length;
    await this.#disk.syncDirectory(this.#directory);
  }

  #fit(write: () => Promise<void>): Promise<void> {
    return this.#room === undefined ? write() : this.#room.fit(write);
  }
}

function fold(frames: readonly Frame[]): LogContent {
  let checkpoint: Checkpoint | undefined;
  const transactions: Transaction[] = [];
  let maxEpoch = 0;
  let clusterId = "";
  for (const frame of frames) {
    if (frame[0] === "checkpoint") {
      const [, position, state, marks] = frame;
      checkpoint = { position: parsePosition(position), state, marks: marks.map(markOf) };
    } else if (frame[0] === "epoch") maxEpoch = Math.max(maxEpoch, frame[1]);
    else if (frame[0] === "cluster") clusterId = frame[1];
    else if (frame[0] === "tx") {
      const transaction = decodeTransaction(frame[1]);
      transactions.push(transaction);
      maxEpoch = Math.max(maxEpoch, transaction.epoch);
    }
  }
  return { checkpoint, transactions, maxEpoch, clusterId };
}

function frameOf({ position, state, marks }: Checkpoint): Frame {
  const stored = marks.map((mark): StoredMark => [mark.epoch, formatPosition(mark.position)]);
  return ["checkpoint", formatPosition(position), state, stored];
}

function markOf([epoch, position]: StoredMark): EpochMark {
  return { epoch, position: parsePosition(position) };
}

/** The checkpoint of a database that never had a transaction. */
export function firstCheckpoint(state: Plain): Checkpoint {
  return { position: START, state, marks: [] };
}
