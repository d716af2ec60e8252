// The strategies of a search. A seed goes to the first row that takes it.
import { hashText } from "../../trace/hash.ts";
import { getOrAdd } from "../../trace/maps.ts";
import type { LoadedScenario } from "../../lab/scenario/model.ts";
import { SURVEY_SEED, type Survey } from "../../runner/survey/survey.ts";
import type { Strategy } from "../findings/trial.ts";
import { searchFirstStart, skipsSnapshot } from "./first-start.ts";
import { ClusterSearch } from "./nemesis/cluster-search.ts";
import type { ListSurvey } from "../../races/pair-model.ts";
import { takesSeed } from "./pairs/pair-seeds.ts";
import type { Budget } from "../../runner/plans/budget.ts";
import { trySeed, type SearchStrategy } from "./seed.ts";
import { assignRun, NEMESIS_SHARES } from "./shares.ts";
import { parseSeed } from "./sites/families.ts";
import { SiteSearch } from "./sites/site-search.ts";

export interface Search {
  readonly loaded: LoadedScenario;
  readonly survey: Survey;
  /** Replaces the budget of the scenario's plan. */
  readonly budget?: Budget | undefined;
  /** Present if the scenario has `serializable` or `atomic`. */
  readonly list?: ListSurvey | undefined;
}

interface NumberedSeed {
  readonly seed: string;
  /** True if it is in the share of the nemesis. */
  readonly isNemesis: boolean;
  /** Its number within its share; absent if the nemesis has none. */
  readonly number?: number;
}

interface StrategyRow {
  readonly name: string;
  readonly takes: (seed: NumberedSeed, search: Search) => boolean;
  /** Called once, for the first seed that the row takes. */
  readonly create: (search: Search) => SearchStrategy | Promise<SearchStrategy>;
}

// prettier-ignore
const STRATEGIES: readonly StrategyRow[] = [
  { name: "pairs",       takes: ({ seed }, { list }) => list !== undefined && takesSeed(list, seed),               create: searchPairs },
  { name: "nemesis",     takes: ({ isNemesis }) => isNemesis,                                                      create: (search) => searchCluster(search) as ClusterSearch },
  { name: "first start", takes: ({ seed }, { loaded }) => loaded.scenario.snapshot === true && skipsSnapshot(seed), create: ({ loaded, budget }) => searchFirstStart(loaded, budget) },
  { name: "sites",       takes: () => true,                                                                        create: ({ loaded, survey, budget }) => new SiteSearch(loaded, survey, budget) },
];

export function createSearch(search: Search): Strategy["run"] {
  const { cluster } = search.survey;
  const hasTactics = (searchCluster(search)?.tactics.length ?? 0) > 0;
  const numberSeed = (seed: string): NumberedSeed => {
    if (cluster === undefined || !hasTactics || seed === SURVEY_SEED) return { seed, isNemesis: false };
    const run = parseSeed(seed).number ?? hashText(seed)[0] >>> 0;
    return { seed, ...assignRun(run, NEMESIS_SHARES[cluster.standing]) };
  };
  const created = new Map<string, ReturnType<StrategyRow["create"]>>();
  return async (options) => {
    const seed = numberSeed(options.seed);
    const { name, create } = STRATEGIES.find(({ takes }) => takes(seed, search)) as StrategyRow;
    const trial = await trySeed(await getOrAdd(created, name, () => create(search)), options, seed.number);
    const isClusterFailure = cluster?.standing === "subject" && trial.result.outcome === "violated";
    return isClusterFailure ? { ...trial, isOfCluster: true } : trial;
  };
}

function searchCluster({ loaded, survey, budget }: Search): ClusterSearch | undefined {
  const { cluster } = survey;
  return cluster && new ClusterSearch(loaded, { ...survey, cluster }, budget);
}

async function searchPairs({ loaded, list }: Search): Promise<SearchStrategy> {
  const [{ PairSearch }, { List }] = await Promise.all([import("./pairs/pair-search.ts"), import("./pairs/list.ts")]);
  return new PairSearch(await List.load(loaded), list as ListSurvey);
}
