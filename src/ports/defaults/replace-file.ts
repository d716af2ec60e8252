// Small files that are replaced as a whole: after a crash they hold the old content or the new one.
import type { Disk } from "../disk.ts";
import { DiskError } from "../errors.ts";
import { SystemRandom } from "./system-random.ts";

export interface FilePlace {
  readonly disk: Disk;
  readonly path: string;
}

/** Attempts to change a file that other processes keep changing, and the longest pause between two. */
const TRIES_MAX = 100;
const PAUSE_MS_MAX = 200;
/** What follows the name of a file in the names of its drafts. */
const DRAFT_SUFFIX = /^\.(?:[0-9a-f]{16}\.)?new$/;

/** Writes and syncs the next content of a file beside it. @returns the path of that draft, which no other process writes. */
export async function writeDraft({ disk, path }: FilePlace, bytes: Uint8Array): Promise<string> {
  const draft = disk.isShared === true ? `${path}.${drawHex()}${drawHex()}.new` : `${path}.new`;
  try {
    await disk.write(draft, bytes);
    await disk.sync(draft);
  } catch (error) {
    if (disk.isShared === true) await disk.remove(draft).catch(() => undefined);
    throw error;
  }
  return draft;
}

/**
 * Replaces a file durably. On a shared disk, no change of another process is lost.
 *
 * That needs no lock, which a stopped or dead process could keep. Each writer creates its draft, removes all other drafts, checks
 * that the file is unchanged, and renames its draft. Of two writers that overlap, one finds the other's draft and removes it, so
 * that its rename fails, or else finds the file changed. The loser starts again.
 *
 * @param change  Gives the new content, and may be called several times. It receives the present content on a shared disk. On any
 * other it receives `undefined`, as for a missing file: the only writer knows what it wrote.
 * @throws {DiskError}
 */
export async function updateFile(
  place: FilePlace,
  change: (found: Uint8Array | undefined) => Uint8Array,
): Promise<void> {
  const { disk, path } = place;
  if (disk.isShared === true) await updateShared(place, change);
  else await disk.rename(await writeDraft(place, change(undefined)), path);
  await disk.syncDirectory(splitPath(path).directory);
}

async function updateShared(place: FilePlace, change: (found: Uint8Array | undefined) => Uint8Array): Promise<void> {
  for (let tries = 1; tries <= TRIES_MAX; tries++) {
    const found = await place.disk.read(place.path);
    const next = change(found);
    const isDoneByWinner = tries > 1 && isSame(found, next);
    if (isDoneByWinner || (await swap(place, found, next))) return;
    const pauseMs = new SystemRandom().integer(0, Math.min(4 * tries * tries, PAUSE_MS_MAX));
    await new Promise((resolve) => setTimeout(resolve, pauseMs));
  }
  throw new DiskError("DISK_IO", "rename", place.path, { cause: new Error("Other processes keep changing the file.") });
}

/** @returns false if another writer came in between. */
async function swap(place: FilePlace, expected: Uint8Array | undefined, next: Uint8Array): Promise<boolean> {
  const { disk, path } = place;
  const draft = await writeDraft(place, next);
  try {
    for (const other of await listDrafts(place)) if (other !== draft) await disk.remove(other);
    if (isSame(await disk.read(path), expected)) {
      await disk.rename(draft, path);
      return true;
    }
  } catch (error) {
    if (!(error instanceof DiskError && error.code === "DISK_NOT_FOUND")) throw error;
  }
  await disk.remove(draft);
  return false;
}

async function listDrafts({ disk, path }: FilePlace): Promise<string[]> {
  const { directory, name } = splitPath(path);
  const suffixes = (await disk.list(directory))
    .filter((other) => other.startsWith(name))
    .map((other) => other.slice(name.length));
  return suffixes.filter((suffix) => DRAFT_SUFFIX.test(suffix)).map((suffix) => path + suffix);
}

export function splitPath(path: string): { directory: string; name: string } {
  const slash = path.lastIndexOf("/");
  return { directory: path.slice(0, Math.max(slash, 0)), name: path.slice(slash + 1) };
}

function isSame(a: Uint8Array | undefined, b: Uint8Array | undefined): boolean {
  if (a === undefined || b === undefined) return a === b;
  return a.length === b.length && a.every((byte, index) => byte === b[index]);
}

function drawHex(): string {
  return new SystemRandom().uint32().toString(16).padStart(8, "0");
}
