// A row of bands with their labels, and the names left of the rows.
import type { Band } from "../model/model.ts";
import { firstBandAfter } from "../model/state-at.ts";
import { PALE_WIDTH_MIN, TONE_INKS, type Ink } from "../page/palette.ts";
import type { Scene } from "./scene.ts";
import type { Box } from "../page/split-line.ts";
import type { Surface } from "./surface.ts";
import { isNarrow, spanAt, timeAt, xAt } from "./view.ts";

const LABEL_PADDING = 6;
/** A narrower band, in px, has no label. */
const LABEL_ROOM_MIN = 20;
/** A band with this much room shows the beginning of a label that is too long for it. */
const CUT_LABEL_ROOM_MIN = 110;
/** A state that keeps coming back repeats its label only after this many px. */
const REPEAT_DISTANCE_MIN = 280;

export interface BandRow {
  readonly bands: readonly Band[];
  /** Index in the names of the model. */
  readonly lane: number;
  readonly top: number;
  readonly height: number;
  readonly isClock?: boolean | undefined;
  /** Of a variable. */
  readonly path?: string | undefined;
}

interface LabelLook {
  readonly ink: Ink;
  readonly isStrong?: boolean | undefined;
  /** The colour behind the text, where the band is hatched. */
  readonly plate?: Ink | undefined;
}

/** Calls back for the visible bands of a row. Of those that share a pixel it takes the first, since a state may change very often. */
export function eachBand({ view }: Scene, row: BandRow, draw: (band: Band, box: Box) => void): void {
  const { bands, lane, top, height } = row;
  for (let place = firstBandAfter(bands, view.seen.from); place < bands.length;) {
    const band = bands[place] as Band;
    if (band.from >= view.seen.to) break;
    const span = spanAt(view, band, lane);
    place++;
    if (span === undefined) continue;
    // Bands keep a hairline between them.
    const right = span.right - span.left > 4 && band.to < view.seen.to ? span.right - 1 : span.right;
    draw(band, { left: span.left, right: Math.max(right, span.left + 1), top, height });
    if (band.isShown && span.right - span.left < 1)
      place = Math.max(place, firstBandAfter(bands, timeAt(view, xAt(view, band.from, lane) + 1, lane)));
  }
}

export function drawBandRow(surface: Surface, scene: Scene, row: BandRow): void {
  const { model, selected, found, change } = scene;
  const changedAt = change !== undefined && change.path === row.path && change.lane === row.lane ? change.time : -1;
  let labelled = { words: "", end: -Infinity };
  const drawLabel = ({ words }: Band, box: Box, look: LabelLook): number | undefined => {
    if (look.isStrong !== true && words === labelled.words && box.left - labelled.end < REPEAT_DISTANCE_MIN)
      return undefined;
    const end = drawBandLabel(surface, box, words, look);
    if (end !== undefined) labelled = { words, end };
    return end;
  };
  eachBand(scene, row, (band, box) => {
    const isSelected = (band.record >= 0 && band.record === selected) || band.from === changedAt;
    if (!band.isShown) {
      const end = drawLabel(band, box, { ink: isSelected ? "ink" : "ink3", isStrong: isSelected });
      return drawQuietBand(surface, { ...box, left: Math.min(box.right, end ?? box.left) }, isSelected);
    }
    const isFailure = band.record >= 0 && model.findings.some(({ record }) => record === band.record);
    const look = isFailure ? drawFailedBand(surface, box) : drawBand(surface, band, box, row.isClock === true);
    const isMarked = isSelected || found?.records.has(band.record) === true;
    if (isMarked && !isFailure)
      surface.fill(
        { left: box.left - 1, right: box.right + 1, top: box.top - 1, height: box.height + 2 },
        { edge: "ink", line: { width: isSelected ? 2 : 1 }, radius: 4 },
      );
    drawLabel(band, box, look);
  });
}

/** The normal state of a component is a label and a hairline. */
function drawQuietBand(surface: Surface, box: Box, isSelected: boolean): void {
  const middle = Math.floor(box.top + box.height / 2) + 0.5;
  surface.horizontal(middle, [box.left, box.right], isSelected ? "ink" : "line");
}

function drawFailedBand(surface: Surface, box: Box): LabelLook {
  surface.fill(box, { ink: "bad" });
  return { ink: "bg", isStrong: true };
}

function drawBand(surface: Surface, band: Band, box: Box, isClock: boolean): LabelLook {
  if (isClock) {
    surface.fill(box, { ink: "fault-t", edge: "fault-l" });
    return { ink: "fault-x", isStrong: true };
  }
  const { fill, thinFill = fill, text, dashedEdge, isStrong } = TONE_INKS[band.tone];
  const forcedEdge = surface.theme.scheme === "forced" ? "ink" : undefined;
  if (band.tone === "fence") {
    surface.fill(box, { hatch: "fence", edge: forcedEdge });
    return { ink: text, isStrong, plate: fill };
  }
  const ink = box.right - box.left < PALE_WIDTH_MIN ? thinFill : fill;
  surface.fill(box, { ink, edge: dashedEdge ?? forcedEdge, line: dashedEdge ? { dash: [3, 2] } : {} });
  return { ink: text, isStrong };
}

/**
 * Writes `held, token 3` as **held** · token 3, or only its first part if the box is short. The label moves right of anything reserved.
 *
 * @returns the right end of the label; `undefined` if there was no room.
 */
export function drawBandLabel(
  surface: Surface,
  box: Box,
  words: string,
  { ink, isStrong, plate }: LabelLook,
): number | undefined {
  if (box.right - box.left < LABEL_ROOM_MIN) return undefined;
  const [name = "", ...details] = words.split(", ");
  const strong = { ink, weight: isStrong === true ? 600 : 400 };
  const nameWidth = surface.width(name, strong);
  const isFree = (left: number, width: number): boolean =>
    left + width <= box.right - 3 && surface.isFree({ ...box, left, right: left + width });
  let left = box.left + LABEL_PADDING;
  const wanted = Math.min(nameWidth, CUT_LABEL_ROOM_MIN);
  while (!isFree(left, wanted)) {
    left += 4;
    if (left + wanted > box.right) return undefined;
  }
  const room = box.right - 3 - left;
  const head = isFree(left, nameWidth) ? name : surface.fit(name, isFree(left, room) ? room : wanted, strong);
  const tail = details.map((detail) => ` · ${detail}`).join("");
  const hasTail = head === name && tail !== "" && isFree(left, nameWidth + surface.width(tail));
  const width = surface.width(head, strong) + (hasTail ? surface.width(tail) : 0);
  const label = { left: left - 3, right: left + width + 3, top: box.top + 1, height: box.height - 2 };
  if (plate !== undefined) surface.fill(label, { ink: plate, radius: 2 });
  const middle = box.top + box.height / 2;
  surface.text(left, middle, head, strong);
  if (hasTail) surface.text(left + nameWidth, middle, tail, { ink });
  surface.reserve(label);
  return label.right;
}

/** The name of a row that belongs to no node. */
export function drawRowName(surface: Surface, { view, width }: Scene, name: string, y: number): void {
  const left = isNarrow(width) ? 10 : 16;
  const options = { ink: "ink", size: isNarrow(width) ? 11 : 12, weight: 600 } as const;
  surface.text(left, y, surface.fit(name, view.left - left - 6, options), options);
}
