// The last step of `shrink --keep`: how reliably the case fails.
import { estimateChance, type Recurrence } from "../search/findings/recurrence.ts";
import { findReliableCase, type ReliableCase, type ReliableCaseOptions } from "../search/findings/reliable-case.ts";
import { plural } from "../text/words.ts";
import { pc } from "../output/console/output.ts";
import { StatusLine } from "../output/console/progress.ts";
import { loadFile } from "./scenario-files.ts";

/** Below this chance of noticing a bug's return, the user is warned. */
const CHANCE_LOW = 0.9;

/** Measures the case in a file, and shows the progress. @returns `undefined` if there was no time for a run. */
export async function measureCase(
  path: string,
  options: Omit<ReliableCaseOptions, "found" | "onRun">,
): Promise<ReliableCase | undefined> {
  const [loaded] = options.limitMs === 0 ? [] : await loadFile(path);
  const found = loaded?.input.found;
  if (loaded === undefined || found === undefined) return undefined;
  const line = new StatusLine();
  line.say(pc.dim(`  trying new seeds, for at most ${options.limitMs / 1_000} s`));
  const onRun = ({ runs, failures }: Recurrence, changes: readonly string[]): void =>
    line.update(() => `  ${failures} of ${runs} fail${changes.length === 0 ? "" : ` with ${changes.at(-1) ?? ""}`}`);
  try {
    return await findReliableCase(loaded, { ...options, found, onRun });
  } finally {
    line.clear();
  }
}

export function describeReliability(reliable: ReliableCase | undefined): string[] {
  const warning = pc.yellow("!");
  if (reliable === undefined)
    return [`${warning} no new seed ended in time, so corpus runs only its own seed; raise --measure-for`];
  const { changes, before, recurrence, recurs, newSeeds } = reliable;
  const variant = `kept with ${changes.join(", and ")}; the shrunk case failed on ${before.failures} of ${before.runs}`;
  const isWeak = recurrence.failures === 0 || estimateChance(recurrence, newSeeds) < CHANCE_LOW;
  return [
    `fails on ${recurs} new seeds, so corpus runs its own seed and ${plural(newSeeds, "new one")}`,
    ...(changes.length === 0 ? [] : [variant]),
    ...(isWeak
      ? [`${warning} corpus may miss the return of this bug; raise --measure-for, or found.newSeeds in the file`]
      : []),
  ];
}
