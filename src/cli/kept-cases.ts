// Kept cases among other scenarios. They have seeds of their own, and an open one is expected to fail.
import { dirname, normalize, resolve, sep } from "node:path";
import type { LoadedScenario } from "../lab/scenario/model.ts";
import { commandLine } from "../results/replay-line.ts";
import { plural } from "../text/words.ts";
import { stderr } from "../output/console/output.ts";

/**
 * True for a finding in a folder `corpus`.
 *
 * @param named  The paths on the command line. A file among them is an ordinary scenario.
 */
export function isKeptCase({ input, source }: LoadedScenario, named: readonly string[]): boolean {
  if (input.found === undefined || source === undefined) return false;
  const isNamed = named.some((path) => resolve(path) === resolve(source.path));
  return !isNamed && isInCorpus(source.path);
}

export function isInCorpus(path: string): boolean {
  return dirname(normalize(path)).split(sep).includes("corpus");
}

/** Leaves out the kept cases, and says so. If there is nothing else, they are what the user has asked for. */
export function withoutKeptCases(all: readonly LoadedScenario[], named: readonly string[]): readonly LoadedScenario[] {
  const others = all.filter((loaded) => !isKeptCase(loaded, named));
  const skipped = all.length - others.length;
  if (others.length === 0 || skipped === 0) return all;
  stderr.write(`Skipped ${plural(skipped, "kept case")}, which ${commandLine("corpus")} runs.\n`);
  return others;
}
