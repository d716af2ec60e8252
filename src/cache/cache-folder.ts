// The folder in which commands keep what is slow to make. Code is loaded from it, so only this user may write to it.
//
// An example. The first `faultline run` compiles Faultline's own code, and `compiled-chunks.ts` saves the bytecode in
// ~/.cache/faultline/chunks. A `SealedStore` keeps such entries, ignores damaged ones, and removes the oldest. No cache changes a digest.
import { randomUUID } from "node:crypto";
import { accessSync, constants, lstatSync, mkdirSync, renameSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** Returns the paths at which Faultline may keep its cache, in the order of preference. */
export function listCacheFolders(): string[] {
  const { XDG_CACHE_HOME, HOME } = process.env;
  const home = XDG_CACHE_HOME || (HOME && join(HOME, ".cache"));
  return [...(home ? [join(home, "faultline")] : []), join(tmpdir(), `faultline-cache-${process.getuid?.() ?? 0}`)];
}

/**
 * True if this user can write to a folder, and no other user can. Creates the folder if it is missing.
 */
export function isPrivateFolder(path: string): boolean {
  try {
    mkdirSync(path, { recursive: true, mode: 0o700 });
    // The mode does not show a file system that is read-only.
    accessSync(path, constants.W_OK);
    const stats = lstatSync(path);
    return stats.isDirectory() && stats.uid === process.getuid?.() && (stats.mode & 0o222) === 0o200;
  } catch {
    return false;
  }
}

/** Creates a file under another name first, so that the workers of a sweep never see a part of it. */
export function createAtomically(path: string, create: (draft: string) => void): void {
  const draft = `${path}.${randomUUID()}`;
  try {
    create(draft);
    renameSync(draft, path);
  } finally {
    rmSync(draft, { force: true });
  }
}
