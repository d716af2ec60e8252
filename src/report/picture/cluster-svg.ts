// Draws the picture of a cluster's failure. Its colours are the page's variables, so it follows the theme.
import {
  isInference,
  type ConflictMark,
  type FaultMark,
  type LaneBand,
  type Mark,
  type Moment,
} from "../../results/cluster-explanation.ts";
import { formatSeconds } from "../../text/units.ts";
import { listAbbreviations } from "../model/distinct-names.ts";
import { escapeHtml } from "../page/escape.ts";
import { splitAround, type Box, type Point } from "../page/split-line.ts";
import {
  layOutCluster,
  measureExtent,
  measureText,
  SIZE,
  type ClusterLayout,
  type Numbered,
  type PlacedBar,
  type PlacedLabel,
  type PlacedLane,
} from "./cluster-layout.ts";
import type { LaneFigure } from "../../results/run-account.ts";

export const CLUSTER_SVG_STYLE = `
.cluster{width:100%;height:auto;overflow:visible;font-size:13px;fill:var(--ink);forced-color-adjust:none}
.cluster text{dominant-baseline:central;white-space:pre}
.cluster .halo{paint-order:stroke;stroke:var(--bg);stroke-width:3px;stroke-linejoin:round}
.cluster .b{font-weight:600}
.cluster .small{font-size:11.5px;fill:var(--ink2)}
.cluster .soft{fill:var(--ink2)}
.cluster .guess{fill:var(--ink2);font-style:italic}
.cluster .alarm{fill:var(--bad);font-weight:600}
.cluster .tint{fill:var(--fault-t)}
.cluster .fault{fill:var(--fault)}.cluster .on-fault{fill:var(--on-fault)}
.cluster .conflict{fill:var(--bad-t);stroke:var(--bad);stroke-width:1.5}
.cluster .double{fill:none;stroke:var(--bad);stroke-width:2.5}
.cluster .track{stroke:var(--edge)}
.cluster .plain{fill:var(--quiet)}.cluster .on-plain{fill:var(--ink2)}
.cluster .leader{fill:var(--lead)}.cluster .on-leader{fill:var(--bg);font-weight:600}
.cluster .inferred{fill:var(--lead-t);stroke:var(--lead);stroke-dasharray:4 3}.cluster .on-inferred{fill:var(--lead-x);font-weight:600}
.cluster .stopped{fill:var(--ink2)}.cluster .on-stopped{fill:var(--bg);font-weight:600}
.cluster .write{fill:var(--ink2)}.cluster .bad{fill:var(--bad)}.cluster .on-write,.cluster .on-bad{fill:var(--bg)}
.cluster .read,.cluster .unknown{fill:var(--bg);stroke:var(--ink2);stroke-width:1.25}
.cluster .unknown{stroke-dasharray:4 3}
.cluster .cut{stroke:var(--fault-x);stroke-width:2;stroke-dasharray:7 5}
.cluster .line{fill:none;stroke:var(--ink2);stroke-width:1.25}
.cluster .stem{stroke:var(--ink3)}
.cluster .cross{fill:none;stroke:var(--bad);stroke-width:2;stroke-linecap:round}
.cluster .risk{fill:none;stroke:var(--fault-x);stroke-width:2}
.cluster .disc{fill:var(--ink);stroke:var(--bg);stroke-width:1.5}.cluster .disc.bad{fill:var(--bad)}
.cluster .digit{fill:var(--bg);font-size:11px;font-weight:700;text-anchor:middle}`;

/** Distance between two crosses of lost writes. */
const CROSS_PITCH = 10;

/** @param width  In px. The picture is laid out for it, so that its text keeps its size. */
export function drawCluster(figure: LaneFigure, width: number): string {
  const layout = layOutCluster(figure, width);
  const { gutter, bars, lanes, bottom } = layout;
  const plot = [
    `<g class="tint">${bars.map(({ mark }) => (mark.type === "fault" ? drawTint(mark, layout) : "")).join("")}</g>`,
    ...bars.map((bar) => drawBar(bar, layout)),
    // The bands cover the inside of an outline, which would otherwise cross their words.
    ...bars.map(({ mark }) => (mark.type === "fault" ? drawCut(mark, layout) : outlineConflict(mark, layout))),
    ...lanes.map((lane) => drawBands(lane, layout)),
    ...lanes.flatMap((lane) => lane.labels.map((label) => drawLines(label, lane, layout))),
    ...lanes.flatMap(({ labels }) => labels.map(drawLabel)),
    drawAxis(figure, layout),
  ];
  const name = (words: string, y: number, style: string): string =>
    text(fitText(words, gutter - 8, true), { x: 0, y, style });
  const nodes = lanes.map(({ lane }) => lane.node);
  const abbreviate = (node: string): string =>
    listAbbreviations(node, nodes).find((form) => measureText(form, { isBold: true }) <= gutter - 8) ?? node;
  const names = [
    ...bars.map(({ mark, name: own, top }) => name(own, top + SIZE.pill / 2, mark.type === "fault" ? "soft" : "alarm")),
    ...lanes.map(({ lane, bandTop }) => name(abbreviate(lane.node), bandTop + SIZE.band / 2, "b")),
    text("not to scale", { x: 0, y: bottom + 16, style: "small" }),
  ];
  const size = `viewBox="0 0 ${width} ${Math.ceil(bottom + SIZE.axis)}"`;
  return `<svg class="cluster" ${size} role="img" aria-label="The faults, and a lane for each node with the steps below">${names.join("")}<g transform="translate(${gutter})">${plot.join("")}</g></svg>`;
}

function num(value: number): string {
  return String(Math.round(value * 10) / 10);
}

function text(words: string, { x, y, style }: { x: number; y: number; style: string }): string {
  return words === "" ? "" : `<text x="${num(x)}" y="${num(y)}" class="${style}">${escapeHtml(words)}</text>`;
}

function rect({ left, right, top, height }: Box, style: string, radius = 2): string {
  return `<rect x="${num(left)}" y="${num(top)}" width="${num(Math.max(3, right - left))}" height="${num(height)}" rx="${radius}" class="${style}"/>`;
}

function path(steps: string, style: string): string {
  return `<path d="${steps}" class="${style}"/>`;
}

function crossAt(x: number, y: number, radius: number): string {
  const size = num(2 * radius);
  return `M${num(x - radius)} ${num(y - radius)}l${size} ${size}m0 -${size}l-${size} ${size}`;
}

/** @param left  The disc takes {@link SIZE.disc} from here. */
function disc({ number, isBad }: Pick<Numbered<Mark>, "number" | "isBad">, left: number, y: number): string {
  if (number === undefined) return "";
  return `<circle cx="${num(left + 9)}" cy="${num(y)}" r="9" class="disc${isBad ? " bad" : ""}"/>${text(String(number), { x: left + 9, y, style: "digit" })}`;
}

/** Cuts a text to a width. @returns nothing if too little of it would be left. */
function fitText(words: string, width: number, isBold = false): string {
  if (measureText(words, { isBold }) <= width) return words;
  let length = words.length;
  while (length > 0 && measureText(`${words.slice(0, length)}…`, { isBold }) > width) length--;
  return length < 4 ? "" : `${words.slice(0, length).trimEnd()}…`;
}

function drawTint({ periods }: FaultMark, { scale, barsBottom: top, bottom }: ClusterLayout): string {
  const spans = periods.map((period) => scale.span(period)).filter(({ left }) => left < scale.width);
  return spans.map((span) => rect({ ...span, top, height: bottom - top }, "", 0)).join("");
}

function drawBar(bar: PlacedBar, { scale, gutter }: ClusterLayout): string {
  const { mark, number, top, spans, need, side } = bar;
  const left = spans[0]?.left ?? 0;
  const right = Math.max(left + 3, spans.at(-1)?.right ?? 0);
  const isConflict = mark.type === "conflict";
  const numberWidth = number === undefined ? 0 : SIZE.disc;
  const y = top + SIZE.pill / 2 + (side === "below" ? SIZE.pill : 0);
  const boxes = spans.map((span) => rect({ ...span, top, height: SIZE.pill }, mark.type, 3)).join("");
  const style = isConflict ? "alarm" : side === "inside" ? "on-fault" : "";
  if (side === "left")
    return `${boxes}${disc(bar, left - SIZE.disc, y)}<g text-anchor="end">${text(mark.text, { x: left - numberWidth - 6, y, style })}</g>`;
  const start =
    side === "below" ? Math.max(-gutter, Math.min(left, scale.width - need)) : (side === "inside" ? left : right) + 5;
  const words = fitText(mark.text, scale.width - start - numberWidth, isConflict);
  return boxes + disc(bar, start, y) + text(words, { x: start + numberWidth, y, style });
}

function drawBands({ lane, labels, bandTop: top }: PlacedLane, { scale }: ClusterLayout): string {
  const y = top + SIZE.band / 2;
  const drawBand = (band: LaneBand): string => {
    const { left, right } = scale.span(band);
    if (right <= left && band.tone !== "stopped") return "";
    const fits = (words: string): boolean =>
      measureText(words, { size: 11.5, isBold: band.tone !== "plain" }) + 7 <= right - left;
    // A state is its key and its value, and the value says more. A role can do without its object.
    const short = band.tone === "plain" ? band.text.split(" ").at(-1) : band.text.split(" of ")[0];
    const words = [band.text, short ?? ""].find(fits) ?? "";
    const box = rect({ left, right: right - (right < scale.width ? 1 : 0), top, height: SIZE.band }, band.tone, 3);
    return box + text(words, { x: left + 5, y, style: `small on-${band.tone}` });
  };
  const ground =
    labels.length > 0
      ? rect({ left: 0, right: scale.width, top, height: SIZE.band }, "plain")
      : path(`M0 ${num(y)}H${scale.width}`, "track");
  return ground + lane.bands.map(drawBand).join("");
}

/** A dashed line between the lanes of two sides, if they are not mixed. */
function drawCut({ sides, periods }: FaultMark, { lanes, scale }: ClusterLayout): string {
  if (sides === undefined) return "";
  // A peer that keeps its links would seem to be on one side.
  const cut = sides.flat();
  const cutSets = lanes.flatMap(({ lane }) => (cut.includes(lane.node) ? (lane.replicaSet ?? []) : []));
  if (lanes.some(({ lane }) => !cut.includes(lane.node) && cutSets.includes(lane.replicaSet ?? ""))) return "";
  const [upper = [], lower = []] = sides
    .map((side) => lanes.filter(({ lane }) => side.includes(lane.node)))
    .sort((a, b) => (a[0]?.top ?? 0) - (b[0]?.top ?? 0));
  const [first] = lower;
  if (first === undefined || upper.length === 0 || upper.some(({ top }) => top > first.top)) return "";
  const y = num(first.top - SIZE.laneGap / 2);
  const spans = periods.map((period) => scale.span(period));
  return path(spans.map(({ left, right }) => `M${num(left)} ${y}H${num(right)}`).join(""), "cut");
}

function outlineConflict(mark: ConflictMark, { lanes, scale }: ClusterLayout): string {
  return lanes
    .filter(({ lane }) => mark.nodes.includes(lane.node))
    .map(({ bandTop }) => rect({ ...scale.span(mark), top: bandTop - 2, height: SIZE.band + 4 }, "double"))
    .join("");
}

/** The parts of a mark that lie under all labels: the way of a message, the stem of an event, the row of many writes. */
function drawLines(label: PlacedLabel, { bandTop }: PlacedLane, { lanes, scale }: ClusterLayout): string {
  const { mark, left, y } = label;
  if (mark.type === "event")
    return path(
      traceBehindLabels(
        [
          [left, y],
          [left, bandTop],
        ],
        label,
        lanes,
      ),
      "stem",
    );
  if (mark.type === "writes") {
    const places: number[] = [];
    for (const x of mark.moments.map((moment) => scale.place(moment)))
      if (x - (places.at(-1) ?? -Infinity) >= CROSS_PITCH) places.push(x);
    const middle = bandTop - SIZE.crosses / 2 - 1;
    const draw = (x: number): string => (mark.isLost ? crossAt(x, middle, 3) : `M${num(x)} ${num(middle - 5)}v10`);
    return path(places.map(draw).join(""), mark.isLost ? "cross" : "risk");
  }
  if (mark.type !== "message" || mark.fate === "unsent") return "";
  const sender = lanes.find(({ lane }) => lane.node === mark.sender);
  if (sender === undefined) return "";
  const x = scale.place(mark.from);
  const start = sender.bandTop + (y > sender.bandTop ? SIZE.band : 0);
  const line = path(
    traceBehindLabels(
      [
        [x, start],
        [left, y],
      ],
      label,
      lanes,
    ),
    "line",
  );
  if (mark.fate === "dropped") return line;
  const angle = (Math.atan2(y - start, left - x) * 180) / Math.PI;
  return `${line}<path d="M2 0l-10 -4v8z" class="soft" transform="translate(${num(left)} ${num(y)})rotate(${num(angle)})"/>`;
}

/** A line to or from a mark, with a gap for each other label in its way. A stem may run along the edge of a mark. */
function traceBehindLabels(
  [from, to]: readonly [Point, Point],
  own: PlacedLabel,
  lanes: readonly PlacedLane[],
): string {
  const others = lanes.flatMap(({ labels }) => labels).filter((label) => label !== own);
  const boxes = others.flatMap((other) => {
    const { start, end } = measureExtent(other);
    const middle = other.side === "above" ? other.y - SIZE.above : other.y;
    const isAtEdge = from[0] === to[0] && [other.left, other.right].some((x) => Math.abs(x - from[0]) <= 1);
    return isAtEdge ? [] : { left: start, right: end, top: middle - 10, height: 20 };
  });
  return splitAround(from, to, boxes)
    .map((piece) => `M${piece.map((point) => point.map(num).join(" ")).join("L")}`)
    .join("");
}

function drawLabel({ mark, number, isBad, left, right, textLeft, side, y }: PlacedLabel): string {
  let shape = "";
  let style = "halo";
  if (mark.type === "operation") {
    shape = rect({ left, right, top: y - SIZE.pill / 2, height: SIZE.pill }, mark.tone, 5);
    style = side === "inside" ? `b on-${mark.tone}` : `halo ${mark.tone === "bad" ? "alarm" : "b"}`;
  } else if (mark.type === "event") {
    shape = `<circle cx="${num(left)}" cy="${num(y)}" r="4" class="${mark.isBad ? "bad" : "soft"}"/>`;
    if (mark.isBad) style = "halo alarm";
  } else if (mark.type === "writes") style = mark.isLost ? "halo alarm" : "halo b";
  else if (isInference(mark)) shape = `<circle cx="${num(left)}" cy="${num(y)}" r="4.5" class="unknown"/>`;
  else if (mark.fate !== "delivered") {
    shape =
      mark.fate === "dropped"
        ? path(crossAt(left, y, 4.5), "cross")
        : `<circle cx="${num(left)}" cy="${num(y)}" r="4.5" class="cross"/>`;
    style = "halo bad";
  }
  if (isInference(mark)) style = "halo guess";
  if (side !== "left") {
    const x = textLeft + (number === undefined ? 0 : SIZE.disc);
    const line = side === "above" ? y - SIZE.above : y;
    return shape + disc({ number, isBad }, textLeft, line) + text(mark.text, { x, y: line, style });
  }
  // The text ends at its mark, however wide the font is.
  const end = left - 9 - (number === undefined ? 0 : SIZE.disc);
  return `${shape}${disc({ number, isBad }, end + 5, y)}<g text-anchor="end">${text(mark.text, { x: end, y, style })}</g>`;
}

/** The times of the steps, and of other events where there is room. */
function drawAxis({ steps }: LaneFigure, { scale, bottom }: ClusterLayout): string {
  const ticks: { readonly x: number; readonly label: string }[] = [];
  const add = (moment: Moment): void => {
    const x = scale.place(moment);
    const label = formatSeconds(moment.time);
    const room = measureText(label, { size: 11.5 }) + 10;
    if (ticks.every((tick) => Math.abs(tick.x - x) >= room && tick.label !== label)) ticks.push({ x, label });
  };
  for (const moment of [...steps.filter(({ marks }) => marks.length > 0), ...scale.anchors]) add(moment);
  const marks = ticks.map(({ x }) => `M${num(x)} ${num(bottom)}v5`).join("");
  const labels = ticks.map(({ x, label }) => text(label, { x, y: bottom + 16, style: "small" })).join("");
  return `${path(`M0 ${num(bottom)}H${scale.width}${marks}`, "track")}<g text-anchor="middle">${labels}</g>`;
}
