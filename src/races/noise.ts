// Writes values so that equal observations get equal texts. A value is masked only if its location differed between two equal
// runs, or if it is an id that a store has just given out. Its appearance alone never hides it.
import { readDigits } from "../data/exact-json.ts";
import type { Plain } from "../data/plain.ts";
import type { ValueContext } from "./experiment.ts";
import { hasColumns, parseValue } from "./stores.ts";

export const NEW = "<new>";
export const LEFT_OUT = "<ignored>";

const DATE = /\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d(:?\d\d)?)?|\w{3}, \d\d \w{3} \d{4} [\d:]{8} GMT/g;
/** Seconds, milliseconds or microseconds since 1970. */
const EPOCH = /(?<![\w.])(\d{10})(\d{3}|\d{6})?(\.\d+)?(?!\w)/g;
const DAY_MS = 86_400_000;
/** In a location that follows the clock, a number is a time if it is this near to the clock. */
const NEAR_DAYS = 3_700;
/** Times are compared in days from now. The days begin at an odd hour, at which no lifetime ends. */
const DAY_OFFSET = 0.563;
/** Shorter values, such as durations, equal earlier ones by chance. */
const IDENTITY_MIN = 8;

/** Receives the text of a value, and its location: `users.settings.theme`. */
export type WriteLeaf = (text: string, location: string) => string;

export interface ValueWriter {
  readonly leaf: WriteLeaf;
  /** Returns the texts of a list's items in the order in which they are compared. Default: as they are. */
  readonly arrange?: ((items: readonly string[], location: string) => readonly string[]) | undefined;
  readonly isLeftOut?: ((location: string) => boolean) | undefined;
}

/** Writes a value with sorted keys. */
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
  return `[${(writer.arrange?.(items, location) ?? items).join(", ")}]`;
}

/** The location of a value, and those of its parts. */
export function listLocations(value: Plain, location: string): string[] {
  return [location, ...collectLeaves([[location, value]]).keys()];
}

export function joinLocation(location: string, key: string | undefined): string {
  return key === undefined ? location : `${location}.${isId(key) ? "*" : key}`;
}

export function isId(key: string): boolean {
  return /^\d+$|\d.*\d.*\d|^[^_\s]{28,}$/.test(key);
}

/** The locations that differed between two equal runs, by the way in which they did. */
export interface NoisyLocations {
  /** Tokens, hashes and the like. A new value there equals any other new value. */
  readonly random: readonly string[];
  /** Their values moved with the clock, and are compared by their distance from it. */
  readonly times: readonly string[];
  /** Lists that had the same items in another order. */
  readonly unordered: readonly string[];
}

/** The values of one run, with their locations. */
export interface Sample {
  readonly context: ValueContext;
  /** The values that the requests wrote or returned. */
  readonly values: readonly LocatedValue[];
  /** Values in the stores. They stand for a location that the requests did not write in both runs. */
  readonly stored?: readonly LocatedValue[];
}

export type LocatedValue = readonly [location: string, value: Plain];

/** The noise that is known so far. */
export class Noise {
  readonly #random: Set<string>;
  readonly #times: Set<string>;
  readonly #unordered: Set<string>;

  constructor({ random, times, unordered }: Partial<NoisyLocations> = {}) {
    this.#random = new Set(random);
    this.#times = new Set(times);
    this.#unordered = new Set(unordered);
  }

  get locations(): NoisyLocations {
    return { random: [...this.#random], times: [...this.#times], unordered: [...this.#unordered] };
  }

  /** Adds the locations in which two runs of the same requests differ. */
  learn(first: Sample, second: Sample): void {
    const written = pairTexts(collectLeaves(first.values), collectLeaves(second.values));
    const stored = pairTexts(collectLeaves(first.stored ?? []), collectLeaves(second.stored ?? []));
    for (const [location, [own, other]] of new Map([...stored, ...written])) {
      if (haveSameItems(own, other)) continue;
      const isTime = haveSameItems(
        own.map((text) => maskTimes(text, first.context.wallMs)),
        other.map((text) => maskTimes(text, second.context.wallMs)),
      );
      (isTime ? this.#times : this.#random).add(location);
    }
    this.learnOrder(first, second);
  }

  /** Adds the lists that have the same items in both samples, but not in the same order. */
  learnOrder(first: Sample, second: Sample): void {
    const lists = pairTexts(this.#collectLists(first, "in-order"), this.#collectLists(second, "in-order"));
    const sorted = pairTexts(this.#collectLists(first, "sorted"), this.#collectLists(second, "sorted"));
    for (const [location, [own, other]] of sorted) {
      const [ownInOrder = [], otherInOrder = []] = lists.get(location) ?? [];
      if (haveSameItems(own, other) && !haveSameItems(ownInOrder, otherInOrder)) this.#unordered.add(location);
    }
  }

  /** Returns a writer that masks the noise. A value that was there before keeps its identity. */
  createWriter({ wallMs, issuedIds, isKnown }: ValueContext): ValueWriter {
    const hasIdentity = (text: string): boolean =>
      text.length >= IDENTITY_MIN && !/^-?\d+\.\d+$/.test(text) && maskTimes(text, wallMs) === text && isKnown(text);
    const leaf: WriteLeaf = (text, location) => {
      if (this.#random.has(location)) return hasIdentity(text) ? text : NEW;
      const timeless = this.#times.has(location) ? maskTimes(text, wallMs) : text;
      return issuedIds.size === 0 ? timeless : timeless.replace(/[1-9]\d{7,}/g, (id) => (issuedIds.has(id) ? NEW : id));
    };
    const arrange = (items: readonly string[], location: string): readonly string[] => {
      if (this.#unordered.has(location)) return items.toSorted();
      // A list may be sorted by ids, so an item with a new one has no position of its own.
      const added = items.filter((item) => item.includes(NEW));
      return [...items.filter((item) => !item.includes(NEW)), ...added.sort()];
    };
    return { leaf, arrange };
  }

  /** The lists of a sample by their locations. Lists inside their items are always sorted, and have entries of their own. */
  #collectLists({ context, values }: Sample, how: "in-order" | "sorted"): Texts {
    const texts: Texts = new Map();
    const { leaf } = this.createWriter(context);
    const arrange = (items: readonly string[], location: string): readonly string[] => {
      const sorted = items.toSorted();
      addText(texts, location, JSON.stringify(how === "sorted" ? sorted : items));
      return sorted;
    };
    for (const [location, value] of values) writeValue(value, location, { leaf, arrange });
    return texts;
  }
}

/** Texts by their location. */
type Texts = Map<string, string[]>;

function addText(texts: Texts, location: string, text: string): void {
  const known = texts.get(location);
  if (known === undefined) texts.set(location, [text]);
  else known.push(text);
}

function collectLeaves(values: readonly LocatedValue[]): Texts {
  const texts: Texts = new Map();
  const leaf: WriteLeaf = (text, location) => {
    addText(texts, location, text);
    return "";
  };
  for (const [location, value] of values) writeValue(value, location, { leaf });
  return texts;
}

/** Returns the locations that both have. */
function pairTexts(first: Texts, second: Texts): Map<string, readonly [string[], string[]]> {
  const pairs = new Map<string, readonly [string[], string[]]>();
  for (const [location, own] of first) {
    const other = second.get(location);
    if (other !== undefined) pairs.set(location, [own, other]);
  }
  return pairs;
}

function haveSameItems(first: readonly string[], second: readonly string[]): boolean {
  return first.toSorted().join("\n") === second.toSorted().join("\n");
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

/** Returns a test for locations, as `ignore` names them. An entry also covers the parts of its location. */
export function createLocationMatcher(entries: readonly string[] = []): (location: string) => boolean {
  if (entries.length === 0) return () => false;
  const toSource = (entry: string): string =>
    entry
      .trim()
      .replace(/\{\w+\}|(?<=\/):\w+/g, "*")
      .split(/\*+/)
      .map((text) => RegExp.escape(text))
      .join(".*");
  const pattern = new RegExp(`^(?:${entries.map(toSource).join("|")})(?:$|[.[#])`, "is");
  return (location) => pattern.test(location);
}
