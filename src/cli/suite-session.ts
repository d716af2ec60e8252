// What `faultline run` gives to its suites while their rows run: workers, a status line, and the handling of signals.
import { availableParallelism } from "node:os";
import "../lab/catalog/all-packs.ts";
import { formatRowNews } from "../reporters/console/incident-lines.ts";
import { StatusLine } from "../reporters/console/progress.ts";
import { describeBusyLoad } from "../suite/conditions.ts";
import type { RowRun } from "../suite/run-rows.ts";
import type { SuiteSession } from "../suite/run-suites.ts";
import { nameTest } from "../suite/suite.ts";
import type { SuiteTest } from "../suite/tests.ts";
import { formatCount } from "../trace/words.ts";
import { onSignals } from "./ending.ts";
import { adviseOnSnapshot } from "./snapshot-advice.ts";
import { describeEstimate, estimateTimeLeft, formatWait } from "./suite-estimate.ts";
import { concludeSuite, type SuiteSettings } from "./suite-files.ts";
import { openSuiteWorkers } from "./suite-workers.ts";

export function openSuiteSession(tests: readonly SuiteTest[], settings: SuiteSettings): SuiteSession {
  const { report, reports, bare, isUpdate, requiresAccepted, isQuick, workers = availableParallelism() } = settings;
  const line = new StatusLine();
  const interruption = onSignals();
  const { signal } = interruption;
  const pool = openSuiteWorkers(
    tests.map(({ loaded }) => loaded),
    { workers, signal, onLost: (text) => line.say(text) },
  );
  const startedAtMs = Date.now();
  let wallMs = 0;
  let planMs = 0;
  let running: readonly RowRun[] = [];
  let estimate: string | undefined;
  let search: string | undefined;
  const endHeartbeat = line.keepAlive(
    () => `${search ?? describeProgress(running, workers)}  ${Math.round((Date.now() - startedAtMs) / 1_000)} s`,
  );
  return {
    workers,
    signal,
    optionsOf({ loaded, folder }) {
      const output = report ? { reports, name: folder, isBare: bare } : undefined;
      return { doJob: pool.jobsOf(loaded), output, isUpdate, requiresAccepted, isQuick };
    },
    onChosen(suites) {
      running = suites.flatMap(({ chosen }) => chosen);
      planMs = Date.now() - startedAtMs;
      for (const { loaded, hasAccepted, plan } of suites)
        if (!hasAccepted && plan.survey?.service !== undefined)
          for (const notice of [...describeBusyLoad(loaded.scenario), ...adviseOnSnapshot(loaded, plan)])
            line.say(notice);
    },
    onRowNews({ loaded, hasAccepted }, name, row) {
      // Beside accepted results, only a row that fails is worth a line.
      if (!hasAccepted || row.state === "failed") line.say(formatRowNews(nameTest(loaded.scenario.name, name), row));
      if (estimate !== undefined) return;
      estimate = describeEstimate(running, { workers, planMs });
      if (estimate !== undefined) line.say(estimate);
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

function describeProgress(rows: readonly RowRun[], workers: number): string {
  const sum = (count: (row: RowRun) => number): string =>
    formatCount(rows.reduce((total, row) => total + count(row), 0));
  if (rows.length === 0) return "running without faults";
  if (rows.every(({ isDone }) => isDone)) return "explaining the rows that failed";
  const leftMs = estimateTimeLeft(rows, workers);
  const left = leftMs === undefined ? "" : `  (about ${formatWait(leftMs)} left)`;
  return `${sum(({ outcomes }) => outcomes.length)}/${sum(({ needed }) => needed)} timings  ${sum(({ isDone }) => Number(isDone))}/${rows.length} rows${left}`;
}
