import { resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { getSystemErrorMap } from "node:util";
import { DiskError, type DiskErrorCode } from "../../../../system/ports/errors.ts";

const KNOWN = new Map([...getSystemErrorMap()].map(([errno, [code, text]]) => [code, { errno, text }]));

/** Codes of an operating system for errors of a simulated disk. */
const CODES: Readonly<Record<DiskErrorCode, string>> = {
  DISK_FULL: "ENOSPC",
  DISK_IO: "EIO",
  DISK_NOT_FOUND: "ENOENT",
  DISK_PATH: "EINVAL",
  DISK_READ_ONLY: "EROFS",
};

/** The failed system call and its paths. */
export interface Where {
  readonly syscall: string;
  readonly path?: string | undefined;
  readonly dest?: string | undefined;
}

/** Creates an error in the format of Node.js: `ENOENT: no such file or directory, open '/x'`. */
export function fileError(code: string, { syscall, path, dest }: Where): NodeJS.ErrnoException {
  const { errno = -1, text = "unknown error" } = KNOWN.get(code) ?? {};
  const paths = (path === undefined ? "" : ` '${path}'`) + (dest === undefined ? "" : ` -> '${dest}'`);
  return Object.assign(new Error(`${code}: ${text}, ${syscall}${paths}`), {
    ...{ errno, code, syscall },
    ...(path === undefined ? {} : { path }),
    ...(dest === undefined ? {} : { dest }),
  });
}

/** Converts a disk error to the matching `node:fs` error. */
export function asFileError(error: unknown, where: Where): unknown {
  return error instanceof DiskError ? fileError(CODES[error.code as DiskErrorCode], where) : error;
}

/** True if Node.js accepts this as a path; otherwise it reports the error. */
export function isPath(given: unknown): boolean {
  if (given instanceof URL) return given.protocol === "file:";
  return (typeof given === "string" || given instanceof Uint8Array) && !String(given).includes("\0");
}

/** @returns the absolute path, without `.` and `..`. */
export function absolute(given: unknown, cwd: string): string {
  const path =
    given instanceof URL ? fileURLToPath(given) : given instanceof Uint8Array ? Buffer.from(given).toString() : given;
  return resolve(cwd, String(path));
}
