// Follows an incident that has begun: it waits for the end of its faults and for the recovery, and then measures the cost.
import { findClock, fixedEnd } from "../../sim/faults/fault.ts";
import { findGapMax } from "../../service/recovery/control.ts";
import { faultLog } from "../../lab/checkers/faults/fault-log.ts";
import { spinningView } from "../../service/calls/spinning.ts";
import type { Steering } from "../../lab/run/extension.ts";
import type { Scenario } from "../../lab/scenario/model.ts";
import { faultsEnd } from "../../lab/scenario/timeline.ts";
import { findLastSuccess, Recovery, withOwnRate } from "../../service/regular/normal.ts";
import type { RegularWork } from "../../service/regular/regular-work.ts";
import { successLog } from "../../service/regular/success-log.ts";
import { findLongestLimit } from "../../plans/settling.ts";
import { type NamedFault } from "../../runner/steering/fault-writer.ts";
import type { Micros } from "../../trace/record.ts";
import type { IncidentCost } from "../../runner/failures/incident-outcome.ts";
import { formatRoughly } from "../../service/recovery/words.ts";
import { GAPS, PROOF_MIN, TIMES } from "../../service/times.ts";
import { outageMeter } from "../../service/outages/meter.ts";
import { requestLog } from "../../service/outages/requests.ts";
import type { Aim } from "./timings.ts";
import type { WatcherSpan } from "./watcher-span.ts";
import type { CallSweep } from "./call-sweep.ts";
import type { HiddenCounts } from "./hidden-counts.ts";
import type { Follower } from "../../examine/runs/following.ts";

/** The longest wait for the step at which an incident is to begin. */
export const AIM_MAX: Micros = 300_000_000;
/** Probes go on for this long after the faults, since a node that returns may disturb the others. */
const PROBE_TAIL: Micros = 3_000_000;
/** An auditor stops writing so soon after the faults, since later writes would cover a loss. */
const AUDIT_TAIL: Micros = 1_500_000;
/** The least time between the end of one break of a call and the next. Work that comes at least this often must succeed in between. */
const BREAK_GAP: Micros = 5_000_000;

export interface Round extends Aim {
  readonly begunAt: Micros;
  readonly faultIds: string[];
  /** Those of `faultIds` that only prepare the incident. */
  readonly preludeIds: string[];
  cost: IncidentCost;
  /** The node that led when it began. */
  readonly leader: string | undefined;
  /** {@link IncidentRun.doubt} */
  doubt?: string | undefined;
}

/** Each `yield` waits for the next poll. */
export type Course<Result = void> = Generator<void, Result>;

export interface WatchOptions {
  readonly scenario: Scenario;
  readonly probes: WatcherSpan;
  readonly audit: WatcherSpan;
  readonly work: readonly RegularWork[];
  readonly lease: Micros;
  /** In a run that breaks single calls: what follows its code. */
  readonly follower: Follower | undefined;
}

interface WatchParts extends WatchOptions {
  readonly sweep: CallSweep | undefined;
  readonly hidden: HiddenCounts | undefined;
  /** The faults that incidents have added to the run so far. */
  readonly listAdded: () => readonly NamedFault[];
}

export class RoundWatch {
  /** The calls that the current incident may still hit. */
  series: { readonly aim: Aim; left: number; readonly until: Micros } | undefined;
  readonly #run: Steering;
  readonly #options: WatchParts;
  #countsBefore = { attempts: 0, failed: 0 };
  /** The regular work, with the rates that this run had before its first fault. */
  #usualWork: readonly RegularWork[] | undefined;

  constructor(run: Steering, options: WatchParts) {
    this.#run = run;
    this.#options = options;
  }

  get #now(): Micros {
    return this.#run.cluster.kernel.now;
  }

  beginRound(): void {
    this.#options.hidden?.begin();
    this.#countsBefore = { ...this.#run.readView(requestLog).counts };
    this.#usualWork ??= this.#options.work.map((kind) => withOwnRate(kind, this.#run.readView(successLog), this.#now));
  }

  /** After the latest break of a single call. @returns true if the quick work has come back. */
  *awaitBreak(round: Round): Course<boolean> {
    const { work, lease } = this.#options;
    const quick = work.filter(({ type, gapMax }) => type !== "read" && gapMax <= BREAK_GAP);
    const healedAt = yield* this.awaitFaults({ ...round, faultIds: round.faultIds.slice(-1), begunAt: 0 });
    const isBack = (): boolean =>
      this.#now >= healedAt + BREAK_GAP &&
      quick.every((kind) => findLastSuccess(kind, this.#run.readView(successLog)) > healedAt);
    return yield* this.waitUntil(healedAt + lease + TIMES.patience + TIMES.outage, isBack);
  }

  /** @returns true if the service is back to normal. */
  *awaitRecovery(round: Round, { isLast }: { readonly isLast: boolean }): Course<boolean> {
    const { work, lease, scenario } = this.#options;
    const endedAt = yield* this.awaitFaults(round);
    if (isLast) this.#options.audit.endAt(Math.max(this.#now, endedAt + AUDIT_TAIL));
    const healedAt = endedAt + (round.watch ?? 0);
    if (round.watch !== undefined) yield* this.waitUntil(healedAt, () => this.#run.listViolated().length > 0);
    const recovery = new Recovery(this.#usualWork ?? work);
    recovery.after = healedAt;
    const isServing = (): boolean =>
      this.#run.readView(outageMeter).readServing(this.#now, round.begunAt)?.writeOutages.at(-1)?.isOpen !== true;
    if (this.#options.probes.hasWatchers && isLast) {
      yield* this.waitUntil(healedAt + TIMES.patience, () => this.#now >= healedAt + PROBE_TAIL && isServing());
      this.#options.probes.endAt(this.#now);
    }
    const isNormal = (): boolean =>
      recovery.update(this.#run.readView(successLog), this.#now) &&
      this.#now >= healedAt + PROOF_MIN &&
      this.#run.readView(outageMeter).listFailing().length === 0;
    // TCP and most clients double their pauses, so they may wait for as long again as the fault lasted.
    const patience = round.incident.length + lease + TIMES.patience + PROOF_MIN + GAPS * findGapMax(work);
    // The rules follow such a loop in a long run, at a fraction of the cost.
    const isSpinning = (): boolean =>
      this.#now >= healedAt + TIMES.patience + PROOF_MIN && this.#run.readView(spinningView).list(this.#now).length > 0;
    yield* this.waitUntil(healedAt + patience, () => isNormal() || isSpinning());
    const limit = healedAt + patience + TIMES.outage + findLongestLimit(scenario);
    yield* this.waitUntil(limit, () => !this.#run.isRuleWaiting(healedAt) || isSpinning());
    const isBack = isNormal();
    round.cost = this.#measure(round, isBack ? undefined : this.#now - healedAt);
    if (!isBack) round.cost = { ...round.cost, abnormal: this.#describeAbnormal(recovery) };
    return isBack;
  }

  #describeAbnormal({ open, states }: Recovery): string[] {
    const ofWork = open.map(({ id, label, gapMax }) =>
      states[id]?.type === "multiplied"
        ? `${label} came much more often than every ${formatRoughly(gapMax)}, as it does without faults`
        : `${label} had not come back`,
    );
    const hasFailing = this.#run.readView(outageMeter).listFailing().length > 0;
    return [...new Set(ofWork), ...(hasFailing ? ["requests were still failing"] : [])];
  }

  #measure(round: Round, abnormalFor: Micros | undefined): IncidentCost {
    const { incident, begunAt } = round;
    const meter = this.#run.readView(outageMeter);
    const metrics = { ...meter.read(this.#now, incident.position === "first" ? 0 : begunAt)() };
    if (metrics["unserved"] !== undefined && meter.listFailing().length > 0)
      metrics["unserved"] = { ...metrics["unserved"], isOpen: true };
    const { loads, counts } = this.#run.readView(requestLog);
    const before = this.#countsBefore;
    const normalAfter = metrics["recovery"]?.value;
    return {
      ...(loads.length > 0 && { requests: counts.attempts - before.attempts, failed: counts.failed - before.failed }),
      ...(abnormalFor === undefined ? normalAfter !== undefined && { normalAfter } : { abnormalFor }),
      metrics: { ...metrics, ...this.#options.hidden?.measure(round, this.#options.follower) },
      ...(this.#options.sweep && { breaks: this.#options.sweep.read() }),
    };
  }

  /** @returns the end of the round's faults, or the first effect of one that has no end. */
  *awaitFaults({ faultIds, incident, begunAt }: Round): Course<Micros> {
    const { scenario } = this.#options;
    const isLasting = (id: string): boolean => {
      const fault = [...scenario.faults, ...this.#options.listAdded()].find((listed) => listed.id === id);
      return (
        (fault?.for ?? fault?.until) === undefined &&
        scenario.catalog.faultKinds.find(fault?.kind ?? "")?.endsItself !== true
      );
    };
    const listEnds = (): Micros[] => {
      const own = this.#run.readView(faultLog).started.filter(({ id }) => faultIds.includes(id));
      const ends = own.map(({ id, touchedAt, to }) =>
        incident.position === "last" || (to === Infinity && isLasting(id)) ? touchedAt : to,
      );
      return ends.filter(Number.isFinite);
    };
    const wait = AIM_MAX * Math.max(1, incident.nodes.length);
    const limit = Math.max(this.#now, begunAt + incident.length, faultsEnd(scenario)) + wait;
    // A storm's fault whose step has not come by its end never begins.
    const lastEnd = Math.max(
      0,
      ...scenario.faults.map((fault) => (findClock(fault) === "start" && fixedEnd(fault)) || 0),
    );
    const { faults } = this.#run;
    // A run that is cut short drops the rest of its storm, which has then not been played.
    const isPlayed = (): boolean => this.#now >= lastEnd && faults.arePlayed() && !faults.areStopped();
    const isOver = (): boolean => (incident.isStorm ? isPlayed() : listEnds().length === faultIds.length);
    yield* this.waitUntil(this.series?.until ?? 0, () => this.series?.left === 0);
    yield* this.waitUntil(limit, isOver);
    if (incident.reconnectResets !== undefined) yield* this.waitUntil(this.#now + incident.length);
    return Math.max(begunAt, ...listEnds());
  }

  /** @returns true if `isEnough` ended the wait. */
  *waitUntil(time: Micros, isEnough = (): boolean => false): Course<boolean> {
    while (!isEnough()) {
      if (this.#now >= time) return false;
      yield;
    }
    return true;
  }
}
