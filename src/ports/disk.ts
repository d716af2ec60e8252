/**
 * The files of one node. Paths are relative, `/`-separated, without `.` or `..` segments. Parent directories are
 * created automatically.
 *
 * Written data can be read at once, but survives a power loss only after `sync` of that file. A created, renamed or
 * removed name survives only after `syncDirectory` of its directory. Calls on one file take effect in call order. If
 * the machine dies during an append or write, a part of it may survive (a torn write).
 *
 * Every method rejects with {@link DiskError}. After a failed `sync` the file's unsynced bytes may be lost for good:
 * stop, and never retry and acknowledge. They can still be read, also by the next process, until the power fails. For
 * the process that received the error, every later `sync` of the file fails until it writes the whole file.
 */
export interface Disk {
  /** The whole file, or `undefined` when it does not exist. The caller owns the bytes. */
  read(path: string): Promise<Uint8Array | undefined>;
  /** Replaces the whole file (creates it). Not atomic: write to another name, `sync`, `rename`, `syncDirectory` for that. */
  write(path: string, bytes: Uint8Array): Promise<void>;
  /** Appends bytes, and creates the file if necessary. If they do not fit (`DISK_FULL`), it is unchanged. */
  append(path: string, bytes: Uint8Array): Promise<void>;
  /** Cuts the file to `length` bytes, 0…its size. */
  truncate(path: string, length: number): Promise<void>;
  /** Renames over whatever has the new name, atomically. */
  rename(from: string, to: string): Promise<void>;
  /** Removes a file; nothing happens when it does not exist. */
  remove(path: string): Promise<void>;
  /** Names (not paths) of the files in a directory, ordered by code unit; empty when the directory does not exist. `""` is the root. */
  list(directory: string): Promise<string[]>;
  /** Makes the file's bytes durable (fsync). */
  sync(path: string): Promise<void>;
  /** True if other processes may write the same files, as the workers of `node:cluster` do. */
  readonly isShared?: boolean;
  /** Only a simulated disk has it. */
  readonly realFiles?: RealFiles;
  /** Makes the names in a directory durable (fsync of the directory). `""` is the root. */
  syncDirectory(directory: string): Promise<void>;
  /** Identity of a directory; `""` is the root. Only a disk that is part of a machine's file system supports it. */
  directory?(directory: string): Promise<DiskDirectory>;
  /** Synchronous access, for code that cannot wait. Absent on hosts that have none. */
  readonly now?: DiskNow;
}

export interface DiskDirectory {
  /** As the machine names it, for messages. */
  readonly path: string;
  readonly kind: "mount" | "folder" | "missing";
}

/** An operation of a {@link Disk}. */
export type DiskCall = Exclude<keyof Disk, "now" | "directory" | "realFiles" | "isShared">;

/**
 * The same files for synchronous calls, which throw {@link DiskError}. On a simulated disk they take no simulated time,
 * so a slow or stuck disk does not delay them. Full disks, power losses and failing syncs affect them as usual.
 */
export type DiskNow = {
  readonly [Call in DiskCall]: (...of: Parameters<Disk[Call]>) => Awaited<ReturnType<Disk[Call]>>;
} & {
  /** Paths of all files, in any order. */
  paths(): readonly string[];
  /** Bytes of a file; `undefined` when it does not exist. */
  size(path: string): number | undefined;
};

/** Shows the files of a real process, which lie elsewhere, in the steps and records of a disk. */
export interface RealFiles {
  /** Syncs the file `mark`, which stands for them all, under the name `path`. */
  sync(file: { readonly mark: string; readonly path: string }): Promise<void>;
  /** Shows a change as a step, at which a fault can start. It takes no time, and leaves no record. */
  showWrite(path: string, call?: "write" | "rename" | "remove"): void;
  /** Runs operations that are not the program's, so that no fault starts at them. */
  hideSteps(work: () => void): void;
  /** Replaces the function that a power loss calls first, also after the process has ended. It returns what it has undone itself. */
  onPowerLoss(apply: (losesUnsynced: boolean) => readonly LostBytes[]): void;
}

export interface LostBytes {
  readonly path: string;
  readonly bytes: number;
}
