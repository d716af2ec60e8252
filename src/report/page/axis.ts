import { MINUTE, SECOND } from "../../text/units.ts";

/** The width of a picture of the whole run, and the room left and right of its plot; px. */
export interface RunFrame {
  readonly width: number;
  readonly gutter: number;
  readonly right: number;
}

export const OVERVIEW: RunFrame = { width: 1304, gutter: 128, right: 4 };

/** The steps beyond 100 s follow the clock. */
const LONG_STEPS = [2, 5, 10, 15, 30, 60, 120, 180, 360, 720].map((minutes) => minutes * MINUTE);
const DAY = 1_440 * MINUTE;

/** Distance between ticks: the smallest round time that leaves at most `count` of them. */
export function tickStep(span: number, count: number): number {
  const least = span / count;
  if (least <= 100 * SECOND) return roundUpToTickStep(least);
  return LONG_STEPS.find((step) => step >= least) ?? DAY * roundUpToTickStep(least / DAY);
}

/** To 1, 2 or 5 times a power of ten. */
function roundUpToTickStep(value: number): number {
  for (let base = 1; ; base *= 10) {
    for (const factor of [1, 2, 5]) if (base * factor >= value) return base * factor;
  }
}

export function ticks(from: number, to: number, count: number): number[] {
  return ticksBy(from, to, tickStep(Math.max(1, to - from), count));
}

export function ticksBy(from: number, to: number, step: number): number[] {
  const at: number[] = [];
  for (let tick = Math.ceil(from / step) * step; tick <= to; tick += step) at.push(tick);
  return at;
}

/** A tick's label: `1 h 30 min`, or seconds with as many decimals as the step needs. */
export function tickLabel(at: number, step: number): string {
  if (step % MINUTE === 0) {
    const minutes = at / MINUTE;
    if (minutes < 60) return `${minutes} min`;
    return `${Math.floor(minutes / 60)} h${minutes % 60 === 0 ? "" : ` ${minutes % 60} min`}`;
  }
  let decimals = 0;
  for (let unit = SECOND; decimals < 6 && step % unit !== 0; unit /= 10) decimals++;
  const text = (at / SECOND).toFixed(decimals);
  return at % SECOND === 0 ? `${at / SECOND} s` : `${text} s`;
}

/** A period in which nothing happens. */
export interface Lull {
  readonly from: number;
  readonly to: number;
}

/** The part of the whole run's width that a lull takes. */
const LULL_PART = 0.1;

/** The horizontal scale of the whole run. It is linear, except that a lull is shortened. */
export class RunScale {
  /** The time that the whole width would hold without the lull. */
  readonly length: number;
  readonly #left: number;
  readonly #plot: number;
  readonly #lull: Lull;
  readonly #factor: number;

  constructor({ endTime, lull }: { readonly endTime: number; readonly lull?: Lull | undefined }, frame = OVERVIEW) {
    this.#left = frame.gutter;
    this.#plot = frame.width - frame.right - frame.gutter;
    this.#lull = lull ?? { from: 0, to: 0 };
    const idle = this.#lull.to - this.#lull.from;
    this.length = lull === undefined ? Math.max(1, endTime) : (endTime - idle) / (1 - LULL_PART);
    this.#factor = lull === undefined ? 1 : (this.length * LULL_PART) / idle;
  }

  /** In px of the frame. */
  x(time: number): number {
    const { from, to } = this.#lull;
    const idle = Math.max(0, Math.min(to, time) - from);
    return this.#left + ((time - idle * (1 - this.#factor)) / this.length) * this.#plot;
  }

  time(x: number): number {
    const { from, to } = this.#lull;
    const scaled = ((x - this.#left) / this.#plot) * this.length;
    const idle = Math.max(0, Math.min(to - from, (scaled - from) / this.#factor));
    return scaled + idle * (1 - this.#factor);
  }
}
