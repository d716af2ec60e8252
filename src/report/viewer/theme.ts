import { HATCH_INKS, systemColor, type HatchKind, type Ink } from "../page/palette.ts";
import { SANS_FONT, TOKENS } from "../page/tokens.ts";
import { isDarkTheme } from "./chosen-theme.ts";

export type InkOf = (ink: Ink) => string;

/** `forced`: the reader's system sets the colours, and bands need borders. */
export type Scheme = "light" | "dark" | "forced";

/** The colours and hatches of a canvas in one scheme. */
export interface Theme {
  readonly scheme: Scheme;
  readonly ink: InkOf;
  readonly sans: string;
  readonly hatch: (kind: HatchKind) => CanvasPattern | string;
}

const PIXEL_RATIO_MAX = 3;

export function findPixelRatio(): number {
  return Math.min(PIXEL_RATIO_MAX, devicePixelRatio || 1);
}

export function readScheme(): Scheme {
  if (matchMedia("(forced-colors: active)").matches) return "forced";
  return isDarkTheme() ? "dark" : "light";
}

export function createTheme(context: CanvasRenderingContext2D, scheme: Scheme): Theme {
  const ink: InkOf = (name) => (scheme === "forced" ? systemColor(name) : TOKENS[name][scheme === "dark" ? 1 : 0]);
  const hatches = new Map<HatchKind, CanvasPattern | string>();
  return {
    scheme,
    ink,
    sans: SANS_FONT,
    hatch(kind) {
      let pattern = hatches.get(kind);
      if (pattern === undefined) hatches.set(kind, (pattern = makeHatch(context, kind, ink)));
      return pattern;
    },
  };
}

function makeHatch(context: CanvasRenderingContext2D, kind: HatchKind, ink: InkOf): CanvasPattern | string {
  const size = kind === "paused" ? 5 : 8;
  const scale = 2;
  const tile = document.createElement("canvas");
  tile.width = tile.height = size * scale;
  const pen = tile.getContext("2d");
  const [back, line] = HATCH_INKS[kind];
  if (pen === null) return ink(back);
  pen.scale(scale, scale);
  pen.fillStyle = ink(back);
  pen.fillRect(0, 0, size, size);
  pen.strokeStyle = ink(line);
  pen.lineWidth = kind === "fence" || kind === "bad" ? 1.4 : 1;
  pen.beginPath();
  if (kind === "paused") {
    pen.moveTo(0, 2.5);
    pen.lineTo(size, 2.5);
  } else {
    for (const shift of [-size, 0, size]) {
      if (kind !== "bad") {
        pen.moveTo(shift - 1, size + 1);
        pen.lineTo(shift + size + 1, -1);
      }
      if (kind !== "fence") {
        pen.moveTo(shift - 1, -1);
        pen.lineTo(shift + size + 1, size + 1);
      }
    }
  }
  pen.stroke();
  const pattern = context.createPattern(tile, "repeat");
  pattern?.setTransform(new DOMMatrix().scale(1 / scale));
  return pattern ?? ink(back);
}
