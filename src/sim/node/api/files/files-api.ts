import type { Dirent } from "node:fs";
import type { NodeProcess } from "../node-process.ts";
import type { Original, Shim, Shims } from "../shim.ts";
import { DescriptorOperations, type Moved } from "./descriptor-operations.ts";
import { Directory, FileHandle } from "./file-handle.ts";
import { asFileError, isPath } from "./errors.ts";
import { Operations } from "./operations.ts";
import { doLater, doNow, type Steps } from "./steps.ts";

type Operation = (...args: readonly unknown[]) => Steps<unknown>;
type Callback = (...outcome: readonly unknown[]) => void;

/** Operations whose first argument is an open file. */
const ON_DESCRIPTORS = /^(?:close|read|readv|write|writev|f[a-z]+)$/;
/** Operations with two paths. */
const ON_TWO_PATHS = /^(?:rename|copyFile|cp)$/;
/** Operations whose callbacks receive a byte count and the buffer. */
const MOVES = /^(?:read|write)v?$/;

/** `node:fs` as an overlay: the node's disk above the read-only files of the real machine. */
export function files(process: NodeProcess): Shims {
  const { env } = process;
  if (env.disk.now === undefined) return {};
  const { now } = env.disk;
  let known: Readonly<Record<string, Operation>> | undefined;
  const operation = (name: string): Operation => {
    known ??= operationsOf(process);
    return known[name] as Operation;
  };

  const turn = (name: string) => (): Promise<void> =>
    new Promise((resolve) => {
      process.pool.run(name, 0, resolve);
    });
  const run = async (name: string, ...args: readonly unknown[]): Promise<unknown> => {
    const complete = process.loop.beginRequest();
    try {
      return await doLater(env.disk, operation(name)(...args), turn(`fs.${name}`));
    } catch (error) {
      throw asFileError(error, whereOf(name, args));
    } finally {
      complete();
    }
  };

  const sync =
    (name: string): Shim =>
    (args, original) => {
      if (!isTaken(name, args)) return original(...args);
      try {
        const given = doNow(now, operation(name)(...args));
        return MOVES.test(name) ? (given as Moved)[0] : given;
      } catch (error) {
        throw asFileError(error, whereOf(name, args));
      }
    };
  const withCallback =
    (name: string): Shim =>
    (args, original) => {
      const callback = args.at(-1) as Callback;
      if (typeof callback !== "function" || !isTaken(name, args)) return original(...args);
      const tell: Callback = (...outcome) => {
        // An error of the callback belongs to the program, and is no rejection.
        queueMicrotask(() => {
          callback(...outcome);
        });
      };
      run(name, ...args.slice(0, -1)).then(
        (given) => {
          if (name === "exists") tell(given);
          else if (MOVES.test(name)) tell(null, ...(given as Moved));
          else if (given === undefined) tell(null);
          else tell(null, given);
        },
        (error: unknown) => {
          tell(error);
        },
      );
      return undefined;
    };
  const promised =
    (name: string): Shim =>
    (args, original: Original) => {
      if (!isTaken(name, args)) return original(...args);
      const given = run(name, ...args);
      return name === "open" ? given.then((fd) => new FileHandle(fd as number, run)) : given;
    };

  const shims: Record<string, Shim> = {
    "node:fs.createReadStream": createStream,
    "node:fs.createWriteStream": createStream,
  };
  for (const name of NAMES) {
    shims[`node:fs.${name}Sync`] = sync(name);
    shims[`node:fs.${name}`] = withCallback(name);
    if (!ON_DESCRIPTORS.test(name) && name !== "exists") shims[`node:fs/promises.${name}`] = promised(name);
  }
  return shims;
}

/** A stream calls the functions of the process's own copy of the module, so that it uses those that the program replaced. */
const createStream: Shim = ([path, given], original, module) => {
  const options = typeof given === "string" ? { encoding: given } : (given ?? {});
  const isPlain = typeof options === "object" && !("fs" in options) && typeof Reflect.get(options, "fd") !== "object";
  return original(
    path,
    isPlain && Object(module) === module && "write" in (module as object) ? { ...options, fs: module } : given,
  );
};

/** True if Node.js accepts these arguments. Otherwise Node.js rejects them before it starts anything. */
function isTaken(name: string, [first, second]: readonly unknown[]): boolean {
  if (ON_DESCRIPTORS.test(name)) return typeof first === "number";
  if (typeof first === "number") return /File$/.test(name) && name !== "copyFile";
  // A simulated handle stands for its descriptor.
  if (first instanceof FileHandle) return true;
  return isPath(first) && (!ON_TWO_PATHS.test(name) || isPath(second));
}

function whereOf(name: string, [first, second]: readonly unknown[]): Parameters<typeof asFileError>[1] {
  if (typeof first === "number") return { syscall: name.replace(/File$/, "") };
  const path = first instanceof FileHandle ? undefined : String(first);
  return {
    syscall: /File$/.test(name) ? "open" : name,
    path,
    ...(ON_TWO_PATHS.test(name) ? { dest: String(second) } : {}),
  };
}

const NAMES = [
  ...["readFile", "writeFile", "appendFile", "stat", "lstat", "access", "exists", "realpath", "readdir", "opendir"],
  ...["mkdir", "mkdtemp", "rmdir", "unlink", "rm", "rename", "copyFile", "cp", "truncate", "utimes", "lutimes"],
  ...["chmod", "lchmod", "chown", "lchown", "open", "close", "read", "readv", "write", "writev"],
  ...["fstat", "ftruncate", "fsync", "fdatasync", "futimes", "fchmod", "fchown"],
] as const;

function operationsOf(process: NodeProcess): Readonly<Record<(typeof NAMES)[number], Operation>> {
  const byPath = new Operations(process);
  const byDescriptor = new DescriptorOperations(byPath);
  /** Operations without access to the disk. */
  const atOnce = (work: (...args: readonly unknown[]) => unknown): Operation =>
    // eslint-disable-next-line require-yield -- a step by step text without steps
    function* (...args) {
      return work(...args);
    };
  const target = (given: unknown): unknown => (given instanceof FileHandle ? given.fd : given);
  // All permissions are granted.
  const ignored = atOnce(() => undefined);
  return {
    readFile: (path, how) => byPath.readFile(target(path), how),
    writeFile: (path, data, how) => byPath.writeFile(target(path), data, how),
    appendFile: (path, data, how) => byPath.appendFile(target(path), data, how),
    stat: atOnce((path, how) => byPath.stat(path, how)),
    lstat: atOnce((path, how) => byPath.stat(path, how, "lstat")),
    access: atOnce((path) => {
      byPath.access(path);
    }),
    exists: atOnce((path) => byPath.exists(path)),
    realpath: atOnce((path, how) => byPath.realpath(path, how)),
    readdir: atOnce((path, how) => byPath.readdir(path, how)),
    opendir: atOnce(
      (path, how) =>
        new Directory(String(path), byPath.readdir(path, { ...(how as object), withFileTypes: true }) as Dirent[]),
    ),
    mkdir: (path, how) => byPath.mkdir(path, how),
    mkdtemp: (prefix) => byPath.mkdtemp(prefix),
    rmdir: (path, how) => byPath.rmdir(path, how),
    unlink: (path) => byPath.unlink(path),
    rm: (path, how) => byPath.rm(path, how),
    rename: (from, to) => byPath.rename(from, to),
    copyFile: (from, to, mode) => byPath.copyFile(from, to, mode),
    cp: (from, to, how) => byPath.cp(from, to, how),
    truncate: (path, length) => byPath.truncate(path, length),
    utimes: atOnce((path, accessed, modified) => {
      byPath.utimes(path, accessed, modified);
    }),
    lutimes: atOnce((path, accessed, modified) => {
      byPath.utimes(path, accessed, modified);
    }),
    ...{ chmod: ignored, lchmod: ignored, chown: ignored, lchown: ignored, fchmod: ignored, fchown: ignored },
    open: (path, flags) => byDescriptor.open(path, flags),
    close: atOnce((fd) => {
      byDescriptor.close(fd);
    }),
    read: (...args) => byDescriptor.read(...(args as [unknown])),
    readv: (fd, buffers, position) => byDescriptor.readv(fd, buffers, position),
    write: (...args) => byDescriptor.write(...(args as [unknown, unknown])),
    writev: (fd, buffers, position) => byDescriptor.writev(fd, buffers, position),
    fstat: atOnce((fd, how) => byPath.fstat(fd as number, how)),
    ftruncate: (fd, length) => byDescriptor.ftruncate(fd, length),
    fsync: (fd) => byDescriptor.fsync(fd),
    fdatasync: (fd) => byDescriptor.fsync(fd),
    futimes: atOnce((fd, accessed, modified) => {
      byDescriptor.futimes(fd, accessed, modified);
    }),
  };
}
