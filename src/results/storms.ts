// How much the storms of a table or a sweep have tested.
import { plural } from "../text/words.ts";

export interface StormFacts {
  /** The number of faults that had an effect. */
  readonly faults: number;
  /** Of the time in which clients waited for anything. Absent without clients. */
  readonly servedPercent?: number;
}

export interface StormTotals {
  readonly storms: number;
  readonly faults: number;
  /** The least and the most of any storm. Absent without clients. */
  readonly servedPercents?: readonly [number, number];
}

export function countStorm({ faults, servedPercent }: StormFacts): StormTotals {
  return { storms: 1, faults, ...(servedPercent !== undefined && { servedPercents: [servedPercent, servedPercent] }) };
}

export function sumStorms(all: readonly StormTotals[]): StormTotals {
  const shares = all.flatMap(({ servedPercents = [] }) => servedPercents);
  return {
    storms: all.reduce((sum, { storms }) => sum + storms, 0),
    faults: all.reduce((sum, { faults }) => sum + faults, 0),
    ...(shares.length > 0 && { servedPercents: [Math.min(...shares), Math.max(...shares)] }),
  };
}

/** A storm in which nothing works tests little, so the sentence says how much room they have left. */
export function describeStorms({ storms, faults, servedPercents }: StormTotals): string {
  const range = [...new Set(servedPercents)].join(" to ");
  const served = range === "" ? "" : `, and clients were served for ${range}% of a storm's time`;
  return `${plural(storms, "storm")} had ${plural(faults, "fault")}${served}.`;
}
