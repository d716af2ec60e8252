// Parts of a request or response, by paths such as `json.items[0].id`.
import { brotliDecompressSync, gunzipSync, inflateRawSync, inflateSync } from "node:zlib";
import type { Plain } from "../../trace/plain.ts";
import { getHeader } from "./parser.ts";
import { decodeUtf8, type HeaderList } from "./wire.ts";

const JSON_PATH = /^json(\.[^.[\]\s{}]+|\[\d+\])*$/;
const OTHER_PATH = /^(status|text|headers\.[\w-]+)$/;
const QUOTE_MAX = 160;

export const PATH_TEXT = "a path, such as json.id, json.items[0].name, headers.location, text or status";

export function isJsonPath(text: unknown): text is string {
  return typeof text === "string" && JSON_PATH.test(text);
}

export function isPath(text: unknown): text is string {
  return typeof text === "string" && (JSON_PATH.test(text) || OTHER_PATH.test(text));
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
  #text: string | undefined;
  #parsed: { readonly json: Plain | undefined } | undefined;

  constructor(head: { readonly headers: HeaderList; readonly status?: number }, bytes: string) {
    this.headers = head.headers;
    this.status = head.status ?? 0;
    this.#bytes = bytes;
  }

  get text(): string {
    return (this.#text ??= decodeBody(this.#bytes, getHeader(this, "content-encoding")));
  }

  /** `undefined` if the body is no JSON. */
  get json(): Plain | undefined {
    return (this.#parsed ??= { json: parseJson(this.text) }).json;
  }

  select(path: string): Plain | undefined {
    if (path === "status") return this.status;
    if (path === "text") return this.text;
    if (!path.startsWith("headers.")) return selectJson(this.json, path);
    const value = getHeader(this, path.slice("headers.".length).toLowerCase());
    return value === undefined ? undefined : decodeUtf8(value);
  }

  /** The start of the body on one line, for messages. Of an HTML error page it keeps the first line of the error. */
  quote(): string {
    const text = (/<pre>(.*?)<(?:br|\/pre)>/s.exec(this.text)?.[1] ?? this.text).replace(/[\s\p{Cc}]+/gu, " ").trim();
    return text.length > QUOTE_MAX ? `${text.slice(0, QUOTE_MAX)}…` : text;
  }
}

function parseJson(text: string): Plain | undefined {
  try {
    // Records hold neither −0 nor the Infinity that 1e999 parses to.
    return JSON.parse(JSON.stringify(JSON.parse(text.replace(/^\ufeff/, "")))) as Plain;
  } catch {
    return undefined;
  }
}

function decodeBody(bytes: string, codings: string | undefined): string {
  if (codings === undefined || bytes === "") return decodeUtf8(bytes);
  try {
    const names = codings.toLowerCase().split(/\s*,\s*/);
    return names.reduceRight<Buffer>(decompress, Buffer.from(bytes, "latin1")).toString("utf8");
  } catch {
    return `(a body that cannot be decoded as ${codings})`;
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
