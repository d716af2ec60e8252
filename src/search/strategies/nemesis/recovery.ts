// Decides whether a cluster is stuck, after a recovery in which it answered no write.
//
// The run is repeated up to that *stall*, with clients that then go on for as long as any recovery may take. An answered write ends the
// repetition, and the first run stands. Otherwise the workload's rule of recovery judges. A stall that neither run explains is not decided.
//
// Some clusters, such as Galera, count their majority among the members that have rejoined. If a minority went away before the victims
// were seen to be back, the repetition therefore gives them time first.
import type { Micros } from "../../../trace/record.ts";
import { formatDuration, formatSeconds } from "../../../text/units.ts";
import { findWorkload, listedRules } from "../../../lab/pack/lookups.ts";
import type { RunFindings, RunHooks } from "../../../lab/run/extension.ts";
import type { LoadedScenario, Scenario } from "../../../lab/scenario/model.ts";
import { recheck } from "../../../plans/generate-plan.ts";
import type { SurveyWithCluster } from "../../../survey/survey.ts";
import { roundUp } from "../../../runner/faults/outlast.ts";
import type { Trial, TrialOptions } from "../../../runner/failures/trial.ts";
import { ClusterWatch } from "../../../runner/faults/cluster-watch.ts";
import type { NamedFault } from "../../../runner/steering/fault-writer.ts";
import { split } from "./faults.ts";
import { RECOVERY_WAIT, type Stall } from "./nemesis.ts";
import { withFaultsAndMoreLoad } from "../../../plans/cluster-load.ts";
import { examine } from "../../../examine/examine.ts";

const RECOVERY_MIN: Micros = 30_000_000;
/** The rule judges at the first failure after its bound, so the clients go on for one more time limit. */
const AFTER_BOUND: Micros = 6_000_000;
/** Elections can fail several times in a row. */
const FAILOVERS_MAX = 5;

export interface RecoveryRule {
  readonly name: string;
  /** True if the scenario names the rule, and so demands an answer from any majority at any time. */
  readonly isNamed: boolean;
  /** Present if the scenario states it. */
  readonly bound?: Micros | undefined;
}

/** A scenario that lists its rules gets no others. */
export function findRecoveryRule(scenario: Scenario): RecoveryRule | undefined {
  const listed = listedRules(scenario);
  const workloads = scenario.workload.filter(({ run }) => run === undefined);
  const names = workloads.flatMap(({ kind }) => findWorkload(scenario, kind).recoveryRule ?? []);
  const name = names.find((rule) => listed.includes("all") || listed.includes(rule));
  if (name === undefined) return undefined;
  const entries = [scenario.checks].flat().flatMap((entry) => (typeof entry === "string" ? [] : Object.entries(entry)));
  const given = entries.find(([rule]) => rule === name)?.[1];
  return { name, isNamed: listed.includes(name), bound: given && "bound" in given ? given.bound : undefined };
}

/** Leaves a run undecided that ended in a stall, and whose clients cannot go on. */
export function doubtLastStall(findings: RunFindings, stall: Stall | undefined): RunFindings {
  if (stall === undefined || stall.hasEnded) return findings;
  // The workload's write probes may have decided it.
  if (findings.verdicts.some(({ verdict }) => verdict === "violated")) return findings;
  return addDoubt(
    findings,
    stall,
    "and the clients ended too soon to judge that. Let them go on for longer, or end them with until and state no explore.window",
  );
}

/** @returns the repetition, if it failed or is not decided. */
export async function awaitRecovery(
  base: LoadedScenario,
  { survey, rule, stall }: { readonly survey: SurveyWithCluster; readonly rule: RecoveryRule; readonly stall: Stall },
  options: TrialOptions,
): Promise<Trial | undefined> {
  const { absence } = stall;
  const { window, failover = 0, peers, standing } = survey.cluster;
  const isPutOff = stall.isEarly === true && standing === "subject" && !rule.isNamed;
  const since = stall.since + (isPutOff ? RECOVERY_WAIT : 0);
  // TCP tries again after at most twice the time for which it has failed.
  const bound = rule.bound ?? roundUp(Math.max(RECOVERY_MIN, FAILOVERS_MAX * failover, 2 * (stall.since - window[0])));
  const wait = bound + AFTER_BOUND;
  const timing = { ...(isPutOff && { at: formatDuration(since) }), for: formatDuration(wait) };
  const rest = isPutOff ? [keepClientsAway(base.scenario, stall.since)] : [];
  const faults = stall.faults.flatMap((fault) => (fault === absence ? [...rest, { ...fault, ...timing }] : fault));
  // The first run has judged the other rules. Those for services would blame a client that stays at a deposed leader.
  const listed = recheck(base, { ...base.input, checks: [{ [rule.name]: { bound: formatDuration(bound) } }] });
  const more = roundUp(Math.max(0, since + wait - window[1]));
  const loaded = withFaultsAndMoreLoad(listed, survey, { faults, more });

  let watch: ClusterWatch | undefined;
  const isServed = (): boolean => watch !== undefined && watch.servedAt >= since;
  // A cluster that answers just after the bound has worked off a backlog. That is a finding only if the scenario asks for the rule.
  const deadline = rule.isNamed || standing !== "subject" ? since + bound : Infinity;
  const advice = "but not every node was asked for one. Give the workload the whole group as its target";
  const hooks: RunHooks = {
    connect(run) {
      watch = new ClusterWatch(run, { scenario: loaded.scenario, peers }, () => {
        if (isServed() && run.cluster.kernel.now < deadline) run.cluster.kernel.stop();
      });
    },
    review(findings) {
      const isJudged = findings.verdicts.some(({ verdict }) => verdict === "violated");
      return isJudged ? findings : addDoubt(findings, stall, advice);
    },
  };
  const run = await examine({ scenario: loaded, ...options, extensions: [() => hooks] });
  const { outcome, error, endTime } = run.result;
  const wasInTime = isServed() && endTime < deadline;
  const isExplained = outcome !== "violated" && error === undefined && (isServed() || stall.hasEnded);
  return wasInTime || isExplained ? undefined : { ...run, written: () => loaded };
}

/** The victims get only time. Further writes would repair a member that is stuck because its log is longer than the leader's. */
function keepClientsAway({ nodeList: { clientIds, memberIds } }: Scenario, from: Micros): NamedFault {
  const timing = { at: formatDuration(from), for: formatDuration(RECOVERY_WAIT) };
  return {
    id: "time-to-rejoin",
    kind: "partition",
    ...split(clientIds, memberIds),
    ...timing,
    optional: true,
  } as NamedFault;
}

function addDoubt(findings: RunFindings, { since }: Stall, cause: string): RunFindings {
  const doubt = `No write was answered after the faults that ended at ${formatSeconds(since)}, ${cause}.`;
  return { ...findings, unproven: [...findings.unproven, doubt] };
}
