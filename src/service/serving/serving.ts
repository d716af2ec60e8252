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
// 4. `standbys.ts` confirms that n2 refuses writes without faults, and was not just still starting. `no-split-brain.ts` then fails the run.
//
// A thin load would see little of this, so incidents add *probes*: a write to each node every 250 ms.
import { METRIC_UNITS, type Measurement, type Metrics } from "../../results/metrics.ts";
import type { Micros } from "../../trace/record.ts";
import type { Outage } from "../downtime/downtime.ts";
import { roundToMs } from "../outages/metrics.ts";
import type { Span } from "../regular/tally.ts";
import type { Rivalry } from "./rivalry.ts";
import { listServingOutages } from "./outages.ts";
import { listOverlaps, type Overlap } from "./overlaps.ts";
import type { ServedLoad, ServingLog } from "./serving-log.ts";

/** What the clients of the clusters in a run have got since a fault. Plain data. */
export interface Serving {
  /** For each workload, in the order of the run's loads: the outages of each step. Absent if its nodes are no cluster. */
  readonly outages: readonly (ReadonlyMap<string, readonly Outage[]> | undefined)[];
  /** The times in which no node acknowledged a write. */
  readonly writeOutages: readonly Outage[];
  /** The same for each cluster that has acknowledged a write. */
  readonly writers: readonly { readonly nodes: readonly string[]; readonly outages: readonly Outage[] }[];
  readonly overlaps: readonly Overlap[];
  /** True if some cluster has acknowledged a write, so that an overlap could have shown. */
  readonly hasWrites: boolean;
  /** `failover` and `overlap`, where they apply. */
  readonly metrics: Metrics;
  /** The number of writes that clusters with a leader have acknowledged. */
  readonly leaderWrites: number;
  /** Present if two nodes of a cluster with a leader acknowledged writes at once. */
  readonly rivalry: Rivalry | undefined;
  /** True if only the messages of that cluster suggest that it has a leader. A store that merges writes may have a hub too. */
  readonly isLeaderGuessed: boolean;
  /** Of each cluster that a fault has split: the only node to which clients sent writes, if there is such a node. */
  readonly onlyAsked: readonly string[];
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
  const writes = worst?.load.hasLeader === true ? worst.overlaps[0]?.writes : undefined;
  const led = writing.filter(({ load }) => load.hasLeader);
  return {
    outages: clusters.map((cluster) => cluster?.outages),
    writeOutages,
    writers: writing.map(({ load, writeOutages: outages }) => ({ nodes: load.facts.nodes, outages })),
    overlaps: worst?.overlaps ?? [],
    hasWrites: worst !== undefined,
    metrics: { ...(hasFailover && { failover: measureFailover(writeOutages) }), ...(overlap && { overlap }) },
    leaderWrites: led.reduce(
      (sum, { load }) => sum + load.answers.filter(({ isAcknowledged }) => isAcknowledged).length,
      0,
    ),
    onlyAsked: writing.flatMap(({ load }) => findOnlyAsked(load, log, span) ?? []),
    rivalry: overlap && writes && { overlap, writes },
    isLeaderGuessed: worst?.load.isLeaderGuessed === true,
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
  const steps = [...Map.groupBy(answers, ({ step }) => step)].map(([step, own]) => {
    const standIns = own.some(({ isWrite, isProbe }) => isWrite && isProbe) ? [] : probes;
    return [step, listServingOutages(own, { ...circumstances, standIns })] as const;
  });
  const writes = answers.filter(({ isWrite }) => isWrite);
  return {
    load,
    outages: new Map(steps),
    hasWrites: writes.some(({ isServed }) => isServed),
    writeOutages: listServingOutages(writes, { ...circumstances, standIns: [] }),
    overlaps: listOverlaps(load.withUsualAcknowledgements(writes.filter(({ time }) => time >= span.from)), {
      sides: log.cuts.listSides(span.to),
      hasSoleServer: load.hasSoleServer,
      breaks: log.cuts.breaks,
      firstLeader: writes.findLast(({ time, isAcknowledged }) => time < span.from && isAcknowledged)?.server,
    }),
  };
}

function findOnlyAsked({ answers, facts }: ServedLoad, log: ServingLog, span: Span): string | undefined {
  const [node = "", other] = new Set(answers.flatMap(({ isWrite, asked, server }) => (isWrite ? [asked, server] : [])));
  const isSplit = log.cuts
    .listSides(span.to)
    .some(({ sideOf }) => new Set(facts.nodes.map((id) => sideOf.get(id))).size > 1);
  return isSplit && node !== "" && other === undefined ? node : undefined;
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

function sumLengths(spans: readonly Span[]): Micros {
  return spans.reduce((sum, { from, to }) => sum + to - from, 0);
}
