// The counts behind the metrics `lost`, `repeated` and `delay`, whether a check has declared them or they were learned.
import type { CallRequest } from "../../trace/calls/call.ts";
import { truncate } from "../../trace/decoder.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import { METRIC_UNITS, type Metrics } from "../../trace/metrics.ts";
import type { Micros } from "../../trace/record.ts";
import { formatCount, plural } from "../../trace/words.ts";
import type { WorkCount } from "../../trace/work-counts.ts";
import { defineView } from "../../lab/checkers/views/views.ts";

/** Plain data. */
export interface Count extends WorkCount {
  /** The ids that were lost or repeated. A unit that misses two effects is one lost unit. */
  readonly ids: readonly string[];
  /** True if more may be lost. */
  readonly isOpen?: boolean;
  /** The longest time from an acknowledgement to its effect. */
  readonly slowest?: Micros | undefined;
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
  { keys, total }: { readonly keys: readonly string[]; readonly total: number },
): Count {
  const times = effectsMax === 1 ? "once" : `${effectsMax} times`;
  const all = by.length === 0 ? plural(total, "request") : `${plural(total, "value")} of ${by.join(" and ")}`;
  const text = `${truncate(call)} took effect more than ${times} for ${formatCount(keys.length)} of ${all}`;
  return { metric: "repeated", ids: keys, text };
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
  const measure = (metric: Count["metric"]): Metrics => {
    const own = counts.filter((count) => count.metric === metric);
    const value = new Set(own.flatMap(({ ids }) => ids)).size;
    const isOpen = own.some((count) => count.isOpen);
    return own.length === 0 ? {} : { [metric]: { value, unit: METRIC_UNITS[metric], ...(isOpen && { isOpen }) } };
  };
  const delays = counts.flatMap(({ slowest }) => slowest ?? []);
  const delay = { value: Math.round(Math.max(...delays) / 1_000) * 1_000, unit: METRIC_UNITS.delay };
  return { ...measure("lost"), ...measure("repeated"), ...(delays.length > 0 && { delay }) };
}
