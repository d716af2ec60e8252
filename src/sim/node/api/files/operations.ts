import { basename, dirname, join } from "node:path";
import type { NodeProcess } from "../node-process.ts";
import { absolute, fileError, type Where } from "./errors.ts";
import { FileTree, type Entry } from "./file-tree.ts";
import { parseFlags, OpenFiles } from "./open-files.ts";
import { createDirent, createStats } from "./file-handle.ts";
import type { Steps } from "./steps.ts";

/** Options as most calls take them: an object, or only the encoding. */
interface Options {
  readonly encoding?: BufferEncoding | "buffer" | null;
  readonly flag?: string | number;
  readonly recursive?: boolean;
  readonly force?: boolean;
  readonly withFileTypes?: boolean;
  readonly bigint?: boolean;
  readonly throwIfNoEntry?: boolean;
}

function optionsOf(given: unknown): Options {
  return typeof given === "string" ? { encoding: given as BufferEncoding } : (given ?? {});
}

/** Fixed modification time of all real files. */
const REAL_MS = Date.UTC(2_020, 0, 1);
const NAME_LETTERS = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";

/** The operations of `node:fs` that take a path, by their names there and without their callbacks. */
export class Operations {
  readonly tree: FileTree;
  readonly open: OpenFiles;
  readonly #process: NodeProcess;
  /** Modification times by the node's clock. Files of an earlier incarnation have this process's start time. */
  readonly #writtenMs = new Map<string, number>();
  readonly #startMs: number;

  constructor(process: NodeProcess) {
    this.#process = process;
    this.tree = new FileTree(process);
    this.open = new OpenFiles(this.tree, (stream, text) => {
      process.print(stream, text);
    });
    this.#startMs = process.env.clock.wall();
  }

  path(given: unknown): string {
    return absolute(given, this.#process.cwd);
  }

  /** Notes that a file was changed now. */
  touch(path: string, atMs = this.#process.env.clock.wall()): void {
    this.#writtenMs.set(path, atMs);
  }

  *readFile(given: unknown, how?: unknown): Steps<Buffer | string> {
    const { encoding } = optionsOf(how);
    const bytes = typeof given === "number" ? yield* this.open.read(given, Infinity, null) : yield* this.#bytes(given);
    return encoding == null || encoding === "buffer" ? bytes : bytes.toString(encoding);
  }
  *#bytes(given: unknown): Steps<Buffer> {
    const where = { syscall: "open", path: String(given) };
    const path = this.path(given);
    const entry = this.#find(path, where);
    if (entry.isDirectory) throw fileError("EISDIR", { syscall: "read" });
    return yield* this.tree.read(path, entry);
  }

  *writeFile(given: unknown, data: unknown, how?: unknown, usual = "w"): Steps<void> {
    const { encoding, flag = usual } = optionsOf(how);
    const bytes = toBytes(data, encoding);
    if (typeof given === "number") {
      yield* this.open.write(given, bytes, null);
      return;
    }
    const path = this.path(given);
    const flags = parseFlags(flag);
    if (flags?.truncates === true && !flags.isNew) {
      // One write, because the disk replaces whole files.
      const where = { syscall: "open", path: String(given) };
      if (this.tree.find(path)?.isDirectory === true) throw fileError("EISDIR", where);
      this.open.assertDirectoryOf(path, where);
      yield ["write", this.tree.toDiskPath(path), bytes];
    } else {
      const fd = yield* this.open.open(path, flag);
      try {
        yield* this.open.write(fd, bytes, null);
      } finally {
        this.open.close(fd);
      }
    }
    this.touch(path);
  }
  appendFile(given: unknown, data: unknown, how?: unknown): Steps<void> {
    return this.writeFile(given, data, how, "a");
  }

  stat(given: unknown, how?: unknown, syscall = "stat"): object | undefined {
    const { bigint = false, throwIfNoEntry = true } = optionsOf(how);
    const path = this.path(given);
    const entry = this.tree.find(path);
    if (entry === undefined && !throwIfNoEntry) return undefined;
    return this.#stats(path, entry ?? this.#find(path, { syscall, path: String(given) }), bigint);
  }
  fstat(fd: number, how?: unknown): object {
    const { bigint = false } = optionsOf(how);
    const { path, orphan } = this.open.get(fd, "fstat");
    const entry = path === undefined ? undefined : this.tree.find(path);
    return this.#stats(path ?? "", entry ?? { isDirectory: false, size: orphan?.length ?? 0, isReal: false }, bigint);
  }
  #stats(path: string, entry: Entry, isBig: boolean): object {
    const writtenMs = entry.isReal ? REAL_MS : (this.#writtenMs.get(path) ?? this.#startMs);
    return createStats(path, entry, writtenMs, isBig);
  }

  access(given: unknown): void {
    this.#find(this.path(given), { syscall: "access", path: String(given) });
  }
  exists(given: unknown): boolean {
    return this.tree.find(this.path(given)) !== undefined;
  }
  realpath(given: unknown, how?: unknown): string | Buffer {
    const path = this.path(given);
    const { isReal } = this.#find(path, { syscall: "lstat", path: String(given) });
    const real = isReal ? this.tree.realPath(path) : path;
    return optionsOf(how).encoding === "buffer" ? Buffer.from(real) : real;
  }

  readdir(given: unknown, how?: unknown): unknown[] {
    const { withFileTypes = false, recursive = false } = optionsOf(how);
    const top = this.path(given);
    const { isDirectory } = this.#find(top, { syscall: "scandir", path: String(given) });
    if (!isDirectory) throw fileError("ENOTDIR", { syscall: "scandir", path: String(given) });
    const found: unknown[] = [];
    const folders = [""];
    for (let folder = folders.shift(); folder !== undefined; folder = folders.shift())
      for (const name of this.tree.list(join(top, folder))) {
        const isFolder = this.tree.find(join(top, folder, name))?.isDirectory === true;
        found.push(withFileTypes ? createDirent(join(String(given), folder), name, isFolder) : join(folder, name));
        if (recursive && isFolder) folders.push(join(folder, name));
      }
    return found;
  }

  *mkdir(given: unknown, how?: unknown): Steps<string | undefined> {
    const where = { syscall: "mkdir", path: String(given) };
    const path = this.path(given);
    const entry = this.tree.find(path);
    const isRecursive = optionsOf(how).recursive === true;
    if (isRecursive && entry?.isDirectory === true) return undefined;
    if (entry !== undefined) throw fileError("EEXIST", where);
    let first = path;
    if (isRecursive) while (this.tree.find(dirname(first)) === undefined) first = dirname(first);
    this.open.assertDirectoryOf(isRecursive ? first : path, where);
    yield* this.tree.makeDirectory(path);
    return isRecursive ? first : undefined;
  }
  *mkdtemp(prefix: unknown): Steps<string> {
    const { random } = this.#process.env;
    const end = Array.from({ length: 6 }, () => NAME_LETTERS[random.integer(0, NAME_LETTERS.length - 1)]).join("");
    yield* this.mkdir(`${String(prefix)}${end}`);
    return `${String(prefix)}${end}`;
  }

  *rmdir(given: unknown, how?: unknown): Steps<void> {
    if (optionsOf(how).recursive === true) return yield* this.rm(given, how);
    const where = { syscall: "rmdir", path: String(given) };
    const path = this.path(given);
    if (!this.#find(path, where).isDirectory) throw fileError("ENOTDIR", where);
    if (this.tree.list(path).length > 0) throw fileError("ENOTEMPTY", where);
    yield* this.tree.removeDirectory(path);
  }
  *unlink(given: unknown): Steps<void> {
    const where = { syscall: "unlink", path: String(given) };
    const path = this.path(given);
    const entry = this.#find(path, where);
    if (entry.isDirectory) throw fileError("EISDIR", where);
    this.open.onRemoved(path);
    yield* this.tree.remove(path, entry);
  }
  *rm(given: unknown, how?: unknown): Steps<void> {
    const { recursive = false, force = false } = optionsOf(how);
    const path = this.path(given);
    const entry = this.tree.find(path);
    if (entry === undefined && force) return;
    if (entry?.isDirectory !== true) return yield* this.unlink(given);
    if (!recursive) throw fileError("EISDIR", { syscall: "rm", path: String(given) });
    for (const name of this.tree.list(path)) yield* this.rm(join(path, name), how);
    yield* this.tree.removeDirectory(path);
  }

  *rename(given: unknown, to: unknown): Steps<void> {
    const where = { syscall: "rename", path: String(given), dest: String(to) };
    const [from, dest] = [this.path(given), this.path(to)];
    const entry = this.#find(from, where);
    this.open.assertDirectoryOf(dest, where);
    if (entry.isDirectory) {
      yield* this.#moveDirectory(from, dest);
      return;
    }
    if (this.tree.find(dest)?.isDirectory === true) throw fileError("EISDIR", where);
    if (from === dest) return;
    this.open.onRenamed(from, dest);
    if (entry.isReal) {
      yield ["write", this.tree.toDiskPath(dest), this.tree.readNow(from)];
      yield* this.tree.remove(from, entry);
    } else {
      yield ["rename", this.tree.toDiskPath(from), this.tree.toDiskPath(dest)];
      yield* this.tree.hideReal(from);
    }
    this.touch(dest, this.#writtenMs.get(from));
  }
  *#moveDirectory(from: string, to: string): Steps<void> {
    if (this.tree.find(to) === undefined) yield* this.tree.makeDirectory(to);
    for (const name of this.tree.list(from)) yield* this.rename(join(from, name), join(to, name));
    yield* this.tree.removeDirectory(from);
  }

  *copyFile(given: unknown, to: unknown, mode?: unknown): Steps<void> {
    const where = { syscall: "copyfile", path: String(given), dest: String(to) };
    const entry = this.#find(this.path(given), where);
    if (entry.isDirectory) throw fileError("EISDIR", where);
    // COPYFILE_EXCL
    if (((mode as number | undefined) ?? 0) & 1 && this.exists(to)) throw fileError("EEXIST", where);
    yield* this.writeFile(to, yield* this.tree.read(this.path(given), entry));
  }
  *cp(given: unknown, to: unknown, how?: unknown): Steps<void> {
    const entry = this.#find(this.path(given), { syscall: "cp", path: String(given) });
    if (!entry.isDirectory) return yield* this.copyFile(given, to);
    if (optionsOf(how).recursive !== true) throw fileError("EISDIR", { syscall: "cp", path: String(given) });
    yield* this.mkdir(to, { recursive: true });
    for (const name of this.tree.list(this.path(given)))
      yield* this.cp(join(this.path(given), name), join(this.path(to), basename(name)), how);
  }

  *truncate(given: unknown, length: unknown = 0): Steps<void> {
    const path = this.path(given);
    this.#find(path, { syscall: "open", path: String(given) });
    yield* this.open.truncate(path, Number(length));
    this.touch(path);
  }
  utimes(given: unknown, _accessed: unknown, modified: unknown): void {
    this.#find(this.path(given), { syscall: "utime", path: String(given) });
    this.touch(this.path(given), modified instanceof Date ? modified.getTime() : Number(modified) * 1_000);
  }

  #find(path: string, where: Where): Entry {
    const entry = this.tree.find(path);
    if (entry === undefined) throw fileError("ENOENT", where);
    return entry;
  }
}

export function toBytes(data: unknown, encoding: Options["encoding"] = "utf8"): Buffer {
  if (ArrayBuffer.isView(data)) return Buffer.from(data.buffer, data.byteOffset, data.byteLength);
  return Buffer.from(String(data), encoding === "buffer" ? "utf8" : (encoding ?? "utf8"));
}
