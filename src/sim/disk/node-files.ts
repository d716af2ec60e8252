// The files of a node as faults see them, whether they are simulated or real.
import type { DiskCall } from "../../ports/disk.ts";
import type { Fields } from "../../data/plain.ts";
import type { RngStream } from "../kernel/rng.ts";
import type { Loss } from "./power-loss/losses.ts";
import type { Survival } from "./power-loss/survivors.ts";

export interface StoredFile {
  readonly path: string;
  readonly size: number;
  /** True if the node's latest process has read it, or has opened it to read. */
  readonly isRead: boolean;
}

/** Each change is durable at once, and takes no time. */
export interface NodeFiles {
  /** The files in which a program may keep its state, by code unit. */
  list(): readonly StoredFile[];
  /** The total size of those files. */
  readonly used: number;
  read(path: string): Uint8Array;
  /** Replaces the content of a file, if that still exists. */
  replace(path: string, bytes: Uint8Array): void;
  truncate(path: string, size: number): void;
  remove(path: string): void;
  flip(bits: readonly FlippedBit[]): void;
  /** Makes every name and every write durable, except those that a failed sync has given up. */
  writeBack(): void;
}

/** Location of a flipped bit: `bit` 0…7 of byte `byte`. */
export interface FlippedBit extends Fields {
  readonly path: string;
  readonly byte: number;
  readonly bit: number;
}

/** The calls that the faults of a disk refuse at the moment. */
export interface DiskLimits {
  /** `Infinity` for none. */
  readonly capacityBytes: number;
  readonly isReadOnly: boolean;
  readonly failsSyncs: boolean;
  readonly unreadable: readonly string[];
}

export interface Refusal {
  readonly call: DiskCall;
  readonly path: string;
  readonly code: "DISK_FULL" | "DISK_READ_ONLY" | "DISK_IO";
}

/** The files of a real process, which obeys the limits and logs its changes by itself. */
export interface ExternalFiles extends NodeFiles {
  setLimits(limits: DiskLimits): void;
  /** The calls that were refused since the last time. */
  takeRefusals(): readonly Refusal[];
  /** True if the sync that the process has just begun covers a write that crosses a page boundary. */
  isSyncAcrossPages(): boolean;
  /** Applies a power loss, after the processes have ended. */
  losePower(rules: Survival, random: RngStream): readonly Loss[];
}

/** Flips random bits of all files, or of one. @returns their locations; empty if there are no bytes. */
export function flipBits(
  files: NodeFiles,
  options: { readonly bits: number; readonly path: string | undefined; readonly random: RngStream },
): FlippedBit[] {
  const candidates = files.list().filter(({ path }) => options.path === undefined || path === options.path);
  const sum = candidates.reduce((bytes, { size }) => bytes + size, 0);
  const flipped: FlippedBit[] = [];
  while (sum > 0 && flipped.length < options.bits) {
    let byte = options.random.integer(0, sum - 1);
    const bit = options.random.integer(0, 7);
    for (const { path, size } of candidates) {
      if (byte >= 0 && byte < size) flipped.push({ path, byte, bit });
      byte -= size;
    }
  }
  files.flip(flipped);
  return flipped;
}
