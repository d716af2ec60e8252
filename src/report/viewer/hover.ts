// Finds the event under the pointer.
import { formatSeconds } from "../../text/units.ts";
import { firstBandAfter } from "../model/state-at.ts";
import type { StoryItem } from "../model/told-model.ts";
import { placeSteps, STEP_RADIUS } from "./draw-axis.ts";
import { firstOperation } from "./draw-clients.ts";
import { listFaultPeriods, nameFault } from "./draw-faults.ts";
import { placeFailures } from "./draw-lanes.ts";
import type { DrawnMessage } from "./draw-messages.ts";
import { describeCallEnd, messageText } from "./event-text.ts";
import { AXIS_HEIGHT, HEAD_HEIGHT, ROW_PITCH, trackTop, type LaneBox } from "./layout.ts";
import type { Scene } from "./scene.ts";
import type { Frame } from "./timeline.ts";
import { timeAt } from "./view.ts";
import { measureDistance, type Point } from "./map-layout.ts";

/** How near the pointer must be to a line or a mark, px. */
const REACH = 5;

export interface Hit {
  readonly words: string;
  /** −1 for what is no record of the page. */
  readonly record: number;
  /** Where a click puts the cursor. */
  readonly time: number;
  /** Of the band of a variable: the change that began it. */
  readonly change?: { readonly path: string; readonly lane: number; readonly time: number };
  /** Of a numbered step. */
  readonly step?: StoryItem;
}

/** @param point  On the canvas. */
export function hitAt(frame: Frame, [x, canvasY]: Point): Hit | undefined {
  const { scene } = frame;
  if (canvasY < AXIS_HEIGHT) {
    const step = placeSteps(scene).find((place) => Math.abs(place.x - x) <= STEP_RADIUS)?.item;
    return step && { words: `${formatSeconds(step.time)}  ${step.text}`, record: step.record, time: step.time, step };
  }
  if (x < scene.view.left - REACH) return undefined;
  const point: Point = [x, canvasY + scene.scrollTop];
  const box = scene.boxes.find(({ top, bottom }) => top <= point[1] && point[1] < bottom);
  return (
    failureAt(scene, point) ??
    messageAt(frame, point) ??
    pointAt(frame, point) ??
    (box === undefined
      ? (testStepAt(scene, point) ?? faultAt(scene, point))
      : box.kind === "client"
        ? callAt(scene, box, x)
        : bandAt(scene, box, point))
  );
}

function failureAt(scene: Scene, [x, y]: Point): Hit | undefined {
  const place = placeFailures(scene).find((one) => Math.hypot(one.x - x, one.y - y) <= STEP_RADIUS);
  const finding = scene.model.findings[place?.finding ?? -1];
  return finding && { words: `Rule failed: ${finding.title}`, record: finding.record, time: finding.time };
}

function messageAt({ scene: { model }, messages }: Frame, point: Point): Hit | undefined {
  let best: DrawnMessage | undefined;
  let nearest = REACH;
  for (const mark of messages) {
    const distance = measureDistance(point, [
      [mark.x1, mark.y1],
      [mark.x2, mark.y2],
    ]);
    if (distance >= nearest) continue;
    nearest = distance;
    best = mark;
  }
  if (best === undefined) return undefined;
  const { record, sent } = model.messages;
  return { words: messageText(model, best.row), record: record[best.row] as number, time: sent[best.row] as number };
}

function pointAt({ scene: { model }, points }: Frame, [x, y]: Point): Hit | undefined {
  const record = points.find((point) => Math.hypot(point.x - x, point.y - y) <= REACH)?.record;
  if (record === undefined) return undefined;
  const { at, node, words, texts } = model.points;
  const place = Array.prototype.indexOf.call(model.points.record, record);
  const time = at[place] as number;
  const text = texts[words[place] as number] ?? "";
  return { words: `${model.names[node[place] as number] ?? ""}  ${text}, ${formatSeconds(time)}`, record, time };
}

function testStepAt({ layout, view }: Scene, [x, y]: Point): Hit | undefined {
  const earliest = timeAt(view, x - REACH);
  const latest = timeAt(view, x + REACH);
  const row = layout.testRows[Math.floor((y - layout.testTop) / ROW_PITCH)];
  const step = row?.find(({ from, to }) => from <= latest && earliest <= to);
  return step && { words: `Test  ${step.words}, ${describePeriod(step)}`, record: -1, time: step.from };
}

function faultAt({ model, layout, view }: Scene, [x, y]: Point): Hit | undefined {
  const row = Math.floor((y - layout.faultsTop) / ROW_PITCH);
  const earliest = timeAt(view, x - REACH);
  const latest = timeAt(view, x + REACH);
  const fault = model.faults.find(
    (one) => one.row === row && listFaultPeriods(one).some(({ from, to }) => from <= latest && earliest <= to),
  );
  if (fault === undefined) return undefined;
  const words = `${nameFault(fault)}  ${fault.target}, ${describePeriod(fault)}`;
  return { words, record: fault.record, time: Math.max(fault.from, timeAt(view, x)) };
}

function bandAt({ model, view }: Scene, box: LaneBox, [x, y]: Point): Hit | undefined {
  const lane = box.members[0] as number;
  const time = timeAt(view, x, lane);
  const isHead = y < box.headTop + HEAD_HEIGHT + 2;
  const track = box.isOpen ? box.tracks[Math.floor((y - trackTop(box, 0) + 1) / ROW_PITCH)] : undefined;
  const bands = isHead ? box.bands : (track?.bands ?? []);
  const absences = isHead && box.kind === "node" ? (model.nodes[lane]?.process ?? []) : [];
  const band = absences.find(({ from, to }) => from <= time && time < to) ?? bands[firstBandAfter(bands, time)];
  if (band === undefined || band.from > time) return undefined;
  const name = isHead ? "" : `${[track?.name, track?.instance].filter(Boolean).join(" ")}: `;
  const hit = { words: `${box.name}  ${name}${band.words}, ${describePeriod(band)}`, record: band.record, time };
  return !isHead && track?.isVariable === true ? { ...hit, change: { path: track.name, lane, time: band.from } } : hit;
}

function callAt({ model, view }: Scene, { name, members }: LaneBox, x: number): Hit | undefined {
  const operations = model.clients[(members[0] as number) - model.nodes.length]?.operations;
  if (operations === undefined) return undefined;
  const { call, end, words, record } = operations;
  const earliest = timeAt(view, x - REACH);
  let place = firstOperation(operations, earliest);
  while ((end[place] ?? Infinity) < earliest) place++;
  const time = call[place];
  if (time === undefined || time > timeAt(view, x + REACH)) return undefined;
  const result = `${describeCallEnd(operations, place)} after ${formatSeconds((end[place] as number) - time)}`;
  const text = model.operationWords[words[place] as number] ?? "";
  return { words: `${name}  ${text}, ${formatSeconds(time)}, ${result}`, record: record[place] as number, time };
}

function describePeriod({ from, to }: { readonly from: number; readonly to: number }): string {
  return to === from ? `at ${formatSeconds(from)}` : `${formatSeconds(from)} to ${formatSeconds(to)}`;
}
