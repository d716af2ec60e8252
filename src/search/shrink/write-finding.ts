import { existsSync, readFileSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { Document, isCollection, isMap, isSeq, visit, type YAMLMap, type YAMLSeq } from "yaml";
import type { ScenarioInput, LoadedScenario } from "../../lab/scenario/model.ts";
import type { RunResult } from "../../results/result.ts";
import { writeWhole } from "../../report/write-whole.ts";
import { writeRun } from "../../report/write-run.ts";
import { withRunFor } from "../../lab/scenario/run-files.ts";
import { withCodeFiles } from "../../lab/scenario/code-files.ts";
import type { Finding } from "./finding.ts";
import { findExtension, findScenarioCode } from "../findings/shrunk-file.ts";
import { findListWorkload, hasComparedStep } from "../../lab/scenario/check-list-rules.ts";
import { findComparedStep } from "../../lab/scenario/list-rules.ts";
import { findWorkload } from "../../lab/pack/lookups.ts";
import { recheck } from "../../plans/generate-plan.ts";
import { KEYS } from "../../lab/run/machines.ts";
import { join, relative } from "../../text/paths.ts";
import { hashSource } from "../../data/source-hash.ts";

/** A scenario as people write it: a line for each group of nodes, workload, fault and expectation. */
export function formatScenarioYaml(input: ScenarioInput): string {
  const written = Object.entries(input).filter(([, value]) => !(Array.isArray(value) && value.length === 0));
  const document = new Document(Object.fromEntries(written), { aliasDuplicateObjects: false });
  visit(document, {
    Pair(_, pair, path) {
      if (path.length > 2 || !isCollection(pair.value)) return undefined;
      // People add a line to this one, when they have fixed the failure.
      if (String(pair.key) === "found") return visit.SKIP;
      if (isSeq(pair.value) && pair.value.items.every(isCollection)) {
        for (const item of pair.value.items) setFlow(item);
      } else pair.value.flow = true;
      return visit.SKIP;
    },
  });
  return document.toString({ lineWidth: 0 });
}

/** A workload with an overlap has a line for each step. */
function setFlow(item: YAMLMap | YAMLSeq): void {
  const steps = isMap(item) ? item.get("steps") : undefined;
  item.flow = !isSeq(steps) || findComparedStep({ steps: steps.toJSON() }) < 0;
  if (item.flow) return;
  for (const { value } of (item as YAMLMap).items)
    for (const step of isSeq(value) ? value.items.filter(isMap) : []) {
      const pair = step.get("overlap");
      step.flow = !isSeq(pair);
      for (const request of isSeq(pair) ? pair.items.filter(isMap) : []) request.flow = true;
    }
}

/**
 * Writes a finding as a scenario file.
 *
 * @param origin  The scenario that it comes from.
 * @returns the file as the source of a run.
 */
export async function writeScenario(
  path: string,
  found: ScenarioInput,
  origin: LoadedScenario,
): Promise<NonNullable<RunResult["source"]>> {
  const folder = dirname(path);
  const { catalog } = origin.scenario;
  const codeFile = findScenarioCode(origin);
  const input = withRunFor(folder, withCodeFiles(found, catalog, codeFile !== undefined), catalog.names.programs);
  const text =
    codeFile === undefined ? formatScenarioYaml(input) : formatModule(input, relative(folder, skipFindings(codeFile)));
  await writeWhole(path, text);
  return { path, sha256: hashSource(text) };
}

const MODULE_HEAD = "// Registers the programs and checkers of this scenario.\nimport ";

/** The file of an earlier finding only imports the code. It is among the reports, which are not committed. */
function skipFindings(codeFile: string): string {
  const text = existsSync(codeFile) ? readFileSync(codeFile, "utf8") : "";
  const rest = text.startsWith(MODULE_HEAD) ? text.slice(MODULE_HEAD.length) : "";
  const [, imported] = /^(".*");\s+export default \{/.exec(rest) ?? [];
  return imported === undefined ? codeFile : skipFindings(resolve(dirname(codeFile), JSON.parse(imported) as string));
}

function formatModule(input: ScenarioInput, codeFile: string): string {
  const path = codeFile.replaceAll("\\", "/");
  const from = JSON.stringify(path.startsWith(".") ? path : `./${path}`);
  return `${MODULE_HEAD}${from};\n\nexport default ${JSON.stringify(input, undefined, 2)};\n`;
}

export interface FindingFiles {
  readonly scenario: string;
  /** The folder of its run, with the report. */
  readonly folder: string;
  /** Of an overlap: a program that sends its requests to a real server. */
  readonly proof?: string;
}

/** Writes a finding into a folder: its scenario, and its run with the report. @returns the run with that file as its source. */
export async function writeFinding(
  { input, run }: Pick<Finding, "input" | "run">,
  { folder, origin, isBare }: { readonly folder: string; readonly origin: LoadedScenario; readonly isBare: boolean },
): Promise<{ readonly files: FindingFiles; readonly run: Finding["run"] }> {
  const source = await writeScenario(join(folder, input.name + findExtension(origin)), input, origin);
  const result = { ...run.result, source };
  const { directory } = await writeRun(folder, result, run.trace, { isBare, shrunkFrom: origin.source?.path });
  const proof = await writeProof(join(folder, `${input.name}.cjs`), recheck(origin, input), origin);
  return { files: { scenario: source.path, folder: directory, ...(proof && { proof }) }, run: { ...run, result } };
}

/** @returns the path; `undefined` for a scenario without an overlap. */
async function writeProof(
  path: string,
  { scenario }: LoadedScenario,
  origin: LoadedScenario,
): Promise<string | undefined> {
  const spec = hasComparedStep(scenario) ? scenario.workload[findListWorkload(scenario)] : undefined;
  const list = spec && (await findWorkload(scenario, spec.kind).loadList?.());
  const searched = origin.scenario.workload[findListWorkload(origin.scenario)]?.fields;
  const text = spec && list?.writeScript?.({ fields: spec.fields, keys: spec.keys ?? KEYS, searched });
  if (text === undefined) return undefined;
  await writeWhole(path, text);
  return path;
}
