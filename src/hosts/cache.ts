import { hash, randomUUID } from "node:crypto";
import { accessSync, constants, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { deserialize, serialize } from "node:v8";
import { isPrivateFolder, listCacheFolders } from "../cache/cache-folder.ts";
import { SealedStore } from "../cache/sealed-store.ts";
import type { Snapshot } from "./data-directory.ts";
import { createSetupError, type Product } from "./setup-error.ts";

/** Room for about eight installations of one server. */
const STORE_BYTES_MAX = 128 * 1_024 * 1_024;

/** The folder for built libraries and for empty databases. Code is loaded from it, so only this user may write to it. */
export function findCacheFolder(product: Product): string {
  const candidates = listCacheFolders();
  const found = candidates.find(isPrivateFolder);
  if (found !== undefined) return found;
  throw createSetupError(
    product,
    `${product.title} needs a folder that only this user can write, and ${candidates.join(" and ")} are not such folders. Set XDG_CACHE_HOME.`,
  );
}

/** The cache folder for built code, which must also lie on a file system that is not mounted noexec. */
export function findCodeFolder(product: Product): string {
  const found = listCacheFolders().find((folder) => isPrivateFolder(folder) && allowsCode(folder));
  if (found !== undefined) return found;
  throw createSetupError(
    product,
    `${product.title} needs to run code that is built into ${findCacheFolder(product)}, and that folder is mounted noexec. Set XDG_CACHE_HOME to a folder without noexec.`,
  );
}

/** Linux denies the right to execute every file on such a mount, whatever its mode. */
function allowsCode(folder: string): boolean {
  const probe = join(folder, `probe.${randomUUID()}`);
  try {
    writeFileSync(probe, "", { mode: 0o700 });
    accessSync(probe, constants.X_OK);
    return true;
  } catch (error) {
    // Any other error, such as a full disk, has its own message later.
    return (error as NodeJS.ErrnoException).code !== "EACCES";
  } finally {
    rmSync(probe, { force: true });
  }
}

/**
 * Returns the files of an empty database from the cache, or creates and stores them.
 *
 * @param inputs  Everything that the files depend on, as plain data.
 */
export function loadEmptyDatabase(product: Product, inputs: readonly unknown[], create: () => Snapshot): Snapshot {
  // The format of `serialize` may change with V8.
  const key = Buffer.from(hash("sha256", JSON.stringify([inputs, process.versions.v8.split(".")[0]])), "hex");
  const folder = join(findCacheFolder(product), product.program);
  const store = new SealedStore(folder, STORE_BYTES_MAX);
  let content = store.read(key);
  if (content === undefined) {
    content = serialize(create());
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    store.write(key, content);
    store.trim();
  }
  return deserialize(content) as Snapshot;
}
