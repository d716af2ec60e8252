// The part of `faultline run` for scenarios with incidents or accepted results. Their rows run first, on all cores.
import { availableParallelism } from "node:os";
import "../lab/catalog/all-packs.ts";
import { adviseOnListing } from "../lab/run/listed-rules.ts";
import { findAcceptedPath } from "../lab/scenario/accepted-path.ts";
import { SURVEY_SEED } from "../runner/survey/survey.ts";
import { readAccepted } from "../suite/accepted-file.ts";
import { runRows, type RowRun } from "../suite/run-rows.ts";
import { SuiteRun } from "../suite/suite-run.ts";
import { describeRow } from "../suite/suite-table.ts";
import { nameTest } from "../suite/suite.ts";
import { parseShard } from "../search/sweep/plan.ts";
import { formatCount } from "../trace/words.ts";
import { chooseTests, type TestChoice } from "./choose-tests.ts";
import type { VerbSettings } from "./config/settings.ts";
import { onSignals } from "./ending.ts";
import { formatRowNews } from "../reporters/console/incident-lines.ts";
import type { PlannedRun } from "./last-failed.ts";
import { stderr } from "../reporters/console/output.ts";
import { StatusLine } from "../reporters/console/progress.ts";
import { writing } from "../reporters/reports-folder.ts";
import { reportSuite } from "./suite-files.ts";
import { openSuiteWorkers, type SuiteWorkers } from "./suite-workers.ts";
import { describeBusyLoad } from "../suite/conditions.ts";

export interface SuiteSettings extends VerbSettings, TestChoice {
  readonly isUpdate: boolean;
}

interface Session extends SuiteSettings {
  readonly workers: number;
  readonly line: StatusLine;
}

/** @returns the chosen scenarios, each suite with its result, and those that do not pass first; and the exit code of a signal. */
export async function runSuites(
  planned: readonly PlannedRun[],
  settings: SuiteSettings,
): Promise<{ readonly runs: PlannedRun[]; readonly cutBy: number }> {
  const own = planned.filter(({ rows }) => rows !== undefined);
  // Bad input is refused before any run.
  parseShard(settings.shard);
  for (const { loaded } of own) readAccepted(findAcceptedPath(loaded));
  const line = new StatusLine();
  const session = { ...settings, line, workers: settings.workers ?? availableParallelism() };
  const interruption = onSignals();
  const { signal } = interruption;
  const workers = openSuiteWorkers(
    own.map(({ loaded }) => loaded),
    { workers: session.workers, signal, onLost: (text) => line.say(text) },
  );
  const startedAt = Date.now();
  let suites = new Map<PlannedRun, SuiteRun>();
  let chosen: PlannedRun[];
  const endHeartbeat = line.keepAlive(
    () => `${describeProgress([...suites.values()])}  ${Math.round((Date.now() - startedAt) / 1_000)} s`,
  );
  try {
    suites = await planSuites(own, workers, session);
    chosen = signal.aborted ? [] : chooseTests(planned, suites, settings);
    for (const { loaded, hasAccepted, plan } of suites.values())
      if (!hasAccepted && plan.survey?.service !== undefined)
        for (const notice of describeBusyLoad(loaded.scenario)) line.say(notice);
    await playRows([...suites.values()], session);
  } finally {
    endHeartbeat();
    await workers.close();
    interruption.release();
  }
  const ending = { ...settings, cutBy: signal.aborted ? Number(signal.reason) : 0, wallMs: Date.now() - startedAt };
  const runs: PlannedRun[] = [];
  for (const run of chosen) runs.push(...(await finish(run, suites.get(run), ending)));
  const hasFailed = ({ ended }: PlannedRun): number => Number((ended?.result.exitCode ?? 0) !== 0);
  return { runs: runs.sort((a, b) => hasFailed(b) - hasFailed(a)), cutBy: ending.cutBy };
}

async function planSuites(
  planned: readonly PlannedRun[],
  { jobsOf }: SuiteWorkers,
  { report, reports, bare, isUpdate }: Session,
): Promise<Map<PlannedRun, SuiteRun>> {
  const entries = planned.map(async (run) => {
    const doJob = jobsOf(run.loaded);
    const plan = await doJob("plan", { hasIncidents: run.loaded.input.incidents !== undefined });
    const output = report ? { reports, name: run.folder, isBare: bare } : undefined;
    const suite = plan && new SuiteRun(run.loaded, plan, { doJob, output, isUpdate });
    // `--update` passes over a scenario that has no faults to measure.
    return suite === undefined || (suite.all.length === 0 && plan?.faultless === undefined)
      ? []
      : [[run, suite] as const];
  });
  return new Map((await Promise.all(entries)).flat());
}

function describeProgress(suites: readonly SuiteRun[]): string {
  const rows = suites.flatMap(({ chosen }) => chosen);
  const sum = (count: (row: RowRun) => number): string =>
    formatCount(rows.reduce((total, row) => total + count(row), 0));
  if (rows.length === 0) return "running without faults";
  return `${sum(({ outcomes }) => outcomes.length)}/${sum(({ planned }) => planned.timings)} timings  ${sum(({ isDone }) => Number(isDone))}/${rows.length} rows`;
}

/** Prints a row after its first timing, and when its verdict changes. Beside accepted results, only one that does not pass is news. */
function playRows(suites: readonly SuiteRun[], { workers, line, bail }: Session): Promise<void> {
  const owners = new Map(suites.flatMap((suite) => suite.chosen.map((row) => [row, suite] as const)));
  const shown = new Map<RowRun, string>();
  const failed = new Set<RowRun>();
  const onTiming = (run: RowRun): boolean => {
    const { loaded, hasAccepted } = owners.get(run) as SuiteRun;
    const { name: scenario } = loaded.scenario;
    const result = run.judge();
    const row = describeRow(result, { scenario, path: "", flags: {} });
    if (row.state === "failed") failed.add(run);
    if (shown.get(run) !== row.state && (!hasAccepted || row.state === "failed"))
      line.say(formatRowNews(nameTest(scenario, result.name), row));
    shown.set(run, row.state);
    return bail === 0 || failed.size < bail;
  };
  return runRows([...owners.keys()], { workers, onTiming });
}

async function finish(
  run: PlannedRun,
  suite: SuiteRun | undefined,
  ending: Parameters<typeof reportSuite>[2],
): Promise<PlannedRun[]> {
  const { isUpdate, cutBy } = ending;
  const { name } = run.loaded.scenario;
  if (suite === undefined) return [{ ...run, rows: undefined }];
  if (suite.isBroken) {
    stderr.write(
      `${name} does not pass without faults, so no incident was run${isUpdate ? " and nothing was accepted" : ""}.\n`,
    );
    const advice = suite.plan.faultless && adviseOnListing(run.loaded, suite.plan.faultless);
    if (advice !== undefined) stderr.write(`${advice}\n`);
    return [{ ...run, loaded: suite.faultless, seed: SURVEY_SEED }];
  }
  if (isUpdate && cutBy === 0) await writing(findAcceptedPath(run.loaded) ?? name, () => suite.update());
  return reportSuite(run, suite, ending);
}
