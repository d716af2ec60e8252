// Says in one line what a pass has checked, for a run and for a search.
import type { RunStatistics } from "../../search/sweep/statistics.ts";
import type { RunResult } from "../../results/result.ts";
import { listWords, plural } from "../../text/words.ts";

/** The rules that know nothing of a service's data, with what each looks for. */
const GENERIC_SUBJECTS: ReadonlyMap<string, string> = new Map([
  ["no-uncaught-exception", "crashes"],
  ["no-failed-exit", "crashes"],
  ["requests-end", "missing responses"],
  ["clients-succeed", "failures of clients"],
  ["recovers", "calls that keep failing"],
  ["work-resumes", "stopped work"],
  ["work-stays-solo", "doubled work"],
  ["no-split-brain", "two leaders"],
  ["fails-over", "failover"],
  ["no-lost-work", "lost work"],
  ["no-repeated-work", "repeated work"],
]);
/** These count the work that they have seen, even if they could not compare it with a run without faults. */
const WORK_RULES = ["work-resumes", "work-stays-solo"];
/** More rules than this are only counted. */
const NAMED_MAX = 3;

/** The names of the rules that have judged something in a run, and found it right. */
export function listCheckedRules({ verdicts, faults }: Pick<RunResult, "verdicts" | "faults">): string[] {
  const isLeftOpen = verdicts.some(({ checker, unchecked = [] }) =>
    unchecked.some((part) => isAboutWork(checker, part)),
  );
  const wasWorkJudged = faults.some(({ touched }) => touched > 0) && !isLeftOpen;
  return verdicts
    .filter(({ verdict, judged }) => verdict === "holds" && judged > 0)
    .map(({ checker }) => checker)
    .filter((rule) => wasWorkJudged || !WORK_RULES.includes(rule));
}

/** The same for the runs of a search. Work counts as judged if more runs had a fault with an effect than left it open. */
export function listSearchedRules({
  checkers,
  faults,
  unchecked = {},
}: Pick<RunStatistics, "checkers" | "faults" | "unchecked">): string[] {
  const leftOpen = Object.entries(unchecked).map(([rule, { note, runs }]) => (isAboutWork(rule, note) ? runs : 0));
  const wasWorkJudged = Object.values(faults).some(({ touched = 0 }) => touched > Math.max(0, ...leftOpen));
  return Object.entries(checkers)
    .flatMap(([rule, { judged = 0 }]) => (judged > 0 ? rule : []))
    .filter((rule) => wasWorkJudged || !WORK_RULES.includes(rule));
}

function isAboutWork(rule: string, uncheckedPart: string): boolean {
  return WORK_RULES.includes(rule) && uncheckedPart.startsWith("whether work ");
}

export interface Checked {
  /** Whole sentences. */
  readonly text: string;
  /** True if nothing has looked at the data, so that the text ends with advice. */
  readonly isGeneric: boolean;
  /** True if the rules are too many to name. */
  readonly isCounted: boolean;
}

/** @param rules  From {@link listCheckedRules} or {@link listSearchedRules}. */
export function describeChecked(rules: readonly string[], expectationCount = 0): Checked {
  const subjects = new Set([...GENERIC_SUBJECTS].flatMap(([rule, subject]) => (rules.includes(rule) ? subject : [])));
  const others = [...new Set(rules)].filter((rule) => !GENERIC_SUBJECTS.has(rule));
  const specific = [
    ...(others.length > NAMED_MAX
      ? [plural(others.length, subjects.size > 0 ? "more rule" : "rule")]
      : others.map((rule) => (rule === "finally" ? "the final checks" : rule))),
    ...(expectationCount > 0 ? [plural(expectationCount, "expectation")] : []),
  ];
  const isCounted = others.length > NAMED_MAX;
  if (specific.length > 0)
    return { text: `Checked: ${listWords([...subjects, ...specific])}.`, isGeneric: false, isCounted };
  const checked = subjects.size === 0 ? "Nothing was checked" : `Checked only ${listWords([...subjects])}`;
  return {
    text: `${checked}. Add rules about your data or progress under \`finally\` or \`checks\`.`,
    isGeneric: true,
    isCounted,
  };
}
