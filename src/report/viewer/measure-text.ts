import { SANS_FONT } from "../page/tokens.ts";

let context: CanvasRenderingContext2D | null | undefined;

/** The width of a label of an SVG picture, px. */
export function measureText(text: string, weight = 400, size = 11): number {
  context ??= document.createElement("canvas").getContext("2d");
  if (context === null) return text.length * size * 0.6;
  context.font = `${weight} ${size}px ${SANS_FONT}`;
  return context.measureText(text).width;
}
