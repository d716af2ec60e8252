// The words about a live run that the console and the page share.
import type { LiveFacts } from "./result.ts";
import { NOT_CHECKED_LIVE, type Verdict } from "./verdict.ts";

/** Continues "A live run" or "It". */
export const NOT_REPEATABLE = "cannot be replayed, because real processes in real time never do the same twice";

/** True for a rule that applies to a live run, and that only a simulated run checks. */
export function isUncheckedLive({ reason }: Partial<Pick<Verdict, "reason">>): boolean {
  return reason?.includes(NOT_CHECKED_LIVE) === true;
}

/** The same, unless the scenario names the rule, which then leaves the run inconclusive. */
export function isSkippedLive(rule: Pick<Verdict, "verdict" | "reason">): boolean {
  return rule.verdict === "not-exercised" && isUncheckedLive(rule);
}

export function describeLag({ lagMs }: LiveFacts): string {
  return `events were late by at most ${lagMs.max} ms (p99 ${lagMs.p99} ms)`;
}
