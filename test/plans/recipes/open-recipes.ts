// Finds the runs of a search by their recipes, so that no test depends on their order.
import { surveyScenario } from "../../../src/examine/discovery.ts";
import type { LoadedScenario } from "../../../src/lab/scenario/model.ts";
import type { ClusterSurvey } from "../../../src/model/clusters.ts";
import { listHands } from "../../../src/plans/recipes/episodes.ts";
import { DrawnRuns } from "../../../src/search/strategies/drawn-runs.ts";
import { trySeed } from "../../../src/search/strategies/seed.ts";

const SEEDS_MAX = 400;

/** @param measured  Stands in for the run that measures the failover. */
export async function openRecipes(loaded: LoadedScenario, measured: Partial<ClusterSurvey> = {}) {
  const { survey } = await surveyScenario(loaded);
  const scale = { quickest: measured.takeover ?? 1_000_000, slowest: 5_000_000 };
  const search = new DrawnRuns(loaded, { ...survey, scale, cluster: { ...survey.cluster!, ...measured } });

  /** The runs that have a recipe with this text in its name, with the faults of that episode. */
  async function* listRuns(text: string) {
    for (let number = 1; number <= SEEDS_MAX; number++) {
      const { loaded: drawn, played } = await search.draw(String(number));
      const { ids } = played?.find(({ name }) => name.includes(text)) ?? {};
      if (ids !== undefined)
        yield { seed: String(number), faults: drawn.input.faults!.filter(({ id }) => ids.includes(id!)) };
    }
  }

  /** Plays those runs until one is as wanted, and returns the last. */
  async function play(text: string, { runs = 1, outcome = "violated" } = {}) {
    let left = runs;
    for await (const { seed, faults } of listRuns(text)) {
      const trial = await trySeed(search, { seed, strict: false });
      const own = trial.result.faults.filter(({ id }) => faults.some((fault) => fault.id === id));
      if (--left === 0 || trial.result.outcome === outcome) return { ...trial, seed, own };
    }
    throw new Error(`No run has a recipe with "${text}".`);
  }

  return { search, names: listHands(search.subject).recipes.map(({ name }) => name), listRuns, play };
}
