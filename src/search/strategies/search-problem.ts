import type { Surveyed } from "../../examine/discovery.ts";
import { findReason } from "../../examine/failure/failure.ts";
import { hasPassed } from "../../examine/without.ts";
import { NO_FAULT } from "../../lab/checkers/checker.ts";
import { adviseOnListing } from "../../lab/run/listed-rules.ts";
import type { LoadedScenario } from "../../lab/scenario/model.ts";
import type { Problem } from "../../lab/scenario/problems.ts";
import { SearchSpace } from "../../plans/aimed/search-space.ts";
import { Permit } from "../../plans/permit.ts";

/** The reason why a scenario cannot be searched, if there is one. */
export function findSearchProblem(
  loaded: LoadedScenario,
  { survey, result }: Surveyed,
): (Omit<Problem, "path"> & { readonly expected: string }) | undefined {
  const { name, plan } = loaded.scenario;
  // The survey has none of the variations, and one of them may supply what it lacks.
  const isLeftToRuns = result.exitCode === 3 && plan?.vary !== undefined;
  const isSearchable =
    result.exitCode === 0 || (hasPassed(result) && result.verdicts.some(({ reason }) => reason === NO_FAULT));
  if (!isSearchable && result.outcome !== "violated" && !isLeftToRuns) {
    const advice = adviseOnListing(loaded, result);
    const reason = findReason(result).message + (advice === undefined ? "" : `. ${advice}`);
    const message = `${name} is inconclusive even without generated faults: ${reason}`;
    return { code: "EXPLORE_UNDECIDED", message, expected: "a scenario that passes with faultline run" };
  }
  // A failure without faults is a finding.
  if (
    !isSearchable ||
    plan !== undefined ||
    new SearchSpace(loaded.scenario, survey, new Permit(loaded.scenario, survey)).targets.length > 0
  )
    return undefined;
  if (survey.sites.length > 0) {
    const message = `No family of faults is left that can act on the calls of ${name}.`;
    return { code: "EXPLORE_NO_SITES", message, expected: "fewer entries under explore.without and explore.spare" };
  }
  const { workload, finally: finals } = loaded.scenario;
  const endsAtChecks = workload.length === 0 && finals.length > 0;
  const time = endsAtChecks ? "between their start-up and the wait for the final checks" : "after their start-up";
  const message = `${name} has no injection point for a fault: ${time}, its programs made no call, sent no message and wrote no file.`;
  const expected =
    "a workload that sends requests, such as { kind: http, target: http://api:3000, steps: [{ request: GET / }] }, " +
    `or a duration in which a periodic job runs several times${endsAtChecks ? ", with checks that pass at its end too" : ""}. ` +
    "faultline run --logs shows what the programs do";
  return { code: "EXPLORE_NO_SITES", message, expected };
}
