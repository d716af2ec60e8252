// The losses of a power loss as records, each with the step that would have prevented it.
import type { Fields } from "../../../data/plain.ts";
import {
  groupByFile,
  isAppend,
  isNameChange,
  isSyncedWrite,
  PAGE_BYTES,
  type Change,
  type ContentChange,
  type Fate,
} from "./changes.ts";
import { countCommitted, listExt4Promises, listJournaled } from "./ext4.ts";

export interface Loss {
  /** Of the record `disk.lost`. */
  readonly fields: Fields & {
    readonly path: string;
    readonly bytes: number;
    readonly torn: boolean;
    readonly what: "bytes" | "create" | "rename" | "remove";
  };
  /** The number of changes that were lost whole. */
  readonly changeCount: number;
}

const VERBS = { create: "created", rename: "renamed", remove: "removed" } as const;

/** One loss for the content of each file, and one for each kind of change of each name. */
export function listLosses(changes: readonly Change[], fates: readonly Fate[]): Loss[] {
  const isBeyondExt4 = listBeyondExt4(changes, fates);
  const needs = (indexes: readonly number[]): Fields =>
    indexes.some((index) => isBeyondExt4[index]) ? { needs: "posix" } : {};
  /** The last change of each file's name, and the files that have no name afterwards. */
  const lastNamed = new Map<unknown, number>();
  const nameless = new Set<unknown>();
  const isNew = new Set<unknown>();
  for (const [index, change] of changes.entries()) {
    if (!isNameChange(change)) continue;
    const isLost = fates[index] === "lost";
    if (change.kind === "create" && isLost && !lastNamed.has(change.file)) isNew.add(change.file);
    if (change.kind === "remove" && !isLost) nameless.add(change.file);
    if (change.replaced !== undefined && !isLost) nameless.add(change.replaced);
    lastNamed.set(change.file, index);
  }

  const ignoredFlushes = listIgnoredFlushes(changes);
  const losses = new Map<string, Loss>();
  for (const [file, indexes] of groupByFile(changes)) {
    const lost = indexes.filter((index) => fates[index] !== "kept");
    if (lost.length === 0 || nameless.has(file) || isNew.has(file)) continue;
    const { path } = changes[lost[0] as number] as ContentChange;
    const bytes = lost.reduce((sum, index) => sum + countLostBytes(changes[index] as Change, fates[index] as Fate), 0);
    const torn = lost.some((index) => fates[index] !== "lost");
    const namedAt = lastNamed.get(file) ?? -1;
    const renamed = namedAt > (lost[0] as number) && fates[namedAt] === "kept" ? changes[namedAt] : undefined;
    const isRewritten = indexes.some(
      (index) => changes[index]?.kind === "resize" && changes[index].size === 0 && fates[index] === "kept",
    );
    let missing = `${path} was written, but not synced`;
    if (renamed?.kind === "rename") missing = `${String(renamed.from)} was renamed to ${path} before it was synced`;
    else if (isRewritten) missing = `${path} was emptied and written again in place, but not synced`;
    else if (torn) missing = `a write to ${path} was torn before it was synced`;
    else if (bytes === 0) missing = `the size of ${path} was changed, but not synced`;
    const changeCount = lost.filter((index) => fates[index] === "lost").length;
    losses.set(`bytes ${path}`, {
      fields: { path, bytes, torn, what: "bytes", ...explain(missing, ignoredFlushes.get(file)), ...needs(lost) },
      changeCount,
    });
  }
  for (const [index, change] of changes.entries()) {
    if (!isNameChange(change) || fates[index] !== "lost" || lastNamed.get(change.file) !== index) continue;
    const { kind: what, path, file } = change;
    // A temporary file came and went.
    if (what === "remove" && isNew.has(file)) continue;
    const ignoredFlush = isNew.has(file) ? ignoredFlushes.get(file) : undefined;
    const missing = `${path} was ${VERBS[what]}, but its folder was not synced`;
    losses.set(`${what} ${path}`, {
      fields: { path, bytes: 0, torn: false, what, ...explain(missing, ignoredFlush), ...needs([index]) },
      changeCount: 1,
    });
  }
  return [...losses.values()];
}

/** By file, the case in which Node.js ignored the option `flush` of an unsynced write. */
function listIgnoredFlushes(changes: readonly Change[]): Map<unknown, string> {
  const cases = new Map<unknown, string>();
  for (const change of changes)
    if (change.kind === "write" && change.flushIgnoredFor !== undefined) cases.set(change.file, change.flushIgnoredFor);
  return cases;
}

/** Code that passes `flush` looks right, so its loss needs a remark. */
function explain(missing: string, flushIgnoredFor: string | undefined): Fields {
  if (flushIgnoredFor === undefined) return { missing };
  return { missing: `${missing} (Node.js ignores flush: true for ${flushIgnoredFor})`, ignoredFlush: true };
}

/** The loss of writes that a failed sync had given up. */
export function describeAbandoned(path: string, bytes: number): Loss {
  const missing = `${path} was not written again after its sync had failed (a later write saves only its own pages of 4 KB)`;
  return { fields: { path, bytes, torn: false, what: "bytes", missing }, changeCount: 1 };
}

function countLostBytes(change: Change, fate: Fate): number {
  if (change.kind !== "write" || fate === "kept") return 0;
  return fate === "lost"
    ? change.length
    : fate.extents.reduce((rest, [start, end]) => rest - (end - start), change.length);
}

/** True for each change that ext4 would have kept, given the changes that did survive. */
function listBeyondExt4(changes: readonly Change[], fates: readonly Fate[]): boolean[] {
  const cut = Math.max(
    countCommitted(changes, listJournaled(changes)),
    fates.findLastIndex((fate) => fate !== "lost") + 1,
  );
  const isBeyond = listExt4Promises(changes, cut).map((bound, index) => bound === "kept" && fates[index] === "lost");
  for (const indexes of groupByFile(changes).values()) {
    // O_DSYNC lets a file grow past appends that are not written yet.
    if (indexes.some((index) => isSyncedWrite(changes[index] as Change))) continue;
    /** The size that later writes have given the file. Below it, ext4 has the bytes of every append. */
    let size = 0;
    for (const index of indexes.toReversed()) {
      const change = changes[index] as ContentChange;
      const fate = fates[index] as Fate;
      if (change.kind === "resize") size = 0;
      if (change.kind === "resize") continue;
      const end = change.offset + change.length;
      size = Math.max(size, fate === "kept" ? end : fate === "lost" ? 0 : fate.size);
      const start = Math.max(change.offset, change.sizeBefore);
      const stop = Math.min(end, size);
      const hasAll =
        fate === "kept" || (fate !== "lost" && fate.extents.some(([from, to]) => from <= start && to >= stop));
      const endsInPage = size > start && size < end && size % PAGE_BYTES !== 0;
      if (isAppend(change) && ((start < stop && !hasAll) || endsInPage)) isBeyond[index] = true;
    }
  }
  return isBeyond;
}
