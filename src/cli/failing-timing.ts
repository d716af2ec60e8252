import type { LoadedScenario } from "../lab/scenario/model.ts";
import { ScenarioError } from "../lab/scenario/problems.ts";
import { SURVEY_SEED } from "../survey/survey.ts";
import { runRows } from "../suite/run-rows.ts";
import { openSuite } from "../suite/suite-run.ts";
import { nameTest } from "../suite/suite.ts";
import { StatusLine } from "../output/console/progress.ts";
import { matchNames } from "../suite/match-names.ts";

/** The seed of the first timing that breaks a rule, in the rows of a suite that a pattern matches. */
export async function findFailingTiming(loaded: LoadedScenario, pattern: string | undefined): Promise<string> {
  const { name } = loaded.scenario;
  const endHeartbeat = new StatusLine().keepAlive(() => `looking for a failing incident of ${name}`);
  let seed: string | undefined;
  try {
    const suite = await openSuite(loaded, { output: undefined, isUpdate: true });
    if (suite.isBroken) return SURVEY_SEED;
    await runRows(
      matchNames(suite.all, pattern, ({ planned }) => [nameTest(name, planned.name), planned.name]).toSorted(
        // A single fault is the better start for shrinking.
        (a, b) => Number(a.planned.isStorm === true) - Number(b.planned.isStorm === true),
      ),
      {
        workers: 1,
        onTiming: ({ outcomes }) => (seed = outcomes.find(({ verdict }) => verdict === "failed")?.seed) === undefined,
      },
    );
  } finally {
    endHeartbeat();
  }
  if (seed !== undefined) return seed;
  const expected =
    "an incident in which a rule fails. To shrink one that only costs too much, add a limit under expect";
  throw new ScenarioError({
    code: "SHRINK",
    file: loaded.source?.path ?? name,
    message: "It passes at every timing.",
    expected,
  });
}
