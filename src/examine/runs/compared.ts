// The run of a scenario with an `overlap` or an `interrupt`, judged by further runs of the same steps.
import type { RunResult } from "../../results/result.ts";
import type { Verdict } from "../../results/verdict.ts";
import { createNodeNames } from "../../lab/scenario/check-calls.ts";
import { findListRules, findListWorkload } from "../../lab/scenario/check-list-rules.ts";
import { LIST_RULES, type ListRuleName } from "../../lab/scenario/list-rules.ts";
import type { LoadedScenario } from "../../lab/scenario/model.ts";
import { checkScenario } from "../../lab/scenario/validate.ts";
import { maskFindings } from "../../lab/secrets/mask-result.ts";
import { findScenarioSecrets } from "../../lab/secrets/scenario-secrets.ts";
import { isViolation, isWarning } from "../../races/compare.ts";
import type { Breakdown, Experiment, Observation, Analysis, AnalysisEnd } from "../../races/experiment.ts";
import { findGaps, findHoldLimit, joinFootprints, nameBreakpoint } from "../../races/gaps.ts";
import { PATIENCE_MS } from "../../races/experiment-runner.ts";
import { References, type ExperimentVerdict } from "../../races/references.ts";
import { describeViolation, describeWarning } from "../../races/violation.ts";
import { writeExperiment } from "../../races/written.ts";
import { findEpochMs } from "../../lab/run/create-cluster.ts";
import { exitCodeOf } from "../../lab/run/outcome.ts";
import type { FinishedRun } from "../../lab/run/run-once.ts";
import { runReliably, type ReliableRunOptions } from "../../lab/run/run-reliably.ts";
import { followScript, loadList, OneExperiment, readWrittenExperiment } from "../../races/scripted-client.ts";
import { withWarnings } from "../../lab/run/warnings.ts";
import type { Warning } from "../../results/warning-kinds.ts";
import { takeTurn } from "./queue.ts";

export interface FreshOptions extends Pick<ReliableRunOptions, "seed" | "signal" | "timeoutFactor"> {
  readonly use: "reference" | "screened";
}

/** A repetition takes place 65 days, 11 hours and some minutes later. */
const REPEAT_LATER_MS = 5_656_953_000;
/** A scenario with a date has times and tokens in its steps, which must stay valid. */
const DATED_REPEAT_LATER_MS = 1_953;
const BREAKPOINTS_MAX = 12;

export interface TimedScenario {
  readonly scenario: LoadedScenario;
  /** Time for which its client waits before it begins. */
  readonly delayMs?: number;
}

/** The same scenario at another time and on a slower network, so that every generated value and every duration differs. */
export function moveInTime(loaded: LoadedScenario): TimedScenario {
  const { scenario } = loaded;
  const { latency } = scenario.network;
  const network = {
    ...scenario.network,
    latency: "constant" in latency ? { constant: latency.constant + 1_300 } : latency,
  };
  // A real server boots once for each date, so a short wait costs less than another date.
  if (scenario.date !== undefined)
    return { scenario: { ...loaded, scenario: { ...scenario, network } }, delayMs: DATED_REPEAT_LATER_MS };
  const date = new Date(findEpochMs(scenario) + REPEAT_LATER_MS).toISOString();
  return { scenario: { ...loaded, scenario: { ...scenario, network, date } } };
}

/** Gives each experiment of an analysis a run of its own. */
export function analyzeInFreshRuns<Result>(
  loaded: LoadedScenario,
  analysis: Analysis<Result>,
  options: FreshOptions,
): Promise<AnalysisEnd<Result>> {
  return takeTurn(() => analyzeWithinTurn(loaded, analysis, options));
}

async function analyzeWithinTurn<Result>(
  loaded: LoadedScenario,
  analysis: Analysis<Result>,
  { use, seed, ...options }: FreshOptions,
): Promise<AnalysisEnd<Result>> {
  let next = analysis.next();
  while (next.done !== true) {
    const script = new OneExperiment(next.value, use);
    const isRepeat = next.value.isRepeat === true;
    const { scenario, delayMs } = isRepeat ? moveInTime(loaded) : { scenario: loaded };
    const { result } = await runReliably(scenario, {
      ...options,
      purpose: "comparison",
      seed: isRepeat ? `${seed.slice(0, 40)}-again` : seed,
      strict: false,
      extensions: [followScript(script, delayMs)],
    });
    if (script.observation === undefined)
      return { type: "broken", breakdown: script.testbed?.breakdown ?? describeEarlyEnd(result) };
    next = analysis.next(script.observation);
  }
  return { type: "finished", result: next.value };
}

export function describeEarlyEnd({ error, unproven, verdicts }: RunResult): Breakdown {
  const reason = error?.message ?? unproven?.[0] ?? verdicts.find(({ violation }) => violation)?.violation?.message;
  return { breakdown: "other", reason: reason?.replace(/\.$/, "") ?? "the run ended before the requests did" };
}

/** Runs a scenario with an `overlap` or an `interrupt`, and adds the verdict of its comparison. */
export async function runCompared(loaded: LoadedScenario, options: ReliableRunOptions): Promise<FinishedRun> {
  const { scenario } = loaded;
  const written = readWrittenExperiment(scenario);
  const rule = written.schedule.type === "interrupt" ? "atomic" : "serializable";
  const list = await loadList(scenario);
  const references = new References(written, { list, ...findListRules(scenario)[rule] });
  const { seed, signal, timeoutFactor } = options;
  const fresh = {
    use: "reference",
    seed,
    ...(signal && { signal }),
    ...(timeoutFactor && { timeoutFactor }),
  } as const;
  const judge = async (one: LoadedScenario, experiment: Experiment): Promise<Judged> => {
    const script = new OneExperiment(experiment, "shown");
    const finished = await runReliably(one, {
      ...options,
      extensions: [...(options.extensions ?? []), followScript(script)],
    });
    const { observation, testbed } = script;
    if (observation === undefined) {
      const { reason } = testbed?.breakdown ?? describeEarlyEnd(finished.result);
      return { finished, observation, decision: { type: "undecided", reason } };
    }
    const end = await analyzeWithinTurn(one, judgeObservation(references, experiment, observation), fresh);
    if (end.type === "finished") return { finished, observation, decision: end.result };
    return { finished, observation, decision: { type: "undecided", reason: end.breakdown.reason } };
  };
  const first = await judge(loaded, written);
  const { schedule } = written;
  if (first.observation?.breakpoint !== "missed" || schedule.type !== "overlap") return finish(loaded, rule, first);
  // The code has changed since the step was written.
  const gaps = await analyzeWithinTurn(loaded, listOtherBreakpoints(references, written, loaded), fresh);
  const note = `The first request no longer makes the call "${schedule.gate?.call ?? ""}", so each of its gaps was tried.`;
  let last = first;
  for (const experiment of gaps.type === "finished" ? gaps.result : []) {
    const index = findListWorkload(scenario);
    const entry = { ...loaded.input.workload?.[index], steps: writeExperiment(experiment) };
    const other = checkScenario({ ...loaded.input, workload: [entry] }, scenario.catalog).loaded as LoadedScenario;
    last = await judge({ ...loaded, ...other }, experiment);
    const isViolated = last.decision.type === "judged" && isViolation(last.decision.verdict.level);
    if (isViolated || last.finished.result.exitCode !== 0) break;
  }
  return finish(loaded, rule, last, [note]);
}

interface Judged {
  readonly finished: FinishedRun;
  readonly observation: Observation | undefined;
  readonly decision: Decision;
}

type Decision =
  | { readonly type: "judged"; readonly verdict: ExperimentVerdict }
  | { readonly type: "undecided"; readonly reason: string };

function* judgeObservation(
  references: References,
  { schedule }: Experiment,
  observation: Observation,
): Analysis<Decision> {
  if (observation.breakpoint === "given-up")
    return { type: "undecided", reason: "the first request gave up its held call; shorten patience or wait" };
  if (observation.breakpoint === "missed") return { type: "undecided", reason: "the request made no such call" };
  const refusal =
    schedule.type === "interrupt" ? (yield* references.inTurn([0])).answers[0] : yield* references.findRefusal();
  if (refusal !== undefined && refusal.type !== "accepted")
    return {
      type: "undecided",
      reason: `${refusal.request} gets ${refusal.status} even when the requests run one after the other`,
    };
  const verdict =
    schedule.type === "interrupt"
      ? yield* references.judgeInterruption(observation, schedule)
      : yield* references.judgeOverlap(observation);
  return { type: "judged", verdict };
}

/** The overlaps at each gap of the first request, and then the one at one moment. */
function* listOtherBreakpoints(
  references: References,
  written: Experiment,
  { scenario }: LoadedScenario,
): Analysis<Experiment[]> {
  const calls = (yield* references.inTurn([0, 1])).answers[0]?.calls ?? [];
  const other = joinFootprints((yield* references.inTurn([1, 0])).answers[1]?.calls ?? []);
  const held = findGaps(calls, other)
    .slice(0, BREAKPOINTS_MAX)
    .flatMap((index) => {
      const gate = nameBreakpoint(calls, index, createNodeNames(scenario));
      return gate === undefined ? [] : { gate, patienceMs: Math.min(PATIENCE_MS, findHoldLimit(calls, index)) };
    });
  return [...held, {}].map((hold) => ({ ...written, schedule: { type: "overlap", first: 0, ...hold } }));
}

function finish(
  loaded: LoadedScenario,
  rule: ListRuleName,
  { finished, decision }: Judged,
  remarks: string[] = [],
): FinishedRun {
  const { result } = finished;
  const base = { checker: rule, invariant: "", ...LIST_RULES[rule] };
  let verdict: Verdict = { ...base, verdict: "holds", judged: 1 };
  const warnings: Warning[] = [];
  if (decision.type === "undecided") verdict = { ...base, verdict: "inconclusive", judged: 0, reason: decision.reason };
  else if (isViolation(decision.verdict.level)) {
    const headline =
      rule === "atomic"
        ? "A fault left a request half done"
        : "Two concurrent requests had a result that no sequential order has";
    verdict = { ...verdict, verdict: "violated", headline, violation: describeViolation(rule, decision.verdict) };
  } else if (isWarning(decision.verdict.level))
    warnings.push({ kind: "rule", rule, text: `${describeWarning(decision.verdict)}.`, nodes: [] });
  const notes = [...(result.notes ?? []), ...remarks];
  const whole = withWarnings({ ...withVerdict(result, verdict), ...(notes.length > 0 && { notes }) }, warnings);
  return { ...finished, result: maskFindings(whole, findScenarioSecrets(loaded.input)) };
}

/** Adds the verdict on its comparison to the result of a run. */
export function withVerdict(result: RunResult, verdict: Verdict): RunResult {
  const verdicts = [...result.verdicts.filter(({ checker }) => checker !== verdict.checker), verdict];
  const isOverruled = result.error !== undefined || result.outcome === "interrupted" || result.outcome === "violated";
  if (isOverruled || verdict.verdict === "holds" || verdict.verdict === "not-exercised") return { ...result, verdicts };
  return { ...result, verdicts, outcome: verdict.verdict, exitCode: exitCodeOf(verdict.verdict) };
}
