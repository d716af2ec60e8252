// Starts simulations. Only this folder calls `lab/run`.
//
// A run from outside waits for its turn. The further runs that its rules ask for are made within that turn.
import type { FinishedRun } from "../../lab/run/run-once.ts";
import { runReliably } from "../../lab/run/run-reliably.ts";
import { hasComparedStep } from "../../lab/scenario/check-list-rules.ts";
import type { LoadedScenario } from "../../lab/scenario/model.ts";
import { resolveRunOptions, type RunOptions } from "../run-spec.ts";
import { needsAuditRun, runAndAudit } from "./audit-run.ts";
import { runAnticipating } from "./following.ts";
import { takeTurn } from "./queue.ts";
import { createOtherRuns } from "./related-runs.ts";

/** Runs a scenario with the faults that are written in it. */
export type StartRun = (loaded: LoadedScenario, options: RunOptions) => Promise<FinishedRun>;

export const startRun: StartRun = (loaded, options) => takeTurn(() => simulate(loaded, options));

/** For a caller that must know when its turn begins and ends, such as the watchdog of a test's script. */
export function holdTurn<Result>(work: (start: StartRun) => Promise<Result>): Promise<Result> {
  return takeTurn(() => work(simulate));
}

async function simulate(loaded: LoadedScenario, options: RunOptions): Promise<FinishedRun> {
  const { live = false, skipsComparison = false, extensions = [] } = options;
  if (live !== false) {
    const { runLive } = await import("../live/run-live.ts");
    const resolved = await resolveRunOptions({ ...options, notesOrigins: false, createOtherRuns });
    return runLive(loaded, resolved, live === true ? {} : live);
  }
  if (hasComparedStep(loaded.scenario)) {
    if (!skipsComparison) return (await import("./compared.ts")).runCompared(loaded, await resolveRunOptions(options));
    const { followWrittenExperiment } = await import("../../races/races.ts");
    const followed = { ...options, extensions: [followWrittenExperiment, ...extensions] };
    return runReliably(loaded, await resolveRunOptions(followed));
  }
  if (!skipsComparison && needsAuditRun(loaded, options)) return runAndAudit(loaded, options, simulateOnce);
  return simulateOnce(loaded, options);
}

async function simulateOnce(loaded: LoadedScenario, options: RunOptions): Promise<FinishedRun> {
  const { notesOrigins = false, skipsComparison = false } = options;
  const consulting = await resolveRunOptions({ createOtherRuns, ...options });
  // A repetition that skips the comparison is made for its own extensions, and follows nothing else.
  return notesOrigins || skipsComparison
    ? runReliably(loaded, consulting)
    : runAnticipating(loaded, consulting, options);
}
