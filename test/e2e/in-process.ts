import { stripVTControlCharacters } from "node:util";
import { vi } from "vitest";
import { runCommandLine } from "../../src/cli/command-line.ts";
import type { CliOutcome } from "./run-cli.ts";

/**
 * Runs a command in this process, which saves the start of Node.js. For commands that end before a run and load no code
 * file: such a file would register its programs for all later tests. A command with `--json` needs a process of its own, too,
 * because it keeps stdout for good.
 */
export async function faultlineInProcess(folder: string, args: readonly string[]): Promise<CliOutcome> {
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
  process.env = { PATH: before.env["PATH"] };
  try {
    const code = await runCommandLine(args);
    return { code, ...written };
  } finally {
    process.env = before.env;
    process.chdir(before.folder);
    for (const spy of spies) spy.mockRestore();
  }
}
