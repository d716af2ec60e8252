// The strategies of a search. A seed goes to the first row that takes it.
import { hashText } from "../../data/hash.ts";
import type { LoadedScenario } from "../../lab/scenario/model.ts";
import { isProjectProgram } from "../../lab/scenario/project-program.ts";
import { SURVEY_SEED, type Survey } from "../../survey/survey.ts";
import type { Strategy } from "../../runner/failures/trial.ts";
import { searchFirstStart, skipsSnapshot } from "./first-start.ts";
import { ClusterSearch } from "./nemesis/cluster-search.ts";
import type { ListSurvey } from "../../races/pair-model.ts";
import { takesSeed } from "./pairs/pair-seeds.ts";
import type { Budget } from "../../plans/budget.ts";
import { trySeed, type SearchStrategy } from "./seed.ts";
import { measureScale } from "../../examine/reactions.ts";
import { hasProjectNodes } from "../../survey/fault-permissions.ts";
import {
  assignRun,
  isUnguessedStorm,
  NEMESIS_SHARES,
  RANDOM_INCIDENTS_FROM,
  skipStorms,
  RUNS_BEFORE_STORMS,
} from "./shares.ts";
import { parseSeed } from "./sites/families.ts";
import { SiteSearch } from "./sites/site-search.ts";
import type { Lengths } from "../../suite/incidents/choose-incidents.ts";
import { findIncidentBase } from "../../suite/incidents/incident-base.ts";
import { parseTimingSeed } from "../../suite/incidents/timings.ts";
import { IncidentSearch } from "./incidents/incident-search.ts";
import { listOpeningRuns, parseIncidentSeed } from "./incidents/incident-seeds.ts";
import type { WorkCount } from "../../results/work-counts.ts";
import { StormSearch } from "./storms.ts";

export interface Search {
  readonly loaded: LoadedScenario;
  readonly survey: Survey;
  /** Replaces the budget of the scenario's plan. */
  readonly budget?: Budget | undefined;
  /** Present if the scenario has `serializable` or `atomic`. */
  readonly list?: ListSurvey | undefined;
  readonly lengths?: Lengths | undefined;
}

interface PreparedSearch extends Search {
  readonly incidents: IncidentSearch;
}

interface NumberedSeed {
  readonly seed: string;
  /** True if it is in the share of the nemesis. */
  readonly isNemesis: boolean;
  readonly isStorm?: true;
  /** Its number within its share; absent if the nemesis has none. */
  readonly number?: number;
}

interface StrategyRow {
  readonly name: string;
  readonly takes: (seed: NumberedSeed, search: PreparedSearch) => boolean;
  /** Called once, for the first seed that the row takes. */
  readonly create: (search: PreparedSearch) => SearchStrategy | Promise<SearchStrategy>;
}

// prettier-ignore
const STRATEGIES: readonly StrategyRow[] = [
  { name: "pairs",       takes: ({ seed }, { list }) => list !== undefined && takesSeed(list, seed),               create: searchPairs },
  { name: "storms",      takes: ({ isStorm }) => isStorm === true,                                                 create: searchStorms },
  { name: "nemesis",     takes: ({ isNemesis }) => isNemesis,                                                      create: (search) => searchCluster(search) as ClusterSearch },
  { name: "incidents",   takes: takesIncidents,                                                                    create: ({ incidents }) => incidents },
  { name: "first start", takes: ({ seed }, { loaded }) => loaded.scenario.snapshot === true && skipsSnapshot(seed), create: ({ loaded, budget }) => searchFirstStart(loaded, budget) },
  { name: "sites",       takes: () => true,                                                                        create: ({ loaded, survey, budget }) => new SiteSearch(loaded, survey, budget) },
];

export function createSearch(given: Search): Strategy {
  const incidents = new IncidentSearch(findIncidentBase(given.loaded, given.survey), given.lengths);
  const search = { ...given, incidents };
  const { cluster } = search.survey;
  const hasTactics = (searchCluster(search)?.tactics.length ?? 0) > 0;
  const hasSeveralOwnNodes = countOwnNodes(search) > 1;
  const numberSeed = (seed: string): NumberedSeed => {
    const isNamed = seed === SURVEY_SEED || (parseIncidentSeed(seed) ?? parseTimingSeed(seed)) !== undefined;
    if (isNamed) return { seed, isNemesis: false };
    const number = parseSeed(seed).number ?? hashText(seed)[0] >>> 0;
    const isSubject = hasTactics && cluster?.standing === "subject";
    const other = isSubject ? skipStorms(number) : number;
    const isStorm = !isSubject && hasSeveralOwnNodes && isUnguessedStorm(parseSeed(seed).number ?? 0);
    if (other === undefined || isStorm) return { seed, isNemesis: false, isStorm: true };
    if (cluster === undefined || !hasTactics) return { seed, isNemesis: false };
    return { seed, ...assignRun(other, NEMESIS_SHARES[cluster.standing]) };
  };
  const created = new Map<string, ReturnType<StrategyRow["create"]>>();
  /** The lost and repeated work that earlier runs have shown. It needs no second control, nor the whole wait. */
  const proven = new Map<string, WorkCount>();
  const run: Strategy["run"] = async (options) => {
    const seed = numberSeed(options.seed);
    const { name, create } = STRATEGIES.find(({ takes }) => takes(seed, search)) as StrategyRow;
    // The row of an incident must not depend on what else this process has run.
    const own =
      parseTimingSeed(options.seed) === undefined ? { ...options, confirmedCounts: [...proven.values()] } : options;
    const trial = await trySeed(await created.getOrInsertComputed(name, () => create(search)), own, seed.number);
    for (const count of trial.result.workCounts ?? []) {
      const key = `${count.metric} ${count.work ?? ""}`;
      if (proven.get(key)?.hasLateUnit !== true) proven.set(key, count);
    }
    const isClusterFailure = cluster?.standing === "subject" && trial.result.outcome === "violated";
    return isClusterFailure ? { ...trial, isOfCluster: true } : trial;
  };
  return { run, listRuns: (seed) => incidents.listRuns(seed) };
}

/** Numbered seeds keep the load and the faults of the scenario, so they combine no incidents that need another form of it. */
function takesIncidents({ seed }: NumberedSeed, { incidents, survey }: PreparedSearch): boolean {
  return incidents.takes(seed) || (survey.ofIncidents === undefined && incidents.combines(seed));
}

/** The number of runs after which each incident, each family of a service and each tactic of a cluster has had one. */
export function countOpeningRuns(search: Search): number {
  const { loaded, survey } = search;
  const ofIncidents = listOpeningRuns([[loaded, survey]]);
  const named = ofIncidents.filter((seed) => typeof seed === "string").length;
  const rows = survey.cluster?.standing === "subject" ? (searchCluster(search)?.rows.length ?? 0) : 0;
  const { opening, runs, of } = NEMESIS_SHARES.subject;
  const others = rows + Math.ceil(Math.max(0, rows - opening) / runs) * (of - runs);
  const numbered = rows === 0 ? RANDOM_INCIDENTS_FROM : others + Math.max(0, others - RUNS_BEFORE_STORMS);
  return Math.max(ofIncidents.length, named + numbered);
}

function countOwnNodes({ loaded: { scenario }, survey }: Search): number {
  const isRunning = (id: string): boolean => survey.nodes.some((node) => node.id === id && !node.isOneOff);
  return scenario.nodeList.members.filter(({ id, group }) => isProjectProgram(scenario, group) && isRunning(id)).length;
}

function searchCluster({ loaded, survey, budget }: Search): ClusterSearch | undefined {
  const { cluster } = survey;
  return cluster && new ClusterSearch(loaded, { ...survey, cluster }, budget);
}

/** A short search never gets to a storm, so the scale is measured only here, unless the survey has it. */
async function searchStorms({ loaded, survey, budget }: Search): Promise<SearchStrategy> {
  return new StormSearch(
    loaded,
    hasProjectNodes(loaded.scenario) ? await measureScale(loaded, survey) : survey,
    budget,
  );
}

async function searchPairs({ loaded, list }: Search): Promise<SearchStrategy> {
  const [{ PairSearch }, { List }] = await Promise.all([import("./pairs/pair-search.ts"), import("./pairs/list.ts")]);
  return new PairSearch(await List.load(loaded), list as ListSurvey);
}
