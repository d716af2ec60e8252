import { formatSeconds } from "../../trace/units.ts";
import { OVERVIEW, RunScale, tickLabel, ticksBy, tickStep } from "../page/axis.ts";
import { coarseBands, type OverviewBand } from "./coarse-bands.ts";
import type { Latency } from "../model/fold-latency.ts";
import type { Histogram, ReportModel, WriteRow } from "../model/model.ts";
import { hasChanged, listCutOff } from "../model/state-at.ts";
import { drawLatency, measureLatency } from "./svg-latency.ts";
import { paletteClasses, TONE_INKS, type Ink } from "../page/palette.ts";
import { SANS_FONT } from "../page/tokens.ts";
import { boxPath, num, SvgPen } from "./svg-pen.ts";
import type { SvgRenderer } from "./svg-renderer.ts";
import { shorten, shortSeconds } from "../../trace/words.ts";
import { writeGaps, writeOverlaps } from "../../lab/pack/write-spans.ts";

/** The part of a report that its overview shows. */
export type OverviewModel = Pick<
  ReportModel,
  | "endTime"
  | "lull"
  | "names"
  | "nodes"
  | "faults"
  | "partitions"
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
const TINTED_MAX = 40;
const STRIPES_MAX = 2_000;

/** The whole run in one picture: who may write, bands of all nodes, the sides of a partition, faults, violations, counts per second. */
export function renderOverview(whole: OverviewModel, renderer: SvgRenderer): string {
  // Partitions name their nodes by index.
  const keepsAll = whole.latency === undefined || whole.partitions.length > 0;
  const model = keepsAll ? whole : { ...whole, nodes: whole.nodes.filter(hasChanged) };
  const faultRows = Math.max(1, ...model.faults.map((fault) => fault.row + 1));
  const layout = layoutOf(model, faultRows);
  const picture = renderer.create(OVERVIEW.width, layout.height);
  picture.root
    .attr("class", "fo")
    .attr("role", "img")
    .attr("aria-label", `The whole run, 0 to ${formatSeconds(model.endTime)}`);
  picture.root
    .append("style")
    .text(
      `.fo{font-family:${SANS_FONT.replaceAll('"', "'")};font-variant-numeric:tabular-nums}${paletteClasses("fo-")}`,
    );
  new Overview(model, layout, new SvgPen(picture.root)).draw();
  return picture.serialize();
}

interface Layout {
  readonly writeTop: number;
  readonly lanes: readonly number[];
  readonly latency: number;
  readonly bars: number;
  readonly height: number;
}

function layoutOf(model: OverviewModel, faultRows: number): Layout {
  const writeTop = 16 + faultRows * 15;
  const top = writeTop + Math.max(6, model.writeRows.length * WRITE_PITCH);
  const lanes = model.nodes.map((_, index) => top + index * PITCH);
  const latency = (lanes[lanes.length - 1] ?? top - 26) + 26;
  const bars = latency + measureLatency(model.latency);
  return { writeTop, lanes, latency, bars, height: bars + listCounts(model).length * COUNT_PITCH + 24 };
}

/** The rows of counts. An empty one says something only where programs record who may write. */
function listCounts(model: OverviewModel): (readonly [name: string, counts: Histogram, height: number, ink: Ink])[] {
  const rows = [
    ["writes acked per s", model.acknowledgedPerSecond, 20, "wire"],
    ["messages dropped", model.droppedPerSecond, 18, "fault-l"],
  ] as const;
  return rows.filter(([, { counts }]) => model.writeRows.length > 0 || counts.some((count) => count > 0));
}

class Overview {
  readonly #model: OverviewModel;
  readonly #layout: Layout;
  readonly #pen: SvgPen;
  readonly #scale: RunScale;
  constructor(model: OverviewModel, layout: Layout, pen: SvgPen) {
    this.#model = model;
    this.#layout = layout;
    this.#pen = pen;
    this.#scale = new RunScale(model);
  }

  draw(): void {
    const { latency, faults } = this.#model;
    if (latency !== undefined)
      drawLatency(this.#pen, latency, { top: this.#layout.latency, x: (time) => this.#x(time), faults });
    this.#sides();
    this.#faults();
    this.#model.writeRows.forEach((row, index) => this.#writers(row, this.#layout.writeTop + index * WRITE_PITCH));
    this.#lanes();
    this.#bars();
    this.#axis();
    this.#violations();
  }

  #x(time: number): number {
    return this.#scale.x(time);
  }

  /** Tints the lanes of the nodes that a partition cuts off from the largest side. */
  #sides(): void {
    const stripes = this.#model.partitions.slice(0, TINTED_MAX).flatMap((partition) =>
      listCutOff(partition).flatMap((node) => {
        const top = (this.#layout.lanes[node] ?? 0) - (PITCH - BAND) / 2;
        return partition.cuts.map(({ from, to }) => boxPath(this.#x(from), top, this.#x(to) - this.#x(from), PITCH));
      }),
    );
    if (stripes.length > 0) this.#pen.area(stripes.slice(0, STRIPES_MAX).join(""), "fault");
  }

  #faults(): void {
    const bottom = this.#layout.height - 28;
    const labelled = this.#model.faults.slice(0, 40);
    const taken: { readonly row: number; readonly left: number; readonly right: number }[] = [];
    for (const fault of labelled) {
      const a = this.#x(fault.from);
      const b = Math.max(a + 1, this.#x(fault.to));
      const y = 5 + fault.row * 15;
      this.#pen.path(`M${num(a)} ${num(y + 4)}V${num(y)}H${num(b)}V${num(y + 4)}`, "fault-l", 1.5);
      this.#pen.path([a, b].map((x) => `M${num(x)} ${num(y + 6)}V${num(bottom)}`).join(""), "ink3", 0.8, "1 3");
      const isCut = this.#model.partitions.some((partition) => partition.fault === fault.id);
      const name = isCut
        ? fault.kind === "flap"
          ? "network flaps"
          : "partition"
        : fault.id === fault.kind
          ? fault.id
          : `${fault.id}: ${fault.kind}`;
      const text = shorten(`${name}, ${shortSeconds(fault.from)} to ${shortSeconds(fault.to)}`, 60);
      const width = text.length * 6.3 + 12;
      const isInside = b - a > width + 16;
      const isFree = (left: number): boolean =>
        left > OVERVIEW.gutter &&
        left + width <= OVERVIEW.width &&
        !taken.some((other) => other.row === fault.row && other.left < left + width && other.right > left) &&
        !labelled.some(
          (other) =>
            other !== fault &&
            other.row === fault.row &&
            this.#x(other.from) < left + width &&
            this.#x(other.to) > left,
        );
      const left = isInside ? (a + b) / 2 - width / 2 : [b + 4, a - width - 4].find(isFree);
      if (left === undefined) continue;
      taken.push({ row: fault.row, left, right: left + width });
      this.#pen.rect(left, y - 6, width, 12, "bg");
      this.#pen.text(left + width / 2, y + 4, text, "fault-x", { weight: 600, anchor: "middle" });
    }
  }

  #writers({ label, spans: writers }: WriteRow, y: number): void {
    const { names, faults } = this.#model;
    this.#pen.text(OVERVIEW.gutter - 14, y + 12.5, label, "ink", { size: 12, weight: 650, anchor: "end" });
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
    const call = (from: number, to: number, text: string, ink: Ink): void => {
      const middle = (this.#x(from) + this.#x(to)) / 2;
      const right = middle + 6;
      this.#pen.path(`M${num(middle)} ${num(y - 2)}V${num(y - 7)}H${num(right)}`, ink, 1);
      this.#pen.text(right + 4, y - 3.5, text, ink, { weight: 650 });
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
    const budget = Math.floor(BANDS_MAX / Math.max(1, this.#model.nodes.length));
    this.#model.nodes.forEach((lane, index) => {
      const y = this.#layout.lanes[index] as number;
      this.#pen.text(OVERVIEW.gutter - 14, y + 10, lane.id, "ink", { size: 12, anchor: "end" });
      const bands = coarseBands(lane, (time) => this.#x(time), budget);
      bands.forEach((band, place) => this.#band(band, y, bands[place + 1]));
      const edges = bands
        .filter((band) => band.left > OVERVIEW.gutter + 1)
        .map((band) => `M${num(band.left)} ${num(y)}v${BAND}`);
      if (edges.length > 0) this.#pen.path(edges.join(""), "bg", 1.5);
    });
  }

  #band(band: OverviewBand, y: number, next: OverviewBand | undefined): void {
    const { left, right } = band;
    const width = right - left;
    const { fill, text: ink } = TONE_INKS[band.tone];
    const isHatched = band.hatch !== "";
    if (band.hatch !== "") this.#pen.hatch(left, y, width, BAND, band.hatch);
    else this.#pen.rect(left, y, width, BAND, fill);
    if (!isHatched && (band.tone === "pre-candidate" || band.tone === "plain") && width > 2) {
      const edges = `M${num(left)} ${num(y + 0.5)}H${num(right)}M${num(left)} ${num(y + BAND - 0.5)}H${num(right)}`;
      if (band.tone === "plain") this.#pen.path(edges, "edge", 1);
      else this.#pen.path(edges, "lead", 1, "3 2");
    }
    const x = this.#x(band.from) + 8;
    const room = (next === undefined ? OVERVIEW.width - OVERVIEW.right : right) - x;
    const label = [band.words, band.letter].find((text) => text !== "" && text.length * 5.8 + 6 < room);
    if (label === undefined) return;
    if (isHatched) this.#pen.rect(x - 4, y + 1, label.length * 5.8 + 8, BAND - 2, "bg");
    const labelInk = isHatched ? (band.hatch === "fence" ? "guard-x" : "ink") : ink;
    this.#pen.text(x, y + 9.8, label, labelInk, {
      size: 10.5,
      weight: band.tone === "leader" || isHatched ? 650 : 500,
    });
  }

  #bars(): void {
    for (const [row, [name, histogram, height, ink]] of listCounts(this.#model).entries()) {
      const top = this.#layout.bars + row * COUNT_PITCH;
      this.#pen.text(OVERVIEW.gutter - 14, top + 17, name, "ink2", { anchor: "end" });
      const most = Math.max(1, ...histogram.counts);
      const steps = histogram.counts.flatMap((count, index) => {
        if (count === 0) return [];
        const a = this.#x(index * histogram.bucket) + 0.6;
        const b = this.#x(Math.min(this.#model.endTime, (index + 1) * histogram.bucket)) - 0.6;
        const tall = Math.max(1, (count / most) * height);
        return [`M${num(a)} ${num(top + 20)}v${num(-tall)}H${num(Math.max(a + 0.5, b))}v${num(tall)}Z`];
      });
      this.#pen.rect(OVERVIEW.gutter, top + 20, OVERVIEW.width - OVERVIEW.right - OVERVIEW.gutter, 1, "edge");
      if (steps.length > 0) this.#pen.area(steps.join(""), ink);
    }
  }

  #axis(): void {
    const y = this.#layout.height - 4;
    const { endTime, lull } = this.#model;
    const step = tickStep(this.#scale.length, 8);
    const periods =
      lull === undefined
        ? [{ from: 0, to: endTime }]
        : [
            { from: 0, to: lull.from },
            { from: lull.to, to: endTime },
          ];
    if (lull !== undefined) {
      const left = this.#x(lull.from);
      const right = this.#x(lull.to);
      this.#pen.path(`M${num(left)} ${num(y - 19)}H${num(right)}`, "ink3", 1, "2 4");
      this.#pen.text((left + right) / 2, y - 2, `no request for ${Math.round((lull.to - lull.from) / 1e6)} s`, "ink3", {
        anchor: "middle",
      });
    }
    for (const at of periods.flatMap(({ from, to }) => ticksBy(from, to, step))) {
      const x = this.#x(at);
      this.#pen.path(`M${num(x)} ${num(y - 21)}v5`, "edge", 1);
      const isLast = x > OVERVIEW.width - 30;
      this.#pen.text(x, y - 2, tickLabel(at, step), "ink3", at === 0 ? {} : { anchor: isLast ? "end" : "middle" });
    }
  }

  #violations(): void {
    const { lanes, writeTop, bars } = this.#layout;
    const rules = this.#model.findings.map(
      (finding) => `M${num(this.#x(finding.time))} ${num((lanes[0] ?? writeTop) - 6)}V${num(bars - 8)}`,
    );
    if (rules.length > 0) this.#pen.path(rules.join(""), "bad", 1.5);
  }
}
