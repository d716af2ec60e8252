import type { Disk, DiskCall } from "../../ports/disk.ts";
import { DiskError } from "../../ports/errors.ts";
import type { Scheduler } from "../../ports/scheduler.ts";
import type { Micros, RecordId } from "../../trace/record.ts";
import type { ActiveEffects } from "./active-effects.ts";
import type { Attributes } from "./attributes.ts";
import type { DiskImage } from "./disk-image.ts";
import type { DiskOperations, Issued } from "./disk-operations.ts";
import type { ExternalFiles } from "./node-files.ts";
import type { Caller } from "./process-disk.ts";
import type { SimFile } from "./sim-file.ts";

/** The disk of a simulated process. */
export interface VolumeDisk extends Disk {
  openVolume(scheduler: Scheduler): Volume;
  /** Lets the faults of this disk act on the files of a real process from now on. */
  attach(files: ExternalFiles): void;
  /** Records the calls on those files that a fault has refused. @returns true if there were any, or if a fault has damaged a file. */
  checkAttached(): boolean;
  /** The process has got SIGKILL. */
  onKill(): void;
}

/** An open file, as far as it remembers failed syncs. Linux reports each failure once to each file that was open at that moment. */
export interface SyncErrors {
  seenFailures: number;
}

export interface SyncRequest {
  readonly open: SyncErrors;
  /** True for O_DSYNC, which covers only the write that has just been made. */
  readonly isOfLastWrite?: boolean;
}

/** The parts of a disk that a {@link Volume} uses. */
export interface Device {
  readonly image: () => DiskImage;
  readonly operations: DiskOperations;
  readonly effects: ActiveEffects;
  readonly issueSync: (file: SimFile, path: string, request: SyncRequest) => Issued<undefined>;
  readonly issueDirectorySync: (directory: string) => Issued<undefined>;
}

/** A blocking call ignores a shorter latency, µs, so that an ordinary write does not make its process busy. */
const BLOCKING_US_MIN = 100;
/** The speed at which a write is copied into the page cache: 1 GB/s. */
const COPIED_BYTES_PER_US = 1_000;

/** An append that takes so long to copy that a kill can interrupt it. */
export interface LongAppend {
  readonly file: SimFile;
  readonly path: string;
  /** The size of the file before it, and the version after it. */
  readonly offset: number;
  readonly version: number;
  readonly endsAtUs: Micros;
}

/**
 * A disk as the file system of one process. Each call takes effect at once, and throws {@link DiskError}. Its time
 * passes in {@link Volume.block} or {@link Volume.await}, which must follow each system call.
 */
export class Volume {
  readonly #device: Device;
  readonly #caller: Caller;
  readonly #scheduler: Scheduler;
  /** True if the current system call used the device. */
  #isUsed = false;
  /** The sync of the current system call. */
  #sync: Issued<undefined> | undefined;
  /** The time that the current system call needs to copy its bytes. */
  #copyUs = 0;
  /** The last change of this process, if it is such an append. */
  longAppend: LongAppend | undefined;

  constructor(device: Device, caller: Caller, scheduler: Scheduler) {
    this.#device = device;
    this.#caller = caller;
    this.#scheduler = scheduler;
  }

  get wasWiped(): boolean {
    return this.#device.image().isReplacement;
  }

  /** Size and free space, in bytes. */
  get space(): { readonly capacity: number; readonly used: number } {
    return this.#device.image();
  }

  get(path: string): SimFile | undefined {
    return this.#device.image().names.get(path);
  }

  /** Names in a directory, whiteouts included; `undefined` if there are none. */
  list(directory: string): ReadonlySet<string> | undefined {
    return this.#device.image().names.namesIn(directory);
  }

  nextInode(): number {
    return ++this.#device.image().lastInode;
  }

  /** Creates a file in place of whatever has the name. */
  create(path: string, attributes: Attributes): SimFile {
    const file = this.#change("write", path, (image) => image.create(path, attributes));
    // `open` changes only cached names; the first write waits for the device.
    if (attributes.kind === "file") this.#isUsed = false;
    return file;
  }

  /** Copies a real file to the disk. It was durable before, so the copy is durable at once. */
  adopt(path: string, attributes: Attributes, bytes: Uint8Array): SimFile {
    return this.#change("write", path, (image) => image.adopt(path, attributes, bytes));
  }

  link(path: string, file: SimFile): void {
    this.#change("write", path, (image) => image.link(path, file));
  }

  remove(path: string): void {
    this.#change("remove", path, (image) => image.remove(path));
    this.#device.operations.point("disk.remove", { path });
  }

  /** Renames a file, or a directory with all its content, atomically. */
  rename(from: string, to: string): void {
    this.#change("rename", from, (image) => image.move(from, to));
    this.#device.operations.point("disk.rename", { from, to });
  }

  read(file: SimFile, at: { readonly path: string; readonly offset: number }, length: number): Uint8Array {
    const { path, offset } = at;
    this.#isUsed = true;
    if (this.#device.effects.rejectsRead(path)) {
      const error = new DiskError("DISK_IO", "read", path);
      this.#device.operations.errorPoint(error);
      throw error;
    }
    this.#device.image().readFiles.add(file);
    return file.read(offset, offset + length);
  }

  /**
   * @param at.path  Name of the file, for records.
   * @returns the number of bytes that were written. A full disk takes as many as fit, and fails only if none does.
   */
  write(file: SimFile, at: { readonly path: string; readonly offset: number }, bytes: Uint8Array): number {
    const { path, offset } = at;
    const { operations, effects } = this.#device;
    const isAppend = offset === file.size;
    const count = this.#change("append", path, (image) => {
      const room = file.size + Math.max(0, image.capacity - image.used) - offset;
      const fitting = room > 0 && room < bytes.length ? bytes.subarray(0, room) : bytes;
      image.resize(file, Math.max(file.size, offset + fitting.length), path);
      file.writeAt(offset, fitting);
      return fitting.length;
    });
    const copyUs = Math.floor(count / COPIED_BYTES_PER_US);
    if (copyUs >= BLOCKING_US_MIN) {
      this.#copyUs = copyUs;
      const endsAtUs = this.#scheduler.now() + copyUs;
      if (isAppend) this.longAppend = { file, path, offset, version: file.version, endsAtUs };
    }
    if (offset === 0) operations.point("disk.write", { path, bytes: count });
    if (count < bytes.length) {
      effects.countFullHit();
      operations.errorPoint(new DiskError("DISK_FULL", "append", path));
    }
    return count;
  }

  truncate(file: SimFile, path: string, length: number): void {
    this.#change("truncate", path, (image) => {
      image.resize(file, length, path);
      if (length > file.size) file.writeAt(length, new Uint8Array(0));
      else if (length === 0) file.write(new Uint8Array(0));
      else file.truncate(length);
    });
  }

  sync(file: SimFile, path: string, request: SyncRequest): void {
    this.#sync = this.#change("sync", path, () => this.#device.issueSync(file, path, request));
  }

  syncDirectory(directory: string): void {
    this.#sync = this.#change("syncDirectory", directory, () => this.#device.issueDirectorySync(directory));
  }

  /** Draws the time of one call on a healthy disk. */
  sampleLatency(): Micros {
    return this.#device.operations.sampleLatency(false);
  }

  /** Lets the process wait for its last system call. @returns the error of a failed sync. */
  block(): DiskError | undefined {
    if (!this.#isUsed) return undefined;
    const { operations, effects } = this.#device;
    const { sync, copyUs } = this.#take();
    const at = this.#scheduler.now();
    const usual = operations.sampleLatency(sync !== undefined);
    const stuckUntil = effects.stuckUntil(at);
    let us = copyUs + (usual < BLOCKING_US_MIN ? 0 : usual) + effects.extraLatency(sync !== undefined, at);
    if (stuckUntil === Infinity) operations.afterRelease(this.#scheduler.block());
    else us += stuckUntil - at;
    if (us > 0) this.#scheduler.spend(us);
    const outcome = sync?.onComplete?.(us);
    if (!(outcome instanceof DiskError)) return undefined;
    operations.errorPoint(outcome);
    return outcome;
  }

  /** Calls `done` when the last system call of a pool thread has completed: at once, unless it syncs or a fault delays it. */
  await(done: (error: DiskError | undefined) => void): void {
    if (!this.#isUsed) return done(undefined);
    const { operations, effects } = this.#device;
    const { sync, copyUs } = this.#take();
    const latency =
      copyUs + (sync === undefined ? 0 : operations.sampleLatency(true)) + effects.extraLatency(sync !== undefined);
    if (sync === undefined && latency === 0 && !effects.isStuck) return done(undefined);
    const onDone = (error: DiskError | undefined, cause: RecordId): void => this.#caller.run(() => done(error), cause);
    operations.await(this.#caller, sync ?? { value: undefined, lane: { busyUntil: 0 } }, { latency, onDone });
  }

  #take(): { readonly sync: Issued<undefined> | undefined; readonly copyUs: Micros } {
    const taken = { sync: this.#sync, copyUs: this.#copyUs };
    this.#copyUs = 0;
    this.#sync = undefined;
    this.#isUsed = false;
    return taken;
  }

  #change<T>(name: DiskCall, path: string, apply: (image: DiskImage) => T): T {
    if (this.#caller.isCurrent()) this.#device.operations.watcher?.(name, path);
    // Code of an ended process may run to the end of its event, but must not reach the disk.
    if (!this.#caller.isCurrent()) throw new DiskError("DISK_IO", name, path);
    this.#isUsed = true;
    this.longAppend = undefined;
    this.#scheduler.commit();
    const outcome = this.#device.operations.attempt(name, path, () => apply(this.#device.image()));
    if (outcome instanceof DiskError) throw outcome;
    return outcome;
  }
}
