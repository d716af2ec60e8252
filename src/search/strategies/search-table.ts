// The strategies of a search. A seed names a pair of steps, an incident, or a run with drawn faults.
import { hashText } from "../../data/hash.ts";
import { surveyScenario } from "../../examine/discovery.ts";
import type { LoadedScenario } from "../../lab/scenario/model.ts";
import type { Budget } from "../../plans/budget.ts";
import { recheck } from "../../plans/generate-plan.ts";
import { countOpeningSeeds } from "../../plans/generators.ts";
import type { ListSurvey } from "../../races/pair-model.ts";
import type { WorkCount } from "../../results/work-counts.ts";
import type { Strategy } from "../../runner/failures/trial.ts";
import type { Lengths } from "../../suite/incidents/choose-incidents.ts";
import { findIncidentBase } from "../../suite/incidents/incident-base.ts";
import { parseTimingSeed } from "../../suite/incidents/timings.ts";
import { SURVEY_SEED, type Survey } from "../../survey/survey.ts";
import { DrawnRuns } from "./drawn-runs.ts";
import { IncidentRuns } from "./incidents/incident-runs.ts";
import { listOpeningRuns } from "./incidents/incident-seeds.ts";
import { takesSeed } from "./pairs/pair-seeds.ts";
import { trySeed, type SearchStrategy } from "./seed.ts";

export interface Search {
  readonly loaded: LoadedScenario;
  readonly survey: Survey;
  /** Replaces the budget of the scenario's plan. */
  readonly budget?: Budget | undefined;
  /** Present if the scenario has `serializable` or `atomic`. */
  readonly list?: ListSurvey | undefined;
  readonly lengths?: Lengths | undefined;
}

export function createSearch({ loaded, survey, budget, list, lengths }: Search): Strategy {
  const incidents = new IncidentRuns(findIncidentBase(loaded, survey), lengths);
  const drawn = new DrawnRuns(loaded, survey, budget);
  let pairs: Promise<SearchStrategy> | undefined;
  let firstStart: Promise<SearchStrategy> | undefined;
  const choose = (seed: string): SearchStrategy | Promise<SearchStrategy> => {
    if (list !== undefined && takesSeed(list, seed)) return (pairs ??= searchPairs(loaded, list));
    if (incidents.takes(seed)) return incidents;
    return loaded.scenario.snapshot === true && skipsSnapshot(seed)
      ? (firstStart ??= searchFirstStart(loaded, budget))
      : drawn;
  };
  /** The lost and repeated work that earlier runs have shown. It needs no second control, nor the whole wait. */
  const proven = new Map<string, WorkCount>();
  const run: Strategy["run"] = async (options) => {
    // The row of an incident must not depend on what else this process has run.
    const own =
      parseTimingSeed(options.seed) === undefined
        ? { ...options, proof: { ...options.proof, confirmedCounts: [...proven.values()] } }
        : options;
    const trial = await trySeed(await choose(options.seed), own);
    for (const count of trial.result.workCounts ?? []) {
      const key = `${count.metric} ${count.work ?? ""}`;
      if (proven.get(key)?.hasLateUnit !== true) proven.set(key, count);
    }
    const isClusterFailure = survey.cluster?.role === "under-test" && trial.result.outcome === "violated";
    return isClusterFailure ? { ...trial, isOfCluster: true } : trial;
  };
  return { run, listRuns: (seed) => incidents.listRuns(seed) };
}

/** The number of runs after which each incident, each family and each recipe has had one. */
export function countOpeningRuns({ loaded, survey }: Search): number {
  const ofIncidents = listOpeningRuns([[loaded, survey]]);
  const named = ofIncidents.filter((seed) => typeof seed === "string").length;
  return Math.max(ofIncidents.length, named + countOpeningSeeds(new DrawnRuns(loaded, survey).subject));
}

/** A snapshot hides the first start of a stack from every fault, and from replicas that race to migrate. So the seeds 7, 18, 29 … lack it. */
function skipsSnapshot(seed: string): boolean {
  const index = /^\d{1,15}$/.test(seed) ? Number(seed) : hashText(seed)[0] >>> 0;
  return seed !== SURVEY_SEED && index % 11 === 7;
}

/** The scenario without its snapshot has a survey of its own. */
async function searchFirstStart(loaded: LoadedScenario, budget: Budget | undefined): Promise<SearchStrategy> {
  const { snapshot: _, ...input } = loaded.input;
  const scenario = recheck(loaded, input);
  return new DrawnRuns(scenario, (await surveyScenario(scenario)).survey, budget);
}

async function searchPairs(loaded: LoadedScenario, list: ListSurvey): Promise<SearchStrategy> {
  const [{ PairSearch }, { List }] = await Promise.all([import("./pairs/pair-search.ts"), import("./pairs/list.ts")]);
  return new PairSearch(await List.load(loaded), list);
}
