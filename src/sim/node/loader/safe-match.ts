import { KernelError } from "../../kernel/kernel-error.ts";
import { outsideNodes, sandbox } from "../patches/sandbox.ts";
import { runWithTimeout } from "../patches/time-limit.ts";

/** CPU time after which a match counts as catastrophic backtracking, ms. Ordinary ones take microseconds. */
const MATCH_CPU_MS = 1_000;
/** A repeated group can backtrack exponentially, even on a short line. */
const REPEATED_GROUP = /\)[*+{]/;
/** From this length on, polynomial backtracking can take seconds, too. */
const LONG_LINE = 500;

/**
 * Matches a user's pattern against a printed line. If the match does not end, the run fails with `SCENARIO_PATTERN`;
 * otherwise the time would be charged to the program that printed the line.
 */
export function matchSafely(pattern: RegExp, line: string): RegExpExecArray | null {
  if (line.length < LONG_LINE && !REPEATED_GROUP.test(pattern.source)) return pattern.exec(line);
  for (let limitMs = MATCH_CPU_MS + 200; sandbox.failure === undefined; limitMs *= 2) {
    let match: RegExpExecArray | null = null;
    const { isTimedOut, cpuMs } = outsideNodes(() => runWithTimeout(limitMs, () => (match = pattern.exec(line))));
    if (!isTimedOut) return match;
    // On a busy machine the match got less CPU time than the limit, and is repeated.
    if (cpuMs < MATCH_CPU_MS) continue;
    const shown = JSON.stringify(line.length > 100 ? `${line.slice(0, 100)}…` : line);
    const message = `The pattern /${pattern.source}/ backtracks without end on the line ${shown}.`;
    sandbox.failure = new KernelError("SCENARIO_PATTERN", message, { node: sandbox.node ?? "" });
  }
  return null;
}
