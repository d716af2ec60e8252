import { FaultlineError } from "./errors.ts";
import type { FailoverPort } from "./split-brain.ts";

/**
 * Checks the type of a port's answer at run time. A promise is truthy, so an adapter that is asynchronous by mistake would always
 * report a quorum.
 *
 * @throws {FaultlineError} `PORT_ANSWER` for anything but a boolean.
 */
export function requireBoolean(call: string, answer: unknown): boolean {
  if (typeof answer !== "boolean") throw wrongAnswer(call, "true or false", answer);
  return answer;
}

/** True if a port answers `true`. An error, or an answer of another type, counts as `false`. */
export function isCertain(call: string, question: () => unknown): boolean {
  try {
    return requireBoolean(call, question());
  } catch {
    return false;
  }
}

/** @throws {FaultlineError} `PORT_ANSWER` for anything but a number. */
export function requireNumber(call: string, answer: unknown): number {
  if (typeof answer !== "number" || Number.isNaN(answer)) throw wrongAnswer(call, "a number", answer);
  return answer;
}

/** @throws {FaultlineError} `PORT_ANSWER` for anything but a role. */
export function requireRole(call: string, answer: unknown): FailoverPort["state"] {
  if (answer !== "primary" && answer !== "replica") throw wrongAnswer(call, "primary or replica", answer);
  return answer;
}

function wrongAnswer(call: string, expected: string, answer: unknown): FaultlineError {
  const got = isPromise(answer) ? "a promise" : String(answer);
  return new FaultlineError("PORT_ANSWER", `${call} returned ${got}; expected ${expected}.`, { call });
}

/** True for a promise. Handles its rejection, because no caller awaits it. */
function isPromise(value: unknown): boolean {
  if (typeof value !== "object" || value === null || !("then" in value)) return false;
  Promise.resolve(value).catch(() => undefined);
  return true;
}
