// The strip of the whole run: its faults, its leaders and its traffic, under a brush that sets the visible range.
import type { CSSProperties, JSX } from "preact";
import { useMemo, useRef } from "preact/hooks";
import { listWords, plural, shortSeconds } from "../../../text/words.ts";
import type { ReportModel } from "../../model/model.ts";
import { bandsOf, firstAfter } from "../../model/state-at.ts";
import { RunScale, ticksBy, tickLabel, tickStep } from "../../page/axis.ts";
import { describeRange } from "../draw-axis.ts";
import { listFaultPeriods } from "../draw-faults.ts";
import { measureText } from "../measure-text.ts";
import type { Interval } from "../../../trace/annotations.ts";
import type { Store } from "../store.ts";
import { findPlot, isNarrow, type Span } from "../view.ts";
import { px, useSize, type PaneProps } from "./parts.tsx";

const HEIGHT = 58;
const BAR_PITCH = 9;
const BAR_HEIGHT = 10;
const TICK_DISTANCE = 90;
/** A pointer that moves less than this, in px, clicks. */
const DRAG_MIN = 4;
/** The brush is never narrower than this, px. */
const BRUSH_MIN = 10;
/** A label keeps this distance from the middle of a handle or of a failure's disc, px. */
const CLEARANCE = 6;

interface Scale extends Span {
  readonly x: (time: number) => number;
  readonly time: (x: number) => number;
}

/** The scale of `overview.svg`, which shortens a long wait. */
function createScale(run: Pick<ReportModel, "endTime" | "lull">, { left, right }: Span): Scale {
  const scale = new RunScale(run, { width: right, gutter: left, right: 0 });
  return { left, right, x: (time) => scale.x(time), time: (x) => scale.time(x) };
}

export function Overview({ store }: PaneProps): JSX.Element {
  const box = useRef<HTMLDivElement>(null);
  const { width } = useSize(box);
  const { model } = store.run;
  const { endTime, window, cursor } = store;
  const scale = useMemo(() => createScale({ endTime, lull: model.lull }, findPlot(width)), [model, endTime, width]);
  const leaders = useMemo(() => listLeaders(model, scale), [model, scale]);
  const picture = useMemo(
    () => <Picture model={model} endTime={endTime} scale={scale} width={width} leaders={leaders} />,
    [model, endTime, scale, width, leaders],
  );
  const middle = (scale.x(window.from) + scale.x(window.to)) / 2;
  const left = Math.min(scale.x(window.from), middle - BRUSH_MIN / 2);
  const right = Math.max(scale.x(window.to), middle + BRUSH_MIN / 2);
  const failures = [...new Set(model.findings.map(({ time }) => Math.round(scale.x(time))))];
  const obstacles = [left, right, ...failures].sort((a, b) => a - b);
  const slider = (part: BrushPart, label: string, style: CSSProperties): JSX.Element => (
    <div
      class={`brush ${part}`}
      style={style}
      data-part={part}
      role="slider"
      tabIndex={0}
      aria-label={label}
      aria-valuemin={0}
      aria-valuemax={endTime}
      aria-valuenow={Math.round(part === "to" ? window.to : window.from)}
      aria-valuetext={describeRange(window)}
      onKeyDown={(event) => moveByKey(store, part, event)}
    />
  );
  return (
    <div id="overview" ref={box} onPointerDown={(event) => drag(store, scale, event)}>
      {width > 0 && (
        <svg width={width} height={HEIGHT} aria-hidden="true">
          {picture}
          {leaders.map((leader) => (
            <LeaderLabel leader={leader} obstacles={obstacles} />
          ))}
        </svg>
      )}
      <i class="cursor" style={{ left: px(scale.x(cursor)) }} />
      {slider("range", "Visible range", { left: px(left), width: px(right - left) })}
      {slider("from", "Start of the visible range", { left: px(left - 7) })}
      {slider("to", "End of the visible range", { left: px(right - 3) })}
      <svg class="failures" width={width} height={HEIGHT} aria-hidden="true">
        {failures.map((x) => (
          <g class="failure" transform={`translate(${x} 34)`}>
            <circle r={7} />
            <path d="M-2.3-2.3l4.6 4.6m0-4.6l-4.6 4.6" />
          </g>
        ))}
      </svg>
    </div>
  );
}

type BrushPart = "range" | "from" | "to";

function moveBrush({ from, to }: Interval, part: BrushPart, shift: number): [from: number, to: number] {
  if (part === "from") return [Math.max(0, Math.min(from + shift, to - 1)), to];
  return part === "to" ? [from, Math.max(to + shift, from + 1)] : [from + shift, to + shift];
}

function moveByKey({ window }: Store, part: BrushPart, event: KeyboardEvent): void {
  const direction = event.key === "ArrowRight" ? 1 : event.key === "ArrowLeft" ? -1 : 0;
  if (direction === 0) return;
  event.preventDefault();
  window.show(...moveBrush(window, part, (direction * (window.to - window.from)) / 10));
}

/** A drag moves the brush or one of its ends, or draws a new one. A click beside the brush moves it there, with the cursor. */
function drag(store: Store, scale: Scale, down: PointerEvent): void {
  const strip = down.currentTarget as HTMLElement;
  const part = (down.target as HTMLElement).dataset["part"] as BrushPart | undefined;
  const xOf = ({ clientX }: PointerEvent): number => clientX - strip.getBoundingClientRect().left;
  const timeOf = (event: PointerEvent): number => Math.max(0, Math.min(store.endTime, scale.time(xOf(event))));
  if (down.button !== 0 || (part === undefined && xOf(down) < scale.left - DRAG_MIN)) return;
  const { window } = store;
  const before = { from: window.from, to: window.to };
  const start = timeOf(down);
  // A brush over the whole run cannot move, so a drag in it draws a new one.
  const moved = part === "range" && before.to - before.from >= store.endTime ? undefined : part;
  let hasMoved = false;
  strip.setPointerCapture(down.pointerId);
  strip.onpointermove = (event) => {
    hasMoved ||= Math.abs(event.clientX - down.clientX) >= DRAG_MIN;
    const now = timeOf(event);
    if (!hasMoved) return;
    if (moved === undefined) window.show(Math.min(start, now), Math.max(start, now));
    else window.show(...moveBrush(before, moved, now - start));
  };
  strip.onpointerup = strip.onpointercancel = ({ type }) => {
    strip.onpointermove = strip.onpointerup = strip.onpointercancel = null;
    if (!hasMoved && type === "pointerup") store.goTo(start);
  };
}

interface Leader extends Span {
  readonly names: readonly string[];
}

interface PictureProps {
  readonly leaders: readonly Leader[];
  readonly model: ReportModel;
  readonly endTime: number;
  readonly scale: Scale;
  readonly width: number;
}

function Picture({ model, endTime, scale, width, leaders }: PictureProps): JSX.Element {
  const narrow = isNarrow(width);
  const boxes = (periods: readonly Interval[], top: number, height: number): string =>
    periods
      .map(
        ({ from, to }) =>
          `M${scale.x(from)} ${top}h${Math.max(2, scale.x(to) - scale.x(from))}v${height}H${scale.x(from)}z`,
      )
      .join("");
  const messages = plural(model.messages.sent.length + model.left.messages, "message");
  const length = shortSeconds(endTime);
  const start = narrow ? 10 : 16;
  return (
    <g>
      <text x={start} y={25} class="name">
        {narrow ? "Run" : "Whole run"}
      </text>
      <text x={start} y={41}>
        {narrow
          ? length
          : measureText(`${length} · ${messages}`) < scale.left - start - 16
            ? `${length} · ${messages}`
            : messages}
      </text>
      {listTicks(model, endTime, scale).map(({ x, text }) => (
        <text x={x} y={13} text-anchor={x < scale.left + 1 ? "start" : x > scale.right - 12 ? "end" : "middle"}>
          {text}
        </text>
      ))}
      <path
        class="faults"
        d={boxes(
          model.faults.flatMap((fault) => listFaultPeriods(fault)),
          20,
          4,
        )}
      />
      {leaders.map(({ left, right }) => (
        <rect class="leader" x={left} y={27} width={Math.max(1, right - left - 1)} height={13} rx={3} />
      ))}
      {model.lull !== undefined && (
        <path class="lull" d={`M${scale.x(model.lull.from)} 34H${scale.x(model.lull.to)}`}>
          <title>A long time without requests, shortened</title>
        </path>
      )}
      <path class="traffic" d={drawTraffic(model, scale)} />
    </g>
  );
}

/** The name of a leader, in the widest part of its bar between the obstacles, which are in ascending order. */
function LeaderLabel({
  leader: { left, right, names },
  obstacles,
}: {
  readonly leader: Leader;
  readonly obstacles: readonly number[];
}): JSX.Element | null {
  let widest = { room: 0, middle: 0 };
  for (let place = 0; place <= obstacles.length; place++) {
    const from = Math.max(left, (obstacles[place - 1] ?? -Infinity) + CLEARANCE);
    const to = Math.min(right, (obstacles[place] ?? Infinity) - CLEARANCE);
    const room = to - from - 6;
    if (room > widest.room) widest = { room, middle: (from + to) / 2 };
  }
  const { room, middle } = widest;
  if (room === 0) return null;
  const text = [
    `${listWords(names)} ${names.length > 1 ? "lead" : "leads"}`,
    names.join(", "),
    ...(names.length > 1 ? [`×${names.length}`] : []),
  ].find((one) => measureText(one, 600) < room);
  return text === undefined ? null : (
    <text class="leader" x={middle} y={37.5} text-anchor="middle">
      {text}
    </text>
  );
}

function listTicks({ lull }: ReportModel, endTime: number, scale: Scale): { x: number; text: string }[] {
  const step = tickStep(
    new RunScale({ endTime, lull }).length,
    Math.max(3, (scale.right - scale.left) / TICK_DISTANCE + 1),
  );
  const times =
    lull === undefined
      ? ticksBy(0, endTime, step)
      : [...ticksBy(0, lull.from, step), ...ticksBy(lull.to, endTime, step)];
  const places: { x: number; text: string }[] = [];
  for (const time of times) {
    const x = scale.x(time);
    if (x - (places.at(-1)?.x ?? -Infinity) > 56) places.push({ x, text: tickLabel(time, step) });
  }
  return places;
}

/** The terms of the leaders of the first cluster that has any. Terms that overlap share a bar for that time. */
function listLeaders({ nodes }: ReportModel, scale: Scale): Leader[] {
  const terms = nodes.flatMap((lane) =>
    bandsOf(lane).flatMap(({ from, to, tone }) =>
      tone === "leader" ? { left: scale.x(from), right: scale.x(to), lane } : [],
    ),
  );
  const edges = terms
    .filter(({ lane }) => lane.cluster === terms[0]?.lane.cluster)
    .flatMap((term) => [term.left, term.right].map((x) => ({ x, term })))
    .sort((a, b) => a.x - b.x);
  const open = new Set<(typeof terms)[number]>();
  const leaders = edges.map(({ x, term }, place) => {
    if (!open.delete(term)) open.add(term);
    return { left: x, right: edges[place + 1]?.x ?? x, names: [...open].map(({ lane }) => lane.id) };
  });
  return leaders.filter(({ left, right, names }) => names.length > 0 && right - left >= 1);
}

function drawTraffic({ messages }: ReportModel, scale: Scale): string {
  const bars = Math.max(1, Math.floor((scale.right - scale.left) / BAR_PITCH));
  const pitch = (scale.right - scale.left) / bars;
  const sentBefore = (bar: number): number =>
    bar === 0 ? 0 : firstAfter(messages.sent, scale.time(scale.left + bar * pitch));
  const counts = Array.from({ length: bars }, (_, bar) => sentBefore(bar + 1) - sentBefore(bar));
  const most = Math.max(1, ...counts);
  return counts
    .map((count, bar) =>
      count === 0
        ? ""
        : `M${scale.left + bar * pitch} 53v${-Math.max(1, (BAR_HEIGHT * count) / most)}h${pitch - 1}V53z`,
    )
    .join("");
}
