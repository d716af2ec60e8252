import { createHash } from "node:crypto";
import { isPrivateFolder, listCacheFolders } from "../../../sim/node/cache-folder.ts";
import { createSetupError } from "./setup-error.ts";

export function sha256(content: string | Uint8Array): string {
  return createHash("sha256").update(content).digest("hex");
}

/** The folder for the built library and for empty databases. Code is loaded from it, so only this user may write to it. */
export function findCacheFolder(): string {
  const candidates = listCacheFolders();
  const found = candidates.find(isPrivateFolder);
  if (found !== undefined) return found;
  throw createSetupError(
    `PostgreSQL needs a folder that only this user can write, and ${candidates.join(" and ")} are not such folders. Set XDG_CACHE_HOME.`,
  );
}
