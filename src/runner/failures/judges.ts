import type { RunResult } from "../../results/result.ts";
import type { FinishedRun } from "../../lab/run/run-once.ts";
import { asNonDeterministic } from "../verify.ts";
import { createFailure } from "../../examine/failure/failure.ts";
import { createJudgedFailure, separateCrash } from "../../examine/failure/signatures.ts";
import type { Judge, Judgement, Rerun, Trial } from "./trial.ts";
import { asChecked } from "../../lab/run/warnings.ts";
import { focusViolation, listViolations } from "../../results/violations.ts";

export const NON_DETERMINISTIC = "non-deterministic";

/** Every run that does not pass is one failure. */
export const judgeEveryExit: Judge = {
  async judge(trial, rerun) {
    if (trial.result.exitCode === 0) return { result: trial.result, failures: [] };
    return confirm(trial, rerun, (result) => [result]);
  },
};

/**
 * For generated faults, which may keep a rule from being judged: such a run is no failure. A crash does not end these runs, so
 * one run may show two failures: the crash, and a rule that broke.
 */
export const judgeViolations: Judge = {
  async judge(trial, rerun) {
    return showsBug(trial.result) ? confirm(trial, rerun, separateCrash) : { result: trial.result, failures: [] };
  },
};

/** False for a run that passed, and for one that proves nothing. */
export function showsBug({ outcome, error }: RunResult): boolean {
  return outcome === "violated" || (error !== undefined && !["STARVED", "EVENT_LIMIT"].includes(error.code));
}

/** Judges a run that passed; what it throws is a failure. */
export type Assertion = (run: Required<FinishedRun> & { readonly seed: string }) => void | Promise<void>;

export function withAssertion(base: Judge, assert: Assertion): Judge {
  return {
    readsAllRecords: true,
    async judge(unchecked, rerun) {
      const trial = { ...unchecked, result: asChecked(unchecked.result) };
      const { result, trace } = trial;
      if (result.exitCode !== 0 || trace === undefined) return base.judge(trial, rerun);
      try {
        await assert({ result, trace, seed: result.seed });
        return await base.judge(trial, rerun);
      } catch (error) {
        const fingerprint = `judge:${error instanceof Error ? error.name : typeof error}`;
        const failure = { ...createFailure(result, fingerprint), what: [fingerprint], time: result.endTime };
        return { result, failures: [{ failure, identity: fingerprint, thrown: { error } }] };
      }
    },
  };
}

/** Repeats a failed run that kept no records. That also checks its determinism, and that its faults can be written down. */
async function confirm(trial: Trial, rerun: Rerun, split: (result: RunResult) => RunResult[]): Promise<Judgement> {
  const { trace, result: second } = trial.trace ? { ...trial, trace: trial.trace } : await rerun(trial.written());
  const result = reconcile(trial.result, second);
  if (result === undefined) {
    const differing = asNonDeterministic(trial.result, { holds: false, secondDigest: second.digest });
    const failure = createFailure(differing, NON_DETERMINISTIC);
    return { result: differing, failures: [{ failure, identity: NON_DETERMINISTIC }] };
  }
  return {
    result,
    failures: result.exitCode === 0 ? [] : split(result).map((part) => createJudgedFailure(part, trace)),
  };
}

/**
 * Chooses the one of two runs of a seed that counts.
 *
 * @param first  Failed run without records.
 * @param second  Run with records; messages are frozen.
 * @returns `undefined` if they differ without a reason.
 */
export function reconcile(first: RunResult, second: RunResult): RunResult | undefined {
  if (second.digest === first.digest) return first;
  // A starved run is incomplete, and a message that was changed after it was sent is an error only where messages are frozen.
  return second.error !== undefined || first.error?.code === "STARVED" ? second : undefined;
}

/** Only one violation counts, whichever others its run has, and whatever record has triggered it. */
export function judgeViolation(identity: string): Judge {
  return {
    async judge(trial, rerun) {
      const isShown = listViolations(trial.result).some((own) => own.identity === identity);
      if (!isShown || trial.result.error !== undefined) return { result: trial.result, failures: [] };
      const result = focusViolation(trial.result, identity);
      const judged = createJudgedFailure(result, trial.trace ?? (await rerun(trial.written())).trace);
      return { result, failures: [{ ...judged, identity, failure: { ...judged.failure, fingerprint: identity } }] };
    },
  };
}
