import type { Disk, DiskCall, DiskNow, RealFiles } from "../../ports/disk.ts";
import { DiskError } from "../../ports/errors.ts";
import type { RecordId } from "../../trace/record.ts";

/** Process that requested an operation; it may have ended when the operation completes. */
export interface Caller {
  isCurrent(): boolean;
  /** Runs a completion as the caller's code. `cause` is the record that the completion follows from. */
  run(work: () => void, cause: RecordId): void;
  /** Makes operations synchronous: receives each result or error at once. */
  readonly onSyncResult?: (outcome: unknown) => void;
}

/** Caller for operations of the simulated world; its completions run no program code. */
export const WORLD: Caller = {
  isCurrent: () => true,
  run: (work) => work(),
};

/** A disk whose operations take their caller as the last argument. */
export type SharedDisk = {
  [Name in DiskCall]: (...of: [...Parameters<Disk[Name]>, Caller]) => ReturnType<Disk[Name]>;
} & Pick<DiskNow, "paths" | "size"> & { viewRealFiles(caller: Caller): RealFiles };

/** View of a machine's disk for one process. */
export class ProcessDisk implements Disk {
  readonly #disk: SharedDisk;
  readonly #caller: Caller;
  #now: DiskNow | undefined;

  constructor(disk: SharedDisk, caller: Caller) {
    this.#disk = disk;
    this.#caller = caller;
  }

  get now(): DiskNow {
    return (this.#now ??= diskNow(this.#disk, this.#caller));
  }

  get realFiles(): RealFiles {
    return this.#disk.viewRealFiles(this.#caller);
  }

  read(path: string): Promise<Uint8Array | undefined> {
    return this.#disk.read(path, this.#caller);
  }
  write(path: string, bytes: Uint8Array): Promise<void> {
    return this.#disk.write(path, bytes, this.#caller);
  }
  append(path: string, bytes: Uint8Array): Promise<void> {
    return this.#disk.append(path, bytes, this.#caller);
  }
  truncate(path: string, length: number): Promise<void> {
    return this.#disk.truncate(path, length, this.#caller);
  }
  rename(from: string, to: string): Promise<void> {
    return this.#disk.rename(from, to, this.#caller);
  }
  remove(path: string): Promise<void> {
    return this.#disk.remove(path, this.#caller);
  }
  list(directory: string): Promise<string[]> {
    return this.#disk.list(directory, this.#caller);
  }
  sync(path: string): Promise<void> {
    return this.#disk.sync(path, this.#caller);
  }
  syncDirectory(directory: string): Promise<void> {
    return this.#disk.syncDirectory(directory, this.#caller);
  }
}

/** Creates the synchronous API of a disk. */
function diskNow(disk: SharedDisk, waiting: Caller): DiskNow {
  let outcome: unknown;
  const caller: Caller = {
    isCurrent: () => waiting.isCurrent(),
    run: (work, cause) => waiting.run(work, cause),
    onSyncResult: (given) => {
      outcome = given;
    },
  };
  const done = <T>(operation: Promise<T>): T => {
    // The outcome has already arrived; this promise never settles.
    void operation;
    const given = outcome;
    outcome = undefined;
    if (given instanceof DiskError) throw given;
    return given as T;
  };
  return {
    read: (path) => done(disk.read(path, caller)),
    write: (path, bytes) => done(disk.write(path, bytes, caller)),
    append: (path, bytes) => done(disk.append(path, bytes, caller)),
    truncate: (path, length) => done(disk.truncate(path, length, caller)),
    rename: (from, to) => done(disk.rename(from, to, caller)),
    remove: (path) => done(disk.remove(path, caller)),
    list: (directory) => done(disk.list(directory, caller)),
    sync: (path) => done(disk.sync(path, caller)),
    syncDirectory: (directory) => done(disk.syncDirectory(directory, caller)),
    paths: () => disk.paths(),
    size: (path) => disk.size(path),
  };
}
