// Collects what the metrics of a run need: its own records, its baseline, and what a long run has shown of an outage that was still open.
import type { TraceListener } from "../../trace/listeners.ts";
import type { Metrics } from "../../results/metrics.ts";
import type { Micros } from "../../trace/record.ts";
import { faultLog, type StartedFault } from "../../lab/checkers/faults/fault-log.ts";
import type { OtherRuns } from "../../lab/checkers/other-runs.ts";
import { defineView, type Views } from "../../lab/checkers/views/views.ts";
import { listFailing, type FailingRequests } from "../regular/normal.ts";
import { isPlainService, ROUTINE, type RegularWork } from "../regular/regular-work.ts";
import { successLog, type SuccessLog, type WorkHistory } from "../regular/success-log.ts";
import { listUnserved, locateOutages, measureTimes, measureUnserved, measureWaits } from "./metrics.ts";
import { readStepSeries, readWorkSeries, type RequestHistory } from "./series.ts";
import { requestLog, type RequestLog } from "./requests.ts";
import { readUsualReplies, USUAL, type UsualReplies } from "./usual.ts";
import type { Span } from "../regular/tally.ts";
import { leasesView, type Leases } from "../leases.ts";
import { demoteLeaseTraffic } from "../regular/lease-traffic.ts";
import type { Annotations, OutagePeriods } from "../../trace/annotations.ts";
import { overlapLog, type OverlapLog, type ReplicaOverlap } from "../regular/overlap.ts";
import { readOwnCalls, type OwnCalls } from "../regular/own-calls.ts";
import { findGapMax, keepAwaited, keepRegular, measureSharedControl } from "../recovery/control.ts";
import { type Serving, servingView, type ServingView } from "../serving/serving.ts";

/** What a scenario does without faults. Without it, the time before the first fault shows what is usual for its clients. */
export interface MeterBaseline {
  readonly work: readonly RegularWork[];
  readonly replies: UsualReplies | undefined;
  readonly ownCalls?: OwnCalls | undefined;
}

export function readRequestHistory({ loads }: RequestLog, now: Micros): RequestHistory {
  return { loads: loads.map((load) => load.readSteps(now)), failing: loads.flatMap(listFailing) };
}

export class OutageMeter implements TraceListener {
  readonly triggers = [];
  baseline: MeterBaseline = { work: [], replies: undefined };
  /** The rules fill this in, perhaps after their verdicts. `isWorkBack`: whatever is still silent was not due any more. */
  readonly later: { requests?: RequestHistory; work?: WorkHistory; isWorkBack?: boolean } = {};
  /** The one list of outages behind the latest metrics. Charts and pages draw it. */
  periods: OutagePeriods | undefined;
  readonly #faults: readonly StartedFault[];
  readonly #requests: RequestLog;
  readonly #serving: ServingView;
  readonly #log: SuccessLog | undefined;
  readonly #leases: Leases | undefined;
  readonly #overlaps: OverlapLog | undefined;
  /** The regular work of the shared control, if an overlap needed it. */
  #control: readonly RegularWork[] | undefined;

  /** The labels of the calls that the baseline makes too seldom to show a rhythm; `undefined` if it was not read. */
  #rare: readonly string[] | undefined;

  constructor(views: Views) {
    this.#faults = views.of(faultLog).effective;
    this.#requests = views.of(requestLog);
    this.#serving = views.of(servingView);
    this.#log = views.run.stack?.services?.[0] === undefined ? undefined : views.of(successLog);
    this.#overlaps = this.#log && views.of(overlapLog);
    this.#leases = this.#log && views.of(leasesView);
  }

  on(): void {
    // Other views receive the records.
  }

  get hasFaults(): boolean {
    return this.#faults.length > 0;
  }

  /** The requests that were due in a span, and that clients did not send because they waited in vain. */
  countSkipped({ from, to }: Span): number {
    const losses = this.#requests.loads.flatMap(({ demand }) => demand.listLosses(to));
    const within = losses.filter(({ attempt, begunAt }) => attempt.time >= from && begunAt <= to);
    return Math.max(0, Math.round(within.reduce((sum, { skipped }) => sum + skipped, 0)));
  }

  /** The requests that keep an outage open. */
  listFailing(): FailingRequests[] {
    const { lossRates } = this.#readUsualReplies();
    return this.#requests.loads.flatMap(listFailing).filter(({ id, isOver }) => !isOver && !lossRates.has(id));
  }

  async consult(runs: OtherRuns): Promise<void> {
    if (this.#faults.length === 0 || this.#log === undefined || this.#log.run.isLive === true) return;
    if (this.#log.kinds.size === 0 || !isPlainService(this.#log)) return;
    const { work: guessed = [], rare } = (await runs.readBaseline(ROUTINE)).value ?? {};
    const readControl = async (): Promise<RegularWork[] | undefined> =>
      (await runs.probeSharedControl(measureSharedControl(guessed), findGapMax(guessed))).value;
    // A client that records a history connects at the start, and again for its final reads. Its server's calls then look like a slow job.
    const doubtful = this.#log.run.stack?.hasHistory === true ? guessed.filter((kind) => !showsRhythm(kind)) : [];
    const control = doubtful.length === 0 ? undefined : await readControl();
    const confirmed = keepRegular(doubtful, control ?? doubtful).map(({ id }) => id);
    const work = guessed.filter((kind) => !doubtful.includes(kind) || confirmed.includes(kind.id));
    this.#rare = rare;
    this.baseline = { work, replies: (await runs.readBaseline(USUAL)).value, ownCalls: await readOwnCalls(runs, work) };
    // Of two timers that fire together the same one always wins, which only looks like a leader.
    if (this.readReplicas(Infinity)?.writes !== undefined) this.#control = await readControl();
  }

  /** The reason why a run with faults has no downtime, as a clause. */
  explainMissingDowntime(): string {
    if (!this.hasFaults) return "no fault met any work";
    const [rare] = this.#rare ?? [];
    if (rare !== undefined) return `${rare} comes too seldom to show a rhythm in a run of this length`;
    if (this.#rare === undefined && (this.#log?.kinds.size ?? 0) > 0)
      return "no workload sends requests at a rate, and the calls of this run cannot be compared with a run without faults";
    return "no workload sends requests at a rate, and no service makes a call regularly";
  }

  /**
   * Reads the run so far.
   *
   * @param since  Leaves out the faults that began earlier.
   * @returns a function for the metrics. Each call adds what {@link later} has by then, and notes their periods in `annotations`.
   */
  read(now: Micros, since: Micros = 0): (annotations?: Annotations) => Metrics {
    const faults = this.#faults.flatMap(({ from, to }) => (from < since ? [] : { from, to }));
    if (faults.length === 0) return () => ({});
    const from = Math.min(...faults.map((fault) => fault.from));
    const loads = this.#requests.loads.filter(({ lastAttemptAt }) => lastAttemptAt >= 0);
    const usual = this.#readUsualReplies();
    const serving = this.readServing(now, since);
    const served = new Map(this.#requests.loads.map((load, i) => [load, serving?.outages[i]]));
    const losses = loads.length > 0 ? listUnserved(loads, usual, { from, to: now, served }) : undefined;
    const unserved = losses && { unserved: measureUnserved(losses, loads) };
    const own = { requests: readRequestHistory(this.#requests, now), work: this.#log?.readHistory(now) };
    const lulls = this.#faults.flatMap(({ facts, from, to }) =>
      facts?.disturbs?.stopsLoad === true ? { from, to } : [],
    );
    const { overlap } = this.readReplicas(now, since) ?? {};
    const finalRest = { from: this.#log?.load?.to ?? now, to: now };

    return (annotations) => {
      const { requests = own.requests, work = own.work, isWorkBack = false } = this.later;
      const ofSteps = readStepSeries(requests, { from, lulls, usual, served: serving?.outages ?? [] });
      const isLongRun = this.later.work !== undefined;
      const circumstances = { from, lulls, finalRest, isWorkBack, isLongRun };
      // The peers of a cluster cannot reach each other during a cut, and only its clients show whether that matters.
      const isCluster = serving?.outages.some((outages) => outages !== undefined) === true;
      const felt = this.#listWork().filter(({ name, cluster }) => !isCluster || !name.startsWith(`${cluster} `));
      const kinds = selectWork(felt, ofSteps.length > 0);
      const hasOtherWork = ofSteps.length > 0 || kinds.some(({ isBlocking }) => !isBlocking);
      // Under a slow load, the baseline ends too soon to show that a call has ended with the clients.
      const isOwn = ({ id, needsLoad, isForRequests }: RegularWork): boolean =>
        this.baseline.ownCalls?.[id] ?? !(needsLoad || isForRequests);
      const isInternal = (kind: RegularWork): boolean =>
        kind.isBlocking ? hasOtherWork : !isOwn(kind) && kind.isOfServer && ofSteps.length > 0;
      const ofWork =
        work === undefined
          ? []
          : kinds.map((kind) => ({ ...readWorkSeries(kind, work, circumstances), isInternal: isInternal(kind) }));
      const series = [...ofSteps, ...ofWork];
      this.periods = locateOutages(series, losses);
      if (annotations !== undefined) annotations.outage = this.periods;
      if (annotations !== undefined && serving?.rivalry?.writers.value === "one")
        annotations.twoLeaders = serving.overlaps.map(({ from, to, nodes }) => ({ from, to, nodes }));
      const times = measureTimes(series, faults);
      return { ...unserved, ...times, ...measureWaits(ofSteps), ...(overlap && { overlap }), ...serving?.metrics };
    };
  }

  /** What the clients of clusters have got. @param since  Leaves out the faults that began earlier. */
  readServing(now: Micros, since: Micros = 0): Serving | undefined {
    const from = this.#findStart(since);
    return from < Infinity ? this.#serving.read({ from, to: now }) : undefined;
  }

  /** For how long two replicas did the work of one. @returns `undefined` if no work belongs to one of several replicas. */
  readReplicas(now: Micros, since: Micros = 0): ReplicaOverlap | undefined {
    const work = this.#listWork();
    return this.#overlaps?.measure(keepAwaited(work, this.#control ?? work), { from: this.#findStart(since), to: now });
  }

  #findStart(since: Micros): Micros {
    return Math.min(...this.#faults.flatMap((fault) => (fault.from < since ? [] : fault.from)));
  }

  #listWork(): RegularWork[] {
    return this.#log && this.#leases ? demoteLeaseTraffic(this.baseline.work, this.#log, this.#leases) : [];
  }

  #readUsualReplies(): UsualReplies {
    return this.baseline.replies ?? readUsualReplies(this.#requests, this.#faults[0]?.from ?? Infinity);
  }
}

export const outageMeter = defineView((views) => new OutageMeter(views));

/** False if one gap is most of what the baseline has seen of some work. */
function showsRhythm({ rhythm: { successes, meanGap, gapMax } }: RegularWork): boolean {
  return gapMax <= (2 / 3) * meanGap * (successes - 1);
}

/**
 * The work whose pauses are downtime. A service that answers without its cache is not down, and the messages of an unknown protocol may
 * be mere pings. So those count only if there is no work that says more.
 */
function selectWork(all: readonly RegularWork[], hasSteps: boolean): RegularWork[] {
  const whole = all.filter(({ ids, type }) => ids === undefined && !(hasSteps && type === "request"));
  const tiers = [
    whole.filter(({ type }) => type === "request" || type === "effect" || type === "write"),
    ...(hasSteps ? [] : [whole.filter(({ type }) => type === "message"), whole]),
  ];
  // Several services may do the same.
  const byName = Map.groupBy(tiers.find(({ length }) => length > 0) ?? [], ({ name }) => name);
  return [...byName.values()].flatMap(([first]) => first ?? []);
}
