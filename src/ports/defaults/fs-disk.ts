import { constants } from "node:fs";
import { lstat, mkdir, open, readdir, readFile, rename, rm, truncate, type FileHandle } from "node:fs/promises";
import { dirname, join, resolve, toNamespacedPath } from "node:path";
import type { Disk, DiskDirectory } from "../disk.ts";
import { DiskError } from "../errors.ts";
import { diskErrorOf, validateDirectory, validatePath } from "./fs-disk-errors.ts";
import { fsMount, isMountPoint } from "./fs-mount.ts";
import { PathQueue } from "./path-queue.ts";
import { syncFolder } from "./sync-folder.ts";

/** Files with unsynced bytes that are kept open; the oldest is closed when one more comes. */
const OPEN_MAX = 128;
const OWNER_ONLY = 0o600;
const APPEND_EXISTING = constants.O_WRONLY | constants.O_APPEND;
const FORBIDDEN = ["EACCES", "EPERM", "EROFS"];
/** Errors of Windows for a file that another process has open, and the pauses before the call is repeated. */
const SHARING_ERRORS = ["EACCES", "EPERM", "EBUSY"];
const SHARING_PAUSES_MS = [1, 2, 5, 10, 20, 50, 100, 200, 500];

interface OpenFile {
  readonly handle: FileHandle;
  readonly path: string;
}

/**
 * {@link Disk} in one directory of the real file system, with real fsyncs. Only their owner may read the files that it creates.
 *
 * A file stays open from its first write until it is synced, so that the kernel reports a failed write-back to the sync that asks for it.
 */
export class FsDisk implements Disk {
  readonly isShared = true;
  readonly #root: string;
  readonly #mode: number;
  readonly #queue = new PathQueue();
  readonly #dirty = new Map<string, FileHandle>();
  /** Files with a failed sync. Their page cache may differ from the disk, so they never sync again. */
  readonly #failed = new Set<string>();

  private constructor(root: string, mode: number) {
    this.#root = root;
    this.#mode = mode;
  }

  /** For a directory that exists. @param mode  The permissions of new files, less those of the umask. */
  static at(root: string, mode = OWNER_ONLY): FsDisk {
    return new FsDisk(resolve(root), mode);
  }

  /** Makes the directory when it is not there, durably. @throws {DiskError} when it cannot be made. */
  static async open(root: string): Promise<FsDisk> {
    const path = resolve(root);
    try {
      const first = await mkdir(path, { recursive: true });
      if (first !== undefined) {
        for (let at = path; at !== dirname(at); at = dirname(at)) {
          await syncFolder(dirname(at));
          // On Windows, `first` begins with \\?\.
          if (toNamespacedPath(at) === toNamespacedPath(first)) break;
        }
      }
    } catch (error) {
      throw diskErrorOf(error, "open", root);
    }
    return new FsDisk(path, OWNER_ONLY);
  }

  async read(path: string): Promise<Uint8Array | undefined> {
    return this.#on("read", [path], async () => {
      try {
        const bytes = await outlastSharing(() => readFile(this.#at(path)));
        return new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.byteLength);
      } catch (error) {
        // A link to nothing is a name all the same.
        if (isMissing(error) && !(await this.#isLink(path))) return undefined;
        throw error;
      }
    });
  }

  async write(path: string, bytes: Uint8Array): Promise<void> {
    const content = bytes.slice();
    return this.#on("write", [path], async () => {
      const handle = await this.#openFor(path);
      await cut({ handle, path: this.#at(path) }, 0);
      await writeAll({ handle, path: this.#at(path) }, content);
      this.#failed.delete(path);
    });
  }

  async append(path: string, bytes: Uint8Array): Promise<void> {
    const content = bytes.slice();
    return this.#on("append", [path], async () => {
      await writeAll({ handle: await this.#openFor(path), path: this.#at(path) }, content);
    });
  }

  async truncate(path: string, length: number): Promise<void> {
    return this.#on("truncate", [path], async () => {
      const handle = this.#dirty.get(path) ?? this.#keep(path, await open(this.#at(path), APPEND_EXISTING));
      const { size } = await handle.stat();
      if (!Number.isInteger(length) || length < 0 || length > size) {
        throw new RangeError(`Cannot cut to ${String(length)}: expected an integer 0…${String(size)}.`);
      }
      await cut({ handle, path: this.#at(path) }, length);
    });
  }

  async rename(from: string, to: string): Promise<void> {
    return this.#on("rename", [from, to], async () => {
      if (from !== to) await this.#makeParents(to);
      // Windows does not replace a file that is open.
      if (from !== to && isWindows()) await this.#close(to);
      await outlastSharing(() => rename(this.#at(from), this.#at(to)));
      if (from === to) return;
      await this.#forget(to);
      const handle = this.#dirty.get(from);
      this.#dirty.delete(from);
      if (handle !== undefined) this.#dirty.set(to, handle);
      if (this.#failed.delete(from)) this.#failed.add(to);
    });
  }

  async remove(path: string): Promise<void> {
    return this.#on("remove", [path], async () => {
      await outlastSharing(() => rm(this.#at(path), { force: true }));
      await this.#forget(path);
    });
  }

  async list(directory: string): Promise<string[]> {
    return this.#onDirectory("list", directory, async () => {
      try {
        const entries = await readdir(this.#at(directory), { withFileTypes: true });
        const names = entries.filter((entry) => !entry.isDirectory()).map((entry) => entry.name);
        return names.sort((a, b) => (a < b ? -1 : a > b ? 1 : 0));
      } catch (error) {
        if (isMissing(error)) return [];
        throw error;
      }
    });
  }

  async directory(directory: string): Promise<DiskDirectory> {
    const path = this.#at(directory);
    return this.#onDirectory("stat", directory, () =>
      Promise.resolve({ path, kind: !fsMount.isDirectory(path) ? "missing" : isMountPoint(path) ? "mount" : "folder" }),
    );
  }

  async sync(path: string): Promise<void> {
    return this.#on("sync", [path], async () => {
      if (this.#failed.has(path)) throw new Error("An earlier sync of this file failed; its bytes may be lost.");
      const handle = this.#dirty.get(path) ?? (await open(this.#at(path), "r+"));
      this.#dirty.delete(path);
      try {
        await handle.sync();
      } catch (error) {
        this.#failed.add(path);
        throw error;
      } finally {
        await handle.close();
      }
    });
  }

  async syncDirectory(directory: string): Promise<void> {
    return this.#onDirectory("syncDirectory", directory, async () => {
      // Parents are made unasked, so their own names are this call's to keep: everything up to the root.
      const parts = directory === "" ? [] : directory.split("/");
      for (let depth = parts.length; depth >= 0; depth--) {
        try {
          await syncFolder(this.#at(parts.slice(0, depth).join("/")));
        } catch (error) {
          // A parent that this process may not read or change, such as /home or a read-only root, has no name of ours.
          const isForeign = depth < parts.length && FORBIDDEN.includes(codeOf(error));
          if (!isMissing(error) && !isForeign) throw error;
        }
      }
    });
  }

  /** Waits for what was called and closes the files. Nothing is synced that the owner did not sync. */
  async close(): Promise<void> {
    await this.#queue.idle();
    for (const path of [...this.#dirty.keys()]) await this.#forget(path);
  }

  #at(path: string): string {
    return join(this.#root, path);
  }

  async #on<T>(operation: string, paths: readonly string[], action: () => Promise<T>): Promise<T> {
    for (const path of paths) validatePath(operation, path);
    return this.#queue.run(paths, () => named(operation, paths[0] ?? "", action));
  }

  async #onDirectory<T>(operation: string, directory: string, action: () => Promise<T>): Promise<T> {
    validateDirectory(operation, directory);
    return this.#queue.runAfterAll(() => named(operation, directory, action));
  }

  async #isLink(path: string): Promise<boolean> {
    return (await lstat(this.#at(path)).catch(() => undefined))?.isSymbolicLink() === true;
  }

  async #makeParents(path: string): Promise<void> {
    if (path.includes("/")) await mkdir(dirname(this.#at(path)), { recursive: true });
  }

  /** The handle on which everything is appended; made with the file and its directories when there is none. */
  async #openFor(path: string): Promise<FileHandle> {
    const known = this.#dirty.get(path);
    if (known !== undefined) return known;
    try {
      return this.#keep(path, await open(this.#at(path), "a", this.#mode));
    } catch (error) {
      if (!isMissing(error)) throw error;
      await this.#makeParents(path);
      return this.#keep(path, await open(this.#at(path), "a", this.#mode));
    }
  }

  #keep(path: string, handle: FileHandle): FileHandle {
    const [oldest] = this.#dirty.keys();
    this.#dirty.set(path, handle);
    if (this.#dirty.size > OPEN_MAX && oldest !== undefined)
      // Some file systems (NFS) report failed writes only when the file is closed.
      void this.#queue.run([oldest], () => this.#close(oldest)).catch(() => this.#failed.add(oldest));
    return handle;
  }

  async #forget(path: string): Promise<void> {
    this.#failed.delete(path);
    await this.#close(path);
  }

  async #close(path: string): Promise<void> {
    const handle = this.#dirty.get(path);
    this.#dirty.delete(path);
    await handle?.close();
  }
}

async function named<T>(operation: string, path: string, action: () => Promise<T>): Promise<T> {
  try {
    return await action();
  } catch (error) {
    throw error instanceof DiskError ? error : diskErrorOf(error, operation, path);
  }
}

/** One `write` may accept only a part; the rest follows. If not everything fits, the file is restored. */
async function writeAll(file: OpenFile, bytes: Uint8Array): Promise<void> {
  const { handle } = file;
  let at = 0;
  try {
    while (at < bytes.length) at += (await handle.write(bytes, at, bytes.length - at)).bytesWritten;
  } catch (error) {
    if (at > 0) await cut(file, (await handle.stat()).size - at);
    throw error;
  }
}

/** Windows does not truncate through a handle that appends. */
function cut({ handle, path }: OpenFile, length: number): Promise<void> {
  return isWindows() ? truncate(path, length) : handle.truncate(length);
}

/** On Windows, a call fails for as long as another process, such as a virus scanner, has the file open. */
function outlastSharing<T>(call: () => Promise<T>, tries = 0): Promise<T> {
  const pauseMs = SHARING_PAUSES_MS[tries];
  if (!isWindows() || pauseMs === undefined) return call();
  return call().catch(async (error: unknown) => {
    if (!SHARING_ERRORS.includes(codeOf(error))) throw error;
    await new Promise((resolve) => setTimeout(resolve, pauseMs));
    return outlastSharing(call, tries + 1);
  });
}

function isWindows(): boolean {
  return process.platform === "win32";
}

function isMissing(error: unknown): boolean {
  return codeOf(error) === "ENOENT";
}

function codeOf(error: unknown): string {
  return (error as NodeJS.ErrnoException).code ?? "";
}
