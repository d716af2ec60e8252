import type { Verdict } from "../../results/verdict.ts";
import type { RunFindings, RunHooks } from "./extension.ts";

const REASON = "the run ended when its script failed";

/** A run ends at once when its script fails. Violations so far stand, and whatever was still to come counts for nothing. */
export function endAtFailedScript(): RunHooks {
  let hasFailed = (): boolean => false;
  return {
    connect({ script }) {
      hasFailed = () => script?.hasFailed === true;
    },
    review: (findings) => (hasFailed() ? dropUnfinished(findings) : findings),
  };
}

function dropUnfinished(findings: RunFindings): RunFindings {
  const close = (verdict: Verdict): Verdict =>
    verdict.verdict === "inconclusive" ? { ...verdict, verdict: "not-exercised", reason: REASON } : verdict;
  return {
    ...findings,
    verdicts: findings.verdicts.map(close),
    expects: findings.expects.filter(({ undecided }) => !undecided),
    faults: findings.faults.map((fault) => (fault.touched === 0 ? { ...fault, optional: true } : fault)),
    unproven: [],
    warnings: findings.warnings.filter(({ kind }) => kind !== "fault-not-started"),
  };
}
