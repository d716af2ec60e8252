// The counts behind the metrics `lost`, `repeated` and `delay`, whether a check has declared them or they were learned.
import type { CallRequest } from "../../trace/calls/call.ts";
import { truncate } from "../../trace/decoder.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import { measureByWork, METRIC_UNITS, type Metrics, type WorkMeasurement } from "../../results/metrics.ts";
import type { Micros } from "../../trace/record.ts";
import { formatCount, plural } from "../../text/words.ts";
import type { WorkCount } from "../../results/work-counts.ts";
import { defineView } from "../../lab/checkers/views/views.ts";
import type { Repetition } from "../calls/repetitions.ts";
import { forgiveDelay } from "../downtime/backlog.ts";
import { roundToMs } from "../outages/metrics.ts";

/** Plain data. */
export interface Count extends WorkCount {
  /** The name of its flow, or of the call that was repeated. */
  readonly work: string;
  /** The ids that were lost or repeated. A unit that misses two effects is one lost unit. */
  readonly ids: readonly string[];
  /** True if more may be lost. */
  readonly isOpen?: boolean;
  /** Of a learned count: the pattern of its effect. */
  readonly call?: string;
  /** Of a learned count: the same count without faults, if that is above 0 and explains this one. */
  readonly usualText?: string;
  /** True if the wait for the missing units was too costly to finish. */
  readonly isCutShort?: true;
  /** The longest time from an acknowledgement to its effect. */
  readonly slowest?: Micros | undefined;
  /** The same without faults, if that is known. */
  readonly usualSlowest?: Micros | undefined;
  /** For a count of a check: the kind of call that is its effect, by which the baseline may know the same flow. */
  readonly effectKind?: string | undefined;
}

/** Reads the run so far. The function that it returns adds what a long run has shown by then, and gives nothing if no call matched. */
export type CountReader = (now: Micros) => () => Count | undefined;

export class DeclaredCounts implements TraceListener {
  readonly triggers = [];
  readonly readers: Readonly<Record<Count["metric"], CountReader[]>> = { lost: [], repeated: [] };

  on(): void {
    // The rules add themselves.
  }

  add(metric: Count["metric"], reader: CountReader): void {
    this.readers[metric].push(reader);
  }
}

export const declaredCounts = defineView(() => new DeclaredCounts());

export function countRepeated(
  { call, by, effectsMax }: { readonly call: string; readonly by: readonly string[]; readonly effectsMax: number },
  { repetitions, total }: { readonly repetitions: readonly Repetition[]; readonly total: number },
): Count {
  const keys = repetitions.map(({ key }) => key);
  // A server that reports no effects may drop a repeated id by itself.
  const isSeen = repetitions.every(({ last }) => last.call.effect !== undefined || !last.call.decoder.isForServices);
  const arrival = effectsMax === 1 ? "arrived twice" : `arrived more than ${effectsMax} times`;
  const times = effectsMax === 1 ? "once" : `${effectsMax} times`;
  const all = by.length === 0 ? plural(total, "request") : `${plural(total, "value")} of ${by.join(" and ")}`;
  const text = `${truncate(call)} ${isSeen ? `took effect more than ${times}` : arrival} for ${formatCount(keys.length)} of ${all}`;
  return { metric: "repeated", work: truncate(call), ids: keys, text };
}

/** `shop POST /orders → pay POST /charges` */
export function nameFlow({ from, to }: { readonly from: string; readonly to: string }): string {
  return `${truncate(from)} → ${truncate(to)}`;
}

/** `36 of 44 accepted orders` */
export function formatShare(count: number, { total, noun }: { readonly total: number; readonly noun: string }): string {
  return `${formatCount(count)} of ${formatCount(total)} accepted ${noun}`;
}

/** The plural by which its route, table or key names the work that a call accepts. */
export function findNoun(request: CallRequest | undefined): string {
  return /(?<![a-z])[a-z]{2,20}[^\Wisu]s$/.exec(request?.subject?.name.replace(/\W+$/, "") ?? "")?.[0] ?? "units";
}

export function measureCounts(counts: readonly Count[]): Metrics {
  const delays = counts.flatMap(({ work, slowest }) => (slowest === undefined ? [] : { work, time: slowest }));
  const extraDelays = counts.flatMap(({ work, slowest, usualSlowest }) =>
    slowest === undefined || usualSlowest === undefined
      ? []
      : { work, time: Math.max(0, slowest - forgiveDelay(usualSlowest, slowest)) },
  );
  return {
    ...measureIds("lost", counts),
    ...measureIds("repeated", counts),
    ...measureDelays("delay", delays),
    ...measureDelays("extra-delay", extraDelays),
  };
}

function measureIds(metric: Count["metric"], all: readonly Count[]): Metrics {
  const counts = all.filter((count) => count.metric === metric);
  const countIds = (some: readonly Count[]): number => new Set(some.flatMap(({ ids }) => ids)).size;
  const parts = [...Map.groupBy(counts, ({ work }) => work)].map(([work, own]): [string, WorkMeasurement] => [
    work,
    { value: countIds(own), ...(own.some(({ isOpen }) => isOpen) && { isOpen: true }) },
  ]);
  return counts.length === 0 ? {} : { [metric]: measureByWork(METRIC_UNITS[metric], parts, countIds(counts)) };
}

function measureDelays(metric: string, delays: readonly { readonly work: string; readonly time: Micros }[]): Metrics {
  const parts = delays.map(({ work, time }) => [work, { value: roundToMs(time) }] as const);
  return parts.length === 0 ? {} : { [metric]: measureByWork("us", parts) };
}
