import { finishedRun, verdictOf, verdictText, type JudgedRun, printWarnings } from "./judged-run.ts";
import { ScenarioFailure } from "./scenario-failure.ts";
import { requireListedRules } from "../../lab/run/listed-rules.ts";

/**
 * Asserts that a run passed. With `rules`, it asserts only that each of these rules checked something and passed.
 *
 * @param rules  Names of rules, as `"election-safety"`; the short numbers of the package's own are taken too.
 * @throws {ScenarioFailure} with the story, what was broken and why, and the seed.
 * @throws {Error} for a rule that the run did not judge, with those that it did.
 * @example
 * simTest("elects one leader", scenario, { mustHold: false }, (run) => assertHolds(run, ["election-safety"]));
 */
export function assertHolds(run: JudgedRun, rules?: readonly string[]): void {
  const finished = finishedRun(run);
  const { result } = finished;
  let failure: ScenarioFailure | undefined;
  if (rules === undefined) {
    const ended = requireListedRules(result);
    if (ended.exitCode !== 0)
      failure = new ScenarioFailure(ended === result ? finished : { ...finished, result: ended });
  } else {
    const broken = rules.map((rule) => verdictOf(result, rule)).find(({ verdict }) => verdict !== "holds");
    if (broken !== undefined)
      failure = new ScenarioFailure(finished, { title: `${broken.checker} ${verdictText(broken)}` });
  }
  if (failure === undefined) {
    printWarnings(
      result,
      rules?.map((rule) => verdictOf(result, rule)),
    );
    return;
  }
  // The place of interest is the test's line.
  Error.captureStackTrace(failure, assertHolds);
  throw failure;
}
