// A fingerprint, such as `I29:point:delivered`, is for files and programs. People read the name of its rule.
import { findRunCatalog } from "../../catalog/catalog.ts";
import type { RunResult } from "../../results/result.ts";

/** The group is the rule, or its id. The kinds of one or two records follow. */
const OF_RULE = /it fails as (?!(?:expect|error|inert-fault|inconclusive):)(.+?)(?::[a-z]+){1,2}(?=$|[.,] )/g;

/** Turns each `it fails as I29:point:delivered` of a text into `it fails the rule lock-mutex`. */
export function nameFailedRules(text: string, result: RunResult): string {
  return text.replace(OF_RULE, (_, id: string) => {
    const rule = findRunCatalog(result).checkers.find(({ invariant }) => invariant === id)?.name ?? id;
    return `it fails the rule ${rule}`;
  });
}
