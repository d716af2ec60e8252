// Turns the failed storm of a table into a small scenario, within a limit of time.
import { join } from "../../text/paths.ts";
import { judgeEveryExit } from "../../runner/failures/judges.ts";
import type { ShrinkStorm } from "../../suite/timeline-jobs.ts";
import { findExtension } from "../findings/shrunk-file.ts";

/** The verdict is known by then, so the limit only decides how small the file gets. */
const LIMITS = { runs: 80, ms: 45_000 };

export const shrinkStorm: ShrinkStorm = async (written, { origin, seed, folder, signal }) => {
  const [{ shrinkFailure }, { writeScenario }] = await Promise.all([
    import("./finding.ts"),
    import("./write-finding.ts"),
  ]);
  const finding = await shrinkFailure(written, {
    seed,
    judge: judgeEveryExit,
    name: `${origin.scenario.name.slice(0, 50)}-storm-${seed.split(".").at(-1) ?? ""}`,
    goal: "cause",
    runs: LIMITS.runs,
    signal: AbortSignal.any([signal, AbortSignal.timeout(LIMITS.ms)]),
  });
  if (finding === undefined) return undefined;
  const { input, run } = finding;
  if (folder === undefined) return run;
  const source = await writeScenario(join(folder, input.name + findExtension(origin)), input, origin);
  return { ...run, result: { ...run.result, source } };
};
