// A listed rule must judge something. Most do so in every run, which is otherwise not decided. The others need it only once in a
// whole command: a rule that is listed beside `all`, and `serializable` and `atomic`, which only a search judges.
import { hasJudged } from "../../results/findings.ts";
import { listWarnings } from "../../results/warnings.ts";
import type { RunResult } from "../../results/result.ts";
import { listedRules } from "../pack/lookups.ts";
import { NO_FAULT } from "../checkers/checker.ts";
import { LIST_RULES } from "../scenario/list-rules.ts";
import type { LoadedScenario, ScenarioInput } from "../scenario/model.ts";
import { exitCodeOf } from "./outcome.ts";

export const UNCHECKED_ADVICE =
  "Add a workload, a check or an expectation. To look only for crashes, write checks: [no-uncaught-exception].";

/** The rules that some run of a command must judge. A finding has none, because it keeps the rules of its search only as a record. */
export function listRequiredRules({ checks = [], found }: Pick<ScenarioInput, "checks" | "found">): string[] {
  if (found !== undefined) return [];
  const names = [checks].flat().flatMap((entry) => (typeof entry === "string" ? entry : Object.keys(entry)));
  const others = names.filter((name) => name !== "all");
  return names.includes("all") ? others : others.filter(isJudgedBySearch);
}

export function isJudgedBySearch(rule: string): boolean {
  return Object.hasOwn(LIST_RULES, rule);
}

/** The next step for a listed rule that judged nothing outside a search. */
export function adviseOnIdleRule(rule: string): string {
  return isJudgedBySearch(rule)
    ? "Run faultline explore, which checks it."
    : "Add the workload or the fault that it needs, or take it off the list under checks.";
}

/** The next step if one run of a suite or a search gave a listed rule nothing to check, which other faults might do. */
export function adviseOnListing({ scenario }: LoadedScenario, { verdicts }: RunResult): string | undefined {
  const names = listedRules(scenario);
  const idle = verdicts.find(
    ({ checker, verdict, judged, reason }) =>
      verdict === "inconclusive" &&
      judged === 0 &&
      reason !== NO_FAULT &&
      names.includes(checker) &&
      scenario.catalog.checkers.some(({ name }) => name === checker),
  );
  if (idle === undefined || names.includes("all")) return undefined;
  return `A listed rule must check something in every run. If this one needs a certain fault, write \`checks: [all, ${idle.checker}]\`.`;
}

/**
 * Ends a command of single runs: a passing result is not decided if a required rule judged nothing, or if nothing judged its faults.
 *
 * @param earlier  The command's other runs of this scenario.
 */
export function requireListedRules(result: RunResult, earlier: readonly Pick<RunResult, "verdicts">[] = []): RunResult {
  if (result.exitCode !== 0) return result;
  const required = listRequiredRules(result.scenario as ScenarioInput);
  const wasJudged = (rule: string): boolean =>
    [result, ...earlier].some(({ verdicts }) => verdicts.some(({ checker, judged }) => checker === rule && judged > 0));
  const idle = result.verdicts.filter(({ checker }) => required.includes(checker) && !wasJudged(checker));
  // A run without faults only tries a program out, and claims no more.
  const isUnchecked =
    result.faults.length > 0 &&
    listWarnings(result).some(({ kind }) => kind === "nothing-checked") &&
    !earlier.some(({ verdicts }) => hasJudged({ verdicts, expects: [] }));
  const unproven = [
    ...idle.map(({ checker }) => `The listed rule ${checker} had nothing to check. ${adviseOnIdleRule(checker)}`),
    ...(isUnchecked ? [UNCHECKED_ADVICE] : []),
  ];
  if (unproven.length === 0) return result;
  return { ...result, unproven, outcome: "inconclusive", exitCode: exitCodeOf("inconclusive") };
}
