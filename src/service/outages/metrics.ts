// The three metrics of an outage, as functions of plain data.
import { METRIC_UNITS, type Measurement, type Metrics } from "../../trace/metrics.ts";
import type { Micros } from "../../trace/record.ts";
import type { Span } from "../regular/tally.ts";
import { findPauseMax } from "../times.ts";
import { nameReply } from "./attempt.ts";
import type { Load } from "./load.ts";
import type { Pause, PauseHistory } from "./pauses.ts";
import type { UsualReplies } from "./usual.ts";
import type { OutagePeriods, UnservedPeriod } from "../../trace/annotations.ts";
import { getOrAdd } from "../../trace/maps.ts";

/** The pauses of one step of a workload, or of one kind of regular work. */
export interface Series extends PauseHistory {
  readonly label: string;
  /** The name of the regular work. */
  readonly work?: string;
}

export interface OutageFacts {
  /** At least one. Those that last end at `Infinity`. */
  readonly faults: readonly Span[];
  readonly series: readonly Series[];
  /** The last failed request that the scenario does not have without faults, and whether more may follow. */
  readonly lastFailure: { readonly time: Micros; readonly isOpen: boolean } | undefined;
}

/** A pause that the faults have made longer by `excess`. */
interface Delay extends Pause {
  readonly excess: Micros;
  readonly hasMissedRhythm: boolean;
}

export function measureUnserved(periods: readonly UnservedPeriod[]): Measurement {
  return { value: Math.round(sumCounts(periods)), unit: METRIC_UNITS.unserved };
}

function sumCounts(periods: readonly UnservedPeriod[]): number {
  return periods.reduce((sum, { count }) => sum + count, 0);
}

/** The losses that are usual without faults are taken evenly from those with the same reply. */
export function listUnserved(loads: readonly Load[], usual: UsualReplies, { from, to }: Span): UnservedPeriod[] {
  const lost = new Map<string, UnservedPeriod[]>();
  let loadEnd = from;
  for (const { demand, lastAttemptAt } of loads) {
    loadEnd = Math.max(loadEnd, lastAttemptAt);
    for (const { attempt, requests, skipped, begunAt } of demand.listLosses(to)) {
      const name = nameReply(attempt);
      // "Sold out" is a good answer, however often it comes.
      const isGood = attempt.grade === "refused" && usual.lossRates.has(name);
      if (attempt.time < from || isGood) continue;
      const count = requests + skipped;
      const end = begunAt + Math.round((count / requests) * demand.period);
      getOrAdd(lost, name, () => []).push({ from: begunAt, to: end, count, failedAt: attempt.time });
    }
  }
  return [...lost].flatMap(([name, periods]) => {
    const share = 1 - ((usual.lossRates.get(name) ?? 0) * (loadEnd - from)) / sumCounts(periods);
    return periods.map((period) => ({ ...period, count: share > 0 ? period.count * share : 0 }));
  });
}

/** The pauses that make up the `downtime` of {@link measureTimes}. */
export function locateDowntime({ faults, series }: OutageFacts): Omit<OutagePeriods, "unserved"> {
  const [worst] = series
    .map((own) => ({ work: own.work, delays: selectDowntime(listDelays(own, faults)) }))
    .sort((a, b) => roundToMs(sumExcess(b.delays)) - roundToMs(sumExcess(a.delays)));
  return { work: worst?.work, downtime: worst?.delays.map(({ to, excess }) => ({ from: to - excess, to })) ?? [] };
}

/** `recovery` is absent if no fault has ended. */
export function measureTimes({ faults, series, lastFailure }: OutageFacts): Metrics {
  const delayed = series.map((own) => ({ label: own.label, delays: listDelays(own, faults) }));
  const [downtime] = delayed
    .map(({ label, delays }) => measureDowntime(label, delays))
    .sort((a, b) => b.value - a.value);
  if (downtime === undefined) return {};
  const ended = faults.filter(({ to }) => to < Infinity);
  if (ended.length === 0) return { downtime };

  const delays = delayed.flatMap((own) => own.delays);
  // A job that comes once a minute, and now a second late, has needed that second and not the rest of its minute.
  const value = delays.reduce(
    (longest, { to, excess }) => Math.max(longest, Math.min(excess, measureSinceEnd(ended, to))),
    measureSinceEnd(ended, lastFailure?.time ?? 0),
  );
  const isOpen = lastFailure?.isOpen === true || delays.some((delay) => delay.isOpen);
  return { downtime, recovery: { value: roundToMs(value), unit: METRIC_UNITS.recovery, ...(isOpen && { isOpen }) } };
}

/** A pause that no fault overlaps may be chance, unless the work has missed its rhythm. */
function listDelays({ usual, pauses }: Series, faults: readonly Span[]): Delay[] {
  const start = Math.min(...faults.map(({ from }) => from));
  return pauses.flatMap((pause) => {
    const { after, dueAt, to } = pause;
    const excess = to - Math.max(after + usual, dueAt, start);
    const hasMissedRhythm = usual + excess > findPauseMax(usual);
    const meetsFault = faults.some((fault) => fault.from <= to && fault.to >= after);
    return excess > 0 && (meetsFault || hasMissedRhythm) ? { ...pause, excess, hasMissedRhythm } : [];
  });
}

/** Short pauses are not added up: work that only comes at a lower rate is not down. */
function selectDowntime(delays: readonly Delay[]): Delay[] {
  const missed = delays.filter(({ hasMissedRhythm }) => hasMissedRhythm);
  return missed.length > 0 ? missed : delays.toSorted((a, b) => b.excess - a.excess).slice(0, 1);
}

function sumExcess(delays: readonly Delay[]): Micros {
  return delays.reduce((sum, { excess }) => sum + excess, 0);
}

function measureDowntime(label: string, delays: readonly Delay[]): Measurement {
  const value = roundToMs(sumExcess(selectDowntime(delays)));
  const isOpen = delays.some((delay) => delay.isOpen);
  return { value, unit: METRIC_UNITS.downtime, ...(isOpen && { isOpen }), ...(value > 0 && { of: label }) };
}

/** 0 before the first fault, and while one acts. */
function measureSinceEnd(faults: readonly Span[], time: Micros): Micros {
  const ends = faults.flatMap(({ from, to }) => (from <= time ? to : []));
  return ends.length === 0 ? 0 : Math.max(0, time - Math.max(...ends));
}

function roundToMs(time: Micros): Micros {
  return Math.round(time / 1_000) * 1_000;
}
