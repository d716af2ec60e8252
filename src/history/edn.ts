import { HistoryFormatError } from "./history-format-error.ts";

/** A keyword, without its colon. */
export interface EdnKeyword {
  readonly keyword: string;
}
/** Anything else that a history may hold: a symbol, a character, a tagged value. */
export interface EdnOther {
  readonly other: string;
}
/** A value of Clojure's notation; lists, vectors and sets are arrays, keys of maps are keywords or texts as written. */
export type Edn = string | number | boolean | null | EdnKeyword | EdnOther | EdnMap | readonly Edn[];
/** Values by key; a keyword is its name with a colon. */
export type EdnMap = ReadonlyMap<string, Edn>;

const DEPTH_MAX = 200;
const CLOSING: Readonly<Record<string, string>> = { "(": ")", "[": "]", "{": "}" };
const ESCAPES: Readonly<Record<string, string>> = { n: "\n", t: "\t", r: "\r", b: "\b", f: "\f" };

/** A value and the line that it begins on, from 1. */
export interface EdnAt {
  readonly line: number;
  readonly value: Edn;
}

/** Reads every value of a text. @throws {HistoryFormatError} with the line that is not EDN. */
export function readEdn(text: string): Edn[] {
  const reader = new EdnReader(text);
  const values: Edn[] = [];
  for (;;) {
    const value = reader.read();
    if (value === undefined) return values;
    values.push(value);
  }
}

/** The items of a text that is one vector or list, else the values of the text. @throws {HistoryFormatError} as {@link readEdn}. */
export function readEdnItems(text: string): EdnAt[] {
  return new EdnReader(text).items();
}

/**
 * Reads the value that a line begins with.
 *
 * @param line  Its number, for errors.
 * @returns the value, `null` when there is none, and the text behind it.
 */
export function readFirstEdn(text: string, line: number): { readonly value: Edn; readonly rest: string } {
  const reader = new EdnReader(text, line);
  const value = reader.read() ?? null;
  return { value, rest: reader.rest };
}

class EdnReader {
  readonly #text: string;
  #at = 0;
  #depth = 0;
  /** Line of the place up to which line ends were counted. */
  #line: number;
  #countedTo = 0;

  constructor(text: string, firstLine = 1) {
    this.#text = text;
    this.#line = firstLine;
  }

  get rest(): string {
    return this.#text.slice(this.#at).trim();
  }

  items(): EdnAt[] {
    this.#skip();
    const closing = CLOSING[this.#text[this.#at] ?? ""];
    const isWrapped = closing === "]" || closing === ")";
    if (isWrapped) this.#at++;
    const items: EdnAt[] = [];
    for (;;) {
      this.#skip();
      if (isWrapped && this.#text[this.#at] === closing) break;
      if (!isWrapped && this.#at >= this.#text.length) return items;
      items.push({ line: this.#lineNow(), value: this.#value() });
    }
    this.#at++;
    this.#skip();
    if (this.#at < this.#text.length) throw this.#error("unexpected text after the first value");
    return items;
  }

  /** The next value; `undefined` at the end. */
  read(): Edn | undefined {
    this.#skip();
    if (this.#at >= this.#text.length) return undefined;
    return this.#value();
  }

  #value(): Edn {
    this.#skip();
    const unit = this.#text[this.#at] ?? "";
    if (unit === "") throw this.#error("unexpected end of text within a value");
    if (unit === '"') return this.#string();
    if (unit === "(" || unit === "[") return this.#items(unit);
    if (unit === "{") return this.#map();
    if (unit === "#") return this.#dispatch();
    if (unit === "\\") return this.#character();
    if (unit === ")" || unit === "]" || unit === "}") throw this.#error(`unexpected "${unit}"`);
    return this.#token();
  }

  /** White space, commas, comments, and values that `#_` takes out. */
  #skip(): void {
    for (;;) {
      const unit = this.#text[this.#at] ?? "";
      if (unit === ";") {
        const end = this.#text.indexOf("\n", this.#at);
        this.#at = end < 0 ? this.#text.length : end;
      } else if (unit === "," || (unit !== "" && /\s/.test(unit))) this.#at++;
      else if (unit === "#" && this.#text[this.#at + 1] === "_") {
        this.#at += 2;
        this.#value();
      } else return;
    }
  }

  #items(opening: string): Edn[] {
    const closing = CLOSING[opening];
    const items: Edn[] = [];
    if (++this.#depth > DEPTH_MAX) throw this.#error(`more than ${DEPTH_MAX} nested values`);
    this.#at++;
    for (;;) {
      this.#skip();
      if (this.#text[this.#at] === closing) break;
      items.push(this.#value());
    }
    this.#at++;
    this.#depth--;
    return items;
  }

  #map(): EdnMap {
    const items = this.#items("{");
    if (items.length % 2 === 1) throw this.#error("a map has a key without a value");
    const map = new Map<string, Edn>();
    for (let i = 0; i < items.length; i += 2) map.set(printEdn(items[i] as Edn), items[i + 1] as Edn);
    return map;
  }

  #dispatch(): Edn {
    const next = this.#text[this.#at + 1] ?? "";
    this.#at++;
    if (next === "{") return this.#items("{");
    // A tag says what the value after it is; to us it is that value.
    const tag = this.#word();
    if (tag === "" && next !== "#") throw this.#error(`unknown tag "#${next}"`);
    if (next === "#") this.#at++;
    return next === "#" ? this.#number(this.#word()) : this.#value();
  }

  #character(): Edn {
    const from = this.#at;
    this.#at += 2;
    this.#word();
    return { other: this.#text.slice(from, this.#at) };
  }

  #string(): string {
    let value = "";
    for (this.#at++; ; this.#at++) {
      const unit = this.#text[this.#at];
      if (unit === undefined) throw this.#error("a string without closing quote");
      if (unit === '"') break;
      if (unit !== "\\") {
        value += unit;
        continue;
      }
      const escape = this.#text[++this.#at] ?? "";
      if (escape === "u") {
        value += String.fromCharCode(parseInt(this.#text.slice(this.#at + 1, this.#at + 5), 16));
        this.#at += 4;
      } else value += ESCAPES[escape] ?? escape;
    }
    this.#at++;
    return value;
  }

  #token(): Edn {
    const word = this.#word();
    if (word.startsWith(":")) return { keyword: word.slice(1) };
    if (word === "nil") return null;
    if (word === "true" || word === "false") return word === "true";
    return this.#number(word);
  }

  #number(word: string): Edn {
    if (/^[+-]?\d+[NM]?$/.test(word) || /^[+-]?\d+(\.\d*)?([eE][+-]?\d+)?M?$/.test(word)) {
      const value = Number(word.replace(/[NM]$/, ""));
      // A double would round this value to another number.
      return Number.isInteger(value) && !Number.isSafeInteger(value) ? { other: word } : value;
    }
    return { other: word };
  }

  #word(): string {
    const from = this.#at;
    while (this.#at < this.#text.length && !/[\s,;"()[\]{}]/.test(this.#text[this.#at] as string)) this.#at++;
    return this.#text.slice(from, this.#at);
  }

  #lineNow(): number {
    for (; this.#countedTo < this.#at; this.#countedTo++) if (this.#text[this.#countedTo] === "\n") this.#line++;
    return this.#line;
  }

  #error(problem: string): HistoryFormatError {
    return new HistoryFormatError(this.#lineNow(), problem);
  }
}

/** A value as EDN writes it; equal values are written alike. */
export function printEdn(value: Edn): string {
  if (value === null) return "nil";
  if (typeof value === "string") return JSON.stringify(value);
  if (typeof value === "number" || typeof value === "boolean") return String(value);
  if (isEdnMap(value))
    return `{${[...value]
      .map(([key, item]) => `${key} ${printEdn(item)}`)
      .sort()
      .join(", ")}}`;
  if (isEdnList(value)) return `[${value.map(printEdn).join(" ")}]`;
  return "keyword" in value ? `:${value.keyword}` : value.other;
}

export function isEdnMap(value: Edn | undefined): value is EdnMap {
  return value instanceof Map;
}
export function isEdnList(value: Edn | undefined): value is readonly Edn[] {
  return Array.isArray(value);
}
