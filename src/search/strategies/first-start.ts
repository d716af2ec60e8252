// A snapshot hides the first start of a stack from every fault, and from replicas that race to migrate. So a search makes a few runs
// without it.
import { hashText } from "../../data/hash.ts";
import type { LoadedScenario } from "../../lab/scenario/model.ts";
import { surveyScenario } from "../../examine/discovery.ts";
import { SURVEY_SEED } from "../../survey/survey.ts";
import type { Budget } from "../../plans/budget.ts";
import { recheck } from "../../plans/generate-plan.ts";
import { isInShare, SHARES } from "./shares.ts";
import { SiteSearch } from "./sites/site-search.ts";

/** True for the seeds 7, 18, 29 and so on, and for as many of the seeds that are no numbers. */
export function skipsSnapshot(seed: string): boolean {
  const index = /^\d{1,15}$/.test(seed) ? Number(seed) : hashText(seed)[0] >>> 0;
  return seed !== SURVEY_SEED && isInShare(index, SHARES.firstStart);
}

/** The search at the sites of the scenario without its snapshot, which has a survey of its own. */
export async function searchFirstStart(loaded: LoadedScenario, budget?: Budget): Promise<SiteSearch> {
  const { snapshot: _, ...input } = loaded.input;
  const scenario = recheck(loaded, input);
  return new SiteSearch(scenario, (await surveyScenario(scenario)).survey, budget);
}
