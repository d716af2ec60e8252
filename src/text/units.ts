/** Simulated time: integer microseconds since the start of the run. */
export type Micros = number & { readonly __unit?: "us" };

export const MS: Micros = 1_000;
export const SECOND: Micros = 1_000_000;
export const MINUTE: Micros = 60_000_000;

const UNITS: Readonly<Record<string, number>> = {
  us: 1,
  µs: 1,
  ms: 1_000,
  s: 1_000_000,
  m: 60_000_000,
  min: 60_000_000,
  h: 3_600_000_000,
};
const DURATION = /^([+-]?)(\d+)(?:\.(\d+))?\s*(us|µs|ms|s|min|m|h)$/;

/**
 * Reads a duration with its unit (`250ms`, `1.5s`, `2m`, `-1h`).
 *
 * @returns Integer microseconds, rounded towards zero; `undefined` when the text is not a duration.
 */
export function parseDuration(text: string): Micros | undefined {
  const match = DURATION.exec(text.trim());
  if (match === null) return undefined;
  const [, sign, whole, fraction = "", unit] = match;
  const scale = UNITS[unit as string] as number;
  let micros = Number(whole) * scale;
  if (fraction !== "") {
    const digits = fraction.slice(0, 9);
    let divisor = 1;
    for (let i = 0; i < digits.length; i++) divisor *= 10;
    micros += Math.floor((Number(digits) * scale) / divisor);
  }
  if (!Number.isSafeInteger(micros)) return undefined;
  return sign === "-" ? -micros : micros;
}

/** Reads a moment of a run as a reader types it: a duration, or a number of seconds. */
export function parseTime(text: string): Micros | undefined {
  const number = text.trim().replace(/^\./, "0.");
  return parseDuration(number) ?? (/\d$/.test(number) ? parseDuration(`${number}s`) : undefined);
}

/** Writes microseconds as seconds with three decimals, as the console and the report do: `12.408 s`. */
export function formatSeconds(micros: Micros): string {
  const negative = micros < 0;
  const millis = Math.floor(Math.abs(micros) / 1_000);
  const text = `${Math.floor(millis / 1_000)}.${String(millis % 1_000).padStart(3, "0")} s`;
  return negative ? `−${text}` : text;
}

/** Writes microseconds as the shortest exact text that {@link parseDuration} reads back, such as `1500ms` or `10s`. */
export function formatDuration(micros: Micros): string {
  const sign = micros < 0 ? "-" : "";
  const value = Math.abs(micros);
  for (const unit of ["h", "m", "s", "ms"] as const) {
    const scale = UNITS[unit] as number;
    if (value >= scale && value % scale === 0) return `${sign}${value / scale}${unit}`;
  }
  return `${sign}${value}us`;
}

/** {@link formatDuration} for a time in milliseconds. */
export function formatMilliseconds(ms: number): string {
  return formatDuration(ms * 1_000);
}

/** Rounds a time up to a multiple of `unit`. */
export function roundUp(time: Micros, unit: Micros): Micros {
  return Math.ceil(time / unit) * unit;
}

/** 2026-01-01T00:00:00Z: what a correct wall clock shows when a run begins. */
export const EPOCH_MS = 1_767_225_600_000;
