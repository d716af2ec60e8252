// One run with some rounds, and its verdict.
import { keepAwaited, measureSharedControl, findGapMax } from "../../../lab/checkers/recovery/suspicion.ts";
import type { RunHooks } from "../../../lab/run/extension.ts";
import type { FaultInput, LoadedScenario } from "../../../lab/scenario/model.ts";
import { asChecked } from "../../../lab/run/warnings.ts";
import { ROUTINE } from "../../../lab/service/regular/regular-work.ts";
import { recheck, withoutPlan } from "../../../runner/plans/generate-plan.ts";
import { withTimeToSettle } from "../../../runner/plans/settling.ts";
import { createOtherRuns } from "../../../runner/related-runs.ts";
import { runWritten } from "../../../runner/run-scenario.ts";
import type { RunResult } from "../../../trace/result.ts";
import { maskSecrets } from "../../../trace/secrets/masks.ts";
import { formatWarning, labelWarning, listWarnings } from "../../../trace/warnings.ts";
import { findReason } from "../../findings/failure.ts";
import type { IncidentOutcome } from "../../findings/incident-outcome.ts";
import { showsBug } from "../../findings/judges.ts";
import type { Trial, TrialOptions } from "../../findings/trial.ts";
import { findFamily } from "../sites/families.ts";
import type { SearchedScenario } from "../sites/variations.ts";
import { findLease } from "./list-incidents.ts";
import { OpenEnd, withOpenEnd } from "./open-end.ts";
import { Rounds, type Round, type RoundsOptions } from "./rounds.ts";
import { judgesLateEffects } from "../../../lab/scenario/timeline.ts";
import { USUAL } from "../../../lab/service/outages/usual.ts";

type Judged = Pick<IncidentOutcome, "verdict" | "reason">;

export interface IncidentRun extends Pick<Rounds, "played" | "isCut"> {
  readonly trial: Trial;
  readonly judged: Judged;
}

export async function playRounds(
  searched: SearchedScenario,
  rounds: readonly Round[],
  options: TrialOptions,
): Promise<IncidentRun> {
  const { template, survey } = searched;
  const usual = await readUsual(searched, options);
  const startUpFaults = listStartUpFaults(rounds);
  const open = withOpenEnd(prepare(searched, rounds, startUpFaults), template.scenario);
  const settings = { scenario: open.scenario, survey, rounds, ...usual, lease: findLease(searched) };
  let player: Rounds | undefined;
  let sized = open;
  const extend = (): RunHooks => {
    const end = new OpenEnd(template.scenario, open.scenario);
    const startUpFaultIds = startUpFaults.map(({ id = "" }) => id);
    return {
      addsFaults: true,
      allowsLongRun: true,
      views: Rounds.views,
      changeMachines: (machines) => end.changeMachines(machines),
      connect(steering) {
        end.connect(steering);
        player = new Rounds(steering, { ...settings, startUpFaultIds, onEnd: () => end.end() });
      },
      rewrite: (endTime) => (sized = recheck(open, end.write(open.input, endTime))),
    };
  };
  const run = await runWritten(open, { ...options, extensions: [extend] });
  const { played = [], isCut = false, faults: added = [] } = player ?? {};
  const faults = [...(sized.input.faults ?? []), ...added];
  const family = findFamily([...startUpFaults, ...added], open.scenario.catalog.faultKinds);
  const written = deferWriting(sized, faults);
  return { trial: { ...run, family, written }, played, isCut, judged: judge(asChecked(run.result), searched) };
}

/** A closure inside {@link playRounds} would keep all programs of the run in memory. */
function deferWriting(sized: LoadedScenario, faults: FaultInput[]): () => LoadedScenario {
  return () => recheck(sized, { ...sized.input, faults });
}

function listStartUpFaults(rounds: readonly Round[]): FaultInput[] {
  const drafts = rounds.flatMap(({ incident }) =>
    incident.position === "first" ? incident.draftFaults("caller") : [],
  );
  return drafts.map((draft, i) => ({ id: `start-up-${i + 1}`, ...draft, optional: true }) as unknown as FaultInput);
}

function prepare(searched: SearchedScenario, rounds: readonly Round[], startUpFaults: FaultInput[]): LoadedScenario {
  const template = withoutPlan(searched.template);
  const outage = Math.max(findLease(searched), ...rounds.map(({ incident }) => incident.length));
  const disruption = { outage, endsProcesses: true, overrun: 0, moreLoad: 0 };
  const settling = withTimeToSettle(template, searched.survey, disruption);
  // The rounds wait for the recovery themselves, but not for a single job that is tried again much later.
  const input = judgesLateEffects(template.scenario)
    ? settling
    : { ...settling, explore: { ...template.input.explore } };
  if (startUpFaults.length === 0) return recheck(template, input);
  // To exit if the first connection fails is a usual design, which relies on a supervisor.
  const nodes = input.nodes.map((group) =>
    group.restart === "and-report" ? { ...group, restart: "on-failure" as const } : group,
  );
  return recheck(template, { ...input, nodes, faults: [...(input.faults ?? []), ...startUpFaults] });
}

/** The work that the rules would wait for. They read the same two runs afterwards, from the cache. */
async function readUsual(
  searched: SearchedScenario,
  { seed, signal }: TrialOptions,
): Promise<Pick<RoundsOptions, "work" | "baseline">> {
  const loaded = withOpenEnd(prepare(searched, [], []), searched.template.scenario);
  const files = searched.survey.service?.files;
  const runs = createOtherRuns({ loaded, seed, signal, files, digest: "", endTime: 0, recordCount: 0, isLive: false });
  const { work = [], replicas = [] } = (await runs.readBaseline(ROUTINE)).value ?? {};
  const { value: replies } = await runs.readBaseline(USUAL);
  if (work.length === 0) return { work, baseline: { work, replies } };
  const { value: control = work } = await runs.probeSharedControl(measureSharedControl(work), findGapMax(work));
  // Who asks for a lock changes with its holder, and only the rules can tell those calls from other scripts.
  const awaited = keepAwaited([...work, ...replicas], control);
  return {
    work: awaited.map((kind) => ({ ...kind, isSolo: kind.isSolo && kind.type !== "upkeep" })),
    baseline: { work: keepAwaited(work, control), replies },
  };
}

/** A warning that the scenario has without faults too says nothing about an incident. */
function judge(result: RunResult, { survey }: SearchedScenario): Judged {
  if (showsBug(result)) {
    const { message, headline = message } = findReason(result);
    return { verdict: "failed", reason: maskSecrets(headline) };
  }
  const warnings = listWarnings(result);
  const warning = warnings.find((one) => survey.service?.warnings.includes(labelWarning(one)) !== true);
  if (warning !== undefined) return { verdict: "warned", reason: maskSecrets(formatWarning(warning)) };
  if (result.exitCode === 0) return { verdict: "passed" };
  return { verdict: "inconclusive", reason: maskSecrets(findReason(result).message) };
}
