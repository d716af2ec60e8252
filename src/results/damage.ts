// The rules that fail a run for damage which a metric measures. A limit on that metric replaces the rule.
import { isPromiseRule } from "./promises.ts";
import type { RunResult } from "./result.ts";

export const NO_SPLIT_BRAIN = "no-split-brain";
export const NO_LOST_WORK = "no-lost-work";
export const NO_REPEATED_WORK = "no-repeated-work";

/** By metric. */
export const DAMAGE_RULES: Readonly<Record<string, string>> = {
  overlap: NO_SPLIT_BRAIN,
  lost: NO_LOST_WORK,
  repeated: NO_REPEATED_WORK,
};

/** The times in which two nodes did what only one may do. */
export const EXCLUSION_METRICS: readonly string[] = ["overlap", "two-writers", "two-holders"];

/** @returns `undefined` for any other rule. */
export function findDamageMetric(rule: string): string | undefined {
  return Object.keys(DAMAGE_RULES).find((metric) => DAMAGE_RULES[metric] === rule);
}

export function hasTwoLeaders({ verdicts, expects, warnings = [] }: RunResult): boolean {
  return (
    verdicts.some(({ checker, violation }) => checker === NO_SPLIT_BRAIN && violation !== undefined) ||
    expects.some(({ exceeded }) => exceeded === "overlap") ||
    warnings.some(({ rule }) => rule === NO_SPLIT_BRAIN)
  );
}

/** @param id  Of a failure. Unlike a crash or stopped work, such a failure leaves the costs of its run whole. */
export function isDamage(id: string): boolean {
  const [rule = ""] = id.split(":");
  return findDamageMetric(rule) !== undefined || isPromiseRule(rule);
}
