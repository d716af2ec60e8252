import type { NodeEnv } from "../../../ports/node.ts";
import { DELAY_MS_MAX } from "../../../ports/timers.ts";
import type { Keyspace } from "../data/keyspace.ts";
import { describeDiskError, encodeFrame, readFrames, replaceFile } from "./frames.ts";
import { createImage, type Image, loadImage } from "./image.ts";

const PATH = "dump.rdb";
/** Redis checks its save points ten times a second. */
const CHECK_MS = 100;
/** Delay before a failed snapshot is tried again. */
const RETRY_MS = 5_000;
const MISCONF =
  "MISCONF Redis is configured to save RDB snapshots, but it's currently unable to persist to disk. Commands that may modify the data set are disabled, because this instance is configured to report errors during writes if RDB snapshotting fails (stop-writes-on-bgsave-error option). Please check the Redis logs for details about the RDB error.";

/** Snapshots of all data, by `save`. Writing one takes no time. */
export class Snapshots {
  /** Changes since the last snapshot. */
  changes = 0;
  /** Wall ms of the last snapshot, or of the start. */
  savedAt: number;
  hasFailed = false;
  readonly #env: NodeEnv;
  readonly #host: Keyspace;
  readonly #timer;
  /** Wall ms for which the timer is set. */
  #dueAt = Infinity;

  constructor(env: NodeEnv, host: Keyspace) {
    this.#env = env;
    this.#host = host;
    this.savedAt = env.clock.wall();
    this.#timer = env.timers.create("snapshot", () => this.#saveIfDue());
  }

  /** The error for writes, while snapshots fail. */
  get refusal(): string | undefined {
    const { settings } = this.#host;
    return this.hasFailed && settings.save.length > 0 && settings["stop-writes-on-bgsave-error"] ? MISCONF : undefined;
  }

  /** @throws {FailStopError} for a damaged file. */
  load(): void {
    const disk = this.#env.disk.now;
    if (disk?.size(PATH) !== undefined) loadImage(this.#host, readFrames(disk, PATH)?.frames[0] as Image);
  }

  /** Sets the timer for the first save point that the changes have reached. */
  schedule(): void {
    const dueAt = this.#findDueTime();
    if (this.#timer.isArmed && dueAt === this.#dueAt) return;
    this.#dueAt = dueAt;
    if (dueAt === Infinity) this.#timer.cancel();
    else this.#timer.arm(Math.min(DELAY_MS_MAX, Math.max(0, dueAt - this.#env.clock.wall()) + CHECK_MS));
  }

  #findDueTime(): number {
    let seconds = Infinity;
    for (const point of this.#host.settings.save)
      if (this.changes >= point.changes) seconds = Math.min(seconds, point.seconds);
    return this.savedAt + seconds * 1_000;
  }

  /** @returns false if the disk failed. */
  save(): boolean {
    const { disk, clock, observer } = this.#env;
    if (disk.now === undefined) return false;
    try {
      replaceFile(disk.now, PATH, encodeFrame(createImage(this.#host)));
      observer.point("redis.save", { changes: this.changes });
      [this.changes, this.savedAt, this.hasFailed] = [0, clock.wall(), false];
    } catch (error) {
      observer.point("redis.save", { changes: this.changes, error: describeDiskError(error) });
      this.hasFailed = true;
    }
    return !this.hasFailed;
  }

  #saveIfDue(): void {
    const isDue = this.#env.clock.wall() > this.#findDueTime();
    if (isDue && !this.save()) this.#timer.arm(RETRY_MS);
    else this.schedule();
  }
}
