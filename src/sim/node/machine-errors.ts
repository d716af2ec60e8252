// Messages for errors of the real machine. A shortage is named, with the way out.
import { statfsSync } from "node:fs";
import { tmpdir } from "node:os";

/** A file system with fewer free blocks is full, as in native/disk/log.c. */
const SPARE_BLOCKS = 256;

export function describeMachineError(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const shortage = describeShortage(error);
  if (shortage !== undefined) return shortage;
  // A real process that writes through a mapping dies of a full disk, without a word.
  return isFull(tmpdir())
    ? `The temporary folder ${tmpdir()} is full. Free some space there, or set TMPDIR. ${error.message}`
    : error.message;
}

/** @returns `undefined` for an error that has another cause. */
export function describeShortage(error: unknown): string | undefined {
  const { code, path } = (error ?? {}) as NodeJS.ErrnoException;
  switch (code) {
    case "ENOSPC":
    case "EDQUOT":
      return `This machine has no space left in ${path ?? `its temporary folder ${tmpdir()} or its cache folder`} (${code}). Free some there, or set TMPDIR for temporary files and XDG_CACHE_HOME for the cache.`;
    case "EMFILE":
    case "ENFILE":
      return `This machine allows no more open files (${code}). Raise the limit with ulimit -n, or use fewer workers.`;
    case "ENOMEM":
      return `This machine has no memory left (${code}). Check ulimit -v and vm.max_map_count, or use fewer workers.`;
    default:
      return undefined;
  }
}

export function isFull(folder: string): boolean {
  try {
    const { blocks, bavail } = statfsSync(folder);
    return blocks > 0 && bavail < SPARE_BLOCKS;
  } catch {
    return false;
  }
}
