import type { Dirent } from "node:fs";
import { dirname, join, resolve } from "node:path/posix";
import { invalidValue, parseBoolean } from "../argument-errors.ts";
import { checkOwner, encodeName, parseBits, parseMode, parseOptions, parsePath, parseTime } from "./arguments.ts";
import { Errno } from "./errors.ts";
import { READ, type FileSystem } from "./file-system.ts";
import type { Place } from "./file-tree.ts";
import type { OpenFiles } from "./open-files.ts";
import { BLOCK, createDirent, createStats, USER_ID } from "./stats.ts";
import { call, type Steps } from "./steps.ts";

const NAME_LETTERS = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";
/** Size of a disk without a configured capacity, and the magic number of ext4. */
const DISK_BYTES = 107_374_182_400;
const EXT4 = 0xef53;

/** The operations of `node:fs` that inspect a path, by their names there and without their callbacks. */
export function readingOperations(system: FileSystem) {
  const { tree, volume } = system;
  function* stat(syscall: "stat" | "lstat", given: unknown, how: unknown): Steps<object | undefined> {
    const path = parsePath(given);
    const { bigint, throwIfNoEntry } = Object(how) as Readonly<Record<string, unknown>>;
    return yield* call({ syscall, path }, () => {
      const found = tree.search(path, syscall === "stat");
      const code = typeof found === "string" ? found : found.kind === undefined ? "ENOENT" : undefined;
      if (code === undefined) return createStats(system.noteSurvivor(found as Place), bigint === true);
      if (throwIfNoEntry === false && (code === "ENOENT" || code === "ENOTDIR")) return undefined;
      throw new Errno(code);
    });
  }
  function* realpath(syscall: string, given: unknown, how: unknown): Steps<string | Buffer> {
    const { encoding } = parseOptions(how);
    const path = parsePath(given);
    const wanted = syscall === "lstat" ? resolve(system.process.cwd, path) : path;
    return yield* call({ syscall, path: wanted }, () => encodeName(tree.resolveLinks(tree.get(wanted)), encoding));
  }
  return {
    stat: (path: unknown, how?: unknown) => stat("stat", path, how),
    lstat: (path: unknown, how?: unknown) => stat("lstat", path, how),
    realpath: (path: unknown, how?: unknown) => realpath("lstat", path, how),
    "realpath.native": (path: unknown, how?: unknown) => realpath("realpath", path, how),
    *access(given: unknown, mode?: unknown): Steps<void> {
      const path = parsePath(given);
      const bits = parseBits(mode);
      yield* call({ syscall: "access", path }, () => system.checkAccess(system.get(path), bits));
    },
    *exists(given: unknown): Steps<boolean> {
      let path: string;
      try {
        path = parsePath(given);
      } catch {
        return false;
      }
      const found = yield* call({ syscall: "access", path }, () => tree.search(path));
      return typeof found !== "string" && system.noteSurvivor(found).kind !== undefined;
    },
    *readlink(given: unknown, how?: unknown): Steps<string | Buffer> {
      const { encoding } = parseOptions(how);
      const path = parsePath(given, "oldPath");
      return yield* call({ syscall: "readlink", path }, () => {
        const { file, real } = tree.get(path, false);
        const { target } = (file === undefined ? real : file.attributes) ?? {};
        if (target === undefined) throw new Errno("EINVAL");
        return encodeName(target, encoding);
      });
    },
    readdir: (path: unknown, how?: unknown) => readDirectory(system, path, how),
    *statfs(given: unknown, how?: unknown): Steps<object> {
      const path = parsePath(given);
      yield* call({ syscall: "statfs", path }, () => tree.get(path));
      const capacity = Math.min(volume.space.capacity, DISK_BYTES);
      const blocks = Math.floor(capacity / BLOCK);
      const bfree = Math.max(0, Math.floor((capacity - volume.space.used) / BLOCK));
      const numbers = Object.entries({
        type: EXT4,
        bsize: BLOCK,
        frsize: BLOCK,
        blocks,
        bfree,
        bavail: bfree,
        files: blocks,
        ffree: bfree,
      });
      const isBig = (Object(how) as { bigint?: unknown }).bigint === true;
      return Object.fromEntries(numbers.map(([name, value]) => [name, isBig ? BigInt(value) : value]));
    },
  };
}

export function* readDirectory(
  system: FileSystem,
  given: unknown,
  how: unknown,
  syscall = "scandir",
): Steps<(string | Buffer | Dirent)[]> {
  const { encoding, withFileTypes, recursive } = parseOptions(how);
  const path = parsePath(given);
  const isRecursive = parseBoolean("options.recursive", recursive ?? false);
  const { tree } = system;
  return yield* call({ syscall, path }, () => {
    const found: (string | Buffer | Dirent)[] = [];
    const folders = [{ place: tree.get(path), prefix: "" }];
    for (const { place, prefix } of folders) {
      if (place.kind !== "directory") throw new Errno("ENOTDIR");
      system.checkAccess(place, READ);
      for (const name of tree.list(place)) {
        const child = isRecursive || Boolean(withFileTypes) ? tree.child(place, name) : undefined;
        if (child === undefined || !withFileTypes) found.push(encodeName(join(prefix, name), encoding));
        else found.push(createDirent(prefix === "" ? path : join(path, prefix), encodeName(name, encoding), child));
        if (isRecursive && child?.kind === "directory") folders.push({ place: child, prefix: join(prefix, name) });
      }
    }
    return found;
  });
}

/** The operations of `node:fs` that change names. */
export function namingOperations(system: FileSystem, files: OpenFiles) {
  const { tree, process } = system;
  /** @returns the first directory that it created. */
  const makeAll = (path: string, mode: number): string | undefined => {
    const found = tree.search(path);
    if (typeof found !== "string" && found.kind === "directory") return undefined;
    const first =
      found === "ENOENT" && path !== "" && dirname(path) !== path ? makeAll(dirname(path), mode) : undefined;
    const place = tree.locate(path, false);
    if (place.kind !== "directory") system.create(place, "directory", { mode });
    return first ?? path;
  };
  return {
    *mkdir(given: unknown, how?: unknown): Steps<string | undefined> {
      const path = parsePath(given);
      const options = (typeof how === "object" ? (how ?? {}) : { mode: how }) as Readonly<Record<string, unknown>>;
      const { recursive = false } = options;
      const isRecursive = parseBoolean("options.recursive", recursive);
      const mode = parseMode(options["mode"], 0o777);
      return yield* call({ syscall: "mkdir", path }, () =>
        isRecursive ? makeAll(path, mode) : void system.create(tree.locate(path, false), "directory", { mode }),
      );
    },
    *mkdtemp(given: unknown, how?: unknown): Steps<string | Buffer> {
      const { encoding } = parseOptions(how);
      const prefix = parsePath(given, "prefix");
      const letter = (): string => NAME_LETTERS.charAt(process.env.random.integer(0, NAME_LETTERS.length - 1));
      const path = prefix + Array.from({ length: 6 }, letter).join("");
      const where = { syscall: "mkdtemp", path: `${prefix}XXXXXX` };
      yield* call(where, () => system.create(tree.locate(path, false), "directory", { mode: 0o700 }));
      return encodeName(path, encoding);
    },
    *unlink(given: unknown): Steps<void> {
      const path = parsePath(given);
      yield* call({ syscall: "unlink", path }, () => system.unlink(path));
    },
    *rename(from: unknown, to: unknown): Steps<void> {
      const path = parsePath(from, "oldPath");
      const dest = parsePath(to, "newPath");
      yield* call({ syscall: "rename", path, dest }, () => {
        const before = tree.get(path, false).path;
        system.rename(path, dest);
        files.onRenamed(before, tree.get(dest, false));
      });
    },
    *link(from: unknown, to: unknown): Steps<void> {
      const path = parsePath(from, "existingPath");
      const dest = parsePath(to, "newPath");
      yield* call({ syscall: "link", path, dest }, () => system.link(path, dest));
    },
    *symlink(to: unknown, given: unknown, type?: unknown): Steps<void> {
      const target = parsePath(to, "target");
      const dest = parsePath(given);
      if (typeof type === "string" && !["dir", "file", "junction"].includes(type))
        throw invalidValue("type", type, "must be one of: 'dir', 'file', 'junction', null, undefined");
      yield* call({ syscall: "symlink", path: target, dest }, () => {
        if (target === "") throw new Errno("ENOENT");
        system.create(tree.locate(dest, false), "symlink", { target });
      });
    },
  };
}

/** The operations of `node:fs` that change attributes: of a path, of a link itself (`l…`), and of an open file (`f…`). */
export function attributeOperations(system: FileSystem, find: (prefix: string, given: unknown) => Target) {
  const withPrefix = (prefix: string) =>
    Object.entries({
      *chmod(given: unknown, how: unknown): Steps<void> {
        const { path, get } = find(prefix, given);
        const mode = parseMode(how);
        yield* call({ syscall: `${prefix}chmod`, path }, () => system.change(get(), { mode }));
      },
      *chown(given: unknown, uid: unknown, gid: unknown): Steps<void> {
        const { path, get } = find(prefix, given);
        checkOwner(uid, gid);
        yield* call({ syscall: `${prefix}chown`, path }, () => {
          get();
          if ([uid, gid].some((id) => id !== -1 && id !== USER_ID)) throw new Errno("EPERM");
        });
      },
      *utimes(given: unknown, accessed: unknown, modified: unknown): Steps<void> {
        const atimeMs = parseTime(accessed, "atime");
        const mtimeMs = parseTime(modified, "mtime");
        const { path, get } = find(prefix, given);
        yield* call({ syscall: `${prefix}utime`, path }, () =>
          system.change(get(), { atimeMs: atimeMs ?? system.now(), mtimeMs: mtimeMs ?? system.now() }),
        );
      },
    }).map(([name, operation]) => [prefix + name, operation] as const);
  return Object.fromEntries(["", "l", "f"].flatMap(withPrefix));
}

/** The file that an argument names. */
export interface Target {
  readonly path?: string;
  readonly get: () => Place;
}
