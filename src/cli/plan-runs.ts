// What `faultline run` is to run. Everything is loaded and checked before the first run.
import { dirname } from "node:path";
import { hasAcceptedResults, listOrphans } from "../lab/scenario/accepted-path.ts";
import type { LoadedScenario } from "../lab/scenario/model.ts";
import { DEFAULTS } from "./config/defaults.ts";
import { pathsOf, type VerbSettings } from "./config/settings.ts";
import type { FlagsOf, RUN } from "./flags.ts";
import { isKeptCase, withoutKeptCases } from "./kept-cases.ts";
import { lastFailedRuns } from "./last-failed.ts";
import { pc, stderr } from "../output/console/output.ts";
import { folderNames } from "../output/reports-folder.ts";
import { loadScenarios, withVariants } from "./scenario-files.ts";
import { matchNames } from "../suite/match-names.ts";
import { withStrict } from "../runner/files/load-file.ts";
import type { PlannedTest } from "../suite/tests.ts";
import { commandLine } from "../results/replay-line.ts";
import { isTableSeed } from "./timing-seed.ts";

type Flags = FlagsOf<typeof RUN>;

export async function planRuns(flags: Flags, settings: VerbSettings): Promise<PlannedTest[]> {
  const { grep, "last-failed": isRepeat } = flags;
  const paths = pathsOf(flags.paths, settings, isRepeat);
  const all = isRepeat
    ? (await lastFailedRuns(settings.reports, paths, settings)).map((test) => asCase(test.loaded, flags) ?? test)
    : await planFiles(paths, flags, settings);
  if (all.length === 0) return [];
  // The names of rows are known only after a run without faults.
  const hasRows = all.some(({ kind }) => kind === "suite");
  const chosen = hasRows ? all : matchNames(all, grep, ({ loaded }) => [loaded.scenario.name]);
  const folders = folderNames(chosen.map(({ loaded }) => loaded));
  return chosen.map((test, i) => ({ ...test, folder: folders[i] }));
}

async function planFiles(
  paths: readonly string[],
  flags: Flags,
  { seed, checks, strict }: VerbSettings,
): Promise<PlannedTest[]> {
  const written = await loadScenarios(paths, checks);
  const all = flags.variant === undefined ? written : withVariants(written, flags.variant);
  if (all.length === 1 && all[0]?.matrix !== undefined)
    stderr.write(
      pc.dim(
        `This run leaves out the matrix. ${commandLine("sweep")} compares its variants, and --variant runs one.\n`,
      ),
    );
  for (const orphan of [...new Set(all.map(({ source }) => dirname(source?.path ?? "")))].flatMap(listOrphans))
    stderr.write(
      `${pc.yellow("!")} ${orphan} belongs to no scenario, so it checks nothing. Rename it, or delete it.\n`,
    );
  // A kept case fails by its own rules.
  return (checks === undefined ? all : withoutKeptCases(all, flags.paths)).map((loaded) => {
    const kept = asCase(loaded, flags);
    if (kept !== undefined) return kept;
    // A finding may pass at any other seed.
    const isChosen = flags.seed !== undefined || seed !== DEFAULTS.seed;
    const test = { loaded: withStrict(loaded, strict), seed: isChosen ? seed : (loaded.input.found?.seed ?? seed) };
    return isSuite(loaded, flags) ? { ...test, kind: "suite", rows: "all" } : { ...test, kind: "single" };
  });
}

/** A live run, and one under other rules, treats a kept case as an ordinary scenario. */
function asCase(loaded: LoadedScenario, flags: Flags): PlannedTest | undefined {
  const isCase = !flags.live && loaded.source?.checks === undefined && isKeptCase(loaded, flags.paths);
  return isCase ? { kind: "case", loaded } : undefined;
}

function isSuite(loaded: LoadedScenario, flags: Flags): boolean {
  const { incidents, found, name } = loaded.input;
  const single = (["seed", "live", "logs", "variant"] as const).find((flag) => flags[flag]);
  if (single !== undefined && incidents !== undefined && !isTableSeed(flags.seed ?? ""))
    stderr.write(
      pc.dim(
        `With --${single}, ${name} runs once, without its incidents. For one of those, pass the seed of its row.\n`,
      ),
    );
  else if (single !== undefined && incidents === undefined && hasAcceptedResults(loaded))
    stderr.write(pc.dim(`With --${single}, ${name} runs once, and is not compared with its accepted results.\n`));
  if (single !== undefined || found !== undefined) return false;
  return incidents !== undefined || flags.update || flags["require-accepted"] || hasAcceptedResults(loaded);
}
