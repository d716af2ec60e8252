import { visibleText } from "../../text/visible-text.ts";
import { listAbbreviations } from "../model/distinct-names.ts";
import type { HatchKind, Ink } from "../page/palette.ts";
import { splitAround, type Box, type Point } from "../page/split-line.ts";
import type { Theme } from "./theme.ts";

export interface TextOptions {
  readonly ink?: Ink;
  readonly size?: number;
  readonly weight?: number;
  readonly align?: "left" | "center" | "right";
}

interface LabelOptions extends TextOptions {
  /** The colour of a rounded box behind the text. */
  readonly plate?: Ink;
  /** The label must lie between these. */
  readonly floor?: number;
  readonly limit?: number;
}

interface LineOptions {
  readonly width?: number;
  readonly dash?: readonly number[];
}

interface FillOptions {
  readonly ink?: Ink;
  readonly hatch?: HatchKind;
  readonly edge?: Ink | undefined;
  readonly line?: LineOptions;
  readonly radius?: number;
}

const TEXT_SIZE = 11;
/** No label has room for more characters. */
const TEXT_LENGTH_MAX = 200;
const WIDTHS_MAX = 5_000;
const PLATE_PADDING = 5;
/** A line keeps this distance from the ends of a text, px. */
const TEXT_MARGIN = 2;

/** A canvas that takes design tokens as colours and keeps labels from overlapping. The y of a text is its middle. */
export class Surface {
  readonly context: CanvasRenderingContext2D;
  readonly theme: Theme;
  #labels: Box[] = [];
  /** The extent of every text of this frame. */
  #texts: Box[] = [];
  #font = "";
  readonly #widths = new Map<string, number>();

  constructor(context: CanvasRenderingContext2D, theme: Theme) {
    this.context = context;
    this.theme = theme;
  }

  clear(width: number, height: number): void {
    this.#labels = [];
    this.#texts = [];
    this.#font = "";
    this.context.textBaseline = "alphabetic";
    this.fill({ left: 0, right: width, top: 0, height }, { ink: "bg", radius: 0 });
  }

  /** Fills a box with a colour or a hatch, and draws its edge. */
  fill({ left, right, top, height }: Box, { ink, hatch, edge, line, radius = 3 }: FillOptions): void {
    const { context, theme } = this;
    const width = Math.max(0, right - left);
    const style = hatch === undefined ? ink && theme.ink(ink) : theme.hatch(hatch);
    const isRound = radius > 0 && width > 2 * radius;
    if (style !== undefined) {
      context.fillStyle = style;
      if (isRound) {
        context.beginPath();
        context.roundRect(left, top, width, height, radius);
        context.fill();
      } else context.fillRect(left, top, width, height);
    }
    if (edge === undefined) return;
    context.beginPath();
    context.roundRect(left + 0.5, top + 0.5, Math.max(0, width - 1), height - 1, isRound ? radius : 0);
    this.stroke(edge, line);
  }

  line(points: readonly Point[], ink: Ink, options: LineOptions = {}): void {
    this.#path(points);
    this.stroke(ink, options);
  }

  /** A line that passes behind the texts that are drawn already. */
  lineBehindText(points: readonly Point[], ink: Ink, options: LineOptions = {}): void {
    this.context.beginPath();
    points.slice(1).forEach((to, place) => this.addLineBehindText(points[place] as Point, to));
    this.stroke(ink, options);
  }

  /** Adds a line to the current path, with a gap for each text in its way. */
  addLineBehindText(from: Point, to: Point): void {
    for (const [start, end] of splitAround(from, to, this.#texts)) {
      this.context.moveTo(...start);
      this.context.lineTo(...end);
    }
  }

  horizontal(y: number, [from, to]: Point, ink: Ink, options: LineOptions = {}): void {
    this.context.beginPath();
    this.context.moveTo(from, y);
    this.context.lineTo(to, y);
    this.stroke(ink, options);
  }

  vertical(x: number, [from, to]: Point, ink: Ink, options: LineOptions = {}): void {
    this.context.beginPath();
    this.context.moveTo(x, from);
    this.context.lineTo(x, to);
    this.stroke(ink, options);
  }

  /** A filled area with these corners, which {@link stroke} can then frame. */
  area(corners: readonly Point[], ink: Ink): void {
    this.#path(corners);
    this.context.closePath();
    this.paint(ink);
  }

  /** A filled circle, which {@link stroke} can then frame. */
  disc([x, y]: Point, radius: number, ink: Ink): void {
    this.context.beginPath();
    this.context.arc(x, y, radius, 0, 2 * Math.PI);
    this.paint(ink);
  }

  /** Adds a cross to the current path. */
  addCross([x, y]: Point, size: number): void {
    const { context } = this;
    context.moveTo(x - size, y - size);
    context.lineTo(x + size, y + size);
    context.moveTo(x + size, y - size);
    context.lineTo(x - size, y + size);
  }

  #path(points: readonly Point[]): void {
    this.context.beginPath();
    for (const [x, y] of points) this.context.lineTo(x, y);
  }

  /** Fills the current path. */
  paint(ink: Ink): void {
    this.context.fillStyle = this.theme.ink(ink);
    this.context.fill();
  }

  /** Strokes the current path. */
  stroke(ink: Ink, { width = 1, dash }: LineOptions = {}): void {
    const { context } = this;
    context.strokeStyle = this.theme.ink(ink);
    context.lineWidth = width;
    if (dash !== undefined) context.setLineDash([...dash]);
    context.stroke();
    if (dash !== undefined) context.setLineDash([]);
  }

  text(x: number, y: number, text: string, options: TextOptions = {}): void {
    const { context } = this;
    const { align = "left", size = TEXT_SIZE } = options;
    const width = this.width(text, options);
    const left = findStart(x, width, align) - TEXT_MARGIN;
    this.#texts.push({ left, right: left + width + 2 * TEXT_MARGIN, top: y - size / 2 - 1, height: size + 2 });
    this.#setFont(options);
    context.textAlign = align;
    context.fillStyle = this.theme.ink(options.ink ?? "ink2");
    // Half of the height of a capital.
    context.fillText(visibleText(text), x, y + 0.36 * size);
  }

  width(text: string, options: TextOptions = {}): number {
    const key = `${options.weight ?? 400} ${options.size ?? TEXT_SIZE} ${text}`;
    let width = this.#widths.get(key);
    if (width !== undefined) return width;
    if (this.#widths.size >= WIDTHS_MAX) this.#widths.clear();
    this.#setFont(options);
    width = this.context.measureText(visibleText(text)).width;
    this.#widths.set(key, width);
    return width;
  }

  /** The names of the run's nodes and clients. */
  names: readonly string[] = [];

  /** Cuts a text to a width, with an ellipsis. If it ends with a name, that name keeps the part in which it differs from the others. */
  fit(text: string, room: number, options: TextOptions = {}): string {
    if (text.length <= TEXT_LENGTH_MAX && this.width(text, options) <= room) return text;
    const name = this.names.find((one) => text === one || text.endsWith(` ${one}`)) ?? "";
    const start = text.slice(0, text.length - name.length);
    const fits = (form: string): boolean =>
      start.length + form.length <= TEXT_LENGTH_MAX && this.width(start + form, options) <= room;
    const form = name === "" ? undefined : listAbbreviations(name, this.names).find(fits);
    if (form !== undefined) return start + form;
    const letters = Array.from(text.slice(0, TEXT_LENGTH_MAX));
    const cut = (length: number): string => `${letters.slice(0, length).join("").trimEnd()}…`;
    let low = 0;
    let high = letters.length;
    while (low < high) {
      const middle = (low + high + 1) >> 1;
      if (this.width(cut(middle), options) <= room) low = middle;
      else high = middle - 1;
    }
    return low === 0 ? "" : cut(low);
  }

  /** Draws a label unless it would touch an earlier one. Draw important labels first. @returns true if there was room. */
  label(x: number, y: number, text: string, options: LabelOptions = {}): boolean {
    const { plate, floor = -Infinity, limit = Infinity, align } = options;
    const width = this.width(text, options);
    const start = findStart(x, width, align);
    const padding = plate === undefined || plate === "bg" ? 2 : PLATE_PADDING;
    const height = padding === 2 ? 13 : 17;
    const box = { left: start - padding, right: start + width + padding, top: y - height / 2, height };
    if (box.left < floor || box.right > limit || !this.isFree(box)) return false;
    this.reserve(box);
    if (plate !== undefined) this.fill(box, { ink: plate, radius: 4 });
    this.text(start, y, text, { ...options, align: "left" });
    return true;
  }

  /** True if a box touches no label and no reserved area. */
  isFree({ left, right, top, height }: Box): boolean {
    return !this.#labels.some(
      (other) => left < other.right && other.left < right && top < other.top + other.height && other.top < top + height,
    );
  }

  reserve(box: Box): void {
    this.#labels.push(box);
  }

  /** Forgets the labels that begin in a box, before something covers them. Without a box, it forgets all. */
  release(box?: Box): void {
    const isKept = ({ left, top }: Box): boolean =>
      box !== undefined && (left < box.left || left > box.right || top < box.top || top > box.top + box.height);
    this.#labels = this.#labels.filter(isKept);
  }

  /** A dimension line with its text in the middle. It is left out where the text has no room. */
  dimension({ left, right }: Pick<Box, "left" | "right">, y: number, texts: readonly string[]): void {
    const options = {
      weight: 500,
      ink: "ink2",
      align: "center",
      plate: "bg",
      floor: left + 3,
      limit: right - 3,
    } as const;
    const text = texts.find((one) => this.width(one, options) + 12 < right - left);
    if (text === undefined) return;
    for (const x of [left + 0.5, right - 0.5]) this.vertical(x, [y - 4, y + 4], "wire");
    this.horizontal(y, [left, right], "wire");
    this.label((left + right) / 2, y, text, options);
  }

  #setFont({ weight = 400, size = TEXT_SIZE }: TextOptions): void {
    const font = `${weight} ${size}px ${this.theme.sans}`;
    if (font !== this.#font) this.context.font = this.#font = font;
  }
}

function findStart(x: number, width: number, align: TextOptions["align"]): number {
  return align === "right" ? x - width : align === "center" ? x - width / 2 : x;
}
