// Saves the scenario of a failed test as a file for the command line.
import { TASK_PROCESS } from "../../runner/package-files.ts";
import { runInChild } from "../../lab/run/run-in-child.ts";
import { listCodeFiles } from "../../lab/scenario/code-files.ts";
import type { LoadedScenario, ScenarioInput } from "../../lab/scenario/model.ts";
import { findExtension } from "../../search/findings/shrunk-file.ts";
import { writeScenario } from "../../search/shrink/write-finding.ts";
import { shellWord } from "../../results/replay-line.ts";
import type { RunResult } from "../../results/result.ts";
import { join } from "../../text/paths.ts";

export interface ScenarioToSave {
  readonly input: ScenarioInput;
  /** The scenario that the test gave, which knows the code that `input` names. */
  readonly origin: LoadedScenario;
  /** The run of `input` that the file must repeat. */
  readonly result: Pick<RunResult, "seed" | "digest" | "outcome">;
}

export type SavedScenario =
  /** `command` repeats the run. */
  | { readonly path: string; readonly command: string }
  /** `obstacle` is a sentence that says why only the test can repeat the run. */
  | { readonly path: string; readonly command?: undefined; readonly obstacle: string };

/**
 * Writes a scenario into a folder, under its name. The files that define its programs and rules go into its `use`, even test
 * files. Such a scenario is tried in a new process, because its code may depend on the test: on a mock, a hook, or the test's body.
 *
 * @throws the error of the file system if the folder cannot be written.
 */
export async function saveScenario(folder: string, { input, origin, result }: ScenarioToSave): Promise<SavedScenario> {
  const { seed } = result;
  const { path } = await writeScenario(join(folder, input.name + findExtension(origin)), input, origin);
  const command = `npx faultline replay ${shellWord(path)}${input.found?.seed === seed ? "" : ` --seed ${shellWord(seed)}`}`;
  const files = listCodeFiles(input, origin.scenario.catalog);
  if (files.length === 0) return { path, command };
  const other = await runInChild({
    path,
    scenarioName: input.name,
    seed,
    script: TASK_PROCESS,
    isJudged: true,
  }).catch(() => undefined);
  if (other?.digest === result.digest && other.outcome === result.outcome) return { path, command };
  const obstacle =
    `Outside the test runner, ${files.join(" and ")} ${other === undefined ? "cannot provide its programs and rules" : "gives another run"}. ` +
    "Define them outside test bodies and hooks, with unique names and without mocks.";
  return { path, obstacle };
}
