// What every output says about a shrunk run.
import { plural } from "../text/words.ts";
import { readFound } from "./findings.ts";
import { commandLine, shellWord } from "./replay-line.ts";
import type { RunResult } from "./result.ts";
import type { Shrinking } from "./run-account.ts";

/** @returns `undefined` unless this is the run that the shrinker ended with. */
export function readShrinking(result: RunResult): Shrinking | undefined {
  const { seed, faultsBefore, unfinished = false } = readFound(result);
  if (seed !== result.seed || faultsBefore === undefined || faultsBefore === 0) return undefined;
  return { faultsBefore, faults: result.faults.length, isFinished: !unfinished };
}

/** `Shrunk from 36 faults to 2.` */
export function describeShrinking({ faultsBefore, faults, isFinished }: Shrinking): string {
  const before = plural(faultsBefore, "fault");
  if (!isFinished) return `Shrinking stopped at ${faults} of ${before}, so none is named as a cause.`;
  return faults < faultsBefore ? `Shrunk from ${before} to ${faults}.` : `Shrinking kept its ${before}.`;
}

/** The command that goes on with the shrinking of a run. */
export function formatShrinkCommand({ source, scenarioName, seed }: RunResult): string {
  return commandLine(`shrink ${shellWord(source?.path ?? scenarioName)} --seed ${shellWord(seed)}`);
}
