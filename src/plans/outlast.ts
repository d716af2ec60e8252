import type { Micros } from "../trace/record.ts";

const MS: Micros = 1_000;
const SECOND: Micros = 1_000_000;

/** The length of a fault during which this timer certainly fires. */
export function outlast(timer: Micros): Micros {
  return roundUp(timer * 1.2 + 200 * MS);
}

/** Rounds up to a time that a person would write. */
export function roundUp(time: number): Micros {
  const unit = time < 3 * SECOND ? 100 * MS : SECOND;
  return Math.ceil(time / unit) * unit;
}
