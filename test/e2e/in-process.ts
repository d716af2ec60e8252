import { stripVTControlCharacters } from "node:util";
import { vi } from "vitest";
import { runCommandLine } from "../../src/cli/command-line.ts";
import { faultline, type CliOutcome } from "./run-cli.ts";

type Environment = Readonly<Record<string, string>>;

/** These flags keep stdout for good, start the command's own script again, or must act before any program is loaded. */
const NEEDS_PROCESS = /^--(json|reporter|verify|watch|coverage)(=|$)/;

/**
 * Runs a command for a test that only reads its output, its files and its exit code. The first such command warms up the test's process,
 * so later ones take about half of the CPU time of a new process. A test of signals, of start-up or of a file that changes between two
 * commands needs `faultline`, since a process loads each code file only once.
 */
export async function faultlineWarm(
  folder: string,
  args: readonly string[],
  env: Environment = {},
): Promise<CliOutcome> {
  const run = args.some((arg) => NEEDS_PROCESS.test(arg)) ? faultline : faultlineInProcess;
  return run(folder, args, env);
}

/** Runs a command in this process. A command with `--json` cannot, because it keeps stdout for good. */
export async function faultlineInProcess(
  folder: string,
  args: readonly string[],
  env: Environment = {},
): Promise<CliOutcome> {
  const written = { stdout: "", stderr: "" };
  const spies = [
    ...(["stdout", "stderr"] as const).map((name) =>
      vi.spyOn(process[name], "write").mockImplementation((text) => {
        written[name] += stripVTControlCharacters(String(text));
        return true;
      }),
    ),
    // yargs prints the help with it, and Vitest has a console of its own.
    vi.spyOn(console, "log").mockImplementation((text) => (written.stdout += `${String(text)}\n`)),
  ];
  const before = { folder: process.cwd(), env: process.env };
  process.chdir(folder);
  process.env = { PATH: before.env["PATH"], NO_COLOR: "1", ...env };
  try {
    const code = await runCommandLine(args);
    return { code, ...written };
  } finally {
    process.env = before.env;
    process.chdir(before.folder);
    for (const spy of spies) spy.mockRestore();
  }
}
