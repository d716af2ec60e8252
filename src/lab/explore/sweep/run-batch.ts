import type { RunResult } from "../../../trace/result.ts";
import { runScenario } from "../../run/run-scenario.ts";
import { asNonDeterministic } from "../../run/verify.ts";
import type { LoadedScenario } from "../../scenario/model.ts";
import { regeneratePlan, undrawn } from "../../plan/generate-plan.ts";
import { createFailure, fingerprintOf } from "../failure.ts";
import { RunIndex, type RunNumber, type RunRange, type SweepPlan } from "./plan.ts";
import { lineProbes, ownProbes, ProbeSet } from "./probes.ts";
import { sumOutcomes, countRun, type Outcomes, type BatchResult } from "./statistics.ts";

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
    const loaded = await resolveScenario(source, scenario, seed);
    const run = await runSeed(loaded, { seed, strict: place % STRICT_EVERY === 0, signal });
    if (run === undefined) break;
    const { result, probes, fingerprint } = run;
    const failures = fingerprint === undefined ? [] : [createFailure(place, result, fingerprint)];
    const tally = countRun({
      place,
      result,
      probes: probes.happened(),
      sometimes: probes.ownHappened(),
      written: writtenFaults(source, scenario),
    });
    outcomes.push({ tallies: { [scenario]: tally }, failures });
    options.onRun?.({ place, exitCode: result.exitCode, what: failures[0]?.what[0] ?? "" });
  }
  return { from: unit.from, to: place, ...sumOutcomes(outcomes) };
}

/** The scenario a seed of a sweep runs. */
export async function resolveScenario(source: SweepSource, index: number, seed: string): Promise<LoadedScenario> {
  const loaded = source.scenarios[index];
  if (loaded === undefined) throw new RangeError(`The sweep has no scenario ${index}.`);
  return isDrawn(source, loaded) ? regeneratePlan(loaded, seed) : undrawn(loaded);
}

function isDrawn({ plan: { plans } }: SweepSource, { scenario }: LoadedScenario): boolean {
  return plans === "random" || (plans === "scenario" && scenario.plan !== undefined);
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

/**
 * Runs without records. A failed run is repeated with them, which also checks its determinism.
 *
 * @returns `undefined` if it was aborted.
 */
async function runSeed(
  loaded: LoadedScenario,
  { strict, ...options }: { readonly seed: string; readonly strict: boolean; readonly signal: AbortSignal },
): Promise<(JudgedRun & { readonly probes: ProbeSet }) | undefined> {
  const { scenario } = loaded;
  const isOver = (): boolean => options.signal.aborted;
  let probes = new ProbeSet();
  const listeners = (): ProbeSet["listeners"] => {
    probes = new ProbeSet(ownProbes(scenario), lineProbes(scenario));
    return probes.listeners;
  };
  const { result } = await runScenario(loaded, { ...options, strict, listeners });
  if (isOver()) return undefined;
  if (result.exitCode === 0) return { result, probes };
  const { result: second, trace } = await runScenario(loaded, { ...options, keepTrace: true });
  if (trace === undefined || isOver()) return undefined;
  return { ...ofTwo(result, second, () => fingerprintOf(second, trace)), probes };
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
