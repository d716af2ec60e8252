import type { Disk } from "../../ports/disk.ts";
import { FailStopError } from "../../ports/errors.ts";
import { type Observer, silentObserver } from "../../ports/observer.ts";
import { FrameBuffer } from "../raft/frame-buffer.ts";
import { readFrames } from "../raft/frame-reader.ts";
import { TableBuffer } from "./command-buffer.ts";
import type { ReceiptBufferSettings } from "./receipt-buffer.ts";
import type { ReceiptAnswer, ReceiptCommand } from "./receipt-command.ts";
import {
  observeChange,
  observeRecovery,
  type ReceiptChange,
  ReceiptTable,
  type TableSnapshot,
} from "./receipt-table.ts";

export interface JournalReceiptBufferOptions extends ReceiptBufferSettings {
  readonly disk: Disk;
  /** Path of the journal; `<path>.new` is also used. No other code may use them. Default `receipts/journal`. */
  readonly path?: string;
  readonly observer?: Observer;
  /** Length from which the journal is compacted, whenever it has doubled since the last time; integer bytes ≥ 1. Default 1 MiB. */
  readonly compactBytes?: number;
}

/** A call that waits for its turn. `command` is absent when it only looks. */
interface Job {
  readonly command?: ReceiptCommand;
  /** Called when everything before it, and its own command, is durable. */
  done(answer: ReceiptAnswer | undefined): void;
  failed(error: unknown): void;
}

const COMPACT_BYTES = 1_048_576;

/**
 * {@link ReceiptBuffer} in one append-only file of a node's disk. The file contains commands, and the table is in
 * memory.
 *
 * Calls during a sync share the next one. If the file cannot be made durable, the process ends, as with the Raft log:
 * the calls reject with {@link FailStopError}, and an unhandled rejection follows.
 *
 * @example
 * const buffer = await JournalReceiptBuffer.open({ disk: env.disk, observer: env.observer });
 */
export class JournalReceiptBuffer extends TableBuffer {
  readonly #journal: ReceiptJournal;
  readonly #table: ReceiptTable;
  readonly #observer: Observer;
  readonly #compactBytes: number;
  /** Changes of the batch that is on its way to the disk. */
  #changes: ReceiptChange[] = [];
  #jobs: Job[] = [];
  #isRunning = false;
  #compactFromBytes: number;
  #failure: { readonly error: unknown } | undefined;

  private constructor(options: JournalReceiptBufferOptions) {
    super(options);
    this.#journal = new ReceiptJournal({ disk: options.disk, path: options.path ?? "receipts/journal" });
    this.#observer = options.observer ?? silentObserver;
    this.#compactBytes = options.compactBytes ?? COMPACT_BYTES;
    this.#compactFromBytes = this.#compactBytes;
    this.#table = new ReceiptTable({ onChange: (change) => this.#changes.push(change) });
  }

  /** @throws {FailStopError} when the journal is damaged, or cannot be made durable. {@link FaultlineError} `BUFFER_CONFIG` */
  static async open(options: JournalReceiptBufferOptions): Promise<JournalReceiptBuffer> {
    const buffer = new JournalReceiptBuffer(options);
    await buffer.#open();
    return buffer;
  }

  async #open(): Promise<void> {
    await this.#journal.replay(this.#table);
    this.#changes = [];
    for (const receipt of this.#table.list()) observeRecovery(this.#observer, receipt);
  }

  protected submit(command: ReceiptCommand): Promise<ReceiptAnswer> {
    return new Promise((resolve, reject) => {
      this.#enqueue({ command, done: (answer) => resolve(answer as ReceiptAnswer), failed: reject });
    });
  }

  protected read<T>(look: (table: ReceiptTable) => T): Promise<T> {
    return new Promise((resolve, reject) => {
      this.#enqueue({ done: () => resolve(look(this.#table)), failed: reject });
    });
  }

  #enqueue(job: Job): void {
    if (this.#failure !== undefined) {
      job.failed(this.#failure.error);
      return;
    }
    this.#jobs.push(job);
    if (!this.#isRunning) void this.#run();
  }

  /** One batch after the other. A rejection leaves this promise unhandled and ends the process. */
  async #run(): Promise<void> {
    this.#isRunning = true;
    while (this.#jobs.length > 0) {
      const jobs = this.#jobs;
      this.#jobs = [];
      try {
        const answers = jobs.map(({ command }) => (command === undefined ? undefined : this.#step(command)));
        await this.#journal.write();
        this.#finish(jobs, answers);
        if (this.#journal.bytes >= this.#compactFromBytes) await this.#compact();
      } catch (error) {
        this.#failure = { error };
        for (const job of [...jobs, ...this.#jobs]) job.failed(error);
        throw error;
      }
    }
    this.#isRunning = false;
  }

  /** A command without effect is not stored in the journal. */
  #step(command: ReceiptCommand): ReceiptAnswer {
    const before = this.#table.version;
    const answer = this.#table.step(command);
    if (this.#table.version !== before) this.#journal.add(command);
    return answer;
  }

  #finish(jobs: readonly Job[], answers: readonly (ReceiptAnswer | undefined)[]): void {
    for (const change of this.#changes) observeChange(this.#observer, change);
    this.#changes = [];
    for (const [i, job] of jobs.entries()) job.done(answers[i]);
  }

  async #compact(): Promise<void> {
    await this.#journal.compact(this.#table.snapshot());
    const doubled = 2 * this.#journal.bytes;
    this.#compactFromBytes = doubled > this.#compactBytes ? doubled : this.#compactBytes;
  }
}

/** A journal begins with the table as it was, or with nothing; commands that had an effect follow. */
type Frame = readonly ["table", TableSnapshot] | readonly ["command", ReceiptCommand];

/** The file behind a journalled buffer: commands in the order in which they took effect, each durable before it is answered. */
class ReceiptJournal {
  readonly #disk: Disk;
  readonly #path: string;
  readonly #frames = new FrameBuffer();
  #bytes = 0;

  constructor(options: { readonly disk: Disk; readonly path: string }) {
    this.#disk = options.disk;
    this.#path = options.path;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /**
   * Brings a new table to where the last life left it, and repairs a torn tail. Call once, first.
   *
   * @returns whether there was a journal.
   * @throws {FailStopError} when it is damaged before its end.
   */
  async replay(table: ReceiptTable): Promise<boolean> {
    const path = this.#path;
    const stored = await this.#disk.read(path);
    if (stored === undefined) await this.#disk.write(path, new Uint8Array(0));
    else {
      const { frames, length } = readFrames(stored, path);
      for (const { value } of frames) apply(table, value as Frame);
      if (length < stored.length) await this.#disk.truncate(path, length);
      this.#bytes = length;
    }
    // A killed process may have left its last words in the page cache alone, and what was read is answered as if it were durable.
    await this.#durably("sync", () => this.#disk.sync(path));
    await this.#durably("syncDirectory", () => this.#disk.syncDirectory(directoryOf(path)));
    return stored !== undefined;
  }

  /** Adds a command to the next {@link write}. */
  add(command: ReceiptCommand): void {
    this.#frames.add(["command", command] satisfies Frame);
  }

  /** Makes what was added durable, with one sync. @throws {FailStopError} */
  async write(): Promise<void> {
    if (this.#frames.isEmpty) return;
    const bytes = this.#frames.take();
    await this.#durably("append", async () => {
      await this.#disk.append(this.#path, bytes);
      await this.#disk.sync(this.#path);
    });
    this.#bytes += bytes.length;
  }

  /** Replaces the file by one that says the same at less length. At every moment either of them is whole. @throws {FailStopError} */
  async compact(snapshot: TableSnapshot): Promise<void> {
    const fresh = `${this.#path}.new`;
    const frames = new FrameBuffer();
    frames.add(["table", snapshot] satisfies Frame);
    const bytes = frames.take();
    await this.#durably("compaction", async () => {
      await this.#disk.write(fresh, bytes);
      await this.#disk.sync(fresh);
      await this.#disk.rename(fresh, this.#path);
      await this.#disk.syncDirectory(directoryOf(this.#path));
    });
    this.#bytes = bytes.length;
  }

  /** After a failure, the content of the disk is unknown (fsyncgate), so the process must stop. */
  async #durably(what: string, work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (error) {
      throw new FailStopError(
        "The receipt journal could not be made durable; nothing that depends on it may be answered.",
        { file: this.#path, operation: what },
        { cause: error },
      );
    }
  }
}

function apply(table: ReceiptTable, frame: Frame): void {
  if (frame[0] === "table") table.load(frame[1]);
  else table.step(frame[1]);
}

function directoryOf(path: string): string {
  const slash = path.lastIndexOf("/");
  return slash < 0 ? "" : path.slice(0, slash);
}
