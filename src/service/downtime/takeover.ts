// Finds the moment from which other routes make up for one that is down.
//
// An example. Four servers each get a quarter of 20 calls a second, and one of them dies. If it was a shard, 15 calls a second
// remain. If it was a replica, the others soon get all 20. The takeover is the likeliest moment at which the rate went from 15 to 20.
import type { Micros } from "../../trace/record.ts";
import { findPauseMax } from "../times.ts";
import type { Rhythm } from "./rhythm.ts";

type Pace = Pick<Rhythm, "meanGap" | "gap">;

/** A success of another route, and the number of such successes before it. Plain data. */
export type Candidate = readonly [time: Micros, count: number];

/**
 * The successes of other routes while one is silent. The likelihood is linear in time and count, so only the corners of their convex
 * hull can be the likeliest. Those are few: their number grows with the logarithm of the successes.
 */
export class Candidates {
  #corners: Candidate[] = [];
  #count = 0;

  add(time: Micros): void {
    const corners = this.#corners;
    const next: Candidate = [time, this.#count++];
    while (corners.length >= 2 && !isCorner(corners.at(-2) as Candidate, corners.at(-1) as Candidate, next))
      corners.pop();
    corners.push(next);
  }

  /** The last candidate is the end of the silence, and stands for "no takeover". */
  read(end: Micros): Candidate[] {
    return [...this.#corners, [end, this.#count]];
  }

  clear(): void {
    if (this.#count === 0) return;
    this.#corners = [];
    this.#count = 0;
  }
}

function isCorner([timeA, countA]: Candidate, [timeB, countB]: Candidate, [timeC, countC]: Candidate): boolean {
  return (timeB - timeA) * (countC - countA) > (timeC - timeA) * (countB - countA);
}

/** How often a caller turned to another server with the same work, right after an attempt had ended. Plain data. */
export interface Turns {
  readonly attempts: number;
  readonly followed: number;
}

/** Plain data. */
export interface Evidence {
  /** From {@link Candidates.read}. */
  readonly candidates: readonly Candidate[];
  /** The part of the work that the silent route had, from 0 to 1. */
  readonly share: number;
  readonly afterFailures: Turns;
  readonly afterSuccesses: Turns;
}

/** A caller that can do the work elsewhere still gives up this share of its failed attempts. */
const GIVE_UP_SHARE = 0.02;

/** @returns the end of the silence if nobody has taken over. */
export function findTakeover(
  evidence: Evidence,
  { kind: usual, route }: { readonly kind: Pace; readonly route: Pace },
): Micros {
  const { candidates, share } = evidence;
  const [[start]] = candidates as [Candidate];
  if (share >= 1 || usual.meanGap === 0) return start;
  const logLikelihood = ([time, count]: Candidate): number =>
    (share * (time - start)) / usual.meanGap + count * Math.log(1 - share);
  const none = candidates.at(-1) as Candidate;
  // Once all routes are silent, as after the end of the load, their rate says nothing about a takeover.
  const [lastAt] = candidates.at(-2) ?? none;
  const seen: Candidate = [Math.min(none[0], lastAt + findPauseMax(usual.gap)), none[1]];
  // The more irregular the work or its choice of a server is, the less a count says.
  const prior = weighRetries(evidence) * Math.max(measureDispersion(usual), measureDispersion(route));
  // A caller that has retried elsewhere has made up for its first failure already.
  const score = (candidate: Candidate): number => {
    if (candidate === none) return logLikelihood(seen);
    return logLikelihood(candidate) + (prior < 0 || candidate[0] === start ? prior : 0);
  };
  return candidates.reduce((best, next) => (score(next) > score(best) ? next : best))[0];
}

/** The log-odds that the caller retries its failures elsewhere. One that goes through all servers anyway does so after a success too. */
function weighRetries({ afterFailures, afterSuccesses }: Evidence): number {
  const usualShare = (afterSuccesses.followed + 1 / 2) / (afterSuccesses.attempts + 1);
  const givenUp = afterFailures.attempts - afterFailures.followed;
  return (
    afterFailures.followed * Math.log((1 - GIVE_UP_SHARE) / usualShare) +
    givenUp * Math.log(GIVE_UP_SHARE / (1 - usualShare))
  );
}

/** 0 for a timer, and 1 for random arrivals. */
function measureDispersion({ gap, meanGap }: Pace): number {
  return meanGap === 0 ? 0 : Math.max(0, gap / meanGap - 1);
}
