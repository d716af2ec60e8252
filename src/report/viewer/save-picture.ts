import type { Ink } from "../page/palette.ts";
import { findPixelRatio, type Theme } from "./theme.ts";
import { wrapped } from "./wrap-text.ts";

const MARGIN = 20;
const LINE = 19;

export interface Caption {
  readonly title: string;
  readonly words: string;
  /** In small letters beneath it. */
  readonly foot: readonly string[];
}

/** The canvas as it is, with a caption, in the reader's colours and at the reader's scale. */
export function pictureOf(canvas: HTMLCanvasElement, { title, words, foot }: Caption, theme: Theme): HTMLCanvasElement {
  const scale = findPixelRatio();
  const width = canvas.width / scale;
  const picture = document.createElement("canvas");
  const pen = picture.getContext("2d");
  if (pen === null) throw new Error("This browser draws no canvas.");
  const lines = (text: string, font: string): readonly string[] => {
    pen.font = font;
    return wrapped(text, (part) => pen.measureText(part).width <= width);
  };
  const large = `600 16px ${theme.sans}`;
  const plain = `13px ${theme.sans}`;
  const small = `11.5px ${theme.sans}`;
  const above = [
    ...lines(title, large).map((text) => ({ text, font: large, ink: "ink" as const })),
    ...lines(words, plain).map((text) => ({ text, font: plain, ink: "ink2" as const })),
  ];
  const below = foot.flatMap((text) => lines(text, small)).map((text) => ({ text, font: small, ink: "ink2" as const }));
  const top = MARGIN + above.length * LINE + 8;
  const height = canvas.height / scale;
  picture.width = canvas.width + Math.round(2 * MARGIN * scale);
  picture.height = Math.round((top + height + 8 + below.length * LINE + MARGIN) * scale);
  pen.fillStyle = theme.ink("bg");
  pen.fillRect(0, 0, picture.width, picture.height);
  pen.drawImage(canvas, Math.round(MARGIN * scale), Math.round(top * scale));
  pen.scale(scale, scale);
  const write = (from: number, rows: readonly { text: string; font: string; ink: Ink }[]): void =>
    rows.forEach(({ text, font, ink }, row) => {
      pen.font = font;
      pen.fillStyle = theme.ink(ink);
      pen.fillText(text, MARGIN, from + (row + 0.75) * LINE);
    });
  write(MARGIN, above);
  write(top + height + 8, below);
  return picture;
}
