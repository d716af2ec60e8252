import { constants } from "node:fs";
import type { OutputName } from "../node-process.ts";
import { fileError } from "./errors.ts";
import type { FileTree } from "./file-tree.ts";
import type { Steps } from "./steps.ts";

export interface OpenFile {
  /** Follows renames; `undefined` after the file is unlinked. */
  path: string | undefined;
  readonly isDirectory: boolean;
  readonly flags: OpenFlags;
  /** Offset of the next read or write without a position. */
  position: number;
  /** Content of an unlinked file. */
  orphan: Buffer | undefined;
}

const OUTPUTS: ReadonlyMap<number, OutputName> = new Map([
  [1, "stdout"],
  [2, "stderr"],
]);
const NOTHING: Buffer = Buffer.alloc(0);

/** File descriptors of one process. */
export class OpenFiles {
  readonly #tree: FileTree;
  readonly #print: (stream: OutputName, text: string) => void;
  readonly #open = new Map<number, OpenFile>();

  constructor(tree: FileTree, print: (stream: OutputName, text: string) => void) {
    this.#tree = tree;
    this.#print = print;
  }

  *open(path: string, given: unknown): Steps<number> {
    const where = { syscall: "open", path };
    const flags = parseFlags(given);
    if (flags === undefined) throw fileError("EINVAL", where);
    const entry = this.#tree.find(path);
    if (entry === undefined && !flags.creates) throw fileError("ENOENT", where);
    if (entry !== undefined && flags.creates && flags.isNew) throw fileError("EEXIST", where);
    if (entry?.isDirectory === true && flags.mayWrite) throw fileError("EISDIR", where);
    if (entry === undefined) this.assertDirectoryOf(path, where);
    if (entry === undefined || (flags.truncates && entry.size > 0))
      yield ["write", this.#tree.toDiskPath(path), NOTHING];
    let fd = 3;
    while (this.#open.has(fd)) fd++;
    const isDirectory = entry?.isDirectory ?? false;
    this.#open.set(fd, { path, isDirectory, flags, position: 0, orphan: undefined });
    return fd;
  }

  close(fd: number): void {
    this.get(fd, "close");
    this.#open.delete(fd);
  }

  get(fd: number, syscall: string): OpenFile {
    const file = this.#open.get(fd);
    if (file === undefined) throw fileError("EBADF", { syscall });
    return file;
  }

  /**
   * Handles writes to standard output and error, which loggers treat as files. @returns false for other descriptors.
   */
  prints(fd: number, bytes: Buffer): boolean {
    const output = OUTPUTS.get(fd);
    if (output !== undefined) this.#print(output, bytes.toString("utf8"));
    return output !== undefined;
  }

  /** @param position  `null` for the current offset. */
  *read(fd: number, length: number, position: number | null): Steps<Buffer> {
    // Standard input is empty.
    if (fd === 0) return NOTHING;
    const file = this.get(fd, "read");
    if (file.isDirectory) throw fileError("EISDIR", { syscall: "read" });
    if (!file.flags.mayRead) throw fileError("EBADF", { syscall: "read" });
    const entry = file.path === undefined ? undefined : this.#tree.find(file.path);
    const bytes =
      file.path === undefined || entry === undefined
        ? (file.orphan ?? NOTHING)
        : yield* this.#tree.read(file.path, entry);
    const from = position ?? file.position;
    const given = bytes.subarray(from, from + length);
    if (position === null) file.position += given.length;
    return given;
  }

  *write(fd: number, bytes: Buffer, position: number | null): Steps<number> {
    if (this.prints(fd, bytes)) return bytes.length;
    const file = this.get(fd, "write");
    if (!file.flags.mayWrite) throw fileError("EBADF", { syscall: "write" });
    const { path } = file;
    if (path === undefined) return bytes.length;
    const size = yield* this.#ownSize(path);
    const from = file.flags.isAppending ? size : (position ?? file.position);
    if (position === null || file.flags.isAppending) file.position = from + bytes.length;
    const key = this.#tree.toDiskPath(path);
    if (from >= size) {
      // Unwritten ranges contain zeros.
      yield ["append", key, from === size ? bytes : Buffer.concat([Buffer.alloc(from - size), bytes])];
    } else {
      const whole = this.#tree.readNow(path);
      const rest = whole.subarray(Math.min(whole.length, from + bytes.length));
      yield ["write", key, Buffer.concat([whole.subarray(0, from), bytes, rest])];
    }
    return bytes.length;
  }

  *truncate(path: string, length: number): Steps<void> {
    const size = yield* this.#ownSize(path);
    const key = this.#tree.toDiskPath(path);
    if (length < size) yield ["truncate", key, length];
    else if (length > size) yield ["append", key, Buffer.alloc(length - size)];
  }

  *sync(fd: number): Steps<void> {
    if (fd <= 2) return;
    const { path, isDirectory } = this.get(fd, "fsync");
    if (path === undefined || this.#tree.find(path)?.isReal !== false) return;
    yield [isDirectory ? "syncDirectory" : "sync", this.#tree.toDiskPath(path)];
  }

  onRenamed(from: string, to: string): void {
    for (const file of this.#open.values())
      if (file.path === from) file.path = to;
      else if (file.path === to) this.#lose(file);
  }
  /** Call it before the file is unlinked. */
  onRemoved(path: string): void {
    for (const file of this.#open.values()) if (file.path === path) this.#lose(file);
  }

  /** @throws the system error if the parent directory does not exist. */
  assertDirectoryOf(path: string, where: { readonly syscall: string; readonly path?: string }): void {
    const directory = path.slice(0, Math.max(1, path.lastIndexOf("/")));
    const entry = this.#tree.find(directory);
    if (entry === undefined) throw fileError("ENOENT", where);
    if (!entry.isDirectory) throw fileError("ENOTDIR", where);
  }

  /** Size of a file on the node's disk. A real file is copied up first. */
  *#ownSize(path: string): Steps<number> {
    const entry = this.#tree.find(path);
    if (entry?.isReal === true) yield ["write", this.#tree.toDiskPath(path), this.#tree.readNow(path)];
    return entry?.size ?? 0;
  }

  #lose(file: OpenFile): void {
    file.orphan = this.#tree.readNow(file.path as string);
    file.path = undefined;
  }
}

interface OpenFlags {
  readonly mayRead: boolean;
  readonly mayWrite: boolean;
  /** Every write goes to the end. */
  readonly isAppending: boolean;
  readonly creates: boolean;
  /** `O_EXCL`: fails if the file exists. */
  readonly isNew: boolean;
  readonly truncates: boolean;
}

const {
  O_ACCMODE = 3,
  O_WRONLY,
  O_RDWR,
  O_APPEND,
  O_CREAT,
  O_EXCL,
  O_TRUNC,
} = constants as typeof constants & {
  readonly O_ACCMODE?: number;
};
const BY_TEXT: Readonly<Record<string, number>> = {
  r: 0,
  "r+": O_RDWR,
  w: O_WRONLY | O_CREAT | O_TRUNC,
  "w+": O_RDWR | O_CREAT | O_TRUNC,
  a: O_WRONLY | O_CREAT | O_APPEND,
  "a+": O_RDWR | O_CREAT | O_APPEND,
};

/** @returns `undefined` for invalid flags. */
export function parseFlags(given: unknown): OpenFlags | undefined {
  // `x` is `O_EXCL`. `s` is `O_SYNC`, which is not modelled.
  const text = typeof given === "string" ? given : "r";
  const bits = typeof given === "number" ? given : BY_TEXT[text.replace(/[xs]/g, "")];
  if (bits === undefined) return undefined;
  const has = (flag: number): boolean => (bits & flag) !== 0;
  const access = bits & O_ACCMODE;
  return {
    mayRead: access !== O_WRONLY,
    mayWrite: access !== 0,
    isAppending: has(O_APPEND),
    creates: has(O_CREAT),
    isNew: has(O_EXCL) || (typeof given === "string" && given.includes("x")),
    truncates: has(O_TRUNC),
  };
}
