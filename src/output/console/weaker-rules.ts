// One stale read breaks `linearizable` and several weaker rules at once. The console explains the first, and only names the others.
import { listWords } from "../../text/words.ts";

const WEAKER = ["no-stale-read", "monotonic-reads", "read-your-writes"];

/** The violated rules that say nothing beyond another violated one. */
export function listWeakerRules(violated: readonly string[]): string[] {
  return violated.includes("linearizable") ? WEAKER.filter((rule) => violated.includes(rule)) : [];
}

export function formatWeakerRules(rules: readonly string[]): string[] {
  if (rules.length === 0) return [];
  const subject = rules.length > 1 ? "the weaker rules" : "the weaker rule";
  return [`${subject} ${listWords(rules)} failed`];
}
