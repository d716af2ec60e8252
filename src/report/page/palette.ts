// The design tokens as pictures use them: the canvas of the timeline, and the SVG that stands alone.
import type { Tone } from "../model/model.ts";
import { TOKENS, type Token } from "./tokens.ts";

export type Ink = Token;

const INKS = Object.keys(TOKENS) as Ink[];
const LINES: readonly Ink[] = ["line", "edge", "wire", "guard"];
const SURFACES: readonly Ink[] = ["bg", "panel", "quiet", "fault", "fault-t", "lead-t", "guard-t", "bad-t", "ok-t"];

/** The system colour that replaces an ink where the reader's system forces its colours. Labels and borders then tell states apart. */
export function systemColor(ink: Ink): string {
  if (ink === "lead") return "Highlight";
  return LINES.includes(ink) ? "GrayText" : SURFACES.includes(ink) ? "Canvas" : "CanvasText";
}

export function systemVariables(): string {
  return INKS.map((ink) => `--${ink}:${systemColor(ink)}`).join(";");
}

/**
 * Fill and stroke classes with the colours written out, for pictures that stand alone: a viewer that knows neither custom
 * properties nor media queries still shows the light one. Holds no character that XML would have to escape.
 */
export function paletteClasses(prefix: string): string {
  return `${listClasses(prefix, (ink) => TOKENS[ink][0])}@media screen and (prefers-color-scheme:dark){${listClasses(prefix, (ink) => TOKENS[ink][1])}}`;
}

/** The same classes for such a picture inside a page, where it follows the page's theme. */
export function embeddedClasses(prefix: string): string {
  return listClasses(prefix, (ink) => `var(--${ink})`).replaceAll(`.${prefix}`, `main .${prefix}`);
}

function listClasses(prefix: string, color: (ink: Ink) => string): string {
  return INKS.map((ink) => `.${prefix}f-${ink}{fill:${color(ink)}}.${prefix}s-${ink}{stroke:${color(ink)}}`).join("");
}

export interface ToneInks {
  readonly fill: Ink;
  readonly text: Ink;
  /** A dashed border, for a state on the way to another. */
  readonly dashedEdge?: Ink;
  /** For a band that would be invisible in a pale colour. */
  readonly thinFill?: Ink;
  readonly isStrong?: boolean;
}

/** A narrower band, in px, takes its `thinFill`. */
export const PALE_WIDTH_MIN = 5;

export const TONE_INKS: Readonly<Record<Tone, ToneInks>> = {
  leader: { fill: "lead", text: "bg", isStrong: true },
  candidate: { fill: "lead-t", text: "lead-x", dashedEdge: "lead", isStrong: true },
  "pre-candidate": { fill: "bg", text: "lead-x", dashedEdge: "lead" },
  follower: { fill: "quiet", text: "ink2" },
  access: { fill: "lead-t", text: "lead-x", thinFill: "lead", isStrong: true },
  fence: { fill: "guard-t", text: "guard-x", isStrong: true },
  probe: { fill: "guard-t", text: "guard-x", dashedEdge: "guard-x", isStrong: true },
  plain: { fill: "quiet", text: "ink2" },
  pending: { fill: "bg", text: "ink2", dashedEdge: "wire" },
  success: { fill: "ok-t", text: "ok", thinFill: "ok" },
  stuck: { fill: "bg", text: "bad", dashedEdge: "bad", isStrong: true },
  error: { fill: "bad-t", text: "bad", thinFill: "bad", isStrong: true },
};

/** Background and lines of a hatch: a tripped safeguard, a contradiction, a process that is down or paused. */
export const HATCH_INKS = {
  fence: ["guard-t", "guard"],
  bad: ["bad-t", "bad"],
  down: ["bg", "wire"],
  paused: ["bg", "wire"],
} as const;
export type HatchKind = keyof typeof HATCH_INKS;
