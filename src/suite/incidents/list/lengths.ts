// The lengths of incidents, from the timers and locks that a survey has seen.
import type { IncidentLength } from "../../../lab/pack/incident-kind.ts";
import { findFailover } from "../../../model/failover.ts";
import type { Site, Survey } from "../../../survey/survey.ts";
import type { Micros } from "../../../trace/record.ts";
import { outlast, roundUpReadably } from "../../../plans/outlast.ts";
import type { SearchedScenario } from "../../../plans/variations.ts";
import { shortSeconds } from "../../../text/words.ts";
import { SECOND } from "../../../text/units.ts";

const LIMITS = {
  restart: 5 * SECOND,
  silence: 10 * SECOND,
  /** A run without faults shows no retries. Most clients that ever give up do so within this time. */
  outageMin: 30 * SECOND,
  /** For a program that shows no long timer. */
  timerMin: 10 * SECOND,
  /** A longer timer is more likely the period of a job than a lease or a timeout. */
  timerMax: 60 * SECOND,
  lockMax: 300 * SECOND,
  intervalMax: 300 * SECOND,
  breakerMax: 120 * SECOND,
  /** For a cluster whose failover is quick, or was not seen. */
  failoverMin: 4 * SECOND,
} as const;
/** Breakers open after five failures or so, and some need ten calls before they judge at all. */
const BREAKER_CALLS = 10;
/** An election may split its vote twice. */
const FAILOVERS = 3;
/** Keeps the end of a fault off the round times at which timers fire. */
const OFF_BEAT_US: Micros = 300_000;
/** The longest timing of a row with varying lengths, as a multiple of its shortest. */
const STRETCH = 1.5;

export type Lengths = Readonly<Record<IncidentLength, Micros>>;

/**
 * Retries come every 0.5, 1, 2.5 or 5 s, so an outage of 30 s would end just as one is due, whatever the period. One of 30.3 s ends
 * just after it, and the recovery then shows the period.
 */
export function offBeat(length: Micros): Micros {
  return length + OFF_BEAT_US;
}

/**
 * The longest length of a row whose length varies. A worker that retries every 16 s is back 1.7 s after an outage of 30.3 s, and one that
 * retries every 14 s only after 11.7 s. Over 30.3 to 45.3 s, each shows its whole wait. The shortest length has to outlast timers and
 * locks, so the range lies above it.
 */
export function stretch(length: Micros): Micros {
  return offBeat(roundUpReadably(STRETCH * (length - OFF_BEAT_US)));
}

/** The longest time for which one node may keep others waiting: the lifetime of a lock, or else the longest timer. */
export function findLease({ survey }: SearchedScenario): Micros {
  const lock = Math.min(LIMITS.lockMax, 1_000 * Math.max(0, ...survey.nodes.map(({ lockMs = 0 }) => lockMs)));
  return lock || findLongestTimer(survey);
}

/** `lock is 30 s`. The lengths of most incidents follow from it. */
export function describeLease(searched: SearchedScenario): string {
  const hasLock = searched.survey.nodes.some(({ lockMs = 0 }) => lockMs > 0);
  const interval = findRarestInterval(searched);
  const lease = findLease(searched);
  return `${hasLock && lease >= interval ? "lock" : "timer"} is ${shortSeconds(Math.max(lease, interval))}`;
}

/** @param sites  The calls of the subject. */
export function findLengths(searched: SearchedScenario, nodes: readonly string[], sites: readonly Site[]): Lengths {
  const { survey } = searched;
  // Long-lived clients give up on their server by a timer of their own, however short its locks are.
  const hasSessions = nodes.some((node) => survey.sessions?.servers.includes(node));
  const lease = outlast(Math.max(findLease(searched), hasSessions ? findLongestTimer(survey) : 0));
  const outage = Math.max(LIMITS.outageMin, lease, outlast(findRarestInterval(searched)));
  const calls = sites.reduce((sum, { count }) => sum + count, 0);
  const gap = (survey.window[1] - survey.window[0]) / Math.max(1, calls);
  const breaker = Math.min(LIMITS.breakerMax, Math.ceil((BREAKER_CALLS * gap) / SECOND) * SECOND);
  return {
    none: 0,
    restart: offBeat(LIMITS.restart),
    silence: offBeat(LIMITS.silence),
    timeout: offBeat(outlast(findLongestTimer(survey))),
    lease: offBeat(lease),
    outage: offBeat(outage),
    breaker: offBeat(Math.max(outage, breaker)),
  };
}

/** A time in which the lease expires, another replica takes over, and both replicas have two turns at their work. */
export function outlastTakeover(searched: SearchedScenario): Micros {
  const [from, to] = searched.survey.window;
  // Regular work repeats within the baseline, so the baseline's length bounds two turns of it, whatever its timers are.
  const twoTurns = Math.min(2 * findLongestTimer(searched.survey), to - from);
  return offBeat(roundUpReadably(outlast(findLease(searched)) + Math.max(LIMITS.timerMin, twoTurns)));
}

/** A pause that outlasts the locks of these nodes. Without a known lock, it outlasts all timers but the longest, which may be a timeout. */
export function findBriefPause({ survey }: SearchedScenario, nodes: readonly string[]): Micros {
  const lock = 1_000 * Math.max(0, ...survey.nodes.map(({ id, lockMs = 0 }) => (nodes.includes(id) ? lockMs : 0)));
  const longest = findLongestTimer(survey);
  return offBeat(outlast(lock || (survey.durations.findLast((duration) => duration < longest) ?? longest)));
}

/**
 * A time in which the other members certainly react. If no failover was measured, their reactions to a cut stand in for one. A session
 * may also end in silence, at any of their timeouts.
 */
export function outlastFailover({ template, survey }: SearchedScenario): Micros {
  const { cluster, nodes, scale } = survey;
  const { source, value = 0 } = findFailover(template.scenario, cluster);
  const timeouts = nodes.flatMap(({ id, timeouts = [] }) => (cluster?.peers.includes(id) === true ? timeouts : []));
  const guesses = [
    FAILOVERS * (cluster?.takeover ?? 0),
    Math.min(LIMITS.timerMax, FAILOVERS * (scale?.quickest ?? 0)),
    cluster?.hasLeader === true ? Math.min(LIMITS.timerMax, scale?.slowest ?? 0) : 0,
    ...timeouts.filter((timeout) => timeout <= LIMITS.timerMax),
  ];
  const waits = cluster?.failover === undefined ? guesses : [FAILOVERS * cluster.failover];
  return offBeat(outlast(Math.max(LIMITS.failoverMin, source === "declared" ? value : 0, ...waits)));
}

function findLongestTimer({ durations }: Survey): Micros {
  return Math.max(LIMITS.timerMin, ...durations.filter((duration) => duration <= LIMITS.timerMax));
}

/** Upkeep that runs every few minutes must meet an outage too. Under a workload, those minutes would cost too many requests. */
function findRarestInterval({ template, survey }: SearchedScenario): Micros {
  const intervals = template.scenario.workload.length > 0 ? [] : survey.service?.intervals;
  return intervals?.findLast((interval) => interval <= LIMITS.intervalMax) ?? 0;
}
