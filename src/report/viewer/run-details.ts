import { shorten } from "../../text/words.ts";
import type { SourceLine } from "../../trace/origins.ts";
import { splitEnvelope } from "../model/envelope.ts";
import type { EventDetails, SourceExcerpt } from "../model/event-details.ts";
import { placeOfRecord } from "./message-index.ts";
import { RESERVED_FIELDS, type BodyFields } from "./search-words.ts";
import { isRecord } from "../../data/plain.ts";

const FIELDS_MAX = 10;
const VALUE_LENGTH_MAX = 120;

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

/** What the list shows of a body: its first fields, without its envelope and its empty fields. */
export function listShownFields(body: Body): [name: string, text: string][] {
  const filled = Object.entries(splitEnvelope(body).payload).filter(([, value]) => value !== "" && value !== null);
  const only = filled.length === 1 ? filled[0]?.[1] : body["json"];
  const fields = isRecord(only) ? Object.entries(only) : filled;
  return fields.slice(0, FIELDS_MAX).map(([name, value]) => [name, shorten(JSON.stringify(value), VALUE_LENGTH_MAX)]);
}

/** Reads the bodies, timers and source lines of a run. */
export class RunDetails implements BodyFields {
  readonly #details: EventDetails;
  /** Where the line of each body starts, and where one after the last would. */
  readonly #starts: Int32Array;
  /** For each body, the text of its row in the list, and then its leaves as lines of `name:value`. Made for the first search. */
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

  sourceAt({ file, line }: SourceLine): SourceExcerpt | undefined {
    return this.#details.sources.excerpts.find((excerpt) => excerpt.file === file && excerpt.line === line);
  }

  withField(field: string, value: string): ReadonlySet<number> {
    const line = `\n${field}:${value}\n`;
    return this.#find((text) => text.includes(line));
  }

  withWord(word: string): ReadonlySet<number> {
    const isIn = (line: string, place: number): boolean => line.includes(word, place === 0 ? 0 : line.indexOf(":") + 1);
    return this.#find((text) => text.includes(word) && text.split("\n").some(isIn));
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
      const body = this.#read(place);
      const leaves = listLeaves(body);
      const shown = listShownFields(body).map(([name, text]) => `${name}: ${text}`);
      return ` ${shown.join(" ").toLowerCase().replaceAll("\n", " ")}\n${leaves.map(({ name, value }) => `${normalize(name).replaceAll(":", "_")}:${normalize(value)}\n`).join("")}`;
    }));
  }
}
