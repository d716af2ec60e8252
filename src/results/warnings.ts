// Whatever weakens a pass is an entry in the result's one list of warnings. Reporters print that list, and a strict run passes only
// if it is empty. Plain information, such as a rule with nothing to check, stays out of it.
import type { RunResult } from "./result.ts";
import type { Verdict } from "./verdict.ts";
import type { Warning } from "./warning-kinds.ts";

type WarnedRun = Pick<RunResult, "verdicts" | "warnings">;

export function listWarnings(result: WarnedRun): readonly Warning[] {
  return result.warnings ?? [];
}

/** The warnings of verdicts, as entries of the list. Each is about the nodes that its text names. */
export function collectRuleWarnings(verdicts: readonly Verdict[], nodes: RunResult["nodes"]): Warning[] {
  return verdicts.flatMap(({ checker, warnings = [] }) =>
    warnings.map((text): Warning => {
      const words = new Set(text.match(/[\w-]+(?:\.[\w-]+)*/g));
      return { kind: "rule", rule: checker, text, nodes: nodes.map(({ id }) => id).filter((id) => words.has(id)) };
    }),
  );
}

/** The name under which reports show a warning: that of its rule, or else its kind. */
export function labelWarning({ kind, rule }: Warning): string {
  return rule ?? kind;
}

/** Such as `unknown-host: A program looked up …`. */
export function formatWarning(warning: Warning): string {
  return `${labelWarning(warning)}: ${warning.text}`;
}

/** The warnings that belong to no verdict. Reports that have a row for each rule show these separately. */
export function listRunWarnings(result: WarnedRun): Warning[] {
  return listWarnings(result).filter(({ rule }) => !result.verdicts.some(({ checker }) => checker === rule));
}

/** The texts of one rule's warnings, except the one that is already its reason to be inconclusive. */
export function listRuleWarnings(result: WarnedRun, { checker, reason }: Verdict): string[] {
  return listWarnings(result).flatMap(({ rule, text }) => (rule === checker && text !== reason ? text : []));
}

/** The notes of a run that are no warnings. */
export function listRemarks(result: RunResult): string[] {
  const warned = new Set(listWarnings(result).map(({ text }) => text));
  return [...(result.notes ?? []), ...(result.unmatched ?? [])].filter((note) => !warned.has(note));
}

/** True if the run had nothing to check, and no other warning. */
export function isOnlyUnchecked(result: WarnedRun): boolean {
  const warnings = listWarnings(result);
  return warnings.length > 0 && warnings.every(({ kind }) => kind === "nothing-checked");
}

/** True if a warning leaves this run inconclusive. */
export function isStrictRun({ scenario }: Pick<RunResult, "scenario">): boolean {
  return (scenario as { readonly strict?: unknown } | null)?.strict === true;
}
