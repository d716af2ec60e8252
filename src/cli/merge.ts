import { statSync } from "node:fs";
import { readFile } from "node:fs/promises";
import "../lab/catalog/all-packs.ts";
import { mergeSweeps, type MergePart } from "../search/sweep/merge.ts";
import { parseSweep, sweepJson } from "../search/sweep/result.ts";
import { writeWhole } from "../report/write-whole.ts";
import { ScenarioError } from "../lab/scenario/problems.ts";
import type { FlagsOf, MERGE } from "./flags.ts";
import { OUTPUT } from "../reporters/console/output.ts";
import { prepareFiles, reporterChoice, SWEEP_REPORTERS, withJson } from "../reporters/names.ts";
import { reportSweep } from "../reporters/sweep-reporters.ts";
import { writing } from "../reporters/reports-folder.ts";
import { decideSweep } from "../search/sweep/verdict.ts";
import { join } from "../trace/paths.ts";
import { parseMetrics } from "../reporters/console/metric-lines.ts";

/** Makes one result of the shards of a sweep. */
export async function run({
  paths,
  out,
  metrics: shown,
  reporter,
  json,
  "output-file": files,
  "require-coverage": isCoverageRequired,
}: FlagsOf<typeof MERGE>): Promise<number> {
  const choice = reporterChoice(withJson(reporter, json), files, SWEEP_REPORTERS);
  await prepareFiles(choice);
  const parts: MergePart[] = [];
  for (const path of paths.map(String)) {
    const isFolder = statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
    parts.push(await readPart(isFolder ? join(path, "sweep.json") : path));
  }
  const result = mergeSweeps(parts);
  const metrics = parseMetrics(
    shown,
    result.tallies.flatMap((tally) => Object.keys(tally.metrics ?? {})),
  );
  if (out !== undefined) await writing(out, () => writeWhole(out, sweepJson(result)));
  const { exitCode } = decideSweep(result, { isCoverageRequired });
  const startedAt = new Date().toISOString();
  const told = { result, writtenTo: out, exitCode, isCoverageRequired, startedAt, metrics };
  await reportSweep(told, { choice, streams: OUTPUT, env: process.env });
  return exitCode;
}

async function readPart(file: string): Promise<MergePart> {
  let text: string;
  try {
    text = await readFile(file, "utf8");
  } catch (error) {
    const message = `The file cannot be read (${(error as NodeJS.ErrnoException).code ?? "?"}).`;
    throw new ScenarioError({ code: "SWEEP_FILE", file, message, expected: "a sweep.json" }, { cause: error });
  }
  return { file, result: parseSweep(text, file) };
}
