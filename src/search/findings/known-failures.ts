// The judge of a search that reads the ids of failures: known ones become warnings, and crashes are grouped by their missing handler.
import { decideOutcome } from "../../lab/run/outcome.ts";
import { withWarnings } from "../../lab/run/warnings.ts";
import { ALWAYS_JUDGED } from "../../results/findings.ts";
import type { RunResult } from "../../results/result.ts";
import type { Violation } from "../../results/verdict.ts";
import { identifyViolation, listViolationsOf, withViolations } from "../../results/violations.ts";
import type { Warning } from "../../results/warning-kinds.ts";
import {
  findStormLimit,
  identifyFailures,
  type IdentifiedFailure,
  type KnownFailure,
} from "../../examine/failure/failure-ids.ts";
import { addFaultNeeds, isExcusedBy } from "../../examine/failure/fault-needs.ts";
import { isThrownByProject } from "../../examine/failure/failure-subjects.ts";
import type { Judge } from "../../runner/failures/trial.ts";
import type { JudgedFailure } from "../../examine/failure/signatures.ts";
import { readMainItem } from "../../examine/failure/stored-names.ts";

export interface KnownOptions {
  readonly known: readonly KnownFailure[];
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
      const written = trial.written();
      const named = await identifyFailures(trial, { written, known });
      const all = await addFaultNeeds({ written, result: trial.result }, named, { known, trials: "known" });
      const excused = all.filter((failure) => isExcused(failure, all, known));
      const fresh = all.filter((failure) => !excused.includes(failure));
      const result = asWarnings(
        trial.result,
        excused.filter(
          ({ rule, identity }) => !fresh.some((other) => other.rule === rule && other.identity === identity),
        ),
      );
      const judgement = await base.judge({ ...trial, result }, rerun);
      const failures = judgement.failures.map((judged) => withId(judged, fresh, groupsCrashes));
      return { ...judgement, failures, known: excused.flatMap((failure) => failure.known) };
    },
  };
}

/** A rough id that several failures of one run fit excuses none of them, unless one has that very id. */
function isExcused(
  failure: IdentifiedFailure,
  all: readonly IdentifiedFailure[],
  known: readonly KnownFailure[],
): boolean {
  return known.some((own) => {
    if (!failure.known.includes(own.id)) return false;
    const isShared = all.some((other) => other.id !== failure.id && other.known.includes(own.id));
    if (own.isRough === true && isShared && failure.id !== own.id) return false;
    const isWithin = (failure.amount ?? 1) <= (findStormLimit(own, failure) ?? Infinity);
    return isWithin && (failure.needs === undefined || isExcusedBy(failure.needs, own.under));
  });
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
  const verdicts = result.verdicts.map((verdict) => {
    const isNew = (violation: Violation): boolean =>
      failures.every(({ identity }) => identity !== identifyViolation(verdict.checker, violation));
    return withViolations(verdict, listViolationsOf(verdict).filter(isNew));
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
