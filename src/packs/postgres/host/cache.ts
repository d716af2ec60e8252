import { createHash, randomUUID } from "node:crypto";
import { lstatSync, mkdirSync, renameSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createSetupError } from "./setup-error.ts";

export function sha256(content: string | Uint8Array): string {
  return createHash("sha256").update(content).digest("hex");
}

/** The folder for the built library and for empty databases. Code is loaded from it, so only this user may write to it. */
export function findCacheFolder(): string {
  const { XDG_CACHE_HOME, HOME } = process.env;
  const home = XDG_CACHE_HOME || (HOME && join(HOME, ".cache"));
  const candidates = [
    ...(home ? [join(home, "faultline")] : []),
    join(tmpdir(), `faultline-cache-${process.getuid?.() ?? 0}`),
  ];
  const found = candidates.find(isPrivateFolder);
  if (found !== undefined) return found;
  throw createSetupError(
    `PostgreSQL needs a folder that only this user can write, and ${candidates.join(" and ")} are not such folders. Set XDG_CACHE_HOME.`,
  );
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

function isPrivateFolder(path: string): boolean {
  try {
    mkdirSync(path, { recursive: true, mode: 0o700 });
    const stats = lstatSync(path);
    return stats.isDirectory() && stats.uid === process.getuid?.() && (stats.mode & 0o222) === 0o200;
  } catch {
    return false;
  }
}
