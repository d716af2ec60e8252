import { fileURLToPath } from "node:url";
import { loadWithPackage, withStrict } from "../../runner/files/load-file.ts";
import { assumePromises } from "../../plans/assumed-promises.ts";
import { toLoadedScenario } from "../../examine/run-spec.ts";
import type { LoadedScenario, ScenarioInput } from "../../lab/scenario/model.ts";
import { ScenarioError } from "../../lab/scenario/problems.ts";
import { isStrictEnv } from "./settings.ts";
import { relative } from "../../text/paths.ts";

/** A scenario as a test gives it: what `defineScenario` made, plain data, or the file of one; a path is relative to the working directory. */
export type ScenarioSource = ScenarioInput | string | URL;

/**
 * Loads and checks a scenario.
 *
 * @param defaults  Values for the keys that a file leaves out.
 * @throws {ScenarioError} when it is not right, or when the file holds several.
 */
export async function loadSource(source: ScenarioSource, defaults?: object): Promise<LoadedScenario> {
  return withStrict(await loadWritten(source, defaults), isStrictEnv(process.env));
}

async function loadWritten(source: ScenarioSource, defaults: object | undefined): Promise<LoadedScenario> {
  if (typeof source !== "string" && !(source instanceof URL)) return assumePromises(toLoadedScenario(source));
  const path = relative(".", source instanceof URL ? fileURLToPath(source) : source);
  const [loaded, another] = await loadWithPackage(path, { mayBeProgram: true, defaults });
  if (loaded !== undefined && another === undefined) return loaded;
  throw new ScenarioError([
    {
      code: "SCENARIO_SEVERAL",
      path: [],
      file: path,
      message: "The file contains several scenarios.",
      expected: "a file with one scenario, or one of the scenarios that the file exports",
    },
  ]);
}
