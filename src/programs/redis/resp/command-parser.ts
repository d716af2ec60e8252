/** Longest line without an end, and longest argument, as a server takes them by default. */
const LINE_MAX = 65_536;
const ARGUMENT_MAX = 512 * 1_024 * 1_024;
const ARGUMENTS_MAX = 1_024 * 1_024;

/** Thrown for invalid RESP; the connection cannot continue. */
export class ProtocolError extends Error {
  override name = "ProtocolError";
}

/** Incremental RESP parser for commands: arrays of bulk strings, or inline commands. Each character is one byte. */
export class CommandParser {
  #text = "";
  #at = 0;
  /** Arguments of the current command, and the number still expected. */
  #words: string[] = [];
  #left = 0;
  /** Bytes that must arrive before parsing can continue. */
  #need = 0;

  /** Received bytes that have not been parsed. */
  get unreadBytes(): number {
    return this.#text.length - this.#at;
  }

  push(bytes: string): void {
    this.#text = this.#at < this.#text.length ? this.#text.slice(this.#at) + bytes : bytes;
    this.#at = 0;
  }

  /** The next complete command; the caller skips empty ones. @throws {ProtocolError} */
  next(): readonly string[] | undefined {
    if (this.#text.length - this.#at < this.#need) return undefined;
    if (this.#left === 0 && !this.#begin()) return this.#takeInline();
    while (this.#left > 0) {
      const word = this.#takeBulk();
      if (word === undefined) return undefined;
      this.#words.push(word);
      this.#left--;
    }
    const words = this.#words;
    this.#words = [];
    return words;
  }

  /** @returns true if an array starts. An empty array is skipped. */
  #begin(): boolean {
    while (this.#text.charCodeAt(this.#at) === 42) {
      const count = this.#takeCount("*", "invalid multibulk length", ARGUMENTS_MAX);
      if (count === undefined) return false;
      if (count <= 0) continue;
      this.#left = count;
      return true;
    }
    return false;
  }

  #takeInline(): readonly string[] | undefined {
    if (this.#at >= this.#text.length || this.#text.charCodeAt(this.#at) === 42) return undefined;
    const end = this.#text.indexOf("\n", this.#at);
    if (end < 0) {
      if (this.#text.length - this.#at > LINE_MAX) throw new ProtocolError("too big inline request");
      return undefined;
    }
    const words = splitLine(this.#text.slice(this.#at, end).replace(/\r$/, ""));
    this.#at = end + 1;
    if (words === undefined) throw new ProtocolError("unbalanced quotes in request");
    return words;
  }

  #takeBulk(): string | undefined {
    const start = this.#at;
    if (start >= this.#text.length) return undefined;
    const sign = this.#text[start] ?? "";
    if (sign !== "$") throw new ProtocolError(`expected '$', got '${sign}'`);
    const bytes = this.#takeCount("$", "invalid bulk length", ARGUMENT_MAX);
    if (bytes === undefined) return undefined;
    if (bytes < 0) throw new ProtocolError("invalid bulk length");
    const end = this.#at + bytes;
    if (this.#text.length < end + 2) {
      this.#at = start;
      this.#need = end + 2 - start;
      return undefined;
    }
    this.#need = 0;
    const word = this.#text.slice(this.#at, end);
    this.#at = end + 2;
    return word;
  }

  /** Parses a length line; `undefined` if the line is incomplete. */
  #takeCount(sign: "*" | "$", errorText: string, max: number): number | undefined {
    const end = this.#text.indexOf("\r", this.#at);
    if (end < 0 || end + 1 >= this.#text.length) {
      if (this.#text.length - this.#at > LINE_MAX)
        throw new ProtocolError(sign === "*" ? "too big mbulk count string" : "too big bulk count string");
      return undefined;
    }
    const digits = this.#text.slice(this.#at + 1, end);
    const count = Number(digits);
    if (!/^-?\d+$/.test(digits) || count > max) throw new ProtocolError(errorText);
    this.#at = end + 2;
    return count;
  }
}

const ESCAPES: Readonly<Record<string, string>> = { n: "\n", r: "\r", t: "\t", b: "\b", a: "\x07" };

/** Splits an inline command. @returns `undefined` for unbalanced quotes, or text directly after a quote. */
export function splitLine(line: string): string[] | undefined {
  const words: string[] = [];
  let rest = line.trimStart();
  while (rest !== "") {
    const match = /^(?:"((?:[^"\\]|\\[^])*)"|'((?:[^'\\]|\\[^])*)'|([^\s"'][^\s]*))(?=\s|$)/.exec(rest);
    if (match === null) return undefined;
    const [all, double, single, plain] = match;
    words.push(double !== undefined ? unescape(double) : (single?.replace(/\\'/g, "'") ?? plain ?? ""));
    rest = rest.slice(all.length).trimStart();
  }
  return words;
}

function unescape(text: string): string {
  return text.replace(/\\(?:x([0-9a-f]{2})|([^]))/gi, (_all, code: string | undefined, letter: string | undefined) =>
    code === undefined ? (ESCAPES[letter ?? ""] ?? letter ?? "") : String.fromCharCode(parseInt(code, 16)),
  );
}
