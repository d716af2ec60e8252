// Decides what a power loss leaves. It is one pure function, whichever kind of node made the changes.
//
// For example, a program writes `new`, syncs it, and renames it to `state`. The write is durable, so the list has two changes:
//
//   create new          precedes a sync
//   rename new → state
//
// Under `ext4` the creation survives, because every sync commits the journal, and the rename may be lost. Under `posix` both may be lost.
// With half of all seeds, power losses take as much as they can, because that shows a missing sync. With the others they take a random
// part, because that shows a wrong order or a torn write.
//
// Names and sizes are decided first (`ext4.ts`, `posix.ts`), and then the bytes of each file (`content.ts`).
//
// @see Pillai et al. 2014 (All File Systems Are Not Created Equal); ext4(5); fsync(2).
//
// For a real program, `native/disk` only logs these changes, with the bytes that they replaced. The node's files are then set to what
// survives, and the losses become records. `failed-sync.ts` tracks the pages that a failed sync has given up.
import { RngStream, type Rng } from "../../kernel/rng.ts";
import {
  groupByFile,
  isSyncedWrite,
  listSurviving,
  WRITE_BACK_US,
  type Change,
  type ContentChange,
  type DiskModel,
  type Extent,
  type Fate,
  type PowerLossRules,
} from "./changes.ts";
import { chooseContent, type Severity } from "./content.ts";
import { chooseExt4Journal } from "./ext4.ts";
import { findPage, splitAtPages } from "./failed-sync.ts";
import { choosePosixMetadata } from "./posix.ts";

const WORST_CASE_PPM = 500_000;

/** One draw for a whole run, so that all members of a cluster can lose the same write. The default seed is a worst case. */
export function drawWorstCase(rng: Rng): boolean {
  return rng.open("disk/worst-case").chance(WORST_CASE_PPM);
}

export interface Survival extends PowerLossRules {
  readonly model: DiskModel;
}

/** @returns the fate of each change. */
export function chooseSurvivors(changes: readonly Change[], rules: Survival, random: RngStream): Fate[] {
  // Each decision has a stream of its own, so that exempting one file changes nothing for the others.
  const split = (): RngStream => new RngStream(random.uint32(), random.uint32(), random.uint32(), random.uint32());
  if (!rules.loseUnsynced && !rules.tornWrites) return changes.map(() => "kept");
  const severity: Severity = rules.tornWrites
    ? "torn"
    : rules.isWorstCase === true && !rules.orderFree
      ? "worst"
      : "random";
  const model = rules.orderFree ? "posix" : rules.model;
  const isExempt = listExempt(changes, rules);
  const choose = model === "ext4" ? chooseExt4Journal : choosePosixMetadata;
  const bounds = choose({ changes, isExempt, severity, random: split() });
  const fates = bounds.map((bound): Fate => (bound === "lost" ? "lost" : "kept"));
  for (const indexes of groupByFile(changes).values()) {
    const own = indexes.map((index) => changes[index] as ContentChange);
    const content = chooseContent({
      changes: own,
      bounds: indexes.map((index) => bounds[index] ?? "open"),
      hasOrderedAppends: model === "ext4",
      severity,
      random: split(),
    });
    keepSyncedPages(own, content);
    for (const [position, index] of indexes.entries()) fates[index] = content[position] as Fate;
  }
  return fates;
}

/** A write with O_DSYNC saves the size of its file and its own pages, with all that they held. It saves no other page (generic_write_sync). */
function keepSyncedPages(changes: readonly ContentChange[], fates: Fate[]): void {
  const pages = new Set<number>();
  for (let index = changes.findLastIndex(isSyncedWrite); index >= 0; index--) {
    const change = changes[index] as ContentChange;
    const fate = fates[index] as Fate;
    if (change.kind === "resize") {
      fates[index] = "kept";
      continue;
    }
    const parts = splitAtPages([change.offset, change.offset + change.length]);
    if (change.isSynced === true) for (const [start] of parts) pages.add(findPage(start));
    const isSaved = ([start]: Extent): boolean => pages.has(findPage(start));
    if (fate === "kept" || !parts.some(isSaved)) continue;
    const others = listSurviving(change, fate)
      .flatMap(splitAtPages)
      .filter((part) => !isSaved(part));
    const extents = [...parts.filter(isSaved), ...others].sort(([a], [b]) => a - b);
    const size = Math.max(fate === "lost" ? 0 : fate.size, extents.at(-1)?.[1] ?? 0);
    const bytes = extents.reduce((sum, [start, end]) => sum + end - start, 0);
    fates[index] = bytes === change.length ? "kept" : { extents, size };
  }
}

/** True for each change that was written back, or that the rules exempt. */
function listExempt(changes: readonly Change[], { loses, loseUnsynced }: PowerLossRules): boolean[] {
  const left = new Map(loses);
  const isExempt = changes.map(() => true);
  for (let index = changes.length - 1; index >= 0; index--) {
    const { path, ageUs } = changes[index] as Change;
    // Without other losses, only the last write of a file can be torn.
    const count = left.get(path) ?? (loses !== undefined ? 0 : loseUnsynced ? Infinity : 1);
    left.set(path, count - 1);
    isExempt[index] = count <= 0 || ageUs > WRITE_BACK_US;
  }
  return isExempt;
}
