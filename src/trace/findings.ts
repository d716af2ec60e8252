import type { ErrorOutcome, RunResult } from "./result.ts";
import type { Violation } from "./verdict.ts";

/** The rule that is checked in every run. Alone it proves nothing about the purpose of the programs. */
export const ALWAYS_JUDGED = "no-uncaught-exception";

/** True if any other rule or an expectation of the run checked something. */
export function hasJudged({ verdicts, expects }: Pick<RunResult, "verdicts" | "expects">): boolean {
  return expects.length > 0 || verdicts.some(({ checker, judged }) => judged > 0 && checker !== ALWAYS_JUDGED);
}

/** Finds the uncaught error behind a violation, if any. */
export function findError({ errors = [] }: RunResult, violation: Violation): ErrorOutcome | undefined {
  return violation.record < 0 ? undefined : errors.find(({ record }) => record === violation.record);
}
