// The promises of ext4 with its default options: data=ordered, delalloc, auto_da_alloc and commit=5. See ext4(5).
//
// Changes of names and sizes go through one journal, so they survive up to one moment, which is called the cut. Where real ext4 is less
// strict than this file, the model errs towards survival: every sync commits the journal, and no write after the cut survives.
import type { Micros } from "../../../trace/record.ts";
import { groupByFile, isAppend, isNameChange, type Change } from "./changes.ts";
import type { Bound, Decision } from "./content.ts";

/** The default of the option `commit`. */
const COMMIT_US: Micros = 5_000_000;
/** The chance that the journal was committed just before the power loss, as for another program on the machine. */
const COMMITTED_PPM = 500_000;

export function chooseExt4Journal({ changes, isExempt, severity, random }: Decision): Bound[] {
  const isJournaled = listJournaled(changes);
  const committed = countCommitted(changes, isJournaled);
  const open = [...changes.keys()].filter((index) => index >= committed && isJournaled[index]);
  const isAllCommitted = random.chance(COMMITTED_PPM) || severity === "torn" || open.length === 0;
  const anyCut = isAllCommitted ? changes.length : (open[random.integer(0, open.length - 1)] as number);
  const drawnCut = severity === "worst" ? findWorstCut(changes, open) : anyCut;
  // The cut moves on to the first change that may be lost. Exempt changes after that one are lost with it.
  const cut = open.find((index) => index >= drawnCut && isExempt[index] !== true) ?? changes.length;
  // `disk-torn-write` also interrupts the flush that closing a rewritten file has begun.
  const unflushed = (change: Change, index: number): Change =>
    change.kind === "write" && index >= committed ? { ...change, closedAt: undefined } : change;
  return listExt4Promises(severity === "torn" ? changes.map(unflushed) : changes, cut).map((bound, index) => {
    if (index >= cut) return "lost";
    return isExempt[index] === true ? "kept" : bound;
  });
}

/** The worst case keeps new files without their content, and a truncation without the rewrite. It loses every rename and removal. */
function findWorstCut(changes: readonly Change[], open: readonly number[]): number {
  return open.find((index) => !["create", "resize"].includes((changes[index] as Change).kind)) ?? changes.length;
}

/**
 * True for each change that survives exactly if the journal was committed after it. That includes the writes to a file that was emptied,
 * because its next close flushes them (auto_da_alloc, in ext4_release_file).
 */
export function listJournaled(changes: readonly Change[]): boolean[] {
  const flushedAt = new Map<unknown, number | undefined>();
  return changes.map((change) => {
    if (change.kind === "resize" && change.size === 0) flushedAt.set(change.file, change.closedAt);
    return change.kind !== "write" || (change.closedAt !== undefined && change.closedAt === flushedAt.get(change.file));
  });
}

/** The number of changes that lie before the last commit that is certain. */
export function countCommitted(changes: readonly Change[], isJournaled: readonly boolean[]): number {
  const isCommitted = (change: Change, index: number): boolean =>
    isJournaled[index] === true &&
    (change.precedesSync || change.ageUs > COMMIT_US || (isNameChange(change) && change.isSynced));
  return changes.findLastIndex(isCommitted) + 1;
}

/** The changes that must survive, if the journal survives up to a cut. */
export function listExt4Promises(changes: readonly Change[], cut: number): Bound[] {
  const isJournaled = listJournaled(changes);
  const bounds = changes.map((_, index): Bound => (index < cut && isJournaled[index] === true ? "kept" : "open"));
  // auto_da_alloc: a file that is renamed over another is written before that rename is committed.
  const replacedAt = new Map<unknown, number>();
  for (const [index, change] of changes.slice(0, cut).entries())
    if (change.kind === "rename" && change.replaced !== undefined) replacedAt.set(change.file, index);
  for (const [file, indexes] of groupByFile(changes)) {
    // data=ordered: a size is committed after the bytes below it.
    const resizedAt = indexes.findLast((index) => index < cut && changes[index]?.kind === "resize") ?? -1;
    for (const index of indexes) {
      const isFlushed =
        index < (replacedAt.get(file) ?? -1) || (index < resizedAt && isAppend(changes[index] as Change));
      if (isFlushed) bounds[index] = "kept";
    }
  }
  return bounds;
}
