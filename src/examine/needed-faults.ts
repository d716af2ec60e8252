// Marks each written fault of a failed run as needed or not. The faults keep their times, and the run that is shown keeps all of them.
//
// Leaving out one fault at a time would clear them all if either of two is enough. So the list is reduced, and the earlier faults
// are preferred, since a run shows the first violation of its kind. An early fault may only shift the timing of a later one, so it
// must also be missed with other timings.
import { ddmin } from "../data/ddmin.ts";
import { hasComparedStep } from "../lab/scenario/check-list-rules.ts";
import { isStartOrder } from "../lab/scenario/start-order.ts";
import { readAccount } from "../results/account.ts";
import { listNeededFaults, SCRIPT_RULE } from "../results/findings.ts";
import type { FaultOutcome, RunResult } from "../results/result.ts";
import { formatShrinkCommand, readShrinking } from "../results/shrinking.ts";
import { recheck } from "../plans/generate-plan.ts";
import { isAtCall } from "../sim/faults/trigger.ts";
import { failsWithout, type ControlOptions, type FailedScenario, type Necessity } from "./without.ts";

/** The trials may simulate so many events together, if each is as large as the failed run. Their number stays within these bounds. */
const TRIALS = { events: 1_000_000, min: 6, max: 60 };
/** A fault may seem needed only because its removal moves other events. So the run without it gets this many more timings. */
const OTHER_TIMINGS = 3;

/** @returns the same result if the shrinker has judged its faults already, or if no further run can. */
export async function markNeededFaults(failed: FailedScenario, options: ControlOptions): Promise<RunResult> {
  const { written, result } = failed;
  const main = readAccount(result)?.main;
  const isShrunk = readShrinking(result) !== undefined || listNeededFaults(result).length > 0;
  // A further run has no script, so it could never fail that rule.
  const canRepeat = (result.live ?? result.error) === undefined && main?.checker !== SCRIPT_RULE;
  if (main === undefined || isShrunk || !canRepeat || hasComparedStep(written.scenario)) return result;

  const tested = result.faults.filter((_, i) => written.input.faults?.slice(i, i + 1).some(isStartOrder) !== true);
  const suspects = tested
    .filter(({ touched, startedAt }) => touched > 0 && startedAt <= main.violation.time)
    .sort((a, b) => a.startedAt - b.startedAt)
    .map(({ id }) => id);
  if (suspects.length === 0) return result;

  const trialsMax = Math.min(TRIALS.max, Math.max(TRIALS.min, Math.floor(TRIALS.events / result.counts.events)));
  const answers: (Necessity | "not tried")[] = [];
  const failsWith = async (kept: readonly string[], trial = failed): Promise<boolean> => {
    const removed = kept.length === 0 ? "all" : tested.flatMap(({ id }) => (kept.includes(id) ? [] : id));
    const mayTry = answers.length < trialsMax && !answers.includes("unknown");
    answers.push(mayTry ? await failsWithout(trial, removed, options) : "not tried");
    return answers.at(-1) === "fails too";
  };
  let needed = (await failsWith([])) ? [] : await ddmin(suspects, async (kept) => kept.length > 0 && failsWith(kept));
  if (answers.includes("unknown")) return result;
  if (!answers.includes("not tried")) {
    for (const id of needed.slice(0, -1))
      for (let other = 1; other <= OTHER_TIMINGS && needed.includes(id); other++) {
        const fewer = needed.filter((own) => own !== id);
        if (await failsWith(fewer, withOtherTiming(failed, other))) needed = fewer;
      }
    const mark = (fault: FaultOutcome): FaultOutcome =>
      tested.includes(fault) ? { ...fault, isNeeded: needed.includes(fault.id) } : fault;
    return { ...result, faults: result.faults.map(mark) };
  }
  const note = `It is not known which of its faults the failure needs. To find out: ${formatShrinkCommand(result)}`;
  return { ...result, notes: [...(result.notes ?? []), note] };
}

/** Without an earlier fault, a fault that counts calls meets another call, so it tries the next ones. Any other gets another seed. */
function withOtherTiming({ written, result }: FailedScenario, number: number): FailedScenario {
  const { faults = [] } = written.input;
  const shifted = faults.map((fault) =>
    isAtCall(fault.at) && fault.at.nth !== undefined
      ? { ...fault, at: { ...fault.at, nth: fault.at.nth + number } }
      : fault,
  );
  if (shifted.every((fault, i) => fault === faults[i]))
    return { written, result: { ...result, seed: `timing.${number}` } };
  return { written: recheck(written, { ...written.input, faults: shifted }), result };
}
