// The first part of `run-tests.ts`: it plans the suites among the tests, and runs their chosen rows together.
import { findAcceptedPath } from "../lab/scenario/accepted-path.ts";
import { readAccepted } from "./accepted-file.ts";
import { checkPattern } from "./check-pattern.ts";
import { chooseTests, NO_TESTS, type ChosenTests, type TestChoice } from "./choose-tests.ts";
import { runRows, type RowRun } from "./run-rows.ts";
import { parseShard, type Split } from "./shard.ts";
import { SuiteRun, type SuiteOptions } from "./suite-run.ts";
import { labelRow } from "./suite.ts";
import { describeRow } from "./suite-table.ts";
import type { PlannedTest, ReadyTest, SuiteTest } from "./tests.ts";
import type { SuiteIncident } from "../report/suite/suite-model.ts";

/** The workers and the output that a command gives to its suites. Its methods are called in this order. */
export interface SuiteSession {
  readonly workers: number;
  /** Its reason is the exit code of the signal. */
  readonly signal: AbortSignal;
  optionsOf(test: SuiteTest): SuiteOptions;
  onChosen(suites: readonly SuiteRun[]): void;
  /** The names of its rows that failed in the last command. */
  listFailedLast(suite: SuiteRun): readonly string[];
  /** A row has news: its first timing has ended, or its state has changed. */
  onRowNews(suite: SuiteRun, name: string, row: SuiteIncident): void;
  /** Runs the rows that an upgrade has left undecided on the base, if the command has one. */
  measureBase(suites: readonly SuiteRun[]): Promise<void>;
  /** If the command has a base: runs failed storms there, and looks for the changed lines behind the rows that have got worse. */
  blame(suites: readonly SuiteRun[]): Promise<void>;
  /** Ends the workers. */
  close(): Promise<void>;
  /** Writes the files of a suite. @returns what is still to be run or reported for it. */
  conclude(test: SuiteTest, suite: SuiteRun, signalExitCode: number): Promise<ReadyTest[]>;
}

export type OpenSession = (tests: readonly SuiteTest[]) => Promise<SuiteSession>;

export interface PreparedTests {
  /** The chosen tests, in their order. */
  readonly ready: readonly ReadyTest[];
  readonly split: Split;
  /** 0 without a signal. */
  readonly signalExitCode: number;
}

export async function runSuites(
  planned: readonly PlannedTest[],
  openSession: OpenSession,
  options: TestChoice & { readonly bail?: number },
): Promise<PreparedTests> {
  const suiteTests = planned.filter((test) => test.kind === "suite");
  // Bad input is refused before any run.
  parseShard(options.shard);
  for (const { loaded } of suiteTests) readAccepted(findAcceptedPath(loaded));
  checkPattern(planned, options.grep);
  const session = await openSession(suiteTests);
  let suites: ReadonlyMap<PlannedTest, SuiteRun>;
  let chosen: ChosenTests;
  let signalExitCode = 0;
  try {
    suites = await planSuites(suiteTests, session);
    chosen = session.signal.aborted ? NO_TESTS : chooseTests(planned, suites, options);
    session.onChosen([...suites.values()]);
    await playRows([...suites.values()], session, options.bail ?? 0);
    if (!session.signal.aborted) await session.measureBase([...suites.values()]);
    await Promise.all([...suites.values()].map((suite) => suite.explainAll()));
    const needsBase = [...suites.values()].some(
      (suite) => suite.listWorseRows().length > 0 || suite.findFailedStorms() !== undefined,
    );
    if (session.signal.aborted) signalExitCode = Number(session.signal.reason);
    // The verdict is certain by now, so a signal ends only this search.
    else if (needsBase) await session.blame([...suites.values()]);
  } finally {
    await session.close();
  }
  const ready: ReadyTest[] = [];
  for (const test of chosen.tests) {
    const suite = suites.get(test);
    if (test.kind !== "suite") ready.push(test);
    else if (suite === undefined) ready.push({ ...test, kind: "single", rows: undefined });
    else ready.push(...(await session.conclude(test, suite, signalExitCode)));
  }
  return { ready, split: chosen.split, signalExitCode };
}

async function planSuites(tests: readonly SuiteTest[], session: SuiteSession): Promise<Map<PlannedTest, SuiteRun>> {
  const entries = tests.map(async (test) => {
    const options = session.optionsOf(test);
    const hasIncidents = test.loaded.input.incidents !== undefined;
    const plan = await options.doJob("plan", { hasIncidents, endsAtFailure: true });
    if (plan === undefined) return [];
    const suite = new SuiteRun(test.loaded, plan, options);
    // `--update` passes over a scenario that has no faults to measure.
    return suite.all.length === 0 && plan.faultless === undefined ? [] : [[test, suite] as const];
  });
  return new Map((await Promise.all(entries)).flat());
}

function playRows(suites: readonly SuiteRun[], session: SuiteSession, bail: number): Promise<void> {
  const owners = new Map(suites.flatMap((suite) => suite.chosen.map((run) => [run, suite] as const)));
  const states = new Map<RowRun, SuiteIncident["state"]>();
  const failed = new Set<RowRun>();
  const onTiming = (run: RowRun): boolean => {
    // A narrow result is no news until it is confirmed.
    if (run.needed > run.planned.timings && !run.isDone) return true;
    const suite = owners.get(run) as SuiteRun;
    const row = describeRow(run.judge(), { scenario: suite.loaded.scenario.name, path: "", flags: {} });
    if (row.state === "failed") failed.add(run);
    if (states.get(run) !== row.state) session.onRowNews(suite, labelRow(run.planned), row);
    states.set(run, row.state);
    return bail === 0 || failed.size < bail;
  };
  const explain = (run: RowRun): Promise<void> => (owners.get(run) as SuiteRun).explainFailure(run);
  const failedLast = new Set(
    suites.flatMap((suite) => {
      const names = session.listFailedLast(suite);
      return suite.chosen.filter(({ planned }) => names.includes(planned.name));
    }),
  );
  return runRows([...owners.keys()], { workers: session.workers, failedLast, onTiming, explain });
}
