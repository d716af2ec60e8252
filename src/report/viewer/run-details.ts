import type { EventDetails, SourceExcerpt } from "../model/event-details.ts";
import { placeOfRecord } from "./message-index.ts";
import { RESERVED_FIELDS, type BodyFields } from "./search-words.ts";

export type Body = Readonly<Record<string, unknown>>;

/** A value without parts, and the name of the field that holds it or its list. */
export interface Leaf {
  readonly name: string;
  readonly value: unknown;
}

/** A query has no capitals, and a space would end its word. */
function normalize(value: unknown): string {
  return String(value).toLowerCase().replace(/\s/g, "_");
}

/** The word of a query that finds the same value in other bodies. */
export function formatFieldQuery({ name, value }: Leaf): string {
  const field = normalize(name).replaceAll(":", "_");
  const word = `${field}:${String(value).replace(/\s/g, "_")}`;
  const isPlain = /^[a-z][\w.]*:[^-]/i.test(word) && !word.includes("->") && !RESERVED_FIELDS.includes(field);
  return isPlain ? word : `body.${word}`;
}

export function listLeaves(value: unknown, name = ""): Leaf[] {
  if (Array.isArray(value)) return value.flatMap((item) => listLeaves(item, name));
  if (value === null || typeof value !== "object") return [{ name, value }];
  return Object.entries(value).flatMap(([key, item]) => listLeaves(item, key));
}

/** Reads the bodies, timers and source lines of a run. */
export class RunDetails implements BodyFields {
  readonly #details: EventDetails;
  /** Where the line of each body starts, and where one after the last would. */
  readonly #starts: Int32Array;
  /** For each body, its leaves as lines of `name:value`. Made for the first search. */
  #searched: readonly string[] | undefined;

  constructor(details: EventDetails) {
    this.#details = details;
    const { record, lines } = details.bodies;
    const starts = new Int32Array(record.length + 1).fill(lines.length + 1, record.length);
    for (let place = 1; place < record.length; place++) starts[place] = lines.indexOf("\n", starts[place - 1]) + 1;
    this.#starts = starts;
  }

  /** Number of message bodies that the page had no room for. */
  get omitted(): number {
    return this.#details.bodies.omitted;
  }

  bodyOf(record: number): Body | undefined {
    const place = placeOfRecord(this.#details.bodies.record, record);
    return place < 0 ? undefined : this.#read(place);
  }

  #read(place: number): Body {
    return JSON.parse(
      this.#details.bodies.lines.slice(this.#starts[place], (this.#starts[place + 1] as number) - 1),
    ) as Body;
  }

  /** The name of the timer that started an event. */
  timerOf(record: number): string | undefined {
    const { timers } = this.#details;
    return timers.names[timers.name[placeOfRecord(timers.record, record)] ?? -1];
  }

  sourceOf(record: number): SourceExcerpt | undefined {
    const { sources } = this.#details;
    return sources.excerpts[sources.excerpt[placeOfRecord(sources.record, record)] ?? -1];
  }

  withField(field: string, value: string): ReadonlySet<number> {
    const line = `\n${field}:${value}\n`;
    return this.#find((text) => text.includes(line));
  }

  withWord(word: string): ReadonlySet<number> {
    const isInValue = (line: string): boolean => line.includes(word, line.indexOf(":") + 1);
    return this.#find((text) => text.includes(word) && text.split("\n").some(isInValue));
  }

  listValues(field: string): string[] {
    const start = `${field}:`;
    const texts = this.#listSearched().filter((text) => text.includes(`\n${start}`));
    const lines = texts.flatMap((text) => text.split("\n").filter((line) => line.startsWith(start)));
    return [...new Set(lines)].map((line) => line.slice(start.length));
  }

  #find(isMatch: (text: string) => boolean): Set<number> {
    const records = new Set<number>();
    this.#listSearched().forEach((text, place) => {
      if (isMatch(text)) records.add(this.#details.bodies.record[place] as number);
    });
    return records;
  }

  #listSearched(): readonly string[] {
    return (this.#searched ??= Array.from(this.#details.bodies.record, (_, place) => {
      const leaves = listLeaves(this.#read(place));
      return `\n${leaves.map(({ name, value }) => `${normalize(name).replaceAll(":", "_")}:${normalize(value)}\n`).join("")}`;
    }));
  }
}
