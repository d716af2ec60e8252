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

// The reader works on character codes, because a history can have hundreds of megabytes.
const codeOf = (character: string): number => character.charCodeAt(0);
const ZERO = codeOf("0");
const NINE = codeOf("9");
const COLON = codeOf(":");
const SEMICOLON = codeOf(";");
const HASH = codeOf("#");
const CLOSING_BRACE = codeOf("}");
const KEYWORD_SLOTS = 65_536;
/** Digits that a double holds exactly. */
const DIGITS_MAX = 15;

/** The part of each ASCII character: within a token, between tokens, or the start of something else. */
const IN_TOKEN = 0;
const BLANK = 1;
const DELIMITER = 2;
const ASCII_PARTS = Uint8Array.from({ length: 128 }, (_, code) => {
  const character = String.fromCharCode(code);
  return /[\s,]/.test(character) ? BLANK : /[;"()[\]{}]/.test(character) ? DELIMITER : IN_TOKEN;
});

/** A value and the line that it begins on, from 1. */
export interface EdnAt {
  readonly line: number;
  readonly value: Edn;
}

/**
 * The items of a text that is one vector or list, else the values of the text. Each is read only when it is needed.
 *
 * @throws {HistoryFormatError} with the line that is not EDN.
 */
export function readEdnItems(text: string): Iterable<EdnAt> {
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

interface KnownKeyword {
  /** With its colon. */
  readonly text: string;
  readonly value: EdnKeyword;
}

class EdnReader {
  readonly #text: string;
  #at = 0;
  #depth = 0;
  /** The first line end that has not been counted, or −1, and the line that it ends. */
  #lineEnd: number;
  #line: number;
  /** Keywords by a hash of their text. A large history repeats a few of them millions of times. */
  readonly #keywords = new Map<number, KnownKeyword>();

  constructor(text: string, firstLine = 1) {
    this.#text = text;
    this.#line = firstLine;
    this.#lineEnd = text.indexOf("\n");
  }

  get rest(): string {
    return this.#text.slice(this.#at).trim();
  }

  *items(): Iterable<EdnAt> {
    this.#skip();
    const closing = CLOSING[this.#text[this.#at] ?? ""];
    const isWrapped = closing === "]" || closing === ")";
    if (isWrapped) this.#at++;
    for (;;) {
      this.#skip();
      if (isWrapped && this.#text[this.#at] === closing) break;
      if (!isWrapped && this.#at >= this.#text.length) return;
      yield { line: this.#lineNow(), value: this.#value() };
    }
    this.#at++;
    this.#skip();
    if (this.#at < this.#text.length) throw this.#error("unexpected text after the first value");
  }

  /** The next value; `undefined` at the end. */
  read(): Edn | undefined {
    this.#skip();
    if (this.#at >= this.#text.length) return undefined;
    return this.#value();
  }

  #value(): Edn {
    const code = this.#skip();
    if (code >= ZERO && code <= NINE) return this.#integer() ?? this.#token();
    if (code === COLON) return this.#keyword().value;
    const unit = this.#text[this.#at] ?? "";
    if (unit === "(" || unit === "[") return this.#items(unit);
    if (unit === "{") return this.#map();
    if (unit === "") throw this.#error("unexpected end of text within a value");
    if (unit === '"') return this.#string();
    if (unit === "#") return this.#dispatch();
    if (unit === "\\") return this.#character();
    if (unit === ")" || unit === "]" || unit === "}") throw this.#error(`unexpected "${unit}"`);
    return this.#token();
  }

  /** Passes white space, commas, comments, and values that `#_` takes out. @returns The next code, or −1 at the end. */
  #skip(): number {
    const text = this.#text;
    while (this.#at < text.length) {
      const code = text.charCodeAt(this.#at);
      if (partOf(code) === BLANK) this.#at++;
      else if (code === SEMICOLON) {
        const end = text.indexOf("\n", this.#at);
        this.#at = end < 0 ? text.length : end;
      } else if (code === HASH && text[this.#at + 1] === "_") {
        this.#at += 2;
        this.#value();
      } else return code;
    }
    return -1;
  }

  #items(opening: string): Edn[] {
    const closing = codeOf(CLOSING[opening] as string);
    const items: Edn[] = [];
    this.#open();
    while (this.#skip() !== closing) items.push(this.#value());
    this.#close();
    return items;
  }

  #open(): void {
    if (++this.#depth > DEPTH_MAX) throw this.#error(`more than ${DEPTH_MAX} nested values`);
    this.#at++;
  }

  #close(): void {
    this.#depth--;
    this.#at++;
  }

  #map(): EdnMap {
    const map = new Map<string, Edn>();
    this.#open();
    while (this.#skip() !== CLOSING_BRACE) {
      const key = this.#skip() === COLON ? this.#keyword().text : printEdn(this.#value());
      if (this.#skip() === CLOSING_BRACE) throw this.#error("a map has a key without a value");
      map.set(key, this.#value());
    }
    this.#close();
    return map;
  }

  #dispatch(): Edn {
    const next = this.#text[this.#at + 1] ?? "";
    this.#at++;
    if (next === "{") return this.#items("{");
    // Clojure's regular expression, which the errors of a history may hold.
    if (next === '"') return this.#string();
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

  /** @returns `undefined`, without reading on, unless the token is a plain integer that a double holds. */
  #integer(): number | undefined {
    const text = this.#text;
    let value = 0;
    for (let at = this.#at; at <= this.#at + DIGITS_MAX && at < text.length; at++) {
      const code = text.charCodeAt(at);
      if (code >= ZERO && code <= NINE) value = 10 * value + (code - ZERO);
      else if (partOf(code) === IN_TOKEN) break;
      else {
        this.#at = at;
        return value;
      }
    }
    return undefined;
  }

  #token(): Edn {
    const word = this.#word();
    if (word === "nil") return null;
    if (word === "true" || word === "false") return word === "true";
    return this.#number(word);
  }

  #keyword(): KnownKeyword {
    const text = this.#text;
    const from = this.#at;
    let slot = 0;
    let end = from;
    for (; end < text.length && partOf(text.charCodeAt(end)) === IN_TOKEN; end++)
      slot = (31 * slot + text.charCodeAt(end)) % KEYWORD_SLOTS;
    this.#at = end;
    const known = this.#keywords.get(slot);
    if (known?.text.length === end - from && text.startsWith(known.text, from)) return known;
    const keyword = { text: text.slice(from, end), value: { keyword: text.slice(from + 1, end) } };
    this.#keywords.set(slot, keyword);
    return keyword;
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
    const text = this.#text;
    const from = this.#at;
    let end = from;
    while (end < text.length && partOf(text.charCodeAt(end)) === IN_TOKEN) end++;
    this.#at = end;
    return text.slice(from, end);
  }

  #lineNow(): number {
    while (this.#lineEnd >= 0 && this.#lineEnd < this.#at) {
      this.#line++;
      this.#lineEnd = this.#text.indexOf("\n", this.#lineEnd + 1);
    }
    return this.#line;
  }

  #error(problem: string): HistoryFormatError {
    return new HistoryFormatError(this.#lineNow(), problem);
  }
}

function partOf(code: number): number {
  if (code < ASCII_PARTS.length) return ASCII_PARTS[code] as number;
  return /\s/.test(String.fromCharCode(code)) ? BLANK : IN_TOKEN;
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
