import { existsSync, globSync, statSync } from "node:fs";
import { readFile } from "node:fs/promises";
import "../catalog/all-packs.ts";
import { mergeSweeps, type MergePart } from "../search/sweep/merge.ts";
import { parseSweep, sweepJson } from "../search/sweep/result.ts";
import { writeWhole } from "../report/write-whole.ts";
import { ScenarioError } from "../lab/scenario/problems.ts";
import type { FlagsOf, MERGE } from "./flags.ts";
import { OUTPUT } from "../output/console/output.ts";
import { prepareFiles, reporterChoice, reportingProblems, SWEEP_REPORTERS, withJson } from "../output/names.ts";
import { reportSweep } from "../output/sweep-reporters.ts";
import { writing } from "../output/reports-folder.ts";
import { decideSweep } from "../search/sweep/verdict.ts";
import { join } from "../text/paths.ts";
import { listWords } from "../text/words.ts";
import { parseMetrics } from "../output/console/metric-lines.ts";
import { settingsFor } from "./config/settings.ts";
import { findShardFiles } from "./shard-file.ts";
import { UsageError } from "./usage.ts";

type Flags = FlagsOf<typeof MERGE>;

/** Makes one result of the shards of `run`, or of a sweep. */
export async function run(flags: Flags): Promise<number> {
  const paths = flags.paths.map(String);
  const ofRuns = paths.some((path) => existsSync(join(path, "sweep.json"))) ? [] : paths.flatMap(findShardFiles);
  if (ofRuns.length === 0) return mergeSweep(flags);
  const unfit = (["out", "metrics", "require-coverage"] as const).find((flag) => flags[flag]);
  if (unfit !== undefined)
    throw new UsageError(`--${unfit} is for the shards of a sweep, but ${ofRuns[0]} is a shard of run. Omit the flag.`);
  const settings = await settingsFor({ reports: flags.reports, bare: flags.bare, config: flags.config });
  const choice = reporterChoice(withJson(flags.reporter, flags.json), flags["output-file"]);
  return reportingProblems(choice, async () => {
    await prepareFiles(choice);
    return (await import("./merge-runs.ts")).mergeRuns([...new Set(ofRuns)], choice, settings);
  });
}

async function mergeSweep({
  paths,
  out,
  metrics: shown,
  reporter,
  json,
  "output-file": files,
  "require-coverage": isCoverageRequired,
}: Flags): Promise<number> {
  const choice = reporterChoice(withJson(reporter, json), files, SWEEP_REPORTERS);
  await prepareFiles(choice);
  const results = paths.map(String).map(findSweepFiles);
  if (paths.length > 0 && results.every(({ length }) => length === 0)) {
    const message = `All shards are missing: there is no result in ${listWords(paths.map(String))}. Look at the logs of their jobs, and run them again.`;
    const expected = "files such as shard-1-of-2.json, or a sweep.json";
    throw new ScenarioError({ code: "MERGE_MISSING", file: "merge", message, expected });
  }
  const parts: MergePart[] = [];
  for (const file of results.flat()) parts.push(await readPart(file));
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

/**
 * The results at a path: that file, the `sweep.json` of that folder, or else those of its subfolders and of theirs. The reports of a shard
 * have its result in a subfolder, and CI downloads each artifact into a folder of its own.
 */
function findSweepFiles(path: string): string[] {
  // A CI job that has nothing to download may not even create the folder.
  const isFolder = statSync(path, { throwIfNoEntry: false })?.isDirectory() ?? !path.endsWith(".json");
  if (!isFolder) return [path];
  if (existsSync(join(path, "sweep.json"))) return [join(path, "sweep.json")];
  const found = existsSync(path) ? globSync(["*/sweep.json", "*/*/sweep.json"], { cwd: path }).sort() : [];
  // A folder of reports may also have whole sweeps, which are no parts of this one.
  const ofShards = found.filter((file) => /-shard-\d+-of-\d+[\\/]/.test(file));
  return (ofShards.length > 0 ? ofShards : found).map((file) => join(path, file));
}

async function readPart(file: string): Promise<MergePart> {
  let text: string;
  try {
    text = await readFile(file, "utf8");
  } catch (error) {
    const message = `The file cannot be read (${(error as NodeJS.ErrnoException).code ?? "?"}).`;
    throw new ScenarioError(
      { code: "SWEEP_FILE", file, message, expected: "a sweep.json, or the reports of the shards of run" },
      { cause: error },
    );
  }
  return { file, result: parseSweep(text, file) };
}
