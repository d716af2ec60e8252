// Makes the further runs that an explanation needs. A fault is shown as a cause only if a record links it to the violation, or if the
// failure vanishes without it. The shrinker may have shown that already. For any other fault in doubt, this file makes one run without it.
import { readAccount } from "../results/account.ts";
import type { ClusterExplanation } from "../results/cluster-explanation.ts";
import type { Explanation } from "../results/explanation.ts";
import { CRASH_RULES, isHopelessStart, listNeededFaults, SCRIPT_RULE } from "../results/findings.ts";
import type { FaultOutcome, RunResult } from "../results/result.ts";
import { FOLLOWED_RECORDS_MAX } from "../trace/tasks/steps.ts";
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
import { EXPLANATION_CPU_MS, withCpuLimit } from "./cpu-limit.ts";
import { startRun } from "./runs/runs.ts";
import { failsWithout, type FailedScenario, recordWithoutFaults, openControlCache } from "./without.ts";

/** The size of a run that is worth a comparison with one that passes. */
const CONTRAST_RECORDS_MAX = 100_000;
/** Runs that each leave one fault out, to see whether it is a cause. */
const TRIALS_MAX = 4;
/** The records of all those runs together, if each is as large as the failed run. */
const TRIAL_RECORDS_MAX = TRIALS_MAX * CONTRAST_RECORDS_MAX;

/** The same limit for programs on ports, whose runs are otherwise so quick that stacks cost most of the time. */
const PORT_RECORDS_MAX = 200_000;

/** The status is read at most so long before the violation. A process that is about to fail needs that time for its answer. */
const LEAD_US = 50_000;

const SHOWN = { isBare: false };

export interface ExplainOptions {
  /** Also repeat a run that passes, for the requests of its page, and a failed run of programs on ports, for its lines of code. */
  readonly isForPage?: boolean;
  readonly signal?: AbortSignal;
  /** @internal Limit on the CPU time of the further runs. */
  readonly cpuMsMax?: number;
}

/**
 * Gives a violation its explanation: that of a service, and that of a cluster if one failed. A run of Node.js programs without origins is repeated
 * first, to note the request and the line of code behind each step. A run with `status` commands is repeated for those.
 */
export async function explainRun<Run extends FinishedRun>(run: Run, options: ExplainOptions = {}): Promise<Run> {
  // A run may be explained again, as when a finding has been shrunk further.
  const { account: _, ...unexplained } = run.result;
  const { cpuMsMax: limitMs = EXPLANATION_CPU_MS } = options;
  const { value, isReached } = await withCpuLimit({ limitMs, signal: options.signal }, (signal) =>
    addExplanations({ ...run, result: unexplained }, { ...options, signal }),
  );
  const { result } = addAccount(value);
  const note = `The explanation lacks details, because its further runs reached their limit of ${limitMs / 1_000} CPU seconds.`;
  return { ...run, result: isReached ? { ...result, notes: [...(result.notes ?? []), note] } : result };
}

async function addExplanations(run: FinishedRun, options: ExplainOptions): Promise<FinishedRun> {
  if (isHopelessStart(run.result)) return addReactions(run);
  const findRelated = createRelatedFinder(run.result, options);
  const { result, trace, addCode } = await addOrigins(await addRecords(run, findRelated), findRelated, options);
  // The cheaper runs come first, in case the CPU limit is reached. The trial of a single fault costs less than the runs for the code.
  const isCodeFirst = result.faults.length !== 1;
  if (isCodeFirst) await addCode?.();
  const related = addCode && result.outcome === "violated" ? findRelated() : undefined;
  const explanation = related && trace && (await explain({ result, trace }, related));
  const told = await addReactions({
    result: explanation ? { ...result, explanation } : result,
    ...(trace && { trace }),
  });
  const explained = await addClusterParts({ ...run, ...told }, findRelated, options);
  if (!isCodeFirst && options.signal?.aborted !== true) await addCode?.();
  return explained;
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
export async function explainExpiredWait({ result, trace }: FinishedRun): Promise<RunResult> {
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

/** A fault that no record links to the violation may still be needed. Runs without each fault show that. */
async function explainAsCluster(
  { result, trace }: { readonly result: RunResult; readonly trace: Trace },
  findRelated: () => Related | undefined,
): Promise<ClusterExplanation | undefined> {
  const { explainCluster } = await import("../explain/cluster/explain-cluster.ts");
  const { isStall } = await import("../explain/service/stall.ts");
  const verdict = readAccount(result)?.main;
  const { checker: rule, violation } = verdict ?? {};
  const canRepeat = result.live === undefined && result.error === undefined;
  const needsControl =
    canRepeat &&
    trace.count <= CONTRAST_RECORDS_MAX &&
    result.files !== undefined &&
    verdict !== undefined &&
    isStall(verdict);
  const run = { result, trace, control: needsControl ? await findControl(findRelated()) : undefined };
  const first = explainCluster(run, result.explanation);
  if (first?.context?.[0] === undefined || violation === undefined) return first;
  const acted = result.faults.filter(({ touched, startedAt }) => touched > 0 && startedAt <= violation.time);
  // A further run has no script, so it could never fail that rule.
  const related = canRepeat && rule !== SCRIPT_RULE ? findRelated() : undefined;
  if (related === undefined || hasComparedStep(related.loaded.scenario)) return first;
  const known = listNeededFaults(result);
  const isContext = ({ startedAt }: FaultOutcome): number =>
    Number(first.context?.some(({ time }) => time === startedAt));
  // The latest faults that no record links to the violation are tried in any case.
  const ranked = acted.filter(({ id }) => !known.includes(id)).sort((a, b) => isContext(a) - isContext(b));
  const suspects = ranked.slice(-TRIALS_MAX).map(({ id }) => id);
  if (suspects.length * trace.count > TRIAL_RECORDS_MAX) return first;
  const trials = await tryWithout(suspects, result, related);
  const tried = trials === undefined ? first : explainCluster(run, result.explanation, trials);
  if (tried?.context?.[0] === undefined || tried.steps.some(({ marks }) => marks.some(({ type }) => type === "fault")))
    return tried;
  // Each of several faults may be enough by itself, or the failure may need none.
  const necessity = await failsWithout(related.failed, "all", { signal: related.signal, cache: related.cache });
  return necessity === "unknown" ? tried : { ...tried, failsWithoutFaults: necessity === "fails too" };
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

/** True for a whole run of a project's files that is small enough to be made with its origins. */
export function canNoteOrigins({ error, exitCode, counts, files, live }: RunResult): boolean {
  return (
    live === undefined &&
    error === undefined &&
    exitCode < 70 &&
    counts.records <= FOLLOWED_RECORDS_MAX &&
    files !== undefined
  );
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
): Promise<Pick<Origins, "variables" | "facts">> {
  const { findSubject, listFacts } = await import("../explain/causes/list-facts.ts");
  const subject = findSubject(run);
  const { variables, steps } = (await runs.readCode(subject)) ?? {};
  const facts = subject && steps ? listFacts(subject, steps) : [];
  return { ...(variables && { variables }), ...(facts.length > 0 && { facts }) };
}

function load(input: unknown, catalog: Catalog): LoadedScenario | undefined {
  return checkScenario(input, catalog).loaded;
}

async function explain(
  { result, trace }: { readonly result: RunResult; readonly trace: Trace },
  related: Related,
): Promise<Explanation | undefined> {
  const { buildRequestLog } = await import("../explain/request-log.ts");
  const { explainViolation, listSuspects } = await import("../explain/explain.ts");
  const { compareAnswers } = await import("../explain/contrast.ts");
  const { origins } = trace;
  if (origins === undefined) return undefined;
  const { loaded } = related;
  const log = buildRequestLog({ result, trace });
  // The clients of a history draw their operations, so another run has other requests.
  const isGenerated = loaded.scenario.workload.some(hasGenerator);
  const isComparable = !isGenerated && !hasComparedStep(loaded.scenario) && trace.count <= CONTRAST_RECORDS_MAX;
  const suspects = isComparable ? listSuspects({ result, log, origins }).slice(0, TRIALS_MAX) : [];
  const needsContrast = (explanation: Explanation | undefined): boolean =>
    isComparable && explanation?.rows.some(({ type, number }) => type === "call" && number !== undefined) === true;
  // The run without faults comes first if it can, since it is also the trial of a single fault.
  const untried = explainViolation({ result, log, origins }, SHOWN);
  const contrast = needsContrast(untried) ? findPassingRun(related) : undefined;
  await contrast;
  const trials = await tryWithout(suspects, result, related);
  const first = trials === undefined ? untried : explainViolation({ result, log, origins, trials }, SHOWN);
  const passing = needsContrast(first) ? await (contrast ?? findPassingRun(related)) : undefined;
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

/** Repeats a failed run without each of these faults in turn. */
/** Faults that began after the violation are left out too, since one of them could bring about the same failure later. */
async function tryWithout(
  ids: readonly string[],
  result: RunResult,
  { failed, cache, signal }: Related,
): Promise<Explanation["trials"]> {
  const { time = Infinity } = readAccount(result)?.main.violation ?? {};
  const later = result.faults.flatMap(({ id, startedAt }) => (startedAt > time ? id : []));
  const trials: Record<string, "needed" | "unneeded"> = {};
  for (const id of ids) {
    const necessity = await failsWithout(failed, [...new Set([id, ...later])], { signal, cache });
    if (signal?.aborted === true) break;
    if (necessity !== "unknown") trials[id] = necessity === "fails too" ? "unneeded" : "needed";
  }
  return Object.keys(trials).length === 0 ? undefined : trials;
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
