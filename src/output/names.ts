import { dirname } from "node:path";
import { nearest } from "../text/nearest.ts";
import { ScenarioError } from "../lab/scenario/problems.ts";
import { makeFolder } from "./reports-folder.ts";

/** Formats for people and for annotations: they may share stdout. */
const FOR_PEOPLE = ["default", "verbose", "dot", "github"] as const;
/** Formats for programs: one of them may have stdout, and then people's text goes to stderr. */
const FOR_PROGRAMS = ["html", "json", "jsonl", "junit"] as const;
export const REPORTER_NAMES = [...FOR_PEOPLE, ...FOR_PROGRAMS] as const;

export type ReporterName = (typeof REPORTER_NAMES)[number] | "csv";

/** Formats for a sweep and a merge, which are reported as a whole. */
export const SWEEP_REPORTERS = ["default", "verbose", "github", "html", "json", "jsonl", "junit", "csv"] as const;

/** Selected reporters in their order of output, and the files of those that have one. */
export interface ReporterChoice {
  readonly names: readonly ReporterName[];
  readonly files: Readonly<Partial<Record<ReporterName, string>>>;
}

/** True for a reporter that shows people the outcome. Every command has one. */
export function isStory(name: ReporterName): boolean {
  return name === "default" || name === "verbose" || name === "dot";
}

export function isForPrograms(name: ReporterName): boolean {
  return name === "csv" || (FOR_PROGRAMS as readonly string[]).includes(name);
}

/**
 * Parses `--reporter a,b` and `--output-file.b=…`. An output file also selects its reporter.
 *
 * @param given  One list with commas, or several.
 * @param known  Reporters of the verb.
 * @param outputFile  Options object from yargs, by reporter.
 * @throws {ScenarioError} `REPORTER` for an unknown name; `OUTPUT_FILE` for a file without a reporter, and for two
 * reporters on stdout.
 */
export function reporterChoice(
  given: string | readonly string[],
  outputFile: unknown,
  known: readonly ReporterName[] = REPORTER_NAMES,
): ReporterChoice {
  const files = filesOf(outputFile, known);
  const wanted = [given].flat().flatMap((list) => list.split(","));
  const asked = wanted.map((name) => reporterName(name, "--reporter", known));
  const choice = { names: known.filter((name) => asked.includes(name) || name in files), files };
  const onStdout = choice.names.filter((name) => isForPrograms(name) && files[name] === undefined);
  if (onStdout.length > 1)
    throw new ScenarioError({
      code: "REPORTER",
      file: "--reporter",
      message: `The reporters ${onStdout.join(" and ")} both write to stdout.`,
      expected: `files for all but one, such as --output-file.${onStdout[0] ?? ""}=…`,
    });
  return choice;
}

/** The reporters of a verb whose `--json` is the reporter of that name. */
export function withJson(reporters: string | readonly string[], json: boolean): readonly string[] {
  return [reporters, json ? "json" : []].flat(2);
}

/** Finds out before the first run whether the files of reporters have a place. */
export async function prepareFiles({ files }: ReporterChoice): Promise<void> {
  for (const file of Object.values(files))
    await makeFolder(dirname(file), "--output-file", "a file in an existing or new folder");
}

function filesOf(outputFile: unknown, known: readonly ReporterName[]): ReporterChoice["files"] {
  if (outputFile === undefined) return {};
  const entries = typeof outputFile === "object" && outputFile !== null ? Object.entries(outputFile) : undefined;
  if (entries === undefined || entries.some(([, file]) => typeof file !== "string" || file === ""))
    throw new ScenarioError({
      code: "OUTPUT_FILE",
      file: "--output-file",
      message: "Missing reporter or file.",
      expected: "a reporter and one file, such as --output-file.junit=reports/junit.xml",
    });
  return Object.fromEntries(
    entries.map(([name, file]) => [reporterName(name, "--output-file", known), file as string]),
  );
}

function reporterName(name: string, option: string, names: readonly ReporterName[]): ReporterName {
  const known = names.find((one) => one === name);
  if (known !== undefined) return known;
  const near = nearest(name, names);
  throw new ScenarioError({
    code: "REPORTER",
    file: option,
    message: "Unknown reporter.",
    expected: `one of ${names.join(", ")}`,
    got: `"${name}"`,
    ...(near === undefined ? {} : { nearest: near }),
  });
}

/** Does the work of a command. If that refuses its input, the reporter `github` shows why. */
export async function reportingProblems<Result>(
  { names }: ReporterChoice,
  work: () => Promise<Result>,
): Promise<Result> {
  try {
    return await work();
  } catch (error) {
    if (names.includes("github") && error instanceof ScenarioError)
      await (await import("./github-problems.ts")).reportProblems(error, process.env);
    throw error;
  }
}
