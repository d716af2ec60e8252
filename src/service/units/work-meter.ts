// The metrics `lost`, `repeated` and `delay` of one run: from its checks, or else from what its baseline has taught.
import { isDeepStrictEqual } from "node:util";
import { WORK_WAIT_MAX } from "../../trace/calls/leads-rule.ts";
import { truncate } from "../../trace/decoder.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import type { Metrics } from "../../results/metrics.ts";
import type { Micros } from "../../trace/record.ts";
import { isLossProven, type WorkCount } from "../../results/work-counts.ts";
import { faultLog, type FaultLog } from "../../lab/checkers/faults/fault-log.ts";
import type { LongRun, OtherRuns, Probe } from "../../lab/checkers/other-runs.ts";
import { defineView, type Views } from "../../lab/checkers/views/views.ts";
import type { Violation } from "../../results/verdict.ts";
import { UnitTrails } from "../calls/lost-unit.ts";
import { describeRepetition } from "../calls/repetition-words.ts";
import type { Repetition } from "../calls/repetitions.ts";
import { isPlainService } from "../regular/regular-work.ts";
import { successLog, type SuccessLog } from "../regular/success-log.ts";
import { findPauseMax, TIMES } from "../times.ts";
import { declaredCounts, measureCounts, nameFlow, type Count, type DeclaredCounts } from "./counts.ts";
import { drain } from "./drain.ts";
import { LEARNED_WORK, listUndone, type Flow, type LearnedWork } from "./learn.ts";
import { LearnedCounts, type Progress } from "./learned-counts.ts";
import type { Unit } from "./units.ts";
import { writeLog, type WriteLog } from "./write-log.ts";

/** A service that polls all the time is not simulated for an hour. Its missing units then only warn. */
const DRAIN_CALLS_MAX = 20_000;

type CountsByMetric = Record<Count["metric"], readonly Count[]>;

export interface MeasuredWork {
  readonly metrics: Metrics;
  /** Absent if the run is not one of a service with faults. */
  readonly counts: readonly WorkCount[] | undefined;
}

interface EndedWork {
  readonly endTime: Micros;
  readonly hasFailed: boolean;
  /** The counts that a control run has already confirmed for another timing of the same incident. */
  readonly confirmedCounts: readonly WorkCount[];
}

export class WorkMeter implements TraceListener {
  readonly triggers = [];
  readonly #declared: DeclaredCounts;
  readonly #faults: FaultLog;
  readonly #logs: { readonly writes: WriteLog; readonly successes: SuccessLog } | undefined;
  #learned: LearnedWork | undefined;
  /** All flows of the baseline, also where a check replaces them. */
  #usualFlows: readonly Flow[] = [];
  /** The learned counts of the ended run. A long run may add the delays of its last units after the verdicts. */
  #settled: CountsByMetric | undefined;

  constructor(views: Views) {
    this.#declared = views.of(declaredCounts);
    this.#faults = views.of(faultLog);
    const hasServices = views.run.stack?.services?.[0] !== undefined && views.run.isLive !== true;
    this.#logs = hasServices ? { writes: views.of(writeLog), successes: views.of(successLog) } : undefined;
  }

  on(): void {
    // Other views receive the records.
  }

  /** Reads the baseline, for the metrics that no check declares. */
  async learn(runs: OtherRuns): Promise<void> {
    const { writes, successes } = this.#logs ?? {};
    if (this.#faults.effective.length === 0 || writes === undefined || successes === undefined) return;
    if (successes.kinds.size === 0 || !isPlainService(successes)) return;
    const { flows = [], singles = [] } =
      (writes.isFull ? undefined : (await runs.readBaseline(LEARNED_WORK)).value) ?? {};
    if (flows.length + singles.length === 0) writes.stopSeekingIds();
    const { lost, repeated } = this.#declared.readers;
    this.#usualFlows = flows;
    this.#learned = { flows: lost.length > 0 ? [] : flows, singles: repeated.length > 0 ? [] : singles };
  }

  /** Waits for the units that are missing, and tests each count against the same run without faults. */
  async consult(runs: OtherRuns, { endTime, hasFailed, confirmedCounts }: EndedWork): Promise<void> {
    await this.learn(runs);
    const learned = this.#learned;
    if (learned === undefined || this.#logs === undefined || learned.flows.length + learned.singles.length === 0)
      return;
    const counts = new LearnedCounts(this.#logs.writes, this.#faults);
    const repeated = learned.singles.map((single) => counts.countRepeated(single));
    const settled: CountsByMetric = { lost: [], repeated };
    this.#settled = settled;
    const progress = learned.flows.map((flow) => counts.follow(flow, endTime));
    const overdue = progress.flatMap((own) => counts.listOverdue(own, endTime).map((unit) => ({ ...own, unit })));
    const isOvertaken = overdue.some(
      ({ unit, front, flow }) => unit.acknowledged.time + findPauseMax(flow.slowest) < front,
    );
    const nothingLost = progress.map((own) => counts.countLost(own, { lost: [] }));
    const needsControl = (count: Count): boolean =>
      hasIds(count) && !confirmedCounts.some(({ metric, work }) => metric === count.metric && work === count.work);

    // Work that has stopped is a failure of its own, and no wait would end.
    if (overdue.length === 0) settled.lost = nothingLost;
    else if (isOvertaken || !hasFailed) {
      const isConfirmed = ({ flow }: Progress): boolean => listLosses(flow, confirmedCounts).length > 0;
      const assumed = progress.map((own) => counts.countLost(own, { lost: isConfirmed(own) ? own.missing : [] }));
      // A control run would close the world in which an assumption is checked.
      const expectsControl = (isOvertaken && !overdue.every(isConfirmed)) || repeated.some(needsControl);
      const likely = expectsControl ? undefined : assumed;
      const confirm = (late: readonly Count[]): boolean => {
        settled.lost = late;
        return late.every(
          (count, i) =>
            isDeepStrictEqual(count.ids, assumed[i]?.ids) && (!hasIds(count) || count.text === assumed[i]?.text),
        );
      };
      const waits = learned.flows.map((flow) => ({ flow, length: findWait(listLosses(flow, confirmedCounts)) }));
      settled.lost = (await runs.probeLongRun(awaitUnits(waits), likely, confirm)).value ?? [];
    }
    if (![...settled.lost, ...repeated].some(needsControl)) return;
    const { value: usual } = await runs.probeControl(countWithoutFaults(learned));
    settled.lost = settled.lost.flatMap((count, i) => compareWithUsual(count, usual?.lost[i]));
    settled.repeated = repeated.flatMap((count, i) => compareWithUsual(count, usual?.repeated[i]));
  }

  /** The learned counts of a run that has consulted its further runs. */
  listLearned(metric: Count["metric"]): readonly Count[] {
    return this.#settled?.[metric] ?? [];
  }

  /** The first unit that one of those counts has. */
  describe({ metric, work, text, ids }: Count, endTime: Micros): Violation {
    const log = this.#logs?.writes as WriteLog;
    const counts = new LearnedCounts(log, this.#faults);
    const { flows, singles } = this.#learned as LearnedWork;
    if (metric === "repeated") {
      const found = singles.map((single) => ({ by: single.by, first: counts.findRepetitions(single).repetitions[0] }));
      const { by, first } = found.find((own) => own.first?.key === ids[0]) as (typeof found)[number];
      return describeRepetition(first as Repetition, { by, effectsMax: 1 });
    }
    const progress = flows.filter((flow) => nameFlow(flow) === work).map((flow) => counts.follow(flow, endTime));
    const { flow, units } = progress.find((own) => own.units.some(({ id }) => id === ids[0])) as Progress;
    const effect = truncate(flow.to);
    const outcome = `never reaches ${effect}, not even in a longer run`;
    const words = { field: flow.id, effect, text, outcome, observed: "no such effect", time: endTime };
    return new UnitTrails(log).describeLoss(units.find(({ id }) => id === ids[0]) as Unit, units, words);
  }

  /** Reads the run so far. @returns a function that adds what a long run has shown by the time of its call. */
  read(now: Micros): () => MeasuredWork {
    if (this.#faults.effective.length === 0) return () => ({ metrics: {}, counts: undefined });
    const { lost, repeated } = this.#declared.readers;
    const declared = [...lost, ...repeated].map((read) => read(now));
    const soFar = this.#settled === undefined ? this.#countSoFar(now) : [];
    return () => {
      const ofChecks = declared.flatMap((read) => read() ?? []).map((count) => this.#withUsualDelay(count));
      const all = [...ofChecks, ...soFar, ...Object.values(this.#settled ?? {}).flat()];
      const counts = all.filter(hasIds).map(({ metric, work, text, check, hasLateUnit, ids: [example = ""] }) => ({
        metric,
        text,
        ...(hasLateUnit && { hasLateUnit }),
        ...(check && { check }),
        work,
        example: truncate(example),
      }));
      return {
        metrics: measureCounts(all),
        counts: this.#learned === undefined && all.length === 0 ? undefined : counts,
      };
    };
  }

  /** The units before the first fault may be too few to show the longest usual delay. */
  #withUsualDelay(count: Count): Count {
    const { effectKind, usualSlowest = 0 } = count;
    const flows = this.#usualFlows.filter(({ to }) => effectKind !== undefined && to.endsWith(` ${effectKind}`));
    if (flows.length === 0) return count;
    return { ...count, usualSlowest: Math.max(usualSlowest, ...flows.map(({ slowest }) => slowest)) };
  }

  /** For a script, whose run cannot be continued while it is under way. */
  #countSoFar(now: Micros): Count[] {
    const { flows = [], singles = [] } = this.#learned ?? {};
    if (this.#logs === undefined || flows.length + singles.length === 0) return [];
    const counts = new LearnedCounts(this.#logs.writes, this.#faults);
    const progress = flows.map((flow) => counts.follow(flow, now));
    return [
      ...progress.map((own) => counts.countLost(own, { lost: counts.listOverdue(own, now) })),
      ...singles.map((single) => counts.countRepeated(single)),
    ];
  }
}

export const workMeter = defineView((views) => new WorkMeter(views));

function hasIds({ ids }: Count): boolean {
  return ids.length > 0;
}

function readCounts(run: LongRun): LearnedCounts {
  return new LearnedCounts(run.read(writeLog), run.read(faultLog));
}

function listLosses(flow: Flow, counts: readonly WorkCount[]): WorkCount[] {
  return counts.filter(({ metric, work }) => metric === "lost" && work === nameFlow(flow));
}

/** Once a timing has waited for the whole time, and no unit of the flow came late, the next ones wait only for the usual retries. */
function findWait(proven: readonly WorkCount[]): Micros {
  return isLossProven(proven) ? TIMES.outage : WORK_WAIT_MAX;
}

/** Gives a count for each flow. */
function awaitUnits(waits: readonly { readonly flow: Flow; readonly length: Micros }[]): Probe<readonly Count[]> {
  return {
    name: `await units ${JSON.stringify(waits)}`,
    views: [writeLog, faultLog],
    async carryOut(run) {
      const endTime = run.now;
      const log = run.read(writeLog);
      const callsMax = log.callCount + DRAIN_CALLS_MAX;
      const findEnd = (): Micros => {
        const counts = readCounts(run);
        const open = waits.filter(({ flow }) => counts.follow(flow, endTime).missing.length > 0);
        return Math.max(0, ...open.map(({ length }) => endTime + length));
      };
      const isExhausted = (): boolean =>
        run.read(writeLog).isFull || (log.callCount > callsMax && run.now >= endTime + TIMES.outage);
      await drain(run, { findEnd, isExhausted });
      const counts = readCounts(run);
      return waits.map(({ flow, length }) => {
        const progress = counts.follow(flow, endTime);
        const waited = run.now < endTime + length ? run.now - endTime : undefined;
        return counts.countLost(progress, { lost: progress.missing, waited });
      });
    },
  };
}

/** The baseline is short. One order in twenty may be free, and so never be charged, without any fault. */
function countWithoutFaults({ flows, singles }: LearnedWork): Probe<CountsByMetric> {
  return {
    name: `count learned work ${JSON.stringify([flows, singles])}`,
    views: [writeLog, faultLog],
    carryOut(run) {
      const counts = readCounts(run);
      const lost = flows.map((flow) => {
        const progress = counts.follow(flow, run.now);
        const undone = new Set(listUndone(progress.units, run.now));
        return counts.countLost(progress, { lost: progress.missing.filter((unit) => undone.has(unit)) });
      });
      return Promise.resolve({ lost, repeated: singles.map((single) => counts.countRepeated(single)) });
    },
  };
}

/** Damage without faults never hides damage with them. A count within four standard deviations of it proves neither. */
function compareWithUsual(count: Count, usual: Count | undefined): Count[] {
  if (usual === undefined) return [];
  const expected = usual.ids.length;
  const isExplained = expected > 0 && count.ids.length <= expected + 4 * Math.sqrt(expected);
  return [isExplained ? { ...count, ids: [], usualText: usual.text } : count];
}
