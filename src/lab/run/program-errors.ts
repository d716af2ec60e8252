import { isErrorOfAnyRealm } from "../../sim/node/patches/main-realm.ts";
import { inspect } from "node:util";
import { readFullStack } from "../../sim/node/patches/sandbox.ts";
import type { ProgramError } from "../../sim/process/node-world.ts";
import type { ErrorOutcome } from "../../results/result.ts";
import type { RecordId } from "../../trace/record.ts";
import { placeOf, programFrames } from "./stack-frames.ts";

/** Errors of a run that are kept; alike ones count as one. */
const ERRORS_MAX = 50;
/** Frames of a stack that are kept. */
const FRAMES_MAX = 20;
/** Causes below an error that are followed. */
const CAUSES_MAX = 4;

/** The frames of the error that a record is about. An error has no record yet while that is being written. */
export function listErrorFrames(errors: readonly ProgramError[], record: RecordId): string[] | undefined {
  const own = errors.findLast(({ ended }) => ended === record) ?? errors.findLast(({ ended }) => ended < 0);
  return own && programFrames(readFullStack(own.error));
}

/**
 * The errors that left programs, as a result stores them: alike ones once, in the order in which they came first.
 *
 * @param blamed  The records of violations. Each keeps its error, and no other error that a handler took is listed.
 */
export function errorOutcomes(errors: readonly ProgramError[], blamed: ReadonlySet<RecordId>): ErrorOutcome[] {
  const outcomes = new Map<string, ErrorOutcome>();
  for (const one of errors) {
    const isBlamed = blamed.has(one.ended);
    if (one.isHandled === true && !isBlamed) continue;
    const stack = stackLines(one.error);
    // A thrown value that is no error has a record without a name.
    const message = one.text.startsWith(`${one.error.name}: `) ? one.text : titleOf(one.error);
    const alike = JSON.stringify([message, stack]);
    const known = outcomes.get(alike);
    const key = known === undefined || !blamed.has(known.record) ? alike : `${one.ended}`;
    if (known !== undefined && !isBlamed) outcomes.set(alike, { ...known, count: known.count + 1 });
    else if (outcomes.size < ERRORS_MAX || isBlamed) {
      const place = placeOf(stack);
      const emitter = findEmitter(one.error);
      const { node, time, isRejection, ended: record } = one;
      outcomes.set(key, {
        node,
        time,
        record,
        message,
        isRejection,
        ...(emitter === undefined ? {} : { emitter }),
        count: (outcomes.get(key)?.count ?? 0) + 1,
        ...(place === undefined ? {} : { place }),
        stack,
      });
    }
  }
  return [...outcomes.values()];
}

/** The program's own frames, innermost first, then those of what caused the error. */
function stackLines(error: Error): string[] {
  const lines: string[] = [];
  let cause: unknown = error;
  for (let depth = 0; depth <= CAUSES_MAX && isErrorOfAnyRealm(cause); depth++) {
    if (depth > 0) lines.push(`caused by ${titleOf(cause)}`);
    lines.push(...programFrames(readFullStack(cause)));
    cause = cause.cause;
  }
  if (cause !== undefined && !isErrorOfAnyRealm(cause)) lines.push(`caused by ${inspect(cause)}`);
  return lines.slice(0, FRAMES_MAX);
}

/** Before `emit` throws an error, Node.js gives it a function that writes the "Emitted 'error' event" part of a crash report. */
function findEmitter(error: Error): string | undefined {
  const key = Object.getOwnPropertySymbols(error).find(
    ({ description }) => description === "kEnhanceStackBeforeInspector",
  );
  if (key === undefined) return undefined;
  try {
    const report = (Reflect.get(error, key) as () => string)();
    return /^Emitted 'error' event on (\S+) instance/m.exec(report)?.[1] ?? "EventEmitter";
  } catch {
    // The program has replaced the stack by something that is no text.
    return "EventEmitter";
  }
}

function titleOf({ name, message }: Error): string {
  return `${name}: ${message}`;
}
