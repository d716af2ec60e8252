import type { RunResult } from "./result.ts";

/** Quotes a shell argument if needed; with double quotes where possible, because most shells support them. */
export function shellWord(text: string): string {
  if (/^[\w./:@%+,=~-]+$/.test(text)) return text;
  return /["$`\\!]/.test(text) ? `'${text.replaceAll("'", "'\\''")}'` : `"${text}"`;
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

/** The command that runs a scenario with a seed; `checks` as `--checks` writes them, for rules other than the scenario's own. */
export function runLine({ path, seed, checks }: { path: string; seed: string; checks?: string | undefined }): string {
  const rules = checks === undefined ? "" : ` --checks ${shellWord(checks)}`;
  return commandLine(`run ${shellWord(path)} --seed ${shellWord(seed)}${rules}`);
}

/** The command that replays a run. */
export function replayLine({ source, scenarioName, seed }: RunResult): string {
  return runLine({ path: source?.path ?? scenarioName, seed, checks: source?.checks });
}
