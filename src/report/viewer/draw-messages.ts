// Messages: a dot on the sender's lane for each, a cross for a dropped one, and arrows as far as they can be told apart.
import { isOvertaken, isSecondCopy } from "../model/overtaken.ts";
import type { Ink } from "../page/palette.ts";
import { findMainRow } from "./cone.ts";
import { nameMessage } from "./event-text.ts";
import { AXIS_HEIGHT, type LaneBox } from "./layout.ts";
import type { RowList } from "./message-index.ts";
import type { Scene } from "./scene.ts";
import type { Surface } from "./surface.ts";
import { isInPlot, timeAt, xAt } from "./view.ts";

/** All messages of the window get arrows if each has this many px of its width. */
const ARROW_DISTANCE = 14;
/** The same for the messages of the selected type, and for the matches of the filter. */
const CHOSEN_ARROW_DISTANCE = 4;
/** Marks closer than this, in px, are drawn as one. */
const DOT_DISTANCE = 4;
const CROSS_DISTANCE = 9;
/** A lane with more messages in the window than this has ticks in place of dots. */
const DOTS_MAX = 60;
/** A filter with at most this many matches in the window labels them all. */
const LABELLED_MAX = 12;
const CLOSE_US = 500_000;
/** The part of its way that a dropped message is drawn. */
const DROPPED_PART = 0.5;

/** An arrow, or a dot with both ends in one place. */
export interface DrawnMessage {
  readonly row: number;
  readonly x1: number;
  readonly y1: number;
  readonly x2: number;
  readonly y2: number;
}

export function drawMessages(surface: Surface, scene: Scene): DrawnMessage[] {
  const { model, index, view, boxes, messageSet, selected, related, found } = scene;
  const { from, to } = view.seen;
  const width = view.right - view.left;
  const marks = boxes.flatMap((box) => drawMarks(surface, scene, box));
  const selectedRow = findMainRow(model, selected);
  const ifSparse = (list: RowList, distance: number): number[] =>
    list.countIn(from, to) * distance <= width ? list.rowsIn(from, to) : [];
  const inWindow = (rows: readonly number[] = []): number[] => {
    const { sent, took } = model.messages;
    const visible = rows.filter(
      (row) => (sent[row] as number) <= to && (sent[row] as number) + (took[row] as number) >= from,
    );
    return visible.length * CHOSEN_ARROW_DISTANCE <= width ? visible : [];
  };

  const count = index.list(messageSet).countIn(from, to);
  // Arrows cross the labels of unfolded tracks, so they need more room there.
  const hasAll = count * ARROW_DISTANCE * (boxes.some(({ isOpen }) => isOpen) ? 2 : 1) <= width;
  const matches = found === undefined ? [] : ifSparse(found.messages, CHOSEN_ARROW_DISTANCE);
  const causes = inWindow(related?.rows);
  const ofType =
    selectedRow < 0 ? [] : ifSparse(index.ofType(model.messages.type[selectedRow] as number), ARROW_DISTANCE);
  const usual =
    found === undefined ? [...ifSparse(index.list(hasAll ? messageSet : "key"), ARROW_DISTANCE), ...ofType] : [];
  const strong = new Set([
    ...(matches.length <= LABELLED_MAX ? matches : []),
    ...inWindow(selectedRow < 0 ? [] : [selectedRow]),
  ]);
  const medium = new Set([...matches, ...causes].filter((row) => !strong.has(row)));
  const pale = new Set(usual.filter((row) => !strong.has(row) && !medium.has(row)));

  const { context } = surface;
  context.save();
  context.beginPath();
  context.rect(view.left - 4, 0, width + 8, scene.layout.height);
  context.clip();
  const others = [
    ...drawArrows(surface, scene, pale, { ink: "wire", width: 1 }),
    ...drawArrows(surface, scene, medium, { ink: "ink3", width: 1.25 }),
  ];
  const main = drawArrows(surface, scene, strong, { ink: "ink", width: 2 });
  context.restore();
  for (const arrow of main.toSorted((a, b) => Number(b.row === selectedRow) - Number(a.row === selectedRow)))
    labelArrow(surface, scene, arrow, true);
  for (const arrow of others) labelArrow(surface, scene, arrow, false);
  return [...main, ...others, ...marks];
}

/** The dots and crosses of one lane. The work depends on the width of the plot, and not on the number of messages. */
function drawMarks(surface: Surface, scene: Scene, box: LaneBox): DrawnMessage[] {
  const { model, index, view, messageSet } = scene;
  const { context } = surface;
  const y = box.messageY;
  const all = index.sentBy(messageSet, box.members);
  const dropped = index.sentBy(`${messageSet} dropped`, box.members);
  if (all.rows.length + dropped.rows.length === 0) return [];
  surface.horizontal(y + 0.5, [view.left, view.right], "line");
  const dots = thinOut(scene, all, box, DOT_DISTANCE).filter(({ row }) => (model.messages.fate[row] as number) < 0);
  context.beginPath();
  for (const { x1 } of dots) {
    if (dots.length > DOTS_MAX) context.rect(x1 - 0.6, y - 2, 1.2, 5);
    else {
      context.moveTo(x1, y);
      context.arc(x1, y + 0.5, 2.1, 0, 2 * Math.PI);
    }
  }
  surface.paint("wire");
  const crosses = thinOut(scene, dropped, box, CROSS_DISTANCE);
  context.beginPath();
  for (const { x1 } of crosses) surface.addCross([x1, y + 0.5], 3);
  surface.stroke("fault-x", { width: 1.5 });
  return [...crosses, ...dots];
}

function thinOut(
  { model, view }: Scene,
  list: RowList,
  { members, messageY }: LaneBox,
  distance: number,
): DrawnMessage[] {
  const lane = members[0] as number;
  const marks: DrawnMessage[] = [];
  const { first, end } = list.placesIn(view.seen.from, view.seen.to);
  for (let place = first; place < end;) {
    const row = list.rows[place] as number;
    const x = xAt(view, model.messages.sent[row] as number, lane);
    if (isInPlot(view, x)) marks.push({ row, x1: x, y1: messageY, x2: x, y2: messageY });
    place = Math.max(place + 1, list.firstAfter(timeAt(view, x + distance, lane)));
  }
  return marks;
}

/** From the sender's line to the near edge of the receiver's lane. */
function placeArrow({ model, layout, view }: Scene, row: number): DrawnMessage | undefined {
  const { sent, took, from, to, fate } = model.messages;
  const sender = layout.lanes[from[row] as number];
  const receiver = layout.lanes[to[row] as number];
  if (sender === undefined || receiver === undefined || sender === receiver) return undefined;
  const x1 = xAt(view, sent[row] as number, from[row]);
  const x2 = xAt(view, (sent[row] as number) + (took[row] as number), to[row]);
  const y1 = sender.messageY;
  // From close up, an arrow ends where the answer starts.
  const endsAtBand = receiver.top > sender.top && view.to - view.from > CLOSE_US;
  const y2 = endsAtBand ? receiver.headTop : receiver.messageY;
  const part = (fate[row] as number) >= 0 ? DROPPED_PART : 1;
  return { row, x1, y1, x2: x1 + (x2 - x1) * part, y2: y1 + (y2 - y1) * part };
}

function drawArrows(
  surface: Surface,
  scene: Scene,
  rows: Iterable<number>,
  { ink, width }: { readonly ink: Ink; readonly width: number },
): DrawnMessage[] {
  const { model } = scene;
  const { context } = surface;
  const arrows = [...rows].flatMap((row) => placeArrow(scene, row) ?? []);
  const fateOf = ({ row }: DrawnMessage): number => model.messages.fate[row] as number;
  const trace = (some: readonly DrawnMessage[]): void => {
    context.beginPath();
    for (const { x1, y1, x2, y2 } of some) surface.addLineBehindText([x1, y1], [x2, y2]);
  };
  const delivered = arrows.filter((arrow) => fateOf(arrow) === -1);
  const dropped = arrows.filter((arrow) => fateOf(arrow) >= 0);
  trace(delivered.map((arrow) => shortenBy(arrow, 4)));
  surface.stroke(ink, { width });
  trace(arrows.filter((arrow) => fateOf(arrow) === -2));
  surface.stroke(ink, { width, dash: [1, 3] });
  trace(dropped);
  surface.stroke("fault-l", { width, dash: [3, 3] });
  context.beginPath();
  for (const { x2, y2 } of dropped) surface.addCross([x2, y2], 3);
  surface.stroke("fault-x", { width: 1.5 });

  const size = 4 + 2 * width;
  context.beginPath();
  for (const arrow of delivered) {
    addHead(context, arrow, size);
    if (isSecondCopy(model.messages.flags[arrow.row] as number)) addHead(context, shortenBy(arrow, size), size);
    context.moveTo(arrow.x1, arrow.y1);
    context.arc(arrow.x1, arrow.y1 + 0.5, 1.2 + width, 0, 2 * Math.PI);
  }
  surface.paint(ink);
  context.beginPath();
  for (const arrow of delivered.filter(({ row }) => isOvertaken(model, row))) {
    const { x2, y2 } = shortenBy(arrow, size / 2);
    context.moveTo(x2 + size - 1, y2);
    context.arc(x2, y2, size - 1, 0, 2 * Math.PI);
  }
  surface.stroke(ink);
  return arrows;
}

function shortenBy(arrow: DrawnMessage, by: number): DrawnMessage {
  const { x1, y1, x2, y2 } = arrow;
  const part = by / (Math.hypot(x2 - x1, y2 - y1) || 1);
  return { ...arrow, x2: x2 - (x2 - x1) * part, y2: y2 - (y2 - y1) * part };
}

function addHead(context: CanvasRenderingContext2D, { x1, y1, x2, y2 }: DrawnMessage, size: number): void {
  const length = Math.hypot(x2 - x1, y2 - y1) || 1;
  const dx = (x2 - x1) / length;
  const dy = (y2 - y1) / length;
  context.moveTo(x2, y2);
  context.lineTo(x2 - size * (dx + 0.45 * dy), y2 - size * (dy - 0.45 * dx));
  context.lineTo(x2 - size * (dx - 0.45 * dy), y2 - size * (dy + 0.45 * dx));
  context.closePath();
}

/** Names a strong arrow or a decoded message, and gives any arrow the value of the field that the reader clicked. */
function labelArrow(surface: Surface, scene: Scene, { row, x1, y1, x2, y2 }: DrawnMessage, isStrong: boolean): void {
  const { model, view, labelOf, scrollTop, height } = scene;
  const field = labelOf(model.messages.record[row] as number);
  const isNamed = model.messageTypes[model.messages.type[row] as number]?.isNamed === true;
  const name = isStrong || isNamed ? nameMessage(model, row) : "";
  const text = [name, field].filter(Boolean).join(" · ");
  if (text === "") return;
  const look = isStrong ? ({ ink: "bg", plate: "ink", weight: 600 } as const) : ({ ink: "ink2", plate: "bg" } as const);
  const options = { ...look, floor: view.left, limit: view.right };
  const shown = surface.fit(text, Math.min(280, (view.right - view.left) / 2), options);
  const gap = isStrong ? 13 : 8;
  // The label moves from the head towards the tail until it has room.
  for (let back = 6; back < Math.max(7, Math.abs(y2 - y1)); back += 3) {
    const { x2: x, y2: y } = shortenBy({ row, x1, y1, x2, y2 }, back);
    if (y < scrollTop + AXIS_HEIGHT + 9 || y > scrollTop + height - 9) continue;
    if (surface.label(x - gap, y, shown, { ...options, align: "right" }) || surface.label(x + gap, y, shown, options))
      return;
    if (!isStrong && back > 12) return;
  }
}
