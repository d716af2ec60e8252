// The runs of a search that try pairs have seeds of their own, which come before all others.
import { findListRules, hasComparedStep } from "../../lab/scenario/check-list-rules.ts";
import type { LoadedScenario } from "../../lab/scenario/model.ts";
import type { ListSurvey } from "./model.ts";
import { surveyScenario } from "../run-scenario.ts";

/** @returns the index of its batch; `undefined` for any other seed. */
export function parsePairSeed(seed: string): number | undefined {
  const number = /^pairs-([1-9]\d{0,5})$/.exec(seed)?.[1];
  return number === undefined ? undefined : Number(number) - 1;
}

export function listPairSeeds(surveys: readonly (ListSurvey | undefined)[]): string[] {
  const length = Math.max(0, ...surveys.map((one) => one?.batches.length ?? 0));
  return Array.from({ length }, (_, i) => `pairs-${i + 1}`);
}

/**
 * @returns `undefined` for a scenario without `serializable` and `atomic`.
 * @throws {ScenarioError} `EXPLORE_UNDECIDED` if its list fails in sequence.
 */
export async function findListSurvey(loaded: LoadedScenario): Promise<ListSurvey | undefined> {
  const { scenario } = loaded;
  if (Object.keys(findListRules(scenario)).length === 0 || hasComparedStep(scenario)) return undefined;
  // The ordinary run shows why a stack never gets a request.
  if ((await surveyScenario(loaded)).result.counts.operations === 0) return undefined;
  return (await import("./survey-list.ts")).surveyList(loaded);
}
