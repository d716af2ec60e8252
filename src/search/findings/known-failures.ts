// The judge of a search that reads the ids of failures: known ones become warnings, and crashes are grouped by their missing handler.
import { decideOutcome } from "../../lab/run/outcome.ts";
import { withWarnings } from "../../lab/run/warnings.ts";
import { ALWAYS_JUDGED } from "../../results/findings.ts";
import type { RunResult } from "../../results/result.ts";
import type { Verdict } from "../../results/verdict.ts";
import type { Warning } from "../../results/warning-kinds.ts";
import { identifyFailures, type IdentifiedFailure } from "../../examine/failure/failure-ids.ts";
import { isThrownByProject } from "../../examine/failure/failure-subjects.ts";
import type { Judge } from "../../runner/failures/trial.ts";
import type { JudgedFailure } from "../../examine/failure/signatures.ts";
import { readMainItem } from "../../examine/failure/stored-names.ts";

export interface KnownOptions {
  readonly known: readonly string[];
  /** False for the trials of the shrinker, which would each need a further run. */
  readonly groupsCrashes: boolean;
}

export function withFailureIds(base: Judge, { known, groupsCrashes }: KnownOptions): Judge {
  return {
    ...base,
    async judge(trial, rerun) {
      const { outcome, error, errors = [] } = trial.result;
      const needsIds = known.length > 0 || (groupsCrashes && !errors.every(isThrownByProject));
      if (outcome !== "violated" || error !== undefined || !needsIds) return base.judge(trial, rerun);
      const all = await identifyFailures(trial, { written: trial.written(), known });
      const fresh = all.filter((failure) => failure.known.length === 0);
      const result = asWarnings(
        trial.result,
        all.filter(({ rule }) => !fresh.some((other) => other.rule === rule)),
      );
      const judgement = await base.judge({ ...trial, result }, rerun);
      const failures = judgement.failures.map((judged) => withId(judged, fresh, groupsCrashes));
      return { ...judgement, failures, known: all.flatMap((failure) => failure.known) };
    },
  };
}

function withId(judged: JudgedFailure, fresh: readonly IdentifiedFailure[], groupsCrashes: boolean): JudgedFailure {
  const { failure } = judged;
  const own = fresh.find(({ rule }) => rule === readMainItem(failure));
  if (own === undefined) return judged;
  const isGrouped = groupsCrashes && own.rule === ALWAYS_JUDGED && own.handler !== undefined;
  const grouped = isGrouped && { fingerprint: own.handler.replace(": ", ":"), symptom: failure.fingerprint };
  return { ...judged, failure: { ...failure, id: own.id, ...grouped } };
}

function asWarnings(result: RunResult, failures: readonly IdentifiedFailure[]): RunResult {
  if (failures.length === 0) return result;
  const isKnown = (name: string): boolean => failures.some(({ rule }) => rule === name);
  const verdicts = result.verdicts.map((verdict): Verdict => {
    const { violation: _, headline: __, ...rest } = verdict;
    return isKnown(verdict.checker) ? { ...rest, verdict: "holds" } : verdict;
  });
  const expects = result.expects.filter(({ held }) => held || !isKnown("expect"));
  const judged = expects.map((outcome) => ({ outcome, undecided: outcome.undecided === true }));
  const warnings = failures.map(({ rule, id }): Warning => ({
    kind: "rule",
    rule,
    text: `known failure, ${id}`,
    nodes: [],
  }));
  return withWarnings(
    { ...result, verdicts, expects, ...decideOutcome({ verdicts, expects: judged, faults: [] }) },
    warnings,
  );
}
