import { createCipheriv, createDecipheriv, createHash, randomBytes } from "node:crypto";
import { existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createAtomically, isPrivateFolder, listCacheFolders } from "./cache-folder.ts";

const CIPHER = "aes-256-gcm";
const IV_BYTES = 12;
const TAG_BYTES = 16;
/** A file takes whole blocks of the disk. */
const BLOCK_BYTES = 4_096;

/** @returns `undefined` if there is no private cache folder. */
export function openSealedStore(name: string, bytesMax: number): SealedStore | undefined {
  const parent = listCacheFolders().find(isPrivateFolder);
  if (parent === undefined || !isPrivateFolder(join(parent, name))) return undefined;
  return new SealedStore(join(parent, name), bytesMax);
}

/**
 * A folder of entries, each encrypted with its own key of 32 bytes, which is stored nowhere. If the key is a hash of a source file,
 * only those who have that file can read a password that is written in it. A damaged entry fails its authentication, and is absent.
 */
export class SealedStore {
  readonly #folder: string;
  readonly #bytesMax: number;

  constructor(folder: string, bytesMax: number) {
    this.#folder = folder;
    this.#bytesMax = bytesMax;
  }

  read(key: Buffer): Buffer | undefined {
    const path = this.#locate(key);
    if (!existsSync(path)) return undefined;
    try {
      const sealed = readFileSync(path);
      const decipher = createDecipheriv(CIPHER, key, sealed.subarray(0, IV_BYTES), { authTagLength: TAG_BYTES });
      decipher.setAuthTag(sealed.subarray(-TAG_BYTES));
      const content = decipher.update(sealed.subarray(IV_BYTES, -TAG_BYTES));
      decipher.final();
      return content;
    } catch {
      return undefined;
    }
  }

  /** @throws the errors of `node:fs`. */
  write(key: Buffer, content: Buffer): void {
    const iv = randomBytes(IV_BYTES);
    const cipher = createCipheriv(CIPHER, key, iv);
    const sealed = Buffer.concat([iv, cipher.update(content), cipher.final(), cipher.getAuthTag()]);
    createAtomically(this.#locate(key), (draft) => writeFileSync(draft, sealed, { mode: 0o600 }));
  }

  /** Removes the oldest files that exceed the bound. @throws the errors of `node:fs`. */
  trim(): void {
    const files = readdirSync(this.#folder).flatMap((name) => {
      const path = join(this.#folder, name);
      // Another process may have removed it.
      const stats = statSync(path, { throwIfNoEntry: false });
      return stats?.isFile() === true ? { path, size: stats.size, mtimeMs: stats.mtimeMs } : [];
    });
    let bytes = 0;
    for (const { path, size } of files.sort((a, b) => b.mtimeMs - a.mtimeMs)) {
      bytes += Math.ceil(size / BLOCK_BYTES) * BLOCK_BYTES;
      if (bytes > this.#bytesMax) rmSync(path, { force: true });
    }
  }

  #locate(key: Buffer): string {
    return join(this.#folder, createHash("sha256").update(key).digest("hex").slice(0, 32));
  }
}
