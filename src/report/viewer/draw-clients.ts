// The calls of the clients, the moments at which they can have taken effect, and the acknowledged writes.
import { formatSeconds } from "../../text/units.ts";
import type { EffectLine, Operations } from "../model/model.ts";
import { firstAfter } from "../model/state-at.ts";
import { drawBandLabel, drawRowName } from "./draw-bands.ts";
import { effectsOf } from "./effects.ts";
import { CLIENT_HEIGHT, type LaneBox } from "./layout.ts";
import { describeCallEnd } from "./event-text.ts";
import type { Scene } from "./scene.ts";
import type { Box } from "../page/split-line.ts";
import type { Surface } from "./surface.ts";
import { isInPlot, spanAt, timeAt, xAt } from "./view.ts";

const OK = 0;
const FAIL = 1;
const HTTP_ERROR_MIN = 400;
/** A narrower bar has no room for the tick of its effect. */
const TICK_BAR_MIN = 5;
/** More calls of one order in the window are no line that an eye could follow. */
const ORDER_CALLS_MAX = 400;
/** A gap between acknowledgements gets a label if it is this many times the usual one. */
const GAP_FACTOR = 4;

/** A client calls one after the other, so ends rise with calls; one that never returned hides none behind it. */
export function firstOperation({ call, end }: Operations, from: number): number {
  let place = firstAfter(call, from);
  while (place > 0 && ((end[place - 1] as number) >= from || (place > 1 && (end[place - 2] as number) >= from)))
    place--;
  return place;
}

export function drawClients(surface: Surface, scene: Scene): void {
  for (const box of scene.boxes) if (box.kind === "client") drawCalls(surface, scene, box);
  drawOrder(surface, scene);
  drawAcknowledged(surface, scene);
}

/** Bars from call to return. One that succeeded is filled, a failed one is hollow with a cross, and one without an answer is dashed. */
function drawCalls(surface: Surface, scene: Scene, { members, headTop }: LaneBox): void {
  const { model, view, selected, found, related } = scene;
  const operations = model.clients[(members[0] as number) - model.nodes.length]?.operations;
  if (operations === undefined) return;
  const { call, end, outcome, words, record } = operations;
  const { effects } = effectsOf(model);
  // Of the bars with one outcome that end on one pixel, the first stands for all.
  const drawnTo = [-Infinity, -Infinity, -Infinity, -Infinity];
  for (let place = firstOperation(operations, view.from); (call[place] ?? Infinity) <= view.to; place++) {
    const span = spanAt(view, { from: call[place] as number, to: end[place] as number });
    const result = outcome[place] as number;
    const id = record[place] as number;
    const effect = effects.get(id);
    const isMisfit = effect !== undefined && effect.place < 0;
    if (span === undefined || (span.right < (drawnTo[result] as number) + 1 && id !== selected && !isMisfit)) continue;
    drawnTo[result] = span.right;
    const right = Math.max(span.right - 1, span.left + (result === OK && !isMisfit ? 1.5 : 7));
    const box = { left: span.left, right, top: headTop, height: CLIENT_HEIGHT };
    const text = model.operationWords[words[place] as number] ?? "";
    if (effect !== undefined && !isMisfit && effect.line === effects.get(selected)?.line)
      drawEffect(surface, scene, box, effect.line.at[effect.place] as number);
    if (isMisfit) {
      surface.fill(box, { ink: "bad" });
      drawBandLabel(surface, box, `${text}, fits no valid order`, { ink: "bg", isStrong: true });
    } else drawCall(surface, box, { operations, place, words: text });
    if (id === selected || found?.records.has(id) === true || related?.records.has(id) === true)
      surface.fill(
        { left: box.left - 1, right: box.right + 1, top: box.top - 1, height: box.height + 2 },
        { edge: "ink", line: { width: id === selected ? 2 : 1 } },
      );
  }
}

function drawCall(
  surface: Surface,
  box: Box,
  { operations, place, words }: { readonly operations: Operations; readonly place: number; readonly words: string },
): void {
  const outcome = operations.outcome[place] as number;
  const status = operations.status[place] as number;
  const isRefused = outcome === FAIL || status >= HTTP_ERROR_MIN;
  const isWide = box.right - box.left > 24;
  if (outcome === OK) {
    surface.fill(box, box.right - box.left > 4 ? { ink: "quiet", edge: "wire" } : { ink: "wire" });
    drawBandLabel(surface, box, words, { ink: "ink2" });
    return;
  }
  surface.fill(box, { ink: "bg", edge: "ink2", line: outcome === FAIL || status > 0 ? {} : { dash: [2, 2] } });
  const label = `${words}, ${describeCallEnd(operations, place)}`;
  if (isRefused) {
    surface.context.beginPath();
    surface.addCross([isWide ? box.right - 7 : (box.left + box.right) / 2, box.top + box.height / 2], 2);
    surface.stroke("ink");
  }
  drawBandLabel(surface, { ...box, right: box.right - (isRefused ? 10 : 0) }, label, { ink: "ink" });
}

/** A notch on a bar, at the moment at which the call can have taken effect. Only the calls on the selected key have one. */
function drawEffect(surface: Surface, { view }: Scene, box: Box, at: number): void {
  const x = xAt(view, at);
  if (box.right - box.left < TICK_BAR_MIN || !isInPlot(view, x)) return;
  surface.vertical(x, [box.top - 3, box.top + box.height + 3], "ink", { width: 1.5 });
}

/** A line through the calls on the key of the selected call, in the order in which they can have taken effect. */
function drawOrder(surface: Surface, { model, layout, view, selected }: Scene): void {
  const { effects, lanes } = effectsOf(model);
  const line: EffectLine | undefined = effects.get(selected)?.line;
  if (line === undefined) return;
  const first = firstAfter(line.at, view.from - 1);
  const end = firstAfter(line.at, view.to);
  if (end - first > ORDER_CALLS_MAX) return;
  const points: [number, number][] = [];
  for (let place = first; place < end; place++) {
    const box = layout.lanes[model.nodes.length + (lanes.get(line.record[place] as number) ?? 0)];
    points.push([xAt(view, line.at[place] as number), (box?.headTop ?? 0) + CLIENT_HEIGHT / 2]);
  }
  surface.lineBehindText(points, "ink2");
}

/** Acknowledged writes as ticks, with the longest gap between two of them. */
function drawAcknowledged(surface: Surface, scene: Scene): void {
  const { model, layout, view, width } = scene;
  if (layout.acknowledgedTop === undefined) return;
  const y = layout.acknowledgedTop + 11;
  surface.horizontal(layout.acknowledgedTop + 0.5, [0, width], "line");
  drawRowName(surface, scene, view.left > 120 ? "Acknowledged" : "Acked", y);
  const times = model.acknowledged;
  const first = firstAfter(times, view.from - 1);
  const end = firstAfter(times, view.to);
  const measure = ({ from, to }: typeof gap): number => Math.min(to, view.to) - Math.max(from, view.from);
  let gap = { from: 0, to: 0 };
  surface.context.beginPath();
  for (let place = first; place <= end && place < times.length;) {
    const at = times[place] as number;
    const before = times[place - 1] ?? at;
    if (measure({ from: before, to: at }) > measure(gap)) gap = { from: before, to: at };
    if (place === end) break;
    const x = xAt(view, at);
    surface.context.rect(x - 0.75, y - 4, 1.5, 8);
    place = Math.min(end, Math.max(place + 1, firstAfter(times, timeAt(view, x + 2))));
  }
  surface.paint("wire");
  const usual = (view.to - view.from) / Math.max(GAP_FACTOR * 2, end - first);
  const span = gap.to - gap.from > GAP_FACTOR * usual ? spanAt(view, gap) : undefined;
  const length = formatSeconds(gap.to - gap.from);
  if (span !== undefined) surface.dimension(span, y, [`no write acknowledged for ${length}`, `none for ${length}`]);
}
