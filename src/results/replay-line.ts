import { inSingleQuotes } from "../text/shell-words.ts";
import type { RunResult } from "./result.ts";

/** Within double quotes, one of sh, cmd and PowerShell gives these a meaning. sh reads a backslash only before some characters. */
const UNSAFE_IN_QUOTES = /["$`!“”„]|\\(?:[\\\n]|$)/;

/**
 * Quotes an argument for sh, cmd and PowerShell alike. No quoting of `"`, `$`, `` ` `` and `!` suits all three, and those get the
 * single quotes of sh.
 */
export function shellWord(text: string): string {
  // In PowerShell, a comma makes an array, and a leading @ names one.
  if (/^(?!@)[\w./:@%+=~-]+$/.test(text)) return text;
  return UNSAFE_IN_QUOTES.test(text) ? inSingleQuotes(text) : `"${text}"`;
}

let command = "faultline";

/** Sets the command that invokes Faultline in printed command lines; default `faultline`. */
export function callCommand(words: string): void {
  command = words;
}

/** Formats a Faultline command line. */
export function commandLine(rest: string): string {
  return `${command} ${rest}`;
}

/** Flags that change how a scenario is judged; `checks` as `--checks` writes them. */
export interface JudgingFlags {
  readonly checks?: string | undefined;
  readonly strict?: boolean | undefined;
  /** The name of a variant of the scenario's matrix. */
  readonly variant?: string | undefined;
}

/** The flags as the end of a command line, each after a space. */
export function formatJudgingFlags({ checks, strict, variant }: JudgingFlags): string {
  const chosen = variant === undefined ? "" : ` --variant ${shellWord(variant)}`;
  return `${chosen}${checks === undefined ? "" : ` --checks ${shellWord(checks)}`}${strict === true ? " --strict" : ""}`;
}

/** The command that runs a scenario with a seed. */
export function runLine({ path, seed, ...flags }: { path: string; seed: string } & JudgingFlags): string {
  return commandLine(`run ${shellWord(path)} --seed ${shellWord(seed)}${formatJudgingFlags(flags)}`);
}

/** The command that replays a run. For a live run it makes another one. */
export function replayLine({ source, scenarioName, seed, testCommand, live }: RunResult): string {
  if (testCommand !== undefined) return testCommand;
  const line = runLine({ ...source, path: source?.path ?? scenarioName, seed });
  return live === undefined ? line : `${line} --live`;
}

/** {@link replayLine} after the word for what it does. */
export function formatRepeatLine(result: RunResult): string {
  return `${result.live === undefined ? "replay" : "rerun "} ${replayLine(result)}`;
}
