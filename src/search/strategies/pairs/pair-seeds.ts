// The runs of a search that try pairs have seeds of their own, which come before all others.
import { findListRules, hasComparedStep } from "../../../lab/scenario/check-list-rules.ts";
import type { LoadedScenario } from "../../../lab/scenario/model.ts";
import { ScenarioError } from "../../../lab/scenario/problems.ts";
import { findReason } from "../../../examine/failure/failure.ts";
import { createEmptySurvey } from "./recorded-flows.ts";
import type { ListSurvey } from "../../../races/pair-model.ts";
import { surveyScenario } from "../../../examine/discovery.ts";

/** @returns the index of its batch; `undefined` for any other seed. */
export function parsePairSeed(seed: string): number | undefined {
  const number = /^pairs-([1-9]\d{0,5})$/.exec(seed)?.[1];
  return number === undefined ? undefined : Number(number) - 1;
}

/** The flows of a recording share their seeds, so each takes all seeds of pairs. One that cannot be replayed takes every seed. */
export function takesSeed({ batches, recording }: ListSurvey, seed: string): boolean {
  if (recording?.obstacle !== undefined) return true;
  const batch = parsePairSeed(seed);
  return batch !== undefined && (recording !== undefined || batch < batches.length);
}

export function listPairSeeds(surveys: readonly (ListSurvey | undefined)[]): string[] {
  // A recording without pairs still gets a verdict, which names its routes and its flows.
  const least = surveys.some((one) => one?.recording !== undefined) ? 1 : 0;
  const length = Math.max(least, ...surveys.map((one) => one?.batches.length ?? 0));
  return Array.from({ length }, (_, i) => `pairs-${i + 1}`);
}

/**
 * @returns `undefined` for a scenario without `serializable` and `atomic`.
 * @throws {ScenarioError} `EXPLORE_UNDECIDED` if its list fails in sequence, unless it is a flow of a recording.
 */
export async function findListSurvey(loaded: LoadedScenario): Promise<ListSurvey | undefined> {
  const { scenario } = loaded;
  if (Object.keys(findListRules(scenario)).length === 0 || hasComparedStep(scenario)) return undefined;
  const { recording } = findListRules(scenario).serializable ?? {};
  const { result } = await surveyScenario(loaded);
  const isUndecided = result.exitCode !== 0 && result.outcome !== "violated";
  if (recording !== undefined && isUndecided) return createEmptySurvey(recording, findReason(result).message);
  // The ordinary run shows why a stack never gets a request.
  if (result.counts.operations === 0) return undefined;
  try {
    return await (await import("./survey-list.ts")).surveyList(loaded);
  } catch (error) {
    const [problem] = error instanceof ScenarioError && error.code === "EXPLORE_UNDECIDED" ? error.problems : [];
    if (recording === undefined || problem === undefined) throw error;
    return createEmptySurvey(recording, problem.message);
  }
}
