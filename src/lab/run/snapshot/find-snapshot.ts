// The snapshots of this process. They stay in memory, because the rows of a database may hold passwords.
import { KernelError } from "../../../sim/kernel/kernel-error.ts";
import { EscapeError } from "../../../sim/node/patches/calls.ts";
import { FileWatch } from "../../../sim/node/api/files/file-watch.ts";
import type { Catalog, Scenario } from "../../scenario/model.ts";
import { RunFiles } from "../files-of-run.ts";
import { loadMachines } from "../machines.ts";
import type { Snapshot } from "./snapshot.ts";
import { listAwaited, takeSnapshot, type SetUpOptions } from "./take-snapshot.ts";

export const SNAPSHOTS_MAX = 4;

interface Kept {
  readonly catalog: Catalog;
  readonly key: string;
  /** The real files that the programs of the set-up read or looked for. */
  readonly watch: FileWatch;
  readonly snapshot: Snapshot | string;
}

/** Least recently used first. */
let kept: readonly Kept[] = [];

/**
 * Returns the snapshot of a scenario, and takes it unless an equal one is known.
 *
 * @returns a sentence if the set-up fails. A run without a snapshot then shows that failure in the usual way.
 * @throws {KernelError} `STARVED`, which says nothing about the set-up.
 */
export async function findSnapshot(scenario: Scenario, options: SetUpOptions): Promise<Snapshot | string> {
  const { catalog, nodes, disk, date, limits } = scenario;
  const files = new RunFiles();
  const machines = await loadMachines({ ...scenario, finally: [] }, files);
  // Loading has read the files of `envFile` and `init`.
  const inputs = [process.cwd(), nodes, listAwaited(machines), [...files.hashes], disk.capacity, date, limits];
  const key = JSON.stringify(inputs);
  const isSame = (one: Kept): boolean => one.catalog === catalog && one.key === key;
  let found = kept.find(isSame);
  if (found === undefined || found.watch.hasChanged()) {
    const watch = new FileWatch();
    const snapshot = await watch.during(() => takeSnapshot(scenario, { machines, files }, options).catch(explain));
    if (options.signal?.aborted === true) return "the run was interrupted.";
    found = { catalog, key, watch, snapshot };
  }
  kept = [...kept.filter((one) => !isSame(one)), found].slice(-SNAPSHOTS_MAX);
  return found.snapshot;
}

function explain(error: unknown): string {
  const isOfProgram = error instanceof EscapeError || (error instanceof KernelError && error.code !== "STARVED");
  if (!isOfProgram) throw error;
  return "a program of the set-up could not be simulated to its end.";
}
