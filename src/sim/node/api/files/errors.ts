import { DiskError, type DiskErrorCode } from "../../../../ports/errors.ts";
import { SYSTEM_ERRORS } from "../linux.ts";

/** Codes of an operating system for errors of a simulated disk. */
const CODES: Readonly<Record<DiskErrorCode, string>> = {
  DISK_FULL: "ENOSPC",
  DISK_IO: "EIO",
  DISK_NOT_FOUND: "ENOENT",
  DISK_PATH: "EINVAL",
  DISK_READ_ONLY: "EROFS",
};

/** Failure of a system call, with its code as the message. {@link asFileError} adds the call and its paths. */
export class Errno extends Error {}

/** The failed system call and its paths. */
export interface Where {
  readonly syscall: string;
  readonly path?: string | undefined;
  readonly dest?: string | undefined;
}

/** Creates an error in the format of Node.js: `ENOENT: no such file or directory, open '/x'`. */
export function fileError(code: string, { syscall, path, dest }: Where): NodeJS.ErrnoException {
  const { errno = -1, text = "unknown error" } = SYSTEM_ERRORS.get(code) ?? {};
  const paths = (path === undefined ? "" : ` '${path}'`) + (dest === undefined ? "" : ` -> '${dest}'`);
  return Object.assign(new Error(`${code}: ${text}, ${syscall}${paths}`), {
    errno,
    code,
    syscall,
    ...(path === undefined ? {} : { path }),
    ...(dest === undefined ? {} : { dest }),
  });
}

/** @returns `undefined` for an error that is no failure of a system call. */
export function findCode(error: unknown): string | undefined {
  if (error instanceof DiskError) return CODES[error.code as DiskErrorCode];
  return error instanceof Errno ? error.message : undefined;
}

/** Converts the failure of a system call to the matching `node:fs` error. */
export function asFileError(error: unknown, where: Where): unknown {
  const code = findCode(error);
  return code === undefined ? error : fileError(code, where);
}

/** Creates the `SystemError` of a check that Node.js makes itself in `rm` and `cp`. */
export function checkError(code: string, summary: string, info: Where & { code: string; message: string }): Error {
  const { syscall, path = "" } = info;
  const errno = -(SYSTEM_ERRORS.get(info.code)?.errno ?? -1);
  const error = new Error(`${summary}: ${syscall} returned ${info.code} (${info.message}) ${path}`);
  return Object.assign(error, { name: "SystemError", code, info: { ...info, errno }, errno, syscall, path });
}

export function abortError(signal: AbortSignal): Error {
  const error = new Error("The operation was aborted", { cause: signal.reason });
  return Object.assign(error, { code: "ABORT_ERR", name: "AbortError" });
}

/** @throws an `AbortError` if the signal was aborted. */
export function checkAborted(signal: AbortSignal | undefined): void {
  if (signal?.aborted === true) throw abortError(signal);
}
