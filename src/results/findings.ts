import { findDamageMetric } from "./damage.ts";
import type { ErrorOutcome, Outcome, RunResult } from "./result.ts";
import type { Violation, Verdict } from "./verdict.ts";
import { listWarnings } from "./warnings.ts";
import { plural } from "../text/words.ts";

/** The rule that is checked in every run. Alone it proves nothing about the purpose of the programs. */
export const ALWAYS_JUDGED = "no-uncaught-exception";

/** The name of the client with which Faultline audits the data of a cluster. */
export const AUDITOR = "auditor";

/** The rules that a process breaks by its end. */
export const CRASH_RULES = [ALWAYS_JUDGED, "no-failed-exit"];

/** True if the run was ended because a program cannot start. Its last lines are the whole explanation, so it needs no further run. */
export function isHopelessStart({ verdicts }: Pick<RunResult, "verdicts">): boolean {
  return verdicts.some(({ violation }) => violation?.facts?.isHopelessStart === true);
}

/** The part of a finding's `found` that its reports read. */
interface Found {
  readonly seed?: string;
  readonly rule?: string;
  readonly fingerprint?: string;
  readonly faultsBefore?: number;
  readonly unfinished?: boolean;
  readonly needs?: readonly string[];
  readonly runsWithout?: Readonly<Record<string, number>>;
}

type FoundRun = Partial<Pick<RunResult, "scenario" | "seed">>;

export function readFound({ scenario }: FoundRun): Found {
  return (scenario as { readonly found?: Found } | null | undefined)?.found ?? {};
}

/**
 * The verdicts that the reports of a run begin with. A run may show several bugs, and a finding is about one of them. The rules that
 * judge one history count as one, because a strong one says more about the same operations.
 */
export function listOwnVerdicts(result: FoundRun & Pick<RunResult, "verdicts">): readonly Verdict[] {
  const { verdicts } = result;
  const own = verdicts.find(({ checker, violation }) => violation !== undefined && checker === readFound(result).rule);
  if (own === undefined) return withoutGenericDamage(verdicts);
  return own.violation?.anomaly === undefined ? [own] : verdicts.filter(({ violation }) => violation?.anomaly);
}

/** The rules about damage apply to any program. Another rule that fails in the same run says more about this one. */
function withoutGenericDamage(verdicts: readonly Verdict[]): readonly Verdict[] {
  const others = verdicts.filter(({ checker }) => findDamageMetric(checker) === undefined);
  return others.some(({ violation }) => violation !== undefined) ? others : verdicts;
}

/** The ids of the faults without which the failure of this run vanished. There are none unless shrinking has finished. */
export function listNeededFaults(result: FoundRun & Partial<Pick<RunResult, "faults">>): readonly string[] {
  const { seed, needs = [], unfinished = false } = readFound(result);
  const marked = result.faults?.flatMap(({ id, isNeeded }) => (isNeeded === true ? id : [])) ?? [];
  return seed === result.seed && !unfinished && marked.length === 0 ? needs : marked;
}

/** For each fault, the runs without it in which the shrinker saw the failure vanish. Findings from before version 0.8 do not say. */
export function countRunsWithoutFaults(result: FoundRun): Readonly<Record<string, number>> {
  const { seed, runsWithout = {} } = readFound(result);
  return seed === result.seed ? runsWithout : {};
}

/** What the trials without a fault have shown. */
export function describeRunsWithout(runs: number, isNeeded: boolean): string {
  return `the failure vanished in ${runs === 1 ? "a run" : `${runs} of ${runs} runs`} without it${isNeeded ? "" : ", which may be chance"}`;
}

/** True if any other rule or an expectation of the run checked something. */
export function hasJudged({ verdicts, expects }: Pick<RunResult, "verdicts" | "expects">): boolean {
  return expects.length > 0 || verdicts.some(({ checker, judged }) => judged > 0 && checker !== ALWAYS_JUDGED);
}

/** The name of the verdict that a test adds to its run if its script has thrown. */
export const SCRIPT_RULE = "script";

/** True if the script of a test failed. Only that test repeats its assertions. */
export function hasFailedScript({ verdicts, testCommand }: RunResult): boolean {
  return (
    testCommand !== undefined &&
    verdicts.some(({ checker, violation }) => checker === SCRIPT_RULE && violation !== undefined)
  );
}

/** True for a run that neither passed nor failed. Its exit code is not 0, but people see it apart from failures. */
export function isInconclusive(outcome: Outcome): boolean {
  return outcome === "inconclusive" || outcome === "inert-fault" || outcome === "interrupted";
}

/** Finds the uncaught error behind a violation, if any. */
export function findError({ errors = [] }: RunResult, violation: Violation): ErrorOutcome | undefined {
  return violation.record < 0 ? undefined : errors.find(({ record }) => record === violation.record);
}

/** The start of the expectation that stands in the result of a kept case, in place of its rules. */
export const KEPT_FAILURE = "kept failure";

/** The last word on a run that passed. */
export function describePass(
  result: Pick<RunResult, "verdicts"> & Partial<Pick<RunResult, "expects" | "live" | "warnings">>,
): string {
  if (result.expects?.[0]?.text.startsWith(`${KEPT_FAILURE} (open)`) === true) return "Still fails as recorded";
  const { length } = listWarnings(result);
  if (length > 0) return `Passed with ${plural(length, "warning")}`;
  return result.live === undefined ? "Every rule passed" : "Every rule that is checked live passed";
}
