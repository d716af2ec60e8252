// The tracks below the nodes in the picture of the whole run. They come from the same list as those of the timeline.
import { shorten } from "../../text/words.ts";
import { shortenPath } from "../../trace/variables.ts";
import { listLaneTracks } from "../model/lane-bands.ts";
import type { Band, NodeLane, ReportModel, Track } from "../model/model.ts";
import { listVariableTracks } from "../model/variable-tracks.ts";
import { PALE_WIDTH_MIN, TONE_INKS } from "../page/palette.ts";
import { boxPath, type SvgPen } from "./svg-pen.ts";

export const TRACK_PITCH = 17;
const HEIGHT = 15;
const TRACKS_MAX = 12;
const BAND_WIDTH_MIN = 1.5;
/** A state of the user's own may have a name that is wider than the margin. */
const NAME_LETTERS_MAX = 18;
const LETTER_WIDTH = 6.1;
/** A band with room for fewer letters shows only its state. */
const CUT_LETTERS_MIN = 20;

/**
 * The tracks of each lane. If not all have room, the variable that the summary names first comes first, then the tracks of services that
 * show more than successes, then their other tracks, and then the states of components. The timeline has the rest.
 */
export function chooseTracks(lanes: readonly NodeLane[], model: Pick<ReportModel, "endTime" | "variables">): Track[][] {
  const ofServices = new Set(lanes.flatMap(({ service }) => service?.tracks ?? []));
  const paths = model.variables?.lanes.filter((path) => Object.hasOwn(model.variables?.marked.odd ?? {}, path)) ?? [];
  const rank = (track: Track): number => {
    if (track.isVariable === true) return -1;
    if (!ofServices.has(track)) return 2;
    return Number(track.bands.every(({ tone }) => tone === "success"));
  };
  const byLane = lanes.map((lane) => {
    // The band beside the node's name already shows the main state.
    const rows = lane.rows.filter(({ keys }) => !keys.includes(lane.mainKey));
    return [
      ...listVariableTracks(model, lane.id, paths.slice(0, 1)),
      ...listLaneTracks({ ...lane, rows }, model.endTime),
    ];
  });
  const ranked = byLane.flat().sort((a, b) => rank(a) - rank(b));
  const chosen = new Set(ranked.slice(0, TRACKS_MAX));
  return byLane.map((tracks) => tracks.filter((track) => chosen.has(track)));
}

/** A state may change thousands of times in one pixel. Of the bands of one tone that lie within a pixel, only the first is drawn. */
function thinOut(bands: readonly Band[], x: (time: number) => number): Band[] {
  const drawnUntil = new Map<Band["tone"], number>();
  return bands.filter(({ from, to, tone }) => {
    if (x(to) <= (drawnUntil.get(tone) ?? -Infinity)) return false;
    drawnUntil.set(tone, Math.max(x(to), x(from) + BAND_WIDTH_MIN));
    return true;
  });
}

export function drawTrack(
  pen: SvgPen,
  { name, bands, isVariable }: Track,
  { top, x }: { readonly top: number; readonly x: (time: number) => number },
): void {
  pen.text(
    x(0) - 14,
    top + 11.5,
    shorten(isVariable === true ? nameVariable(name) : name.toLowerCase(), NAME_LETTERS_MAX),
    "ink3",
    {
      anchor: "end",
    },
  );
  const boxes = thinOut(bands, x).map((band) => {
    const left = x(band.from);
    const width = Math.max(BAND_WIDTH_MIN, x(band.to) - left);
    const { fill, thinFill = fill, ...inks } = TONE_INKS[band.tone];
    return { ...band, ...inks, left, width, fill: width < PALE_WIDTH_MIN ? thinFill : fill };
  });
  const outline = (some: typeof boxes): string =>
    some.map(({ left, width }) => boxPath(left, top, width, HEIGHT)).join("");
  const shown = boxes.filter(({ isShown }) => isShown).sort((a, b) => b.width - a.width);
  for (const [ink, some] of Map.groupBy(shown, ({ fill }) => fill)) pen.area(outline(some), ink);
  for (const [ink, some] of Map.groupBy(shown, ({ dashedEdge }) => dashedEdge))
    if (ink !== undefined) pen.path(outline(some), ink, 1, "3 2");
  let previous = "";
  for (const { words, value, left, width, text, isShown } of boxes) {
    const letters = Math.floor((width - 8) / LETTER_WIDTH);
    const whole = words.length <= letters || letters >= CUT_LETTERS_MIN;
    const [head = ""] = words.split(", ");
    const label = whole ? shorten(words, letters) : head.length > letters && isShown ? value : head;
    if (label.length > letters || label === previous) continue;
    pen.text(left + 6, top + 11.3, label, isShown ? text : "ink2", { size: 10.5 });
    previous = label;
  }
}

function nameVariable(path: string): string {
  return path.length > NAME_LETTERS_MAX ? shortenPath(path) : path;
}
