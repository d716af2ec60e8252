// Reads a log of native/disk as the changes that are not durable yet.
import { dirname } from "node:path";
import { listSurviving, WRITE_BACK_US, type Extent, type Fate } from "../../sim/disk/power-loss/changes.ts";
import { AbandonedPages, chooseFailedPages, findPage, splitAtPages } from "../../sim/disk/power-loss/failed-sync.ts";
import type { RngStream } from "../../sim/kernel/rng.ts";
import type { ContentEntry, Entry, NameEntry, SyncEntry } from "./page-cache.ts";
import type { Decided } from "./undo.ts";

/**
 * `dirty` waits for a sync. `abandoned` is a write of which a failed sync has given up pages. A `synced` change of a name is still listed, since
 * it may depend on dirty ones, and a `synced` write if it may lie on top of an abandoned one.
 */
export type State = "dirty" | "synced" | "abandoned";

export interface Unsynced<Of = ContentEntry | NameEntry> {
  readonly entry: Of;
  state: State;
  /** Of an abandoned write: the pages that its sync did not write. */
  failedPages?: ReadonlySet<number>;
  /** As in `power-loss/changes.ts`. */
  closedAt?: number;
  isSynced?: boolean;
}

export interface LogFacts {
  readonly nowUs: number;
  /** The last entry that was written back. */
  readonly writtenBack: number;
  /** The last entry of each process that has ended, and so has closed its files. */
  readonly processEnds: readonly number[];
}

export function isContent(entry: Entry): entry is ContentEntry {
  return entry.kind === "write" || entry.kind === "resize";
}

export function isName(entry: Entry): entry is NameEntry {
  return entry.kind === "create" || entry.kind === "rename" || entry.kind === "remove";
}

/** The result does not depend on which durable entries the process has already dropped. */
export function listUnsynced(
  entries: readonly Entry[],
  { nowUs, writtenBack, processEnds }: LogFacts,
  random: RngStream,
): Unsynced[] {
  const all: Unsynced[] = [];
  /** The dirty changes that a sync of a file, or of a folder, would cover. */
  const waiting = new Map<bigint | string, Unsynced[]>();
  const take = (key: bigint | string, { covered }: SyncEntry): Unsynced[] => {
    const changes = waiting.get(key) ?? [];
    return changes.splice(0, changes.findLastIndex(({ entry }) => entry.number <= covered) + 1);
  };
  for (const entry of entries) {
    if (isContent(entry) || isName(entry)) {
      const change: Unsynced = { entry, state: "dirty" };
      all.push(change);
      const keys = isContent(entry)
        ? [entry.inode]
        : new Set([entry.path, entry.from || entry.path].map((path) => dirname(path)));
      for (const key of keys) if (waiting.get(key)?.push(change) === undefined) waiting.set(key, [change]);
    } else if (entry.kind === "failed-sync") abandon(take(entry.inode, entry), entry, random);
    else if (entry.kind === "close") close(waiting.get(entry.inode) ?? [], entry.number);
    else if (entry.kind === "write-sync") {
      const write = waiting.get(entry.inode)?.findLast((change) => change.entry.number === entry.covered);
      if (write !== undefined) write.isSynced = true;
    } else if (entry.kind === "write-back") {
      const covered = all.filter(({ entry: { number } }) => number > entry.after && number <= entry.covered);
      for (const change of covered) {
        const own = isContent(change.entry)
          ? take(change.entry.inode, { ...entry, covered: change.entry.number })
          : [change];
        for (const one of own) one.state = "synced";
      }
    } else for (const change of take(entry.kind === "sync" ? entry.inode : entry.path, entry)) change.state = "synced";
  }
  const failedFiles = new Set<bigint>();
  const dirtyFiles = new Set<bigint>();
  return all.filter((change) => {
    const { entry } = change;
    if (change.state === "abandoned") failedFiles.add(entry.inode);
    const isWrittenBack = entry.number <= writtenBack || nowUs - entry.atUs > WRITE_BACK_US;
    if (isWrittenBack && change.state === "dirty") change.state = "synced";
    if (isName(entry)) return !isWrittenBack;
    if (change.state === "dirty" && change.isSynced === true && !dirtyFiles.has(entry.inode)) change.state = "synced";
    if (change.state === "dirty") dirtyFiles.add(entry.inode);
    const end = processEnds.find((last) => last >= entry.number);
    if (end !== undefined) change.closedAt = Math.min(change.closedAt ?? end, end);
    return change.state === "dirty" || failedFiles.has(entry.inode);
  });
}

function close(changes: readonly Unsynced[], number: number): void {
  const first = changes.findLastIndex(({ closedAt }) => closedAt !== undefined) + 1;
  for (const change of changes.slice(first)) change.closedAt = number;
}

function measureExtent({ offset, length }: ContentEntry): Extent {
  return [offset, offset + length];
}

function abandon(changes: readonly Unsynced[], failure: SyncEntry, random: RngStream): void {
  const writes = changes.filter((change): change is Unsynced<ContentEntry> => {
    const { kind, number, atUs } = change.entry;
    const isWrittenBack = number <= failure.after || failure.atUs - atUs > WRITE_BACK_US;
    return kind === "write" && !isWrittenBack && change.isSynced !== true;
  });
  const extents = writes.map(({ entry }) => measureExtent(entry));
  const failedPages = chooseFailedPages(extents, random);
  for (const change of changes) change.state = "synced";
  for (const write of writes) {
    write.state = "abandoned";
    write.failedPages = failedPages;
  }
}

/**
 * Adds the fates of a file's abandoned writes to those of its other changes.
 *
 * @returns also the number of bytes that are lost because of a failed sync.
 */
export function decideContent(
  changes: readonly Unsynced<ContentEntry>[],
  findFate: (change: Unsynced<ContentEntry>) => Fate,
): { readonly decided: Decided<ContentEntry>[]; readonly abandonedBytes: number } {
  const abandoned = new AbandonedPages<{ readonly part: Extent; readonly extents: Extent[] }>();
  const save = (parts: ReturnType<typeof abandoned.list>): void => {
    for (const { part, extents } of parts) extents.push(part);
  };
  const decided = changes.map((change): Decided<ContentEntry> => {
    const { entry, failedPages } = change;
    if (failedPages !== undefined) {
      const extents: Extent[] = [];
      for (const part of splitAtPages(measureExtent(entry))) {
        abandoned.add(part[0], { part, extents });
        if (!failedPages.has(findPage(part[0]))) save(abandoned.takeWritten(part));
      }
      return { entry, fate: { extents, size: entry.offset + entry.length } };
    }
    const fate = findFate(change);
    if (entry.kind === "write") for (const extent of listSurviving(entry, fate)) save(abandoned.takeWritten(extent));
    else if (fate === "kept" && entry.offset <= entry.sizeBefore) save(abandoned.takeTruncated(entry.offset));
    return { entry, fate };
  });
  return { decided, abandonedBytes: abandoned.list().reduce((sum, { part: [start, end] }) => sum + end - start, 0) };
}
