// Copies the reports of a shard into the folder of `merge`, so that this folder is complete and can be moved or uploaded alone.
import { existsSync } from "node:fs";
import { cp, realpath, rm } from "node:fs/promises";
import { dirname, isAbsolute } from "node:path";
import { writing } from "../output/reports-folder.ts";
import { join, relative } from "../text/paths.ts";
import { mapReports, type StoredTest } from "./shard-file.ts";
import type { RunResult } from "../results/result.ts";

/** The files of a report that an upload, or another run, may lack. */
const OPTIONAL_FILES = ["trace.bin", "origins.json"];

/**
 * Each report gets the place that one command would have given it.
 *
 * @returns The tests with their new paths. One whose report is not beside the shard's file has none.
 */
export async function gatherReports(
  { file, tests }: { readonly file: string; readonly tests: readonly StoredTest[] },
  reports: string,
): Promise<StoredTest[]> {
  const source = dirname(file);
  const folders = new Set<string>();
  const moved = tests
    .map((test) =>
      mapReports(test, (path) => {
        const report = relative(source, path);
        // A run without records has only its folder.
        const folder = report.endsWith(".html") ? dirname(report) : report;
        const isInside = !isAbsolute(folder) && !/^\.{0,2}(?:\/|$)/.test(folder);
        if (!isInside || !existsSync(path)) return undefined;
        folders.add(folder);
        return join(reports, report);
      }),
    )
    .map(replayShrunkFromFolders);
  if ((await realpath(source)) === (await realpath(reports))) return moved;
  for (const folder of folders) {
    const target = join(reports, folder);
    // The files of an earlier run, such as its trace.bin, must not stay beside those of this one.
    for (const name of OPTIONAL_FILES) await writing(target, () => rm(join(target, name), { force: true }));
    await writing(target, () => cp(join(source, folder), target, { recursive: true }));
  }
  return moved;
}

/** The scenario of a shrunk storm stays with its shard, and an upload leaves it out. The folder of its report has all that a replay needs. */
function replayShrunkFromFolders(test: StoredTest): StoredTest {
  const move = (result: RunResult, report: string | undefined): RunResult =>
    result.shrunkFrom === undefined || result.source === undefined || report === undefined
      ? result
      : { ...result, source: { ...result.source, path: dirname(report) } };
  if (test.kind !== "suite") return { ...test, result: move(test.result, test.reportPath) };
  const findReport = (seed: string): string | undefined =>
    test.parts.rows.find(({ result }) => result.worst?.seed === seed)?.result.report;
  return { ...test, explained: test.explained.map((result) => move(result, findReport(result.seed))) };
}
