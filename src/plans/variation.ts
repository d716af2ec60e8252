import { Rng } from "../sim/kernel/rng.ts";
import type { LoadedScenario, ScenarioInput } from "../lab/scenario/model.ts";
import { variationsOf, withChoice, withoutVariations } from "../lab/scenario/variation.ts";
import { recheck } from "./generate-plan.ts";

/**
 * Draws a value for each setting that the plan varies, and lists them in `drawn`. Each setting has a random stream of its own, so
 * adding a setting or a value changes no other draw.
 *
 * @throws {ScenarioError} when values that fit one by one do not fit each other.
 */
export function drawVariations(template: LoadedScenario, seed: string): LoadedScenario {
  const variations = variationsOf(template.input);
  if (variations.length === 0) return template;
  const rng = new Rng(seed);
  let input = withoutVariations(template.input);
  const drawn: Record<string, Choice> = {};
  for (const variation of variations) {
    const { place, choices } = variation;
    const choice = choices[rng.stream(`plan/vary/${place}`).integer(0, choices.length - 1)];
    input = withChoice(input, variation, choice);
    if (!isDefault(choice)) drawn[place] = choice;
  }
  return recheck(template, { ...input, drawn });
}

type Choice = NonNullable<ScenarioInput["drawn"]>[string];

/** True if a choice leaves the template unchanged. */
function isDefault(choice: Choice): boolean {
  return choice === null || (typeof choice === "object" && Object.keys(choice).length === 0);
}
