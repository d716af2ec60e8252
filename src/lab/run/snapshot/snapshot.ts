// `snapshot: true`: the set-up of a stack runs once in a process, and every run starts from what it left.
//
// Models: a stack that was set up, stopped in an orderly way, and started again a moment later. Disks, databases and the keys of Redis
// are kept, and the clocks go on from the end of the set-up.
// Omits: the memory of all other processes, and faults during the set-up.
import type { SimWorld } from "../../../sim/world.ts";
import type { DiskCopy } from "../../../sim/disk/disk-image.ts";
import { ProcessExit } from "../../../ports/errors.ts";
import type { NodeEnv } from "../../../ports/node.ts";
import type { Machines } from "../machines.ts";

export interface Snapshot {
  /** The nodes that ran to their end. No run starts their programs again. */
  readonly setUpIds: readonly string[];
  /** Wall time at which runs start, ms. It is later than every time in the stores. */
  readonly epochMs: number;
  /** By node: its disk, and what its program keeps elsewhere. */
  readonly stores: ReadonlyMap<string, { readonly disk: DiskCopy; readonly captured: unknown }>;
  /** Hashes of the files that the set-up loaded, by path. */
  readonly files: ReadonlyMap<string, string>;
}

/** The same machines, of which those of the set-up exit at once. Others still start after them, and faults can name them. */
export function withoutSetUp(machines: Machines, { setUpIds }: Snapshot): Machines {
  const start = ({ observer }: NodeEnv): never => {
    observer.point("stdout", { text: "Skipped, because the snapshot has its work." });
    throw new ProcessExit(0);
  };
  return {
    ...machines,
    specs: machines.specs.map((spec) =>
      setUpIds.includes(spec.id) ? { ...spec, program: { ...spec.program, name: spec.program.name, start } } : spec,
    ),
    starts: machines.starts.map((rule) => (setUpIds.includes(rule.id) ? { ...rule, ready: "listens" } : rule)),
  };
}

/** Fills the stores of a cluster that has not started. */
export function restoreStores(cluster: SimWorld, { specs }: Machines, { stores }: Snapshot): void {
  for (const { id, program } of specs) {
    const store = stores.get(id);
    if (store === undefined) continue;
    cluster.node(id).disk.restore(store.disk);
    if (store.captured !== undefined) program.resumeFrom?.(id, store.captured);
  }
}
