// A suite needs no more of its run without faults than the first failure. A wrong status at 0.5 s is then reported at once, and not
// after three minutes of load.
import { readAccount } from "../results/account.ts";
import type { LoadedScenario, ScenarioInput } from "../lab/scenario/model.ts";
import { checkScenario } from "../lab/scenario/validate.ts";
import { endAtViolation } from "../runner/failures/early-end.ts";
import { withoutPlan, withoutWrittenFaults, withStaggeredBoots } from "../plans/generate-plan.ts";
import { surveyWatched } from "../examine/discovery.ts";
import { SURVEY_SEED } from "../survey/survey.ts";
import type { Micros } from "../trace/record.ts";
import type { RunResult } from "../results/result.ts";
import { formatDuration, parseDuration, SECOND } from "../text/units.ts";
import { examine } from "../examine/examine.ts";

/** The run without faults as an ordinary scenario that ends soon after its first failure. */
export interface FailedStart {
  readonly written: ScenarioInput;
  readonly result: RunResult;
}

/** @returns `undefined` if the whole run is needed for a verdict. A run that passes is kept as the survey of the scenario. */
export async function findFirstFailure(loaded: LoadedScenario, signal?: AbortSignal): Promise<FailedStart | undefined> {
  const end = endAtViolation(undefined, signal);
  const { result: cut } = await surveyWatched(loaded, { signal: end.signal, extensions: [end.extension] });
  const first = readAccount(cut)?.main;
  if (!end.hasEnded() || first === undefined) return undefined;

  const { input, scenario } = withoutPlan(withStaggeredBoots(withoutWrittenFaults(loaded), SURVEY_SEED));
  const written = endingAt(input, (Math.floor(cut.endTime / SECOND) + 1) * SECOND);
  const short = checkScenario(written, scenario.catalog).loaded;
  if (short === undefined) return undefined;
  const { result } = await examine({
    scenario: short,
    purpose: "first baseline",
    seed: SURVEY_SEED,
    ...(signal && { signal }),
  });
  // A rule may tolerate in the end what has looked like a violation, such as a failed start that a restart cures.
  const isSame = readAccount(result)?.main.violation.record === first.violation.record;
  // Whatever is unfinished at that early end says nothing about the scenario.
  const { unproven: _, ...ended } = result;
  const verdicts = result.verdicts.filter(({ verdict }) => verdict !== "inconclusive");
  return result.outcome === "violated" && isSame ? { written, result: { ...ended, verdicts } } : undefined;
}

/** Final checks and expectations would follow the end, so they are left out. */
function endingAt({ finally: _, expect: __, ...input }: ScenarioInput, end: Micros): ScenarioInput {
  const duration = formatDuration(end);
  const workload = input.workload?.map((clients) =>
    (parseDuration(clients.until ?? "") ?? Infinity) < end ? clients : { ...clients, until: duration },
  );
  return { ...input, ...(workload && { workload }), duration };
}
