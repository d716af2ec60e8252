// Facts that the page of a run needs and that no record has. They are stored beside kept records, and change no digest.
import type { Micros } from "./record.ts";

/** What a link does to a message, from the mildest to the most severe. A link with several effects has the state of the worst. */
export const LINK_STATES = ["up", "duplicating", "slow", "lossy", "partly held", "misrouted", "held", "cut"] as const;
export type LinkState = (typeof LINK_STATES)[number];

export interface Interval {
  readonly from: Micros;
  readonly to: Micros;
}

/** One effect on one direction of a link. */
export interface LinkPeriod {
  readonly sender: string;
  readonly receiver: string;
  readonly state: LinkState;
  readonly fault: string;
  readonly from: Micros;
  /** Absent while it lasts. */
  to?: Micros;
}

/** A failed request and the turns that its client skipped, over the time in which they were due. */
export interface UnservedPeriod extends Interval {
  readonly count: number;
  readonly failedAt: Micros;
}

/** Shares a count among the bars that its period covers. @param add  Gets the start of a bar and its share. */
export function spreadOverBars(
  { from, to, count }: Interval & { readonly count: number },
  barLength: Micros,
  add: (start: Micros, share: number) => void,
): void {
  const end = Math.max(to, from + 1);
  for (let start = from - (from % barLength); start < end; start += barLength)
    add(start, (count * (Math.min(end, start + barLength) - Math.max(from, start))) / (end - from));
}

/** Where the metrics of a run lie on its time axis. */
export interface OutagePeriods {
  /** Their counts add up to the metric. Absent without a workload. */
  readonly unserved: readonly UnservedPeriod[] | undefined;
  /** Their lengths add up to the metric. */
  readonly downtime: readonly Interval[];
  /** The name of the regular work that was down; absent for a step of a workload. */
  readonly work: string | undefined;
  /** The outages of the other kinds of work that were down, from the longest downtime. */
  readonly others?: readonly (readonly Interval[])[];
}

export interface Annotations {
  /** Without the cuts of partitions, which have the records `link>NAME`. */
  readonly links: LinkPeriod[];
  outage?: OutagePeriods;
  /** The times in which two nodes of a cluster with a leader both acknowledged writes. */
  twoLeaders?: readonly (Interval & { readonly nodes: readonly string[] })[];
}
