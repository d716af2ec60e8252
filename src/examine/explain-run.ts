// Makes the further runs that an explanation needs: for its faults, its requests and its lines of code. Their number is fixed, and each is
// about as large as the failed run, so they need no limit of time.
import { readAccount } from "../results/account.ts";
import type { ClusterExplanation } from "../results/cluster-explanation.ts";
import type { Explanation } from "../results/explanation.ts";
import { CRASH_RULES, isHopelessStart } from "../results/findings.ts";
import type { RunResult } from "../results/result.ts";
import { readShrinking } from "../results/shrinking.ts";
import type { Origins } from "../trace/origins.ts";
import type { Trace } from "../trace/trace.ts";

import type { FinishedRun } from "../lab/run/run-once.ts";
import type { LoadedScenario, Catalog, ScenarioInput } from "../lab/scenario/model.ts";
import { hasGenerator } from "../lab/scenario/timeline.ts";
import { checkScenario } from "../lab/scenario/validate.ts";
import type { RunCache } from "./runs/run-cache.ts";
import { type RelatedRuns, openRelatedRuns } from "./runs/related-runs.ts";
import { addAccount } from "../explain/add-account.ts";
import { findRunCatalog } from "../catalog/catalog.ts";
import { hasComparedStep } from "../lab/scenario/check-list-rules.ts";
import { markNeededFaults } from "./needed-faults.ts";
import { canNoteOrigins, type ExplainOptions } from "./run-spec.ts";
import { startRun } from "./runs/runs.ts";
import { type FailedScenario, recordWithoutFaults, openControlCache } from "./without.ts";

/** The size of a run that is worth a comparison with one that passes. */
const CONTRAST_RECORDS_MAX = 100_000;

/** The same limit for programs on ports, whose runs are otherwise so quick that stacks cost most of the time. */
const PORT_RECORDS_MAX = 200_000;

/** The status is read at most so long before the violation. A process that is about to fail needs that time for its answer. */
const LEAD_US = 50_000;

const SHOWN = { isBare: false };

/**
 * Gives a violation its explanation: that of a service, and that of a cluster if one failed. A run of Node.js programs without origins is repeated
 * first, to note the request and the line of code behind each step. A run with `status` commands is repeated for those.
 */
export async function explainRun<Run extends FinishedRun>(run: Run, options: ExplainOptions = {}): Promise<Run> {
  if (options.hasLateVerdict === true) return { ...run, result: await explainExpiredWait(run) };
  // A run may be explained again, as when a finding has been shrunk further.
  const { account: _, ...unexplained } = run.result;
  return { ...run, result: addAccount(await addExplanations({ ...run, result: unexplained }, options)).result };
}

async function addExplanations(run: FinishedRun, options: ExplainOptions): Promise<FinishedRun> {
  if (isHopelessStart(run.result)) return addReactions(run);
  const findRelated = createRelatedFinder(run.result, options);
  const noted = await addOrigins(await addRecords(run, findRelated), findRelated, options);
  const { trace, addCode } = noted;
  const result = await addNeeds(noted, findRelated);
  if (options.signal?.aborted !== true) await addCode?.();
  const related = addCode && result.outcome === "violated" ? findRelated() : undefined;
  const explanation = related && trace && (await explain({ result, trace }, related));
  const told = await addReactions({
    result: explanation ? { ...result, explanation } : result,
    ...(trace && { trace }),
  });
  return addClusterParts({ ...run, ...told }, findRelated, options);
}

async function addNeeds(
  { result, trace, addCode }: NotedRun,
  findRelated: () => Related | undefined,
): Promise<RunResult> {
  const hasWrittenFaults = result.faults.length > 0 && readShrinking(result) === undefined;
  const related = hasWrittenFaults && result.outcome === "violated" ? findRelated() : undefined;
  if (related === undefined) return result;
  // The run without faults also shows how an interrupted request would have gone on, so it keeps its records if those will be read.
  if (addCode !== undefined && trace !== undefined && isComparable(related.loaded, trace)) await findControl(related);
  return markNeededFaults({ ...related.failed, result }, { signal: related.signal, cache: related.cache });
}

/** The clients of a history draw their operations, so another run has other requests. */
function isComparable({ scenario }: LoadedScenario, trace: Trace): boolean {
  return !scenario.workload.some(hasGenerator) && !hasComparedStep(scenario) && trace.count <= CONTRAST_RECORDS_MAX;
}

async function addClusterParts(
  run: FinishedRun,
  findRelated: () => Related | undefined,
  options: ExplainOptions,
): Promise<FinishedRun> {
  const { result, trace } = run;
  if (result.outcome !== "violated" || trace === undefined || options.signal?.aborted === true) return run;
  const clusterExplanation = await explainAsCluster({ result, trace }, findRelated);
  if (options.isForPage === true && result.live === undefined) await addPortLines(result, trace, options.signal);
  const explained = clusterExplanation === undefined ? result : { ...result, clusterExplanation };
  return { trace, result: result.live === undefined ? await addStatus(explained, options.signal) : explained };
}

/** For a script whose wait has expired, in a run that {@link explainRun} has seen before it had that verdict. */
async function explainExpiredWait({ result, trace }: FinishedRun): Promise<RunResult> {
  if (trace === undefined || result.files === undefined) return result;
  const clusterExplanation = await explainAsCluster({ result, trace }, createRelatedFinder(result, {}));
  const isUseful = clusterExplanation?.steps.some(({ isBad }) => !isBad) === true;
  return isUseful ? addAccount({ result: { ...result, clusterExplanation }, trace }).result : result;
}

/** A failure has the same steps with and without a report. A run of Node.js files gets its records together with its origins. */
async function addRecords(run: FinishedRun, findRelated: () => Related | undefined): Promise<FinishedRun> {
  const { outcome, files, live, error, counts, seed, digest } = run.result;
  const isWanted = run.trace === undefined && outcome === "violated" && (files ?? live ?? error) === undefined;
  const related = isWanted && counts.records <= PORT_RECORDS_MAX ? findRelated() : undefined;
  if (related === undefined) return run;
  const { loaded, signal } = related;
  const options = { purpose: "explanation", seed, strict: false, keepTrace: true, ...(signal && { signal }) } as const;
  const { result, trace } = await startRun(loaded, options);
  return trace !== undefined && result.digest === digest ? { ...run, trace } : run;
}

async function addReactions(run: FinishedRun): Promise<FinishedRun> {
  const { result, trace } = run;
  if (trace === undefined || result.files === undefined) return run;
  const { tellReactions } = await import("../explain/service/reactions.ts");
  return { ...run, result: { ...result, story: tellReactions({ result, trace }) } };
}

/** A run's scenario as it was written, and its further runs. */
interface Related {
  readonly loaded: LoadedScenario;
  readonly failed: FailedScenario;
  readonly runs: RelatedRuns;
  readonly cache: RunCache;
  readonly signal: AbortSignal | undefined;
  /** The same seed without its faults, once somebody has asked for it. */
  control?: Promise<FinishedRun | undefined>;
}

/** The scenario is loaded at the first call. That gives `undefined` if it is no longer valid. */
function createRelatedFinder(result: RunResult, { signal }: ExplainOptions): () => Related | undefined {
  let related: Related | undefined;
  return () => {
    if (related !== undefined) return related;
    const loaded = load(result.scenario, findRunCatalog(result));
    if (loaded === undefined) return undefined;
    const { seed, digest, endTime, counts, files, live } = result;
    const judged = {
      loaded,
      seed,
      digest,
      endTime,
      recordCount: counts.records,
      files,
      isLive: live !== undefined,
      signal,
    };
    const failed = { written: loaded, result };
    return (related = {
      loaded,
      failed,
      runs: openRelatedRuns(judged),
      cache: openControlCache(failed, signal),
      signal,
    });
  };
}

async function explainAsCluster(
  { result, trace }: { readonly result: RunResult; readonly trace: Trace },
  findRelated: () => Related | undefined,
): Promise<ClusterExplanation | undefined> {
  const { explainCluster } = await import("../explain/cluster/explain-cluster.ts");
  const { isStall } = await import("../explain/service/stall.ts");
  const verdict = readAccount(result)?.main;
  const canRepeat = result.live === undefined && result.error === undefined;
  const needsControl =
    canRepeat &&
    trace.count <= CONTRAST_RECORDS_MAX &&
    result.files !== undefined &&
    verdict !== undefined &&
    isStall(verdict);
  const run = { result, trace, control: needsControl ? await findControl(findRelated()) : undefined };
  return explainCluster(run, result.explanation);
}

async function addStatus(result: RunResult, signal: AbortSignal | undefined): Promise<RunResult> {
  const { nodes = [] } = result.scenario as Partial<ScenarioInput>;
  const own = readAccount(result)?.main;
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
  const { notePortLines } = await import("../service/tasks/port-lines.ts");
  const options = {
    seed: result.seed,
    strict: false,
    keepTrace: true,
    extensions: [notePortLines],
    ...(signal && { signal }),
  };
  const again = await startRun(loaded, { ...options, purpose: "explanation" });
  const origins = again.trace?.origins;
  if (origins !== undefined && again.result.digest === result.digest) trace.origins = origins;
}

interface NotedRun extends FinishedRun {
  /** Present if the run has got its origins. Adds the variables and facts of the project's own code to them. */
  readonly addCode?: () => Promise<void>;
}

/** @returns the run with the records of the second run if it kept none itself. */
async function addOrigins(
  run: FinishedRun,
  findRelated: () => Related | undefined,
  { isForPage = false, signal }: ExplainOptions,
): Promise<NotedRun> {
  const { result } = run;
  const isWanted = result.outcome === "violated" || (isForPage && run.trace !== undefined);
  const related = isWanted && canNoteOrigins(result) ? findRelated() : undefined;
  if (related === undefined) return run;
  const listsMessages = result.outcome === "violated";
  const { result: again, trace } = run.trace?.origins ? run : await related.runs.repeatWithOrigins({ listsMessages });
  if (signal?.aborted === true || trace?.origins === undefined) return run;
  if (again.digest !== result.digest) {
    const note =
      "A second run had another digest, so requests and lines of code are unknown. faultline doctor finds the cause.";
    return { ...run, result: { ...result, notes: [...(result.notes ?? []), note] } };
  }
  const hasOwnNode = related.loaded.scenario.nodeList.members.some(
    ({ group }) => group.run !== undefined || related.loaded.scenario.catalog.code.program.has(group.program),
  );
  const own = run.trace ?? trace;
  const { origins } = trace;
  own.origins = origins;
  const addCode = async (): Promise<void> => {
    if (hasOwnNode) own.origins = { ...origins, ...(await readCode({ result, trace: own }, related)) };
  };
  return { ...run, trace: own, addCode };
}

/** The variables of the project's programs, and for a failure what their steps say about its cause. */
async function readCode(
  run: { readonly result: RunResult; readonly trace: Trace },
  { runs }: Related,
): Promise<Pick<Origins, "variables" | "facts" | "relays">> {
  const { findSubject, readSteps } = await import("../explain/causes/list-facts.ts");
  const subject = findSubject(run);
  const { variables, steps } = (await runs.readCode(subject)) ?? {};
  const { facts = [], relays = [] } = subject && steps ? readSteps(subject, steps, variables) : {};
  return { ...(variables && { variables }), ...(facts.length > 0 && { facts }), ...(relays.length > 0 && { relays }) };
}

function load(input: unknown, catalog: Catalog): LoadedScenario | undefined {
  return checkScenario(input, catalog).loaded;
}

async function explain(
  { result, trace }: { readonly result: RunResult; readonly trace: Trace },
  related: Related,
): Promise<Explanation | undefined> {
  const { buildRequestLog } = await import("../explain/request-log.ts");
  const { explainViolation } = await import("../explain/explain.ts");
  const { origins } = trace;
  if (origins === undefined) return undefined;
  const log = buildRequestLog({ result, trace });
  const first = explainViolation({ result, log, origins }, SHOWN);
  if (first === undefined || first.pattern !== undefined) return first;
  const hasNumberedCall = first.rows.some(({ type, number }) => type === "call" && number !== undefined);
  const passing = hasNumberedCall && isComparable(related.loaded, trace) ? await findPassingRun(related) : undefined;
  if (passing === undefined) return first;
  const calm = buildRequestLog(passing);
  const sources = { ...passing.trace.origins?.sources, ...origins.sources };
  return explainViolation({ result, log, origins: { ...origins, sources }, calm }, SHOWN) ?? first;
}

/** The same seed without its faults, if it has any and then passes. */
async function findPassingRun(related: Related): Promise<Required<FinishedRun> | undefined> {
  const control = await findControl(related);
  return control?.result.exitCode === 0 ? control : undefined;
}

async function findControl(related: Related | undefined): Promise<Required<FinishedRun> | undefined> {
  if (related === undefined || related.signal?.aborted === true) return undefined;
  related.control ??= recordWithoutFaults(related.failed, { signal: related.signal, cache: related.cache });
  const { result, trace } = (await related.control) ?? {};
  return result !== undefined && result.error === undefined && trace !== undefined ? { result, trace } : undefined;
}
