import { invalidType, invalidValue, outOfRange, parseInteger, parseObject } from "../argument-errors.ts";
import {
  parseData,
  parseDescriptor,
  parseFlags,
  toLinuxFlags,
  parseMode,
  parseOptions,
  parsePath,
  parseView,
  SAFE,
  type Encoding,
} from "./arguments.ts";
import { checkAborted } from "./errors.ts";
import type { OpenFiles } from "./open-files.ts";
import { createStats } from "./stats.ts";
import { call, type Steps } from "./steps.ts";

/** Results of `read` and `write` for their callbacks: number of bytes, and the buffer. */
export type Moved = readonly [count: number, of: unknown];

/** Default buffer of `read`. */
const READ_BYTES = 16_384;
const INT64_MAX = 0x7fff_ffff_ffff_ffffn;

/** Parses `(offset, length, position)` or `(options)`. */
function parseRange(bytes: Buffer, where: readonly unknown[]): { bytes: Buffer; position: unknown } {
  const [first, second, third] = where;
  const named = typeof first === "object" && first !== null;
  const options = named ? parseObject("options", first) : { offset: first, length: second, position: third };
  const offset = parseInteger("offset", options["offset"] ?? 0, SAFE);
  if (offset > bytes.length) throw outOfRange("offset", `<= ${bytes.length}`, offset);
  const length = typeof options["length"] === "number" ? Math.trunc(options["length"]) || 0 : bytes.length - offset;
  if (length < 0) throw outOfRange("length", ">= 0", length);
  if (offset + length > bytes.length) throw outOfRange("length", `<= ${bytes.length - offset}`, length);
  return { bytes: bytes.subarray(offset, offset + length), position: options["position"] };
}

/** @returns `null` for the current offset. */
function parseReadPosition(given: unknown): number | null {
  if (given === undefined || given === null) return null;
  if (typeof given === "number") parseInteger("position", given, { ...SAFE, min: -1 });
  else if (typeof given !== "bigint") throw invalidType("position", "of type bigint or integer", given);
  else if (given < -1n || given > INT64_MAX) throw outOfRange("position", `>= -1 && <= ${INT64_MAX}`, given);
  return toPosition(Number(given));
}

function toPosition(given: unknown): number | null {
  return Number.isInteger(given) && Number(given) >= 0 ? Number(given) : null;
}

function parseViews(given: unknown): Buffer[] {
  if (!Array.isArray(given) || !given.every((one) => ArrayBuffer.isView(one)))
    throw invalidType("buffers", "an ArrayBufferView[]", given);
  return given.map((one) => parseView(one));
}

function parseLength(given: unknown = 0): number {
  return Math.max(0, parseInteger("len", given, { min: -SAFE.max, max: SAFE.max }));
}

/** The operations of `node:fs` on open files, by their names there and without their callbacks. */
export function descriptorOperations(files: OpenFiles) {
  function* on<T>(syscall: string, given: unknown, work: (fd: number) => T): Steps<T> {
    const fd = parseDescriptor(given);
    return yield* call({ syscall }, () => work(fd));
  }
  return {
    *open(given: unknown, how?: unknown, permissions?: unknown): Steps<number> {
      const path = parsePath(given);
      const flags = parseFlags(files.hasHostFlags ? toLinuxFlags(how) : how);
      const mode = parseMode(permissions, 0o666);
      return yield* call({ syscall: "open", path }, () => files.open(path, flags, mode));
    },
    close: (fd: unknown) => on("close", fd, (open) => files.close(open)),
    fsync: (fd: unknown) => on("fsync", fd, (open) => files.sync(open)),
    fdatasync: (fd: unknown) => on("fdatasync", fd, (open) => files.sync(open)),
    fstat: (fd: unknown, how?: unknown) =>
      on("fstat", fd, (open) =>
        createStats(files.get(open).place, (Object(how) as { bigint?: unknown }).bigint === true),
      ),
    *ftruncate(fd: unknown, given?: unknown): Steps<void> {
      const length = parseLength(given);
      yield* on("ftruncate", fd, (open) => files.truncate(open, length));
    },
    *read(fd: unknown, first?: unknown, ...where: readonly unknown[]): Steps<Moved> {
      parseDescriptor(fd);
      const options = ArrayBuffer.isView(first) || where.length > 0 ? undefined : parseObject("options", first ?? {});
      const { buffer = options && Buffer.alloc(READ_BYTES) } = options ?? { buffer: first };
      if (where.length === 1) parseObject("options", where[0] ?? {});
      const all = parseView(buffer);
      if (all.length === 0 && Number(where[1]) > 0)
        throw invalidValue("buffer", buffer, "is empty and cannot be written");
      const { bytes, position } = parseRange(all, options === undefined ? where : [options]);
      const from = bytes.length === 0 ? null : parseReadPosition(position);
      return [yield* on("read", fd, (open) => files.readInto(open, bytes, from)), buffer];
    },
    *readv(fd: unknown, buffers: unknown, position?: unknown): Steps<Moved> {
      parseDescriptor(fd);
      const views = parseViews(buffers);
      const length = views.reduce((sum, view) => sum + view.length, 0);
      const bytes = yield* on("read", fd, (open) => files.read(open, length, toPosition(position)));
      return [views.reduce((count, view) => count + bytes.subarray(count).copy(view), 0), buffers];
    },
    *write(fd: unknown, data: unknown, ...where: readonly unknown[]): Steps<Moved> {
      parseDescriptor(fd);
      const all = parseData(data, where[1] as Encoding, "buffer");
      if (typeof data === "string" && where[1] === "hex" && data.length % 2 !== 0)
        throw invalidValue("encoding", "hex", `is invalid for data of length ${data.length}`);
      const { bytes, position } =
        typeof data === "string" ? { bytes: all, position: where[0] } : parseRange(all, where);
      return [yield* on("write", fd, (open) => files.write(open, bytes, toPosition(position))), data];
    },
    *writev(fd: unknown, buffers: unknown, position?: unknown): Steps<Moved> {
      parseDescriptor(fd);
      const views = parseViews(buffers);
      return [yield* on("write", fd, (open) => files.write(open, Buffer.concat(views), toPosition(position))), buffers];
    },
  };
}

export function isDescriptor(given: unknown): boolean {
  return typeof given === "number" && given === (given | 0);
}

/** Opens a path, uses it and closes it. A descriptor in its place stays open. */
export function* withFile<T>(
  files: OpenFiles,
  [target, flag, mode]: readonly [target: unknown, flag: unknown, mode?: unknown],
  use: (fd: number) => Steps<T>,
): Steps<T> {
  if (isDescriptor(target)) return yield* use(parseDescriptor(target));
  const single = descriptorOperations(files);
  const fd = yield* single.open(target, flag, mode);
  try {
    return yield* use(fd);
  } finally {
    yield* single.close(fd);
  }
}

/** The operations of `node:fs` that open a file, use it and close it, each in a system call of its own. */
export function wholeFileOperations(files: OpenFiles) {
  const single = descriptorOperations(files);
  return {
    *readFile(given: unknown, how?: unknown): Steps<Buffer | string> {
      const { encoding, flag, signal, buffer } = parseOptions(how);
      if (buffer !== undefined && typeof buffer !== "function" && !ArrayBuffer.isView(buffer))
        throw invalidType(
          "options.buffer",
          "of type function or an instance of Buffer, TypedArray, or DataView",
          buffer,
        );
      checkAborted(signal);
      const read = yield* withFile(files, [given, flag], (fd) =>
        call({ syscall: "read" }, () => files.read(fd, Infinity, null)),
      );
      checkAborted(signal);
      const bytes = buffer === undefined ? read : copyInto(buffer as GivenBuffer, read);
      return Boolean(encoding) && encoding !== "buffer" ? bytes.toString(encoding as BufferEncoding) : bytes;
    },
    *truncate(given: unknown, length?: unknown): Steps<void> {
      parseLength(length);
      yield* withFile(files, [given, "r+"], (fd) => single.ftruncate(fd, length));
    },
  };
}

/** The option `buffer` of `readFile`. */
type GivenBuffer = ArrayBufferView | ((size: number) => ArrayBufferView);

function copyInto(given: GivenBuffer, bytes: Buffer): Buffer {
  const view = typeof given === "function" ? given(bytes.length) : given;
  if (view.byteLength < bytes.length) {
    const name = `options.buffer${typeof given === "function" ? "()" : ""}.byteLength`;
    throw invalidValue(name, view.byteLength, `is smaller than the file size of ${bytes.length} bytes`);
  }
  const target = Buffer.from(view.buffer, view.byteOffset, bytes.length);
  bytes.copy(target);
  return target;
}
