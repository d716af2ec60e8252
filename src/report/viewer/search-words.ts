// Turns the words of a query into tests. They read the texts that the list shows: an event's own, and for the many messages the same texts by column.
import type { Column } from "../packed/columns.ts";
import type { ReportModel } from "../model/model.ts";
import { parseTime } from "../../text/units.ts";
import { listWords } from "../../text/words.ts";
import { describeFate, describeOddity, nameType, ODDITIES } from "./event-text.ts";
import { EVENT_KINDS, type RunEvent, type RunEvents } from "./run-events.ts";
import { wrong, type QueryPart, type QueryProblem, type QueryWord } from "./search-query.ts";

/** Names in a message about one that is not known. */
const NAMES_SHOWN = 8;

/** A part of a query as tests: for messages by their columns, and for all the rest by what they say. */
export interface Filter {
  readonly message: (row: number) => boolean;
  readonly event: (event: RunEvent) => boolean;
  /** Words for what records say (`term:2`): what they were looked for in, when nothing says it. */
  readonly said: readonly FieldTerm[];
}

/** A word like `term:2` or `token:7`. */
export interface FieldTerm {
  readonly field: string;
  readonly value: string;
  readonly isIn: (text: string) => boolean;
}

export interface Term {
  readonly message: (row: number) => boolean;
  readonly event: (event: RunEvent) => boolean;
  readonly said?: FieldTerm;
}

/** The test of a word that only some pages know; `undefined` for any other word. */
export type OwnWords = (word: string) => Term | undefined;

/** The fields in the bodies of events. Names and values are in small letters, with `_` for a space. */
export interface BodyFields {
  /** The records in which a field of this name, at any depth, has this value. */
  withField(field: string, value: string): ReadonlySet<number>;
  /** The records in which a word is a part of any value, or of what the list shows of the body. */
  withWord(word: string): ReadonlySet<number>;
  listValues(field: string): readonly string[];
}

export interface SearchedRun {
  readonly model: ReportModel;
  readonly events: RunEvents;
  /** Additional words of this page. */
  readonly own?: OwnWords | undefined;
  /** Without it, bodies are not searched. */
  readonly bodies?: BodyFields | undefined;
}

/** Fields that the grammar reads itself. A field of a body with such a name is written `body.node:x`. */
export const RESERVED_FIELDS = ["type", "kind", "cause", "node", "client", "in"];

export function filterOf(run: SearchedRun, { words }: QueryPart): Filter | QueryProblem {
  const terms: Term[] = [];
  for (const word of words) {
    const term = termOf(run, word);
    if ("problem" in term) return term;
    terms.push(term);
  }
  return {
    message: (row) => terms.every((term) => term.message(row)),
    event: (event) => terms.every((term) => term.event(event)),
    said: terms.flatMap(({ said }) => (said === undefined ? [] : [said])),
  };
}

function termOf(run: SearchedRun, word: QueryWord): Term | QueryProblem {
  const { model, own } = run;
  const { text } = word;
  const known = own?.(text);
  if (known !== undefined) return known;
  if (text.length > 1 && (text.startsWith("-") || text.startsWith("!"))) {
    const term = termOf(run, { ...word, text: text.slice(1) });
    return "problem" in term ? term : { message: (row) => !term.message(row), event: (event) => !term.event(event) };
  }
  if (/^(?:\d[\d.]*[a-zµ]*)?\.\.\d|^\d[\d.]*[a-zµ]*\.\./.test(text)) return rangeTerm(model, word);
  const inBody = /^body\.([^:]+):(.*)$/.exec(text);
  if (inBody !== null) return bodyTerm(run, inBody[1] as string, inBody[2] as string);
  const arrow = text.indexOf("->");
  if (arrow >= 0) return linkTerm(model, word, text.slice(0, arrow), text.slice(arrow + 2));
  // A name or a type may have a hyphen in it: it is a link only between two names.
  for (let at = text.indexOf("-"); at > 0; at = text.indexOf("-", at + 1))
    if (isKnown(model, text.slice(0, at)) && isKnown(model, text.slice(at + 1)))
      return linkTerm(model, word, text.slice(0, at), text.slice(at + 1));
  const field = /^([a-z][\w.-]*):(.*)$/.exec(text);
  if (field === null) return wordTerm(run, text);
  return fieldTerm(run, word, field[1] as string, field[2] as string);
}

/** `9s..14s`, `2000ms..` or `..5s`. */
function rangeTerm({ messages }: ReportModel, word: QueryWord): Term | QueryProblem {
  const [, start = "", end = ""] = /^(.*?)\.\.(.*)$/.exec(word.text) ?? [];
  const from = start === "" ? 0 : parseTime(start);
  const to = end === "" ? Infinity : parseTime(end);
  if (from === undefined || to === undefined)
    return wrong(word, "a range of time was expected, as in 9s..14s, 500ms.. or ..2m");
  if (to < from) return wrong(word, "it ends before it begins; the earlier time was expected first, as in 9s..14s");
  const isInside = (time: number): boolean => time >= from && time <= to;
  return { message: (row) => isInside(messages.sent[row] as number), event: ({ time }) => isInside(time) };
}

function linkTerm(model: ReportModel, word: QueryWord, a: string, b: string): Term | QueryProblem {
  if (a === "" || b === "") return wrong(word, "a link has a name at both ends, as in n1->n3");
  for (const name of [a, b]) if (!isKnown(model, name)) return wrong(word, unknownName(model, name));
  const { from, to } = model.messages;
  const sender = laneOf(model, a);
  const receiver = laneOf(model, b);
  return { message: (row) => from[row] === sender && to[row] === receiver, event: () => false };
}

function bodyTerm({ model, bodies }: SearchedRun, field: string, value: string): Term {
  const records = bodies?.withField(field, value);
  const has = (record: number): boolean => records?.has(record) === true;
  return {
    message: (row) => has(model.messages.record[row] as number),
    event: ({ kind, record }) => kind !== "violation" && has(record),
  };
}

/** The title and the text of an event, in small letters. */
export function readContent({ title, text }: RunEvent): string {
  return `${title} ${text}`.trimEnd().toLowerCase();
}

function wordTerm({ model, bodies }: SearchedRun, word: string): Term {
  const { type, from, to, fate, record } = model.messages;
  const hasWord = (text: string): boolean => text.toLowerCase().includes(word);
  const isType = model.messageTypes.map(({ name }) => hasWord(nameType(name)));
  const isName = model.names.map((name) => hasWord(`${name} →`));
  const meansDropped = word === "dropped" || word === "lost";
  // It takes long to find out which messages were overtaken.
  const mayBeOddity = Object.values(ODDITIES).some(hasWord);
  const inBodies = bodies?.withWord(word);
  // A step may know what a message was to carry, as for an attempt to connect that was dropped.
  const told = new Set(
    model.story.flatMap((step) =>
      model.hasAccountSteps && step.text.split(" ").includes(word) && /^\d+$/.test(word) ? step.record : [],
    ),
  );
  return {
    message: (row) =>
      told.has(record[row] as number) ||
      isType[type[row] as number] === true ||
      isName[from[row] as number] === true ||
      isName[to[row] as number] === true ||
      (meansDropped && (fate[row] as number) >= 0) ||
      inBodies?.has(record[row] as number) === true ||
      hasWord(describeFate(model, row)) ||
      (mayBeOddity && hasWord(describeOddity(model, row))),
    event: (event) =>
      hasWord(`${event.who} ${event.title} ${event.text} ${event.end}`) ||
      (event.kind === "violation" ? word === "violation" : inBodies?.has(event.record) === true),
  };
}

/**
 * The type of a message is the first word of its title, such as `raft.vote`, `POST` or `reply`. It may be written without its
 * prefix, and `*` stands for any text.
 */
function typeTerm({ messages, messageTypes }: ReportModel, word: QueryWord, value: string): Term | QueryProblem {
  if (value === "") return wrong(word, "expected a message type, as in type:vote");
  const types = messageTypes.map(({ name }) => nameType(name).toLowerCase().split(" ", 1).join(""));
  const pattern = new RegExp(
    `(?:^|\\.)${value
      .split(/\*+/)
      .map((text) => RegExp.escape(text))
      .join(".*")}$`,
  );
  const isType = types.map((type) => pattern.test(type));
  if (isType.includes(true))
    return { message: (row) => isType[messages.type[row] as number] === true, event: () => false };
  const similar = types.filter((type) => type.includes(value));
  const known = listNames([...new Set(similar.length > 0 ? similar : types)]);
  return wrong(
    word,
    known === "" ? "the run has no messages" : `no message has this type; one of these was expected: ${known}`,
  );
}

function fieldTerm(run: SearchedRun, word: QueryWord, field: string, value: string): Term | QueryProblem {
  const { model } = run;
  const { from, to, fate } = model.messages;
  switch (field) {
    case "type":
      return typeTerm(model, word, value);
    case "kind":
      if (!EVENT_KINDS.some((kind) => kind === value))
        return wrong(word, `one of ${listWords(EVENT_KINDS)} was expected after kind:`);
      // A printed line is one of the events of a program.
      return {
        message: () => value === "message",
        event: ({ kind }) => kind === value || (kind === "log" && value === "point"),
      };
    case "cause": {
      if (value === "") return wrong(word, "expected the fault that dropped a message, as in cause:cut");
      // The id of a fault may also be the word for a kind of drop, as `partition` is.
      const isId = model.faults.some(({ id }) => id.toLowerCase() === value);
      const isCause = model.dropCauses.map(({ words, reason, fault }) =>
        isId
          ? fault.toLowerCase() === value
          : `${words} ${reason}`
              .toLowerCase()
              .split(/[\s(),]+/)
              .includes(value),
      );
      return {
        message: (row) => isCause[fate[row] as number] === true,
        event: ({ kind, place = -1 }) => kind === "fault" && model.faults[place]?.id.toLowerCase() === value,
      };
    }
    case "node":
    case "client": {
      if (!isKnown(model, value)) return wrong(word, unknownName(model, value));
      const lane = laneOf(model, value);
      return { message: isAt(from, to, lane), event: ({ who }) => who.toLowerCase().split(", ").includes(value) };
    }
    default:
      return value === "" ? wordTerm(run, word.text) : formatTerm(run, field, value);
  }
}

function isAt(from: Column, to: Column, lane: number): (row: number) => boolean {
  return (row) => from[row] === lane || to[row] === lane;
}

/**
 * Searches values in records (`term=2`, `leader, term 2`) and the word itself as text, because a type may contain a
 * colon.
 */
function formatTerm(run: SearchedRun, field: string, value: string): Term {
  const pattern = new RegExp(`\\b${RegExp.escape(field)}[ =]${RegExp.escape(value)}(?![\\w-]|\\.\\w)`);
  const plain = wordTerm(run, `${field}:${value}`);
  const body = bodyTerm(run, field, value);
  const isCallOf = (what: string): boolean =>
    field === "key" && what.split(" ").some((part) => part.split("=")[0] === value);
  const event = (found: RunEvent): boolean => {
    const what = readContent(found);
    return (found.kind === "call" && isCallOf(what)) || pattern.test(what) || plain.event(found) || body.event(found);
  };
  return {
    message: (row) => body.message(row) || plain.message(row),
    event,
    said: { field, value, isIn: (text) => pattern.test(text.toLowerCase()) },
  };
}

function isKnown(model: ReportModel, name: string): boolean {
  return laneOf(model, name) >= 0;
}

function laneOf(model: ReportModel, name: string): number {
  return model.names.findIndex((known) => known.toLowerCase() === name);
}

function unknownName({ names }: ReportModel, name: string): string {
  return `${name === "" ? "a name was" : `"${name}" is the name of no node and no client; one of them was`} expected: ${listNames(names)}`;
}

function listNames(names: readonly string[]): string {
  return `${names.slice(0, NAMES_SHOWN).join(", ")}${names.length > NAMES_SHOWN ? " and others" : ""}`;
}
