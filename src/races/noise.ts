// Writes values so that equal observations get equal texts. Generated values are found by their shapes, and by the locations in which
// two runs of the same requests differ.
import { readDigits } from "../trace/exact-json.ts";
import type { Plain } from "../trace/plain.ts";
import type { ValueContext } from "./experiment.ts";
import { hasColumns, parseValue } from "./stores.ts";

export const NEW = "<new>";
export const LEFT_OUT = "<ignored>";

const DATE = /\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d(:?\d\d)?)?|\w{3}, \d\d \w{3} \d{4} [\d:]{8} GMT/g;
/** Seconds, milliseconds or microseconds since 1970. */
const EPOCH = /(?<![\w.])(\d{10})(\d{3}|\d{6})?(\.\d+)?(?!\w)/g;
/** A JWT, a password hash, a UUID, or a long word of letters and digits. */
const GENERATED =
  /eyJ[\w-]+\.[\w-]+\.[\w-]*|\$(2[aby]|argon2\w*|scrypt)\$[\w$./+=,]{20,}|[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}|(?<![\w-])(?=[\w-]*\d)(?=[\w-]*[a-z])[\w-]{20,}/gi;
const DAY_MS = 86_400_000;
/** A number is taken for a time if it is this near to the clock. */
const NEAR_DAYS = 3_700;
/** Times are compared in days from now. The days begin at an odd hour, at which no lifetime ends. */
const DAY_OFFSET = 0.563;
/** Shorter values, such as durations, equal earlier ones by chance. */
const IDENTITY_MIN = 8;

/** Receives the text of a value, and its location: `users.test cases.theme`. */
export type WriteLeaf = (text: string, location: string) => string;

export interface ValueWriter {
  readonly leaf: WriteLeaf;
  readonly isLeftOut?: ((location: string) => boolean) | undefined;
}

/** Writes a value with sorted keys. A list is a set whose members may repeat. */
export function writeValue(given: Plain, location: string, writer: ValueWriter): string {
  const value = parseValue(given);
  if (writer.isLeftOut?.(location) === true) return LEFT_OUT;
  if (value === null) return "null";
  if (hasColumns(value)) {
    const parts = Object.entries(value).map(([key, part]) => {
      const name = isId(key) ? writer.leaf(key, `${location}#`) : key;
      return `${name}: ${writeValue(part, joinLocation(location, key), writer)}`;
    });
    return `{${parts.sort().join(", ")}}`;
  }
  if (!Array.isArray(value))
    return writer.leaf(typeof value === "object" ? (readDigits(value) ?? "") : String(value), location);
  const items = value.map((item: Plain) => writeValue(item, `${location}[]`, writer));
  return `[${items.sort().join(", ")}]`;
}

export function joinLocation(location: string, key: string | undefined): string {
  return key === undefined ? location : `${location}.${isId(key) ? "*" : key}`;
}

export function isId(key: string): boolean {
  return /^\d+$|\d.*\d.*\d|^[^_\s]{28,}$/.test(key);
}

/** Masks what a program generates. A value that was there before keeps its identity. */
export function createMask(context: ValueContext, noise: ReadonlySet<string>): WriteLeaf {
  const { wallMs, issuedIds, isKnown } = context;
  const keepKnown = (text: string): string =>
    text.length >= IDENTITY_MIN && !/^-?\d+\.\d+$/.test(text) && isKnown(text) ? text : NEW;
  return (text, location) => {
    if (noise.has(location)) return maskTimes(text, wallMs) === text ? keepKnown(text) : NEW;
    const shaped = maskTimes(text.replace(GENERATED, keepKnown), wallMs);
    return issuedIds.size === 0 ? shaped : shaped.replace(/[1-9]\d{7,}/g, (id) => (issuedIds.has(id) ? NEW : id));
  };
}

/** Writes each time as its distance in days, so that a date that was extended twice still differs from one that was extended once. */
function maskTimes(text: string, wallMs: number): string {
  const countDays = (ms: number): number => Math.floor((ms - wallMs) / DAY_MS + DAY_OFFSET);
  const format = (days: number): string =>
    days === 0 || Number.isNaN(days) ? "<now>" : `<now ${days > 0 ? "+" : "-"} ${Math.abs(days)}d>`;
  return text
    .replace(DATE, (date, _fraction, zone: string | undefined) =>
      format(
        countDays(Date.parse(date.endsWith("GMT") ? date : date.replace(/[+-]\d\d$/, "$&:00") + (zone ? "" : "Z"))),
      ),
    )
    .replace(EPOCH, (number, seconds: string) => {
      const days = countDays(Number(seconds) * 1_000);
      return Math.abs(days) < NEAR_DAYS ? format(days) : number;
    });
}

/** Values with their locations. */
export interface Sample {
  readonly wallMs: number;
  readonly values: readonly (readonly [location: string, value: Plain])[];
}

/** Returns the locations in which two runs of the same requests differ, other than by their clocks. */
export function findNoise(first: Sample, second: Sample): string[] {
  const collect = ({ values }: Sample): Map<string, string[]> => {
    const texts = new Map<string, string[]>();
    const leaf: WriteLeaf = (text, location) => {
      const known = texts.get(location) ?? [];
      if (known.push(text) === 1) texts.set(location, known);
      return "";
    };
    for (const [location, value] of values) writeValue(value, location, { leaf });
    return texts;
  };
  const join = (texts: readonly string[]): string => texts.toSorted().join("\n");
  const others = collect(second);
  return [...collect(first)].flatMap(([location, own]) => {
    const other = others.get(location);
    if (other === undefined || join(own) === join(other)) return [];
    const timeless = join(own.map((text) => maskTimes(text, first.wallMs)));
    return timeless === join(other.map((text) => maskTimes(text, second.wallMs))) ? [] : location;
  });
}

/** Returns a test for locations, as `ignore` names them. An entry also covers the parts of its location. */
export function createLocationMatcher(entries: readonly string[] = []): (location: string) => boolean {
  if (entries.length === 0) return () => false;
  const toSource = (entry: string): string =>
    entry
      .trim()
      .replace(/\{\w+\}|(?<=\/):\w+/g, "*")
      .replace(/[\\^$.+?()[\]{}|]/g, "\\$&")
      .replace(/\*+/g, ".*");
  const pattern = new RegExp(`^(?:${entries.map(toSource).join("|")})(?:$|[.[#])`, "is");
  return (location) => pattern.test(location);
}
