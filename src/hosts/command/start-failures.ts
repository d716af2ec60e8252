// The words for a program that cannot be started. Each is the rest of a sentence that begins with its name.
import { tmpdir } from "node:os";
import { getSystemErrorName } from "node:util";
import type { LoaderFailure } from "./last-words.ts";

/** The kernel reports this for code on a file system that is mounted noexec. */
const EPERM = 1;

/** @param errno  That of the reply `refused`. */
export function describeRefusedStart(errno: number): string {
  if (errno === EPERM)
    return `cannot load a program or a library, because that file lies on a file system that is mounted noexec. The node's own files lie in ${tmpdir()}. Set TMPDIR to a folder without noexec, or mount that one with exec.`;
  return `cannot be started (${getSystemErrorName(-errno)}). Check that the interpreter that it names is installed, or is in config.mounts.`;
}

export function describeLoaderFailure({ library, line }: LoaderFailure): string {
  return `cannot be started, because the dynamic loader finds no fitting ${library}: "${line}". Install that library. If it lies outside the system's folders, add its folder to config.mounts, and to LD_LIBRARY_PATH in env.`;
}
