import type { Micros } from "../../trace/record.ts";
import type { RngStream } from "../kernel/rng.ts";
import type { LatencySpec } from "../network/distributions.ts";
import type { DiskModel } from "./power-loss/changes.ts";

/** Properties of every disk of the cluster without faults. */
export interface DiskConfig {
  /** Latency of every operation that is not a sync. */
  readonly opLatency: LatencySpec;
  /** Latency of `sync` and `syncDirectory`. */
  readonly syncLatency: LatencySpec;
  /** Lose unsynced data at a power loss. */
  readonly loseUnsynced: boolean;
  /** The states that a power loss can leave; default `ext4`. */
  readonly model?: DiskModel | undefined;
  /** Total capacity of all files; default unlimited. */
  readonly capacityBytes?: number;
}

/** Effect of a fault on one disk; several add up. */
export interface DiskEffect {
  /** Id of the fault. */
  readonly fault: string;
  /** Virtual time at which the fault ends, if that is known. */
  readonly endsAt?: Micros;
  /** Extra latency of `sync` and `syncDirectory`, µs ≥ 0. */
  readonly slowSyncBy?: Micros;
  /** Extra latency of every other operation, µs ≥ 0. */
  readonly slowOpBy?: Micros;
  /** At a power loss, unsynced data is lost regardless of the disk's configuration. */
  readonly loseUnsynced?: boolean;
  /** At a power loss, any subset of the unsynced changes survives, not only a prefix. */
  readonly orderFree?: boolean;
  /** At a power loss: the last surviving unsynced write of a file may be cut. */
  readonly tornWrites?: boolean;
  /** At a power loss, only these paths lose changes: at most so many of their last. */
  readonly loses?: ReadonlyMap<string, number>;
  /** Reads of this file fail. */
  readonly unreadable?: string;
  /** Files cannot grow beyond the current total, because another program uses the rest. */
  readonly full?: boolean;
  /** Every change and every sync is refused. */
  readonly readOnly?: boolean;
  /** Operations take effect and do not complete while the effect lasts. */
  readonly stuck?: boolean;
  /** Syncs fail. This stream chooses the pages that they still write. */
  readonly failingSyncs?: RngStream;
  /** Counts one hit: an operation that was delayed, rejected or failed, or a file or name that was lost. */
  touch(): void;
}
