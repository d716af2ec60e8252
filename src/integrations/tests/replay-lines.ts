import type { FinishedRun } from "../../lab/run/run-once.ts";
import { ignoreReports } from "../../report/ignore-reports.ts";
import { writeRun } from "../../report/write-run.ts";
import { findRunCatalog } from "../../catalog/catalog.ts";
import { withCodeFiles } from "../../lab/scenario/code-files.ts";
import type { LoadedScenario, ScenarioInput } from "../../lab/scenario/model.ts";
import type { RunResult } from "../../results/result.ts";
import { formatRunCommand, formatTestCommand, nameReportFolder, type TestIdentity } from "./test-identity.ts";

export interface Replayed {
  readonly test: TestIdentity;
  /** Variable that limits the test to this seed: `FAULTLINE_SEED=7`. */
  readonly variable: string;
  /** Where it is a file, the command line can run it too. */
  readonly loaded?: LoadedScenario;
  readonly seed?: string;
}

export function replayLines({ test, variable, loaded, seed }: Replayed): string[] {
  const own = `replay  ${formatTestCommand(test, variable)}`;
  if (loaded?.source === undefined || seed === undefined) return [own];
  return [own, `        ${formatRunCommand(loaded.source.path, seed)}`];
}

/**
 * Writes something of a failure to the reports folder.
 *
 * @param write  Writes it, and gives its place.
 * @returns the line that names the place, or says why there is none: the failure itself is reported anyway.
 */
export async function reportLine(label: string, folder: string, write: () => Promise<string>): Promise<string> {
  try {
    return `${label}${await write()}`;
  } catch (error) {
    const { code, syscall, message } = error as NodeJS.ErrnoException;
    if (code === undefined || syscall === undefined) throw error;
    return `${label}none: ${folder} cannot be written (${message}); FAULTLINE_REPORTS names another folder`;
  }
}

export interface ReportedTest extends Pick<Replayed, "test" | "variable"> {
  /** The start of the folder's name; default the scenario's name. */
  readonly words?: string;
}

/**
 * Writes a run with the command of its test, and with the files of its code for `replay` and `shrink`.
 *
 * @returns its timeline; its folder where no records were kept.
 */
export async function writtenRun(
  reports: string,
  { result, trace }: FinishedRun,
  { test, variable, words = result.scenarioName }: ReportedTest,
): Promise<string> {
  const input = withCodeFiles(result.scenario as ScenarioInput, findRunCatalog(result), result.source !== undefined);
  const stored = {
    ...result,
    scenario: input as RunResult["scenario"],
    testCommand: formatTestCommand(test, variable),
  };
  await ignoreReports(reports);
  const { directory, html } = await writeRun(reports, stored, trace, {
    name: nameReportFolder(test, words),
    isBare: ["true", "1"].includes(process.env["FAULTLINE_BARE"] ?? ""),
  });
  return html ?? directory;
}
