// The failure that a live run must show to confirm a finding.
import type { FinishedRun } from "../../lab/run/run-once.ts";
import type { LoadedScenario } from "../../lab/scenario/model.ts";
import { isCheckedLive } from "../../runner/live.ts";
import { findError, listOwnVerdicts } from "../../trace/findings.ts";
import { describeViolation } from "../../trace/headline.ts";
import type { RunResult } from "../../trace/result.ts";
import type { Verdict } from "../../trace/verdict.ts";
import { listBrokenRules, maskNumbers, withoutNodes } from "../findings/failure.ts";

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
  const { result, trace } = replay;
  const own = listOwnVerdicts(result);
  const all = (trace === undefined ? [] : listBrokenRules(result, trace)).filter(({ verdict }) =>
    own.includes(verdict),
  );
  const broken = all.find(({ verdict }) => isCheckedLive(finding, verdict.checker)) ?? all[0];
  const missed = result.expects.findIndex(({ held, undecided }) => !held && undecided !== true);
  const [saved] = finding.input.found?.fingerprint.split(":") ?? [];
  const verdict = broken?.verdict ?? result.verdicts.find(({ invariant, checker }) => (invariant || checker) === saved);
  const goal =
    missed >= 0 && broken === undefined ? awaitMiss(replay, missed) : verdict && awaitRule(finding, verdict, result);
  return goal && { ...goal, simulated: goal.findIn(replay) };
}

function awaitRule(finding: LoadedScenario, own: Verdict, replay: RunResult): Omit<Goal, "simulated"> {
  const crash = nameCrash(own, replay);
  return {
    name: own.checker,
    isCheckedLive: isCheckedLive(finding, own.checker),
    findIn({ result }) {
      const isOwn = (verdict: Verdict): boolean =>
        verdict.checker === own.checker &&
        verdict.violation !== undefined &&
        (crash === undefined || nameCrash(verdict, result) === crash);
      const verdict = result.verdicts.find(isOwn);
      return verdict && describeViolation(verdict, result);
    },
  };
}

/** All crashes break the same rule, so the program's own words must match too. */
function nameCrash({ violation }: Verdict, result: RunResult): string | undefined {
  const error = violation && findError(result, violation)?.message.split("\n")[0];
  const words = error ?? violation?.crash?.signature;
  return words && maskNumbers(withoutNodes(words, result));
}

function awaitMiss(replay: FinishedRun, index: number): Omit<Goal, "simulated"> {
  return {
    name: `expect ${replay.result.expects[index]?.text ?? ""}`,
    isCheckedLive: true,
    findIn({ result }) {
      const { held = true, undecided = false, text, reason = "it did not happen" } = result.expects[index] ?? {};
      return held || undecided ? undefined : `Expected ${text}: ${reason}`;
    },
  };
}
