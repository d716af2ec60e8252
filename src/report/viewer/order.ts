import type { Column } from "../packed/columns.ts";
import type { ReportModel } from "../model/model.ts";
import { firstAfter } from "../model/state-at.ts";
import type { Axis } from "./view.ts";

/** Where a moment of a lane stands; −1 for what belongs to none. */
export type Placing = (time: number, lane: number) => number;

/** Moments at which something happened, as an axis with equal distances between them: bursts open up, silence shrinks. */
export class EventOrder {
  readonly times: Float64Array;

  /** @param models  A run, or several that are to stand on one axis. */
  constructor(...models: readonly ReportModel[]) {
    this.times = momentsOf(models);
  }

  /** Number of moments before a time, with the fraction of the way to the next. */
  rank(time: number): number {
    return rankIn(this.times, time);
  }

  time(rank: number): number {
    return momentIn(this.times, rank);
  }
}

/** The next of some rising moments after a time, or the last before it; `undefined` at the ends. */
export function stepIn(times: Column, time: number, direction: 1 | -1): number | undefined {
  let place = firstAfter(times, time);
  if (direction < 0)
    do place--;
    while (times[place] === time);
  return times[place];
}

/** Number of rising moments before one, with the fraction of the way to the next. */
export function rankIn(moments: Float64Array, moment: number): number {
  const place = Math.max(1, Math.min(moments.length - 1, firstAfter(moments, moment)));
  const before = moments[place - 1] as number;
  return place - 1 + (moment - before) / ((moments[place] as number) - before || 1);
}

export function momentIn(moments: Float64Array, rank: number): number {
  const place = Math.max(0, Math.min(moments.length - 2, Math.floor(rank)));
  const before = moments[place] as number;
  return before + (rank - place) * ((moments[place + 1] ?? before) - before);
}

/** Every moment of some runs at which something happened, once, in order. */
export function momentsOf(models: readonly ReportModel[], placed: Placing = (time) => time): Float64Array {
  const times = new Set<number>();
  const add = (time: number, lane = -1): void => {
    times.add(placed(time, lane));
  };
  for (const { endTime, messages, nodes, faults, stamps } of models) {
    const { sent, took, from, to } = messages;
    for (const lane of [-1, ...nodes.keys()]) for (const time of [0, endTime]) add(time, lane);
    for (let row = 0; row < sent.length; row++) {
      add(sent[row] as number, from[row]);
      add((sent[row] as number) + (took[row] as number), to[row]);
    }
    nodes.forEach(({ states, process }, lane) => {
      for (const { bands } of states) for (const band of bands) add(band.from, lane);
      for (const span of process) for (const time of [span.from, span.to]) add(time, lane);
    });
    for (let place = 0; place < stamps.at.length; place++) add(stamps.at[place] as number, stamps.node[place]);
    for (const fault of faults) for (const time of [fault.from, fault.to]) add(time);
  }
  return Float64Array.from(times).sort();
}

/** Moments of one lane and where its stamps put them, both rising. */
interface Anchors {
  readonly at: number[];
  readonly by: number[];
}

/**
 * Events in the order of their stamps, as an axis with equal distances.
 *
 * Stamps place the moments of their node. Moments without a stamp keep their place between others of their node, by
 * time. Nodes without such a clock, and moments without a node, keep true time.
 */
export class HlcOrder implements Axis {
  /** By lane; none for a node without stamps. */
  readonly #anchors: readonly (Anchors | undefined)[];
  readonly #moments: Float64Array;
  readonly #endTime: number;

  constructor(model: ReportModel) {
    this.#endTime = model.endTime;
    this.#anchors = anchorsOf(model);
    this.#moments = momentsOf([model], (time, lane) => this.#placed(time, lane));
  }

  rank(time: number, lane = -1): number {
    // The whole run has room for stamps from before its beginning and after its end.
    if (lane < 0 && time <= 0) return 0;
    if (lane < 0 && time >= this.#endTime) return this.#moments.length - 1;
    return rankIn(this.#moments, this.#placed(time, lane));
  }

  time(rank: number, lane = -1): number {
    const moment = momentIn(this.#moments, rank);
    const anchors = this.#anchors[lane];
    const time = anchors === undefined ? moment : mapped(moment, anchors.by, anchors.at);
    return Math.max(0, Math.min(this.#endTime, time));
  }

  #placed(time: number, lane: number): number {
    const anchors = this.#anchors[lane];
    return anchors === undefined ? time : mapped(time, anchors.at, anchors.by);
  }
}

/** Stamps of one millisecond share it evenly, in their order. */
function anchorsOf({ stamps, nodes, names }: ReportModel): (Anchors | undefined)[] {
  const { at, node, ms, counter } = stamps;
  const name = (place: number): string => names[node[place] as number] ?? "";
  const sorted = Array.from(at, (_, place) => place).sort(
    (a, b) =>
      (ms[a] as number) - (ms[b] as number) ||
      (counter[a] as number) - (counter[b] as number) ||
      (name(a) < name(b) ? -1 : 1),
  );
  const moments = new Float64Array(at.length);
  for (let first = 0, next = 0; first < sorted.length; first = next) {
    const millis = ms[sorted[first] as number] as number;
    while (next < sorted.length && ms[sorted[next] as number] === millis) next++;
    for (let place = first; place < next; place++)
      moments[sorted[place] as number] = (millis + (place - first) / (next - first)) * 1_000;
  }
  const anchors = nodes.map((): Anchors => ({ at: [], by: [] }));
  for (let place = 0; place < at.length; place++) {
    const lane = anchors[node[place] as number] as Anchors;
    lane.at.push(at[place] as number);
    // A clock that gave a smaller stamp after a larger one is wrong: its later moments stay behind its earlier ones.
    lane.by.push(Math.max(moments[place] as number, lane.by[lane.by.length - 1] ?? -Infinity));
  }
  return anchors.map((lane) => (lane.at.length === 0 ? undefined : lane));
}

/** Between two anchors in proportion; before the first and after the last, as far as it is from them. */
function mapped(value: number, from: readonly number[], to: readonly number[]): number {
  const next = firstAfter(from, value);
  const before = from[next - 1];
  const after = from[next];
  if (before === undefined) return (to[0] as number) - ((after ?? 0) - value);
  if (after === undefined) return (to[next - 1] as number) + (value - before);
  const low = to[next - 1] as number;
  return low + ((value - before) / (after - before)) * ((to[next] as number) - low);
}
