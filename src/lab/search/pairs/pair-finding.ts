// The finding of a pair. Its study has already left out the steps that it does not need.
import type { RunResult } from "../../../trace/result.ts";
import { toolVersion } from "../../run/tool-version.ts";
import type { LoadedScenario } from "../../scenario/model.ts";
import { fingerprintOf, type Failure } from "../failure.ts";
import type { Finding } from "../shrink/finding.ts";
import { asFound, shrunkName } from "../shrink/shrunk-file.ts";
import { createRerun } from "../trial.ts";
import { recheck } from "../../plan/generate-plan.ts";
import { List } from "./list.ts";
import type { FindingRecipe } from "./model.ts";

/** @returns `undefined` if it does not fail again. */
export async function createPairFinding(
  loaded: LoadedScenario,
  failure: Failure,
  given?: string,
): Promise<Finding | undefined> {
  const { seed, what, headline } = failure;
  const written = (await List.load(loaded)).write(failure.recipe as FindingRecipe);
  const name = given ?? shrunkName(loaded.scenario.name, seed, what[0] ?? "");
  const create = (fingerprint: string): Finding["input"] => ({
    ...asFound(written.input, name, { seed, fingerprint, version: toolVersion() }),
    about: `Found in ${loaded.scenario.name}: ${headline ?? ""}.`,
  });
  const { result, trace } = await createRerun(seed)(recheck(written, create("-")));
  if (result.outcome !== "violated") return undefined;
  const input = create(fingerprintOf(result, trace));
  const run = { result: { ...result, scenario: input as RunResult["scenario"] }, trace };
  return { input, run, faultsBefore: 0, runs: 0, shrinks: 0, isMinimal: true };
}
