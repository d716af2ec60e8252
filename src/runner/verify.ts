import type { RunResult } from "../results/result.ts";
import { RECORD_WIDTH, Column } from "../trace/column.ts";
import type { Trace } from "../trace/trace.ts";
import { recordText } from "../trace/text-trace.ts";
import { runInChild } from "../lab/run/run-in-child.ts";

/** The first record in which two runs differ. */
export interface Divergence {
  /** Its number. */
  readonly record: number;
  /** The record of each run; `"(the run ended)"` where one is shorter. */
  readonly first: string;
  readonly second: string;
}

/** Compares two traces record by record; `undefined` when they are equal. */
export function firstDivergence(a: Trace, b: Trace): Divergence | undefined {
  const shared = Math.min(a.count, b.count);
  for (let id = 0; id < shared; id++) {
    if (!isSameRecord(a, b, id)) return { record: id, first: lineOf(a, id), second: lineOf(b, id) };
  }
  if (a.count === b.count) return undefined;
  return { record: shared, first: lineOf(a, shared), second: lineOf(b, shared) };
}

const TEXT_COLUMNS: ReadonlySet<number> = new Set([
  Column.node,
  Column.subject,
  Column.name,
  Column.reason,
  Column.fault,
]);

function isSameRecord(a: Trace, b: Trace, id: number): boolean {
  for (let column = 0; column < RECORD_WIDTH; column++) {
    if (column === Column.body) continue;
    const x = a.cell(id, column);
    const y = b.cell(id, column);
    if (TEXT_COLUMNS.has(column) ? a.strings[x] !== b.strings[y] : x !== y) return false;
  }
  return JSON.stringify(a.body(id)) === JSON.stringify(b.body(id));
}

function lineOf(trace: Trace, id: number): string {
  if (id >= trace.count) return "(the run ended)";
  const record = trace.record(id);
  return `${recordText(record)}  (cause ${String(record.cause)})`;
}

/** Result of `--verify`. */
export interface Verification {
  readonly holds: boolean;
  readonly secondDigest: string;
  readonly divergence?: Divergence;
}

/** Runs the scenario of a finished run again, in another process, and compares. */
export async function verifyRun(result: RunResult, trace: Trace, script: string): Promise<Verification> {
  if (result.source === undefined) throw new Error("Only scenarios from files can run in another process.");
  const second = await runInChild({
    path: result.source.path,
    scenarioName: result.scenarioName,
    seed: result.seed,
    checks: result.source.checks,
    script,
  });
  if (second.digest === result.digest) return { holds: true, secondDigest: second.digest };
  const divergence = firstDivergence(trace, second.trace);
  return { holds: false, secondDigest: second.digest, ...(divergence === undefined ? {} : { divergence }) };
}

/** The result of a run whose second run differed: exit 4, whatever else was found. */
export function asNonDeterministic(result: RunResult, verification: Verification): RunResult {
  const { divergence } = verification;
  const message =
    divergence === undefined
      ? `The second run's digest is ${verification.secondDigest}, this one's ${result.digest}.`
      : `The second run differs from record ${String(divergence.record)} on: "${divergence.first}" here, "${divergence.second}" there.`;
  const facts = {
    secondDigest: verification.secondDigest,
    ...(divergence === undefined
      ? {}
      : { record: divergence.record, first: divergence.first, second: divergence.second }),
  };
  return {
    ...result,
    outcome: "non-deterministic",
    exitCode: 4,
    error: { code: "NON_DETERMINISTIC", message, node: "", facts },
  };
}
