import { formatSeconds } from "../../text/units.ts";
import { OVERVIEW, RunScale, tickLabel, ticksBy, tickStep, type RunFrame } from "../page/axis.ts";
import { measureText } from "./cluster-layout.ts";
import { coarseBands, type OverviewBand } from "./coarse-bands.ts";
import type { Latency } from "../model/fold-latency.ts";
import type { FaultWindow, Histogram, ReportModel, Track, WriteRow } from "../model/model.ts";
import { hasChanged } from "../model/state-at.ts";
import { listOverviewRows, type OverviewRow } from "./overview-rows.ts";
import { drawFailures, drawLatency, measureLatency } from "./svg-latency.ts";
import { paletteClasses, TONE_INKS, type Ink } from "../page/palette.ts";
import { SANS_FONT } from "../page/tokens.ts";
import { boxPath, num, SvgPen } from "./svg-pen.ts";
import type { SvgPicture, SvgRenderer } from "./svg-renderer.ts";
import { chooseTracks, drawTrack, TRACK_PITCH } from "./svg-tracks.ts";
import { shorten, shortSeconds } from "../../text/words.ts";
import { writeGaps, writeOverlaps } from "../../lab/pack/write-spans.ts";
import { findLaneMarks } from "../model/reachability.ts";

/** The part of a report that its overview shows. */
export type OverviewModel = Pick<
  ReportModel,
  | "endTime"
  | "lull"
  | "names"
  | "nodes"
  | "faults"
  | "links"
  | "writeRows"
  | "findings"
  | "acknowledgedPerSecond"
  | "droppedPerSecond"
> & { readonly latency?: Latency | undefined };

/** No overview has more marks than this, whatever the run: it must open anywhere. */
export const OVERVIEW_MARKS_MAX = 2_000;
// Each may take three marks: fill, hatch, words.
const BANDS_MAX = 500;
const PITCH = 17;
const BAND = 12;
const WRITE_PITCH = 29;
const COUNT_PITCH = 27;
const CALLS_MAX = 3;
const STRIPES_MAX = 2_000;
/** The width of the picture on a phone, and the least room for the names of its rows; px. */
const NARROW_WIDTH = 358;
const NARROW_NAME_MIN = 48;
/** The label of a tick needs this room on each side, px. */
const TICK_LABEL_ROOM = 18;

/** The whole run in one picture: who may write, bands of all nodes, the sides of a partition, faults, violations, counts per second. */
export function renderOverview(model: OverviewModel, renderer: SvgRenderer): string {
  const picture = drawOverview(model, renderer, OVERVIEW.width);
  picture.root
    .append("style")
    .text(
      `.fo{font-family:${SANS_FONT.replaceAll('"', "'")};font-variant-numeric:tabular-nums}${paletteClasses("fo-")}`,
    );
  return picture.serialize();
}

/** The same for a phone. It has no style of its own, so its page needs the wide one too. */
export function renderNarrowOverview(model: OverviewModel, renderer: SvgRenderer): string {
  return drawOverview(model, renderer, NARROW_WIDTH).serialize();
}

function drawOverview(model: OverviewModel, renderer: SvgRenderer, width: number): SvgPicture {
  const layout = layoutOf(model, width);
  const picture = renderer.create(width, layout.height);
  picture.root
    .attr("class", "fo")
    .attr("role", "img")
    .attr("aria-label", `The whole run, 0 to ${formatSeconds(model.endTime)}`);
  new Overview(model, layout, new SvgPen(picture.root)).draw();
  return picture;
}

interface Layout {
  readonly frame: RunFrame;
  readonly isNarrow: boolean;
  readonly writeTop: number;
  readonly rows: readonly (OverviewRow & { readonly top: number; readonly tracks: readonly Track[] })[];
  readonly latency: number;
  readonly bars: number;
  readonly height: number;
}

function layoutOf(model: OverviewModel, width: number): Layout {
  const isNarrow = width < OVERVIEW.width;
  const writeTop = 16 + (Math.max(0, ...model.faults.map(({ row }) => row)) + 1) * 15;
  const top = writeTop + Math.max(6, model.writeRows.length * WRITE_PITCH);
  const keepsAll = model.latency === undefined || findLaneMarks(model).cutOff.some(({ length }) => length > 0);
  const all = listOverviewRows(model);
  const chosen = chooseTracks(isNarrow ? [] : all.map(({ lane }) => lane), model);
  let bottom = top;
  const rows = all
    .map((row, i) => ({ ...row, tracks: chosen[i] ?? [] }))
    .filter(({ lane, tracks }) => keepsAll || hasChanged(lane) || tracks.length > 0)
    .map((row) => {
      const placed = { ...row, top: bottom };
      bottom += PITCH + (row.tracks.length === 0 ? 0 : row.tracks.length * TRACK_PITCH + 6);
      return placed;
    });
  const names = [...rows.map(({ lane }) => lane.id), ...model.writeRows.map(({ label }) => label)];
  const widest = Math.max(NARROW_NAME_MIN, ...names.map((name) => measureText(name, { size: 12 })));
  const frame = isNarrow ? { ...OVERVIEW, width, gutter: Math.min(OVERVIEW.gutter, widest + 18) } : OVERVIEW;
  const latency = bottom - (rows.length === 0 ? 26 : PITCH) + (isNarrow && model.latency !== undefined ? 38 : 26);
  const bars = latency + measureLatency(model.latency);
  const height = bars + listCounts(model, isNarrow).length * COUNT_PITCH + 24;
  return { frame, isNarrow, writeTop, rows, latency, bars, height };
}

/** The rows of counts. An empty one says something only where programs record who may write. */
function listCounts(
  model: OverviewModel,
  isNarrow: boolean,
): (readonly [name: string, counts: Histogram, height: number, ink: Ink])[] {
  const rows = [
    [isNarrow ? "writes/s" : "writes acked per s", model.acknowledgedPerSecond, 20, "wire"],
    [isNarrow ? "dropped" : "messages dropped", model.droppedPerSecond, 18, "fault-l"],
  ] as const;
  return rows.filter(([, { counts }]) => model.writeRows.length > 0 || counts.some((count) => count > 0));
}

class Overview {
  readonly #model: OverviewModel;
  readonly #layout: Layout;
  readonly #frame: RunFrame;
  readonly #pen: SvgPen;
  readonly #scale: RunScale;
  constructor(model: OverviewModel, layout: Layout, pen: SvgPen) {
    this.#model = model;
    this.#layout = layout;
    this.#frame = layout.frame;
    this.#pen = pen;
    this.#scale = new RunScale(model, layout.frame);
  }

  draw(): void {
    const { latency, faults } = this.#model;
    const place = { frame: this.#frame, top: this.#layout.latency, x: (time: number) => this.#x(time), faults };
    if (latency !== undefined) drawLatency(this.#pen, latency, place);
    this.#sides();
    this.#faults();
    this.#model.writeRows.forEach((row, index) => this.#writers(row, this.#layout.writeTop + index * WRITE_PITCH));
    this.#lanes();
    this.#bars();
    this.#axis();
    this.#violations();
    if (latency !== undefined) drawFailures(this.#pen, latency, place);
  }

  #x(time: number): number {
    return this.#scale.x(time);
  }

  /** Tints the lanes of the nodes that are cut off. */
  #sides(): void {
    const { cutOff } = findLaneMarks(this.#model);
    const stripes = this.#layout.rows.flatMap(({ top, members: [node = -1] }) =>
      (cutOff[node] ?? []).map(({ from, to }) =>
        boxPath(this.#x(from), top - (PITCH - BAND) / 2, this.#x(to) - this.#x(from), PITCH),
      ),
    );
    if (stripes.length > 0) this.#pen.area(stripes.slice(0, STRIPES_MAX).join(""), "fault");
  }

  #faults(): void {
    const bottom = this.#layout.height - 28;
    const bars = this.#model.faults.slice(0, 40).map((fault) => {
      const left = this.#x(fault.from);
      return {
        fault,
        left,
        right: Math.max(left + 1, this.#x(fault.to)),
        y: 6 + fault.row * 15,
      };
    });
    for (const { left, right, y } of bars) {
      this.#pen.path(`M${num(left)} ${num(y + 4)}V${num(y)}H${num(right)}V${num(y + 4)}`, "fault-l", 1.5);
      this.#pen.path([left, right].map((x) => `M${num(x)} ${num(y + 6)}V${num(bottom)}`).join(""), "ink3", 0.8, "1 3");
    }
    const taken = bars.map(({ left, right, y }) => ({ left, right, y }));
    for (const { fault, left: from, right: to, y } of bars) {
      const name = this.#nameFault(fault);
      for (const text of [
        shorten(`${name}, ${shortSeconds(fault.from)} to ${shortSeconds(fault.to)}`, 60),
        shorten(name, 60),
      ]) {
        const width = text.length * 6.3 + 12;
        const isFree = (left: number): boolean =>
          left > this.#frame.gutter &&
          left + width <= this.#frame.width &&
          !taken.some((other) => other.y === y && other.left < left + width && other.right > left);
        const left = to - from > width + 16 ? (from + to - width) / 2 : [to + 4, from - width - 4].find(isFree);
        if (left === undefined) continue;
        taken.push({ y, left, right: left + width });
        this.#pen.rect(left, y - 6, width, 12, "bg");
        // The width is an estimate, so a label beside its bracket is aligned towards it.
        if (left > to) this.#pen.text(left + 2, y + 4, text, "fault-x", { weight: 600 });
        else if (left < from) this.#pen.text(from - 6, y + 4, text, "fault-x", { weight: 600, anchor: "end" });
        else this.#pen.text(left + width / 2, y + 4, text, "fault-x", { weight: 600, anchor: "middle" });
        break;
      }
    }
  }

  #nameFault({ id, kind }: FaultWindow): string {
    if (kind === "flap" || kind === "partition") return kind === "flap" ? "network flaps" : "partition";
    return id === kind ? id : `${id}: ${kind}`;
  }

  #writers({ label, spans: writers }: WriteRow, y: number): void {
    const { names, faults } = this.#model;
    this.#pen.text(this.#frame.gutter - 14, y + 12.5, label, "ink", { size: 12, weight: 650, anchor: "end" });
    const single = writers.filter((span) => span.writers.length === 1);
    const boxes = single
      .map((span) => ({ a: this.#x(span.from), b: this.#x(span.to) }))
      .filter(({ a, b }) => b - a >= 0.3);
    if (boxes.length > 0) this.#pen.area(boxes.map(({ a, b }) => boxPath(a, y, b - a, 17)).join(""), "lead");
    for (const span of single) {
      const name = names[span.writers[0] as number] ?? "";
      const x = this.#x(span.from) + 8;
      if (this.#x(span.to) - x > name.length * 8 + 4)
        this.#pen.text(x, y + 12.5, name, "bg", { size: 12, weight: 650 });
    }
    let free = 0;
    const call = (from: number, to: number, text: string, ink: Ink): void => {
      const middle = (this.#x(from) + this.#x(to)) / 2;
      const width = text.length * 6.3;
      const side = middle + 10 + width <= this.#frame.width ? 1 : -1;
      const left = side > 0 ? middle + 10 : middle - 10 - width;
      if (Math.min(left, middle) < free) return;
      free = Math.max(left + width, middle) + 4;
      this.#pen.rect(left, y - 12, width, 11, "bg");
      this.#pen.path(`M${num(middle)} ${num(y - 2)}V${num(y - 7)}h${6 * side}`, ink, 1);
      this.#pen.text(middle + 10 * side, y - 3.5, text, ink, { weight: 650, ...(side < 0 && { anchor: "end" }) });
    };
    const overlaps = writeOverlaps(writers);
    overlaps.slice(0, 40).forEach((overlap, index) => {
      const a = this.#x(overlap.from) - 1;
      this.#pen.rect(a, y - 3, Math.max(5, this.#x(overlap.to) - a + 1), 23, "bad");
      if (index < CALLS_MAX)
        call(
          overlap.from,
          overlap.to,
          `${overlap.writers.length === 2 ? "both" : String(overlap.writers.length)} for ${formatSeconds(overlap.to - overlap.from)}`,
          "bad",
        );
    });
    const start = Math.min(...faults.map((fault) => fault.from));
    const gap = writeGaps(writers).find((candidate) => candidate.from >= start);
    if (overlaps.length === 0 && gap !== undefined)
      call(gap.from, gap.to, `nobody for ${formatSeconds(gap.to - gap.from)}`, "ink");
  }

  #lanes(): void {
    const budget = Math.floor(BANDS_MAX / Math.max(1, this.#layout.rows.length));
    for (const { lane, top: y, tracks } of this.#layout.rows) {
      this.#pen.text(this.#frame.gutter - 14, y + 10, lane.id, "ink", {
        size: 12,
        anchor: "end",
        ...(tracks[0] && { weight: 650 }),
      });
      for (const [i, track] of tracks.entries())
        drawTrack(this.#pen, track, { top: y + PITCH + i * TRACK_PITCH, x: (time) => this.#x(time) });
      const bands = coarseBands(lane, (time) => this.#x(time), budget);
      bands.forEach((band, place) => this.#band(band, y, bands[place + 1]));
      const edges = bands
        .filter((band) => band.left > this.#frame.gutter + 1)
        .map((band) => `M${num(band.left)} ${num(y)}v${BAND}`);
      if (edges.length > 0) this.#pen.path(edges.join(""), "bg", 1.5);
    }
  }

  #band(band: OverviewBand, y: number, next: OverviewBand | undefined): void {
    const { left, right } = band;
    const width = right - left;
    const { fill, text: ink, dashedEdge = "lead" } = TONE_INKS[band.tone];
    const isHatched = band.hatch !== "";
    if (band.hatch !== "") this.#pen.hatch(left, y, width, BAND, band.hatch);
    else this.#pen.rect(left, y, width, BAND, fill);
    if (!isHatched && ["pre-candidate", "pending", "plain"].includes(band.tone) && width > 2) {
      const edges = `M${num(left)} ${num(y + 0.5)}H${num(right)}M${num(left)} ${num(y + BAND - 0.5)}H${num(right)}`;
      if (band.tone === "plain") this.#pen.path(edges, "edge", 1);
      else this.#pen.path(edges, dashedEdge, 1, "3 2");
    }
    const placed = this.#placeLabel(band, next === undefined);
    if (placed === undefined) return;
    const { x, label } = placed;
    if (isHatched) this.#pen.rect(x - 4, y + 1, label.length * 5.8 + 8, BAND - 2, "bg");
    const labelInk = isHatched ? (band.hatch === "fence" ? "guard-x" : "ink") : ink;
    this.#pen.text(x, y + 9.8, label, labelInk, {
      size: 10.5,
      weight: band.tone === "leader" || isHatched ? 650 : 500,
    });
  }

  /** The longest label that fits in a band, clear of the lines of violations. That of the last band may run on after its end. */
  #placeLabel(band: OverviewBand, isLast: boolean): { readonly x: number; readonly label: string } | undefined {
    const left = this.#x(band.from);
    const end = isLast ? this.#frame.width - this.#frame.right : band.right;
    const lines = this.#model.findings.map(({ time }) => this.#x(time)).filter((x) => x > left && x < end);
    const starts = [left, ...lines.sort((a, b) => a - b)];
    const [state = ""] = band.words.split(", ");
    for (const label of [band.words, state, state.split(" of ")[0] ?? "", state.split(": ").at(-1) ?? ""].filter(
      Boolean,
    )) {
      const start = starts.find((x, i) => x < band.right + 8 && x + label.length * 5.8 + 14 < (starts[i + 1] ?? end));
      if (start !== undefined) return { x: start + 8, label };
    }
    return undefined;
  }

  #bars(): void {
    for (const [row, [name, histogram, height, ink]] of listCounts(this.#model, this.#layout.isNarrow).entries()) {
      const top = this.#layout.bars + row * COUNT_PITCH;
      this.#pen.text(this.#frame.gutter - 14, top + 9, name, "ink2", { anchor: "end" });
      const most = Math.max(1, ...histogram.counts);
      const rate = Number(((Math.max(0, ...histogram.counts) * 1e6) / histogram.bucket).toPrecision(3));
      this.#pen.text(this.#frame.gutter - 14, top + 21.5, `0–${rate}/s`, "ink3", { anchor: "end", size: 9.5 });
      const steps = histogram.counts.flatMap((count, index) => {
        if (count === 0) return [];
        const a = this.#x(index * histogram.bucket) + 0.6;
        const b = this.#x(Math.min(this.#model.endTime, (index + 1) * histogram.bucket)) - 0.6;
        const tall = Math.max(1, (count / most) * height);
        return [`M${num(a)} ${num(top + 20)}v${num(-tall)}H${num(Math.max(a + 0.5, b))}v${num(tall)}Z`];
      });
      this.#pen.rect(
        this.#frame.gutter,
        top + 20,
        this.#frame.width - this.#frame.right - this.#frame.gutter,
        1,
        "edge",
      );
      if (steps.length > 0) this.#pen.area(steps.join(""), ink);
    }
  }

  #axis(): void {
    const y = this.#layout.height - 4;
    const { endTime, lull } = this.#model;
    const step = tickStep(this.#scale.length, this.#layout.isNarrow ? 4 : 8);
    const periods =
      lull === undefined
        ? [{ from: 0, to: endTime }]
        : [
            { from: 0, to: lull.from },
            { from: lull.to, to: endTime },
          ];
    let taken = { left: -Infinity, right: -Infinity };
    if (lull !== undefined) {
      const left = this.#x(lull.from);
      const right = this.#x(lull.to);
      this.#pen.path(`M${num(left)} ${num(y - 19)}H${num(right)}`, "ink3", 1, "2 4");
      const text = `no request for ${Math.round((lull.to - lull.from) / 1e6)} s`;
      const half = text.length * 3;
      const middle = Math.min(this.#frame.width - half, (left + right) / 2);
      this.#pen.text(middle, y - 2, text, "ink3", { anchor: "middle" });
      taken = { left: middle - half, right: middle + half };
    }
    for (const at of periods.flatMap(({ from, to }) => ticksBy(from, to, step))) {
      const x = this.#x(at);
      this.#pen.path(`M${num(x)} ${num(y - 21)}v5`, "edge", 1);
      if (x > taken.left - TICK_LABEL_ROOM && x < taken.right + TICK_LABEL_ROOM) continue;
      const isLast = x > this.#frame.width - 16;
      this.#pen.text(x, y - 2, tickLabel(at, step), "ink3", at === 0 ? {} : { anchor: isLast ? "end" : "middle" });
    }
  }

  #violations(): void {
    const { rows, writeTop, bars } = this.#layout;
    const rules = this.#model.findings.map(
      (finding) => `M${num(this.#x(finding.time))} ${num((rows[0]?.top ?? writeTop) - 6)}V${num(bars - 8)}`,
    );
    if (rules.length > 0) this.#pen.path(rules.join(""), "bad", 1.5);
  }
}
