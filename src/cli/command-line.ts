import { readFileSync } from "node:fs";
import yargs from "yargs";
import { withOpening } from "./open-page.ts";
import { isStdoutTaken, keepStdout, stderr } from "./output.ts";
import { checkFlags, UsageError, usageWords, type KnownOptions } from "./usage.ts";
import { addVerbs } from "./verbs.ts";

const EPILOGUE =
  "Exit codes: 0 all rules hold, 1 violation, 2 usage or scenario error, 3 inconclusive, 4 non-determinism, 5 inert fault, 70 internal error, 130 and 143 interrupted.";

/**
 * Runs a command and prints its errors.
 *
 * @param args  The command line without program and script.
 * @returns The exit code.
 */
export async function runCommandLine(args: readonly string[]): Promise<number> {
  try {
    return await parseAndRun(withOpening(withHelp(args)));
  } catch (error) {
    return reportError(error);
  }
}

async function parseAndRun(args: readonly string[]): Promise<number> {
  let exitCode = 0;
  const end = (code: number): void => {
    exitCode = code;
  };
  const bare = yargs([...args])
    .scriptName("faultline")
    // `usageWords` parses the English messages, and the bundle has no others.
    .locale("en")
    .usage("$0 <command>");
  const parser = addVerbs(bare, args[0], end)
    .demandCommand(1, "Missing command; expected one of those listed by faultline --help, such as run.")
    .check((argv, known) => {
      checkFlags(argv, known as unknown as KnownOptions, args);
      return true;
    }, true)
    .middleware((argv) => {
      if (isStdoutTaken(argv)) keepStdout();
    })
    .strict()
    .recommendCommands()
    .alias("help", "h")
    .version(readOwnVersion())
    .example("$0 run scenarios/examples/split-2-3.yaml --seed 7", "run one scenario with one seed, and write a report")
    .example("$0 run scenarios --no-report", "run every scenario of a folder, without reports")
    .example("$0 validate my.yaml", "list the errors of a scenario file")
    .epilogue(EPILOGUE)
    .wrap(process.stdout.columns > 0 ? Math.min(120, process.stdout.columns) : 100)
    .exitProcess(false)
    .fail((message: string | null, error: Error | undefined, usage: object) => {
      throw error ?? new UsageError(usageWords(message ?? "Invalid command line.", flagsOf(usage)));
    });
  await parser.parseAsync();
  return exitCode;
}

/** `help run` is `run --help`, as with other commands. */
function withHelp(args: readonly string[]): readonly string[] {
  const [first, ...rest] = args;
  return first === "help" ? [...rest, "--help"] : args;
}

/** Options of the verb that was read; the types of yargs omit this method. */
function flagsOf(usage: { getDescriptions?(): object }): readonly string[] {
  return Object.keys(usage.getDescriptions?.() ?? {});
}

function readOwnVersion(): string {
  return (JSON.parse(readFileSync(new URL("../../package.json", import.meta.url), "utf8")) as { version: string })
    .version;
}

/** Prints an error. @returns Its exit code. */
function reportError(error: unknown): number {
  const { name = "", message = "" } = error instanceof Error ? error : {};
  if (name === "UsageError" || name === "YError") {
    stderr.write(`${message}\nTry: faultline --help\n`);
    return 2;
  }
  if (name === "ScenarioError" || name === "ReportsError") {
    stderr.write(`${message}\n`);
    return name === "ScenarioError" ? 2 : 70;
  }
  stderr.write(`Internal error: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}\n`);
  return 70;
}
