// An upgrade excuses only what the new release has added. So while a row is compared with results of an earlier revision, each of its
// timings gets a second outcome: the one without those additions. `judge-row.ts` excuses a row only if these outcomes pass.
//
// An example. Results were accepted when no command was a service. A Python worker now fails `work-resumes`, and a Node.js worker
// crashes. The timing runs again with `service: false`, and still crashes. The old release would have found that, so the row fails.
import type { LoadedScenario } from "../lab/scenario/model.ts";
import { WRITTEN_ROW } from "../lab/scenario/suite-schema.ts";
import { recheck } from "../runner/plans/generate-plan.ts";
import type { Survey } from "../runner/survey/survey.ts";
import { getOrAdd } from "../data/maps.ts";
import { planSuite, type SuitePlan } from "./plan-suite.ts";
import { listNodeChanges, type NodeChange } from "./revisions.ts";
import type { PlannedRow, TimingOutcome } from "./suite.ts";

export interface JudgedTiming {
  readonly outcome: TimingOutcome;
  /** The rules that have failed where they only warned before {@link TimingOutcome.sinceRevision}. */
  readonly stricterRules?: readonly string[];
}

export interface FormerOptions {
  readonly row: PlannedRow;
  /** That of the accepted results. */
  readonly revision: number;
  /** Runs the same timing in another scenario. */
  readonly play: (loaded: LoadedScenario, survey: Survey | undefined) => Promise<JudgedTiming>;
}

interface FormerSuite {
  readonly loaded: LoadedScenario;
  plan?: SuitePlan;
}

/** By the scenario, and then by the nodes that it had. */
const formerSuites = new WeakMap<LoadedScenario, Map<string, FormerSuite>>();

/** @returns `undefined` if that revision would have had the same outcome. */
export async function findFormerOutcome(
  loaded: LoadedScenario,
  now: JudgedTiming,
  { row, revision, play }: FormerOptions,
): Promise<TimingOutcome | undefined> {
  const suite = findFormerSuite(loaded, listNodeChanges(row.name, revision));
  if (suite === undefined) return soften(now, revision);

  if (row.name !== WRITTEN_ROW) {
    suite.plan ??= await planSuite(suite.loaded, { hasIncidents: true });
    // A scenario that fails without faults was red too.
    if (suite.plan.survey?.service?.hasFailed === true) return undefined;
    const hadRow = suite.plan.rows.some(({ name, timings }) => name === row.name && timings > 0);
    if (!hadRow) return { verdict: "not-tried", seed: now.outcome.seed, failures: [], judged: [] };
  }
  const former = await play(suite.loaded, suite.plan?.survey);
  return soften(former, revision) ?? former.outcome;
}

/** @returns `undefined` if the changes concern none of its nodes. */
function findFormerSuite(loaded: LoadedScenario, changes: readonly NodeChange[]): FormerSuite | undefined {
  const { input, scenario } = loaded;
  const settings = scenario.nodes.map((group) => changes.flatMap(({ undo }) => Object.entries(undo(group) ?? {})));
  if (settings.every((entries) => entries.length === 0)) return undefined;
  const suites = formerSuites.get(loaded) ?? new Map<string, FormerSuite>();
  formerSuites.set(loaded, suites);
  return getOrAdd(suites, JSON.stringify(settings), () => {
    const nodes = input.nodes.map((group, i) => ({ ...group, ...Object.fromEntries(settings[i] ?? []) }));
    return { loaded: recheck(loaded, { ...input, nodes }) };
  });
}

/** The outcome under the milder rules of a revision. Any other failure of the same run stays. */
function soften({ outcome, stricterRules = [] }: JudgedTiming, revision: number): TimingOutcome | undefined {
  if ((outcome.sinceRevision ?? 0) <= revision) return undefined;
  if (outcome.verdict === "warned") return { ...outcome, verdict: "passed" };
  const failures = outcome.failures.filter(({ rule }) => !stricterRules.includes(rule));
  if (failures.length === outcome.failures.length) return undefined;
  return { ...outcome, verdict: failures.length > 0 ? "failed" : "warned", failures };
}
