import { createHash } from "node:crypto";
import { dirname, join, relative } from "node:path";
import { Document, isCollection, isSeq, visit } from "yaml";
import type { ScenarioInput, LoadedScenario } from "../../scenario/model.ts";
import type { RunResult } from "../../../trace/result.ts";
import { writeWhole } from "../../report/write-whole.ts";
import { writeRun } from "../../run/write-run.ts";
import { withRunFor } from "../../scenario/run-files.ts";
import type { Finding } from "./finding.ts";
import { findExtension, findScenarioCode } from "./shrunk-file.ts";

/** A scenario as people write it: a line for each group of nodes, workload, fault and expectation. */
export function scenarioYaml(input: ScenarioInput): string {
  const written = Object.entries(input).filter(([, value]) => !(Array.isArray(value) && value.length === 0));
  const document = new Document(Object.fromEntries(written));
  visit(document, {
    Pair(_, pair, path) {
      if (path.length > 2 || !isCollection(pair.value)) return undefined;
      // People add a line to this one, when they have fixed the failure.
      if (String(pair.key) === "found") return visit.SKIP;
      if (isSeq(pair.value) && pair.value.items.every(isCollection)) {
        for (const item of pair.value.items) item.flow = true;
      } else pair.value.flow = true;
      return visit.SKIP;
    },
  });
  return document.toString({ lineWidth: 0 });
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
  const input = withRunFor(folder, found, origin.scenario.catalog.names.programs);
  const codeFile = findScenarioCode(origin);
  const text = codeFile === undefined ? scenarioYaml(input) : formatModule(input, relative(folder, codeFile));
  await writeWhole(path, text);
  return { path, sha256: createHash("sha256").update(text).digest("hex") };
}

function formatModule(input: ScenarioInput, codeFile: string): string {
  const path = codeFile.replaceAll("\\", "/");
  const from = JSON.stringify(path.startsWith(".") ? path : `./${path}`);
  return `// Registers the programs and checkers of this scenario.\nimport ${from};\n\nexport default ${JSON.stringify(input, undefined, 2)};\n`;
}

export interface FindingFiles {
  readonly scenario: string;
  /** The folder of its run, with the report. */
  readonly folder: string;
}

/** Writes a finding into a folder: its scenario, and its run with the report. @returns the run with that file as its source. */
export async function writeFinding(
  { input, run }: Pick<Finding, "input" | "run">,
  { folder, origin, isBare }: { readonly folder: string; readonly origin: LoadedScenario; readonly isBare: boolean },
): Promise<{ readonly files: FindingFiles; readonly run: Finding["run"] }> {
  const source = await writeScenario(join(folder, input.name + findExtension(origin)), input, origin);
  const result = { ...run.result, source };
  const { directory } = await writeRun(folder, result, run.trace, { isBare, shrunkFrom: origin.source?.path });
  return { files: { scenario: source.path, folder: directory }, run: { ...run, result } };
}
