import { dirname, isAbsolute, join, resolve } from "node:path/posix";
import { isBelow } from "../../../../data/folders.ts";
import { invalidValue, parseBoolean, parseFunction, parseInteger, parseObject, withCode } from "../argument-errors.ts";
import { parseBits, parseFlags, parsePath } from "./arguments.ts";
import { checkError, Errno } from "./errors.ts";
import type { FileSystem } from "./file-system.ts";
import type { Place } from "./file-tree.ts";
import type { OpenFiles } from "./open-files.ts";
import { namingOperations, readingOperations } from "./path-operations.ts";
import { inspectPlace } from "./stats.ts";
import { call, type Steps } from "./steps.ts";

const COPYFILE_EXCL = 1;

/** Validates the options that are flags. */
function parseSwitches<Name extends string>(how: unknown = {}, usual: Record<Name, boolean>): Record<Name, boolean> {
  const options: Record<string, unknown> = { ...usual, ...parseObject("options", how) };
  for (const name of Object.keys(usual)) parseBoolean(`options.${name}`, options[name]);
  for (const name of ["retryDelay", "maxRetries"]) parseInteger(`options.${name}`, options[name] ?? 0);
  return options as Record<Name, boolean>;
}

/** `lstat` or `stat`. @returns `undefined` for a name that does not exist. */
function find({ tree }: FileSystem, path: string, follows = false): Steps<Place | undefined> {
  return call({ syscall: follows ? "stat" : "lstat", path }, () => {
    const found = tree.search(path, follows);
    if (typeof found === "string" && found !== "ENOENT") throw new Errno(found);
    return typeof found === "string" || found.kind === undefined ? undefined : found;
  });
}

/** `rm` and `rmdir`. A tree disappears name by name. */
export function removingOperations(system: FileSystem) {
  /** Another removal may have come first. */
  const unlessGone = (path: string, remove: () => void) => (): void => {
    const found = system.tree.search(path, false);
    if (typeof found !== "string" && found.kind !== undefined) remove();
  };
  function* removeAll(path: string): Steps<void> {
    const place = yield* find(system, path);
    if (place?.kind !== "directory")
      return yield* call(
        { syscall: "unlink", path },
        unlessGone(path, () => system.unlink(path)),
      );
    for (const name of system.tree.list(place)) yield* removeAll(join(path, name));
    yield* call(
      { syscall: "rmdir", path },
      unlessGone(path, () => system.rmdir(path)),
    );
  }
  return {
    *rm(given: unknown, how?: unknown): Steps<void> {
      const path = parsePath(given);
      const { recursive, force } = parseSwitches(how, { recursive: false, force: false });
      const place = force
        ? yield* find(system, path)
        : yield* call({ syscall: "lstat", path }, () => system.get(path, false));
      if (place?.kind === "directory" && !recursive)
        throw checkError("ERR_FS_EISDIR", "Path is a directory", {
          code: "EISDIR",
          message: "is a directory",
          syscall: "rm",
          path,
        });
      if (place !== undefined) yield* removeAll(path);
    },
    *rmdir(given: unknown, how?: unknown): Steps<void> {
      const path = parsePath(given);
      const { recursive } = Object(how) as { readonly recursive?: unknown };
      if (recursive !== undefined) throw invalidValue("options.recursive", recursive, "is no longer supported");
      parseSwitches(how, {});
      yield* call({ syscall: "rmdir", path }, () => system.rmdir(path));
    },
  };
}

const CP_USUAL = {
  dereference: false,
  errorOnExist: false,
  force: true,
  preserveTimestamps: false,
  recursive: false,
  verbatimSymlinks: false,
};
export type CopyOptions = typeof CP_USUAL & { readonly mode?: unknown; readonly filter?: unknown };

export function parseCopyOptions(how: unknown): CopyOptions {
  const options: CopyOptions = parseSwitches(how, CP_USUAL);
  parseBits(options.mode);
  if (options.filter !== undefined) parseFunction("options.filter", options.filter);
  if (options.dereference && options.verbatimSymlinks) {
    const message = 'Option "dereference" cannot be used in combination with option "verbatimSymlinks"';
    throw withCode(new TypeError(message), "ERR_INCOMPATIBLE_OPTION_PAIR");
  }
  return options;
}

/** `copyFile`, and the step of `cp` for one name. */
export function copyingOperations(system: FileSystem, files: OpenFiles) {
  const names = namingOperations(system, files);
  const reads = readingOperations(system);
  function* copyFile(from: unknown, to: unknown, how?: unknown): Steps<void> {
    const path = parsePath(from, "src");
    const dest = parsePath(to, "dest");
    const bits = parseBits(how);
    const using = <T>(fd: number, work: (fd: number) => T): T => {
      try {
        return work(fd);
      } finally {
        files.close(fd);
      }
    };
    yield* call({ syscall: "copyfile", path, dest }, () => {
      const bytes = using(files.open(path, parseFlags("r"), 0), (fd) => files.read(fd, Infinity, null));
      const { mode } = inspectPlace(system.get(path));
      const flags = parseFlags((bits & COPYFILE_EXCL) === 0 ? "w" : "wx");
      using(files.open(dest, flags, mode), (fd) => {
        for (let from = 0; from < bytes.length;) from += files.write(fd, bytes.subarray(from), null);
      });
      system.change(system.get(dest), { mode });
    });
  }
  /** Copies a file or link, or makes a directory. @returns the names in that directory. */
  function* copyName(path: string, dest: string, options: CopyOptions): Steps<readonly string[]> {
    const source = yield* call({ syscall: "lstat", path }, () => system.get(path, options.dereference));
    const old = yield* find(system, dest, options.dereference);
    checkCopy({ source, old, path, dest: resolve(system.process.cwd, dest) }, options);
    const { mode, atimeMs, mtimeMs } = inspectPlace(source);
    if (old === undefined) yield* names.mkdir(dirname(dest), { recursive: true });
    if (source.kind === "directory") {
      if (old === undefined) yield* names.mkdir(dest, mode | 0o700);
      return system.tree.list(source);
    }
    if (source.kind === "symlink") {
      const target = String(yield* reads.readlink(path));
      if (old?.kind === "symlink") yield* names.unlink(dest);
      yield* names.symlink(
        options.verbatimSymlinks || isAbsolute(target) ? target : resolve(dirname(source.path), target),
        dest,
      );
    } else if (old === undefined || options.force) {
      if (old !== undefined) yield* names.unlink(dest);
      yield* copyFile(path, dest, options.mode);
      if (options.preserveTimestamps)
        yield* call({ syscall: "utime", path: dest }, () => system.change(system.get(dest), { atimeMs, mtimeMs }));
    }
    return [];
  }
  return { copyFile, copyName };
}

function checkCopy(
  { source, old, path, dest }: { source: Place; old: Place | undefined; path: string; dest: string },
  { recursive, force, errorOnExist }: CopyOptions,
): void {
  const fail = (name: string, code: string, summary: string, message: string): never => {
    throw checkError(`ERR_FS_${name}`, summary, { code, message, syscall: "cp", path: dest });
  };
  const isDirectory = source.kind === "directory";
  if (old?.path === source.path) fail("CP_EINVAL", "EINVAL", "Invalid src or dest", "src and dest cannot be the same");
  if (old !== undefined && isDirectory && old.kind !== "directory")
    fail(
      "CP_DIR_TO_NON_DIR",
      "EISDIR",
      "Cannot overwrite non-directory with directory",
      `cannot overwrite ${dest} with ${path}`,
    );
  if (old?.kind === "directory" && !isDirectory)
    fail(
      "CP_NON_DIR_TO_DIR",
      "ENOTDIR",
      "Cannot overwrite directory with non-directory",
      `cannot overwrite ${dest} with ${path}`,
    );
  if (isDirectory && isBelow(dest, source.path))
    fail("CP_EINVAL", "EINVAL", "Invalid src or dest", `cannot copy ${path} to a subdirectory of self ${dest}`);
  if (isDirectory && !recursive) fail("EISDIR", "EISDIR", "Path is a directory", `${path} is a directory (not copied)`);
  if (source.kind === "socket")
    fail("CP_SOCKET", "EINVAL", "Cannot copy a socket file", `cannot copy a socket file: ${dest}`);
  if (old !== undefined && !isDirectory && !force && errorOnExist)
    fail("CP_EEXIST", "EEXIST", "Target already exists", `${dest} already exists`);
}
