// Makes one row of bands from any number of periods that may overlap.
import type { Micros, RecordId } from "../../trace/record.ts";
import { cover } from "./lane-bands.ts";
import type { Band, Tone } from "./model.ts";

/** A later state covers an earlier one. `quiet` is a label without a band. */
const TONES = {
  printed: "quiet",
  silent: "quiet",
  up: "plain",
  ready: "plain",
  starting: "pending",
  ok: "success",
  holds: "access",
  waits: "pre-candidate",
  "no answer": "stuck",
  fails: "error",
  error: "error",
} as const satisfies Record<string, Tone | "quiet">;
const STATES = Object.keys(TONES) as (keyof typeof TONES)[];

const BANDS_MAX = 80;
/** The first gaps to be closed are this part of the run, which is about a pixel. */
const FINEST = 1 / 1_000;

export interface Period {
  readonly from: Micros;
  readonly to: Micros;
  readonly value: keyof typeof TONES;
  readonly words: string;
  /** The words for it and similar ones together. Default: its value. */
  readonly family?: string;
  readonly record: RecordId;
}

/** Times are exact as long as the bands fit. Otherwise ever longer gaps between periods of one state are closed. */
export function flattenPeriods(periods: readonly Period[], endTime: Micros): Band[] {
  const sorted = periods
    .map((period) => ({ ...period, to: Math.min(endTime, Math.max(period.to, period.from + 1)) }))
    .filter(({ from, to }) => to > from)
    .sort((a, b) => a.from - b.from);
  let layers = STATES.map((state) => sorted.filter(({ value }) => value === state));
  for (let gap = 0; ; gap = Math.max(2 * gap, endTime * FINEST)) {
    // A few failures among many successes keep their own times.
    const longest = Math.max(...layers.map(({ length }) => length));
    layers = layers.map((layer) => (gap === 0 || 2 * layer.length > longest ? join(layer, gap) : layer));
    if (layers.flat().length <= BANDS_MAX) return layers.reduce((lower, upper) => cover(lower, upper)).map(toBand);
  }
}

function join(periods: readonly Period[], gap: Micros): Period[] {
  const joined: Period[] = [];
  for (const period of periods) {
    const last = joined.at(-1);
    const isSame = last?.words === period.words;
    if (last === undefined || period.from - last.to >= gap + Number(isSame)) {
      joined.push(period);
      continue;
    }
    const isLine = period.value === "printed" || period.value === "error";
    const family = (last.family === period.family ? last.family : undefined) ?? last.value;
    // A period that contains the other is still true of the whole band.
    const words = isSame || isLine || period.to <= last.to ? last.words : family;
    joined[joined.length - 1] = { ...last, to: Math.max(last.to, period.to), words, family };
  }
  return joined;
}

function toBand({ from, to, value, words, record }: Period): Band {
  const tone = TONES[value];
  return {
    from,
    to,
    value,
    words,
    letter: "",
    tone: tone === "quiet" ? "plain" : tone,
    isShown: tone !== "quiet",
    record,
    cause: -1,
  };
}
