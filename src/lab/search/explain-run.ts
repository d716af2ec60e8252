import type { Contrast, Explanation } from "../../trace/explanation.ts";
import type { RunResult } from "../../trace/result.ts";
import type { Trace } from "../../trace/trace.ts";
import { isStartOrder } from "../plan/generate-plan.ts";
import type { RequestLog } from "../calls/request-log.ts";
import type { FinishedRun } from "../run/run-once.ts";
import type { LoadedScenario, Catalog } from "../scenario/model.ts";
import { checkScenario } from "../scenario/validate.ts";
import { runAlone } from "./run-alone.ts";
import { findRunCatalog } from "../catalog/catalog.ts";
import { hasComparedStep } from "../scenario/check-list-rules.ts";

/** A run with more records is not repeated: stacks make a run three times as slow. */
const RECORDS_MAX = 1_000_000;
/** Neighbouring seeds that are tried for a run that passes, and the size of a run that is worth it. */
const OTHER_SEEDS = 4;
const CONTRAST_RECORDS_MAX = 100_000;

export interface ExplainOptions {
  /** Also repeat a run that passes, for the requests of its page. */
  readonly isForPage?: boolean;
  readonly signal?: AbortSignal;
}

/**
 * Repeats a run of Node.js programs, and notes the request and the line of code behind each step. A violation then gets its
 * explanation. Any other run is returned as it is.
 */
export async function explainRun<Run extends FinishedRun>(
  run: Run,
  { isForPage = false, signal }: ExplainOptions = {},
): Promise<Run> {
  const { result } = run;
  const isWanted = result.outcome === "violated" || (isForPage && run.trace !== undefined);
  const isWhole = result.error === undefined && result.exitCode < 70 && result.counts.records <= RECORDS_MAX;
  const loaded =
    isWanted && isWhole && result.files !== undefined ? load(result.scenario, findRunCatalog(result)) : undefined;
  if (loaded === undefined) return run;
  const { result: again, trace } = await runNoting(loaded, result.seed, signal);
  if (signal?.aborted === true || trace?.origins === undefined) return run;
  if (again.digest !== result.digest) {
    const note =
      "A second run had another digest, so requests and lines of code are unknown. faultline doctor finds the cause.";
    return { ...run, result: { ...result, notes: [...(result.notes ?? []), note] } };
  }
  if (run.trace !== undefined) run.trace.origins = trace.origins;
  const explanation = result.outcome === "violated" ? await explain({ result, trace }, loaded, signal) : undefined;
  return explanation === undefined ? run : { ...run, result: { ...result, explanation } };
}

function load(input: unknown, catalog: Catalog): LoadedScenario | undefined {
  return checkScenario(input, catalog).loaded;
}

function runNoting(loaded: LoadedScenario, seed: string, signal: AbortSignal | undefined): Promise<FinishedRun> {
  return runAlone(loaded, {
    seed,
    keepTrace: true,
    notesOrigins: true,
    skipsReferences: true,
    strict: false,
    ...(signal && { signal }),
  });
}

async function explain(
  { result, trace }: { readonly result: RunResult; readonly trace: Trace },
  loaded: LoadedScenario,
  signal: AbortSignal | undefined,
): Promise<Explanation | undefined> {
  const { buildRequestLog } = await import("../calls/request-log.ts");
  const { explainViolation } = await import("../calls/explain/explain.ts");
  const { origins } = trace;
  const log = buildRequestLog({ result, trace });
  const explanation = origins && explainViolation({ result, log, origins }, { isBare: false });
  if (explanation === undefined || trace.count > CONTRAST_RECORDS_MAX || hasComparedStep(loaded.scenario))
    return explanation;
  const contrast = await findContrast({ loaded, seed: result.seed, log, explanation }, signal);
  return contrast === undefined ? explanation : { ...explanation, contrast };
}

interface Failed {
  readonly loaded: LoadedScenario;
  readonly seed: string;
  readonly log: RequestLog;
  readonly explanation: Explanation;
}

/** The same seed without its faults, or else the nearest seed that passes. */
async function findContrast(
  { loaded, seed, log, explanation }: Failed,
  signal: AbortSignal | undefined,
): Promise<Contrast | undefined> {
  const { buildRequestLog } = await import("../calls/request-log.ts");
  const { compareRaces, compareRequests } = await import("../calls/explain/contrast.ts");
  const passing = async (scenario: LoadedScenario | undefined, at: string): Promise<RequestLog | undefined> => {
    const run = scenario === undefined || signal?.aborted === true ? undefined : await runNoting(scenario, at, signal);
    return run?.result.exitCode === 0 && run.trace !== undefined
      ? buildRequestLog({ result: run.result, trace: run.trace })
      : undefined;
  };
  const { faults = [] } = loaded.input;
  const kept = faults.filter(isStartOrder);
  const calm =
    kept.length < faults.length
      ? await passing(load({ ...loaded.input, faults: kept, expect: [] }, loaded.scenario.catalog), seed)
      : undefined;
  if (calm !== undefined) {
    const requests = explanation.columns.flatMap(({ task }) => log.requests[task] ?? []);
    return { run: `same seed, no fault`, differences: compareRequests(requests, log, calm) };
  }
  // Another seed has other requests, so only its races compare.
  for (let i = 1; i <= OTHER_SEEDS && explanation.contested !== undefined; i++) {
    const other = /\d{1,15}$/.test(seed) ? seed.replace(/\d{1,15}$/, (digits) => `${Number(digits) + i}`) : `${i}`;
    const there = await passing(loaded, other);
    if (there !== undefined) return { run: `seed ${other}`, differences: compareRaces(log, there) };
  }
  return undefined;
}
