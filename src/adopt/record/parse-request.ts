// Turns a recorded request into the keys of a step, without links.
import { isUtf8 } from "node:buffer";
import { hasGenerator } from "../../packs/http/values.ts";
import { parseExactJson } from "../../data/exact-json.ts";
import type { Plain } from "../../data/plain.ts";
import type { Exchange } from "./events.ts";
import type { Keys } from "./step-keys.ts";

/** Headers that follow from the connection, or that only describe the client. */
const IMPLIED =
  /^(:.*|host|connection|keep-alive|content-length|transfer-encoding|accept-encoding|accept-language|user-agent|referer|cookie|cache-control|pragma|priority|dnt|te|expect|upgrade-insecure-requests|if-modified-since|sec-.*|postman-token|traceparent|tracestate|sentry-trace|baggage)$/;

const METHOD = /^(GET|POST|PUT|PATCH|DELETE|HEAD|OPTIONS)$/;

export interface ParsedRequest {
  readonly segments: readonly string[];
  /** Without its question mark. */
  readonly query: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly cookies: readonly (readonly [name: string, value: string])[];
  /** One of `json`, `form`, `multipart` and `body`, or none. */
  readonly body: Keys;
}

export function parseJson(text: string): Plain | undefined {
  try {
    return parseExactJson(text);
  } catch {
    return undefined;
  }
}

/** The first JSON Web Token with HS256 in a text. */
export function findToken(text: string): { readonly token: string; readonly claims: Plain } | undefined {
  const [token, head = "", payload = ""] = /\b(eyJ[\w-]+)\.([\w-]+)\.[\w-]+/.exec(text) ?? [];
  if (token === undefined || !/"alg"\s*:\s*"HS256"/.test(Buffer.from(head, "base64url").toString())) return undefined;
  const claims = parseJson(Buffer.from(payload, "base64url").toString());
  return typeof claims === "object" && claims !== null && !Array.isArray(claims) ? { token, claims } : undefined;
}

export function splitPair(text: string): [name: string, value: string] {
  const [name = "", value = ""] = text.trim().split(/=(.*)/s);
  return [name, value];
}

/** @returns `undefined` if a step cannot hold its body. */
export function parseRequest(exchange: Exchange): ParsedRequest | undefined {
  if (!METHOD.test(exchange.method) || !URL.canParse(exchange.url)) return undefined;
  const { pathname, search } = new URL(exchange.url);
  const { "content-type": type = "", cookie = "", ...given } = exchange.headers;
  const isSigned = Object.keys(given).some((name) => /signature|hmac|digest/.test(name));
  const body =
    exchange.body === undefined || "content-encoding" in given ? undefined : parseBody(exchange.body, type, isSigned);
  if (body === undefined) return undefined;
  const headers = Object.entries(given).filter(
    ([name, value]) =>
      !IMPLIED.test(name) &&
      !(name === "accept" && /^(application\/json, text\/plain, )?\*\/\*$/.test(value)) &&
      !(name === "if-none-match" && exchange.status !== 304),
  );
  const isUsual = "form" in body || "multipart" in body || ("json" in body && type.startsWith("application/json"));
  if (type !== "" && !isUsual && Object.keys(body).length > 0) headers.push(["content-type", type]);
  const cookies = cookie
    .split(";")
    .filter((part) => part.includes("="))
    .map(splitPair);
  return {
    segments: pathname.split("/").slice(1),
    query: search.slice(1),
    headers: Object.fromEntries(headers),
    cookies,
    body,
  };
}

export function isLatin1(type: string): boolean {
  return /charset="?(iso-8859-1|latin1)\b/i.test(type);
}

/** A body stays text wherever a step would write its values as other bytes. */
function parseBody(bytes: string, type: string, isSigned: boolean): Keys | undefined {
  if (bytes === "") return {};
  const boundary = /^multipart\/form-data.*boundary="?([^";]+)/i.exec(type)?.[1];
  if (boundary !== undefined) return { multipart: parseMultipart(bytes, boundary) };
  const text = isLatin1(type) ? bytes : toText(bytes);
  if (text === undefined) return undefined;
  if (isSigned || isLatin1(type)) return { body: text };
  const json = /json/i.test(type) ? parseJson(text) : undefined;
  if (json !== undefined) return hasGenerator(json) || /"(signedJwt|basicAuth)"/.test(text) ? { body: text } : { json };
  if (!/x-www-form-urlencoded/i.test(type)) return { body: text };
  const fields = new URLSearchParams(text);
  if (String(fields).includes(encodeURIComponent("\ufffd"))) return { body: text };
  return {
    form: Object.fromEntries(
      [...fields.keys()].map((name) => [name, fields.getAll(name).length > 1 ? fields.getAll(name) : fields.get(name)]),
    ),
  };
}

function toText(bytes: string): string | undefined {
  const data = Buffer.from(bytes, "latin1");
  return isUtf8(data) && !bytes.includes("\0") ? data.toString() : undefined;
}

function parseMultipart(bytes: string, boundary: string): Plain {
  return bytes
    .split(`--${boundary}`)
    .slice(1, -1)
    .map((part) => {
      const [head = "", content = ""] = part.slice(2, -2).split(/\r\n\r\n(.*)/s);
      const read = (pattern: RegExp): string | undefined => pattern.exec(toText(head) ?? head)?.[1];
      const filename = read(/filename="([^"]*)"/);
      const type = read(/^content-type: *(.*)/im);
      const text = toText(content);
      const data =
        text === undefined ? { base64: Buffer.from(content, "latin1").toString("base64") } : { content: text };
      const value =
        filename === undefined && text !== undefined
          ? text
          : { filename: filename ?? "blob", ...(type && { type }), ...data };
      return { [read(/\bname="([^"]*)"/) ?? ""]: value };
    });
}
