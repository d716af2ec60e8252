// The row above the lanes: times, the numbered steps of the summary, and the flag of the cursor.
import { formatSeconds } from "../../text/units.ts";
import type { StoryItem } from "../model/told-model.ts";
import { tickLabel, ticks, tickStep } from "../page/axis.ts";
import { AXIS_HEIGHT } from "./layout.ts";
import type { Scene } from "./scene.ts";
import type { Surface } from "./surface.ts";
import { isInPlot, isNarrow, spanAt, xAt } from "./view.ts";
import type { Interval } from "../../trace/annotations.ts";

const TICK_DISTANCE = 80;
/** The times have a line of their own, above that of the steps and the flag. */
const TIMES_MIDDLE = 9;
const MIDDLE = 27;
export const STEP_RADIUS = 8;
const STEP_PITCH = 2 * STEP_RADIUS + 2;
/** A flag further from the cursor than this, in px, would seem to belong to something else. */
const FLAG_SHIFT_MAX = 48;
const FLAG = { size: 11, weight: 600, ink: "bg", plate: "ink" } as const;

/** `5.420 to 7.500 s`. */
export function describeRange({ from, to }: { readonly from: number; readonly to: number }): string {
  const digits = to - from < 10_000 ? 6 : 3;
  return `${(from / 1e6).toFixed(digits)} to ${(to / 1e6).toFixed(digits)} s`;
}

/** The discs of the steps: at their moments, moved apart where they would touch. */
export function placeSteps({ model, view }: Scene): { readonly item: StoryItem; readonly x: number }[] {
  const room = Math.floor((view.right - view.left) / STEP_PITCH / 2);
  const visible = model.story.filter(({ time }) => time >= view.from && time <= view.to);
  const places: { item: StoryItem; x: number }[] = [];
  let last = -Infinity;
  for (const item of visible) {
    const x = xAt(view, item.time);
    // Where the steps are too many to move apart, those without room are left out.
    if (visible.length > room && x < last + STEP_PITCH && !item.isBad) continue;
    last = Math.max(x, last + STEP_PITCH);
    places.push({ item, x: last });
  }
  let edge = view.right;
  for (const place of places.toReversed()) {
    place.x = Math.min(place.x, edge);
    edge = place.x - STEP_PITCH;
  }
  return places;
}

export function drawAxis(surface: Surface, scene: Scene): void {
  const { width } = scene;
  surface.release();
  surface.fill({ left: 0, right: width, top: 0, height: AXIS_HEIGHT }, { ink: "bg", radius: 0 });
  surface.horizontal(AXIS_HEIGHT - 0.5, [0, width], "line");
  drawTicks(surface, scene);
  for (const { item, x } of placeSteps(scene)) {
    surface.disc([x, MIDDLE], STEP_RADIUS, item.isBad ? "bad" : "ink");
    surface.text(x, MIDDLE, String(item.number), { ink: "bg", size: 10.5, weight: 600, align: "center" });
    surface.reserve({
      left: x - STEP_RADIUS,
      right: x + STEP_RADIUS,
      top: MIDDLE - STEP_RADIUS,
      height: 2 * STEP_RADIUS,
    });
  }
  drawFlag(surface, scene);
}

function drawTicks(surface: Surface, { view, width }: Scene): void {
  if (!isNarrow(width)) surface.label(16, TIMES_MIDDLE, describeRange(view), { ink: "ink3" });
  const count = Math.max(3, Math.floor((view.right - view.left) / TICK_DISTANCE));
  const step = tickStep(view.to - view.from, count);
  for (const at of ticks(view.from, view.to, count)) {
    const x = Math.round(xAt(view, at)) + 0.5;
    surface.vertical(x, [TIMES_MIDDLE + 7, TIMES_MIDDLE + 10], "edge");
    const text = tickLabel(at, step);
    const half = surface.width(text) / 2 + 6;
    if (x + half <= width && surface.isFree({ left: x - half, right: x + half, top: 0, height: AXIS_HEIGHT }))
      surface.label(x, TIMES_MIDDLE, text, { ink: "ink3", align: "center" });
  }
}

/** The time of the cursor stands on it or right beside it. Where the steps leave no room, it stands at the start of the row. */
function drawFlag(surface: Surface, { view, cursor, width }: Scene): void {
  const x = xAt(view, cursor);
  if (!isInPlot(view, x)) return;
  surface.vertical(x, [MIDDLE + STEP_RADIUS, AXIS_HEIGHT], "ink");
  const text = formatSeconds(Math.round(cursor));
  // A phone has no room for the flag between the steps.
  if (isNarrow(width) && surface.label(15, MIDDLE, text, FLAG)) return;
  for (let shift = 0; shift < FLAG_SHIFT_MAX; shift += 3)
    for (const place of [x + shift, x - shift])
      if (surface.label(place, MIDDLE, text, { ...FLAG, align: "center", floor: view.left - 20, limit: width })) return;
  surface.label(21, MIDDLE, text, FLAG);
}

/** The line of one moment from the top through all lanes. On the HLC axis, it has a different place in each lane. */
function traceMoment({ layout, view, boxes }: Scene, time: number): [number, number][] {
  const placeIn = (lane?: number): number => Math.max(view.left, Math.min(view.right, xAt(view, time, lane)));
  const points = boxes.flatMap(({ top, bottom, members }): [number, number][] => [
    [placeIn(members[0]), top + 2],
    [placeIn(members[0]), bottom - 2],
  ]);
  const top = Math.min(layout.boxes[0]?.top ?? 0, boxes[0]?.top ?? 0);
  return [[placeIn(), 0], [placeIn(), top], ...points];
}

export function drawCursor(surface: Surface, scene: Scene): void {
  const { view, cursor } = scene;
  if (isInPlot(view, xAt(view, cursor))) surface.lineBehindText(traceMoment(scene, cursor), "ink");
}

/** `1.250 s`, or `0.312 ms` for a span that seconds would round away. */
export function formatSpan({ from, to }: Interval): string {
  return to - from < 10_000 ? `${((to - from) / 1_000).toFixed(3)} ms` : formatSeconds(to - from);
}

/** The measured span: its two edges, and its length at the bottom of the visible lanes. */
export function drawMeasured(surface: Surface, scene: Scene): void {
  const { view, measured, scrollTop, height } = scene;
  const span = measured && spanAt(view, measured);
  if (measured === undefined || span === undefined) return;
  const bottom = scrollTop + height;
  for (const time of [measured.from, measured.to]) {
    const x = xAt(view, time);
    if (isInPlot(view, x)) surface.line([...traceMoment(scene, time), [x, bottom]], "ink", { dash: [4, 3] });
  }
  surface.horizontal(bottom - 12, [span.left, span.right], "ink", { width: 2 });
  surface.release();
  surface.label((span.left + span.right) / 2, bottom - 12, formatSpan(measured), { ...FLAG, align: "center" });
}
