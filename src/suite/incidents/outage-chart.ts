// The small chart in a row. What failed and what stood still come from the run's one list of outages, as the row's columns do.
import { callsView } from "../../lab/checkers/views/calls-view.ts";
import { defineView, type Views } from "../../lab/checkers/views/views.ts";
import type { RunHooks } from "../../lab/run/extension.ts";
import { hasSucceeded } from "../../service/regular/success-log.ts";
import type { OutageChart } from "../../report/suite/suite-model.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import type { Micros, TraceRecord } from "../../trace/record.ts";
import type { RunResult } from "../../results/result.ts";
import { isProber } from "../../lab/checkers/facts.ts";
import { outageMeter, type OutageMeter } from "../../service/outages/meter.ts";
import { spreadOverBars } from "../../trace/annotations.ts";
import { findOutcome } from "../../explain/service/work-series.ts";
import type { Call } from "../../trace/calls/call.ts";
import { SECOND } from "../../text/units.ts";

const BARS_MIN = 5;
const BARS_MAX = 40;
const TICK: Micros = 100_000;
/** The share of the chart that lies before the first fault. */
const LEAD_SHARE = 1 / 6;

/** Counts by tick. */
type Counts = Map<number, number>;

class WorkCounts implements TraceListener {
  readonly triggers = ["complete"];
  readonly served: Counts = new Map();
  /** The successful calls of services, by their kind. */
  readonly calls = new Map<string, Counts>();
  /** Their other calls, among them those that are still open. */
  readonly unsuccessful = new Set<Call>();
  readonly #probers: ReadonlySet<string>;

  constructor(views: Views) {
    this.#probers = new Set(views.run.nodes.filter(isProber).map(({ id }) => id));
    const services = views.run.stack?.services ?? [];
    if (services.length === 0) return;
    views.of(callsView).listen((call, phase) => {
      const { from, request, returned } = call;
      if (request.isHandshake === true || !services.includes(from)) return;
      if (phase === "sent") this.unsuccessful.add(call);
      if (phase !== "returned") return;
      if (findOutcome(call) !== "failed") this.unsuccessful.delete(call);
      if (!hasSucceeded(call)) return;
      this.calls.set(
        request.kind,
        count(this.calls.get(request.kind) ?? new Map<number, number>(), returned?.time ?? 0),
      );
    });
  }

  on(record: TraceRecord): void {
    if (record.kind === "complete" && record.outcome === "ok" && !this.#probers.has(record.node))
      count(this.served, record.time);
  }
}

const workCounts = defineView((views) => new WorkCounts(views));

function count(counts: Counts, time: Micros): Counts {
  const tick = Math.floor(time / TICK);
  return counts.set(tick, (counts.get(tick) ?? 0) + 1);
}

export class ChartRecorder {
  #counts: WorkCounts | undefined;
  #meter: OutageMeter | undefined;

  readonly extension = (): RunHooks => ({
    views: [workCounts, outageMeter],
    connect: ({ readView }) => {
      this.#counts = readView(workCounts);
      this.#meter = readView(outageMeter);
    },
  });

  /** Draws the call that decided the downtime, or else the requests, or else all calls. @param to  The end of the load. */
  draw({ faults, metrics, endTime }: RunResult, to = endTime): OutageChart | undefined {
    const acted = faults.filter(({ touched, startedAt }) => touched > 0 && startedAt > 0);
    const start = Math.min(...acted.map(({ startedAt }) => startedAt));
    if (this.#counts === undefined || start >= to) return undefined;
    const { served, calls, unsuccessful } = this.#counts;
    const { unserved = [], downtime = [] } = this.#meter?.periods ?? {};
    const length = Math.min(to, (to - start) / (1 - LEAD_SHARE));
    // Bars of whole rounds draw a steady load as level. Rarer work shows as single turns.
    const gap = Math.max(
      0,
      ...Object.keys(metrics?.["unserved"]?.byWork ?? {}).map(
        (step) => metrics?.["downtime"]?.byWork?.[step]?.gap ?? 0,
      ),
    );
    const round = gap > SECOND && gap <= length / BARS_MIN ? gap : SECOND;
    const barLength = Math.ceil(length / BARS_MAX / round) * round;
    const barCount = Math.ceil(length / barLength);
    const from = to - barCount * barLength;
    const place = (time: Micros): number => Math.round((1_000 * (Math.min(time, to) - from)) / (to - from)) / 1_000;
    const sum = (series: readonly Counts[]): number[] => {
      const bars = Array.from({ length: barCount }, () => 0);
      for (const [tick, amount] of series.flatMap((counts) => [...counts])) {
        const bar = Math.floor((tick * TICK - from) / barLength);
        if (bars[bar] !== undefined) bars[bar] += amount;
      }
      return bars;
    };
    const [, worst] = /^(.+?)…? to \S+$/.exec(metrics?.["downtime"]?.of ?? "") ?? [];
    const own = [...calls].flatMap(([kind, counts]) => (kind.startsWith(worst ?? "") ? counts : []));
    const showsRequests = served.size > 0 && (worst === undefined || own.length === 0 || unserved.length > 0);
    const failed = Array.from({ length: barCount }, () => 0);
    const failedCalls = [...(showsRequests || worst === undefined ? [] : unsuccessful)]
      .filter((call) => call.request.kind.startsWith(worst ?? "") && findOutcome(call) === "failed")
      .map(({ sent: { time } }) => ({ from: time, to: time, count: 1 }));
    for (const period of [...unserved, ...failedCalls])
      spreadOverBars(period, barLength, (time, share) => {
        const bar = Math.max(0, Math.min(barCount - 1, Math.floor((time - from) / barLength)));
        failed[bar] = (failed[bar] ?? 0) + share;
      });
    return {
      length: Math.round(to - from),
      faults: acted.map(({ startedAt, stoppedAt }) => [place(startedAt), place(stoppedAt < 0 ? to : stoppedAt)]),
      served: sum(showsRequests ? [served] : own),
      failed: failed.map((amount) => Math.round(100 * amount) / 100),
      outages: downtime.map((outage) => [place(Math.max(from, outage.from)), place(outage.to)]),
    };
  }
}
