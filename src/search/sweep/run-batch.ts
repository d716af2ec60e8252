import type { RunResult } from "../../trace/result.ts";
import type { LoadedScenario, ScenarioInput } from "../../lab/scenario/model.ts";
import type { Failure, RunNumber } from "../findings/failure.ts";
import { describeUndecided } from "../findings/signatures.ts";
import { RunIndex, type RunRange, type SweepPlan } from "./plan.ts";
import { ProbeSet } from "./probes.ts";
import { sumOutcomes, countRun, type Outcomes, type BatchResult, type RunStatistics } from "./statistics.ts";
import type { Budget } from "../../runner/plans/budget.ts";
import { judgeEveryExit, judgeViolations, withAssertion, type Assertion } from "../findings/judges.ts";
import { keepFailedRuns, type FailedRun } from "../findings/failed-runs.ts";
import { judgeSeed, KnownFailures } from "./judge-seed.ts";
import { getOrAdd } from "../../trace/maps.ts";
import { runExclusively } from "../../runner/run-alone.ts";
import { createStrategy } from "../strategies/strategies.ts";
import { createRerun, type Judge, type Strategy, type Trial } from "../findings/trial.ts";
import { describeDraft, nameShrunkScenario } from "../findings/shrunk-file.ts";
import { asChecked } from "../../lab/run/warnings.ts";

/** Plan and scenarios of a sweep, in the process that runs them. */
export interface SweepSource {
  readonly plan: SweepPlan;
  /** In the plan's order. */
  readonly scenarios: readonly LoadedScenario[];
  /** @internal True if the sweep ends at its first failure. */
  readonly isBailing?: boolean | undefined;
  /** @internal Settings of a search in a test, which only this process can run. */
  readonly local?: { readonly budget?: Budget | undefined; readonly assert?: Assertion | undefined } | undefined;
}

interface BatchOptions {
  /** Aborts the current run and ends the batch. */
  readonly signal?: AbortSignal;
  onStart?(place: RunNumber): void;
  onRun?(run: RunEvent): void;
}

/** A run of a sweep has ended. */
export interface RunEvent {
  readonly place: RunNumber;
  readonly exitCode: number;
  /** First failed item: a checker or an expectation; `""` for a passing run. */
  readonly what: string;
  /** In a search: the sites that the run hit, each after the index of its scenario, and the signatures of its failures. */
  readonly sites?: readonly string[];
  readonly found?: readonly string[];
  /** @internal Of a seed with incidents, which may have taken many runs: the one that counts, as a scenario. */
  readonly written?: ScenarioInput;
  /** @internal In a search: its failures, each with its run as a scenario, and as a finding that is not yet shrunk. */
  readonly drafts?: readonly {
    readonly failure: Failure;
    readonly written: ScenarioInput;
    readonly input: ScenarioInput;
  }[];
}

/**
 * One run in so many freezes its messages, which detects programs that change a message after sending it, and costs a
 * third of the time. It is chosen by its place, so that every way to cut a sweep into shards gives the same runs.
 */
const STRICT_EVERY = 50;

/** Runs a batch. @returns its result; partial only after an abort. */
export async function runBatch(source: SweepSource, unit: RunRange, options: BatchOptions = {}): Promise<BatchResult> {
  const places = new RunIndex(source.plan);
  const signal = options.signal ?? new AbortController().signal;
  const outcomes: Outcomes[] = [];
  let place = unit.from;
  for (; place < unit.to && !signal.aborted; place++) {
    options.onStart?.(place);
    const scenario = places.resolveScenario(place);
    const run = await runSeed(source, { scenario, place, seed: places.seedOf(place), signal });
    if (run === undefined) break;
    outcomes.push(run.outcomes);
    options.onRun?.(run.event);
  }
  return { from: unit.from, to: place, ...sumOutcomes(outcomes) };
}

interface SeedOptions {
  /** Its index in the plan. */
  readonly scenario: number;
  readonly place: RunNumber;
  readonly seed: string;
  readonly signal: AbortSignal;
}

/** One turn of the loop: run, judge and count. @returns `undefined` if it was aborted. */
async function runSeed(
  source: SweepSource,
  { scenario, place, seed, signal }: SeedOptions,
): Promise<{ readonly outcomes: Outcomes; readonly event: RunEvent } | undefined> {
  const strategy = await findStrategy(source, scenario);
  const judge = createJudge(source);
  const isOver = (): boolean => signal.aborted;
  let probes: ProbeSet | undefined;
  // A starved run starts again, with new probes.
  const listeners = (): ProbeSet["listeners"] =>
    (probes = new ProbeSet((source.scenarios[scenario] as LoadedScenario).scenario)).listeners;
  const strict = place % STRICT_EVERY === 0;
  const loaded = source.scenarios[scenario] as LoadedScenario;
  const known = findKnownFailures(source, loaded);
  const isBrief = judge.readsAllRecords !== true && known?.areFrequent === true;
  const keepTrace = judge.readsAllRecords === true || isBrief;
  const confirmedRules = known?.rules ?? [];
  const options = { seed, signal, strict, keepTrace, isBrief, listeners, confirmedRules, isBailing: source.isBailing };
  const trial = await runExclusively(() => strategy.run(options));
  if (isOver()) return undefined;
  checkMachine(trial.result);
  const rerun = createRerun(seed, signal, { confirmedRules: [...confirmedRules, ...(trial.confirmedRules ?? [])] });
  const { result: judged, failed } = await judgeSeed(trial, { judge, rerun, known: isBrief ? known : undefined });
  // Some runs of a search have no fault, so only all together can have checked nothing.
  const result = source.plan.plans === "search" ? asChecked(judged) : judged;
  if (isOver()) return undefined;
  checkMachine(result);
  const { family } = trial;
  if (family !== undefined && failed.length > 0) keepFailedRuns(loaded, failed);
  const failures = failed.map(({ failure }) => ({ place, ...failure }));
  known?.addRun(failures);
  const undecided = failures.length > 0 || result.exitCode === 0 ? [] : [{ place, ...describeUndecided(result) }];
  const counted = { probes: probes?.happened() ?? {}, sometimes: probes?.ownHappened() ?? {} };
  const tally = countRun({ place, result, ...counted, written: strategy.writtenFaults });
  const coverage = family && countCoverage(trial, result, undecided);
  const note = coverage && failures.length === 0 && result.warnings?.find(({ kind }) => kind === "endless-work")?.text;
  const endless = typeof note === "string" && { endless: { runs: 1, place, seed, note } };
  const search = coverage && {
    sites: Object.keys(coverage.sites).map((site) => `${scenario} ${site}`),
    found: failures.map(({ fingerprint }) => fingerprint),
    ...(trial.incidents && { written: trial.written().input }),
    ...(failures.length > 0 && { drafts: listDrafts(failed, place) }),
  };
  return {
    outcomes: {
      tallies: { [scenario]: { ...tally, ...coverage, ...endless, ...listReports(trial, place) } },
      failures,
      undecided,
    },
    event: { place, exitCode: result.exitCode, what: failures[0]?.what[0] ?? "", ...search },
  };
}

function listReports({ pairs, incidents }: Trial, place: RunNumber): Pick<RunStatistics, "pairs" | "incidents"> {
  const placed = Object.entries(incidents ?? {}).map(([id, outcome]) => [id, { ...outcome, place }] as const);
  return { ...(pairs && { pairs }), ...(placed.length > 0 && { incidents: Object.fromEntries(placed) }) };
}

/** A failure of the real machine says nothing about a seed, so it ends the sweep instead of becoming a finding. */
function checkMachine({ error, seed }: RunResult): void {
  if (error?.code === "MACHINE_FAILED") throw new Error(`Seed ${seed} was aborted. ${error.message}`);
}

function listDrafts(failed: readonly FailedRun[], place: RunNumber): NonNullable<RunEvent["drafts"]> {
  return failed.map((run) => {
    const { seed, what } = run.failure;
    const { input } = run.written();
    const name = nameShrunkScenario(input.name, seed, what[0] ?? "");
    return { failure: { place, ...run.failure }, written: input, input: describeDraft(input, { name, seed }, run) };
  });
}

const knownFailures = new WeakMap<SweepSource, Map<LoadedScenario, KnownFailures>>();

/** Absent outside a search, and for the project's own programs on ports, whose repetition also shows that they change a sent message. */
function findKnownFailures(source: SweepSource, loaded: LoadedScenario): KnownFailures | undefined {
  if (source.plan.plans !== "search" || loaded.scenario.catalog.code.program.size > 0) return undefined;
  const ofSource = knownFailures.get(source) ?? new Map<LoadedScenario, KnownFailures>();
  knownFailures.set(source, ofSource);
  return getOrAdd(ofSource, loaded, () => new KnownFailures());
}

function countCoverage(
  { family = "mixed", hits = [], tactics, tacticEffects, isVariationDropped }: Trial,
  { outcome }: RunResult,
  undecided: readonly Failure[],
): Required<Pick<RunStatistics, "families" | "sites" | "undecided">> &
  Pick<RunStatistics, "tactics" | "tacticEffects"> {
  const sites: Record<string, Record<string, number>> = {};
  for (const { site, action } of hits) (sites[site] ??= {})[action.name] = (sites[site][action.name] ?? 0) + 1;
  const reasons = Object.fromEntries(undecided.map(({ fingerprint }) => [fingerprint, 1]));
  const episodes: Record<string, number> = {};
  for (const tactic of tactics ?? []) episodes[tactic] = (episodes[tactic] ?? 0) + 1;
  return {
    sites,
    ...(tactics && { tactics: episodes }),
    ...(tacticEffects && { tacticEffects }),
    families: { [family]: { [outcome]: 1, ...(isVariationDropped === true && { dropped: 1 }) } },
    undecided: reasons,
  };
}

export function createJudge({ plan, local }: SweepSource): Judge {
  const judge = plan.plans === "search" ? judgeViolations : judgeEveryExit;
  return local?.assert === undefined ? judge : withAssertion(judge, local.assert);
}

const strategies = new WeakMap<SweepSource, Promise<Strategy>[]>();

/** @param index  Of the scenario in the plan. */
export function findStrategy(source: SweepSource, index: number): Promise<Strategy> {
  const { plan, scenarios, local } = source;
  const loaded = scenarios[index];
  if (loaded === undefined) throw new RangeError(`The sweep has no scenario ${index}.`);
  const known = strategies.get(source) ?? [];
  strategies.set(source, known);
  const { survey, list } = plan.scenarios[index] ?? {};
  return (known[index] ??= createStrategy(loaded, { plans: plan.plans, survey, list, budget: local?.budget }));
}
