// Cookies of one client (RFC 6265, §5): Domain, Path, Secure, Max-Age and Expires.
import type { HeaderList } from "../wire.ts";

interface Cookie {
  readonly pair: string;
  readonly domain: string;
  readonly isHostOnly: boolean;
  readonly path: string;
  readonly isSecure: boolean;
  /** Wall clock, ms. */
  readonly expiresAt: number;
}

export class CookieJar {
  readonly #cookies = new Map<string, Cookie>();

  copy(): CookieJar {
    const copy = new CookieJar();
    for (const [key, cookie] of this.#cookies) copy.#cookies.set(key, cookie);
    return copy;
  }

  /** Stores the cookies of a response to this URL. */
  store(url: URL, headers: HeaderList, now: number): void {
    for (const [name, value] of headers) if (name === "set-cookie") this.#set(url, value, now);
  }

  /** Returns the value of the `Cookie` header for this URL; empty without cookies. */
  format({ hostname, pathname, protocol }: URL, now: number): string {
    if (this.#cookies.size === 0) return "";
    return [...this.#cookies.values()]
      .filter(({ expiresAt, isSecure }) => expiresAt > now && (!isSecure || protocol === "https:"))
      .filter(({ domain, isHostOnly }) => (isHostOnly ? hostname === domain : isInDomain(hostname, domain)))
      .filter(({ path }) => pathname === path || pathname.startsWith(path.endsWith("/") ? path : `${path}/`))
      .sort((a, b) => b.path.length - a.path.length)
      .map(({ pair }) => pair)
      .join("; ");
  }

  #set({ hostname, pathname }: URL, line: string, now: number): void {
    const [[name, value] = ["", ""], ...rest] = line.split(";").map(splitPair);
    const attributes = new Map(rest.map(([key, text]) => [key.toLowerCase(), text]));
    const given = attributes.get("domain")?.replace(/^\./, "").toLowerCase() ?? "";
    if (name === "" || (given !== "" && !isInDomain(hostname, given))) return;
    const domain = given || hostname;
    const own = attributes.get("path") ?? "";
    const path = own.startsWith("/") ? own : pathname.slice(0, pathname.lastIndexOf("/")) || "/";
    const maxAge = attributes.get("max-age") ?? "";
    const end = /^-?\d+$/.test(maxAge) ? now + Number(maxAge) * 1_000 : parseExpires(attributes.get("expires") ?? "");
    const key = `${domain} ${path} ${name}`;
    const cookie = { pair: `${name}=${value}`, domain, isHostOnly: given === "", path };
    const expiresAt = Number.isNaN(end) ? Infinity : end;
    if (expiresAt <= now) this.#cookies.delete(key);
    else this.#cookies.set(key, { ...cookie, isSecure: attributes.has("secure"), expiresAt });
  }
}

/** @returns ms since the epoch; `NaN` for a date without a zone, which would depend on the machine. */
function parseExpires(text: string): number {
  // eslint-disable-next-line no-restricted-globals -- Parsing reads no clock.
  return /(GMT|UTC)$/.test(text) ? Date.parse(text) : NaN;
}

function splitPair(text: string): [string, string] {
  const at = text.indexOf("=");
  return at < 0 ? [text.trim(), ""] : [text.slice(0, at).trim(), text.slice(at + 1).trim()];
}

function isInDomain(host: string, domain: string): boolean {
  return host === domain || host.endsWith(`.${domain}`);
}
