// Says in one line what a pass has checked, for a run and for a search.
import type { RunResult } from "../trace/result.ts";
import type { Verdict } from "../trace/verdict.ts";
import { listWords, plural } from "../trace/words.ts";

/** The rules that know nothing of a service's data, with what each looks for. */
const GENERIC_SUBJECTS: ReadonlyMap<string, string> = new Map([
  ["no-uncaught-exception", "crashes"],
  ["no-failed-exit", "crashes"],
  ["requests-end", "missing responses"],
  ["clients-succeed", "failures of clients"],
  ["recovers", "calls that keep failing"],
  ["work-resumes", "stopped work"],
  ["work-stays-solo", "doubled work"],
]);
/** These count the work that they have seen, even if they could not compare it with a run without faults. */
const WORK_RULES = ["work-resumes", "work-stays-solo"];
/** More rules than this are only counted. */
const NAMED_MAX = 3;

/** The names of the rules that have judged something in a run, and found it right. */
export function listCheckedRules({ verdicts, faults }: Pick<RunResult, "verdicts" | "faults">): string[] {
  const isLeftOpen = ({ checker, unchecked = [] }: Verdict): boolean =>
    WORK_RULES.includes(checker) && unchecked.some((part) => part.startsWith("whether work "));
  const wasWorkJudged = faults.some(({ touched }) => touched > 0) && !verdicts.some(isLeftOpen);
  return verdicts
    .filter(({ verdict, judged }) => verdict === "holds" && judged > 0)
    .map(({ checker }) => checker)
    .filter((rule) => wasWorkJudged || !WORK_RULES.includes(rule));
}

export interface Checked {
  /** Whole sentences. */
  readonly text: string;
  /** True if nothing has looked at the data, so that the text ends with advice. */
  readonly isGeneric: boolean;
}

/** @param rules  From {@link listCheckedRules}, of one run or of many. */
export function describeChecked(rules: readonly string[], expectationCount = 0): Checked {
  const subjects = new Set([...GENERIC_SUBJECTS].flatMap(([rule, subject]) => (rules.includes(rule) ? subject : [])));
  const others = [...new Set(rules)].filter((rule) => !GENERIC_SUBJECTS.has(rule));
  const specific = [
    ...(others.length > NAMED_MAX
      ? [plural(others.length, subjects.size > 0 ? "more rule" : "rule")]
      : others.map((rule) => (rule === "finally" ? "the final checks" : rule))),
    ...(expectationCount > 0 ? [plural(expectationCount, "expectation")] : []),
  ];
  if (specific.length > 0) return { text: `Checked: ${listWords([...subjects, ...specific])}.`, isGeneric: false };
  const checked = subjects.size === 0 ? "Nothing was checked" : `Checked only ${listWords([...subjects])}`;
  return {
    text: `${checked}. Add rules about your data or progress under \`finally\` or \`checks\`.`,
    isGeneric: true,
  };
}
