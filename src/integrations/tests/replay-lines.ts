import type { FinishedRun } from "../../lab/run/run-once.ts";
import { writeRun } from "../../report/write-run.ts";
import { findRunCatalog } from "../../lab/catalog/catalog.ts";
import { withCodeFiles } from "../../lab/scenario/code-files.ts";
import type { LoadedScenario, ScenarioInput } from "../../lab/scenario/model.ts";
import type { RunResult } from "../../trace/result.ts";
import { shellWord } from "../../trace/replay-line.ts";
import type { Runner, RunningTest } from "./declare-test.ts";

export interface Replayed {
  readonly test: Pick<RunningTest, "file" | "name" | "runner">;
  /** Variable that limits the test to this seed: `FAULTLINE_SEED=7`. */
  readonly variable: string;
  /** Where it is a file, the command line can run it too. */
  readonly loaded?: LoadedScenario;
  readonly seed?: string;
}

/** Command line of each runner for a single test, or with an empty pattern for its whole file. */
const COMMANDS: Readonly<Record<Runner, (file: string, pattern: string) => string>> = {
  vitest: (file, pattern) => `npx vitest run ${file}${pattern && ` -t ${pattern}`}`,
  jest: (file, pattern) => `NODE_OPTIONS=--experimental-vm-modules npx jest ${file}${pattern && ` -t ${pattern}`}`,
  "node:test": (file, pattern) => `node --test ${pattern && `--test-name-pattern=${pattern} `}${file}`,
};

/** The command that runs one test again. */
export function testCommand({ test: { file, name, runner = "vitest" }, variable }: Replayed): string {
  return `${variable} ${COMMANDS[runner](shellWord(file), name && shellWord(patternOf(name)))}`;
}

export function replayLines(replayed: Replayed): string[] {
  const { loaded, seed } = replayed;
  const own = testCommand(replayed);
  if (loaded?.source === undefined || seed === undefined) return [`replay  ${own}`];
  return [`replay  ${own}`, `        npx faultline run ${shellWord(loaded.source.path)} --seed ${seed}`];
}

/** Runners take a name as a regular expression; a full stop means itself too. */
function patternOf(name: string): string {
  return name.replace(/[\\^$*+?()[\]{}|]/g, "\\$&");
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

/** Writes a run, which names the files of its code for `replay` and `shrink`. @returns its timeline; its folder where no records were kept. */
export async function writtenRun(reports: string, { result, trace }: FinishedRun, name?: string): Promise<string> {
  const input = withCodeFiles(result.scenario as ScenarioInput, findRunCatalog(result), result.source !== undefined);
  const stored = { ...result, scenario: input as RunResult["scenario"] };
  const { directory, html } = await writeRun(reports, stored, trace, {
    name,
    isBare: ["true", "1"].includes(process.env["FAULTLINE_BARE"] ?? ""),
  });
  return html ?? directory;
}
