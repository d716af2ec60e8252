// Chooses the one failure by which a run is shown. It reads only the verdicts, so no explanation or further run can change the choice.
import { CRASH_RULES, findError, listOwnVerdicts } from "../findings.ts";
import type { ErrorOutcome, RunResult } from "../result.ts";
import { isViolated, type ViolatedVerdict, type Violation } from "../verdict.ts";
import { ASSERTIONS_HOLD } from "../properties.ts";

/** The rules that fail for a crash, or for a request that got no good answer. */
export const FAILURE_RULES = /^(requests-end|recovers|no-uncaught-exception|no-failed-exit)$/;

/**
 * An assertion that broke first is the author's own word for the cause. Otherwise the operations of an anomaly say most,
 * above all those of the strongest rule. A rule with steps of its own names a cause, of which a
 * failed request or check is a symptom. Next comes a violation between two nodes, such as two primaries.
 */
export function findMainVerdict(result: RunResult): ViolatedVerdict | undefined {
  const focus = result.verdicts.filter(isViolated).find(({ violation }) => violation.facts?.isFocus);
  if (focus !== undefined) return focus;
  const isCrash = ({ violation }: ViolatedVerdict): number => Number(findCrash(result, violation) !== undefined);
  // A broken rule about data says more than the crash beside it.
  const verdicts = listPrimaryVerdicts(result).sort(
    (a, b) => isCrash(a) - isCrash(b) || a.violation.time - b.violation.time,
  );
  const [earliest] = verdicts.toSorted((a, b) => a.violation.time - b.violation.time);
  if (earliest?.checker === ASSERTIONS_HOLD) return earliest;
  const ofComponents = verdicts.find(({ isAboutComponents }) => isAboutComponents);
  const hasCrashed = verdicts.some(({ checker }) => CRASH_RULES.includes(checker));
  return (
    verdicts.find(({ violation }) => violation.comparison !== undefined) ??
    verdicts.find(({ checker, violation }) => checker === "linearizable" && violation.anomaly !== undefined) ??
    verdicts.find(({ violation }) => violation.anomaly !== undefined) ??
    (ofComponents?.violation.steps === undefined || hasCrashed ? undefined : ofComponents) ??
    verdicts.find(({ violation }) => violation.nodes.length > 1) ??
    verdicts[0]
  );
}

/** The violations that a run is about, without the failed requests and stalls that came after a crash. */
function listPrimaryVerdicts(result: RunResult): ViolatedVerdict[] {
  const all = listOwnVerdicts(result).filter(isViolated);
  // The rules about a component say more than its own assertions.
  const explained = all.filter(({ violation: { facts } }) => facts?.isOfOtherRun !== true && facts?.isForeign !== true);
  const verdicts = explained.length > 0 ? explained : all;
  const crashes = verdicts.flatMap(({ checker, violation }) =>
    CRASH_RULES.includes(checker) && violation.nodes.every((id) => isMember(result, id)) ? violation.time : [],
  );
  const isSymptom = ({ checker, violation }: ViolatedVerdict): boolean => {
    if (CRASH_RULES.includes(checker) || violation.time < Math.min(...crashes)) return false;
    const { isStall = false, isUnserved = false } = violation.facts ?? {};
    return isStall || isUnserved || FAILURE_RULES.test(checker);
  };
  return verdicts.filter((verdict) => !isSymptom(verdict));
}

export function findCrash(result: RunResult, violation: Violation): ErrorOutcome | undefined {
  return violation.nodes.every((id) => isMember(result, id)) ? findError(result, violation) : undefined;
}

export function isMember({ nodes }: RunResult, id: string): boolean {
  return nodes.some((node) => node.id === id && node.role === "node");
}
