import { describeShortage } from "../sim/node/machine-errors.ts";
import { withOpening } from "./open-page.ts";
import { isStdoutTaken, keepStdout, stderr } from "../output/console/output.ts";
import { parsePlainCommand } from "./plain-command.ts";

/**
 * Runs a command and prints its errors.
 *
 * @param args  The command line without program and script.
 * @returns The exit code.
 */
export async function runCommandLine(args: readonly string[]): Promise<number> {
  try {
    // The words after `env` and after `record --` belong to another program, so no parser may change them.
    if (args[0] === "env" && args[1]?.startsWith("-") === false) return await parseAndRun(["env"], args.slice(1));
    const end = args[0] === "record" && args.includes("--") ? args.indexOf("--") : args.length;
    return await parseAndRun(withOpening(withHelp(args.slice(0, end))), args.slice(end + 1));
  } catch (error) {
    return reportError(error);
  }
}

async function parseAndRun(args: readonly string[], passedOn: readonly string[]): Promise<number> {
  const command = parsePlainCommand(args) ?? (await (await import("./parser.ts")).parseWithYargs(args));
  if (command === undefined) return 0;
  const { verb, values } = command;
  if (isStdoutTaken(values)) keepStdout();
  const [, , , load] = verb;
  return (await load()).run((passedOn.length === 0 ? values : { ...values, command: passedOn }) as never);
}

/** `help run` is `run --help`, as with other commands. */
function withHelp(args: readonly string[]): readonly string[] {
  const [first, ...rest] = args;
  return first === "help" ? [...rest, "--help"] : args;
}

/** Prints an error. @returns Its exit code. */
function reportError(error: unknown): number {
  const { name = "", message = "" } = error instanceof Error ? error : {};
  if (name === "UsageError" || name === "YError") {
    stderr.write(`${message}\nTry: faultline --help\n`);
    return 2;
  }
  if (name === "ScenarioError" || name === "ReportsError" || name === "WorkerLostError") {
    stderr.write(`${message}\n`);
    return name === "ScenarioError" ? 2 : 70;
  }
  const shortage = describeShortage(error);
  if (shortage !== undefined) {
    stderr.write(`${shortage}\n`);
    return 70;
  }
  stderr.write(`Internal error: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}\n`);
  return 70;
}
