import { withFaultIds } from "../sim/faults/registry.ts";
import type { ClusterExplanation } from "../trace/cluster-explanation.ts";
import type { Explanation } from "../trace/explanation.ts";
import { CRASH_RULES, listNeededFaults } from "../trace/findings.ts";
import { findEarliestViolated } from "../trace/headline.ts";
import type { RunResult } from "../trace/result.ts";
import type { Trace } from "../trace/trace.ts";
import { isStartOrder } from "./plans/generate-plan.ts";

import type { FinishedRun } from "../lab/run/run-once.ts";
import type { LoadedScenario, Catalog, ScenarioInput } from "../lab/scenario/model.ts";
import { hasGenerator } from "../lab/scenario/timeline.ts";
import { checkScenario } from "../lab/scenario/validate.ts";
import { ORIGINS_RECORDS_MAX } from "./other-runs.ts";
import { runAlone, runExclusively } from "./run-alone.ts";
import { generatePlan, runScenario, runWithOrigins } from "./run-scenario.ts";
import { findRunCatalog } from "../lab/catalog/catalog.ts";
import { hasComparedStep } from "../lab/scenario/check-list-rules.ts";

/** The size of a run that is worth a comparison with one that passes. */
const CONTRAST_RECORDS_MAX = 100_000;
/** Runs that each leave one fault out, to see whether it is a cause. */
const TRIALS_MAX = 4;

/** The same limit for programs on ports, whose runs are otherwise so quick that stacks cost most of the time. */
const PORT_RECORDS_MAX = 200_000;

/** The status is read at most so long before the violation. A process that is about to fail needs that time for its answer. */
const LEAD_US = 50_000;

const SHOWN = { isBare: false };

export interface ExplainOptions {
  /** Also repeat a run that passes, for the requests of its page, and a failed run of programs on ports, for its lines of code. */
  readonly isForPage?: boolean;
  readonly signal?: AbortSignal;
}

/**
 * Gives a violation its explanation: that of a service, and that of a cluster if one failed. A run of Node.js programs is repeated first, to
 * note the request and the line of code behind each step. A run with `status` commands is repeated for those.
 */
export async function explainRun<Run extends FinishedRun>(run: Run, options: ExplainOptions = {}): Promise<Run> {
  const { result, trace } = await addOrigins(run, options);
  if (result.outcome !== "violated" || trace === undefined || options.signal?.aborted === true)
    return { ...run, result };
  const clusterExplanation = await explainAsCluster({ result, trace }, options.signal);
  if (options.isForPage === true && result.live === undefined) await addPortLines(result, trace, options.signal);
  const explained = clusterExplanation === undefined ? result : { ...result, clusterExplanation };
  return { ...run, result: result.live === undefined ? await addStatus(explained, options.signal) : explained };
}

/** If no record links a fault to the violation, runs without each fault may still show which ones it needs. */
async function explainAsCluster(
  run: { readonly result: RunResult; readonly trace: Trace },
  signal: AbortSignal | undefined,
): Promise<ClusterExplanation | undefined> {
  const { chooseVerdict, explainCluster } = await import("../explain/cluster/explain-cluster.ts");
  const { result, trace } = run;
  const first = explainCluster(run, result.explanation);
  const { checker: rule, violation } = chooseVerdict(result) ?? {};
  if (first?.context?.[0] === undefined || violation === undefined) return first;
  const hasCause = first.steps.some(({ marks }) => marks.some(({ type }) => type === "fault"));
  const acted = result.faults.filter(({ touched, startedAt }) => touched > 0 && startedAt <= violation.time);
  // The loss of one fault among several shifts the timing of a cluster, which alone may hide its bug.
  const isTelling = (acted.length === 1 && !hasCause) || violation.steps !== undefined;
  const canRepeat = result.live === undefined && result.error === undefined && trace.count <= CONTRAST_RECORDS_MAX;
  const loaded = isTelling && canRepeat ? load(result.scenario, findRunCatalog(result)) : undefined;
  if (loaded === undefined || hasComparedStep(loaded.scenario)) return first;
  const known = listNeededFaults(result);
  const suspects = acted.flatMap(({ id }) => (known.includes(id) ? [] : id)).slice(-TRIALS_MAX);
  const trials = await tryWithout(suspects, { loaded, result, signal, rule });
  return trials === undefined ? first : explainCluster(run, result.explanation, trials);
}

async function addStatus(result: RunResult, signal: AbortSignal | undefined): Promise<RunResult> {
  const { nodes = [] } = result.scenario as Partial<ScenarioInput>;
  const own = findEarliestViolated(result);
  const loaded = nodes.some(({ status }) => status !== undefined)
    ? load(result.scenario, findRunCatalog(result))
    : undefined;
  if (loaded === undefined || own?.violation === undefined) return result;
  const { steps = [], rule = own.checker } = result.clusterExplanation ?? {};
  const bad = steps.findLast(({ isBad }) => isBad);
  const at = bad?.time ?? own.violation.time;
  // A node may catch up while it sends a wrong answer, so it is asked before that.
  const arrival = bad?.marks.find((mark) => mark.type === "operation")?.from.time ?? at;
  const time = Math.max(0, at - LEAD_US, CRASH_RULES.includes(rule) ? 0 : arrival);
  const { readStatus } = await import("./node-status.ts");
  const status = await readStatus(loaded, { result, time, signal });
  return signal?.aborted === true ? result : { ...result, status };
}

/** Repeats a run of the project's own programs on ports, to give its page the line of code behind each message and state. */
async function addPortLines(result: RunResult, trace: Trace, signal: AbortSignal | undefined): Promise<void> {
  if (result.files !== undefined || result.error !== undefined || trace.count > PORT_RECORDS_MAX) return;
  const catalog = findRunCatalog(result);
  const hasOwnProgram = result.nodes.some(({ program }) => catalog.code.program.has(program));
  const loaded = hasOwnProgram ? load(result.scenario, catalog) : undefined;
  if (loaded === undefined || hasComparedStep(loaded.scenario)) return;
  const { notePortLines } = await import("../explain/origins/port-lines.ts");
  const options = {
    seed: result.seed,
    strict: false,
    keepTrace: true,
    extensions: [notePortLines],
    ...(signal && { signal }),
  };
  const again = await runExclusively(() => runScenario(loaded, options));
  const origins = again.trace?.origins;
  if (origins !== undefined && again.result.digest === result.digest) trace.origins = origins;
}

/** True for a whole run of a project's files that is small enough to be made with its origins. */
export function canNoteOrigins({ error, exitCode, counts, files, live }: RunResult): boolean {
  return (
    live === undefined &&
    error === undefined &&
    exitCode < 70 &&
    counts.records <= ORIGINS_RECORDS_MAX &&
    files !== undefined
  );
}

/** @returns the run with its explanation as a service, and with the records of the second run if it kept none itself. */
async function addOrigins(run: FinishedRun, { isForPage = false, signal }: ExplainOptions): Promise<FinishedRun> {
  const { result } = run;
  const isWanted = result.outcome === "violated" || (isForPage && run.trace !== undefined);
  const loaded = isWanted && canNoteOrigins(result) ? load(result.scenario, findRunCatalog(result)) : undefined;
  if (loaded === undefined) return run;
  const { result: again, trace } = run.trace?.origins ? run : await runNoting(loaded, result.seed, signal);
  if (signal?.aborted === true || trace?.origins === undefined) return run;
  if (again.digest !== result.digest) {
    const note =
      "A second run had another digest, so requests and lines of code are unknown. faultline doctor finds the cause.";
    return { ...run, result: { ...result, notes: [...(result.notes ?? []), note] } };
  }
  if (run.trace !== undefined) run.trace.origins = trace.origins;
  const explanation =
    result.outcome === "violated" ? await explain({ result, trace: run.trace ?? trace }, loaded, signal) : undefined;
  return { ...run, trace: run.trace ?? trace, result: explanation === undefined ? result : { ...result, explanation } };
}

function load(input: unknown, catalog: Catalog): LoadedScenario | undefined {
  return checkScenario(input, catalog).loaded;
}

function runNoting(loaded: LoadedScenario, seed: string, signal: AbortSignal | undefined): Promise<FinishedRun> {
  return runExclusively(async () =>
    runWithOrigins(await generatePlan(loaded, seed), { seed, strict: false, ...(signal && { signal }) }),
  );
}

async function explain(
  { result, trace }: { readonly result: RunResult; readonly trace: Trace },
  loaded: LoadedScenario,
  signal: AbortSignal | undefined,
): Promise<Explanation | undefined> {
  const { findFirstViolated } = await import("../explain/damage.ts");
  const { buildRequestLog } = await import("../explain/request-log.ts");
  const { explainViolation, listSuspects } = await import("../explain/explain.ts");
  const { compareAnswers } = await import("../explain/contrast.ts");
  const { origins } = trace;
  if (origins === undefined) return undefined;
  const log = buildRequestLog({ result, trace });
  // The clients of a history draw their operations, so another run has other requests.
  const isGenerated = loaded.scenario.workload.some(hasGenerator);
  const isComparable = !isGenerated && !hasComparedStep(loaded.scenario) && trace.count <= CONTRAST_RECORDS_MAX;
  const suspects = isComparable ? listSuspects({ result, log, origins }).slice(0, TRIALS_MAX) : [];
  const trials = await tryWithout(suspects, { loaded, result, signal, rule: findFirstViolated(result)?.checker });
  const first = explainViolation({ result, log, origins, trials }, SHOWN);
  const hasCalls = first?.rows.some(({ type, number }) => type === "call" && number !== undefined) === true;
  const passing = hasCalls && isComparable ? await runWithoutFaults(loaded, result.seed, signal) : undefined;
  if (first === undefined || passing === undefined) return first;
  const calm = buildRequestLog(passing);
  const sources = { ...passing.trace.origins?.sources, ...origins.sources };
  const explanation =
    (first.pattern === undefined
      ? explainViolation({ result, log, origins: { ...origins, sources }, calm, trials }, SHOWN)
      : undefined) ?? first;
  const differences = compareAnswers(explanation, log, calm);
  return differences.length === 0
    ? explanation
    : { ...explanation, contrast: { run: "same seed, no fault", differences } };
}

interface FailedRun {
  readonly loaded: LoadedScenario;
  readonly result: RunResult;
  readonly signal: AbortSignal | undefined;
  /** The rule whose failure is being explained. */
  readonly rule: string | undefined;
}

/** Repeats a failed run without each of these faults in turn. */
async function tryWithout(
  ids: readonly string[],
  { loaded, result, signal, rule }: FailedRun,
): Promise<Explanation["trials"]> {
  const { input, scenario } = loaded;
  // Each fault keeps its id, which names its random streams.
  const named = withFaultIds(scenario.faults).map(({ id }, i) => ({ ...input.faults?.[i], id }));
  const trials: Record<string, "needed" | "unneeded"> = {};
  for (const id of ids) {
    const faults = named.filter((fault) => fault.id !== id);
    const without = faults.length < named.length ? load({ ...input, faults, expect: [] }, scenario.catalog) : undefined;
    if (without === undefined) continue;
    const options = { seed: result.seed, strict: false, ...(signal && { signal }) };
    const { verdicts, error } = (await runAlone(without, options)).result;
    if (signal?.aborted === true) break;
    const recurs = verdicts.some(({ checker, violation }) => checker === rule && violation !== undefined);
    if (recurs || error === undefined) trials[id] = recurs ? "unneeded" : "needed";
  }
  return Object.keys(trials).length === 0 ? undefined : trials;
}

/** The same seed without its faults, if it has any and then passes. */
async function runWithoutFaults(
  { input, scenario }: LoadedScenario,
  seed: string,
  signal: AbortSignal | undefined,
): Promise<{ readonly result: RunResult; readonly trace: Trace } | undefined> {
  const { faults = [] } = input;
  const kept = faults.filter(isStartOrder);
  const faultless =
    kept.length < faults.length ? load({ ...input, faults: kept, expect: [] }, scenario.catalog) : undefined;
  if (faultless === undefined || signal?.aborted === true) return undefined;
  const { result, trace } = await runNoting(faultless, seed, signal);
  return result.exitCode === 0 && trace !== undefined ? { result, trace } : undefined;
}
