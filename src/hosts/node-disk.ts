// Joins the real files of a process to the simulated disk of its node. One empty file there, the mark, lends that disk's latency to
// their syncs. `disk/host-files.ts` lets all other faults act on them.
import type { RefusedFaults } from "../lab/scenario/check-refusals.ts";
import type { VolumeDisk } from "../sim/disk/volume.ts";
import { onRealMachine } from "../sim/real-processes.ts";
import type { DiskNow, RealFiles } from "../ports/disk.ts";
import { assert, DiskError, FailStopError } from "../ports/errors.ts";
import type { NodeEnv } from "../ports/node.ts";
import type { HostFiles } from "./disk/host-files.ts";

/** The usual name of the mark. */
export const DISK_MARK = "data";

export interface NodeDiskOptions {
  readonly env: NodeEnv;
  readonly files: HostFiles;
  /** The name of the mark. */
  readonly mark: string;
  /** The distance of the process's monotonic clock from the node's. */
  readonly clockAheadUs: number;
  /** Ends the real processes, if they still run, before a power loss changes their files. */
  readonly switchOff: () => void;
}

/** The disk as one start of a real program uses it. */
export class NodeDisk {
  readonly #disk: VolumeDisk;
  readonly #realFiles: RealFiles;
  readonly #mark: string;
  #hasFailed = false;

  constructor({ env, files, mark, clockAheadUs, switchOff }: NodeDiskOptions) {
    const { id, clock, disk } = env;
    const { realFiles } = disk;
    assert(realFiles !== undefined, "a real program runs on a simulated disk");
    this.#disk = disk as VolumeDisk;
    this.#realFiles = realFiles;
    this.#mark = mark;
    const readClockUs = (): number => Math.floor(clock.monotonicMicros?.() ?? clock.monotonic() * 1_000);
    onRealMachine(() => files.begin({ node: id, readClockUs, clockOffsetUs: -clockAheadUs }));
    this.#disk.attach(files);
    realFiles.onPowerLoss(() => {
      switchOff();
      return [];
    });
  }

  /** True if the disk has failed a call of this process, or has a damaged file. The process may then stop with an error. */
  get hasFailed(): boolean {
    return this.#hasFailed;
  }

  /** Waits for one sync. @param path  The name of the file in steps and records, if it is known. */
  sync(done: (isOk: boolean) => void, path = this.#mark): void {
    const end = (isOk: boolean) => (): void => {
      this.#hasFailed ||= !isOk;
      done(isOk);
    };
    void this.#realFiles.sync({ mark: this.#mark, path }).then(end(true), end(false));
  }

  /** Runs after each turn of the process, to record the calls that a fault has refused. */
  endTurn(): void {
    if (this.#disk.checkAttached()) this.#hasFailed = true;
  }
}

/** Creates the mark. A disk without it is new, or was wiped. @throws {FailStopError} if the disk fails. */
export function createDiskMark(disk: DiskNow, file: string, title: string): void {
  try {
    disk.write(file, new Uint8Array());
    disk.syncDirectory("");
  } catch (error) {
    throw error instanceof DiskError ? new FailStopError(`${title} cannot start, because its disk fails.`) : error;
  }
}

/** Real files cannot move to another node. */
export function refuseFileFaults(title: string): RefusedFaults {
  return {
    kinds: ["shared-disk"],
    reason: `${title} writes real files, which no other node can mount`,
    instead: "another node, or another fault of disks",
  };
}
