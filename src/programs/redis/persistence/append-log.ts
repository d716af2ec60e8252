import { FailStopError } from "../../../ports/errors.ts";
import type { NodeEnv } from "../../../ports/node.ts";
import type { Keyspace } from "../data/keyspace.ts";
import { describeDiskError, encodeFrame, readFrames, replaceFile } from "./frames.ts";
import { createImage, type Image } from "./image.ts";

const PATH = "appendonly.aof";
/** Interval of `appendfsync everysec`, and of attempts after an error. */
const SYNC_MS = 1_000;
/** With `appendfsync everysec`, the longest time for which writes stay in memory because a sync is running. */
const POSTPONE_MS = 2_000;
/** With `appendfsync no`, Linux writes dirty pages back after this time. */
const WRITEBACK_MS = 30_000;
/** The file is rewritten when it has doubled and is larger than this. */
const REWRITE_BYTES_MIN = 64 * 1_048_576;

/** A command that changed data. It has the same effect when it runs again with the clock at `wallMs`. */
export type LoggedWrite = readonly [wallMs: number, database: number, words: readonly string[]];

/**
 * The append-only file: an image, and frames of later writes. A frame holds whole transactions and scripts, so a
 * torn write never leaves half of one. Writes reach the file before their replies leave, with one exception that
 * Redis has too: under `appendfsync everysec`, they are postponed while a sync is running.
 */
export class AppendLog {
  /** The error for writes, while the file cannot be written. */
  refusal: string | undefined;
  readonly #env: NodeEnv;
  readonly #host: Keyspace;
  readonly #timer;
  /** Armed while writes are postponed. */
  readonly #postponement;
  #pending: LoggedWrite[] = [];
  /** Size of the file now, and after its last rewrite. */
  #bytes = 0;
  #baseBytes = 0;
  /** True if the file must be replaced, because appending would not make it complete. */
  #isOutdated = false;
  #isUnsynced = false;
  /** Output that waits for the running sync, and for the next one. */
  #syncing: (() => void)[] | undefined;
  #waiting: (() => void)[] = [];

  constructor(env: NodeEnv, host: Keyspace) {
    this.#env = env;
    this.#host = host;
    this.#timer = env.timers.create("append-only file", () => {
      this.flush();
      if (this.refusal === undefined) this.#sync();
    });
    this.#postponement = env.timers.create("postponed writes", () => {
      this.#flushNow();
    });
  }

  /** Reads the file, and cuts off a torn end. @throws {FailStopError} for a damaged image. */
  load(): { readonly image: Image; readonly writes: readonly LoggedWrite[] } {
    const disk = this.#env.disk.now;
    const { frames: [image = [], ...batches] = [], bytes = 0 } = (disk && readFrames(disk, PATH)) ?? {};
    this.#bytes = this.#baseBytes = bytes;
    this.#isOutdated = bytes === 0 || disk?.size(PATH) !== bytes;
    // A killed process may have left data in the page cache.
    this.#isUnsynced = true;
    return { image: image as Image, writes: (batches as LoggedWrite[][]).flat() };
  }

  add(write: LoggedWrite): void {
    this.#pending.push(write);
  }

  /** Replaces the file with an image of the data, after the current command. */
  rewrite(): void {
    this.#isOutdated = true;
  }

  /** Writes the pending commands, and then releases output: with `appendfsync always`, once they are durable. */
  release(send: () => void): void {
    this.flush();
    if (this.#isUnsynced && this.#isStrict) this.#waiting.push(send);
    else if (this.#waiting.length > 0) this.#waiting.push(send);
    else if (this.#syncing !== undefined && (this.#isStrict || this.#syncing.length > 0)) this.#syncing.push(send);
    else send();
    if (this.#waiting.length > 0) this.#sync();
  }

  /** Writes the pending commands into the page cache, unless a running sync postpones them. @throws {FailStopError} */
  flush(): void {
    if (!this.#isPostponing) this.#flushNow();
    else if (!this.#postponement.isArmed) this.#postponement.arm(POSTPONE_MS);
  }

  /** Makes everything durable before the process ends. */
  close(): void {
    this.#flushNow();
    try {
      if (this.#host.settings.appendonly) this.#env.disk.now?.sync(PATH);
    } catch (error) {
      this.#fail(error);
    }
  }

  get #isStrict(): boolean {
    return this.#host.settings.appendonly && this.#host.settings.appendfsync === "always";
  }

  get #isPostponing(): boolean {
    if (this.#syncing === undefined || this.#pending.length === 0 || this.#isOutdated) return false;
    return this.#host.settings.appendonly && this.#host.settings.appendfsync === "everysec";
  }

  /** @throws {FailStopError} */
  #flushNow(): void {
    if (this.#postponement.isArmed) this.#postponement.cancel();
    const { appendonly, appendfsync } = this.#host.settings;
    if (!appendonly) {
      if (this.#pending.length > 0) this.#pending = [];
      this.refusal = undefined;
      return;
    }
    try {
      this.#write();
      this.refusal = undefined;
    } catch (error) {
      this.#fail(error);
    }
    if (this.#timer.isArmed || (this.refusal === undefined && !this.#isUnsynced)) return;
    this.#timer.arm(appendfsync === "no" && this.refusal === undefined ? WRITEBACK_MS : SYNC_MS);
  }

  /** @throws {DiskError} */
  #write(): void {
    const disk = this.#env.disk.now;
    if (this.#isOutdated || this.#bytes > Math.max(REWRITE_BYTES_MIN, 2 * this.#baseBytes)) {
      const frame = encodeFrame(createImage(this.#host));
      if (disk !== undefined) replaceFile(disk, PATH, frame);
      this.#bytes = this.#baseBytes = frame.length;
      this.#isOutdated = this.#isUnsynced = false;
    } else if (this.#pending.length > 0) {
      const frame = encodeFrame(this.#pending);
      disk?.append(PATH, frame);
      this.#bytes += frame.length;
      this.#isUnsynced = true;
    }
    this.#pending = [];
  }

  #sync(): void {
    if (this.#syncing !== undefined || (!this.#isUnsynced && this.#waiting.length === 0)) return;
    const covered = (this.#syncing = this.#waiting);
    this.#waiting = [];
    this.#isUnsynced = false;
    const finish = (): void => {
      this.#syncing = undefined;
      if (this.#postponement.isArmed) this.#flushNow();
      for (const send of covered) send();
      if (this.#waiting.length > 0) this.#sync();
      else if (this.#isUnsynced || this.refusal !== undefined) this.#timer.arm(SYNC_MS);
    };
    this.#env.disk.sync(PATH).then(finish, (error: unknown) => {
      this.#isOutdated = true;
      this.#fail(error);
      finish();
    });
  }

  /** @throws {FailStopError} with `appendfsync always`, as redis-server exits then. */
  #fail(error: unknown): void {
    const reason = describeDiskError(error);
    if (this.#isStrict) throw new FailStopError(`Redis cannot write ${PATH} with appendfsync always: ${reason}.`);
    this.refusal = `MISCONF Errors writing to the AOF file: ${reason}`;
  }
}
