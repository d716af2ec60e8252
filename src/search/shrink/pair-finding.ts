// The finding of a pair. Its analysis has already left out the steps that it does not need.
import type { RunResult } from "../../results/result.ts";
import { toolVersion } from "../../lab/run/tool-version.ts";
import type { LoadedScenario } from "../../lab/scenario/model.ts";
import { fingerprintOf, type Failure } from "../../examine/failure/failure.ts";
import type { Finding } from "./finding.ts";
import { asFound, nameFinding } from "../findings/shrunk-file.ts";
import { recheck } from "../../plans/generate-plan.ts";
import { List } from "../strategies/pairs/list.ts";
import type { ExperimentRef } from "../../races/pair-model.ts";
import { withVerdict } from "../../examine/runs/compared.ts";
import { examine } from "../../examine/examine.ts";
import { WITH_ORIGINS } from "../../examine/run-spec.ts";

/** @returns `undefined` if it does not fail again. */
export async function createPairFinding(
  loaded: LoadedScenario,
  failure: Failure,
  given?: string,
): Promise<Finding | undefined> {
  const { seed, headline, verdict } = failure;
  const written = (await List.load(loaded)).write(failure.recipe as ExperimentRef);
  const name = given ?? nameFinding(loaded.scenario.name, failure);
  const create = (fingerprint: string): Finding["input"] => ({
    ...asFound(written.input, name, { seed, fingerprint, version: toolVersion() }),
    about: `Found in ${loaded.scenario.name}: ${headline ?? ""}.`,
  });
  const { result: own, trace } = await examine({ ...WITH_ORIGINS, scenario: recheck(written, create("-")), seed });
  if (trace === undefined || own.digest !== failure.digest) return undefined;
  const result = verdict === undefined ? own : withVerdict(own, verdict);
  const input = create(fingerprintOf(result, trace));
  const run = { result: { ...result, scenario: input as RunResult["scenario"] }, trace };
  return { input, run, faultsBefore: 0, runs: 0, shrinks: 0, isMinimal: true, isShrunk: true };
}
