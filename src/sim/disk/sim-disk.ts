// The disk: a file system with a page cache, whose data survives a power loss only after a sync.
//
// Models: latency, separate durability of data and directory entries, lost, reordered and torn writes, and failed
// syncs. It also models full, read-only and stuck disks, and bit rot.
// The port has only whole files and appends; `volume.ts` adds directories, links and offsets for Node.js programs.
// A real process keeps its files elsewhere, and attaches them. `power-loss/survivors.ts` decides what a power loss leaves.
// Omits: throughput limits.

import type { LostBytes, RealFiles } from "../../ports/disk.ts";
import type { Disk } from "../../ports/disk.ts";
import { DiskError } from "../../ports/errors.ts";
import type { Scheduler } from "../../ports/scheduler.ts";
import type { Fields } from "../../data/plain.ts";
import type { Micros, RecordId } from "../../trace/record.ts";
import { RngStream } from "../kernel/rng.ts";
import { ActiveEffects } from "./active-effects.ts";
import type { DiskEffect } from "./disk-effect.ts";
import { DiskImage, type DiskCopy } from "./disk-image.ts";
import { DiskOperations, type Issued, type SimDiskOptions } from "./disk-operations.ts";
import { flipBits, type ExternalFiles, type NodeFiles } from "./node-files.ts";
import { parentDirectory } from "./paths.ts";
import { PAGE_BYTES, type DiskModel, type PowerLossRules } from "./power-loss/changes.ts";
import { ChangeCounter } from "./power-loss/change-counter.ts";
import { findPage } from "./power-loss/failed-sync.ts";
import type { Survival } from "./power-loss/survivors.ts";
import { ProcessDisk, WORLD, type Caller } from "./process-disk.ts";
import type { SimFile } from "./sim-file.ts";
import { SimulatedFiles } from "./simulated-files.ts";
import { Volume, type LongAppend, type SyncRequest, type VolumeDisk } from "./volume.ts";

export type { DiskConfig, DiskEffect } from "./disk-effect.ts";
export type { Completion } from "./disk-operations.ts";

const KEEP_ALL: Survival = { model: "ext4", loseUnsynced: false, tornWrites: false, orderFree: false };

/**
 * {@link Disk} of a virtual machine, which outlives its processes. Changes are visible at once and complete later. A
 * sync makes everything durable that was written before it was *issued*, at the moment it completes.
 *
 * Used directly, its completions run no program code. Programs receive {@link SimDisk.forIncarnation}.
 */
export class SimDisk implements Disk {
  /** Set in a live run, whose files are on a real disk. */
  onWriteBack: (() => void) | undefined;
  readonly #capacityBytes: number;
  readonly #lossRandom: RngStream;
  readonly #effects = new ActiveEffects();
  #loseRealFiles: ((losesUnsynced: boolean) => readonly LostBytes[]) | undefined;
  readonly #operations: DiskOperations;
  readonly #model: DiskModel;
  readonly #counter: ChangeCounter;
  #image: DiskImage;
  #attached: ExternalFiles | undefined;
  /** True once a fault has changed synced data or failed a sync, until a wipe. */
  #isDamaged = false;

  constructor(options: SimDiskOptions) {
    this.#model = options.config.model ?? "ext4";
    this.#counter = new ChangeCounter(() => options.trace.time);
    this.#capacityBytes = options.config.capacityBytes ?? Number.MAX_SAFE_INTEGER;
    this.#operations = new DiskOperations(options, this.#effects);
    // A separate stream: the losses at a power loss must not depend on the number of earlier operations, and must not
    // change later latencies.
    const { random } = options;
    this.#lossRandom = new RngStream(random.uint32(), random.uint32(), random.uint32(), random.uint32());
    this.#image = new DiskImage(this.#capacity, this.#counter);
  }

  /** The disk as a process sees it: completions run through `run`, and none resolves once `isCurrent` is false. */
  forIncarnation(isCurrent: () => boolean, run: (work: () => void, cause: RecordId) => void): VolumeDisk {
    const caller = { isCurrent, run };
    let volume: Volume | undefined;
    const openVolume = (scheduler: Scheduler): Volume => (volume ??= this.#openVolume(caller, scheduler));
    const attach = (files: ExternalFiles): void => {
      this.#attached = files;
      this.#applyLimits();
    };
    this.#image.readFiles = new WeakSet();
    // The end of the last process has closed its files.
    for (const [, file] of this.#image.names.entries()) file.close();
    return Object.assign(new ProcessDisk(this, caller), {
      openVolume,
      attach,
      checkAttached: () => this.#checkAttached(),
      onKill: () => this.#interrupt(volume?.longAppend),
    });
  }

  /** Linux copies a write page by page, and stops at a fatal signal (generic_perform_write). */
  #interrupt(append: LongAppend | undefined): void {
    if (append === undefined || this.#counter.now() >= append.endsAtUs) return;
    const { file, path, offset, version } = append;
    if (file.version !== version || file.listUnsynced().length === 0) return;
    const size = this.#lossRandom.integer(findPage(offset) + 1, findPage(file.size - 1)) * PAGE_BYTES;
    const missing = `a write to ${path} was cut short by SIGKILL`;
    this.#operations.point("disk.lost", { path, bytes: file.size - size, torn: true, what: "bytes", missing });
    this.#image.resize(file, size, path);
    file.cutLastAppend(size);
  }

  /** The files that the node's program sees. */
  get files(): NodeFiles {
    return this.#attached ?? new SimulatedFiles(this.#image);
  }

  #applyLimits(): void {
    this.#image.capacity = this.#capacity;
    const ownCapacity = this.#capacityBytes === Number.MAX_SAFE_INTEGER ? Infinity : this.#capacityBytes;
    this.#attached?.setLimits(this.#effects.listLimits(ownCapacity));
  }

  #checkAttached(): boolean {
    const refusals = this.#attached?.takeRefusals() ?? [];
    for (const { call, path, code } of refusals) {
      if (code === "DISK_FULL") this.#effects.countFullHit();
      else if (code === "DISK_READ_ONLY") this.#effects.rejectsChange();
      else if (call === "read") this.#effects.rejectsRead(path);
      else this.#effects.failingSync();
      this.#operations.errorPoint(new DiskError(code, call, path));
    }
    return refusals.length > 0 || this.#isDamaged;
  }

  #openVolume(caller: Caller, scheduler: Scheduler): Volume {
    const device = {
      image: () => this.#image,
      operations: this.#operations,
      effects: this.#effects,
      issueSync: (file: SimFile, path: string, request: SyncRequest) => this.#issueLinuxSync(file, path, request),
      issueDirectorySync: (directory: string) => this.#issueDirectorySync(directory),
    };
    return new Volume(device, caller, scheduler);
  }

  /** Sets the one function that sees each operation before its effect. */
  watch(watcher: DiskOperations["watcher"]): void {
    this.#operations.watcher = watcher;
  }

  /** For a watcher that sees a sync: true if it covers a write that crosses a page boundary, whose failure no later append repairs. */
  isSyncAcrossPages(path: string): boolean {
    return this.#attached?.isSyncAcrossPages() ?? this.#image.find(path)?.hasCrossedPage === true;
  }

  /** Adds a fault's effect. @returns an idempotent function that removes it. */
  addEffect(effect: DiskEffect): () => void {
    this.#effects.add(effect, effect.full === true ? this.files.used : 0);
    this.#applyLimits();
    return () => {
      this.#effects.remove(effect);
      this.#applyLimits();
      // Operations that now wait for another fault count as its effect. Otherwise rules would take it for idle.
      const isHandedOver = effect.stuck === true && this.#operations.isHolding && this.#effects.holds();
      if (!isHandedOver && !this.#effects.isStuck) this.#operations.release();
    };
  }

  /**
   * Applies a power loss. Pending operations never complete; the rules and active effects decide about unsynced data.
   */
  powerLoss(options: PowerLossRules): void {
    const rules = { ...this.#effects.powerLossRules(options), model: this.#model };
    const hasRealFiles = this.#attached !== undefined || this.#loseRealFiles !== undefined;
    // Beside real files the disk has only their mark, which the program does not know.
    const ofImage = this.#image.powerLoss(hasRealFiles ? KEEP_ALL : rules, this.#lossRandom);
    this.#operations.forget();
    for (const { path, bytes } of this.#loseRealFiles?.(options.loseUnsynced) ?? [])
      this.#operations.point("disk.lost", { path, bytes, torn: false, what: "bytes" });
    const ofAttached = this.#attached?.losePower(rules, this.#lossRandom) ?? [];
    for (const loss of hasRealFiles ? ofAttached : ofImage) {
      this.#operations.point("disk.lost", loss.fields);
      this.#effects.countLoss(loss);
    }
  }

  /** Makes all that was written so far durable, as Linux does after half a minute. It takes no time, and leaves no record. */
  writeBack(): void {
    this.files.writeBack();
    this.onWriteBack?.();
  }

  /** Records that a fault has changed a file behind the program's back. */
  recordDamage(fields: Fields): void {
    this.#isDamaged = true;
    this.#operations.point("disk.damage", fields);
    this.#applyLimits();
  }

  /** Replaces the disk with an empty one; pending operations never complete. @returns the number of lost files. */
  wipe(): number {
    const lost = this.#image.files();
    for (const [path, file] of lost)
      this.#operations.point("disk.lost", { path, bytes: file.size, torn: false, what: "wipe" });
    this.#effects.emptied();
    this.#image = new DiskImage(this.#capacity, this.#counter);
    this.#image.isReplacement = true;
    this.#isDamaged = false;
    this.#operations.forget();
    return lost.length;
  }

  copy(): DiskCopy {
    return this.#image.copy();
  }

  /** Fills the disk before its first use. */
  restore(copy: DiskCopy): void {
    this.#image.restore(copy);
  }

  /**
   * Flips stored bits.
   *
   * @param options.path  The file; by default all bytes of all files are equally likely.
   * @returns the number of flipped bits; 0 if there are no bytes.
   */
  rot(options: { readonly bits: number; readonly path: string | undefined; readonly random: RngStream }): number {
    const flipped = flipBits(this.files, options);
    this.#isDamaged ||= flipped.length > 0;
    for (const fields of flipped) this.#operations.point("disk.rot", fields);
    return flipped.length;
  }

  /** Content of a file after a power loss that loses all unsynced data; `undefined` if its name is not durable. */
  readDurable(path: string): Uint8Array | undefined {
    return this.#image.names.getDurable(path)?.readDurable();
  }

  /** {@link DiskNow} */
  paths(): readonly string[] {
    return [...this.#image.names.paths()].filter((path) => this.#image.find(path));
  }
  size(path: string): number | undefined {
    return this.#image.find(path)?.size;
  }

  read(path: string, caller: Caller = WORLD): Promise<Uint8Array | undefined> {
    return this.#operations.perform(caller, "read", path, () => {
      const file = this.#image.find(path);
      if (this.#effects.rejectsRead(path)) throw new DiskError("DISK_IO", "read", path);
      if (file !== undefined) this.#image.readFiles.add(file);
      return { value: file?.read(), lane: file ?? this.#operations.lane(parentDirectory(path)) };
    });
  }

  write(path: string, bytes: Uint8Array, caller: Caller = WORLD): Promise<void> {
    return this.#operations.perform(caller, "write", path, () => {
      const lane = this.#image.write(path, bytes);
      this.#operations.point("disk.write", { path, bytes: bytes.length });
      return { value: undefined, lane };
    });
  }

  append(path: string, bytes: Uint8Array, caller: Caller = WORLD): Promise<void> {
    return this.#operations.perform(caller, "append", path, () => ({
      value: undefined,
      lane: this.#image.append(path, bytes),
    }));
  }

  truncate(path: string, length: number, caller: Caller = WORLD): Promise<void> {
    return this.#operations.perform(caller, "truncate", path, () => ({
      value: undefined,
      lane: this.#image.truncate(path, length),
    }));
  }

  rename(from: string, to: string, caller: Caller = WORLD): Promise<void> {
    return this.#operations.perform(caller, "rename", from, () => {
      const lane = this.#image.rename(from, to);
      this.#operations.point("disk.rename", { from, to });
      return { value: undefined, lane };
    });
  }

  remove(path: string, caller: Caller = WORLD): Promise<void> {
    return this.#operations.perform(caller, "remove", path, () => {
      const file = this.#image.remove(path);
      if (file !== undefined) this.#operations.point("disk.remove", { path });
      return { value: undefined, lane: file ?? this.#operations.lane(parentDirectory(path)) };
    });
  }

  list(directory: string, caller: Caller = WORLD): Promise<string[]> {
    return this.#operations.perform(caller, "list", directory, () => ({
      value: this.#image.list(directory),
      lane: this.#operations.lane(directory),
    }));
  }

  sync(path: string, caller: Caller = WORLD): Promise<void> {
    return this.#operations.perform(caller, "sync", path, () =>
      this.#issueSync(this.#image.get("sync", path), path, caller),
    );
  }

  viewRealFiles(caller: Caller): RealFiles {
    return {
      sync: ({ mark, path }) =>
        this.#operations.perform(caller, "sync", path, () => {
          // The real process knows which open file has seen which failure.
          const sync = this.#issueLinuxSync(this.#image.get("sync", mark), path, { open: { seenFailures: Infinity } });
          // It also notes the sync in its page cache. If it is killed first, the run is one in which it never made the call.
          return { ...sync, onComplete: (tookUs) => (caller.isCurrent() ? sync.onComplete?.(tookUs) : undefined) };
        }),
      showWrite: (path, call = "write") => this.#operations.watcher?.(call, path),
      hideSteps: (work) => {
        const { watcher } = this.#operations;
        this.watch(undefined);
        try {
          work();
        } finally {
          this.watch(watcher);
        }
      },
      onPowerLoss: (apply) => void (this.#loseRealFiles = apply),
    };
  }

  /** A sync of the port. After a failure, it fails for that caller until the whole file is written again. */
  #issueSync(file: SimFile, path: string, caller: Caller): Issued<undefined> {
    const { version, size } = file;
    const covered = this.#counter.count;
    const failing = this.#effects.failingSync();
    const onComplete = (tookUs: Micros): RecordId | DiskError => {
      if (failing !== undefined && !file.hasFailedFor(caller)) file.failSync(version, caller, failing);
      if (file.hasFailedFor(caller)) return new DiskError("DISK_IO", "sync", path);
      file.makeDurable(version);
      this.#counter.cover(covered);
      return this.#operations.point("disk.sync", { path, bytes: size, tookUs });
    };
    return { value: undefined, lane: file, onComplete };
  }

  /** fsync(2): a failure is reported once to each open file. The next sync succeeds, without the data. */
  #issueLinuxSync(file: SimFile, path: string, { open, isOfLastWrite }: SyncRequest): Issued<undefined> {
    const { version, size } = file;
    const covered = this.#counter.count;
    const failing = this.#effects.failingSync();
    const onComplete = (tookUs: Micros): RecordId | DiskError => {
      if (failing !== undefined) file.failSync(version, undefined, failing);
      else if (isOfLastWrite === true) file.makeWriteDurable(version);
      else file.makeDurable(version);
      this.#isDamaged ||= failing !== undefined;
      const hasFailed = failing !== undefined || open.seenFailures < file.failureCount;
      open.seenFailures = file.failureCount;
      if (hasFailed) return new DiskError("DISK_IO", "sync", path);
      this.#counter.cover(covered);
      return this.#operations.point("disk.sync", { path, bytes: size, tookUs });
    };
    return { value: undefined, lane: file, onComplete };
  }

  syncDirectory(directory: string, caller: Caller = WORLD): Promise<void> {
    return this.#operations.perform(caller, "syncDirectory", directory, () => this.#issueDirectorySync(directory));
  }

  #issueDirectorySync(directory: string): Issued<undefined> {
    const { names } = this.#image;
    const operations = names.unsyncedIn(directory);
    const covered = this.#counter.count;
    const isFailing = this.#effects.failingSync() !== undefined;
    const onComplete = (tookUs: Micros): RecordId | DiskError => {
      if (isFailing) return new DiskError("DISK_IO", "syncDirectory", directory);
      names.makeDurable(operations);
      this.#counter.cover(covered);
      return this.#operations.point("disk.sync-dir", { path: directory, tookUs });
    };
    return { value: undefined, lane: this.#operations.lane(directory), onComplete };
  }

  get #capacity(): number {
    return this.#effects.capacity(this.#capacityBytes);
  }
}
