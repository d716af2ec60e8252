import "../catalog/all-packs.ts";
import { findSoftware } from "../lab/pack/lookups.ts";
import type { LoadedScenario } from "../lab/scenario/model.ts";
import { ScenarioError } from "../lab/scenario/problems.ts";
import { findAcceptedPath } from "../lab/scenario/accepted-path.ts";
import { readAccepted } from "../suite/accepted-file.ts";
import { pathsOf, settingsFor } from "./config/settings.ts";
import type { FlagsOf, VALIDATE } from "./flags.ts";
import { forPeople, pc, stderr, stdout } from "../output/console/output.ts";
import { loadScenarios } from "./scenario-files.ts";

/** Checks scenarios without running them. All problems are reported together. */
export async function run(flags: FlagsOf<typeof VALIDATE>): Promise<number> {
  const { json } = flags;
  const settings = await settingsFor(flags);
  const paths = pathsOf(flags.paths, settings);
  let scenarios: readonly LoadedScenario[];
  try {
    scenarios = await loadScenarios(paths, settings.checks);
    for (const loaded of scenarios) {
      await checkWithPlace(loaded);
      readAccepted(findAcceptedPath(loaded));
    }
  } catch (error) {
    if (!json || !(error instanceof ScenarioError)) throw error;
    stderr.write(`${error.message}\n`);
    stdout.write(`${JSON.stringify({ valid: false, problems: error.problems })}\n`);
    return 2;
  }
  for (const { scenario, source } of scenarios)
    forPeople(json).write(`${pc.green("✓")} ${scenario.name}  ${pc.dim(source?.path ?? "")}\n`);
  const told = scenarios.map(({ scenario, source }) => ({ name: scenario.name, path: source?.path }));
  if (json) stdout.write(`${JSON.stringify({ valid: true, scenarios: told })}\n`);
  return 0;
}

/** Finds the errors that appear only when a plan is drawn, or when the program of a command is looked up. */
async function checkWithPlace(loaded: LoadedScenario): Promise<void> {
  try {
    for (const group of loaded.scenario.nodes)
      if (group.command !== undefined) await findSoftware(loaded.scenario, group);
    if (loaded.scenario.plan !== undefined) (await import("../plans/random-plan.ts")).drawPlan(loaded, "1");
  } catch (error) {
    if (!(error instanceof ScenarioError) || loaded.source === undefined) throw error;
    const { path } = loaded.source;
    throw new ScenarioError(
      error.problems.map((problem) => ({ file: path, ...problem })),
      { cause: error },
    );
  }
}
