// Parts of a request or response, by paths such as `json.items[0].id`.
import { unescape } from "node:querystring";
import { isUtf8 } from "node:buffer";
import { brotliDecompressSync, gunzipSync, inflateRawSync, inflateSync } from "node:zlib";
import { parseExactJson } from "../../data/exact-json.ts";
import type { Plain } from "../../data/plain.ts";
import { decodeText } from "./charsets.ts";
import { getHeader } from "./parser.ts";
import type { HeaderList } from "./wire.ts";

const JSON_PATH = /^json(\.[^.[\]\s{}]+|\[\d+\])*$/;
const OTHER_PATH = /^(status|text|headers\.[\w-]+|cookies\.[\w.-]+|form\.[^\s{}]+)$/;
const QUOTE_MAX = 160;

export const PATH_TEXT = "a path, such as json.id, json.items[0].name, headers.location, form.code, text or status";

export function isJsonPath(text: unknown): text is string {
  return typeof text === "string" && JSON_PATH.test(text);
}

export function isPath(text: unknown): text is string {
  return typeof text === "string" && (JSON_PATH.test(text) || OTHER_PATH.test(text));
}

/** True for a path, or for one in which `[]` stands for each entry of a list. */
export function isRowPath(text: string): boolean {
  return isPath(text.replace("[]", "[0]"));
}

/** Returns one row with the values at these paths; with `[]` in a path, one row for each entry of that list. */
export function selectRows(message: Pick<Content, "select">, paths: string | readonly string[]): Plain[][] {
  const columns = [paths].flat().map((path) => {
    const [before = "", after] = path.startsWith("json") ? path.split("[]") : [path];
    const value = message.select(before) ?? null;
    if (after === undefined || !Array.isArray(value)) return { value };
    return { list: value.map((item: Plain) => selectJson(item, `json${after}`) ?? null) };
  });
  const lengths = columns.flatMap(({ list }) => list?.length ?? []);
  const length = lengths.length === 0 ? 1 : Math.max(...lengths);
  return Array.from({ length }, (_, i) => columns.map(({ value, list }) => list?.[i] ?? value ?? null));
}

/** Returns the part of a value that a path beginning with `json` names. */
export function selectJson(json: Plain | undefined, path: string): Plain | undefined {
  let value = json;
  for (const key of path.match(/[^.[\]]+/g)?.slice(1) ?? []) {
    if (typeof value !== "object" || value === null || !Object.hasOwn(value, key)) return undefined;
    value = (value as Readonly<Record<string, Plain>>)[key];
  }
  return value;
}

/** Headers and body of a message. The body is decoded when it is first read. */
export class Content {
  readonly headers: HeaderList;
  /** 0 for a request. */
  readonly status: number;
  readonly #bytes: string;
  #decompressed: Buffer | undefined;
  #text: string | undefined;
  #parsed: { readonly json: Plain | undefined } | undefined;

  constructor(head: { readonly headers: HeaderList; readonly status?: number }, bytes: string) {
    this.headers = head.headers;
    this.status = head.status ?? 0;
    this.#bytes = bytes;
  }

  get text(): string {
    return (this.#text ??= decodeText(this.data, getHeader(this, "content-type")));
  }

  /** `undefined` if the body is no JSON. As for `fetch`, JSON in UTF-8 is read as such whatever the header says. */
  get json(): Plain | undefined {
    if (this.#parsed !== undefined) return this.#parsed.json;
    const json = isUtf8(this.data) ? parseJson(this.data.toString()) : undefined;
    return (this.#parsed = { json: json === undefined ? parseJson(this.text) : json }).json;
  }

  /** The body without its content encoding. */
  get data(): Buffer {
    return (this.#decompressed ??= decompressAll(this.#bytes, getHeader(this, "content-encoding")));
  }

  select(path: string): Plain | undefined {
    if (path === "status") return this.status;
    if (path === "text") return this.text;
    if (path.startsWith("form.")) return new URLSearchParams(this.text).get(path.slice("form.".length)) ?? undefined;
    if (path.startsWith("cookies.")) return findCookie(this.headers, path.slice("cookies.".length));
    if (!path.startsWith("headers.")) return selectJson(this.json, path);
    const value = getHeader(this, path.slice("headers.".length).toLowerCase());
    const data = Buffer.from(value ?? "", "latin1");
    return value !== undefined && isUtf8(data) ? data.toString() : value;
  }

  /** The start of the body on one line, for messages. Of an HTML error page it keeps the first line of the error. */
  quote(): string {
    const text = (/<pre>(.*?)<(?:br|\/pre)>/s.exec(this.text)?.[1] ?? this.text).replace(/[\s\p{Cc}]+/gu, " ").trim();
    return text.length > QUOTE_MAX ? `${text.slice(0, QUOTE_MAX)}…` : text;
  }
}

/** The value of a cookie that a response sets, as a script in the browser decodes it. */
function findCookie(headers: HeaderList, name: string): string | undefined {
  const line = headers.findLast(
    ([key, value]) => key.toLowerCase() === "set-cookie" && value.startsWith(`${name}=`),
  )?.[1];
  return line === undefined ? undefined : unescape(line.slice(name.length + 1).split(";")[0] ?? "");
}

function parseJson(text: string): Plain | undefined {
  try {
    // Records hold neither −0 nor the Infinity that 1e999 parses to.
    return JSON.parse(JSON.stringify(parseExactJson(text.replace(/^\ufeff/, "")))) as Plain;
  } catch {
    return undefined;
  }
}

function decompressAll(bytes: string, codings: string | undefined): Buffer {
  const data = Buffer.from(bytes, "latin1");
  if (codings === undefined || bytes === "") return data;
  try {
    const names = codings.toLowerCase().split(/\s*,\s*/);
    return names.reduceRight<Buffer>(decompress, data);
  } catch {
    return Buffer.from(`(a body that cannot be decoded as ${codings})`);
  }
}

function decompress(data: Buffer, coding: string): Buffer {
  if (coding === "identity") return data;
  if (coding === "gzip" || coding === "x-gzip") return gunzipSync(data);
  if (coding === "br") return brotliDecompressSync(data);
  if (coding !== "deflate") throw new RangeError(`Unknown content coding "${coding}".`);
  // Some servers omit the zlib wrapper, whose first byte names method 8.
  return ((data[0] ?? 0) & 15) === 8 ? inflateSync(data) : inflateRawSync(data);
}
