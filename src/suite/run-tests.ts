// The loop over fixed tests. It decides which tests run, in which order, and when to stop. The command runs and prints each.
//
// 1. `choose-tests.ts` applies `--grep` and `--shard`.
// 2. `run-suites.ts` runs the rows of all suites, on all workers.
// 3. The tests are finished one after another, first the suites that do not pass. `--bail` or a signal ends that early.
import { exitCodeOf, worstExitCode } from "../lab/run/outcome.ts";
import type { RunResult } from "../results/result.ts";
import { chooseTests, type TestChoice } from "./choose-tests.ts";
import type { OpenSession, PreparedTests } from "./run-suites.ts";
import type { Split } from "./shard.ts";
import { isUnfinished } from "./suite.ts";
import type { PlannedTest, ReadyTest, RowChoice } from "./tests.ts";

export interface TestOptions extends TestChoice {
  /** Stops after this many failed rows, and after this many failed scenarios; 0 for never. */
  readonly bail?: number;
}

/** What a command does with its tests. Its methods are called in this order. */
export interface TestCommand {
  /** Called only if a test is a suite. */
  readonly openSession?: OpenSession;
  /** @param count  The tests that are to be finished. */
  begin?(count: number): Promise<void>;
  /** Runs a single run or a case, and reports a test of any kind. */
  finish(test: ReadyTest): Promise<TestEnd>;
}

export interface TestEnd {
  readonly exitCode: number;
  /** The run that identifies the test: its scenario, its seed and its flags. */
  readonly run: RunResult;
  /** Path of its page, if one was written. */
  readonly html: string | undefined;
  /** True if a signal ended it. */
  readonly isCut?: boolean;
}

export interface FinishedTest extends TestEnd {
  /** Of a suite: the rows that `--last-failed` is to run. */
  readonly rows: RowChoice | undefined;
  /** Those of them that have failed, and were not merely left unfinished. */
  readonly failedRows: readonly string[];
}

export interface TestsEnd {
  readonly finished: readonly FinishedTest[];
  /** The number of tests that were to be finished. */
  readonly planned: number;
  readonly split: Split;
  readonly exitCode: number;
}

export async function runTests(
  planned: readonly PlannedTest[],
  command: TestCommand,
  options: TestOptions = {},
): Promise<TestsEnd> {
  const { ready, split, signalExitCode } = await prepareTests(planned, command, options);
  await command.begin?.(ready.length);
  // After a signal nothing more runs, but the suites still report the rows that they have.
  const remaining = signalExitCode === 0 ? ready : ready.filter(({ kind }) => kind === "suite");
  const finished: FinishedTest[] = [];
  let failedCount = 0;
  for (const test of remaining) {
    const end = await command.finish(test);
    finished.push({ ...end, rows: listRowsToRepeat(test), failedRows: listFailedRows(test) });
    if (end.isCut === true) break;
    if (end.exitCode !== 0 && ++failedCount === options.bail) break;
  }
  const worst = worstExitCode(finished.map((end) => end.exitCode));
  // A signal that has ended only the story of a failure changes no verdict.
  const isWhole = worst !== 0 && ready.every((test) => test.kind === "suite" && !test.result.rows.some(isUnfinished));
  const exitCode = signalExitCode === 0 || isWhole ? worst : signalExitCode;
  return { finished, planned: ready.length, split, exitCode };
}

async function prepareTests(
  planned: readonly PlannedTest[],
  { openSession }: TestCommand,
  options: TestOptions,
): Promise<PreparedTests> {
  if (openSession !== undefined && planned.some(({ kind }) => kind === "suite")) {
    const prepared = await (await import("./run-suites.ts")).runSuites(planned, openSession, options);
    const rank = (test: ReadyTest): number => (test.kind === "suite" && test.result.exitCode !== 0 ? 0 : 1);
    return { ...prepared, ready: prepared.ready.toSorted((a, b) => rank(a) - rank(b)) };
  }
  const { tests, split } = chooseTests(planned, new Map(), options);
  return { ready: tests.filter((test) => test.kind !== "suite"), split, signalExitCode: 0 };
}

function listFailedRows(test: ReadyTest): string[] {
  if (test.kind !== "suite") return [];
  return test.result.rows.flatMap(({ name, exitCode }) => (exitCode === exitCodeOf("violated") ? name : []));
}

function listRowsToRepeat(test: ReadyTest): RowChoice | undefined {
  if (test.kind !== "suite") return test.kind === "single" ? test.rows : undefined;
  const open = test.result.rows.filter((row) => row.exitCode !== 0 || isUnfinished(row));
  return open.length === 0 ? "all" : open.map(({ name }) => name);
}
