// The locks, work and errors of services in the picture of the whole run.
import { groupBy } from "../../data/maps.ts";
import { shorten } from "../../text/words.ts";
import type { NodeLane, Track } from "../model/model.ts";
import { PALE_WIDTH_MIN, TONE_INKS } from "../page/palette.ts";
import { boxPath, type SvgPen } from "./svg-pen.ts";

export const TRACK_PITCH = 17;
const HEIGHT = 15;
const TRACKS_MAX = 12;
const LETTER_WIDTH = 6.1;
/** A band with room for fewer letters shows only its state. */
const CUT_LETTERS_MIN = 20;

/** If not all have room, those come first that show more than successes. The timeline has the rest. */
export function chooseTracks(lanes: readonly NodeLane[]): Set<Track> {
  const rank = ({ bands }: Track): number => Number(bands.every(({ tone }) => tone === "success"));
  const tracks = lanes.flatMap(({ service }) => service?.tracks ?? []);
  return new Set(tracks.sort((a, b) => rank(a) - rank(b)).slice(0, TRACKS_MAX));
}

export function drawTrack(
  pen: SvgPen,
  { name, bands }: Track,
  { top, x }: { readonly top: number; readonly x: (time: number) => number },
): void {
  pen.text(x(0) - 14, top + 11.5, name.toLowerCase(), "ink3", { anchor: "end" });
  const boxes = bands.map((band) => {
    const left = x(band.from);
    const width = Math.max(1.5, x(band.to) - left);
    const { fill, thinFill = fill, ...inks } = TONE_INKS[band.tone];
    return { ...band, ...inks, left, width, fill: width < PALE_WIDTH_MIN ? thinFill : fill };
  });
  const outline = (some: typeof boxes): string =>
    some.map(({ left, width }) => boxPath(left, top, width, HEIGHT)).join("");
  const shown = boxes.filter(({ isShown }) => isShown).sort((a, b) => b.width - a.width);
  for (const [ink, some] of groupBy(shown, ({ fill }) => fill)) pen.area(outline(some), ink);
  for (const [ink, some] of groupBy(shown, ({ dashedEdge }) => dashedEdge))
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
