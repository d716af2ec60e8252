// Explains the failures of a sweep that has ended: the quickest run of each signature, shrunk if its faults were generated.
import { maskRun } from "../catalog/find-secrets.ts";
import type { FinishedRun } from "../lab/run/run-once.ts";
import { watchSimulations } from "../lab/run/simulations.ts";
import type { LoadedScenario } from "../lab/scenario/model.ts";
import { StatusLine } from "../output/console/progress.ts";
import type { ReportedSweep, Rerun, Story } from "../output/console/sweep-report.ts";
import { readShrinking } from "../results/shrinking.ts";
import { explainStorm } from "../search/shrink/shrink-storm.ts";
import { findQuickest, scenarioAt } from "../search/sweep/result.ts";
import { findStrategy } from "../search/sweep/run-batch.ts";
import { onSignals } from "./ending.ts";

/** Limits on the signatures. One that is explained but not shrunk has the command that shrinks it. */
const SIGNATURES_MAX = { explained: 20, shrunk: 5 };

export interface StoryOptions {
  /** In the plan's order. */
  readonly scenarios: readonly LoadedScenario[];
  /** True if the sweep ends at a failure, whose story is then printed. */
  readonly isBailing?: boolean;
  /** Absent without a report. `write` gets the index of the run's scenario, and returns the run's folder. */
  readonly output?: {
    readonly directory: string;
    readonly write: (run: FinishedRun, scenario: number) => Promise<string>;
  };
}

/** A signal ends this with the smallest run so far. */
export async function explainFailures(
  { result, findings }: ReportedSweep,
  { scenarios, isBailing = false, output }: StoryOptions,
): Promise<Pick<ReportedSweep, "reruns" | "stories">> {
  const causes = result.groups.filter(({ isSecondary }) => isSecondary !== true).slice(0, SIGNATURES_MAX.explained);
  // A search has written its own, shrunk runs.
  const quickest = findings === undefined ? causes.map((group) => findQuickest(result, group)) : [];
  const failures = quickest.filter(({ recipe }) => recipe === undefined);
  const explained: Story[] = [];
  const line = new StatusLine();
  const interruption = onSignals();
  const { signal } = interruption;
  let status = "";
  const unwatch = watchSimulations({ onProgress: () => line.update(() => status) });
  try {
    for (const [index, failure] of failures.entries()) {
      const { seed } = failure;
      status = `explaining failure ${index + 1} of ${failures.length}, at seed ${seed}`;
      const scenario = scenarioAt(result, failure);
      const strategy = await findStrategy({ plan: result.plan, scenarios }, scenario);
      const {
        result: own,
        trace,
        written,
      } = await strategy.run({ purpose: "timeline", seed, keepTrace: true, signal });
      if (signal.aborted) break;
      const run = await explainStorm(written(), {
        origin: scenarios[scenario] as LoadedScenario,
        seed,
        known: { result: own, ...(trace && { trace }) },
        folder: output?.directory,
        runs: index < SIGNATURES_MAX.shrunk ? undefined : 0,
        signal,
      });
      explained.push({ failure, result: maskRun(run).result, folder: await output?.write(run, scenario) });
    }
  } finally {
    unwatch();
    line.clear();
    interruption.release();
  }
  return {
    reruns: explained.filter((story): story is Rerun => story.folder !== undefined),
    stories: explained.filter((story) => isBailing || readShrinking(story.result) !== undefined),
  };
}
