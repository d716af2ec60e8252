import { withAllRulesJudged } from "../../plans/generate-plan.ts";
import type { RunResult } from "../../results/result.ts";
import type { LoadedScenario, ScenarioInput } from "../../lab/scenario/model.ts";
import type { Failure, RunNumber } from "../../examine/failure/failure.ts";
import { describeUndecided } from "../../examine/failure/signatures.ts";
import { RunIndex, type RunRange, type SweepPlan, type SweptScenario } from "./plan.ts";
import { ProbeSet } from "./probes.ts";
import { sumOutcomes, countRun, type Outcomes, type BatchResult, type RunStatistics } from "./statistics.ts";
import type { Budget } from "../../plans/budget.ts";
import { judgeEveryExit, judgeViolations, withAssertion, type Assertion } from "../../runner/failures/judges.ts";
import { keepFailedRuns, type FailedRun } from "../findings/failed-runs.ts";
import { judgeSeed, SeenFailures } from "./judge-seed.ts";
import { createStrategy } from "../strategies/strategies.ts";
import { createRerun, type Judge, type Strategy, type Trial } from "../../runner/failures/trial.ts";
import { describeDraft, nameShrunkScenario } from "../findings/shrunk-file.ts";
import { asChecked } from "../../lab/run/warnings.ts";
import type { IncidentOutcome } from "../../runner/failures/incident-outcome.ts";
import { parseTimingSeed } from "../../suite/incidents/timings.ts";
import { foldRuns } from "./fold-runs.ts";
import { isUndecidedExit, worstExitCode } from "../../lab/run/outcome.ts";
import { selectOutageMetrics } from "../../results/metrics.ts";
import { countMetrics, listDrawn } from "./count-metrics.ts";
import { readMainItem } from "../../examine/failure/stored-names.ts";
import { noteReached } from "./progress.ts";
import { SystemWatch } from "./system-watch.ts";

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
  readonly onIncident?: ((incident: IncidentEvent) => void) | undefined;
}

/** A timing of an incident has ended. Its seed may have further ones. */
export interface IncidentEvent {
  /** Its index in the plan. */
  readonly scenario: number;
  readonly id: string;
  readonly outcome: IncidentOutcome & { readonly place: RunNumber };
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
/** The facts for the page cost about two storms. Most failures come sooner than so many seeds, and should not wait for that. */
const FACTS_AFTER = 20;

/** Runs a batch. @returns its result; partial only after an abort. */
export async function runBatch(source: SweepSource, unit: RunRange, options: BatchOptions = {}): Promise<BatchResult> {
  const places = new RunIndex(source.plan);
  const signal = options.signal ?? new AbortController().signal;
  const outcomes: Outcomes[] = [];
  let place = unit.from;
  for (; place < unit.to && !signal.aborted; place++) {
    options.onStart?.(place);
    const scenario = places.resolveScenario(place);
    const index = places.findSeedIndex(place);
    const turn = {
      isFirst: index === 0,
      measuresFacts: index === Math.min(FACTS_AFTER, places.countRunsOf(scenario, { from: 0, to: places.total }) - 1),
    };
    const seed = { scenario, place, seed: places.seedOf(place), ...turn, signal };
    const run = await runSeed(source, seed, options.onIncident);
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
  /** True for the first seed of its scenario. */
  readonly isFirst: boolean;
  readonly measuresFacts: boolean;
  readonly signal: AbortSignal;
}

interface CountedSeed {
  readonly outcomes: Outcomes;
  readonly event: RunEvent;
}

/** A seed counts as one run, also if it stands for several. @returns `undefined` if it was aborted. */
async function runSeed(
  source: SweepSource,
  options: SeedOptions,
  onIncident: BatchOptions["onIncident"],
): Promise<CountedSeed | undefined> {
  const { scenario, place } = options;
  const { listRuns } = await findStrategy(source, scenario);
  const runs: CountedSeed[] = [];
  for (const seed of listRuns?.(options.seed) ?? [options.seed]) {
    const run = await runTrial(source, { ...options, seed });
    if (run === undefined) return undefined;
    runs.push(run);
    for (const [id, outcome] of Object.entries(run.outcomes.tallies[scenario]?.incidents ?? {}))
      onIncident?.({ scenario, id, outcome });
    if (source.isBailing === true && run.outcomes.failures.length > 0 && !isUndecidedExit(run.event.exitCode)) break;
  }
  if (runs.length === 1) return runs[0];
  const outcomes = foldRuns(
    runs.map((run) => run.outcomes),
    scenario,
  );
  const events = runs.map(({ event }) => event);
  const drafts = events.flatMap((event) => event.drafts ?? []);
  const event = {
    place,
    exitCode: worstExitCode(events.map(({ exitCode }) => exitCode)),
    what: nameFirst(outcomes.failures),
    sites: events.flatMap(({ sites = [] }) => sites),
    found: outcomes.failures.map(({ fingerprint }) => fingerprint),
    ...(drafts.length > 0 && { drafts }),
  };
  return { outcomes, event };
}

/** One turn of the loop: run, judge and count. @returns `undefined` if it was aborted. */
async function runTrial(
  source: SweepSource,
  { scenario, place, seed, isFirst, measuresFacts, signal }: SeedOptions,
): Promise<CountedSeed | undefined> {
  const strategy = await findStrategy(source, scenario);
  const judge = await createJudge(source, scenario);
  const isOver = (): boolean => signal.aborted;
  const loaded = source.scenarios[scenario] as LoadedScenario;
  const isSweep = source.plan.plans !== "search";
  const watched = { readsLinks: isSweep && isFirst, writtenFaults: isSweep ? strategy.writtenFaults : undefined };
  let probes: ProbeSet | undefined;
  let system = new SystemWatch(loaded.scenario, watched);
  // A starved run starts again, with new probes.
  const listeners = (): ProbeSet["listeners"] => {
    probes = new ProbeSet(loaded.scenario);
    system = new SystemWatch(loaded.scenario, watched);
    return [...probes.listeners, ...system.listeners];
  };
  const strict = place % STRICT_EVERY === 0;
  const known = findSeenFailures(source, loaded);
  const isBrief = judge.readsAllRecords !== true && known?.areFrequent === true;
  const keepTrace = judge.readsAllRecords === true || isBrief;
  // Neither the seed of a sweep nor the row of an incident may depend on what else this process has run.
  const confirmedRules = isSweep || parseTimingSeed(seed) !== undefined ? [] : (known?.rules ?? []);
  const options = { seed, signal, strict, keepTrace, isBrief, listeners, proof: { confirmedRules } };
  const trial = await strategy.run(options);
  if (isOver()) return undefined;
  checkMachine(trial.result);
  const rerun = createRerun(seed, signal, { proof: options.proof });
  const {
    result: judged,
    failed,
    knownIds,
  } = await judgeSeed(trial, { judge, rerun, known: isBrief ? known : undefined });
  // Some runs of a search have no fault, so only all together can have checked nothing.
  const result = source.plan.plans === "search" ? asChecked(judged) : judged;
  if (isOver()) return undefined;
  checkMachine(result);
  const { family } = trial;
  if (family !== undefined && failed.length > 0) keepFailedRuns(loaded, failed);
  const drawn = isSweep && failed.length > 0 ? listDrawn(loaded, result) : [];
  const failures = failed.map(({ failure }) => ({ place, ...failure, ...(drawn.length > 0 && { drawn }) }));
  known?.addRun(failures);
  const undecided = failures.length > 0 || result.exitCode === 0 ? [] : [{ place, ...describeUndecided(result) }];
  const counted = { probes: probes?.happened() ?? {}, sometimes: probes?.ownHappened() ?? {} };
  const measured = isSweep && countMetrics(loaded, { place, result });
  const tally = { ...countRun({ place, result, ...counted, written: strategy.writtenFaults }), ...measured };
  const coverage = family && countCoverage(trial, result, undecided);
  const note = coverage && failures.length === 0 && result.warnings?.find(({ kind }) => kind === "endless-work")?.text;
  const endless = typeof note === "string" && { endless: { runs: 1, place, seed, note } };
  const search = coverage && {
    sites: Object.keys(coverage.sites).map((site) => `${scenario} ${site}`),
    found: failures.map(({ fingerprint }) => fingerprint),
    ...(failures.length > 0 && { drafts: listDrafts(failed, place) }),
  };
  // The facts take a few further runs. The variants of a matrix share them, and a failure does not wait for them.
  const needsFacts = measuresFacts && failures.length === 0 && isFirstVariant(source.plan, scenario);
  const facts = needsFacts ? await strategy.listFacts?.() : undefined;
  const whole = {
    ...tally,
    ...system.read(result, place),
    ...(facts?.[0] !== undefined && { facts }),
    ...coverage,
    ...endless,
    ...(trial.droppedVariation !== undefined && { unvaried: { runs: 1, place, seed, note: trial.droppedVariation } }),
    ...listReports(trial, { place, knownIds, failures }),
  };
  const swept = source.plan.scenarios[scenario] as SweptScenario;
  const reached = !isSweep && { firstRuns: noteReached(swept, whole, place) };
  return {
    outcomes: { tallies: { [scenario]: { ...whole, ...reached } }, failures, undecided },
    event: { place, exitCode: result.exitCode, what: nameFirst(failures), ...search },
  };
}

function isFirstVariant({ scenarios }: SweepPlan, index: number): boolean {
  const { variant, path } = scenarios[index] as SweptScenario;
  const previous = scenarios[index - 1];
  return variant === undefined || previous?.path !== path || previous.variant?.of !== variant.of;
}

function nameFirst([first]: readonly Failure[]): string {
  return first === undefined ? "" : readMainItem(first);
}

function listReports(
  { pairs, incidents }: Trial,
  {
    place,
    knownIds,
    failures,
  }: { readonly place: RunNumber; readonly knownIds: readonly string[]; readonly failures: readonly Failure[] },
): Pick<RunStatistics, "pairs" | "incidents" | "known"> {
  const known = knownIds.length > 0 && failures.length === 0 && ({ isKnown: true } as const);
  const placed = Object.entries(incidents ?? {}).map(([id, outcome]) => {
    const metrics = outcome.metrics && { metrics: selectOutageMetrics(outcome.metrics) };
    return [id, { ...outcome, ...metrics, ...known, place }] as const;
  });
  return {
    ...(pairs && { pairs }),
    ...(placed.length > 0 && { incidents: Object.fromEntries(placed) }),
    ...(knownIds.length > 0 && { known: Object.fromEntries(knownIds.map((id) => [id, 1])) }),
  };
}

/** A failure of the real machine says nothing about a seed, so it ends the sweep instead of becoming a finding. */
function checkMachine({ error, seed }: RunResult): void {
  if (error?.code === "MACHINE_FAILED") throw new Error(`Seed ${seed} was aborted. ${error.message}`);
}

function listDrafts(failed: readonly FailedRun[], place: RunNumber): NonNullable<RunEvent["drafts"]> {
  return failed.map((run) => {
    const { seed } = run.failure;
    const { input } = run.written();
    const name = nameShrunkScenario(input.name, seed, readMainItem(run.failure));
    return { failure: { place, ...run.failure }, written: input, input: describeDraft(input, { name, seed }, run) };
  });
}

const seenFailures = new WeakMap<SweepSource, Map<LoadedScenario, SeenFailures>>();

/** Absent for the project's own programs on ports, whose repetition also shows that they change a sent message. */
function findSeenFailures(source: SweepSource, loaded: LoadedScenario): SeenFailures | undefined {
  if (loaded.scenario.catalog.code.program.size > 0) return undefined;
  const ofSource = seenFailures.get(source) ?? new Map<LoadedScenario, SeenFailures>();
  seenFailures.set(source, ofSource);
  return ofSource.getOrInsertComputed(loaded, () => new SeenFailures());
}

function countCoverage(
  { family = "mixed", hits = [], tactics, tacticEffects, droppedVariation }: Trial,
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
    families: { [family]: { [outcome]: 1, ...(droppedVariation !== undefined && { dropped: 1 }) } },
    undecided: reasons,
  };
}

/** @param index  Of the scenario in the plan. */
export async function createJudge(
  { plan, local }: SweepSource,
  index: number,
  { groupsCrashes = true } = {},
): Promise<Judge> {
  let judge = judgeEveryExit;
  if (plan.plans === "search") {
    const { withFailureIds } = await import("../findings/known-failures.ts");
    judge = withFailureIds(judgeViolations, { known: plan.scenarios[index]?.known ?? [], groupsCrashes });
  }
  return local?.assert === undefined ? judge : withAssertion(judge, local.assert);
}

const strategies = new WeakMap<SweepSource, Promise<Strategy>[]>();

/** @param index  Of the scenario in the plan. */
export function findStrategy(source: SweepSource, index: number): Promise<Strategy> {
  const { plan, scenarios, local } = source;
  const given = scenarios[index];
  if (given === undefined) throw new RangeError(`The sweep has no scenario ${index}.`);
  const known = strategies.get(source) ?? [];
  strategies.set(source, known);
  const { survey, list, incidents = [], known: accepted = [] } = plan.scenarios[index] ?? {};
  const loaded = accepted.length > 0 ? withAllRulesJudged(given) : given;
  const lengths = new Map(incidents.map(({ name = "", length }) => [name, { length }]));
  return (known[index] ??= createStrategy(loaded, { plans: plan.plans, survey, list, lengths, budget: local?.budget }));
}
