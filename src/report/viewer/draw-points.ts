// Points that programs report, and the HLC stamps that are out of real-time order.
import { formatCount, plural } from "../../text/words.ts";
import type { ReportModel } from "../model/model.ts";
import { firstAfter } from "../model/state-at.ts";
import type { Scene } from "./scene.ts";
import type { Surface } from "./surface.ts";
import { isInPlot, xAt } from "./view.ts";

/** Points are drawn only in a window that is this short, in µs, and has at most this many. */
const CLOSE_US = 400_000;
const POINTS_MAX = 150;
const SIZE = 3.5;
/** Marks of stamps that are closer than this, in px, are drawn as one. */
const STAMP_DISTANCE = 7;

export interface DrawnPoint {
  readonly record: number;
  readonly x: number;
  readonly y: number;
}

/** Diamonds on the line of messages. A selected point and a match of the filter are drawn at any zoom. */
export function drawPoints(surface: Surface, { model, layout, view, selected, found }: Scene): DrawnPoint[] {
  const { at, node, record: records } = model.points;
  const first = firstAfter(at, view.seen.from - 1);
  const end = firstAfter(at, view.seen.to);
  const isClose = end - first <= POINTS_MAX && view.to - view.from <= CLOSE_US;
  const marked = [selected, ...(found !== undefined && found.records.size <= POINTS_MAX ? found.records : [])];
  const places = isClose
    ? Array.from({ length: end - first }, (_, place) => first + place)
    : marked.flatMap((record) =>
        records[firstAfter(records, record - 1)] === record ? firstAfter(records, record - 1) : [],
      );
  return places.flatMap((place) => {
    const record = records[place] as number;
    const x = xAt(view, at[place] as number, node[place]);
    const y = layout.lanes[node[place] as number]?.messageY;
    if (y === undefined || !isInPlot(view, x)) return [];
    const isMarked = marked.includes(record);
    const size = isMarked ? SIZE + 1.5 : SIZE;
    const corners = [
      [x, y - size],
      [x + size, y],
      [x, y + size],
      [x - size, y],
    ] as const;
    surface.area(corners, isMarked ? "ink" : "bg");
    surface.stroke(isMarked ? "bg" : "ink2");
    return [{ record, x, y }];
  });
}

/** A triangle where a stamp is smaller than an earlier one. It is red if that one caused it. */
export function drawInversions(surface: Surface, { model, layout, view }: Scene): void {
  const { at, node, odd } = model.stamps;
  const last = new Map<number, number>();
  const end = firstAfter(at, view.seen.to);
  for (let place = firstAfter(at, view.seen.from - 1); place < end; place++) {
    const kind = odd[place] as number;
    if (kind === 0) continue;
    const lane = node[place] as number;
    const x = xAt(view, at[place] as number, lane);
    const y = layout.lanes[lane]?.messageY;
    const key = lane * 3 + kind;
    if (y === undefined || !isInPlot(view, x) || Math.abs(x - (last.get(key) ?? -Infinity)) < STAMP_DISTANCE) continue;
    last.set(key, x);
    const corners = [
      [x - 4, y],
      [x + 3, y - 4],
      [x + 3, y + 4],
    ] as const;
    surface.area(corners, kind === 1 ? "bg" : "bad");
    surface.stroke(kind === 1 ? "ink2" : "bad");
  }
}

export function describeInversions(
  { stamps }: ReportModel,
  range: { readonly from: number; readonly to: number },
): string {
  const first = firstAfter(stamps.at, range.from - 1);
  const end = firstAfter(stamps.at, range.to);
  if (end <= first) return "No HLC stamp was issued in this range.";
  let swapped = 0;
  let wrong = 0;
  for (let place = first; place < end; place++) {
    if (stamps.odd[place] === 1) swapped++;
    else if (stamps.odd[place] === 2) wrong++;
  }
  const causal =
    wrong === 0 ? "Every stamp is larger than its causes." : `${plural(wrong, "stamp")} broke causal order.`;
  return `${formatCount(swapped)} of ${plural(end - first, "stamp")} are smaller than an earlier, concurrent one (◁). ${causal}`;
}
