// What `faultline run` gives to its suites while their rows run: workers, a status line, and the handling of signals.
import { accessSync, constants, existsSync } from "node:fs";
import { dirname } from "node:path";
import { ScenarioError } from "../lab/scenario/problems.ts";
import { findAcceptedPath } from "../lab/scenario/accepted-path.ts";
import { isOnBase } from "../suite/blame/repository.ts";
import { availableParallelism } from "node:os";
import "../catalog/all-packs.ts";
import { formatRowNews } from "../output/console/incident-lines.ts";
import { StatusLine } from "../output/console/progress.ts";
import { describeBusyLoad } from "../suite/conditions.ts";
import { weighRow } from "../suite/row-weight.ts";
import type { RowRun } from "../suite/run-rows.ts";
import type { SuiteSession } from "../suite/run-suites.ts";
import { nameTest } from "../suite/suite.ts";
import type { SuiteTest } from "../suite/tests.ts";
import { formatCount } from "../text/words.ts";
import { onSignals } from "./ending.ts";
import { listLastFailedRows } from "./last-failed.ts";
import { adviseOnSetUp, adviseOnSnapshot } from "./snapshot-advice.ts";
import { adviseOnShards, describeEstimate, estimateTimeLeft, formatWait, type Table } from "./suite-estimate.ts";
import { concludeSuite, type SuiteSettings } from "./suite-files.ts";
import { openSuiteWorkers } from "./suite-workers.ts";
import type { Simulation } from "../lab/run/simulations.ts";
import { describeSimulation } from "../output/console/simulation-lines.ts";
import type { DoJob } from "../suite/suite-jobs.ts";
import type { Coverage } from "../suite/coverage/coverage.ts";

export function openSuiteSession(tests: readonly SuiteTest[], settings: SuiteSettings): SuiteSession {
  const {
    report,
    reports,
    bare,
    isUpdate,
    requiresAccepted,
    requiresCoverage,
    isQuick,
    workers = availableParallelism(),
  } = settings;
  const line = new StatusLine();
  const isEveryRowWanted = line.isTerminal || settings.reporters.includes("verbose");
  const interruption = onSignals();
  const { signal } = interruption;
  const pool = openSuiteWorkers(
    tests.map(({ loaded }) => loaded),
    { workers, signal, onLost: (text) => line.say(text) },
  );
  const startedAtMs = Date.now();
  let wallMs = 0;
  let running: readonly RowRun[] = [];
  let table: Table = { rows: [], weights: [], workers, planMs: 0 };
  /** False if only a part of the rows or of their timings runs, whose time says nothing about the jobs of CI. */
  let isWholeTable = false;
  let estimate: string | undefined;
  let search: string | undefined;
  let planning: Simulation | undefined;
  const endHeartbeat = line.keepAlive(
    () =>
      `${search ?? (running.length === 0 ? describePlanning(planning) : describeProgress(running, workers))}  ${Math.round((Date.now() - startedAtMs) / 1_000)} s`,
    // The counts of the search change within one of its phases.
    () => search?.replace(/\d+/g, "") ?? namePhase(running),
  );
  /** The failures that a log has announced; `""` for its first row, if that passed. */
  const announced = new Set<string>();
  return {
    workers,
    signal,
    optionsOf({ loaded, folder }) {
      const { base } = settings;
      const output = report ? { reports, name: folder, isBare: bare } : undefined;
      const doJob: DoJob = async (type, job, onProgress = (simulation) => (planning = simulation)) => {
        const answer = await pool.jobsOf(loaded)(type, job, onProgress);
        settings.coverage?.add((answer as { readonly coverage?: Coverage } | undefined)?.coverage ?? []);
        return answer as never;
      };
      // A change that deletes the accepted results would otherwise be compared with nothing.
      const path = findAcceptedPath(loaded);
      if (isUpdate && path !== undefined) requireWritable(path);
      const isDeleted = base !== undefined && path !== undefined && !existsSync(path) && isOnBase(path, base.ref);
      return { doJob, output, isUpdate, requiresAccepted: requiresAccepted || isDeleted, requiresCoverage, isQuick };
    },
    onChosen(suites) {
      running = suites.flatMap(({ chosen }) => chosen);
      const weights = suites.flatMap((suite) => suite.chosen.map((run) => weighRow(run, suite)));
      table = { rows: running, weights, workers, planMs: Date.now() - startedAtMs };
      isWholeTable = !isQuick && suites.every(({ chosen, all }) => chosen.length === all.length);
      for (const { loaded, accepted, plan } of suites) {
        if (accepted !== undefined || plan.survey?.service === undefined) continue;
        const [advice] = [...adviseOnSetUp(loaded, plan.survey), ...adviseOnSnapshot(loaded, plan)];
        for (const notice of [describeBusyLoad(loaded.scenario), advice ?? []].flat()) line.say(notice);
      }
    },
    listFailedLast: ({ loaded }) => listLastFailedRows(reports, loaded),
    onRowNews({ loaded, accepted }, name, row) {
      // Beside accepted results, only a row that fails is worth a line.
      const isNews = accepted === undefined || row.state === "failed";
      // The table will have every row, so a log gets only the first one, and each new failure.
      const failure = row.state === "failed" ? `${loaded.scenario.name} ${row.reason ?? name}` : "";
      const isWanted = isEveryRowWanted || announced.size === 0 || (failure !== "" && !announced.has(failure));
      if (isNews && isWanted) {
        announced.add(failure);
        line.say(formatRowNews(nameTest(loaded.scenario.name, name), row));
      }
      if (estimate !== undefined) return;
      estimate = describeEstimate(table);
      if (estimate !== undefined) line.say(estimate);
    },
    async measureBase(suites) {
      const { base } = settings;
      if (base === undefined || suites.every((suite) => suite.listUncomparedRows().length === 0)) return;
      line.say(`Another version of Faultline accepted some results, so those rows also run on ${base.ref}.`);
      const { measureBase } = await import("./blame-session.ts");
      await measureBase(suites, { ...base, settings, interruption: signal, onProgress: (text) => (search = text) });
    },
    async blame(suites) {
      const { base } = settings;
      if (base === undefined) return;
      line.say(`Looking for the cause among the changes since ${base.ref}. Press Ctrl-C to skip that.`);
      const { blameSuites } = await import("./blame-session.ts");
      await blameSuites(suites, { ...base, settings, interruption: signal, onProgress: (text) => (search = text) });
    },
    async close() {
      endHeartbeat();
      const advice = isWholeTable ? adviseOnShards(table) : undefined;
      if (advice !== undefined) line.say(advice);
      await pool.close();
      interruption.release();
      wallMs = Date.now() - startedAtMs;
    },
    conclude(test, suite, signalExitCode) {
      const startedAt = new Date(startedAtMs).toISOString();
      return concludeSuite(test, suite, { ...settings, signalExitCode, startedAt, wallMs });
    },
  };
}

function namePhase(rows: readonly RowRun[]): string {
  if (rows.length === 0) return "planning";
  return rows.every(({ isDone }) => isDone) ? "explaining" : "running";
}

function describePlanning(simulation: Simulation | undefined): string {
  return `planning the rows${simulation === undefined ? "" : `: ${describeSimulation(simulation)}`}`;
}

function describeProgress(rows: readonly RowRun[], workers: number): string {
  const sum = (count: (row: RowRun) => number): string =>
    formatCount(rows.reduce((total, row) => total + count(row), 0));
  const current = describeJob(rows);
  if (rows.every(({ isDone }) => isDone)) return `explaining the results${current}`;
  // Nobody knows how long the proof of a cause takes.
  const leftMs = rows.some(isProving) ? undefined : estimateTimeLeft(rows, workers);
  const left = leftMs === undefined ? "" : `  (about ${formatWait(leftMs)} left)`;
  return `${sum(({ outcomes }) => outcomes.length)}/${sum(({ needed }) => needed)} timings  ${sum(({ isDone }) => Number(isDone))}/${rows.length} rows${left}${current}`;
}

function isProving({ progress }: RowRun): boolean {
  return progress?.purpose === "long run" || progress?.purpose === "control" || progress?.isContinued === true;
}

/** The simulation that a row is making. */
function describeJob(rows: readonly RowRun[]): string {
  const { planned, progress } = rows.find((row) => row.progress !== undefined) ?? {};
  if (planned === undefined || progress === undefined) return "";
  return `  ${planned.name}: ${describeSimulation(progress)}`;
}

/** A table can take minutes, so a file that cannot be written is refused before it. */
function requireWritable(path: string): void {
  try {
    accessSync(dirname(path), constants.W_OK);
  } catch (error) {
    const message = `The accepted results cannot be written to their folder (${(error as NodeJS.ErrnoException).code ?? "?"}).`;
    const problem = {
      code: "REPORTS",
      file: "--update",
      message,
      expected: "a folder that may be written",
      got: JSON.stringify(path),
    };
    throw new ScenarioError(problem, { cause: error });
  }
}
