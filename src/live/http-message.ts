import type { IncomingMessage } from "node:http";
import { LiteFSConfigError } from "../ports/errors.ts";

/** Headers that belong to one connection (RFC 9110 §7.6.1), or that the next one writes again. */
export const PER_HOP: readonly string[] = [
  "connection",
  "keep-alive",
  "proxy-authenticate",
  "proxy-authorization",
  "proxy-connection",
  "te",
  "trailer",
  "transfer-encoding",
  "upgrade",
  "http2-settings",
  "expect",
];

export type HeaderList = [name: string, value: string][];

/** The headers of a message as they came, repeated ones and their spelling included, without those of its connection. */
export function endToEndHeaders({ rawHeaders, headers }: IncomingMessage): HeaderList {
  const named = (headers.connection ?? "").split(",").map((name) => name.trim().toLowerCase());
  return pairsOf(rawHeaders).filter(([name]) => {
    const lower = name.toLowerCase();
    return !PER_HOP.includes(lower) && !named.includes(lower);
  });
}

/** Names and values in turn, as Node gives headers and trailers, in pairs. */
export function pairsOf(raw: readonly string[]): HeaderList {
  return Array.from({ length: raw.length >> 1 }, (_, i) => [raw[2 * i] as string, raw[2 * i + 1] as string]);
}

/** Headers as requests and answers are given them: by name, the values of a repeated one in a list. */
export function headersByName(headers: HeaderList): Record<string, string | string[]> {
  const byName = new Map<string, { readonly name: string; readonly values: string[] }>();
  for (const [name, value] of headers) {
    const known = byName.get(name.toLowerCase());
    if (known === undefined) byName.set(name.toLowerCase(), { name, values: [value] });
    else known.values.push(value);
  }
  // Some that must not be repeated are refused as a list, even of one.
  const single = [...byName.values()].map(({ name, values: [first = "", ...rest] }) => {
    return [name, rest.length === 0 ? first : [first, ...rest]] as const;
  });
  return Object.fromEntries(single);
}

/** True if a body has chunks; only these can have trailers. */
export function isChunked({ headers }: IncomingMessage): boolean {
  return headers["transfer-encoding"] !== undefined;
}

/** The announcement of trailers (RFC 9110 §6.6.2), for a message that can have them. */
export function trailerHeader(message: IncomingMessage): HeaderList {
  const { trailer } = message.headers;
  return trailer === undefined || !isChunked(message) ? [] : [["Trailer", trailer]];
}

/** A host and a port without a scheme, as LiteFS takes its target. Without the host it is this machine. */
const HOST_AND_PORT = /^(\[[0-9a-f:.%]+\]|[a-z0-9._-]*):([0-9]{1,5})$/i;

/**
 * Reads the address of an HTTP server: `localhost:8000`, `:8000`, or `http:` and `https:` in full.
 *
 * @throws {LiteFSConfigError} `PROXY_CONFIG` for anything else, a path included: requests keep their own.
 */
export function httpAddress(text: string): URL {
  const [, host, port] = HOST_AND_PORT.exec(text.trim()) ?? [];
  const full = port === undefined ? text.trim() : `http://${host === "" ? "localhost" : String(host)}:${port}`;
  const url = URL.canParse(full) ? new URL(full) : undefined;
  const isServer = url !== undefined && ["http:", "https:"].includes(url.protocol) && url.port !== "0";
  if (isServer && url.pathname === "/" && url.search === "" && url.hash === "") return url;
  const reason = isServer
    ? "has a path, but the proxy keeps the path of each request"
    : "is not the address of an HTTP server";
  const expected = 'expected a host and a port, such as "localhost:8000" or "http://127.0.0.1:8000"';
  throw new LiteFSConfigError("PROXY_CONFIG", `"${text}" ${reason}; ${expected}.`, { url: text });
}

/** The path of a request, without its query; of an absolute address the path alone. */
export function pathOf(url: string): string {
  return originForm(url).replace(/[?#].*$/s, "");
}

/** Target of a request to the server itself (RFC 9112 §3.2.1); a proxy's client may send the whole address. */
export function originForm(url: string): string {
  const rest = url.replace(/^[a-z][a-z0-9+.-]*:\/\/[^/?#]*/i, "");
  return /^[/*]/.test(rest) ? rest : `/${rest}`;
}
