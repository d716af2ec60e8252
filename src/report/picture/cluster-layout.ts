// Places the marks of a cluster's figure: rows for faults and conflicts, and under them a lane for each node.
// A lane has its roles in a band, and above the band as many rows of labels as it takes to keep them apart.
import { numberRepeats } from "../model/distinct-names.ts";
import type {
  ConflictMark,
  EventMark,
  FaultMark,
  Lane,
  Mark,
  MessageMark,
  OperationMark,
  WritesMark,
} from "../../results/cluster-explanation.ts";
import { MomentScale } from "./moment-scale.ts";
import type { LaneFigure } from "../../results/run-account.ts";

/** Sizes in px. */
export const SIZE = {
  row: 27,
  above: 21,
  pill: 23,
  band: 18,
  crosses: 15,
  disc: 23,
  padding: 8,
  laneGap: 12,
  axis: 26,
} as const;

/** Where a replica has recorded that it leads, the guesses about its replicas would only cover that fact. */
export function withoutNeedlessGuesses(figure: LaneFigure): LaneFigure {
  const known = figure.lanes.filter(({ bands }) => bands.some(({ tone }) => tone === "leader"));
  const lanes = figure.lanes.map((lane) =>
    known.some(({ replicaSet }) => replicaSet === lane.replicaSet)
      ? { ...lane, bands: lane.bands.filter(({ tone }) => tone !== "inferred") }
      : lane,
  );
  return { ...figure, lanes };
}

export type LaneMark = OperationMark | EventMark | MessageMark | WritesMark;

/** A mark with the number of its step, if it is the one that shows it. */
export interface Numbered<Kind extends Mark> {
  readonly mark: Kind;
  readonly number: number | undefined;
  readonly isBad: boolean;
}

export interface PlacedLabel extends Numbered<LaneMark> {
  /** The extent of a bar; both are the same for an event. */
  readonly left: number;
  readonly right: number;
  /** Where the number and the text begin, and the side of the mark on which they are. */
  readonly textLeft: number;
  readonly side: "inside" | "left" | "right" | "above";
  /** The middle of its row. */
  readonly y: number;
}

export interface PlacedLane {
  readonly lane: Lane;
  readonly top: number;
  readonly bandTop: number;
  readonly labels: readonly PlacedLabel[];
}

export interface PlacedBar extends Numbered<FaultMark | ConflictMark> {
  readonly top: number;
  readonly spans: readonly { readonly left: number; readonly right: number }[];
  /** The width of its number and its text, and where they stand. */
  readonly need: number;
  readonly name: string;
  readonly side: "inside" | "right" | "left" | "below";
}

export interface ClusterLayout {
  /** The width of the names. The scale begins after them. */
  readonly gutter: number;
  readonly scale: MomentScale;
  readonly bars: readonly PlacedBar[];
  readonly barsBottom: number;
  readonly lanes: readonly PlacedLane[];
  /** The end of the last lane. */
  readonly bottom: number;
}

const GUTTER_MIN = 84;
const GUTTER_MAX = 150;
/** Distance between a point and its text, and between two labels. */
const SPACE = 9;

/** An estimate for the widest common font, DejaVu Sans. Text is narrower in the others. */
export function measureText(text: string, { size = 13, isBold = false } = {}): number {
  let ems = 0;
  for (const letter of text) {
    if (/[ilfjtr.,:;'"|!() [\]-]/.test(letter)) ems += 0.36;
    else if (/[mwMW%@→✓…]/.test(letter) || letter > "\u2e7f") ems += 0.95;
    else ems += /[A-Z]/.test(letter) ? 0.7 : 0.63;
  }
  return ems * size * (isBold ? 1.12 : 1);
}

function nameBar(mark: FaultMark | ConflictMark): string {
  return mark.type === "fault" ? mark.kind : mark.name;
}

export function layOutCluster(figure: LaneFigure, width: number): ClusterLayout {
  const marks = numberMarks(figure);
  const barMarks = (["fault", "conflict"] as const).flatMap((type) =>
    marks.filter((one): one is Numbered<FaultMark | ConflictMark> => one.mark.type === type),
  );
  const barNames = numberRepeats(barMarks.map(({ mark }) => nameBar(mark)));
  const names = [...figure.lanes.map(({ node }) => node), ...barNames];
  const widest = Math.max(...names.map((name) => measureText(name, { isBold: true })));
  const gutter = Math.round(Math.min(GUTTER_MAX, Math.max(GUTTER_MIN, widest + 14)));
  const scale = new MomentScale(figure, {
    width: width - gutter,
    margin: width > 1_000 ? 84 : 40,
    gap: width > 1_000 ? 14 : 7,
    stop: 78,
    measure: (mark) => measureNeed(marks.find((one) => one.mark === mark) as Numbered<Mark>),
  });

  let top = 0;
  const bars = barMarks.map((one, i): PlacedBar => {
    const bar = { ...one, ...placeBar(one, scale), name: barNames[i] as string, top: top + 2 };
    top += bar.side === "below" ? 2 * SIZE.row - 4 : SIZE.row;
    return bar;
  });
  const barsBottom = top;
  if (bars.length > 0) top += SIZE.laneGap;
  const lanes = figure.lanes.map((lane): PlacedLane => {
    const own = marks.filter((one): one is Numbered<LaneMark> => "node" in one.mark && one.mark.node === lane.node);
    const rows = packRows(own.map((one) => placeLabel(one, scale)));
    const crosses = own.some(({ mark }) => mark.type === "writes") ? SIZE.crosses : 0;
    let bottom = top;
    const labels = rows.toReversed().flatMap((row) => {
      bottom += row.some(({ side }) => side === "above") ? SIZE.row + SIZE.above : SIZE.row;
      return row.map((label) => ({ ...label, y: bottom - SIZE.row / 2 }));
    });
    const placed = { lane, top, bandTop: bottom + crosses, labels };
    top = placed.bandTop + SIZE.band + SIZE.laneGap;
    return placed;
  });
  return { gutter, scale, bars, barsBottom, lanes, bottom: top - SIZE.laneGap / 2 };
}

/** The words of a bar are in it if they fit, else beside it, else in a line of their own. */
function placeBar(
  { mark, number }: Numbered<FaultMark | ConflictMark>,
  scale: MomentScale,
): Pick<PlacedBar, "spans" | "need" | "side"> {
  const periods = mark.type === "fault" ? mark.periods : [mark];
  const spans = periods.map((period) => scale.span(period)).filter(({ left }) => left < scale.width);
  const left = spans[0]?.left ?? 0;
  const right = Math.max(left + 3, spans.at(-1)?.right ?? 0);
  const need =
    (number === undefined ? 0 : SIZE.disc) +
    measureText(mark.text, { isBold: mark.type === "conflict" }) +
    SIZE.padding +
    4;
  const rooms = { inside: spans.length === 1 ? right - left : 0, right: scale.width - right, left };
  const side = (["inside", "right", "left"] as const).find((one) => rooms[one] >= need) ?? "below";
  return { spans, need, side };
}

/** A step's number is on its first mark, and on each other one that is no detail of that. */
function numberMarks({ steps }: LaneFigure): Numbered<Mark>[] {
  return steps.flatMap(({ marks, isBad = false }, i) =>
    marks.map((mark, place) => {
      const isDetail =
        mark.type === "message" ||
        mark.type === "writes" ||
        (mark.type === "event" && (mark.looksBack ?? mark.isBad) === true);
      const isNumbered = place === 0 || !isDetail;
      return { mark, number: isNumbered ? i + 1 : undefined, isBad };
    }),
  );
}

function measureLabel({ mark, number }: Numbered<LaneMark>): number {
  const isBold = mark.type === "operation" || mark.type === "writes" || (mark.type === "event" && mark.isBad === true);
  return measureText(mark.text, { isBold }) + (number === undefined ? 0 : SIZE.disc);
}

function measureNeed(one: Numbered<Mark>): number {
  switch (one.mark.type) {
    case "operation":
      return measureLabel(one as Numbered<OperationMark>) + 2 * SIZE.padding;
    case "writes":
      return Math.min(220, 12 * one.mark.moments.length);
    case "conflict":
      return 120;
    case "message":
      return one.mark.fate === "unsent" ? 0 : 26;
    default:
      return 0;
  }
}

type Label = Omit<PlacedLabel, "y">;

function placeLabel(one: Numbered<LaneMark>, scale: MomentScale): Label {
  const { mark } = one;
  const length = measureLabel(one);
  if (mark.type === "writes") {
    const places = mark.moments.map((moment) => scale.place(moment));
    const middle = ((places[0] ?? 0) + (places.at(-1) ?? 0)) / 2;
    const textLeft = Math.max(0, Math.min(scale.width - length, middle - length / 2));
    return { ...one, left: textLeft, right: textLeft + length, textLeft, side: "inside" };
  }
  const left = scale.place(mark.type === "event" ? mark.at : mark.type === "message" ? mark.to : mark.from);
  const right = mark.type === "operation" ? Math.max(left + 6, scale.place(mark.to)) : left;
  if (right - left >= length + SIZE.padding)
    return {
      ...one,
      left,
      right,
      textLeft: (left + right - length) / 2 - (one.number === undefined ? 0 : 2),
      side: "inside",
    };
  const fitsRight = right + SPACE + length <= scale.width;
  const looksBack = mark.type === "event" && mark.looksBack === true && left - SPACE - length >= 0;
  if (fitsRight && !looksBack) return { ...one, left, right, textLeft: right + SPACE, side: "right" };
  if (left - SPACE - length >= -GUTTER_MIN)
    return { ...one, left, right, textLeft: left - SPACE - length, side: "left" };
  // On a phone neither side may have room. The text then stands above its mark.
  return { ...one, left, right, textLeft: Math.max(-GUTTER_MIN, Math.min(left, scale.width - length)), side: "above" };
}

/** The room that a mark and its text take. */
export function measureExtent(label: Label): { readonly start: number; readonly end: number } {
  return {
    start: Math.min(label.left - (label.mark.type === "operation" ? 0 : 5), label.textLeft),
    end: Math.max(label.right, label.textLeft + measureLabel(label)),
  };
}

/** Each label goes into the lowest row that has room for it. Operations choose first. */
function packRows(labels: readonly Label[]): Label[][] {
  const collide = (one: Label, other: Label): boolean => {
    const a = measureExtent(one);
    const b = measureExtent(other);
    return a.start < b.end + 2 && b.start < a.end + 2;
  };
  const rows: Label[][] = [];
  const isOperation = ({ mark }: Label): number => Number(mark.type === "operation");
  for (const label of labels.toSorted((a, b) => isOperation(b) - isOperation(a))) {
    const row = rows.find((taken) => !taken.some((other) => collide(label, other)));
    if (row === undefined) rows.push([label]);
    else row.push(label);
  }
  return rows;
}
