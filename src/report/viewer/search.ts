// Runs a query on the events of the list. `search-query.ts` cuts it into parts, and `search-words.ts` turns each word into a test.
import { formatSeconds } from "../../text/units.ts";
import { listWords } from "../../text/words.ts";
import { firstAfter } from "../model/state-at.ts";
import { RowList } from "./message-index.ts";
import { hasOwnRecord, type RunEvent } from "./run-events.ts";
import { parseQuery, type Relation } from "./search-query.ts";
import { filterOf, readContent, type FieldTerm, type Filter, type SearchedRun } from "./search-words.ts";

const VALUES_SHOWN = 8;

export interface SearchResult {
  readonly count: number;
  /** The messages that match. */
  readonly messages: RowList;
  /** The other matches, as rising indexes in the entries of the run's events, and their records. */
  readonly places: readonly number[];
  readonly records: ReadonlySet<number>;
  /** How a match stands to that of the next part of the query, such as `0.120 s after e41`; `""` without one. */
  readonly describeRelation: (event: RunEvent) => string;
  /** Why the query cannot be asked: which word, and what was expected; `""` when it can. */
  readonly problem: string;
  /** Without a match: the values that the fields of the query do have. */
  readonly note: string;
}

type Matches = Pick<SearchResult, "messages" | "places">;

/**
 * Finds records that match all words: a name, a type, any text; `n1->n3`, `type:vote`, `node:n1`, `client:c1`,
 * `kind:state`, `cause:cut`, `term:2`, `key:x`, `dropped`, `violation`, `9s..14s`. A `-` before a word excludes its
 * matches.
 *
 * Two searches can be joined by `preceded by` or `followed by`. The result has records of the first that come after
 * (or before) a record of the second. `not` requires that there is none, and `within 2s` limits the distance. Records
 * are compared by time, then by number; a message by its sending.
 */
export function searchRun(run: SearchedRun, query: string): SearchResult {
  const parts = parseQuery(query);
  if ("problem" in parts) return refuse(run, parts.problem);
  const filters: Filter[] = [];
  for (const part of parts) {
    const filter = filterOf(run, part);
    if ("problem" in filter) return refuse(run, filter.problem);
    filters.push(filter);
  }
  // From the last part to the second: what it finds where what follows in the query holds.
  let related: Related = anything;
  for (let place = filters.length - 1; place > 0; place--) {
    const moments = listMoments(run, findMatches(run, filters[place] as Filter, related));
    related = relatedTo(parts[place - 1]?.relation, moments);
  }
  const { messages, places } = findMatches(run, filters[0] as Filter, related);
  const count = messages.rows.length + places.length;
  const entries = places.flatMap((place) => run.events.entries[place] ?? []);
  return {
    count,
    messages,
    places,
    records: new Set(entries.flatMap((entry) => (entry.record >= 0 && hasOwnRecord(entry) ? entry.record : []))),
    describeRelation: ({ time, record }) => related(time, record)?.words ?? "",
    problem: "",
    note: count > 0 ? "" : noteOf(run, filters),
  };
}

function refuse({ model }: SearchedRun, problem: string): SearchResult {
  const messages = new RowList(model, new Int32Array());
  return { count: 0, messages, places: [], records: new Set(), describeRelation: () => "", problem, note: "" };
}

/** Describes the relation between two records; `undefined` for none. */
type Related = (time: number, record: number) => { readonly words: string } | undefined;

const PLAIN = { words: "" };
function anything(): { readonly words: string } {
  return PLAIN;
}

/** Times and records in order of both. */
interface Moments {
  readonly times: Float64Array;
  readonly records: Float64Array;
}

function findMatches({ model, events }: SearchedRun, filter: Filter, related: Related): Matches {
  const { sent, record } = model.messages;
  const rows = new Int32Array(sent.length);
  let count = 0;
  for (let row = 0; row < sent.length; row++)
    if (filter.message(row) && related(sent[row] as number, record[row] as number) !== undefined) rows[count++] = row;
  const places = [...events.entries.keys()].filter((place) => {
    const event = events.ofKey(~place);
    return filter.event(event) && related(event.time, events.entries[place]?.record ?? -1) !== undefined;
  });
  return { messages: new RowList(model, rows.slice(0, count)), places };
}

function listMoments({ model, events }: SearchedRun, { messages, places }: Matches): Moments {
  const { sent, record } = model.messages;
  const found = [
    ...Array.from(messages.rows, (row) => ({ time: sent[row] as number, record: record[row] as number })),
    ...places.flatMap((place) => events.entries[place] ?? []),
  ];
  found.sort((a, b) => a.time - b.time || a.record - b.record);
  return {
    times: Float64Array.from(found, ({ time }) => time),
    records: Float64Array.from(found, (one) => one.record),
  };
}

function relatedTo(relation: Relation | undefined, { times, records }: Moments): Related {
  if (relation === undefined) return anything;
  const { isBefore, isNot, within } = relation;
  return (time, record) => {
    // The first that is not before it; those behind it begin where neither time nor record is the same.
    let place = firstAfter(times, time - 1);
    while (place < times.length && times[place] === time && (records[place] as number) < record) place++;
    if (isBefore) place--;
    else while (place < times.length && times[place] === time && records[place] === record) place++;
    const other = times[place];
    const isThere = other !== undefined && Math.abs(time - other) <= within;
    if (isThere === isNot) return undefined;
    if (!isThere) return PLAIN;
    const name = (records[place] as number) < 0 ? "a fault" : `e${String(records[place])}`;
    return { words: `${formatSeconds(Math.abs(time - other))} ${isBefore ? "after" : "before"} ${name}` };
  };
}

/** For each word such as `term:9` that no event has: the values that its field does have. */
function noteOf(run: SearchedRun, filters: readonly Filter[]): string {
  const notes: string[] = [];
  for (const word of filters.flatMap(({ said }) => said)) {
    const { isThere, values } = findValue(run, word);
    const inBodies = run.bodies?.listValues(word.field) ?? [];
    if (isThere || inBodies.includes(word.value)) continue;
    const known = [...new Set([...values, ...inBodies])];
    const more = known.length > VALUES_SHOWN ? ["others"] : [];
    notes.push(
      known.length === 0
        ? `No event has a field named ${word.field}.`
        : `The values of ${word.field} are ${listWords([...known.slice(0, VALUES_SHOWN), ...more])}.`,
    );
  }
  return notes.join(" ");
}

/** Checks if any record except messages has this value. If not, it also returns the first existing values. */
function findValue(
  { events }: SearchedRun,
  { field, isIn, value }: FieldTerm,
): { isThere: boolean; values: readonly string[] } {
  const pattern = new RegExp(`\\b${RegExp.escape(field)}[ =]([^\\s,;]+)`);
  const values = new Set<string>();
  for (const place of events.entries.keys()) {
    const event = events.ofKey(~place);
    const text = readContent(event);
    if (isIn(text)) return { isThere: true, values: [] };
    if (field === "key" && event.kind === "call") {
      const keys = text.split(" ").map((part) => part.split("=")[0] ?? "");
      if (keys.includes(value)) return { isThere: true, values: [] };
      if (values.size < VALUES_SHOWN) values.add(keys[keys.length - 1] ?? "");
      continue;
    }
    const other = pattern.exec(text)?.[1];
    if (other !== undefined && values.size < VALUES_SHOWN) values.add(other);
  }
  return { isThere: false, values: [...values] };
}
