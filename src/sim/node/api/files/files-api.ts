// `node:fs`: the node's disk above the read-only files of the real machine, as in overlayfs.
//
// Models: directories, hard and symbolic links, permissions of the owner, times, open descriptors, watchers, and the
// separate system calls of `writeFile`, `rm` and `cp` on the thread pool.
// Omits: other users, access times, locks, FIFOs, `glob`, and limits on descriptors.

import type { Dirent } from "node:fs";
import { parseFunction, parseInteger } from "../argument-errors.ts";
import type { NodeProcess } from "../node-process.ts";
import type { Shim, Shims } from "../shim.ts";
import { parseMode, parseOptions, parsePath } from "./arguments.ts";
import { copyLater, copyNow, parseCopy } from "./copy.ts";
import type { Moved } from "./descriptor-operations.ts";
import { Directory } from "./directory.ts";
import { asFileError, Errno } from "./errors.ts";
import { FileCalls } from "./file-calls.ts";
import { FileHandle, writeWhole } from "./file-handle.ts";
import { FSWatcher, StatWatchers, watchChanges } from "./watchers.ts";

const ON_PATHS = [
  "readFile",
  "writeFile",
  "appendFile",
  "stat",
  "lstat",
  "statfs",
  "access",
  "realpath",
  "readlink",
  "readdir",
  "opendir",
  "mkdir",
  "mkdtemp",
  "rmdir",
  "unlink",
  "rm",
  "rename",
  "link",
  "symlink",
  "copyFile",
  "truncate",
  "utimes",
  "lutimes",
  "chmod",
  "lchmod",
  "chown",
  "lchown",
  "open",
];
const ON_DESCRIPTORS = [
  "close",
  "read",
  "readv",
  "write",
  "writev",
  "fstat",
  "ftruncate",
  "fsync",
  "fdatasync",
  "futimes",
  "fchmod",
  "fchown",
];
/** Operations whose callbacks receive a byte count and the buffer. */
const MOVES: ReadonlySet<string> = new Set(["read", "readv", "write", "writev"]);

const OPERATIONS = [...ON_PATHS, ...ON_DESCRIPTORS, "exists", "realpath.native"].map((name) => ({
  name,
  syncApi: `node:fs.${name.replace(/^\w+/, "$&Sync")}`,
  callbackApi: `node:fs.${name}`,
  promiseApi: ON_PATHS.includes(name) ? `node:fs/promises.${name}` : undefined,
}));

export function files(process: NodeProcess): Shims {
  let known: FileCalls | undefined;
  const calls = (): FileCalls => (known ??= new FileCalls(process));
  const shims: Record<string, Shim> = {};
  for (const { name, syncApi, callbackApi, promiseApi } of OPERATIONS) {
    const [sync, withCallback, promised] = createStyles(name, calls);
    shims[syncApi] = sync;
    shims[callbackApi] = withCallback;
    if (promiseApi !== undefined) shims[promiseApi] = promised;
  }
  return Object.assign(shims, specialCalls(calls), watchCalls(calls), processCalls(process, calls));
}

/** The synchronous, callback and promise versions of an operation. */
function createStyles(name: string, calls: () => FileCalls): readonly [Shim, Shim, Shim] {
  const isMove = MOVES.has(name);
  const isWholeWrite = name === "writeFile" || name === "appendFile";
  const prepare = (args: readonly unknown[]): readonly unknown[] => {
    if (name !== "opendir") return args;
    const { bufferSize = 32, ...options } = parseOptions(args[1]);
    parseInteger("options.bufferSize", bufferSize, { min: 1, max: 4_294_967_295 });
    return [args[0], { ...options, withFileTypes: true }];
  };
  const present = (value: unknown, [path]: readonly unknown[]): unknown =>
    name === "opendir" ? new Directory(path, value as Dirent[], calls().system.process.pool) : value;
  const sync: Shim = (args) => {
    const value = calls().now(isWholeWrite ? `${name}Sync` : name, ...prepare(args));
    return isMove ? (value as Moved)[0] : present(value, args);
  };
  const withCallback: Shim = (given) => {
    const place = given.findLastIndex((arg, index) => index > 0 && typeof arg === "function");
    const args = prepare(place < 0 ? given : given.slice(0, place));
    if (place < 0) calls().check(name, args.slice(0, isWholeWrite || isMove ? 2 : undefined));
    const callback =
      place < 0 && name === "close" && given[1] === undefined
        ? rethrow
        : parseFunction(name === "opendir" ? "callback" : "cb", given.at(place));
    calls().later(name, args, (outcome) => {
      if ("error" in outcome) callback(outcome.error);
      else if (name === "exists") callback(outcome.value);
      else if (isMove) callback(null, ...(outcome.value as Moved));
      else if (outcome.value === undefined) callback(null);
      else callback(null, present(outcome.value, args));
    });
  };
  const promised: Shim = async (args) => {
    const [first, ...rest] = prepare(args);
    if (isWholeWrite) return writeWhole(calls(), name, args);
    const value = await calls().promise(name, first instanceof FileHandle ? first.fd : first, ...rest);
    return name === "open" ? new FileHandle(value as number, calls()) : present(value, args);
  };
  return [sync, withCallback, promised];
}

function rethrow(error: unknown): void {
  if (error !== null) throw error as Error;
}

function specialCalls(calls: () => FileCalls): Shims {
  return {
    "node:fs.createReadStream": createStream,
    "node:fs.createWriteStream": createStream,
    "node:fs.cpSync": (args) => copyNow(calls(), parseCopy(args)),
    "node:fs/promises.cp": async (args) => copyLater(calls(), parseCopy(args)),
    "node:fs.cp": (args) => {
      const callback = parseFunction("cb", args.at(-1));
      const done = (error?: unknown): void => process.nextTick(callback, error ?? null);
      copyLater(calls(), parseCopy(args.slice(0, -1))).then(done, done);
    },
    "node:fs.openAsBlob": ([path, options]) => {
      const bytes = calls().now("readFile", parsePath(path)) as Uint8Array<ArrayBuffer>;
      return Promise.resolve(new Blob([bytes], options as { type?: string }));
    },
  };
}

function watchCalls(calls: () => FileCalls): Shims {
  let known: StatWatchers | undefined;
  const polled = (): StatWatchers => (known ??= new StatWatchers(calls().system));
  return {
    "node:fs.watch": ([path, how, listener = how]) => {
      const watcher = new FSWatcher(calls().system, path, how);
      return typeof listener === "function" ? watcher.on("change", listener as () => void) : watcher;
    },
    "node:fs/promises.watch": ([path, how]) => watchChanges(calls().system, path, how),
    "node:fs.watchFile": (args) => polled().watch(args),
    "node:fs.unwatchFile": (args) => polled().unwatch(args),
  };
}

function processCalls(process: NodeProcess, calls: () => FileCalls): Shims {
  return {
    "process.chdir": ([given]) => {
      const dest = parsePath(given, "directory");
      const { tree } = calls().system;
      try {
        const place = tree.get(dest);
        if (place.kind !== "directory") throw new Errno("ENOTDIR");
        process.cwd = place.path;
      } catch (error) {
        throw asFileError(error, { syscall: "chdir", path: process.cwd, dest });
      }
    },
    "process.umask": ([mask]) => {
      const before = process.umask;
      if (mask !== undefined) process.umask = parseMode(mask) & 0o777;
      return before;
    },
  };
}

/** A stream calls the functions of the process's own copy of the module, so that it uses those that the program replaced. */
const createStream: Shim = ([path, given], original, module) => {
  const options = typeof given === "string" ? { encoding: given } : (given ?? {});
  if (typeof options !== "object" || Reflect.get(options, "fs") != null) return original(path, given);
  const handle: unknown = Reflect.get(options, "fd");
  if (handle instanceof FileHandle) {
    const stream = original(path, { ...options, fd: handle.fd, fs: FileHandle.toStreamCalls(handle) }) as {
      close(): void;
    };
    handle.once("close", () => stream.close());
    return stream;
  }
  const isModule = Object(module) === module && "write" in (module as object);
  return original(path, isModule ? Object.create(options, { fs: { value: module, enumerable: true } }) : given);
};
