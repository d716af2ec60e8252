// Reads a JSON array of events, or one event on each line. Each is parsed alone, so that it has a line and little memory.
import type { Datum } from "../client-operation.ts";
import { HistoryFormatError } from "./history-format-error.ts";

/** A value and the line that it begins on, from 1. */
export interface JsonAt {
  readonly line: number;
  readonly value: Datum;
}

const STRING = String.raw`"[^"\\\n]*(?:\\.[^"\\\n]*)*"`;
const BRACE_OR_STRING = new RegExp(`[{}]|${STRING}`, "g");
const SEPARATORS = /[\s,]*/y;

/** True if a text begins as a JSON history does. In EDN, no colon stands behind a key. */
export function isJson(text: string): boolean {
  return /^\s*\[?\s*\{\s*"[^"]*"\s*:/.test(text);
}

/** @throws {HistoryFormatError} with the line of the first event that is not JSON. */
export function* readJsonItems(text: string): Iterable<JsonAt> {
  const start = text.search(/\S/);
  const isArray = text[start] === "[";
  let line = 1;
  let lineEnd = text.indexOf("\n");
  for (let at = isArray ? start + 1 : start; ;) {
    SEPARATORS.lastIndex = at;
    SEPARATORS.test(text);
    at = SEPARATORS.lastIndex;
    for (; lineEnd >= 0 && lineEnd < at; lineEnd = text.indexOf("\n", lineEnd + 1)) line++;
    if (text[at] !== "{") {
      const rest = text.slice(at).trimEnd();
      if (rest === (isArray ? "]" : "")) return;
      const got = rest === "" ? "end of text" : JSON.stringify(rest.slice(0, 40));
      throw new HistoryFormatError(line, `unexpected ${got}; expected an event in braces${isArray ? ', or "]"' : ""}`);
    }
    const end = findEnd(text, at);
    yield { line, value: parse(text.slice(at, end), line) };
    at = end;
  }
}

/** The place behind the object that begins at `start`; the end of the text if the object is not closed. */
function findEnd(text: string, start: number): number {
  let depth = 0;
  BRACE_OR_STRING.lastIndex = start;
  while (BRACE_OR_STRING.test(text)) {
    const last = text[BRACE_OR_STRING.lastIndex - 1];
    if (last === "{") depth++;
    else if (last === "}" && --depth === 0) return BRACE_OR_STRING.lastIndex;
  }
  return text.length;
}

function parse(event: string, line: number): Datum {
  // A double would round two different ids of 64 bits to the same number.
  const keepDigits = (_key: string, value: unknown, { source = "" }: { source?: string } = {}): unknown =>
    /^-?\d+$/.test(source) && !Number.isSafeInteger(value) ? source : value;
  try {
    return JSON.parse(event, /\d{16}/.test(event) ? keepDigits : undefined) as Datum;
  } catch {
    const [beginning = ""] = event.slice(0, 120).split("\n");
    throw new HistoryFormatError(line, `invalid JSON in the event that begins with ${beginning}`);
  }
}
