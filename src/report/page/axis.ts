/** The width of a picture of the whole run, and the room left and right of its plot; px. */
export interface RunFrame {
  readonly width: number;
  readonly gutter: number;
  readonly right: number;
}

export const OVERVIEW: RunFrame = { width: 1304, gutter: 128, right: 4 };

const SECOND = 1_000_000;

/** Distance between ticks: the smallest 1, 2 or 5 times a power of ten µs that leaves at most `count` of them. */
export function tickStep(span: number, count: number): number {
  for (let base = 1; ; base *= 10) {
    for (const factor of [1, 2, 5]) if (span / (base * factor) <= count) return base * factor;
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

/** A tick's label: seconds with as many decimals as the step needs, the unit only on whole seconds. */
export function tickLabel(at: number, step: number): string {
  let decimals = 0;
  for (let unit = SECOND; decimals < 6 && step % unit !== 0; unit /= 10) decimals++;
  const text = (at / SECOND).toFixed(decimals);
  return at % SECOND === 0 ? `${at / SECOND} s` : text;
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
