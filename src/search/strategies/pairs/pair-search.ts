// The strategy for the seeds of pairs: it screens a batch with rollbacks, and confirms each alarm in runs of its own.
import type { RunResult } from "../../../results/result.ts";
import type { Trace } from "../../../trace/trace.ts";
import type { Verdict } from "../../../results/verdict.ts";
import { buildRequestLog, type CallStep, type LoggedRequest } from "../../../explain/request-log.ts";
import { describeEarlyEnd, analyzeInFreshRuns, type FreshOptions } from "../../../examine/runs/compared.ts";
import { followScript } from "../../../races/scripted-client.ts";
import { createNodeNames } from "../../../lab/scenario/check-calls.ts";
import { LIST_RULES } from "../../../lab/scenario/list-rules.ts";
import { findScenarioSecrets } from "../../../lab/secrets/scenario-secrets.ts";
import { findFootprint } from "../../../races/call-watch.ts";
import { isViolation } from "../../../races/compare.ts";
import type { Observation, Analysis } from "../../../races/experiment.ts";
import { shareLocation } from "../../../races/gaps.ts";
import { describeWarning, formatSilencer, namePair } from "../../../races/violation.ts";
import { createJudgedFailure, type JudgedFailure } from "../../../examine/failure/signatures.ts";
import type { Trial, TrialOptions } from "../../../runner/failures/trial.ts";
import type { SearchStrategy } from "../seed.ts";
import type { List } from "./list.ts";
import { parsePairSeed } from "./pair-seeds.ts";
import { SharedRun, type TaskEnd } from "./shared-run.ts";
import { PairJudge, type Alarm } from "./pair-judge.ts";
import { TestCases } from "./test-cases.ts";
import type { ExperimentRef, PairTask, ListSurvey, PairReport } from "../../../races/pair-model.ts";
import { maskTexts } from "../../../text/secrets/secrets.ts";
import { createMask } from "../../../catalog/find-secrets.ts";
import { exitCodeOf } from "../../../lab/run/outcome.ts";
import { asChecked } from "../../../lab/run/warnings.ts";
import { listRunWarnings } from "../../../results/warnings.ts";
import type { Warning } from "../../../results/warning-kinds.ts";
import { examine } from "../../../examine/examine.ts";
import { ONE_SIMULATION } from "../../../examine/run-spec.ts";
import { withoutPlan } from "../../../plans/generate-plan.ts";

type Options = Pick<TrialOptions, "seed" | "signal">;

interface Batch extends Options {
  /** Its failures so far, by the call at which their alarms arose. */
  readonly confirmed: Map<string, JudgedFailure>;
}

/** Frames that identify the line of a call, through a wrapper or two. */
const FRAMES_COMPARED = 3;

export class PairSearch implements SearchStrategy {
  readonly #list: List;
  readonly #survey: ListSurvey;
  readonly #createJudge: () => PairJudge;

  constructor(list: List, survey: ListSurvey) {
    this.#list = list;
    this.#survey = survey;
    const shared = {
      list,
      survey,
      cases: new TestCases(list, survey),
      names: createNodeNames(list.testbedScenario.scenario),
    };
    this.#createJudge = () => new PairJudge(shared);
  }

  async run(given: TrialOptions): Promise<Trial> {
    const { batches, recording } = this.#survey;
    const tasks = batches[parsePairSeed(given.seed) ?? -1] ?? [];
    if (recording !== undefined && (recording.obstacle !== undefined || tasks.length === 0))
      return this.#skip(given.seed);
    const options = { seed: given.seed, ...(given.signal && { signal: given.signal }) };
    const { ends, result } = await this.#screen(tasks, options);
    const confirmed = new Map<string, JudgedFailure>();
    const pairs: Record<string, PairReport> = {};
    for (const [i, task] of tasks.entries()) {
      if (options.signal?.aborted === true) break;
      pairs[task.join("+")] = await this.#decide(task, ends[i] as TaskEnd, { ...options, confirmed });
    }
    const byFingerprint = new Map<string, JudgedFailure>();
    for (const one of confirmed.values()) byFingerprint.set(one.failure.fingerprint, one);
    const failures = [...byFingerprint.values()];
    const judgement = { result: summarize(result, Object.values(pairs)), failures };
    return {
      result: judgement.result,
      family: tasks[0]?.length === 1 ? "mixed" : "collisions",
      written: () => this.#list.testbedScenario,
      judgement,
      pairs,
    };
  }

  /** All scenarios of a recording get the same seeds. One without pairs for a seed counts a run that ends before its first event. */
  async #skip(seed: string): Promise<Trial> {
    const { loaded } = this.#list;
    const { result } = await examine({
      scenario: withoutPlan(loaded),
      ...ONE_SIMULATION,
      seed,
      signal: AbortSignal.abort(exitCodeOf("interrupted")),
    });
    const judgement = { result: summarize(result, []), failures: [] };
    return { result: judgement.result, family: "collisions", written: () => loaded, judgement, pairs: {} };
  }

  /** A run that breaks down leaves the remaining tasks to another one. */
  async #screen(tasks: readonly PairTask[], options: Options): Promise<{ ends: TaskEnd[]; result: RunResult }> {
    const ends: TaskEnd[] = [];
    for (;;) {
      const script = new SharedRun({
        list: this.#list,
        survey: this.#survey,
        tasks: tasks.slice(ends.length),
        createJudge: this.#createJudge,
      });
      const { result } = await examine({
        scenario: withoutPlan(this.#list.testbedScenario),
        ...options,
        ...ONE_SIMULATION,
        extensions: [followScript(script)],
        strict: false,
      });
      ends.push(...script.ends);
      if (script.ends.length === 0 || (result.error !== undefined && ends.length < tasks.length))
        ends.push({ result: { tried: 0 }, breakdown: script.testbed?.breakdown ?? describeEarlyEnd(result) });
      if (ends.length >= tasks.length || options.signal?.aborted === true) return { ends, result };
    }
  }

  /** Turns the screening of a task into its report. A screening that cannot be trusted is repeated in runs of their own. */
  async #decide(task: PairTask, screened: TaskEnd, batch: Batch): Promise<PairReport> {
    const isFresh = screened.breakdown?.breakdown === "rollback";
    const end = isFresh ? await this.#judgeAlone(task, "screened", batch) : screened;
    const report = await this.#report(task, end, batch);
    const isFalseAlarm = report.verdict !== "violated" && findViolation(end) !== undefined;
    if (!isFalseAlarm) return isFresh ? { ...report, isFresh } : report;
    // The screening ended at that alarm, so the later overlaps are still to be tried.
    const again = await this.#judgeAlone(task, "reference", batch);
    return { ...(await this.#report(task, again, batch)), isFresh: true };
  }

  async #judgeAlone(task: PairTask, use: FreshOptions["use"], { confirmed: _, ...options }: Batch): Promise<TaskEnd> {
    const judge = this.#createJudge();
    const end = await analyzeInFreshRuns(this.#list.testbedScenario, judge.run(task), { ...options, use });
    return { result: judge.result, ...(end.type === "broken" && { breakdown: end.breakdown }) };
  }

  async #report(task: PairTask, end: TaskEnd, { confirmed, ...options }: Batch): Promise<PairReport> {
    const { tried, alarm, obstacle = "its calls have no gap in which the other request fits", latest } = end.result;
    const rule = task.length === 1 ? "atomic" : "serializable";
    const base = { name: this.#nameTask(task), rule, tried } as const;
    const violation = findViolation(end);
    const crash = end.breakdown?.breakdown === "crash" ? latest : undefined;
    const suspects = violation?.testCases ?? (crash === undefined ? [] : [crash]);
    if (suspects.length > 0) {
      const site = violation === undefined || violation.site === "" ? base.name : violation.site;
      const failure = confirmed.get(site) ?? (await this.#confirm(suspects, site, options));
      if (failure !== undefined) {
        confirmed.set(site, failure);
        return { ...base, verdict: "violated" };
      }
    }
    if (end.breakdown !== undefined)
      return { ...base, verdict: "not-decided", text: this.#list.secrets.maskValues(end.breakdown.reason) };
    if (violation !== undefined)
      return {
        ...base,
        verdict: "not-decided",
        text: "an overlap had a result that no sequential order has, but not in a second run",
      };
    if (alarm !== undefined && (await this.#confirmWarning(alarm, options))) {
      const index = task.at(-1) ?? 0;
      // The next recording has other ids in its paths.
      const route = this.#survey.recording?.routes[index] ?? this.#list.facts[index]?.name ?? "";
      const text = describeWarning(alarm.judgement);
      return { ...base, verdict: "warning", text, silencer: formatSilencer(rule, [route]) };
    }
    return tried === 0 ? { ...base, verdict: "not-tried", text: obstacle } : { ...base, verdict: "holds" };
  }

  #nameTask([a, b]: PairTask): string {
    const { name = "" } = this.#list.facts[a] ?? {};
    if (b === undefined) return name;
    const { name: other = "" } = this.#list.facts[b] ?? {};
    return a !== b && name === other ? `${name}, steps ${a + 1} and ${b + 1}` : namePair([{ name }, { name: other }]);
  }

  async #confirm(
    testCases: readonly ExperimentRef[],
    site: string,
    options: Options,
  ): Promise<JudgedFailure | undefined> {
    for (const testCase of testCases) {
      const written = this.#list.write(testCase);
      const { result, trace } = await examine({ scenario: written, ...options, keepTrace: true, notesOrigins: true });
      if (result.outcome !== "violated" || trace === undefined) continue;
      const { failure, identity } = createJudgedFailure(result, trace);
      const fingerprint = findSignature({ result, trace }, site) ?? failure.fingerprint;
      const hidden = JSON.parse(
        findScenarioSecrets(written.input).replace(JSON.stringify(testCase), () => "*"),
      ) as ExperimentRef;
      const compared = result.verdicts.find(({ violation }) => violation?.comparison !== undefined);
      const verdict = compared && { verdict: maskTexts(compared, createMask({ result, trace })) };
      return { failure: { ...failure, fingerprint, recipe: hidden, ...verdict }, identity, written: () => written };
    }
    return undefined;
  }

  /** A warning is about the answers, so one run that gives the same ones confirms it. */
  async #confirmWarning({ testCases: [ref], judgement }: Alarm, options: Options): Promise<boolean> {
    const { schedule, bookkeeping } = ref as ExperimentRef;
    const testCase = this.#list.resolveCase(ref as ExperimentRef);
    const analysis = (function* (): Analysis<Observation> {
      return yield { ...testCase, schedule, bookkeeping };
    })();
    const end = await analyzeInFreshRuns(this.#list.testbedScenario, analysis, { ...options, use: "screened" });
    const format = ({ answers }: Observation): string =>
      answers
        .map((answer) => answer?.status)
        .sort()
        .join();
    return end.type === "finished" && format(end.result) === format(judgement.observation);
  }
}

function findViolation({ result: { alarm } }: TaskEnd): Alarm | undefined {
  return alarm !== undefined && isViolation(alarm.judgement.level) ? alarm : undefined;
}

/** Findings at one line of code, and about one table or key, are one. @returns `undefined` if another rule broke, as at a crash. */
function findSignature(run: { readonly result: RunResult; readonly trace: Trace }, site: string): string | undefined {
  const [verdict, other] = run.result.verdicts.filter(({ violation }) => violation !== undefined);
  const { hitCall, requests: [a, b] = [] } = verdict?.violation?.comparison ?? {};
  if (verdict?.violation?.comparison === undefined || other !== undefined) return undefined;
  const { calls } = buildRequestLog(run);
  const held = calls.find(({ call }) => call.id === hitCall);
  // Without a hold, the request with the stale write is known only if both are the same.
  const twice = a?.text === b?.text ? calls.find(({ call }) => call.id === a?.call)?.served : undefined;
  const stale =
    verdict.checker === "serializable" ? findStaleWrite(held === undefined ? twice : held.request, held) : undefined;
  const hit = stale ?? held;
  // All transactions of a service may end at one line.
  const { stack = [], call } = calls.find(({ call }) => call === hit?.call.commits?.at(-1)) ?? hit ?? {};
  const lines = stack.slice(0, FRAMES_COMPARED).map(({ file, line }) => `${file}:${line}`);
  // So may the queries of many routes, in a function that takes the name of the table.
  const table = call?.request.subject?.name ?? "";
  return `${verdict.checker}:${lines.length === 0 ? site : [...lines, table].join(" ").trim()}`;
}

/** Holds at several calls may open one race. It lies at the first later write to something that the request had read before. */
function findStaleWrite(request: LoggedRequest | undefined, held: CallStep | undefined): CallStep | undefined {
  const read: string[] = [];
  for (const step of request?.steps.filter((one) => one.type === "call") ?? []) {
    const { reads, writes } = findFootprint(step.call.request);
    const isBeforeHold = held !== undefined && step.record < held.record;
    if (!isBeforeHold && shareLocation(writes, read)) return step;
    if (isBeforeHold || held === undefined) read.push(...reads);
  }
  return undefined;
}

/** The result of a batch: its last run, with a verdict for all of its tasks. */
function summarize(last: RunResult, reports: readonly PairReport[]): RunResult {
  // That run has no rules of its own, because comparisons judge it.
  const run = asChecked(last);
  const { rule = "serializable" } = reports[0] ?? {};
  const open = reports.find(({ verdict }) => verdict === "not-decided");
  const isViolated = reports.some(({ verdict }) => verdict === "violated");
  const judged = reports.reduce((sum, { tried }) => sum + tried, 0);
  const outcome = isViolated ? "violated" : open === undefined ? "holds" : "inconclusive";
  const reason = open && `${open.name} could not be checked: ${open.text ?? ""}.`;
  const kind = outcome === "holds" && judged === 0 ? "not-exercised" : outcome;
  const verdict: Verdict = {
    checker: rule,
    invariant: "",
    ...LIST_RULES[rule],
    verdict: kind,
    judged,
    ...(reason && { reason }),
  };
  const { error: _, unproven: __, warnings: ___, ...rest } = run;
  const ofPairs = reports.flatMap(({ verdict: found, text = "" }): Warning[] =>
    found === "warning" ? [{ kind: "rule", rule, text, nodes: [] }] : [],
  );
  const warnings = [...ofPairs, ...listRunWarnings(run)];
  return {
    ...rest,
    ...(warnings.length > 0 && { warnings }),
    faults: [],
    verdicts: [verdict],
    outcome,
    exitCode: exitCodeOf(outcome),
  };
}
