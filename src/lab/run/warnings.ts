// Puts warnings into a result. During a run, a rule calls `context.warn` and an extension calls `addWarnings`. What is only known
// after the run goes through `withWarnings`.
import type { RunResult } from "../../results/result.ts";
import { isStrictRun, listRemarks, listWarnings } from "../../results/warnings.ts";
import type { Warning } from "../../results/warning-kinds.ts";
import { decideOutcome, exitCodeOf } from "./outcome.ts";

/** The fields of a result that are filled from its warnings. @param remarks  Notes that are no warnings. */
export function fillWarningFields(
  warnings: readonly Warning[],
  remarks: readonly string[],
): Pick<RunResult, "warnings" | "notes"> {
  const events = warnings.filter(({ kind }) => kind !== "rule" && kind !== "nothing-checked");
  const notes = [...events.map(({ text }) => text), ...remarks];
  return { ...(warnings.length > 0 && { warnings }), ...(notes.length > 0 && { notes }) };
}

/** Adds warnings to a finished run. A strict run that had passed becomes inconclusive. */
export function withWarnings(result: RunResult, more: readonly Warning[]): RunResult {
  return more.length === 0 ? result : replaceWarnings(result, [...listWarnings(result), ...more]);
}

/** For a run that something besides its rules has judged, such as the body of a test. */
export function asChecked(result: RunResult): RunResult {
  const warnings = listWarnings(result);
  const others = warnings.filter(({ kind }) => kind !== "nothing-checked");
  return others.length === warnings.length ? result : replaceWarnings(result, others);
}

/** Replaces the warnings of a finished run, and decides a strict run again. */
export function replaceWarnings(result: RunResult, warnings: readonly Warning[]): RunResult {
  const { warnings: _, notes = [], ...rest } = result;
  const remarks = listRemarks(result).filter((remark) => notes.includes(remark));
  const changed = { ...rest, ...fillWarningFields(warnings, remarks) };
  const isOpen = result.error === undefined && (result.outcome === "holds" || result.outcome === "inconclusive");
  if (!isOpen || !isStrictRun(result)) return changed;
  const { verdicts, faults, unproven = [] } = result;
  const expects = result.expects.map((outcome) => ({ outcome, undecided: outcome.undecided === true }));
  return { ...changed, ...decideOutcome({ verdicts, expects, faults, unproven, warnings, isStrict: true }) };
}

/** Makes a finished run that had passed inconclusive. @param reason  Whole sentences. */
export function withUnproven(result: RunResult, reason: string): RunResult {
  const unproven = [...(result.unproven ?? []), reason];
  return {
    ...result,
    unproven,
    ...(result.outcome === "holds" && { outcome: "inconclusive", exitCode: exitCodeOf("inconclusive") }),
  };
}
