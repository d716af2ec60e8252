// Changes to a scenario that keep generated faults from raising false alarms.
import { microsOf } from "../../sim/faults/drawing.ts";
import type { Micros } from "../../trace/record.ts";
import { formatDuration, parseDuration } from "../../trace/units.ts";
import { findWorkload } from "../../lab/catalog/lookups.ts";
import type { Draft } from "../../lab/pack/incident.ts";
import type { LoadedScenario, ScenarioInput, Catalog } from "../../lab/scenario/model.ts";
import { endsWithWorkloads, workloadUntil } from "../../lab/scenario/timeline.ts";
import { runsFile } from "./fault-permissions.ts";
import type { Survey } from "./survey.ts";

/** The longest timer that a recovery is taken to wait for. */
const RECOVERY_MAX: Micros = 60_000_000;

export interface Disruption {
  /** The longest time for which a fault keeps anything from working. */
  readonly outage: Micros;
  /** True if a process ends, so that others wait for its locks and leases. */
  readonly endsProcesses: boolean;
  /** Time by which a run with a `duration` must be longer, for the faults to end. */
  readonly overrun: Micros;
  /** Time by which clients must go on, to act while a long fault lasts. */
  readonly moreLoad: Micros;
}

/** The disruption by faults as they are written. */
export function measureDisruption(faults: readonly { readonly kind: string }[], { faultKinds }: Catalog): Disruption {
  const lengths = (faults as readonly Draft[]).map(({ at, until, down, offset, for: length }) =>
    Math.max(microsOf(down), microsOf(length), Math.abs(microsOf(offset)), microsOf(until) - microsOf(at)),
  );
  const endsProcesses = faults.some(({ kind }) => faultKinds.find(kind)?.family === "processes" && kind !== "pause");
  return { outage: Math.max(0, ...lengths), endsProcesses, overrun: 0, moreLoad: 0 };
}

/**
 * Gives a stack time to settle. Retransmissions and retries back off, so the time after an outage grows with it. Services
 * without a supervisor get one that reports each crash, so that the run goes on.
 */
export function withTimeToSettle(
  { scenario, input }: LoadedScenario,
  survey: Survey,
  disruption: Disruption,
): ScenarioInput {
  const { outage, endsProcesses, overrun, moreLoad } = disruption;
  const expiry = endsProcesses ? Math.min(RECOVERY_MAX, survey.durations.at(-1) ?? 0) : 0;
  const extra = 2 * Math.max(outage, expiry);
  const longer = (time: Micros, by: Micros): string => formatDuration(time + by);
  const nodes = input.nodes.map((written, i) => {
    const group = scenario.nodes[i];
    const isUnsupervised = group !== undefined && runsFile(scenario, group) && (group.restart ?? "no") === "no";
    return isUnsupervised ? { ...written, restart: "and-report" as const } : written;
  });
  const workload = input.workload?.map((written, i) => {
    const spec = scenario.workload[i];
    if (spec === undefined || spec.run !== undefined) return written;
    const { settling } = findWorkload(scenario, spec.kind);
    const own = settling && (parseDuration(String(spec.fields[settling.key])) ?? settling.usual);
    return {
      ...written,
      ...(settling === undefined || outage === 0 ? {} : { [settling.key]: longer(own ?? 0, 2 * outage) }),
      ...(moreLoad > 0 && endsWithWorkloads(scenario)
        ? { until: longer(workloadUntil(scenario, spec), moreLoad) }
        : {}),
    };
  });
  const canWait = endsWithWorkloads(scenario);
  const more = canWait ? extra + outage + moreLoad : overrun;
  return {
    ...input,
    nodes,
    ...(workload && { workload }),
    ...(canWait &&
      extra > 0 && { explore: { ...input.explore, settle: longer(scenario.explore?.settle ?? 0, extra) } }),
    ...(input.duration !== undefined && more > 0 && { duration: longer(scenario.duration, more) }),
  };
}
