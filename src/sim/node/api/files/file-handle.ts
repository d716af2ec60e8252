import { EventEmitter } from "node:events";
import { constants, Dirent, type ReadStream, Stats, type WriteStream } from "node:fs";
import { createRequire } from "node:module";
import { createInterface, type Interface } from "node:readline";
import type { Entry } from "./file-tree.ts";

const fs = createRequire(import.meta.url)("node:fs") as typeof import("node:fs");

/** Runs an operation of `node:fs` by its name, and waits for it. */
export type RunOperation = (name: string, ...args: readonly unknown[]) => Promise<unknown>;

/** Methods of a handle that are operations on its descriptor, with the same arguments. */
const ON_DESCRIPTOR = {
  ...{ readFile: "readFile", writeFile: "writeFile", appendFile: "writeFile", stat: "fstat", truncate: "ftruncate" },
  ...{ sync: "fsync", datasync: "fdatasync", utimes: "futimes", chmod: "fchmod", chown: "fchown" },
};

/** Result of `fs.promises.open`. */
export class FileHandle extends EventEmitter {
  readonly #run: RunOperation;
  #fd: number;

  constructor(fd: number, run: RunOperation) {
    super();
    this.#fd = fd;
    this.#run = run;
  }

  static {
    for (const [name, operation] of Object.entries(ON_DESCRIPTOR))
      Reflect.set(this.prototype, name, function (this: FileHandle, ...args: readonly unknown[]) {
        return this.#run(operation, this.#fd, ...args);
      });
  }

  /** −1 once it is closed. */
  get fd(): number {
    return this.#fd;
  }

  async close(): Promise<void> {
    if (this.#fd < 0) return;
    const fd = this.#fd;
    this.#fd = -1;
    await this.#run("close", fd);
    this.emit("close");
  }

  async read(...where: readonly unknown[]): Promise<object> {
    const [bytesRead, buffer] = (await this.#run("read", this.#fd, ...where)) as [number, unknown];
    return { bytesRead, buffer };
  }
  async readv(buffers: unknown, position?: unknown): Promise<object> {
    const [bytesRead] = (await this.#run("readv", this.#fd, buffers, position)) as [number, unknown];
    return { bytesRead, buffers };
  }
  async write(data: unknown, ...where: readonly unknown[]): Promise<object> {
    const [bytesWritten, buffer] = (await this.#run("write", this.#fd, data, ...where)) as [number, unknown];
    return { bytesWritten, buffer };
  }
  async writev(buffers: unknown, position?: unknown): Promise<object> {
    const [bytesWritten] = (await this.#run("writev", this.#fd, buffers, position)) as [number, unknown];
    return { bytesWritten, buffers };
  }

  createReadStream(options: object = {}): ReadStream {
    return fs.createReadStream("", { ...options, fd: this.#fd });
  }
  createWriteStream(options: object = {}): WriteStream {
    return fs.createWriteStream("", { ...options, fd: this.#fd });
  }
  readLines(options: object = {}): Interface {
    return createInterface({ input: this.createReadStream(options), crlfDelay: Infinity });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }
}

/** `fs.Dir`: names of a directory, one after the other. */
export class Directory implements AsyncIterable<Dirent> {
  readonly path: string;
  readonly #entries: Dirent[];

  constructor(path: string, entries: readonly Dirent[]) {
    this.path = path;
    this.#entries = [...entries];
  }

  readSync(): Dirent | null {
    return this.#entries.shift() ?? null;
  }
  closeSync(): void {
    this.#entries.length = 0;
  }
  read(callback?: (error: null, entry: Dirent | null) => void): Promise<Dirent | null> | undefined {
    const entry = this.readSync();
    if (callback === undefined) return Promise.resolve(entry);
    queueMicrotask(() => {
      callback(null, entry);
    });
    return undefined;
  }
  close(callback?: (error: null) => void): Promise<void> | undefined {
    this.closeSync();
    if (callback === undefined) return Promise.resolve();
    queueMicrotask(() => {
      callback(null);
    });
    return undefined;
  }

  async *[Symbol.asyncIterator](): AsyncIterator<Dirent> {
    for (let entry = await this.read(); entry != null; entry = await this.read()) yield entry;
  }
}

const { S_IFDIR, S_IFREG } = constants;
const BLOCK = 4_096;
const TIMES = ["atime", "mtime", "ctime", "birthtime"] as const;

/** Derives an inode number from a path (FNV-1a). */
function deriveInode(path: string): number {
  let hash = 2_166_136_261;
  for (let i = 0; i < path.length; i++) hash = Math.imul(hash ^ path.charCodeAt(i), 16_777_619);
  return hash >>> 0;
}

/** `fs.Stats` of a file, which belongs to the process and was written at one moment. */
export function createStats(path: string, { isDirectory, size }: Entry, writtenMs: number, isBig: boolean): object {
  const numbers: Record<string, number> = {
    ...{ dev: 1, mode: isDirectory ? S_IFDIR | 0o755 : S_IFREG | 0o644, nlink: 1, uid: 1_000, gid: 1_000, rdev: 0 },
    ...{ blksize: BLOCK, ino: deriveInode(path), size, blocks: Math.ceil(size / 512) },
    ...Object.fromEntries(TIMES.map((name) => [`${name}Ms`, writtenMs])),
  };
  const dates = Object.fromEntries(TIMES.map((name) => [name, new Date(writtenMs)]));
  const big = (): Record<string, bigint> => ({
    ...Object.fromEntries(Object.entries(numbers).map(([name, value]) => [name, BigInt(value)])),
    ...Object.fromEntries(TIMES.map((name) => [`${name}Ns`, BigInt(writtenMs) * 1_000_000n])),
  });
  const stats = Object.create(isBig ? BigStats.prototype : Stats.prototype) as object;
  // Some versions compute the dates in getters of the prototype.
  for (const [name, value] of Object.entries({ ...(isBig ? big() : numbers), ...dates }))
    Object.defineProperty(stats, name, { value, enumerable: true, writable: true, configurable: true });
  return stats;
}

/** Node.js does not export its class for `{ bigint: true }`. */
class BigStats {
  declare readonly mode: bigint;

  isDirectory(): boolean {
    return (this.mode & BigInt(S_IFDIR)) !== 0n;
  }
  isFile(): boolean {
    return !this.isDirectory();
  }

  static {
    for (const kind of ["SymbolicLink", "FIFO", "Socket", "BlockDevice", "CharacterDevice"])
      Reflect.set(this.prototype, `is${kind}`, () => false);
  }
}

/** `fs.Dirent` of one name in a directory. */
export function createDirent(directory: string, name: string, isDirectory: boolean): Dirent {
  const { UV_DIRENT_FILE = 1, UV_DIRENT_DIR = 2 } = constants as { UV_DIRENT_FILE?: number; UV_DIRENT_DIR?: number };
  return Reflect.construct(Dirent, [name, isDirectory ? UV_DIRENT_DIR : UV_DIRENT_FILE, directory]) as Dirent;
}
