// The times of a storm. They all follow from two numbers: the quickest and the slowest reaction of the system.
import type { RngStream } from "../../sim/kernel/rng.ts";
import type { Scale } from "../../survey/survey.ts";
import type { Micros } from "../../trace/record.ts";
import { MS, SECOND } from "../../text/units.ts";

/** For Faultline's own programs, whose elections and leases take between these times. */
export const BUILT_IN_SCALE: Scale = { quickest: 500 * MS, slowest: 4 * SECOND };

/** A storm has room for about this many reactions, within these bounds. Only a very slow system gets more, for its `least` reactions. */
const LENGTH = { paces: 30, least: 4, min: 12 * SECOND, max: 120 * SECOND };

/** The length of a storm whose scenario leaves it open. */
export function findStormLength(pace: Micros): Micros {
  const usual = Math.min(LENGTH.max, Math.max(LENGTH.min, LENGTH.paces * pace));
  return Math.ceil(Math.max(usual, LENGTH.least * pace) / SECOND) * SECOND;
}

/**
 * Draws the *pace* of a storm, which is the reaction that its faults race against. A slow pace leaves room for few faults, so it is
 * drawn that much less often.
 */
export function drawPace(random: RngStream, { quickest, slowest }: Scale): Micros {
  for (;;) {
    const pace = drawSpread(random, quickest, slowest);
    if (random.integer(1, pace / MS) * MS <= Math.max(MS, quickest)) return pace;
  }
}

/** Whole milliseconds between two times, with the same chance for each doubling. It needs no logarithm, whose last bits vary. */
export function drawSpread(random: RngStream, least: Micros, most: Micros): Micros {
  const first = Math.max(1, Math.round(least / MS));
  const last = Math.max(first, Math.round(most / MS));
  const starts = [first];
  for (let start = 2 * first; start < last; start *= 2) starts.push(start);
  const start = starts[random.integer(0, starts.length - 1)] as number;
  return random.integer(start, Math.min(last, 2 * start)) * MS;
}
