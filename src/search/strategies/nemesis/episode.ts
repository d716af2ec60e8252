// Makes the choices of a tactic that precede its run.
import type { RngStream } from "../../../sim/kernel/rng.ts";
import type { Micros } from "../../../trace/record.ts";
import { CHANCES_PPM } from "../shares.ts";
import { pick } from "../../../plans/pick.ts";
import type { MoveFault } from "./faults.ts";
import type { Length, Tactic, Trigger, Victim } from "./tactic.ts";

export interface Move {
  readonly trigger: Trigger;
  readonly victim: Victim;
  readonly fault: MoveFault;
  readonly length: Micros;
}

/** One use of a tactic, with all its choices made. */
export interface Episode {
  readonly tactic: string;
  readonly moves: readonly Move[];
  /** The time that its moves are expected to take. */
  readonly span: Micros;
  /** Present if all disks are slow for that time, which widens every gap between a write and its sync. */
  readonly syncDelay?: Micros;
  /** Present if all links between members are bad for that time. */
  readonly noise?: MoveFault;
  /** True if a minority then stays away, while the others must serve the clients. */
  readonly keepsMinorityAway: boolean;
  /** True if the load of its run is made long enough for it. The other episodes are played only if they fit. */
  readonly isPlanned?: boolean;
  readonly mayStopVictims: boolean;
  readonly awaitsVictims: boolean;
  /** For a tactic that has runs of its own: counts its episodes over all those runs. */
  readonly ordinal?: number;
}

/** The times of one cluster, by which lengths are drawn. */
export interface Timeouts {
  /** The time in which it replaces a leader, or a usual time if it has none. */
  readonly failover: Micros;
  /** Its longest timer that a fault may outlast. */
  readonly longestTimer: Micros;
  /** The usual time between two replacements of a file, as by a snapshot; 0 if the survey saw none. */
  readonly compaction: Micros;
  /** The time in which its clients give up a call, connect elsewhere, and try again. */
  readonly clientDelay: Micros;
}

export interface DrawOptions {
  readonly random: RngStream;
  readonly timeouts: Timeouts;
  readonly isUsable: (fault: MoveFault) => boolean;
  /** False if an episode must not have slow disks or bad links beside its moves. */
  readonly mayMix: boolean;
}

const MS: Micros = 1_000;

export function canPlay({ moves }: Tactic, isUsable: DrawOptions["isUsable"]): boolean {
  return moves.every(({ fault }) => [fault].flat().some(isUsable));
}

/** True if a move can only hit a follower, which a single server lacks unless an operator adds one. */
export function needsFollower({ moves, isOperation = false }: Tactic): boolean {
  const isFollower = (victim: string): boolean => victim === "follower" || victim === "followers";
  return !isOperation && moves.some(({ victim }) => [victim].flat().every(isFollower));
}

export function drawEpisode(tactic: Tactic, options: DrawOptions): Episode {
  const { name, moves: choices, mayStopVictims = false, awaitsVictims = false } = tactic;
  const { random, timeouts, isUsable, mayMix } = options;
  const moves: Move[] = [];
  for (const { trigger = "during", victim, fault, length } of choices) {
    moves.push({
      trigger: pick(random, [trigger].flat()),
      victim: pick(random, [victim].flat()),
      fault: pick(random, [fault].flat().filter(isUsable)),
      length: length === "as-before" ? (moves.at(-1)?.length ?? 0) : drawLength(pick(random, [length].flat()), options),
    });
  }
  const hasSlowDisks = random.chance(CHANCES_PPM.slowDisks) && isUsable("stuck-disk");
  const syncDelay = pick(random, [10, 20, 50, 100]) * MS;
  // TCP hides the loss of a message, so a connection only gets delays.
  const noise = pick<MoveFault>(
    random,
    isUsable("duplicates") ? ["loss", "loss", "jitter", "duplicates", "duplicates"] : ["jitter"],
  );
  const hasNoise = random.chance(isUsable("duplicates") ? CHANCES_PPM.datagramNoise : CHANCES_PPM.noise);
  return {
    tactic: name,
    mayStopVictims,
    awaitsVictims,
    moves,
    span: estimateSpan(moves, timeouts),
    ...(mayMix && hasSlowDisks && { syncDelay }),
    ...(mayMix && hasNoise && isUsable(noise) && { noise }),
    keepsMinorityAway: random.chance(CHANCES_PPM.minorityStaysAway),
  };
}

function drawLength(length: Length, options: DrawOptions): Micros {
  const { random, timeouts } = options;
  const { failover, longestTimer, clientDelay, compaction } = timeouts;
  const between = (least: number, most: number): Micros =>
    random.integer(Math.ceil(least / (10 * MS)), Math.ceil(most / (10 * MS))) * 10 * MS;
  switch (length) {
    case "instant":
      return between(10 * MS, Math.min(100 * MS, failover / 4));
    case "shorter":
      return between(0.2 * failover, 0.8 * failover);
    case "equal":
      return between(0.9 * failover, 1.4 * failover);
    case "first-writes":
      return between(failover + 0.35 * clientDelay, failover + 0.6 * clientDelay);
    // Clients need time to find the new leader, and then to contradict the old one.
    case "longer":
      return between(1.3 * failover + clientDelay / 4, 1.5 * failover + clientDelay);
    // A program may keep a time limit in a comparison, where no timer shows it.
    case "longest":
      return between(
        2 * failover + clientDelay,
        Math.max(3 * failover + clientDelay, 1.3 * longestTimer, 4 * clientDelay),
      );
    // Many stores keep the log back to the snapshot before the last.
    case "compaction":
      return Math.max(between(2 * compaction, 3 * compaction), drawLength("longer", options));
  }
}

function estimateSpan(moves: readonly Move[], { failover }: Timeouts): Micros {
  let start = 0;
  let end = 0;
  let lastLength = 0;
  for (const { trigger, length } of moves) {
    if (trigger === "healing" || trigger.endsWith("recovery") || trigger === "served") start += lastLength;
    else if (trigger !== "now") start += Math.min(lastLength, failover);
    end = Math.max(end, start + length);
    lastLength = length;
  }
  return end;
}
