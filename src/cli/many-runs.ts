import { createHash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import type { Executor } from "../search/sweep/executor.ts";
import { countRuns, RunIndex } from "../search/sweep/plan.ts";
import type { SweepResult } from "../search/sweep/result.ts";
import { sweep, SweepCutError, type SweepOptions, type SweepWork } from "../search/sweep/sweep.ts";
import { WorkerPool } from "../search/sweep/worker-pool.ts";
import { decideSweep } from "../search/sweep/verdict.ts";
import type { LoadedScenario } from "../lab/scenario/model.ts";
import { ScenarioError } from "../lab/scenario/problems.ts";
import { pathsOf, settingsFor, type VerbSettings } from "./config/settings.ts";
import type { FlagsOf, SWEEP, EXPLORE } from "./flags.ts";
import { onSignals } from "./ending.ts";
import { openFleetFor } from "./fleet.ts";
import { withoutKeptCases } from "./kept-cases.ts";
import { lastFailedSweep, type ChosenRuns } from "./last-failed.ts";
import { OUTPUT, stderr } from "../output/console/output.ts";
import { findWorkerOptions } from "./survey-worker.ts";
import type { Worker } from "../search/sweep/worker.ts";
import { Progress } from "../output/console/progress.ts";
import {
  prepareFiles,
  reporterChoice,
  reportingProblems,
  SWEEP_REPORTERS,
  withJson,
  type ReporterChoice,
} from "../output/names.ts";
import { reportSweep } from "../output/sweep-reporters.ts";
import { makeFolder, makeReportsFolder, writing } from "../output/reports-folder.ts";
import { loadScenarios, withVariants } from "./scenario-files.ts";
import { withStrict } from "../runner/files/load-file.ts";
import { explainFailures } from "./sweep-stories.ts";
import { journalIn, writeSweep } from "./sweep-files.ts";
import type { Findings, FindingsOptions, Found } from "../output/console/explore-findings.ts";
import { fileKind } from "../lab/scenario/load-kinds.ts";
import { runFile } from "../lab/scenario/run-files.ts";
import { filesBehind } from "../runner/files/files-behind.ts";
import { join } from "../text/paths.ts";
import { hashSource } from "../data/source-hash.ts";
import type { IncidentEvent } from "../search/sweep/run-batch.ts";
import { describeIncidentEvent, listBusyLoads, withPlayedRows } from "../output/console/explore-incidents.ts";
import { listMetricUnits } from "../results/metrics.ts";
import { parseMetrics } from "../output/console/metric-lines.ts";
import { listingSimulations } from "../output/console/simulation-lines.ts";
import { parseTimingSeed } from "../suite/incidents/timings.ts";
import { isTableSeed } from "./timing-seed.ts";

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
  /** The files of a command that names none. Default: the scenarios of the settings. */
  readonly findDefaultPaths?: (settings: VerbSettings) => Promise<readonly string[] | undefined>;
  /** Real time after which no more runs start, ms. */
  readonly limitMs?: number | undefined;
  readonly findWarmWorker?: (() => Worker | undefined) | undefined;
  readonly readKnown?: (
    scenarios: readonly LoadedScenario[],
    all: readonly LoadedScenario[],
  ) => Promise<SweepOptions["accepted"]>;
  /** Creates the shrinker of a search's failures. */
  readonly createFindings?: ((options: Omit<FindingsOptions, "limitMs">) => Findings) | undefined;
}

/** Loads scenarios, runs them at many seeds, and writes and prints the result. @returns the exit code. */
export function runMany(verb: "sweep" | "explore", flags: Flags, steps: Steps): Promise<number> {
  const choice = reporterChoice(withJson(flags.reporter, flags.json), flags["output-file"], SWEEP_REPORTERS);
  return listingSimulations(choice, () => runAndReport(verb, flags, { ...steps, choice }));
}

async function runAndReport(
  verb: "sweep" | "explore",
  flags: Flags,
  { choice, ...steps }: Steps & { readonly choice: ReporterChoice },
): Promise<number> {
  // Its reporter is its own: a config file names those of `run`.
  const settings = await settingsFor({ ...flags, reporter: undefined, "output-file": undefined });
  const { shard, resume, "last-failed": isRepeat, "require-coverage": isCoverageRequired } = flags;
  const defaults = flags.paths.length > 0 ? undefined : await steps.findDefaultPaths?.(settings);
  if (verb === "explore" && flags.paths.length === 0 && defaults === undefined && !isRepeat)
    (await import("../adopt/adopt.ts")).refuseStoppedRecording();
  const paths = pathsOf(flags.paths, defaults === undefined ? settings : { scenarios: defaults }, isRepeat);
  checkCoverageFlags(flags);
  const { checks, report, reports, bare: isBare } = settings;
  const last = isRepeat ? await lastFailedSweep(reports, paths, settings) : undefined;
  if (isRepeat && last === undefined) {
    stderr.write("Nothing to run: everything passed last time.\n");
    return 0;
  }
  const all = last?.scenarios ?? (await reportingProblems(choice, () => loadScenarios(paths, checks)));
  const written = last?.scenarios ?? withoutKeptCases(all, flags.paths);
  const { variant, metrics: shown } = flags as Partial<FlagsOf<typeof SWEEP>>;
  const scenarios = verb === "sweep" ? withVariants(written, variant) : written;
  const known = scenarios.flatMap(({ scenario }) => [...listMetricUnits(scenario.catalog.names.metrics).keys()]);
  const metrics = parseMetrics(shown, known);
  await prepareFiles(choice);
  const startedAt = new Date().toISOString();
  const chosen = await steps.choose(scenarios, settings, last);
  if (typeof chosen === "number") return chosen;
  refuseTableSeeds(flags.seeds ?? "", chosen);
  const { limitMs, createFindings, findWarmWorker } = steps;
  const runs = { ...chosen, scenarios: chosen.scenarios.map((loaded) => withStrict(loaded, settings.strict)) };
  const accepted = await steps.readKnown?.(runs.scenarios, all);
  const directory = join(reports, folderName(verb, variant === undefined ? written : scenarios, { shard, isRepeat }));
  const {
    result,
    timing,
    found,
    cutBy = 0,
  } = await runSweep(runs, {
    ...settings,
    accepted,
    shard,
    resume,
    directory,
    limitMs,
    createFindings,
    findWarmWorker,
  });
  const circumstances = { isCoverageRequired, isTimed: limitMs !== undefined, isRepeat, cutBy };
  const { exitCode } = decideSweep(result, circumstances);
  const ended = { result, timing, exitCode, startedAt, isBare, metrics, ...circumstances, ...found };
  const files = {
    directory,
    reports,
    scenarios: scenarios.map((loaded) => withStrict(loaded, settings.strict)),
    isBare,
    isCut: cutBy !== 0,
    isBailing: settings.bail > 0,
  };
  const stories = !report && files.isBailing && !files.isCut ? await explainFailures(ended, files) : {};
  await reportSweep(report ? await writeSweep(ended, files) : { ...ended, ...stories }, {
    choice,
    streams: OUTPUT,
    env: process.env,
  });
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

/** Such a seed would give a run without the faults of its row, which may pass. A search plays the whole seed of an incident. */
function refuseTableSeeds(seeds: string, { scenarios, plans }: ChosenRuns): void {
  const isPlayed = (seed: string): boolean => plans === "search" && parseTimingSeed(seed) !== undefined;
  const seed = seeds.split(/\s*,\s*/).find((one) => isTableSeed(one) && !isPlayed(one));
  // A finding has the faults of its row written out.
  if (seed === undefined || scenarios.every(({ input }) => input.found !== undefined)) return;
  throw new ScenarioError({
    code: "SEED",
    file: "--seeds",
    message: `This seed stands for one run of a table. Repeat that run with faultline run --seed ${seed}.`,
    expected: "seeds such as 1..100",
    got: JSON.stringify(seed),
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

interface SweepSettings
  extends VerbSettings, Pick<Steps, "limitMs" | "createFindings" | "findWarmWorker">, Pick<SweepOptions, "accepted"> {
  readonly shard: string | undefined;
  readonly resume: boolean;
  readonly directory: string;
}

interface EndedSweep {
  readonly found?: Found | undefined;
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
  const signal =
    limitMs === undefined
      ? interruption.signal
      : AbortSignal.any([AbortSignal.timeout(Math.ceil(limitMs)), interruption.signal]);
  const journal = report ? journalIn(directory) : undefined;
  let pool: WorkerPool | undefined;
  let findings: Findings | undefined;
  const played: IncidentEvent[] = [];
  interruption.signal.addEventListener("abort", () => pool?.interrupt());
  const executor = async (work: SweepWork): Promise<Executor> => {
    const { plan, isBailing } = work;
    if (report) await makeReportsFolder(settings.reports);
    if (report) await makeFolder(directory);
    const { workers = availableParallelism() } = settings;
    const search = plan.plans === "search" ? { sites: countSites(plan), workers, limitMs } : undefined;
    progress.expect(countRuns(work.open), search);
    const index = new RunIndex(plan);
    const nameScenario = (place: number): string => plan.scenarios[index.resolveScenario(place)]?.name ?? "";
    if (search === undefined)
      progress.announceFailures((place) => ({ scenario: nameScenario(place), seed: index.seedOf(place) }));
    for (const notice of listBusyLoads(work)) progress.say(notice);
    const first = settings.findWarmWorker?.();
    const onLost = (text: string): void => progress.say(text);
    const onIncident = (event: IncidentEvent): void => {
      played.push(event);
      progress.say(describeIncidentEvent(plan, event));
    };
    const own = (pool = new WorkerPool({
      plan,
      isBailing,
      workers,
      ...findWorkerOptions(scenarios),
      first,
      onLost,
      onIncident,
    }));
    const output = report ? { folder: directory, isBare: settings.bare } : undefined;
    findings = settings.createFindings?.({ plan, scenarios, pool, progress, output });
    if (queue !== undefined) return openFleetFor({ ...work, queue, report, directory, progress });
    // Its workers still shrink after the last run.
    const { width, batchMax } = own;
    return { width, batchMax, run: own.run.bind(own), stop: () => own.stop(), close: () => Promise.resolve() };
  };
  const onRun: Progress["run"] = (run) => {
    progress.run(run);
    findings?.onRun(run);
  };
  try {
    const result = await writing(journal ?? directory, () =>
      sweep(scenarios, {
        ...chosen,
        accepted: settings.accepted,
        code: scenarios.map(hashScenarioCode),
        shard,
        bail,
        resume,
        journal,
        executor,
        signal,
        onRun,
      }),
    );
    const found = await findings?.finish(result);
    return {
      result: withPlayedRows(result, played),
      found,
      timing: progress.end(),
      ...(isInterrupted() && { cutBy: Number(interruption.signal.reason) }),
    };
  } catch (error) {
    pool?.interrupt();
    if (!(error instanceof SweepCutError)) throw error;
    progress.say(`${error.code}: ${error.message} Completed runs are saved.`);
    return { result: error.result, found: await findings?.finish(error.result), timing: progress.end(), cutBy: 70 };
  } finally {
    progress.end();
    await pool?.close();
    interruption.release();
  }
}

/** A hash of the project's modules that a scenario imports or uses. Its runs report the files that its nodes load. */
function hashScenarioCode({ source, input }: LoadedScenario): string | undefined {
  const own = source !== undefined && fileKind(source.path) === "code" ? [source.path] : [];
  const used = (input.use ?? []).map((path) => runFile(path) ?? path);
  const modules = filesBehind([...own, ...used]).filter((file) => fileKind(file) === "code" && existsSync(file));
  if (modules.length === 0) return undefined;
  const hashes = modules.map((file) => hashSource(readFileSync(file)));
  return createHash("sha256").update(hashes.sort().join()).digest("hex");
}

function countSites({ scenarios }: SweepWork["plan"]): number {
  return scenarios.flatMap(({ aims = [] }) => aims).reduce((sum, { sites }) => sum + sites.length, 0);
}
