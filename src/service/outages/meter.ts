// Collects what the metrics of a run need: its own records, its baseline, and what a long run has shown of an outage that was still open.
import type { TraceListener } from "../../trace/listeners.ts";
import type { Metrics } from "../../trace/metrics.ts";
import type { Micros } from "../../trace/record.ts";
import { faultLog, type StartedFault } from "../../lab/checkers/faults/fault-log.ts";
import type { OtherRuns } from "../../lab/checkers/other-runs.ts";
import { defineView, type Views } from "../../lab/checkers/views/views.ts";
import { listFailing, type FailingRequests } from "../regular/normal.ts";
import { isPlainService, ROUTINE, type RegularWork } from "../regular/regular-work.ts";
import { successLog, type SuccessLog, type WorkHistory } from "../regular/success-log.ts";
import { CHANCE_GAPS, findPauseMax } from "../times.ts";
import type { StepHistory } from "./load.ts";
import { listUnserved, locateDowntime, measureTimes, measureUnserved, type Series } from "./metrics.ts";
import type { Pause } from "./pauses.ts";
import { requestLog, type RequestLog } from "./requests.ts";
import { readUsualReplies, USUAL, type UsualReplies } from "./usual.ts";
import type { Span } from "../regular/tally.ts";
import { leasesView, type Leases } from "../leases.ts";
import { demoteLeaseTraffic } from "../regular/lease-traffic.ts";
import type { Annotations } from "../../trace/annotations.ts";

/** Plain data. */
export interface RequestHistory {
  readonly steps: readonly StepHistory[];
  readonly failing: readonly FailingRequests[];
}

/** What a scenario does without faults. Without it, the time before the first fault shows what is usual for its clients. */
export interface MeterBaseline {
  readonly work: readonly RegularWork[];
  readonly replies: UsualReplies | undefined;
}

export function readRequestHistory({ loads }: RequestLog, now: Micros): RequestHistory {
  return { steps: loads.flatMap((load) => load.readSteps(now)), failing: loads.flatMap(listFailing) };
}

export class OutageMeter implements TraceListener {
  readonly triggers = [];
  baseline: MeterBaseline = { work: [], replies: undefined };
  /** The rules fill this in, perhaps after their verdicts. `isWorkBack`: whatever is still silent was not due any more. */
  readonly later: { requests?: RequestHistory; work?: WorkHistory; isWorkBack?: boolean } = {};
  readonly #faults: readonly StartedFault[];
  readonly #requests: RequestLog;
  readonly #log: SuccessLog | undefined;
  readonly #leases: Leases | undefined;

  constructor(views: Views) {
    this.#faults = views.of(faultLog).effective;
    this.#requests = views.of(requestLog);
    this.#log = views.run.stack?.files?.[0] === undefined ? undefined : views.of(successLog);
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
    const { work = [] } = (await runs.readBaseline(ROUTINE)).value ?? {};
    this.baseline = { work, replies: (await runs.readBaseline(USUAL)).value };
  }

  /**
   * Reads the run so far.
   *
   * @param since  Leaves out the faults that began earlier.
   * @returns a function for the metrics. Each call adds what {@link later} has by then, and notes their periods in `annotations`.
   */
  read(now: Micros, since: Micros = 0): (annotations?: Annotations) => Metrics {
    // A clock stays where a step has set it, and the service must go on with the new time.
    const faults = this.#faults.flatMap(({ from, to, facts }) =>
      from < since ? [] : { from, to: facts?.kind === "step" && to === Infinity ? from : to },
    );
    if (faults.length === 0) return () => ({});
    const from = Math.min(...faults.map((fault) => fault.from));
    const loads = this.#requests.loads.filter(({ lastAttemptAt }) => lastAttemptAt >= 0);
    const usual = this.#readUsualReplies();
    const losses = loads.length > 0 ? listUnserved(loads, usual, { from, to: now }) : undefined;
    const unserved = losses && { unserved: measureUnserved(losses) };
    const own = { requests: readRequestHistory(this.#requests, now), work: this.#log?.readHistory(now) };
    const lulls = this.#faults.flatMap(({ facts, from, to }) =>
      facts?.disturbs?.stopsLoad === true ? { from, to } : [],
    );
    const ends = { lulls, load: this.#log?.load?.to ?? now, run: now };

    return (annotations) => {
      const { requests = own.requests, work = own.work, isWorkBack = false } = this.later;
      const ofSteps = requests.steps.map(({ step, withoutAnswer, withoutSuccess }) => ({
        label: step,
        ...(usual.refusedSteps.has(step) ? withoutAnswer : withoutSuccess),
      }));
      const ofWork = selectWork(this.#listWork(), ofSteps.length > 0).map((kind) =>
        readSeries(kind, work, { ...ends, isWorkBack }),
      );
      const [last] = requests.failing.filter(({ id }) => !usual.lossRates.has(id)).sort((a, b) => b.lastAt - a.lastAt);
      const lastFailure = last && { time: last.lastAt, isOpen: !last.isOver && last.recurs };
      const facts = { faults, series: [...ofSteps, ...ofWork], lastFailure };
      if (annotations !== undefined) annotations.outage = { unserved: losses, ...locateDowntime(facts) };
      return { ...unserved, ...measureTimes(facts) };
    };
  }

  #listWork(): RegularWork[] {
    return this.#log && this.#leases ? demoteLeaseTraffic(this.baseline.work, this.#log, this.#leases) : [];
  }

  #readUsualReplies(): UsualReplies {
    return this.baseline.replies ?? readUsualReplies(this.#requests, this.#faults[0]?.from ?? Infinity);
  }
}

export const outageMeter = defineView((views) => new OutageMeter(views));

/** A service that answers without its cache is not down. So reads and upkeep count only where there is no other work. */
function selectWork(all: readonly RegularWork[], hasSteps: boolean): RegularWork[] {
  const whole = all.filter(({ ids, type }) => ids === undefined && !(hasSteps && type === "request"));
  const telling = whole.filter(({ type }) => type !== "read" && type !== "upkeep");
  return hasSteps || telling.length > 0 ? telling : whole;
}

interface Ends {
  /** The clients rest from the end of their load to that of the run. */
  readonly load: Micros;
  readonly run: Micros;
  /** They also rest in these times. */
  readonly lulls: readonly Span[];
  readonly isWorkBack: boolean;
}

function readSeries(work: RegularWork, history: WorkHistory | undefined, ends: Ends): Series {
  const never: Pause = { after: -Infinity, dueAt: -Infinity, to: ends.run, isOpen: true };
  const { usual: own = 0, pauses: all = [never] } = history?.get(work.name) ?? {};
  const usual = Math.max(own, work.gapMax);
  const pauseMax = findPauseMax(usual);
  const pauses = all.flatMap((seen) => {
    const pause = { ...seen, after: Math.max(seen.after, work.firstAt - usual) };
    const lull = ends.lulls.find(
      ({ from, to }) => pause.after >= from - pauseMax && pause.after < to && pause.to > from,
    );
    if (lull !== undefined) pause.after = Math.min(lull.to, pause.to);
    const endsWithRest = pause.to >= ends.run && pause.to <= ends.run + pauseMax;
    const beginsWithRest = ends.load < pause.to && pause.after >= ends.load - pauseMax && pause.after < ends.run;
    if (ends.run - ends.load > pauseMax) {
      if (beginsWithRest && (work.needsLoad || endsWithRest)) return [];
      if (work.needsLoad && endsWithRest) pause.to = ends.load;
    }
    if (!work.isPunctual && (pause.to - pause.after) * work.rate < CHANCE_GAPS) return [];
    return pause.isOpen === true && (ends.isWorkBack || pause.to - pause.after <= pauseMax) ? [] : pause;
  });
  return { label: work.label, work: work.name, usual, pauses };
}
