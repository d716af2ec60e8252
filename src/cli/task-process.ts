import { writeFileSync } from "node:fs";
import "../catalog/all-packs.ts";
import { serveBatches, type JobContext } from "../search/sweep/worker-process.ts";
import { WriterOf } from "../runner/checkup.ts";
import type { RunAnswer, RunTask } from "../lab/run/run-in-child.ts";
import { encodeTrace } from "../trace/codec.ts";
import { actAsAnotherMachine } from "./other-machine.ts";
import { loadFile } from "./scenario-files.ts";
import { sweepSource } from "./sweep-source.ts";
import { surveyAndProbe } from "./survey-worker.ts";
import type { LoadedScenario } from "../lab/scenario/model.ts";
import type { SweepSource } from "../search/sweep/run-batch.ts";
import type { SentJob } from "./suite-workers.ts";
import { resolveTimingSeed } from "./timing-seed.ts";
import { findByName } from "../plans/matrix-variants.ts";
import type { VersionJob } from "./version-jobs.ts";
import { watchFirstRuns } from "../examine/runs/first-runs.ts";
import { examine } from "../examine/examine.ts";
import { explainStorm } from "../search/shrink/shrink-storm.ts";

/** The one script of every process that a command starts for its work. Its argument says what it is to do; without one it runs units of a sweep. */
const [, , task] = process.argv;
if (task === undefined) {
  watchFirstRuns(async (run) => (await import("./kept-model.ts")).useKeptModel(run));
  serveBatches(sweepSource, surveyAndProbe, doSuiteJob);
} else await runTask(JSON.parse(task) as RunTask);

async function doSuiteJob(
  { scenarios }: SweepSource,
  sent: SentJob | VersionJob,
  { signal, onProgress }: JobContext,
): Promise<unknown> {
  if ("origin" in sent) return (await import("./version-jobs.ts")).doVersionJob(sent, signal);
  const { scenario, type, job } = sent;
  const { createLocalJobs } = await import("../suite/suite-jobs.ts");
  return createLocalJobs(scenarios[scenario] as LoadedScenario, signal, explainStorm)(type, job, onProgress);
}

/** Runs a scenario once, for a comparison with another run. */
async function runTask({
  path,
  scenarioName,
  seed,
  checks,
  inside,
  file,
  writerOf,
  isJudged = false,
}: RunTask): Promise<never> {
  // Load the package first: only reads of the scenario are to be delayed, not those of modules.
  await import("../index.ts");
  actAsAnotherMachine(inside);
  const loaded = findByName(await loadFile(path, checks), scenarioName);
  if (loaded === undefined) throw new Error(`${path} contains no scenario "${scenarioName}".`);
  const writer = new WriterOf(writerOf ?? -1);
  const { result, trace } = await examine({
    scenario: (await resolveTimingSeed(loaded, seed)).loaded,
    seed,
    keepTrace: true,
    ...(isJudged ? {} : { createOtherRuns: undefined }),
    ...(writerOf === undefined ? {} : { listeners: [writer] }),
    ...(inside.drain === undefined ? {} : { drain: inside.drain }),
  });
  if (trace !== undefined) writeFileSync(file, encodeTrace(trace));
  const answer: RunAnswer = {
    digest: result.digest,
    outcome: isJudged ? result.outcome : undefined,
    frames: writer.frames,
  };
  writeFileSync(3, JSON.stringify(answer));
  // Open servers and intervals of the program must not keep the process alive.
  process.exit(0);
}
