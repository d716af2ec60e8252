// Cookies of one user (RFC 6265, §5): Domain, Path, Secure, Max-Age and Expires. Omits the list of public suffixes.
import type { HeaderList } from "../wire.ts";
import { parseCookieDate } from "./cookie-date.ts";

interface Cookie {
  readonly name: string;
  readonly value: string;
  readonly domain: string;
  readonly isHostOnly: boolean;
  readonly path: string;
  readonly isSecure: boolean;
  /** Wall clock, ms. */
  readonly expiresAt: number;
}

/** `now` is the wall clock in ms. */
export class CookieJar {
  /** In the order of their creation. */
  readonly #cookies = new Map<string, Cookie>();

  copy(): CookieJar {
    const copy = new CookieJar();
    for (const [key, cookie] of this.#cookies) copy.#cookies.set(key, cookie);
    return copy;
  }

  /**
   * Stores the cookies of a response to this URL.
   *
   * @returns the name of one that will not be sent back to it, because it is Secure.
   */
  store(url: URL, headers: HeaderList, now: number): string | undefined {
    let withheld: string | undefined;
    for (const [name, line] of headers) {
      const cookie = name === "set-cookie" ? parseCookie(line, url, now) : undefined;
      if (cookie === undefined) continue;
      const key = JSON.stringify([cookie.domain, cookie.path, cookie.name]);
      if (Math.min(cookie.expiresAt, this.#cookies.get(key)?.expiresAt ?? Infinity) <= now) this.#cookies.delete(key);
      if (cookie.expiresAt <= now) continue;
      this.#cookies.set(key, cookie);
      if (cookie.isSecure && url.protocol !== "https:") withheld ??= cookie.name;
    }
    return withheld;
  }

  /**
   * Returns the value of the `Cookie` header for this URL; empty without cookies.
   *
   * @param given  The request's own header, whose cookies replace stored ones of the same name.
   */
  format({ hostname, pathname, protocol }: URL, now: number, given = ""): string {
    if (this.#cookies.size === 0) return given;
    const replaced = given.split(";").map((pair) => splitPair(pair)[0]);
    const stored = [...this.#cookies.values()]
      .filter(({ name }) => !replaced.includes(name))
      .filter(({ expiresAt, isSecure }) => expiresAt > now && (!isSecure || protocol === "https:"))
      .filter(({ domain, isHostOnly }) => (isHostOnly ? hostname === domain : isInDomain(hostname, domain)))
      .filter(({ path }) => pathname === path || pathname.startsWith(path.endsWith("/") ? path : `${path}/`))
      .sort((a, b) => b.path.length - a.path.length)
      .map(({ name, value }) => `${name}=${value}`);
    return (given === "" ? stored : [given, ...stored]).join("; ");
  }
}

/** §5.2 and §5.3. Of several valid attributes with one name, the last counts. */
function parseCookie(line: string, { hostname, pathname }: URL, now: number): Cookie | undefined {
  const [pair = "", ...attributes] = line.split(";");
  const [name, value] = splitPair(pair);
  if (!pair.includes("=") || name === "") return undefined;
  let domain = "";
  let path = "";
  let isSecure = false;
  let maxAge: number | undefined;
  let expires: number | undefined;
  for (const [written, text] of attributes.map(splitPair)) {
    const key = written.toLowerCase();
    if (key === "expires") expires = parseCookieDate(text) ?? expires;
    else if (key === "max-age" && /^-?\d+$/.test(text)) maxAge = Number(text);
    else if (key === "domain" && text !== "") domain = text.replace(/^\./, "").toLowerCase();
    else if (key === "path") path = text;
    else if (key === "secure") isSecure = true;
  }
  if (domain !== "" && !isInDomain(hostname, domain)) return undefined;
  return {
    name,
    value,
    domain: domain || hostname,
    isHostOnly: domain === "",
    path: path.startsWith("/") ? path : pathname.slice(0, pathname.lastIndexOf("/")) || "/",
    isSecure,
    expiresAt: maxAge === undefined ? (expires ?? Infinity) : now + maxAge * 1_000,
  };
}

/** Only spaces and tabs are trimmed: the byte 0xA0 is part of many UTF-8 characters. */
function splitPair(text: string): [string, string] {
  const at = text.includes("=") ? text.indexOf("=") : text.length;
  const trim = (part: string): string => part.replace(/^[ \t]+|[ \t]+$/g, "");
  return [trim(text.slice(0, at)), trim(text.slice(at + 1))];
}

function isInDomain(host: string, domain: string): boolean {
  return host === domain || (host.endsWith(`.${domain}`) && !/^[\d.]+$/.test(host));
}
