// How much of a search goes into shrinking. Nothing here reads a clock, so a busy machine saves the same finding.
import type { Failure } from "../../examine/failure/failure.ts";
import type { ShrinkLimits } from "../shrink/finding.ts";
import type { ShrinkStage } from "../shrink/shrink.ts";
import { RunIndex, type SweepPlan } from "./plan.ts";
import type { SweepResult } from "./result.ts";
import type { SearchFinding } from "./shrink-failures.ts";
import type { ScenarioInput } from "../../lab/scenario/model.ts";
import { listTestedFaults } from "../../lab/scenario/start-order.ts";
import { parseTimingSeed } from "../../suite/incidents/timings.ts";

const RUNS_OF_SERVICE = { cause: 100, polish: 100 };
/** The trials for the cause of a cluster's failure are short, and limited by their events. Together they cost about so many runs. */
const RUNS_OF_CLUSTER = { cause: 15, polish: 16 };
const RUNS_OF_SINGLE_FAULT = 6;
/** Long runs get fewer trials: in each stage, as many as write so many records, but at least `runsMin`. */
const WORK = { records: 2_000_000, runsMin: 12 };

/** The default limit on the runs of one stage. */
export function countShrinkRuns({ disruptions, records }: Failure, stage: ShrinkStage): number {
  const runs = (disruptions === undefined ? RUNS_OF_SERVICE : RUNS_OF_CLUSTER)[stage];
  return Math.min(runs, Math.max(WORK.runsMin, Math.floor(WORK.records / records)));
}

/** The single fault of an incident is its cause already, so further trials could only make it a little shorter. */
export function limitShrinking(
  failure: Failure,
  input: ScenarioInput | undefined,
  stage: ShrinkStage,
): Pick<ShrinkLimits, "runs" | "limitsEvents"> {
  const faults = input && listTestedFaults(input);
  const isPlain = parseTimingSeed(failure.seed) !== undefined && faults?.length === 1;
  if (failure.disruptions !== undefined && stage === "cause" && !isPlain) return { limitsEvents: true };
  return { runs: Math.min(countShrinkRuns(failure, stage), isPlain ? RUNS_OF_SINGLE_FAULT : Infinity) };
}

/** True for a cluster's finding whose faults are not yet known to be needed. It gets a second turn after the search. */
export function needsRetry({ failure, input }: SearchFinding): boolean {
  return failure.disruptions !== undefined && input.found.unfinished === true;
}

/** The time for weaker faults and shorter loads is better spent on a cluster's recipes, until each has had a run. */
export function mayPolish({ place, recipe, disruptions }: Failure, { plan, tallies }: SweepResult): boolean {
  if (disruptions === undefined) return recipe === undefined;
  const { runs = 0, tactics = {}, tacticEffects = {} } = tallies[new RunIndex(plan).resolveScenario(place)] ?? {};
  const permitted = Object.keys(tacticEffects);
  // A recipe that shares a run may never fit into a short load.
  return permitted.every((tactic) => Object.hasOwn(tactics, tactic)) || runs >= 2 * permitted.length;
}

/** Until each recipe has had a run, shrinking gets at most this share of all runs. */
const EARLY_SHARE = 1 / 4;

/** Keeps shrinking from delaying the first run of each recipe. */
export class ShrinkTurns {
  readonly #openingRuns: number;
  readonly #waiting: { readonly runs: number; readonly start: () => void }[] = [];
  #searched = 0;
  #granted = 0;

  constructor({ scenarios }: SweepPlan) {
    const ofScenarios = scenarios.map(({ openingRuns = 0, list }) => openingRuns + (list?.batches.length ?? 0));
    this.#openingRuns = scenarios.length * Math.max(0, ...ofScenarios);
  }

  /** Calls `start` once shrinking may make this many runs. */
  request(runs: number, start: () => void): void {
    this.#waiting.push({ runs, start });
    this.#startDue();
  }

  countSearchRun(): void {
    this.#searched++;
    this.#startDue();
  }

  endSearch(): void {
    this.#searched = Infinity;
    this.#startDue();
  }

  #startDue(): void {
    for (let [next] = this.#waiting; next !== undefined; [next] = this.#waiting) {
      const granted = this.#granted + next.runs;
      if (this.#searched < this.#openingRuns && granted > EARLY_SHARE * (this.#searched + granted)) return;
      this.#granted = granted;
      this.#waiting.shift();
      next.start();
    }
  }
}
