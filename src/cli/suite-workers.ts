// The processes that do the jobs of suites.
import type { LoadedScenario } from "../lab/scenario/model.ts";
import { createLocalJobs, type DoJob } from "../suite/suite-jobs.ts";
import { createSweepPlan } from "../search/sweep/plan.ts";
import { WorkerPool } from "../search/sweep/worker-pool.ts";
import { findWorkerOptions } from "./survey-worker.ts";
import { explainStorm } from "../search/shrink/shrink-storm.ts";

export interface SentJob {
  /** Its index in the worker's plan. */
  readonly scenario: number;
  readonly type: Parameters<DoJob>[0];
  readonly job: Parameters<DoJob>[1];
}

export interface SuiteWorkers {
  readonly jobsOf: (loaded: LoadedScenario) => DoJob;
  readonly close: () => Promise<void>;
}

interface WorkersOptions {
  readonly workers: number;
  readonly signal: AbortSignal;
  readonly onLost: (text: string) => void;
}

export function openSuiteWorkers(
  scenarios: readonly LoadedScenario[],
  { signal, ...options }: WorkersOptions,
): SuiteWorkers {
  // A single row cannot use a second core.
  if (scenarios.length === 1 && scenarios[0]?.input.incidents === undefined)
    return { jobsOf: (loaded) => createLocalJobs(loaded, signal, explainStorm), close: () => Promise.resolve() };
  const plan = createSweepPlan(scenarios, { seeds: "1", plans: "written" });
  const pool = new WorkerPool({ ...options, ...findWorkerOptions(scenarios), plan });
  signal.addEventListener("abort", () => pool.stop());
  return {
    jobsOf: (loaded) => (type, job, onProgress) => {
      const sent: SentJob = { scenario: scenarios.indexOf(loaded), type, job };
      return pool.ask(sent, loaded.scenario.name, onProgress) as never;
    },
    close: () => pool.close(),
  };
}
