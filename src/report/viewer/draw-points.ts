import type { ReportModel } from "../model/model.ts";
import { firstAfter } from "../model/state-at.ts";
import { formatCount, plural } from "../../trace/words.ts";
import type { Scene } from "./draw-frame.ts";
import { GUTTER, RIGHT, ROLE_HEIGHT, xAt, type Axis, type View } from "./layout.ts";
import { HlcOrder } from "./order.ts";
import type { Surface } from "./surface.ts";

/** More points in a window than this are not drawn until the reader zooms in; the search has them all. */
const POINTS_MAX = 150;
const SIZE = 3.5;
/** Points of every write appear only after zooming in; rare ones are always visible. */
const CLOSE_US = 400_000;

/** Places of the points of a window by lane; none while there are too many to tell apart. */
export function pointsInView({ points }: ReportModel, view: View): ReadonlyMap<number, readonly number[]> {
  const shown = new Map<number, number[]>();
  const first = firstAfter(points.at, view.seen.from - 1);
  const end = firstAfter(points.at, view.seen.to);
  if (end - first > POINTS_MAX || view.to - view.from > CLOSE_US) return shown;
  for (let place = first; place < end; place++) {
    const lane = points.node[place] as number;
    const places = shown.get(lane);
    if (places === undefined) shown.set(lane, [place]);
    else places.push(place);
  }
  return shown;
}

/** Describes omitted points; `""` if all are drawn. */
export function hiddenPointsWords({ points }: ReportModel, view: View, shown: ReadonlyMap<number, unknown>): string {
  const count = firstAfter(points.at, view.to) - firstAfter(points.at, view.from - 1);
  return count === 0 || shown.size > 0
    ? ""
    : `${plural(count, "point")} in this window not drawn before a closer look.`;
}

/** Diamonds at the lower edge of the main band. */
export function drawPoints(surface: Surface, { model, layout, view, shownPoints, lit }: Scene): void {
  for (const [lane, places] of shownPoints) {
    const y = (layout.lanes[lane]?.top ?? 0) + ROLE_HEIGHT;
    for (const place of places) {
      const x = xAt(view, model.points.at[place] as number, lane);
      if (x < GUTTER || x > view.width - RIGHT) continue;
      const size = lit?.records.has(model.points.record[place] as number) === true ? SIZE + 1.5 : SIZE;
      const diamond = [
        [x, y - size],
        [x + size, y],
        [x, y + size],
        [x - size, y],
      ] as const;
      surface.area(diamond, "ink");
      surface.stroke("bg", { width: 1 });
    }
  }
}

const TOP = 17;
/** Marks closer than this are one. */
const APART = 4;

/** An axis in the order of timestamps, with its marks and labels. */
export interface StampedAxis {
  readonly order: Axis;
  readonly draw: (surface: Surface, scene: Scene) => void;
  readonly words: (view: View) => string;
}

export function stampedAxis(model: ReportModel): StampedAxis {
  return { order: new HlcOrder(model), draw: drawInversions, words: (view) => inversionWords(model, view) };
}

/** Small triangles beneath the axis where a stamp is smaller than one given out before it; filled where that had led to it. */
function drawInversions(surface: Surface, { model, layout, view }: Scene): void {
  const { at, node, odd } = model.stamps;
  const last = [-Infinity, -Infinity];
  const end = firstAfter(at, view.seen.to);
  for (let place = firstAfter(at, view.seen.from - 1); place < end; place++) {
    const kind = odd[place] as number;
    if (kind === 0) continue;
    const lane = node[place] as number;
    const x = xAt(view, at[place] as number, lane);
    if (x < GUTTER || x > view.width - RIGHT || Math.abs(x - (last[kind - 1] as number)) < APART) continue;
    last[kind - 1] = x;
    const triangle = [
      [x - 3.5, TOP + 3],
      [x + 2, TOP],
      [x + 2, TOP + 6],
    ] as const;
    surface.area(triangle, kind === 1 ? "bg" : "bad");
    if (kind === 1) surface.stroke("ink2");
    else surface.vertical(x, TOP + 6, layout.lanes[lane]?.bottom ?? TOP, "bad", { width: 1.25 });
  }
}

/** Describes the number of stamps in the window that are out of true order. */
export function inversionWords({ stamps }: ReportModel, view: View): string {
  const { at, odd } = stamps;
  const first = firstAfter(at, view.from - 1);
  const end = firstAfter(at, view.to);
  const all = end - first;
  let swapped = 0;
  let wrong = 0;
  for (let place = first; place < end; place++) {
    if (odd[place] === 1) swapped++;
    else if (odd[place] === 2) wrong++;
  }
  if (all <= 0) return "No stamp was given out in this window.";
  const order = `${formatCount(swapped)} of ${plural(all, "stamp")} in this window out of true order: smaller than one given out before, where neither led to the other`;
  return `${order}. ${wrong === 0 ? "Every stamp is larger than those that led to it." : `${plural(wrong, "stamp")} not larger than one that led to it.`}`;
}
