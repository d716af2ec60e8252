import { closeSync, fsyncSync, openSync } from "node:fs";
import { open } from "node:fs/promises";

/** Errors of file systems that cannot sync a folder, as on a network. Their servers store names themselves. */
const UNSUPPORTED = ["EINVAL", "ENOTSUP", "EOPNOTSUPP"];

/** Windows syncs no folder that is open for reading. NTFS keeps names in its journal. */
function isUnsupported(error: unknown): boolean {
  const { code = "" } = error as NodeJS.ErrnoException;
  return UNSUPPORTED.includes(code) || (code === "EPERM" && process.platform === "win32");
}

/** Makes the names in a folder durable, where the file system can. */
export async function syncFolder(path: string): Promise<void> {
  const folder = await open(path, "r");
  try {
    await folder.sync();
  } catch (error) {
    if (!isUnsupported(error)) throw error;
  } finally {
    await folder.close();
  }
}

/** {@link syncFolder} for callers that cannot wait. */
export function syncFolderNow(path: string): void {
  const folder = openSync(path, "r");
  try {
    fsyncSync(folder);
  } catch (error) {
    if (!isUnsupported(error)) throw error;
  } finally {
    closeSync(folder);
  }
}
