// It is right for a process to stop on a broken disk. This file decides which ends a disk can explain.
import type { Micros } from "../../trace/record.ts";
import type { DisturbanceSpan } from "../../results/verdict.ts";
import type { Assumption, Exposure } from "./assumption.ts";

export const DISK_WORKS: Assumption = {
  text: "The disk of a process works. A failed operation explains an error that names it or that follows within 2 s, but no error of programming, such as a `TypeError`.",
  brokenBy: ["disk-error", "disk-damage"],
};

/** Time for a process to notice a failed operation and to shut down. */
const SHUTDOWN: Micros = 2_000_000;

const DISK_ERROR =
  /\b(ENOSPC|EDQUOT|EROFS|EIO|SQLITE_(FULL|IOERR|READONLY|CANTOPEN)\w*)\b|no space|disk (is )?full|quota|read-?only file|i\/o error|input\/output error|short write|f(data)?sync/i;
const PROGRAMMING_ERROR = /\b(TypeError|ReferenceError|NameError|AttributeError)\b/;

/** The end of a process with an error. */
export interface FailedProcess {
  readonly startedAt: Micros;
  readonly endedAt: Micros;
  /** Its uncaught error, or its last output. */
  readonly error: string;
}

export function exposeToDisk({ startedAt, endedAt, error }: FailedProcess): Exposure {
  const isBug = PROGRAMMING_ERROR.test(error) && !DISK_ERROR.test(error);
  const canCause = ({ kind, from, until = Infinity }: DisturbanceSpan): boolean => {
    // Data that a process reads at its start can cause any error.
    if (kind === "disk-damage") return !isBug || from <= startedAt;
    return DISK_ERROR.test(error) || (!isBug && endedAt <= until + SHUTDOWN);
  };
  return { assumption: DISK_WORKS, from: startedAt, canCause };
}
