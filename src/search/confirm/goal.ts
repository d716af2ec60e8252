// The failure that a live run must show to confirm a finding.
import type { FinishedRun } from "../../lab/run/run-once.ts";
import type { LoadedScenario } from "../../lab/scenario/model.ts";
import { isCheckedLive } from "../../runner/live.ts";
import { createMask } from "../../catalog/find-secrets.ts";
import { CRASH_RULES, listOwnVerdicts } from "../../results/findings.ts";
import { describeViolation } from "../../results/headline.ts";
import type { RunResult } from "../../results/result.ts";
import { type Verdict, isViolated } from "../../results/verdict.ts";
import { isFingerprintOf } from "../../examine/failure/stored-names.ts";
import { nameCrash } from "../../examine/failure/signatures.ts";
import { findNamedVerdict } from "../../examine/failure/failure.ts";

export interface Goal {
  /** A rule, or an expectation. */
  readonly name: string;
  readonly isCheckedLive: boolean;
  /** The failure in the simulator; `undefined` for a saved finding that passes now. */
  readonly simulated: string | undefined;
  /** @returns the message of that failure, if the run has it. */
  findIn(run: FinishedRun): string | undefined;
}

/** @returns `undefined` if the replay has no failure, and the file names none. */
export function findGoal(finding: LoadedScenario, replay: FinishedRun): Goal | undefined {
  const { result } = replay;
  const own = listOwnVerdicts(result).filter(isViolated);
  const named = findNamedVerdict(result);
  const all = named === undefined ? own : [named, ...own];
  const broken = all.find(({ checker }) => isCheckedLive(finding, checker)) ?? named;
  const missed = result.expects.findIndex(({ held, undecided }) => !held && undecided !== true);
  const rule = broken?.checker ?? findSavedRule(finding, result);
  const crash = broken === undefined ? finding.input.found?.crash : nameCrash(broken, result, createMask(replay));
  const goal =
    missed >= 0 && broken === undefined ? awaitMiss(replay, missed) : rule && awaitRule(finding, { rule, crash });
  return goal ? { ...goal, simulated: goal.findIn(replay) } : undefined;
}

/** A rule about crashes has no verdict in a run without one. */
function findSavedRule({ input: { found } }: LoadedScenario, { verdicts }: RunResult): string | undefined {
  if (found === undefined) return undefined;
  const rules = [...verdicts, ...CRASH_RULES.map((checker) => ({ checker, invariant: "" }))];
  const isSaved = (rule: (typeof rules)[number]): boolean =>
    found.rule === undefined ? isFingerprintOf(found.fingerprint, rule) : rule.checker === found.rule;
  return rules.find(isSaved)?.checker;
}

/** @param own.crash  The words that a crash must have too. */
function awaitRule(
  finding: LoadedScenario,
  { rule, crash }: { readonly rule: string; readonly crash: string | undefined },
): Omit<Goal, "simulated"> {
  return {
    name: rule,
    isCheckedLive: isCheckedLive(finding, rule),
    findIn(run) {
      const { result } = run;
      const isOwn = (verdict: Verdict): boolean =>
        verdict.checker === rule &&
        verdict.violation !== undefined &&
        (crash === undefined || nameCrash(verdict, result, createMask(run)) === crash);
      const verdict = result.verdicts.find(isOwn);
      return verdict && describeViolation(verdict, result);
    },
  };
}

function awaitMiss(replay: FinishedRun, index: number): Omit<Goal, "simulated"> {
  return {
    name: `expect ${replay.result.expects[index]?.text ?? ""}`,
    isCheckedLive: true,
    findIn({ result }) {
      const { held = true, undecided = false, text, reason = "it did not happen" } = result.expects[index] ?? {};
      return held || undecided || result.outcome === "interrupted" ? undefined : `Expected ${text}: ${reason}`;
    },
  };
}
