import { constants } from "node:fs";
import type { OutputName } from "../node-process.ts";
import { fileError } from "./errors.ts";
import type { FileTree } from "./file-tree.ts";
import type { Steps } from "./steps.ts";

export interface OpenFile {
  /** Follows the file when it is renamed; nothing once its name is gone. */
  path: string | undefined;
  readonly isDirectory: boolean;
  readonly flags: OpenFlags;
  /** Where the next read or write begins that names no place. */
  position: number;
  /** Bytes of a file without a name. */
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
    const flags = flagsOf(given);
    if (flags === undefined) throw fileError("EINVAL", where);
    const entry = this.#tree.find(path);
    if (entry === undefined && !flags.creates) throw fileError("ENOENT", where);
    if (entry !== undefined && flags.creates && flags.isNew) throw fileError("EEXIST", where);
    if (entry?.isDirectory === true && flags.mayWrite) throw fileError("EISDIR", where);
    if (entry === undefined) this.assertDirectoryOf(path, where);
    if (entry === undefined || (flags.truncates && entry.size > 0)) yield ["write", this.#tree.keyOf(path), NOTHING];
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

  /** Takes what the process writes to its standard output and error; loggers write there as to a file. */
  prints(fd: number, bytes: Buffer): boolean {
    const output = OUTPUTS.get(fd);
    if (output !== undefined) this.#print(output, bytes.toString("utf8"));
    return output !== undefined;
  }

  /** @param position  `null` for where the last one ended. */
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
    const key = this.#tree.keyOf(path);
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
    const key = this.#tree.keyOf(path);
    if (length < size) yield ["truncate", key, length];
    else if (length > size) yield ["append", key, Buffer.alloc(length - size)];
  }

  *sync(fd: number): Steps<void> {
    if (fd <= 2) return;
    const { path, isDirectory } = this.get(fd, "fsync");
    if (path === undefined || this.#tree.find(path)?.isReal !== false) return;
    yield [isDirectory ? "syncDirectory" : "sync", this.#tree.keyOf(path)];
  }

  onRenamed(from: string, to: string): void {
    for (const file of this.#open.values())
      if (file.path === from) file.path = to;
      else if (file.path === to) this.#lose(file);
  }
  /** To be called before the name is gone. */
  onRemoved(path: string): void {
    for (const file of this.#open.values()) if (file.path === path) this.#lose(file);
  }

  /** @throws the system's error when there is no directory that could have this name. */
  assertDirectoryOf(path: string, where: { readonly syscall: string; readonly path?: string }): void {
    const directory = path.slice(0, Math.max(1, path.lastIndexOf("/")));
    const entry = this.#tree.find(directory);
    if (entry === undefined) throw fileError("ENOENT", where);
    if (!entry.isDirectory) throw fileError("ENOTDIR", where);
  }

  /** Size of a file on the node's disk; one of this machine is copied there first. */
  *#ownSize(path: string): Steps<number> {
    const entry = this.#tree.find(path);
    if (entry?.isReal === true) yield ["write", this.#tree.keyOf(path), this.#tree.readNow(path)];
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
  /** Fails when there is one. */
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

/** @returns nothing for flags that the runtime does not know. */
export function flagsOf(given: unknown): OpenFlags | undefined {
  // `x` means a new file, and `s` that writes do not wait in a cache: the disk decides that here.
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
