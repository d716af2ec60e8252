import { availableParallelism } from "node:os";
import { join } from "node:path";
import type { Executor } from "../lab/search/sweep/executor.ts";
import { countRuns, RunIndex, splitIntoBatches } from "../lab/search/sweep/plan.ts";
import { exitCodeOfSweep, type SweepResult } from "../lab/search/sweep/result.ts";
import { sweep, SweepCutError, type SweepWork } from "../lab/search/sweep/sweep.ts";
import { WorkerPool } from "../lab/search/sweep/worker-pool.ts";
import { worstExitCode } from "../lab/run/outcome.ts";
import type { LoadedScenario } from "../lab/scenario/model.ts";
import { ScenarioError } from "../lab/scenario/problems.ts";
import { pathsOf, settingsFor, type VerbSettings } from "./config/settings.ts";
import type { FlagsOf, SWEEP, EXPLORE } from "./flags.ts";
import { onSignals } from "./ending.ts";
import { openFleetFor } from "./fleet.ts";
import { lastFailedSweep, type ChosenRuns } from "./last-failed.ts";
import { OUTPUT, stderr } from "./output.ts";
import { TASK_PROCESS } from "./package-files.ts";
import { Progress } from "./progress.ts";
import { prepareFiles, reporterChoice, SWEEP_REPORTERS, withJson } from "./reporters/names.ts";
import { reportSweep } from "./reporters/sweep-reporters.ts";
import { makeFolder, writing } from "./reports-folder.ts";
import { loadScenarios } from "./scenario-files.ts";
import { journalIn, writeSweep } from "./sweep-files.ts";
import type { writeFindings } from "./explore-findings.ts";

type Flags = FlagsOf<typeof SWEEP> | FlagsOf<typeof EXPLORE>;

/** The parts in which `sweep` and `explore` differ. */
interface Steps {
  /**
   * @param last  With `--last-failed`, the runs that failed last time.
   * @returns the runs to make, or the exit code of a refusal.
   */
  choose(
    scenarios: readonly LoadedScenario[],
    settings: VerbSettings,
    last: ChosenRuns | undefined,
  ): Promise<ChosenRuns | number>;
  /** Real time after which no more runs start, ms. */
  readonly limitMs?: number | undefined;
  readonly writeFindings?: typeof writeFindings;
}

/** Loads scenarios, runs them at many seeds, and writes and prints the result. @returns the exit code. */
export async function runMany(verb: "sweep" | "explore", flags: Flags, steps: Steps): Promise<number> {
  // Its reporter is its own: a config file names those of `run`.
  const settings = await settingsFor({ ...flags, reporter: undefined, "output-file": undefined });
  const { shard, resume, "last-failed": isRepeat, "require-coverage": isCoverageRequired } = flags;
  const paths = pathsOf(flags.paths, settings, isRepeat);
  const choice = reporterChoice(withJson(flags.reporter, flags.json), flags["output-file"], SWEEP_REPORTERS);
  checkCoverageFlags(flags);
  const { checks, report, reports, bare: isBare } = settings;
  const last = isRepeat ? await lastFailedSweep(reports, paths, checks) : undefined;
  if (isRepeat && last === undefined) {
    stderr.write("Nothing to run: everything passed last time.\n");
    return 0;
  }
  const scenarios = last?.scenarios ?? (await loadScenarios(paths, checks));
  await prepareFiles(choice);
  const startedAt = new Date().toISOString();
  const chosen = await steps.choose(scenarios, settings, last);
  if (typeof chosen === "number") return chosen;
  const { limitMs } = steps;
  const directory = join(reports, folderName(verb, scenarios, { shard, isRepeat }));
  const { result, timing, cutBy = 0 } = await runSweep(chosen, { ...settings, shard, resume, directory, limitMs });
  const exitCode = worstExitCode([exitCodeOfSweep(result, isCoverageRequired), cutBy]);
  const output = report ? { folder: directory, isBare } : undefined;
  const findings = steps.writeFindings && (cutBy === 0 ? await steps.writeFindings(result, scenarios, output) : []);
  const isTimed = limitMs !== undefined;
  const ended = { result, timing, exitCode, isCoverageRequired, startedAt, isTimed, ...(findings && { findings }) };
  const files = { directory, reports, scenarios, isBare, isCut: cutBy !== 0 };
  await reportSweep(report ? await writeSweep(ended, files) : ended, { choice, streams: OUTPUT, env: process.env });
  return exitCode;
}

function checkCoverageFlags({
  shard,
  "require-coverage": isCoverageRequired,
}: Pick<FlagsOf<typeof SWEEP>, "shard" | "require-coverage">): void {
  if (shard !== undefined && isCoverageRequired)
    throw new ScenarioError({
      code: "COVERAGE",
      file: "--require-coverage",
      message: "--require-coverage cannot be used with --shard, because a shard covers only a part of the sweep.",
      expected: "faultline merge --require-coverage after all shards have run",
      got: `--shard ${shard}`,
    });
}

/** `sweep-split-2-3`, `sweep-3-scenarios-shard-2-of-4`. */
function folderName(
  verb: string,
  scenarios: readonly LoadedScenario[],
  { shard, isRepeat }: { readonly shard: string | undefined; readonly isRepeat: boolean },
): string {
  const [only, another] = scenarios;
  const name =
    only === undefined || another !== undefined ? `${String(scenarios.length)}-scenarios` : only.scenario.name;
  const part = shard === undefined ? "" : `-shard-${shard.replace("/", "-of-")}`;
  return `${verb}-${name}${part}${isRepeat ? "-last-failed" : ""}`;
}

interface SweepSettings extends VerbSettings {
  readonly shard: string | undefined;
  readonly resume: boolean;
  readonly directory: string;
  /** Real time after which no more runs start, ms. */
  readonly limitMs?: number | undefined;
}

interface EndedSweep {
  readonly result: SweepResult;
  readonly timing: ReturnType<Progress["end"]>;
  /** The exit code of what ended it early: 130 or 143 for a signal, 70 for a worker that was lost. */
  readonly cutBy?: number;
}

async function runSweep({ scenarios, ...chosen }: ChosenRuns, settings: SweepSettings): Promise<EndedSweep> {
  const { report, directory, queue, shard, bail, resume, limitMs } = settings;
  const progress = new Progress();
  const interruption = onSignals();
  const isInterrupted = (): boolean => interruption.signal.aborted;
  const limit = limitMs === undefined ? [] : [AbortSignal.timeout(limitMs)];
  const signal = AbortSignal.any([interruption.signal, ...limit]);
  const journal = report ? journalIn(directory) : undefined;
  const executor = async (work: SweepWork): Promise<Executor> => {
    if (report) await makeFolder(directory);
    progress.expect(
      countRuns(work.open),
      work.plan.plans === "search" ? { sites: countSites(work.plan), limitMs } : undefined,
    );
    return queue === undefined
      ? localPool(work, progress, settings.workers)
      : openFleetFor({ ...work, queue, report, directory, progress });
  };
  const onRun: Progress["run"] = (run) => {
    progress.run(run);
  };
  try {
    const result = await writing(journal ?? directory, () =>
      sweep(scenarios, { ...chosen, shard, bail, resume, journal, executor, signal, onRun }),
    );
    return {
      result,
      timing: progress.end(),
      ...(isInterrupted() ? { cutBy: Number(interruption.signal.reason) } : {}),
    };
  } catch (error) {
    if (!(error instanceof SweepCutError)) throw error;
    progress.say(`${error.code}: ${error.message} Completed runs are saved.`);
    return { result: error.result, timing: progress.end(), cutBy: 70 };
  } finally {
    interruption.release();
  }
}

function countSites({ scenarios }: SweepWork["plan"]): number {
  return scenarios.flatMap(({ aims = [] }) => aims).reduce((sum, { sites }) => sum + sites.length, 0);
}

/** Processes of this machine. */
function localPool({ plan, open }: SweepWork, progress: Progress, workers = availableParallelism()): Executor {
  const units = [...splitIntoBatches(open, new RunIndex(plan).total)].length;
  return new WorkerPool({
    plan,
    workers: Math.max(1, Math.min(workers, units)),
    script: TASK_PROCESS,
    onLost: (text) => {
      progress.say(text);
    },
  });
}
