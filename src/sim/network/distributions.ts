import { FaultlineError } from "../../ports/errors.ts";
import type { Micros } from "../../trace/record.ts";
import { exactExp, exactLn, normalQuantile } from "./exact-math.ts";

/**
 * Distribution of a duration; all values integer µs.
 *
 * `logNormal` has this median and 99th percentile, and is cut at its 1/32,768 quantiles. `heavyTail` is uniform from
 * `min` to `median`. Above it, half of the probability doubles the value (p75 = 2 · median, p99 = 50 · median) up to
 * `max`.
 */
export type LatencySpec =
  | { readonly constant: Micros }
  | { readonly uniform: { readonly min: Micros; readonly max: Micros } }
  | { readonly logNormal: { readonly median: Micros; readonly p99: Micros } }
  | { readonly heavyTail: { readonly min: Micros; readonly median: Micros; readonly max: Micros } };

/** Maps a uniform integer, 0…2^32−1, to a latency in integer µs ≥ 0; monotonic. */
export type LatencySampler = (draw: number) => Micros;

const TWO_31 = 2147483648;
const TWO_32 = 4294967296;
/** Longest latency, one hour: keeps every product below in the safe integers. */
const LATENCY_MAX = 3_600_000_000;
/** A table of quantiles has 2^12 cells; the other 20 bits of a draw interpolate inside one. */
const CELL_BITS = 20;
const CELL_SIZE = 1 << CELL_BITS;
const CELLS = 4096;
const CUT = 1 / 32_768;

/**
 * Compiles a spec into a sampler. Non-linear functions become tables, so each draw is integer arithmetic.
 *
 * @throws {FaultlineError} `LATENCY_RANGE` if a value is not an integer 0…3,600,000,000, or if the values are out of
 * order.
 */
export function compileLatency(spec: LatencySpec): LatencySampler {
  if ("constant" in spec) return constant(checked(spec, [spec.constant])[0] as number);
  if ("uniform" in spec) {
    const [min, max] = checked(spec, [spec.uniform.min, spec.uniform.max]) as [number, number];
    const count = max - min + 1;
    // V8 uses faster integer arithmetic for 32-bit values.
    return count < TWO_31
      ? (draw) => min + (((draw / TWO_32) * count) | 0)
      : (draw) => min + Math.floor((draw / TWO_32) * count);
  }
  if ("heavyTail" in spec) {
    const [min, median, max] = checked(spec, [spec.heavyTail.min, spec.heavyTail.median, spec.heavyTail.max]) as [
      number,
      number,
      number,
    ];
    return heavyTail(min, median, max);
  }
  const [median, p99] = checked(spec, [spec.logNormal.median, spec.logNormal.p99]) as [number, number];
  return samplers.getOrInsertComputed(`${median}/${p99}`, () => logNormal(median, p99));
}

function checked(spec: LatencySpec, ascending: readonly number[]): readonly number[] {
  const inRange = ascending.every(
    (value, i) => Number.isInteger(value) && value >= (ascending[i - 1] ?? 0) && value <= LATENCY_MAX,
  );
  if (!inRange)
    throw new FaultlineError(
      "LATENCY_RANGE",
      `Invalid latency ${JSON.stringify(spec)}; expected integer µs from 0 to one hour, in ascending order.`,
      { spec },
    );
  return ascending;
}

function constant(value: Micros): LatencySampler {
  return () => value;
}

function heavyTail(min: Micros, median: Micros, max: Micros): LatencySampler {
  return (draw) => {
    if (draw < TWO_31) return min + Math.floor((draw / TWO_31) * (median - min));
    const value = Math.floor((median * TWO_31) / (TWO_32 - draw));
    return value < max ? value : max;
  };
}

const samplers = new Map<string, LatencySampler>();
/** Marks a value of a table that no draw has needed yet. A short run needs few, and all of them take milliseconds. */
const UNKNOWN = -1;

function logNormal(median: Micros, p99: Micros): LatencySampler {
  if (median === 0) return constant(0);
  const spread = exactLn(p99 / median) / normalQuantile(0.99);
  const table = new Float64Array(CELLS + 1).fill(UNKNOWN);
  // The quantile function is symmetric in z, so each quantile gives a value in both halves of the table.
  const fill = (index: number): void => {
    const distance = index < CELLS / 2 ? CELLS / 2 - index : index - CELLS / 2;
    const factor = exactExp(spread * normalQuantile(Math.min(0.5 + distance / CELLS, 1 - CUT)));
    table[CELLS / 2 + distance] = Math.min(Math.floor(median * factor + 0.5), LATENCY_MAX);
    table[CELLS / 2 - distance] = Math.floor(median / factor + 0.5);
  };
  return (draw) => {
    const cell = draw >>> CELL_BITS;
    if (table[cell] === UNKNOWN) fill(cell);
    if (table[cell + 1] === UNKNOWN) fill(cell + 1);
    const low = table[cell] as number;
    return low + Math.floor((((table[cell + 1] as number) - low) * (draw & (CELL_SIZE - 1))) / CELL_SIZE);
  };
}
