// The words of a power loss: what a file system had not synced, and what became of it.
import type { Micros } from "../../../trace/record.ts";

/** The unit that a device writes whole or not at all. */
export const SECTOR_BYTES = 512;
/** The unit in which Linux writes back, and in which ext4 lets a file grow. */
export const PAGE_BYTES = 4_096;
/** Linux's default for vm.dirty_expire_centisecs. No model loses an older change. */
export const WRITE_BACK_US: Micros = 30_000_000;

/** `ext4` leaves only what ext4 with its default options can leave, and `posix` everything that POSIX permits. */
export type DiskModel = "ext4" | "posix";

/** Rules for unsynced data at a power loss. */
export interface PowerLossRules {
  /** Unsynced changes can be lost; otherwise all of them survive. */
  readonly loseUnsynced: boolean;
  /** The last surviving unsynced write of a file may be cut at a seeded sector or byte. */
  readonly tornWrites: boolean;
  /** Any subset of the unsynced changes survives, not only a prefix: the device reorders between two syncs. */
  readonly orderFree: boolean;
  /** The loss takes as much as it can, and not a random part. */
  readonly isWorstCase?: boolean | undefined;
  /** By path, the number of its last unsynced changes that can be lost. With this map, other paths lose nothing. */
  readonly loses?: ReadonlyMap<string, number> | undefined;
}

interface Logged {
  /** Stands for the file, whatever its names are. */
  readonly file: unknown;
  /** For a change of content, the last name of its file. For a rename, the new name. */
  readonly path: string;
  readonly ageUs: Micros;
  /** True if a sync of any file or folder began after it, and succeeded. */
  readonly precedesSync: boolean;
}

interface OfContent extends Logged {
  /** Stands for the first close of the file after the change, if there was one. */
  readonly closedAt?: number | undefined;
}

export interface Write extends OfContent {
  readonly kind: "write";
  readonly offset: number;
  readonly length: number;
  readonly sizeBefore: number;
  /** True for a completed write with O_DSYNC. It is listed because it may lie on top of unsynced changes. */
  readonly isSynced?: boolean | undefined;
  /** Present if the program passed `flush: true`: the case in which Node.js ignores that, such as "a FileHandle". */
  readonly flushIgnoredFor?: string | undefined;
}

export interface Resize extends OfContent {
  readonly kind: "resize";
  readonly size: number;
  readonly sizeBefore: number;
}

/** `create` also stands for a further link. A rename survives whole or not at all. */
export interface NameChange extends Logged {
  readonly kind: "create" | "rename" | "remove";
  /** The old name of a rename. */
  readonly from?: string | undefined;
  /** The file from which a rename took the name. */
  readonly replaced?: unknown;
  readonly isFolder: boolean;
  /** True if its folder was synced since. It is listed because it may depend on changes in other folders. */
  readonly isSynced: boolean;
}

export type ContentChange = Write | Resize;
/** Lists of changes are in the order in which the program made them. */
export type Change = ContentChange | NameChange;

/** Bytes of a file, from the first offset up to the second. */
export type Extent = readonly [start: number, end: number];

/** A write of which only some bytes reached the disk. The file has at least `size` bytes afterwards, with zeros where none arrived. */
export interface TornWrite {
  readonly extents: readonly Extent[];
  readonly size: number;
}

export type Fate = "kept" | "lost" | TornWrite;

/** The bytes of a write that reach the disk. */
export function listSurviving({ offset, length }: Pick<Write, "offset" | "length">, fate: Fate): readonly Extent[] {
  return fate === "kept" ? [[offset, offset + length]] : fate === "lost" ? [] : fate.extents;
}

export function isNameChange(change: Change): change is NameChange {
  return change.kind !== "write" && change.kind !== "resize";
}

export function isSyncedWrite(change: Change): boolean {
  return change.kind === "write" && change.isSynced === true;
}

export function isAppend(change: Change): change is Write {
  return change.kind === "write" && change.offset + change.length > change.sizeBefore;
}

/** The positions of the changes of content in a list, by file. */
export function groupByFile(changes: readonly Change[]): Map<unknown, number[]> {
  const files = new Map<unknown, number[]>();
  for (const [index, change] of changes.entries()) {
    if (isNameChange(change)) continue;
    const known = files.get(change.file);
    if (known === undefined) files.set(change.file, [index]);
    else known.push(index);
  }
  return files;
}
