import type { RunResult } from "../../../trace/result.ts";
import { regeneratePlan, runScenario } from "../../plan/run-scenario.ts";
import { asNonDeterministic } from "../../run/verify.ts";
import type { LoadedScenario } from "../../scenario/model.ts";
import { undrawn } from "../../plan/generate-plan.ts";
import type { Survey } from "../../plan/survey.ts";
import type { ScenarioSearch } from "../sites/search-run.ts";
import { createFailure, fingerprintOf, maskFailures, type Failure } from "../failure.ts";
import { countUndecided, isFinding, listFailures } from "../signatures.ts";
import { RunIndex, type RunNumber, type RunRange, type SweepPlan } from "./plan.ts";
import { ProbeSet } from "./probes.ts";
import { sumOutcomes, countRun, type Outcomes, type BatchResult, type RunStatistics } from "./statistics.ts";

/** Plan and scenarios of a sweep, in the process that runs them. */
export interface SweepSource {
  readonly plan: SweepPlan;
  /** In the plan's order. */
  readonly scenarios: readonly LoadedScenario[];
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
    const seed = places.seedOf(place);
    const strict = place % STRICT_EVERY === 0;
    const run = await (source.plan.plans === "search" ? searchSeed : sweepSeed)(source, scenario, {
      seed,
      strict,
      signal,
    });
    if (run === undefined) break;
    const { result, probes } = run;
    const failures = run.failures.map((failure) => ({ ...failure, place }));
    const tally = countRun({
      place,
      result,
      probes: probes.happened(),
      sometimes: probes.ownHappened(),
      written: writtenFaults(source, scenario),
    });
    outcomes.push({ tallies: { [scenario]: { ...tally, ...run.coverage } }, failures });
    const found = failures.map(({ fingerprint }) => fingerprint);
    const search = run.coverage && {
      sites: Object.keys(run.coverage.sites).map((site) => `${scenario} ${site}`),
      found,
    };
    options.onRun?.({ place, exitCode: result.exitCode, what: failures[0]?.what[0] ?? "", ...search });
  }
  return { from: unit.from, to: place, ...sumOutcomes(outcomes) };
}

/** The scenario a seed of a sweep runs. */
export async function resolveScenario(source: SweepSource, index: number, seed: string): Promise<LoadedScenario> {
  const loaded = source.scenarios[index];
  if (loaded === undefined) throw new RangeError(`The sweep has no scenario ${index}.`);
  if (source.plan.plans === "search") return (await (await findSearch(source, index)).run({ seed })).written();
  return isDrawn(source, loaded) ? regeneratePlan(loaded, seed) : undrawn(loaded);
}

function isDrawn({ plan: { plans } }: SweepSource, { scenario }: LoadedScenario): boolean {
  return plans === "random" || plans === "search" || (plans === "scenario" && scenario.plan !== undefined);
}

/** Names of the faults that every run of a scenario has; `undefined` where all are its own. */
function writtenFaults(source: SweepSource, index: number): ReadonlySet<string> | undefined {
  const loaded = source.scenarios[index];
  if (loaded === undefined || !isDrawn(source, loaded)) return undefined;
  const { plan, faults } = loaded.scenario;
  return new Set(plan === undefined ? [] : faults.map(({ id, kind }) => id ?? kind));
}

interface JudgedRun {
  readonly result: RunResult;
  /** Of a run that did not pass. */
  readonly fingerprint?: string;
}

interface SeedOptions {
  readonly seed: string;
  readonly strict: boolean;
  readonly signal: AbortSignal;
}

interface SeedRun {
  readonly result: RunResult;
  readonly probes: ProbeSet;
  readonly failures: readonly Omit<Failure, "place">[];
  readonly coverage?: Required<Pick<RunStatistics, "families" | "sites" | "undecided">>;
}

/** Probes for each attempt of a run; `latest` returns those of the last one. */
function watchProbes({ scenario }: LoadedScenario): { listeners: () => ProbeSet["listeners"]; latest: () => ProbeSet } {
  let probes = new ProbeSet(scenario);
  const listeners = (): ProbeSet["listeners"] => {
    probes = new ProbeSet(scenario);
    return probes.listeners;
  };
  return { listeners, latest: () => probes };
}

/**
 * Runs without records. A failed run is repeated with them, which also checks its determinism.
 *
 * @returns `undefined` if it was aborted.
 */
async function sweepSeed(
  source: SweepSource,
  index: number,
  { strict, ...options }: SeedOptions,
): Promise<SeedRun | undefined> {
  const loaded = await resolveScenario(source, index, options.seed);
  const isOver = (): boolean => options.signal.aborted;
  const { listeners, latest } = watchProbes(loaded);
  const { result: first } = await runScenario(loaded, { ...options, strict, listeners });
  if (isOver()) return undefined;
  if (first.exitCode === 0) return { result: first, probes: latest(), failures: [] };
  const { result: second, trace } = await runScenario(loaded, { ...options, keepTrace: true });
  if (trace === undefined || isOver()) return undefined;
  const { result, fingerprint } = ofTwo(first, second, () => fingerprintOf(second, trace));
  return {
    result,
    probes: latest(),
    failures: fingerprint === undefined ? [] : maskFailures([createFailure(0, result, fingerprint)], { result, trace }),
  };
}

/** Like {@link sweepSeed}; the repetition has the faults as a list. A run that a fault left undecided is no failure. */
async function searchSeed(
  source: SweepSource,
  index: number,
  { strict, ...options }: SeedOptions,
): Promise<SeedRun | undefined> {
  const isOver = (): boolean => options.signal.aborted;
  const { listeners, latest } = watchProbes(source.scenarios[index] as LoadedScenario);
  const {
    result: first,
    family,
    hits,
    written,
  } = await (await findSearch(source, index)).run({ ...options, strict, listeners });
  if (isOver()) return undefined;
  const sites: Record<string, Record<string, number>> = {};
  for (const { site, action } of hits) (sites[site] ??= {})[action.name] = (sites[site][action.name] ?? 0) + 1;
  const done = (result: RunResult, failures: SeedRun["failures"]): SeedRun => ({
    result,
    probes: latest(),
    failures: failures.map((failure) => ({ ...failure, family })),
    coverage: {
      sites,
      families: { [family]: { [result.outcome]: 1 } },
      undecided: failures.length > 0 ? {} : countUndecided(result),
    },
  });
  if (!isFinding(first)) return done(first, []);
  const { result: second, trace } = await runScenario(written(), { ...options, keepTrace: true });
  if (trace === undefined || isOver()) return undefined;
  const { result, fingerprint } = ofTwo(first, second, () => "");
  if (fingerprint === undefined) return done(result, []);
  const failures = fingerprint === "" ? listFailures(result, trace) : [createFailure(0, result, fingerprint)];
  return done(result, maskFailures(failures, { result, trace }));
}

const searches = new WeakMap<SweepSource, ScenarioSearch[]>();

async function findSearch(source: SweepSource, index: number): Promise<ScenarioSearch> {
  const { ScenarioSearch } = await import("../sites/search-run.ts");
  const known = searches.get(source) ?? [];
  searches.set(source, known);
  return (known[index] ??= new ScenarioSearch(
    source.scenarios[index] as LoadedScenario,
    source.plan.scenarios[index]?.survey as Survey,
  ));
}

/**
 * Combines two runs of one seed.
 *
 * @param first  Failed run without records.
 * @param second  Run with records; messages are frozen.
 * @param fingerprint  Of the second run.
 */
export function ofTwo(first: RunResult, second: RunResult, fingerprint: () => string): JudgedRun {
  if (second.digest === first.digest) return { result: first, fingerprint: fingerprint() };
  // A starved run is incomplete, and proves nothing.
  if (first.error?.code === "STARVED" && second.exitCode === 0) return { result: second };
  // A message that was changed after it was sent is an error where messages are frozen.
  if (second.error !== undefined || first.error?.code === "STARVED")
    return { result: second, fingerprint: fingerprint() };
  const differing = asNonDeterministic(first, { holds: false, secondDigest: second.digest });
  return { result: differing, fingerprint: "non-deterministic" };
}
