import { z } from "zod";
import type { Micros } from "../../trace/record.ts";
import { formatDuration, parseDuration } from "../../text/units.ts";
import type { RngStream } from "../kernel/rng.ts";

export const DURATION_TEXT = 'a duration with a unit, such as "300ms", "10s" or "2h"';
const SHARE_TEXT = 'a share, such as "0.1%" or "200ppm"';
const DURATION_PATTERN = "^[+-]?\\d+(\\.\\d+)?\\s*(us|µs|ms|s|min|m|h)$";
const SHARE = /^(\d+)(?:\.(\d{1,4}))?\s*(%|ppm)$/;
/** A year: longer than any run, and small enough for sums of several to stay safe integers. */
export const YEAR = 366 * 86_400_000_000;
const MILLION = 1_000_000;
const BYTE_RATE_TEXT = 'bytes per second, such as "64kB/s" or "1.5MB/s"';
const BYTE_RATE = /^(\d{1,6})(?:\.(\d{1,3}))?\s*(B|kB|MB)\/s$/;
const UNIT_BYTES = { B: 1, kB: 1_000, MB: 1_000_000 } as const;

/** By their smallest value. A schema never changes, and is slow to make. */
const durationSchemas = new Map<Micros, z.ZodCodec<z.ZodString, z.ZodNumber>>();

/**
 * A zod schema for a duration with a unit, such as `"250ms"`. It parses to integer microseconds, and can encode them as
 * text again.
 *
 * @param options.min Smallest value, µs; default 0. The largest is 366 days.
 */
export function durationSchema(options: { readonly min?: Micros } = {}): z.ZodCodec<z.ZodString, z.ZodNumber> {
  const min = options.min ?? 0;
  return durationSchemas.getOrInsertComputed(min, () => createDurationSchema(min));
}

function createDurationSchema(min: Micros): z.ZodCodec<z.ZodString, z.ZodNumber> {
  const written = z
    .string({ error: DURATION_TEXT })
    .meta({ pattern: DURATION_PATTERN, description: "A duration with a unit: 250ms, 1.5s, 2m, 1h." });
  return z.codec(written, z.number(), {
    decode: (text, context) => {
      const micros = parseDuration(text);
      if (micros !== undefined && micros >= min && micros <= YEAR) return micros;
      const message = micros === undefined ? DURATION_TEXT : `a duration from ${formatDuration(min)} to 366 days`;
      context.issues.push({ code: "custom", input: text, message, params: { code: "SCENARIO_DURATION" } });
      return z.NEVER;
    },
    encode: formatDuration,
  });
}

const WORDS: Readonly<Record<string, string>> = {
  us: "us",
  µs: "us",
  μs: "us",
  ms: "ms",
  msec: "ms",
  millisecond: "ms",
  millisecs: "ms",
  s: "s",
  sec: "s",
  second: "s",
  m: "m",
  min: "m",
  minute: "m",
  h: "h",
  hr: "h",
  hour: "h",
  d: "d",
  day: "d",
};
const TYPED = /^\s*(?:\d+(?:[.,]\d+)?\s*[a-zµμ]+[\s,]*)+$/i;

/** The duration that other spellings of it mean: `5 seconds`, `10S`, `1,5s`, `1h30m`. */
export function nearestDuration(text: string): string | undefined {
  if (!TYPED.test(text)) return undefined;
  let sum = 0;
  for (const [, whole = "", fraction = "0", word = ""] of text.matchAll(/(\d+)(?:[.,](\d+))?\s*([a-zµμ]+)/gi)) {
    const plain = word.toLowerCase();
    const unit = WORDS[plain] ?? WORDS[plain.replace(/s$/, "")];
    const one = unit === undefined ? undefined : parseDuration(`${whole}.${fraction}${unit === "d" ? "h" : unit}`);
    if (one === undefined) return undefined;
    sum += unit === "d" ? one * 24 : one;
  }
  return formatDuration(sum);
}

/** A zod schema for a share, such as `"0.1%"` or `"200ppm"`. It parses to integer parts per million. */
export function shareSchema(): z.ZodCodec<z.ZodString, z.ZodNumber> {
  const written = z
    .string({ error: SHARE_TEXT })
    .meta({ pattern: SHARE.source, description: "A share: 0.1% or 200ppm." });
  return z.codec(written, z.number(), {
    decode: (text, context) => {
      const ppm = parseShare(text);
      if (ppm !== undefined) return ppm;
      const message = `${SHARE_TEXT}, at most 100%`;
      context.issues.push({ code: "custom", input: text, message, params: { code: "SCENARIO_SHARE" } });
      return z.NEVER;
    },
    encode: (ppm) => (ppm % 10_000 === 0 ? `${ppm / 10_000}%` : `${ppm}ppm`),
  });
}

/** A rate of bytes in text (`64kB/s`); integer bytes a second, from 1, inside. */
export function byteRateSchema(): z.ZodCodec<z.ZodString, z.ZodNumber> {
  const written = z
    .string({ error: BYTE_RATE_TEXT })
    .meta({ pattern: BYTE_RATE.source, description: "Bytes per second: 500B/s, 64kB/s or 1.5MB/s." });
  return z.codec(written, z.number(), {
    decode: (text, context) => {
      const rate = parseByteRate(text);
      if (rate !== undefined && rate >= 1) return rate;
      context.issues.push({ code: "custom", input: text, message: BYTE_RATE_TEXT });
      return z.NEVER;
    },
    encode: (rate) => {
      const unit = rate % UNIT_BYTES.MB === 0 ? "MB" : rate % UNIT_BYTES.kB === 0 ? "kB" : "B";
      return `${rate / UNIT_BYTES[unit]}${unit}/s`;
    },
  });
}

function parseByteRate(text: string): number | undefined {
  const match = BYTE_RATE.exec(text.trim());
  if (match === null) return undefined;
  const [, whole, fraction = "", unit] = match;
  const bytes = UNIT_BYTES[unit as keyof typeof UNIT_BYTES];
  if (bytes === 1 && fraction !== "") return undefined;
  return Number(whole) * bytes + (Number(fraction.padEnd(3, "0")) * bytes) / 1_000;
}

function parseShare(text: string): number | undefined {
  const match = SHARE.exec(text.trim());
  if (match === null) return undefined;
  const [, whole, fraction = "", unit] = match;
  const ppm = unit === "%" ? Number(whole) * 10_000 + Number(fraction.padEnd(4, "0")) : Number(whole);
  return ppm <= MILLION && (unit === "%" || fraction === "") ? ppm : undefined;
}

const positive = durationSchema({ min: 1 });

/** Duration of a repeated phase: constant, or drawn each time. */
export const durationRangeSchema = z.union([positive, z.strictObject({ min: positive, max: positive })], {
  error: 'a duration, such as "300ms", or { min, max } for random durations',
});
export type DurationRange = z.output<typeof durationRangeSchema>;

/** Checks that a span whose two ends are given has the shorter one first, in each of these fields. */
export function refuseTurnedRound<Key extends string>(
  ...keys: readonly Key[]
): (spec: { readonly [K in Key]?: DurationRange | undefined }, context: z.RefinementCtx) => void {
  return (spec, context) => {
    for (const key of keys) {
      const span = spec[key];
      if (typeof span === "object" && span.min > span.max)
        context.addIssue({ code: "custom", message: "a range with min ≤ max", path: [key] });
    }
  };
}

export function sampleDuration(span: DurationRange, random: RngStream): Micros {
  return typeof span === "number" ? span : random.integer(span.min, span.max);
}
