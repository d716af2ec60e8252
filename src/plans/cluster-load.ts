// Changes to a scenario that come with a storm: a longer load, and other numbers of clients, operations and keys.
import { hasDataToJudge } from "../model/audit.ts";
import type { ClusterSurvey } from "../model/clusters.ts";
import type { RngStream } from "../sim/kernel/rng.ts";
import type { Micros } from "../trace/record.ts";
import { formatDuration } from "../text/units.ts";
import { findWorkload } from "../lab/pack/lookups.ts";
import type { LoadedScenario, Scenario, ScenarioInput } from "../lab/scenario/model.ts";
import { chooseAuditedLoads } from "../lab/run/audited-load.ts";
import type { WorkloadSpec } from "../lab/scenario/nodes.ts";
import {
  endsWithWorkloads,
  hasGenerator,
  judgesLateEffects,
  workloadsEnd,
  workloadUntil,
} from "../lab/scenario/timeline.ts";
import { withAuditor } from "./assumed-promises.ts";
import { withTimeToSettle } from "./settling.ts";
import type { Survey } from "../survey/survey.ts";
import { pick } from "./pick.ts";
import { withSettledDisks, withWindow } from "./variations.ts";
import { canEndLoad } from "../survey/load-end.ts";

/** Operations in a second. Below the first value, a fault seldom meets a write. */
const RATE_MIN = 30;
const RATE_FACTORS = [1, 1, 1, 1, 3];
/** As for a workload with a `client`. */
const GENERATED_CLIENTS_MIN = 6;
/** One key makes operations collide, and many keep a lost write from being overwritten. */
const KEYS = [undefined, undefined, 1, 8];
const LATENCIES = [undefined, undefined, undefined, "1ms", "15ms", { uniform: { min: "1ms", max: "40ms" } }];

/** True if the clients can be made to go on for longer. A script, or a number of rounds, ends when it will. */
export function canProlong({ scenario }: LoadedScenario, { isHealingFixed, cluster }: Survey): boolean {
  const hasOwnEnd = ({ run, kind, fields }: WorkloadSpec): boolean =>
    run !== undefined || findWorkload(scenario, kind).endsItself?.(fields) === true;
  // The window of a plan fixes the healing only for the plan's own faults, unless an expectation counts on it.
  const mayHealLater = !isHealingFixed || (cluster?.role === "built-in" && scenario.expect.length === 0);
  return mayHealLater && scenario.explore?.window === undefined && !scenario.workload.some(hasOwnEnd);
}

/**
 * The scenario with a longer load, and with time to settle after an outage. Each workload states its end, which
 * would otherwise follow from the faults that are written.
 */
export function withMoreLoad(
  loaded: LoadedScenario,
  survey: Survey,
  { more, outage }: { readonly more: Micros; readonly outage: Micros },
): ScenarioInput {
  const { scenario } = loaded;
  // The wait for the leases of an ended process is most of a run, so it needs a rule that gains by it.
  const endsProcesses = judgesLateEffects(scenario) || scenario.workload.length === 0;
  const input = withTimeToSettle(loaded, survey, { outage, endsProcesses, overrun: more, moreLoad: more });
  const workload = input.workload?.map((entry, i) => {
    const spec = scenario.workload[i] as WorkloadSpec;
    const hasEnd = spec.run === undefined && spec.until !== undefined;
    return hasEnd ? { ...entry, until: formatDuration(workloadUntil(scenario, spec) + more) } : entry;
  });
  const longer = withSettledDisks({ ...input, ...(workload && { workload }) }, survey);
  const [from, to] = survey.window;
  // The final reads wait for a cluster's late work by themselves.
  const outlastsClients = survey.outlastsClients && !(survey.cluster?.role === "under-test" && canEndLoad(scenario));
  const waitsForWindow = endsWithWorkloads(scenario) && (scenario.workload.length === 0 || outlastsClients);
  return waitsForWindow && !survey.isHealingFixed ? withWindow(longer, [from, to + more]) : longer;
}

/** Lets a run with a longer load share the baseline of its scenario, and not make one that is as long as that load. */
export function withUsualBaseline(input: ScenarioInput, scenario: Scenario): ScenarioInput {
  const baseline = formatDuration(scenario.isOpenEnded ? workloadsEnd(scenario) : scenario.duration);
  return { ...input, explore: { baseline, ...input.explore } };
}

/**
 * Draws the load and the network of a run. Only a history is judged alike under any load.
 *
 * @param random  Absent for the least change that lets faults meet operations.
 */
export function drawWorld(
  loaded: LoadedScenario,
  cluster: ClusterSurvey,
  random: RngStream | undefined,
): ScenarioInput {
  const { scenario, input } = loaded;
  if (cluster.role !== "under-test") return input;
  const draw = <Value>(choices: readonly Value[]): Value => (random ? pick(random, choices) : (choices[0] as Value));
  const latency = draw(LATENCIES);
  const network = latency && input.network?.latency === undefined && { network: { ...input.network, latency } };
  const isFree = cluster.operations === "history" && scenario.finally.length === 0;
  const generated = isFree ? chooseGenerator(loaded) : undefined;
  const workload = input.workload?.map((written, i) => {
    const spec = scenario.workload[i] as WorkloadSpec;
    if (!isFree || spec.run !== undefined) return written;
    const entry = { ...written, ...generated };
    const { count: _, ...rest } = entry;
    const ownRate = (spec.rate.count * 1_000_000) / spec.rate.per;
    const rate = Math.ceil(Math.max(RATE_MIN, ownRate) * draw(RATE_FACTORS));
    const keys = findWorkload(scenario, spec.kind).history === "register" ? draw(KEYS) : undefined;
    // Each node needs a client that stays, and one that moves on.
    const least = Math.max(2 * cluster.peers.length, generated === undefined ? 0 : GENERATED_CLIENTS_MIN);
    const clients =
      spec.client === undefined || cluster.peers.length > 1 ? Math.max(spec.clients, least) : spec.clients;
    return {
      ...(clients === spec.clients ? entry : { ...rest, clients }),
      ...(rate > Math.ceil(ownRate) && { rate: `${rate}/s` }),
      ...(keys && { keys }),
    };
  });
  // The run must wait for the final reads.
  const { duration: _, ...openEnded } = input;
  return { ...(generated === undefined ? input : openEnded), ...network, ...(workload && { workload }) };
}

/** Has an auditor judge the plain steps of a cluster, as its table does. @param world  From {@link drawWorld}. */
export function withPromises(
  { scenario }: LoadedScenario,
  cluster: ClusterSurvey,
  world: ScenarioInput,
): ScenarioInput {
  const hasOwnTimes = !scenario.isOpenEnded && scenario.faults.length + scenario.expect.length > 0;
  const isWanted = hasDataToJudge(scenario, cluster.role === "under-test" ? cluster.peers : []);
  if (!isWanted || hasOwnTimes || chooseAuditedLoads(scenario).type !== "audited") return world;
  return withAuditor(scenario, world);
}

/** The keys that give the steps of a scenario's only workload the clients of a generator, if they fit one. */
function chooseGenerator({ scenario }: LoadedScenario): Record<string, string | number> | undefined {
  const [spec, other] = scenario.workload;
  if (spec === undefined || other !== undefined || spec.run !== undefined || hasGenerator(spec)) return undefined;
  if (!scenario.isOpenEnded && scenario.faults.length + scenario.expect.length > 0) return undefined;
  const { generator, hostOf } = findWorkload(scenario, spec.kind);
  const name = generator?.choose(spec.fields);
  const isAtMembers = scenario.nodeList.findMembers(hostOf?.(spec.target) ?? "").length > 0;
  if (generator === undefined || name === undefined || !isAtMembers) return undefined;
  return { generator: name, keys: spec.keys ?? generator.keys, until: formatDuration(workloadUntil(scenario, spec)) };
}
