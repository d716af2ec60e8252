import { NOT_A_FLOAT, NOT_AN_INTEGER, ReplyError } from "../data/reply-error.ts";

const INTEGER = /^(?:0|-?[1-9][0-9]{0,18})$/;
const FLOAT = /^[+-]?(?:\d+\.?\d*(?:e[+-]?\d+)?|\.\d+(?:e[+-]?\d+)?|inf(?:inity)?)$/i;
const INT64_MAX = 9_223_372_036_854_775_807n;
const INT64_MIN = -9_223_372_036_854_775_808n;

export function isInt64(value: bigint): boolean {
  return value >= INT64_MIN && value <= INT64_MAX;
}

/** An integer of 64 bits. @throws {ReplyError} */
export function parseInt64(text: string, errorText = NOT_AN_INTEGER): bigint {
  const value = INTEGER.test(text) ? BigInt(text) : undefined;
  if (value === undefined || !isInt64(value)) throw new ReplyError(errorText);
  return value;
}

/** Parses a count, index or time; values beyond 2^53 saturate. @throws {ReplyError} */
export function parseInteger(text: string, errorText = NOT_AN_INTEGER): number {
  const value = Number(text);
  if (INTEGER.test(text) && Number.isSafeInteger(value)) return value;
  return Number(parseInt64(text, errorText));
}

/** @throws {ReplyError} */
export function parseFloat64(text: string, errorText = NOT_A_FLOAT): number {
  if (!FLOAT.test(text)) throw new ReplyError(errorText);
  const value = Number(text.replace(/^([+-]?)inf(?:inity)?$/i, "$1Infinity"));
  if (!Number.isFinite(value) && !/inf/i.test(text)) throw new ReplyError(errorText);
  return value;
}

/** A number as C's `%.17g` writes it, which is how Redis writes scores. */
export function formatDouble(value: number): string {
  if (!Number.isFinite(value)) return Number.isNaN(value) ? "nan" : value > 0 ? "inf" : "-inf";
  if (Number.isSafeInteger(value)) return String(value);
  const [digits = "", exponent = "0"] = value.toExponential(16).split("e");
  const power = Number(exponent);
  if (power >= -4 && power < 17) return withoutZeros(value.toFixed(16 - power));
  const size = Math.abs(power).toString().padStart(2, "0");
  return `${withoutZeros(digits)}e${power < 0 ? "-" : "+"}${size}`;
}

function withoutZeros(text: string): string {
  return text.includes(".") ? text.replace(/\.?0+$/, "") : text;
}

/** A number as C's `long double` has it on x86-64: an integer of up to 64 bits, times a power of two. */
interface LongDouble {
  readonly digits: bigint;
  readonly power: number;
}

const BITS = 64;
const DECIMALS = 17;
/** A larger exponent counts as infinite. */
const EXPONENT_MAX = 400;

/** Adds decimal texts as `INCRBYFLOAT` does, to the last digit. @returns nothing when the sum is no finite number. */
export function addDecimals(a: string, b: string): string | undefined {
  const left = parse(a);
  const right = parse(b);
  if (left === undefined || right === undefined) return undefined;
  const power = Math.min(left.power, right.power);
  const at = ({ digits, power: own }: LongDouble): bigint => digits << BigInt(own - power);
  return format(round(at(left) + at(right), 1n, power));
}

/** Rounds a fraction times a power of two to the nearest long double, ties to even. */
function round(numerator: bigint, denominator: bigint, power: number): LongDouble {
  if (numerator === 0n) return { digits: 0n, power: 0 };
  if (numerator < 0n) {
    const { digits, power: own } = round(-numerator, denominator, power);
    return { digits: -digits, power: own };
  }
  let shift = BITS - (bitsOf(numerator) - bitsOf(denominator));
  let digits = divide(numerator, denominator, shift);
  if (bitsOf(digits) > BITS) digits = divide(numerator, denominator, --shift);
  return { digits, power: power - shift };
}

/** `numerator · 2^shift / denominator`, rounded. */
function divide(numerator: bigint, denominator: bigint, shift: number): bigint {
  const above = shift > 0 ? numerator << BigInt(shift) : numerator;
  const below = shift < 0 ? denominator << BigInt(-shift) : denominator;
  const whole = above / below;
  const twice = (above % below) * 2n;
  return twice > below || (twice === below && whole % 2n === 1n) ? whole + 1n : whole;
}

function bitsOf(value: bigint): number {
  return value.toString(2).length;
}

function parse(text: string): LongDouble | undefined {
  const match = /^([+-]?)(\d*)\.?(\d*)(?:e([+-]?\d+))?$/i.exec(text);
  if (match === null) return undefined;
  const [, sign, whole = "", fraction = "", exponent = "0"] = match;
  const digits = BigInt(`${sign === "-" ? "-" : ""}${`${whole}${fraction}` || "0"}`);
  const zeros = Number(exponent) - fraction.length;
  if (zeros > EXPONENT_MAX) return undefined;
  const ten = BigInt(`1${"0".repeat(Math.min(EXPONENT_MAX, Math.abs(zeros)))}`);
  return zeros < 0 ? round(digits, ten, 0) : round(digits * ten, 1n, 0);
}

/** With up to 17 digits after the point. */
function format({ digits, power }: LongDouble): string {
  const size = digits < 0n ? -digits : digits;
  const scaled = divide(size * BigInt(`1${"0".repeat(DECIMALS)}`), 1n, power);
  const text = scaled.toString().padStart(DECIMALS + 1, "0");
  const shown = `${text.slice(0, -DECIMALS)}.${text.slice(-DECIMALS)}`.replace(/\.?0+$/, "");
  return digits < 0n && scaled !== 0n ? `-${shown}` : shown;
}
