// Incremental parser of HTTP/1.1 (RFC 9112) for one direction of a connection. Data is latin1 text, one character a byte.
//
// Reads: pipelines, Content-Length, chunks with extensions and trailers, bodies that end with the connection, interim
// responses, and responses without a body. Omits: folded header lines, and content codings such as gzip.

/** Longest head or chunk line, bytes. */
const HEAD_MAX = 262_144;
const REQUEST_LINE = /^([A-Z][A-Z_-]*) (\S+) HTTP\/1\.([01])$/;
const STATUS_LINE = /^HTTP\/1\.([01]) (\d{3})(?: (.*))?$/s;

export interface Head {
  /** The head as it arrived, with its empty line. */
  readonly raw: string;
  /** Fields in their order, with names in lower case. */
  readonly headers: readonly (readonly [name: string, value: string])[];
  /** True if the connection may carry another message after this one. */
  readonly keepAlive: boolean;
}

export interface RequestHead extends Head {
  readonly method: string;
  /** Path and query, as sent. */
  readonly target: string;
}

export interface ResponseHead extends Head {
  readonly status: number;
  readonly reason: string;
}

/** A message is one `head`, any number of `body` parts, and one `end`. Nothing follows an `error`. */
export type Part<H extends Head> =
  | { readonly type: "head"; readonly head: H }
  | { readonly type: "body"; readonly data: string }
  | { readonly type: "end" }
  | { readonly type: "error"; readonly reason: string };

export type WholeMessage<H extends Head> =
  | { readonly type: "message"; readonly head: H; readonly body: string }
  | { readonly type: "error"; readonly reason: string };

/** Returns the value of a field by its lower-case name; repeated fields are joined by commas. */
export function getHeader({ headers }: Pick<Head, "headers">, name: string): string | undefined {
  let found: string | undefined;
  for (const [key, value] of headers) if (key === name) found = found === undefined ? value : `${found}, ${value}`;
  return found;
}

/** Size of a body in bytes, or the way in which it ends. */
type Framing = number | "chunked" | "close";
type State = "head" | "body" | "chunk-size" | "chunk" | "chunk-end" | "trailer" | "failed";

/** Call {@link push} with each piece of data, and then {@link next} or {@link nextMessage} until it returns nothing. */
abstract class Parser<H extends Head> {
  #buffer = "";
  #offset = 0;
  #state: State = "head";
  /** Bytes that remain of the body or chunk. */
  #left = 0;
  #isClosed = false;
  #whole: { head: H; body: string } | undefined;

  /** Number of bytes that the returned parts took. */
  get offset(): number {
    return this.#offset;
  }

  push(data: string): void {
    if (this.#state !== "failed") this.#buffer += data;
  }

  /** The peer sent its FIN. This ends a body without a length, and is an error inside any other message. */
  close(): void {
    this.#isClosed = true;
  }

  /** Removes and returns the data that no part took, such as the first bytes after an upgrade. */
  takeRest(): string {
    return this.#take(this.#buffer.length);
  }

  /** Returns the next whole message. An interim response (1xx) is a message of its own. */
  nextMessage(): WholeMessage<H> | undefined {
    for (let part = this.next(); part !== undefined; part = this.next()) {
      if (part.type === "error") return part;
      if (part.type === "head") this.#whole = { head: part.head, body: "" };
      else if (this.#whole === undefined) continue;
      else if (part.type === "body") this.#whole.body += part.data;
      else return { type: "message", ...this.#whole };
    }
    return undefined;
  }

  /** Returns the next part, or `undefined` if it needs more data. */
  next(): Part<H> | undefined {
    if (this.#state === "failed") return undefined;
    const part = this.#parse();
    if (part !== undefined || !this.#isClosed || (this.#state === "head" && this.#buffer === "")) return part;
    return this.#left === Infinity ? this.#end() : this.#fail("the connection closed inside a message");
  }

  /** @returns `undefined` if the line is no start line. */
  protected abstract parseStart(line: string, raw: string): [H, Framing] | undefined;

  #parse(): Part<H> | undefined {
    for (;;) {
      if (this.#state === "head") return this.#parseHead();
      if (this.#state === "body" && this.#left === 0) return this.#end();
      if (this.#state === "body" || this.#state === "chunk") {
        if (this.#buffer === "") return undefined;
        const data = this.#take(Math.min(this.#left, this.#buffer.length));
        this.#left -= data.length;
        if (this.#state === "chunk" && this.#left === 0) this.#state = "chunk-end";
        return { type: "body", data };
      }
      const length = this.#buffer.indexOf("\r\n");
      if (length < 0) return this.#buffer.length > HEAD_MAX ? this.#fail("a chunk line is too long") : undefined;
      const line = this.#take(length + 2).slice(0, length);
      if (this.#state === "trailer") {
        if (line === "") return this.#end();
      } else if (this.#state === "chunk-end") {
        if (line !== "") return this.#fail("a chunk is longer than its size");
        this.#state = "chunk-size";
      } else {
        if (!/^[0-9a-f]{1,12}[ \t]*(;|$)/i.test(line)) return this.#fail(`invalid chunk size ${quote(line)}`);
        this.#left = Number.parseInt(line, 16);
        this.#state = this.#left === 0 ? "trailer" : "chunk";
      }
    }
  }

  #parseHead(): Part<H> | undefined {
    while (this.#buffer.startsWith("\r\n")) this.#take(2);
    const length = this.#buffer.indexOf("\r\n\r\n");
    if (length < 0) {
      if (!/^([A-Z]|\r?$)/.test(this.#buffer)) return this.#fail(`invalid start line ${quote(this.#buffer)}`);
      return this.#buffer.length > HEAD_MAX ? this.#fail("the head is too long") : undefined;
    }
    const raw = this.#take(length + 4);
    const start = raw.slice(0, raw.indexOf("\r\n"));
    const invalid = findInvalidField(raw);
    if (invalid !== undefined) return this.#fail(`invalid header line ${quote(invalid)}`);
    const [head, framing] = this.parseStart(start, raw) ?? [];
    if (head === undefined || framing === undefined) return this.#fail(`invalid start line ${quote(start)}`);
    if (Number.isNaN(framing)) return this.#fail("invalid Content-Length");
    this.#state = framing === "chunked" ? "chunk-size" : "body";
    this.#left = framing === "close" ? Infinity : framing === "chunked" ? 0 : framing;
    return { type: "head", head };
  }

  #take(length: number): string {
    const data = this.#buffer.slice(0, length);
    this.#buffer = this.#buffer.slice(length);
    this.#offset += length;
    return data;
  }

  #end(): Part<H> {
    this.#state = "head";
    this.#left = 0;
    return { type: "end" };
  }

  #fail(reason: string): Part<H> {
    this.#state = "failed";
    this.#buffer = "";
    return { type: "error", reason };
  }
}

/** Most heads are only passed on, and the rules keep them for long. So their fields are parsed at the first use. */
class ParsedHead implements Head {
  readonly raw: string;
  readonly keepAlive: boolean;
  #headers: Head["headers"] | undefined;

  constructor(raw: string, keepAlive: boolean) {
    this.raw = raw;
    this.keepAlive = keepAlive;
  }

  get headers(): Head["headers"] {
    return (this.#headers ??= parseFields(this.raw));
  }
}

class ParsedRequestHead extends ParsedHead implements RequestHead {
  method = "";
  target = "";
}

class ParsedResponseHead extends ParsedHead implements ResponseHead {
  status = 0;
  reason = "";
}

export class RequestParser extends Parser<RequestHead> {
  protected parseStart(line: string, raw: string): [RequestHead, Framing] | undefined {
    const [, method, target = "", minor] = REQUEST_LINE.exec(line) ?? [];
    if (method === undefined) return undefined;
    const fields = parseFramingFields(raw);
    const head = new ParsedRequestHead(raw, isKeptAlive(fields, minor));
    head.method = method;
    head.target = target;
    return [head, parseFraming(fields) ?? 0];
  }
}

export class ResponseParser extends Parser<ResponseHead> {
  readonly #methods: string[] = [];

  /** Announces a request, because the response to HEAD or CONNECT has no body. Without it, GET is assumed. */
  expect(method: string): void {
    this.#methods.push(method);
  }

  protected parseStart(line: string, raw: string): [ResponseHead, Framing] | undefined {
    const [, minor, code, reason = ""] = STATUS_LINE.exec(line) ?? [];
    if (code === undefined) return undefined;
    const status = Number(code);
    const method = status < 200 && status !== 101 ? undefined : this.#methods.shift();
    const isEmpty =
      status < 200 || status === 204 || status === 304 || method === "HEAD" || (method === "CONNECT" && status < 300);
    const fields = parseFramingFields(raw);
    const framing = isEmpty ? 0 : (parseFraming(fields) ?? "close");
    const head = new ParsedResponseHead(raw, framing !== "close" && isKeptAlive(fields, minor));
    head.status = status;
    head.reason = reason;
    return [head, framing];
  }
}

/** The field whose line begins at this offset of a valid head. */
function parseField(raw: string, from: number): [name: string, value: string] {
  const colon = raw.indexOf(":", from);
  return [raw.slice(from, colon).toLowerCase(), trimSpaces(raw, colon + 1, raw.indexOf("\r\n", colon))];
}

/** @returns the first line after the start line that has no name before a colon. */
function findInvalidField(raw: string): string | undefined {
  for (let end = raw.indexOf("\r\n"); end < raw.length - 4;) {
    const from = end + 2;
    const colon = raw.indexOf(":", from);
    end = raw.indexOf("\r\n", from);
    if (colon <= from || colon > end) return raw.slice(from, end);
  }
  return undefined;
}

function parseFields(raw: string): Head["headers"] {
  const headers: [string, string][] = [];
  for (let end = raw.indexOf("\r\n"); end < raw.length - 4; end = raw.indexOf("\r\n", end + 2))
    headers.push(parseField(raw, end + 2));
  return headers;
}

const FRAMING_FIELD = /\r\n(?=(?:connection|content-length|transfer-encoding):)/gi;

/** The fields that decide where the message and its connection end. */
function parseFramingFields(raw: string): Head["headers"] {
  const headers: [string, string][] = [];
  FRAMING_FIELD.lastIndex = 0;
  while (FRAMING_FIELD.test(raw)) headers.push(parseField(raw, FRAMING_FIELD.lastIndex));
  return headers;
}

function parseFraming(headers: Head["headers"]): Framing | undefined {
  const coding = getHeader({ headers }, "transfer-encoding");
  if (coding !== undefined) return /(^|,)\s*chunked$/i.test(coding) ? "chunked" : "close";
  const length = getHeader({ headers }, "content-length");
  if (length === undefined) return undefined;
  return /^\d{1,15}$/.test(length) ? Number(length) : NaN;
}

function isKeptAlive(headers: Head["headers"], minorVersion: string | undefined): boolean {
  const options = getHeader({ headers }, "connection") ?? "";
  return minorVersion === "1" ? !/\bclose\b/i.test(options) : /\bkeep-alive\b/i.test(options);
}

/** Unlike `trim`, it keeps the byte 0xA0, which is part of many UTF-8 characters. */
function trimSpaces(line: string, from: number, to: number): string {
  let start = from;
  let end = to;
  while (line[start] === " " || line[start] === "\t") start++;
  while (end > start && (line[end - 1] === " " || line[end - 1] === "\t")) end--;
  return line.slice(start, end);
}

function quote(text: string): string {
  return JSON.stringify(text.slice(0, 40));
}
