// Start here. This folder says which nodes of a cluster *serve* at each moment, only from what their clients get.
//
// An example. Three peers elect a leader, and the standbys answer 503. The leader n1 is cut off at 5 s, and goes on leading:
//
//   writes at n1   ok  ok  ok | 504 504 ok  ok  ok  ok  ok  | 503
//   writes at n2   503 503 503| 503 503 503 503 ok  ok  ok  | ok
//                             5 s                           15 s
//
// 1. `serving-log.ts` keeps the *answer* to each request, with the node that was asked and the node that answered.
// 2. `outages.ts` finds that n1 stopped at 5 s, and that no node served until n1 did again. That is `downtime`, and the longest such
//    time of a write is `failover`. The refusals of n2 are no outage, since n2 had never served.
// 3. `overlaps.ts` finds that n1 and n2 then both acknowledged writes, on different sides of a cut from `cuts.ts`. That is `overlap`.
// 4. `standbys.ts` confirms that n2 refuses writes without faults, and was not just still starting.
//
// A thin load would see little of this, so incidents add *probes*: a write to each node every 250 ms.
import { groupBy } from "../../data/maps.ts";
import { describeOverlap } from "../../results/cost-words.ts";
import { METRIC_UNITS, type Measurement, type Metrics } from "../../results/metrics.ts";
import type { Warning } from "../../results/warning-kinds.ts";
import type { Micros } from "../../trace/record.ts";
import type { Outage } from "../downtime/downtime.ts";
import { roundToMs } from "../outages/metrics.ts";
import type { Span } from "../regular/tally.ts";
import { listServingOutages } from "./outages.ts";
import { listOverlaps, type Overlap } from "./overlaps.ts";
import type { ServedLoad, ServingLog } from "./serving-log.ts";

/** What the clients of the clusters in a run have got since a fault. Plain data. */
export interface Serving {
  /** For each workload, in the order of the run's loads: the outages of each step. Absent if its nodes are no cluster. */
  readonly outages: readonly (ReadonlyMap<string, readonly Outage[]> | undefined)[];
  /** The times in which no node acknowledged a write. */
  readonly writeOutages: readonly Outage[];
  readonly overlaps: readonly Overlap[];
  /** True if some cluster has acknowledged a write, so that an overlap could have shown. */
  readonly hasWrites: boolean;
  /** `failover` and `overlap`, where they apply. */
  readonly metrics: Metrics;
  /** Present if two nodes of a cluster with a leader acknowledged writes at once. */
  readonly warning: Warning | undefined;
}

/** @param span  From the start of the first fault that counts. */
export function readServing(log: ServingLog, span: Span): Serving {
  const clusters = log.loads.map((load) => (log.isCluster(load) ? readCluster(load, log, span) : undefined));
  const all = clusters.filter((cluster) => cluster !== undefined);
  const writing = all.filter(({ hasWrites }) => hasWrites);
  const writeOutages = writing.flatMap((cluster) => cluster.writeOutages);
  const hasFailover = writing.some(({ load }) => load.hasLeader || load.facts.isProbed);
  const [worst] = writing.toSorted((a, b) => sumLengths(b.overlaps) - sumLengths(a.overlaps));
  const overlap = worst && measureOverlap(worst.overlaps);
  const isSplit = worst?.load.hasLeader === true && overlap !== undefined;
  return {
    outages: clusters.map((cluster) => cluster?.outages),
    writeOutages,
    overlaps: worst?.overlaps ?? [],
    hasWrites: worst !== undefined,
    metrics: { ...(hasFailover && { failover: measureFailover(writeOutages) }), ...(overlap && { overlap }) },
    warning: isSplit ? warnOfSplit(overlap) : undefined,
  };
}

interface Cluster extends Pick<Serving, "writeOutages" | "overlaps" | "hasWrites"> {
  readonly load: ServedLoad;
  readonly outages: ReadonlyMap<string, readonly Outage[]>;
}

function readCluster(load: ServedLoad, log: ServingLog, span: Span): Cluster {
  const answers = log.listAnswers(load, span.to);
  const circumstances = { calmUntil: log.firstFaultAt, from: span.from };
  const probes = answers.filter(({ isProbe, isWrite }) => isProbe && isWrite);
  const steps = [...groupBy(answers, ({ step }) => step)].map(([step, own]) => {
    const standIns = own.some(({ isWrite, isProbe }) => isWrite && isProbe) ? [] : probes;
    return [step, listServingOutages(own, { ...circumstances, standIns })] as const;
  });
  const writes = answers.filter(({ isWrite }) => isWrite);
  return {
    load,
    outages: new Map(steps),
    hasWrites: writes.some(({ isServed }) => isServed),
    writeOutages: listServingOutages(writes, { ...circumstances, standIns: [] }),
    overlaps: listOverlaps(
      writes.filter(({ time }) => time >= span.from),
      { sides: log.cuts.listSides(span.to), hasSoleServer: load.hasSoleServer },
    ),
  };
}

function measureFailover(outages: readonly Outage[]): Measurement {
  const value = roundToMs(outages.reduce((longest, { from, to }) => Math.max(longest, to - from), 0));
  const isOpen = outages.some((outage) => outage.isOpen);
  return { value, unit: "us", ...(isOpen && { isOpen }), ...(value === 0 && { isIdle: true }) };
}

function measureOverlap(overlaps: readonly Overlap[]): Measurement | undefined {
  const value = roundToMs(sumLengths(overlaps));
  const [longest] = overlaps.toSorted((a, b) => b.to - b.from - (a.to - a.from));
  if (longest === undefined || value === 0) return undefined;
  return { value, unit: METRIC_UNITS.overlap, of: longest.step, nodes: longest.nodes };
}

function warnOfSplit(overlap: Measurement): Warning {
  return {
    kind: "split-brain",
    text: `${describeOverlap(overlap)}, although the cluster has one leader without faults.`,
    nodes: overlap.nodes ?? [],
  };
}

function sumLengths(spans: readonly Span[]): Micros {
  return spans.reduce((sum, { from, to }) => sum + to - from, 0);
}
