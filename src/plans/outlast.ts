import type { Micros } from "../trace/record.ts";
import { MS, roundUp, SECOND } from "../text/units.ts";

/** The length of a fault during which this timer certainly fires. */
export function outlast(timer: Micros): Micros {
  return roundUpReadably(timer * 1.2 + 200 * MS);
}

/** Rounds up to a time that a person would write. */
export function roundUpReadably(time: number): Micros {
  return roundUp(time, time < 3 * SECOND ? 100 * MS : SECOND);
}
