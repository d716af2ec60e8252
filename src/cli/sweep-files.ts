import { rm } from "node:fs/promises";
import { examine } from "../examine/examine.ts";
import { isWhole, scenarioAt, sweepJson, type SweepResult } from "../search/sweep/result.ts";
import { createRerun } from "../runner/failures/trial.ts";
import { takesSeed } from "../search/strategies/pairs/pair-seeds.ts";
import { findStrategy } from "../search/sweep/run-batch.ts";
import { writeWhole } from "../report/write-whole.ts";
import { placeOfRun, writeRun } from "../report/write-run.ts";
import type { LoadedScenario } from "../lab/scenario/model.ts";
import { fleetFile } from "./fleet.ts";
import { writeLastSweep } from "./last-failed.ts";
import { sweepHtml } from "../output/sweep-reporters.ts";
import { folderNames, writing } from "../output/reports-folder.ts";
import type { ReportedSweep, WarnedRun } from "../output/console/sweep-report.ts";
import { join } from "../text/paths.ts";
import { commandLine, shellWord } from "../results/replay-line.ts";
import type { FinishedRun } from "../lab/run/run-once.ts";
import { RunIndex, type SweepPlan } from "../search/sweep/plan.ts";
import { StatusLine } from "../output/console/progress.ts";
import { formatCsv } from "../output/csv.ts";
import { explainFailures } from "./sweep-stories.ts";

const WARNED_RUNS_MAX = 3;

/** Holds what was done of a sweep, until the sweep is whole. */
export function journalIn(directory: string): string {
  return join(directory, "journal.jsonl");
}

interface SweepFiles {
  /** The sweep's own. */
  readonly directory: string;
  readonly reports: string;
  /** In the plan's order. */
  readonly scenarios: readonly LoadedScenario[];
  /** True if the sweep can be resumed. Its journal stays, and its failures are not written yet. */
  readonly isCut: boolean;
  readonly isBare: boolean;
  readonly isBailing?: boolean;
}

/** Writes the files of a sweep. @returns its report data, with the paths of those files. */
export async function writeSweep(told: ReportedSweep, files: SweepFiles): Promise<ReportedSweep> {
  const { result } = told;
  const { directory, reports, isCut } = files;
  const writtenTo = join(directory, "sweep.json");
  await writing(writtenTo, () => writeWhole(writtenTo, sweepJson(result)));
  const table = join(directory, "matrix.csv");
  if (result.plan.scenarios.some(({ variant }) => variant !== undefined))
    await writing(table, () => writeWhole(table, formatCsv(result)));
  const line = new StatusLine();
  let explained: Pick<ReportedSweep, "reruns" | "stories"> = { reruns: [] };
  if (!isCut) {
    if (isWhole(result)) {
      await rm(journalIn(directory), { force: true });
      await rm(fleetFile(directory), { force: true });
    }
    const write = (run: FinishedRun, scenario: number): Promise<string> =>
      writeSweptRun(run, { ...files, scenario, plans: result.plan.plans });
    explained = await explainFailures(told, { ...files, output: { directory, write } });
    const { plans } = result.plan;
    const failed = result.failures.map((failure) => {
      const { path = "", name = "", checks, strict } = result.plan.scenarios[scenarioAt(result, failure)] ?? {};
      return { path, scenario: name, seed: failure.seed, checks, strict };
    });
    await writing(reports, () => writeLastSweep(reports, { plans, failed }));
  }
  const page = join(directory, "index.html");
  const warnedRuns = isCut ? [] : await writeWarnedRuns(result, files, line);
  line.clear();
  const whole = { ...told, ...explained, warnedRuns, writtenTo, page };
  await writing(page, () => writeWhole(page, sweepHtml(whole, directory)));
  return whole;
}

/**
 * `run` cannot repeat a run whose faults were generated. So where warnings weaken a pass, the first run of each kind is written.
 * So is the only run of a sweep.
 */
async function writeWarnedRuns(result: SweepResult, files: SweepFiles, line: StatusLine): Promise<WarnedRun[]> {
  const { plan, tallies, failures } = result;
  const { scenarios } = files;
  if (plan.plans === "scenario" || failures.length > 0) return [];
  const noted = tallies.flatMap(({ warnings = {} }) => Object.values(warnings)).sort((a, b) => a.place - b.place);
  const seeds = new Map(noted.map(({ place, seed }) => [place, seed]));
  const warnedRuns: WarnedRun[] = [];
  if (result.total === 1 && result.spans.length > 0) seeds.set(0, new RunIndex(plan).seedOf(0));
  for (const [place, seed] of [...seeds].slice(0, WARNED_RUNS_MAX)) {
    const scenario = scenarioAt(result, { place });
    const { list } = plan.scenarios[scenario] ?? {};
    // The seed of some pairs stands for many runs.
    if (list !== undefined && takesSeed(list, seed)) continue;
    line.update(() => `writing the report of seed ${seed}`);
    const written = (await (await findStrategy({ plan, scenarios }, scenario)).run({ seed })).written();
    const run = await examine({ run: await createRerun(seed, undefined, { isForPage: true })(written) }, "explanation");
    warnedRuns.push({ place, seed, folder: await writeSweptRun(run, { ...files, scenario, plans: plan.plans }) });
  }
  return warnedRuns;
}

interface SweptRunOptions extends SweepFiles, Pick<SweepPlan, "plans"> {
  /** Its index in the plan. */
  readonly scenario: number;
}

/**
 * Faults that the sweep generated are in no scenario file, so the report of such a run replays its own folder.
 *
 * @returns that folder.
 */
async function writeSweptRun(
  { result, trace }: FinishedRun,
  { directory, scenarios, scenario, plans, isBare }: SweptRunOptions,
): Promise<string> {
  const name = folderNames(scenarios)[scenario];
  const folder = placeOfRun(directory, result, trace !== undefined, name).directory;
  const replay = plans !== "scenario" && { testCommand: commandLine(`replay ${shellWord(folder)}`) };
  await writing(directory, () => writeRun(directory, { ...result, ...replay }, trace, { name, isBare }));
  return folder;
}
