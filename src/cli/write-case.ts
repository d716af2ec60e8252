// Writes a kept case as a variant of the scenario in which it was found.
import { existsSync } from "node:fs";
import { dirname } from "node:path";
import { needsRecording } from "../adopt/record/recording-folder.ts";
import { subtractCase } from "../lab/scenario/case-variants.ts";
import type { LoadedScenario, ScenarioInput } from "../lab/scenario/model.ts";
import { asWritten, withRunFor } from "../lab/scenario/run-files.ts";
import { writeWhole } from "../report/write-whole.ts";
import { nameBaseFile } from "../search/findings/shrunk-file.ts";
import { formatScenarioYaml, writeScenario } from "../search/shrink/write-finding.ts";
import { relative } from "../text/paths.ts";
import { canonicalJson } from "../data/plain.ts";
import { writing } from "../output/reports-folder.ts";
import { loadFile } from "./scenario-files.ts";

/** @returns `undefined` unless that scenario is a file of data which the project commits. */
export async function loadBase(origin: LoadedScenario, reports: string): Promise<LoadedScenario | undefined> {
  const { scenario: path } = nameBaseFile(origin);
  if (path === undefined || !existsSync(path) || needsRecording(origin.input)) return undefined;
  const isIn = (folder: string): boolean => !/^\.\.\/|^\w:/.test(relative(folder, path));
  return !isIn(".") || isIn(reports) || isIn("node_modules") ? undefined : (await loadFile(path))[0];
}

interface CaseOrigin {
  readonly origin: LoadedScenario;
  readonly base: LoadedScenario | undefined;
}

/** @returns false if the file is a whole copy, because its differences cannot be stated. */
export function writeCase(path: string, input: ScenarioInput, { origin, base }: CaseOrigin): Promise<boolean> {
  return writing(path, async () => {
    await writeScenario(path, input, origin);
    if (base?.source === undefined) return false;
    const [whole] = (await loadFile(path)) as [LoadedScenario];
    const place = ({ input: data }: LoadedScenario): ScenarioInput =>
      withRunFor(dirname(path), data, origin.scenario.catalog.names.programs);
    const head = { name: input.name, extends: asWritten(relative(dirname(path), base.source.path)) };
    await writeWhole(
      path,
      formatScenarioYaml({ ...head, ...subtractCase(place(base), place(whole)) } as ScenarioInput),
    );
    const [variant] = await loadFile(path).catch(() => []);
    if (variant !== undefined && canonicalJson(variant.input) === canonicalJson(whole.input)) return true;
    await writeScenario(path, input, origin);
    return false;
  });
}
