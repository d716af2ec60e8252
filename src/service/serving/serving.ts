// Start here. This folder says which nodes of a cluster *serve* at each moment, only from what their clients get.
//
// An example. Three peers elect a leader, and the standbys answer 503. The leader n1 is cut off at 5 s, and goes on leading:
//
//   writes at n1   ok  ok  ok | 504 504 ok  ok  ok  ok  ok  | 503
//   writes at n2   503 503 503| 503 503 503 503 ok  ok  ok  | ok
//                             5 s                           15 s
//
// 1. `model/answers.ts` keeps the *answer* to each request, with the node that was asked and the node that answered.
// 2. `outages.ts` finds that n1 stopped at 5 s, and that no node served until n1 did again. That is `downtime`, and the longest such
//    time of a write is `failover`. The refusals of n2 are no outage, since n2 had never served.
// 3. `overlaps.ts` finds that n1 and n2 then both acknowledged writes, on different sides of a cut from `cuts.ts`. That is `overlap`.
// 4. That is a suspicion, so this file asks the model whether one writer is the design. It is, and `no-split-brain.ts` fails the run.
//
// A thin load would see little of this, so incidents add *probes*: a write to each node every 250 ms.
import type { Writers } from "../../lab/checkers/facts.ts";
import type { OtherRuns } from "../../lab/checkers/other-runs.ts";
import { defineView, type Views } from "../../lab/checkers/views/views.ts";
import { answerLog, type Answer, type AnswerLog, type ServedLoad } from "../../model/answers.ts";
import { createUnknownLoad, type LoadModel } from "../../model/calm-load.ts";
import type { Fact } from "../../model/model.ts";
import { areForwarded, areInterleaved, listRefusers, withDeclaredWriters } from "../../model/writers.ts";
import { METRIC_UNITS, type Measurement, type Metrics } from "../../results/metrics.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import type { Micros } from "../../trace/record.ts";
import type { Outage } from "../downtime/downtime.ts";
import { roundToMs } from "../outages/metrics.ts";
import type { Span } from "../regular/tally.ts";
import { CutLog, cutLog } from "./cuts.ts";
import { listServingOutages, mayBeUsual } from "./outages.ts";
import { asRefused, listOverlaps, type Overlap } from "./overlaps.ts";
import type { Rivalry } from "./rivalry.ts";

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
  /** The number of writes that were acknowledged in clusters with one writer. */
  readonly leaderWrites: number;
  /** Present if two nodes acknowledged writes at once, and that is not known to be the design. */
  readonly rivalry: (Rivalry & { readonly writers: Fact<Writers> }) | undefined;
  /** Of each cluster that a fault has split: the only node to which clients sent writes, if there is such a node. */
  readonly onlyAsked: readonly string[];
}

interface Cluster extends Pick<Serving, "writeOutages" | "overlaps" | "hasWrites"> {
  readonly load: ServedLoad;
  readonly outages: ReadonlyMap<string, readonly Outage[]>;
  readonly writers: Fact<Writers>;
  /** True if one node writes at a time, by design or at least in this run. */
  readonly hasOneWriter: boolean;
}

export class ServingView implements TraceListener {
  readonly triggers = [];
  /** In the order of the run's loads. Absent until somebody has asked the model. */
  models: readonly LoadModel[] | undefined;
  readonly cuts: CutLog;
  readonly #log: AnswerLog;

  constructor(views: Views) {
    this.#log = views.of(answerLog);
    this.cuts = this.#log.triggers.length > 0 ? views.of(cutLog) : new CutLog([]);
  }

  on(): void {
    // Other views receive the records.
  }

  /**
   * Asks the model, if its answer could change a verdict or a metric of this run.
   *
   * @param needsMetrics  True if the scenario limits a metric that only a cluster with one writer has.
   */
  async consult(runs: OtherRuns, { needsMetrics }: { readonly needsMetrics: boolean }): Promise<void> {
    const loads = this.#log.loads.filter(({ facts }) => facts.nodes.length > 1);
    if (this.models !== undefined || !loads.some((load) => needsMetrics || this.#hasQuestion(load))) return;
    const { value, problem = "" } = await runs.measureLoads();
    this.models = value ?? this.#log.loads.map(({ facts }) => createUnknownLoad(facts, problem));
  }

  /** @param span  From the start of the first fault that counts. */
  read(span: Span): Serving {
    const clusters = this.#log.loads.map((load, index) => this.#readCluster(load, this.models?.[index], span));
    const writing = clusters.filter((cluster) => cluster !== undefined).filter(({ hasWrites }) => hasWrites);
    const writeOutages = writing.flatMap((cluster) => cluster.writeOutages);
    const hasFailover = writing.some(({ load, hasOneWriter }) => hasOneWriter || load.facts.isProbed);
    const [worst] = writing.toSorted((a, b) => sumLengths(b.overlaps) - sumLengths(a.overlaps));
    const overlap = worst && measureOverlap(worst.overlaps);
    const writes = worst?.overlaps[0]?.writes;
    const led = writing.filter(({ hasOneWriter }) => hasOneWriter);
    return {
      outages: clusters.map((cluster) => cluster?.outages),
      writeOutages,
      writers: writing.map(({ load, writeOutages: outages }) => ({ nodes: load.facts.nodes, outages })),
      overlaps: worst?.overlaps ?? [],
      hasWrites: worst !== undefined,
      metrics: { ...(hasFailover && { failover: measureFailover(writeOutages) }), ...(overlap && { overlap }) },
      leaderWrites: led.flatMap(({ load }) => load.answers).filter(({ isAcknowledged }) => isAcknowledged).length,
      onlyAsked: writing.flatMap(({ load }) => this.#findOnlyAsked(load, span) ?? []),
      rivalry: overlap && writes && { overlap, writes, writers: worst.writers },
    };
  }

  #hasQuestion({ facts, answers }: ServedLoad): boolean {
    const { breaks } = this.cuts;
    if (facts.isProbed || mayBeUsual(this.#keepUnbroken(answers))) return true;
    if (facts.writers === "all" || facts.writers === "per-key") return false;
    const writes = answers.filter(({ isWrite }) => isWrite);
    // Where standbys forward writes, two nodes acknowledge them all the time. That alone is worth no further run.
    const isOwn = areForwarded(this.#keepUnbroken(writes)) ? isAlone : () => true;
    return listOverlaps(writes, { sides: this.cuts.listSides(Infinity), breaks, isOwn }).length > 0;
  }

  /** @returns `undefined` for replicas that neither work together nor differ in what they serve. They are measured as one server. */
  #readCluster(load: ServedLoad, measured: LoadModel | undefined, span: Span): Cluster | undefined {
    const { facts } = load;
    if (facts.nodes.length < 2) return undefined;
    const unknown = createUnknownLoad(facts, "this run cannot be compared with a run without faults");
    const model = withDeclaredWriters(measured ?? unknown, facts.writers);
    const answers = this.#log.listAnswers(load, span.to);
    const writes = answers.filter(({ isWrite }) => isWrite);
    const { writers, usual } = model;
    const isSeenAsOne = load.hasRoles || this.#hasTakenTurns(writes) || areForwarded(this.#keepUnbroken(writes));
    const hasOneWriter = writers.value === undefined ? isSeenAsOne : writers.value === "one";
    if (!facts.isProbed && !hasOneWriter && !this.#log.hasPeerTraffic(load)) return undefined;

    const circumstances = { usual, from: span.from };
    const probes = writes.filter(({ isProbe }) => isProbe);
    const steps = [...Map.groupBy(answers, ({ step }) => step)].map(([step, own]) => {
      const standIns = own.some(({ isWrite, isProbe }) => isWrite && isProbe) ? [] : probes;
      return [step, listServingOutages(own, { ...circumstances, standIns })] as const;
    });
    return {
      load,
      writers,
      hasOneWriter,
      outages: new Map(steps),
      hasWrites: writes.some(({ isServed }) => isServed),
      writeOutages: listServingOutages(writes, { ...circumstances, standIns: [] }),
      overlaps: this.#listOverlaps(writes, model, span),
    };
  }

  #listOverlaps(writes: readonly Answer[], model: LoadModel, span: Span): Overlap[] {
    const { writers, doStandbysRefuse, acknowledgements } = model;
    if (writers.value === "all" || writers.value === "per-key") return [];
    // A former leader may answer 202 for a write that it only queues. A status that no leader gives without faults shows no leader.
    const isUnusual = ({ isAcknowledged, text }: Answer): boolean =>
      isAcknowledged && acknowledgements.length > 0 && !acknowledgements.includes(text);
    const counted = writes
      .filter(({ time }) => time >= span.from)
      .map((write) => (isUnusual(write) ? asRefused(write) : write));
    return listOverlaps(counted, {
      sides: this.cuts.listSides(span.to),
      isOwn: writers.value === "one" ? (write) => doStandbysRefuse || isAlone(write) : undefined,
      breaks: this.cuts.breaks,
      firstLeader: writes.findLast(({ time, isAcknowledged }) => time < span.from && isAcknowledged)?.server,
    });
  }

  /** The answers before the first cut or stop. They may raise a question, but only the model answers it. */
  #keepUnbroken(answers: readonly Answer[]): Answer[] {
    return answers.filter(({ time }) => time < (this.cuts.breaks[0] ?? Infinity));
  }

  /** True if some node was asked in vain, and no two acknowledged writes side by side. */
  #hasTakenTurns(writes: readonly Answer[]): boolean {
    const isUndisturbed = (earlier: Answer, later: Answer): boolean =>
      !this.cuts.breaks.some((time) => earlier.begunAt <= time && time <= later.time);
    const asked = new Set(writes.map((write) => write.asked));
    return asked.size > 1 && listRefusers(writes).length > 0 && !areInterleaved(writes, isUndisturbed);
  }

  #findOnlyAsked({ answers, facts }: ServedLoad, span: Span): string | undefined {
    const [node = "", other] = new Set(
      answers.flatMap(({ isWrite, asked, server }) => (isWrite ? [asked, server] : [])),
    );
    const isSplit = this.cuts
      .listSides(span.to)
      .some(({ sideOf }) => new Set(facts.nodes.map((id) => sideOf.get(id))).size > 1);
    return isSplit && node !== "" && other === undefined ? node : undefined;
  }
}

export const servingView = defineView((views) => new ServingView(views));

function isAlone({ consulted }: Answer): boolean {
  return consulted.length === 0;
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
