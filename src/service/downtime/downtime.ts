// Start here. Work is *down* from the moment at which it fails, hangs or is held up by a fault, until it succeeds again or other nodes
// make up for it. *Downtime* adds up those times for each kind of work.
//
// An example. A worker sends a row to each of two shards, five times a second. At 5 s shard2 refuses a row, and the worker leaves that
// shard out for 30 s:
//
// 1. `service-work.ts` hands each call to `work-log.ts`. The *route* from the worker to shard2 has a failure in its `backlog.ts`.
// 2. At the next success of that route, the log keeps the gap before it as an *interruption*. It keeps nothing of the good calls.
// 3. After the run, this file compares the interruption with the `rhythm.ts` of the baseline, of which `steady.ts` leaves out a
//    backlog at the start.
// 4. `takeover.ts` finds that shard1 got no more rows than before, so the outage lasted 30 s. If shard1 had got ten rows a second
//    meanwhile, the outage would have ended with the first of them.
//
// `step-log.ts` does the same for the steps of a workload, which have one route each.
import type { Micros } from "../../trace/record.ts";
import type { Span } from "../regular/tally.ts";
import { findPauseMax } from "../times.ts";
import { findOnset, forgiveDelay } from "./backlog.ts";
import type { LoadHistory, StepHistory } from "./step-log.ts";
import { findTakeover } from "./takeover.ts";
import type { Gap, KindHistory, RouteHistory, WorkRhythm } from "./work-log.ts";

export interface Outage extends Span {
  /** True if `to` is only the end of what was seen. */
  readonly isOpen: boolean;
  /** The server that the work did not reach, if the work has several. */
  readonly server?: string | undefined;
}

/** What a kind of regular work does without faults. */
export interface UsualWork {
  readonly rhythm: WorkRhythm;
  /** The time of its first success. */
  readonly firstAt: Micros;
  /** The times in which clients rest. Work that pauses along with them is not due meanwhile. */
  readonly rests: readonly Span[];
}

/** What a step does without faults. */
export interface UsualStep {
  /** The longest wait for any answer. */
  readonly latency: Micros;
  readonly errors: readonly string[];
  readonly isRefused: boolean;
}

/** An outage that may only be a pause, since no attempt in it failed or hung. */
export interface WorkOutage extends Outage {
  readonly isSilent: boolean;
}

/** The outages of one kind of regular work. They may overlap. */
export function listWorkOutages({ routes, silences }: KindHistory, usual: UsualWork): WorkOutage[] {
  const hasSeveralServers = new Set([...routes.values()].map(({ server }) => server)).size > 1;
  const ofRoutes = [...routes].flatMap(([name, route]) =>
    listRouteOutages(name, route, usual).map((outage) =>
      hasSeveralServers ? { ...outage, server: route.server } : outage,
    ),
  );
  return [...ofRoutes, ...silences.map((silence) => measureSilence(silence, usual))];
}

/** A fault can break the very first call before it is sent. No attempt has then failed, but the late start is no chance either. */
export function listLateStarts({ routes, silences }: KindHistory, { rhythm, firstAt }: UsualWork): WorkOutage[] {
  const first = silences.find(({ after }) => after === -Infinity);
  if (first === undefined) return [];
  const heldSince = Math.min(...[...routes.values()].map(({ startHeldSince }) => startHeldSince));
  // Random work may begin a mean gap later than it did in the baseline.
  const from = forgiveDelay(Math.max(heldSince, firstAt + rhythm.gap - rhythm.meanGap), first.to);
  return from < first.to ? [{ from, to: first.to, isOpen: first.isOpen, isSilent: true }] : [];
}

function listRouteOutages(name: string, { calm, interruptions }: RouteHistory, usual: UsualWork): WorkOutage[] {
  const { rhythm, firstAt } = usual;
  // Another replica may lead in the baseline.
  const ofBaseline = rhythm.routes[name];
  const own = [ofBaseline, calm].find((known) => known !== undefined && known.successes >= 2) ?? rhythm;
  const { steady } = rhythm;
  const successes = steady.routes[name] ?? 0;
  const limits = { meanGap: own.meanGap, latency: Math.max(rhythm.latency, calm.latency), errors: rhythm.errors };
  return interruptions.flatMap((interruption) => {
    const { after, heldSince, to: end } = interruption;
    const share = successes >= 2 ? successes / steady.successes : interruption.share;
    const failedAt = findOnset(interruption, interruption, limits);
    // Other trouble counts only since the work was due.
    const heldAt = forgiveDelay(Math.max(heldSince, skipRests(interruption, usual) + own.gap), end);
    const from = Math.max(Math.min(failedAt, heldAt), after === -Infinity ? firstAt : 0);
    if (from >= end || share === 0) return [];
    const to = findTakeover({ ...interruption, share }, { kind: steady, route: own });
    return { from, to, isOpen: interruption.isOpen && to === end, isSilent: failedAt >= end };
  });
}

/** A pause without any sign of trouble may be chance. It counts only beyond the limit at which the rules call work overdue. */
function measureSilence(gap: Gap, usual: UsualWork): WorkOutage {
  const { rhythm, firstAt } = usual;
  const { to, isOpen } = gap;
  const dueAt = Math.max(skipRests(gap, usual) + rhythm.gap, firstAt);
  const from = forgiveDelay(dueAt, to, findPauseMax(rhythm.gapMax) - rhythm.gap);
  return { from, to, isOpen, isSilent: true };
}

/** The start of a gap, or the end of the rest with which it began. */
function skipRests({ after, to }: Gap, { rhythm, rests }: UsualWork): Micros {
  const pauseMax = findPauseMax(rhythm.gapMax);
  const rest = rests.findLast((span) => after >= span.from - pauseMax && after < span.to && to > span.from);
  return rest?.to ?? after;
}

/** The outages of each step of one workload, by its name. They may overlap. */
export function listStepOutages(
  { gap, steps, sendsLaterSteps = false }: LoadHistory,
  findUsual: (step: StepHistory) => UsualStep,
): Map<string, Outage[]> {
  const outages = new Map(steps.map(({ step }): [string, Outage[]] => [step, []]));
  for (const history of steps) {
    const usual = findUsual(history);
    const own = outages.getOrInsertComputed(history.step, () => []);
    if (!usual.isRefused) for (const span of history.refusals) own.push({ isOpen: false, ...span });
    for (const interruption of history.interruptions) {
      const { to, isOpen, others } = interruption;
      const from = findOnset(interruption, interruption, { ...usual, meanGap: gap });
      if (from >= to) continue;
      own.push({ from, to, isOpen });
      for (const [other, answeredAt] of others)
        if (!sendsLaterSteps || answeredAt <= from)
          outages.get(other)?.push({ from: forgiveDelay(Math.max(from, answeredAt + gap), to), to, isOpen });
    }
  }
  return outages;
}

/** The parts of some outages in which the work was due, in order and without overlap. @param rests  Times in which it was not due. */
export function joinOutages(outages: readonly Outage[], rests: readonly Span[]): Outage[] {
  let pieces = outages.filter(({ from, to }) => to > from);
  for (const rest of rests) pieces = pieces.flatMap((outage) => cutOut(outage, rest));
  const joined: Outage[] = [];
  for (const next of pieces.toSorted((a, b) => a.from - b.from)) {
    const last = joined.at(-1);
    if (last === undefined || next.from > last.to) joined.push(next);
    else {
      const server = last.server === next.server ? last.server : undefined;
      const to = Math.max(last.to, next.to);
      joined[joined.length - 1] = { from: last.from, to, isOpen: last.isOpen || next.isOpen, server };
    }
  }
  return joined;
}

function cutOut(outage: Outage, rest: Span): Outage[] {
  const before = { ...outage, to: Math.min(outage.to, rest.from), isOpen: outage.isOpen && outage.to <= rest.to };
  const after = { ...outage, from: Math.max(outage.from, rest.to) };
  return [before, after].filter(({ from, to }) => to > from);
}
