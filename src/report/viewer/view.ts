// The horizontal scale of the lanes. `layout.ts` has the vertical one.

/** A scale of events in place of time; a lane may have its moments elsewhere than what belongs to none (−1). */
export interface Axis {
  rank(time: number, lane?: number): number;
  time(rank: number, lane?: number): number;
}

/** A range of time on a canvas. */
export interface View {
  readonly from: number;
  readonly to: number;
  /** The edges of the plot, px. The names of the lanes are left of it. */
  readonly left: number;
  readonly right: number;
  /** Equal distances between events instead of equal times; `undefined` for a plain time axis. */
  readonly order: Axis | undefined;
  /** All moments that are visible in some lane. */
  readonly seen: { readonly from: number; readonly to: number };
}

export interface Span {
  readonly left: number;
  readonly right: number;
}

/** A narrower canvas, in px, is that of a phone. */
const NARROW_WIDTH = 600;

export function isNarrow(width: number): boolean {
  return width < NARROW_WIDTH;
}

/** The edges of the plot, which the overview shares with the lanes. */
export function findPlot(width: number): Span {
  return isNarrow(width) ? { left: 80, right: width - 10 } : { left: 150, right: width - 16 };
}

/** Horizontal place of a moment; of a node's, with its lane. */
export function xAt({ from, to, left, right, order }: View, time: number, lane = -1): number {
  if (order === undefined) return left + ((time - from) / (to - from)) * (right - left);
  const first = order.rank(from);
  return left + ((order.rank(time, lane) - first) / (order.rank(to) - first || 1)) * (right - left);
}

export function timeAt({ from, to, left, right, order }: View, x: number, lane = -1): number {
  const part = (x - left) / (right - left);
  if (order === undefined) return from + part * (to - from);
  const first = order.rank(from);
  return order.time(first + part * (order.rank(to) - first), lane);
}

/** A period in px, cut to the plot; `undefined` if it lies outside. */
export function spanAt(
  view: View,
  period: { readonly from: number; readonly to: number },
  lane = -1,
): Span | undefined {
  if (period.to < view.seen.from || period.from > view.seen.to) return undefined;
  const left = xAt(view, period.from, lane);
  const right = xAt(view, period.to, lane);
  if (right < view.left || left > view.right) return undefined;
  return { left: Math.max(view.left, left), right: Math.min(view.right, right) };
}

export function isInPlot({ left, right }: View, x: number): boolean {
  return x >= left - 0.5 && x <= right + 0.5;
}
