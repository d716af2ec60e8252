// Turns the requests of a flow into steps, whose ids, tokens and cookies come from earlier answers.
import { unescape } from "node:querystring";
import { readDigits } from "../../data/exact-json.ts";
import type { Plain } from "../../data/plain.ts";
import type { Exchange } from "./events.ts";
import { KnownValues, SMALL, type Offer, type Source } from "./known-values.ts";
import { findToken, parseJson, parseRequest, splitPair, type ParsedRequest } from "./parse-request.ts";
import { mapTexts, type Keys } from "./step-keys.ts";

export interface LinkOptions {
  /** True for a value that the stores have when the flow begins. It stays as it is. Absent without copies. */
  readonly isStored?: ((text: string) => boolean) | undefined;
  /** True for a serial number in the answer of a step that names a row which was there before. Absent without copies. */
  readonly isOldKey?: ((text: string, step: number) => boolean) | undefined;
  /** Returns the key with which a token is signed again, if it names ids of the flow. */
  readonly findKey: (token: string) => string | undefined;
}

/** A word that may be an id or a token, inside of a longer text. */
const WORD = /[\w.@+=~%-]+/g;
/** Such a word needs this length to be taken for a generated value. */
const WORD_MIN = 8;
const ITEMS_MAX = 20;
const OFFERED_HEADER = /^(location|etag|authorization|x-.*|.*token.*)$/;
const RESERVED_NAMES = ["client", "n", "uuid", "key"];
/** Text that a scenario would read as a placeholder. */
const BRACES = /\{([A-Za-z_][\w.[\]-]*)\}/g;
/** Letters for private use enclose a kept name until the recorded braces are escaped. */
const MARK = /\uE000(\w+)\uE001/g;

/** @param exchanges  Requests that {@link parseRequest} accepts. */
export function linkSteps(exchanges: readonly Exchange[], options: LinkOptions): Keys[] {
  const linker = new Linker(options);
  const steps = exchanges.map((exchange, index) => linker.link(exchange, index));
  return steps.map((step, index) => {
    const keep = linker.listKept(index);
    return Object.keys(keep).length === 0 ? step : { ...step, keep };
  });
}

class Linker {
  readonly #options: LinkOptions;
  readonly #known = new KnownValues();
  /** The name of each value that a later step needs. */
  readonly #names = new Map<Source, string>();
  /** The user who received each cookie, by `name=value`. */
  readonly #users = new Map<string, string>();
  /** The segments that have stood in a path as its fixed words. */
  readonly #routeWords = new Set<string>();
  #userCount = 0;

  constructor(options: LinkOptions) {
    this.#options = options;
  }

  listKept(step: number): Keys {
    const own = [...this.#names].filter(([source]) => source.step === step);
    return Object.fromEntries(own.map(([{ path }, name]) => [name, path]));
  }

  link(exchange: Exchange, step: number): Keys {
    const request = parseRequest(exchange) as ParsedRequest;
    const { path, resource } = this.#linkPath(request);
    const body = this.#linkValue(request.body, "") as Keys;
    const headers = this.#linkHeaders(request);
    const sent = {
      request: `${exchange.method} ${path}`,
      ...(Object.keys(headers).length > 0 && { headers }),
      ...body,
    };
    const user = this.#findUser(request, exchange);
    const isFromPost = exchange.method === "POST";
    const { isStored, isOldKey } = this.#options;
    const isMadeUp = ({ text }: Offer): boolean =>
      SMALL.test(text) ? isFromPost && isOldKey?.(text, step) !== true : isStored?.(text) === false;
    const offers = listOffers(exchange).filter((offer) => isStored === undefined || isMadeUp(offer));
    this.#known.offer({ step, isFromPost, resource, offers });
    const written = mapTexts(sent, (text) => text.replace(BRACES, "{{$1}}").replace(MARK, "{$1}")) as Keys;
    return { ...written, ...(user !== undefined && { user }), expect: exchange.status };
  }

  /** Each session has a jar of its own, so that no step sends a cookie that the test did not send. */
  #findUser({ cookies }: ParsedRequest, exchange: Exchange): string | undefined {
    const known = cookies.map((pair) => this.#users.get(pair.join("="))).find((user) => user !== undefined);
    if (exchange.cookies.length === 0) return known;
    const user = known ?? `user${++this.#userCount}`;
    // A jar sends no Secure cookie over HTTP, as a test may. Such a cookie becomes a kept value in the header.
    const plain = exchange.cookies.filter((line) => !/;\s*secure\s*(;|$)/i.test(line));
    for (const pair of listSetCookies({ ...exchange, cookies: plain })) this.#users.set(pair.join("="), user);
    return user;
  }

  #linkHeaders({ headers, cookies }: ParsedRequest): Keys {
    const ownCookies = cookies
      .filter((pair) => !this.#users.has(pair.join("=")))
      .map(([name, value]) => `${name}=${this.#findMark(unescape(value), name) ?? value}`);
    const linked = mapTexts(headers, (text, name) => {
      const marked = this.#linkText(text, name);
      return marked === text ? (this.#linkBasic(text) ?? this.#signAgain(text) ?? text) : marked;
    }) as Keys;
    return ownCookies.length === 0 ? linked : { ...linked, cookie: ownCookies.join("; ") };
  }

  /** The user or the password of Basic authentication may come from an answer. */
  #linkBasic(header: string): Keys | undefined {
    const credentials = Buffer.from(/^Basic (\S+)$/i.exec(header)?.[1] ?? "", "base64").toString();
    const linked = credentials.replace(/[^:]+/g, (part) => this.#findMark(part, "") ?? part);
    return linked === credentials ? undefined : { basicAuth: linked };
  }

  /** No answer had this token, so the test has signed it. */
  #signAgain(header: string): Keys | undefined {
    const { token = "", claims } = findToken(header) ?? {};
    const key = claims === undefined || !header.endsWith(token) ? undefined : this.#options.findKey(token);
    if (claims === undefined || key === undefined) return undefined;
    const linked = this.#linkValue(claims, "user");
    const isStillValid = this.#options.isStored !== undefined && JSON.stringify(linked) === JSON.stringify(claims);
    return isStillValid ? undefined : { signedJwt: { prefix: header.slice(0, -token.length), key, claims: linked } };
  }

  #linkPath({ segments, query }: ParsedRequest): { readonly path: string; readonly resource: string } {
    let resource = "";
    const linked = segments.map((segment, i) => {
      const text = unescape(segment);
      // A word of a route stays one, even if some answer has it too.
      const mark = this.#routeWords.has(text) ? undefined : this.#findMark(text, segments[i - 1] ?? "", true);
      if (mark !== undefined) return mark;
      const isNewWord = !/\d/.test(text) && !this.#known.isTyped(text) && text !== "";
      if (isNewWord || this.#routeWords.has(text)) {
        resource = text;
        this.#routeWords.add(text);
      }
      this.#known.noteTyped(text);
      return segment;
    });
    const parameters = query.split("&").map((part) => {
      const [name, value] = splitPair(part);
      const mark = this.#findMark(unescape(value), name);
      return mark === undefined ? part : `${name}=${mark}`;
    });
    const path = `/${linked.join("/")}${query === "" ? "" : `?${parameters.join("&")}`}`.replaceAll("/:", "/%3A");
    // A path may come whole from an answer, as that of a Location does.
    return { path: (/\d/.test(path) ? this.#findMark(path, "location") : undefined) ?? path, resource };
  }

  #linkValue(value: Plain, key: string): Plain {
    if (typeof value === "string") return this.#linkText(value, key);
    const digits = typeof value === "number" ? `${value}` : readDigits(value);
    if (digits !== undefined) return this.#findMark(digits, key) ?? value;
    if (Array.isArray(value)) return (value as readonly Plain[]).map((item) => this.#linkValue(item, key));
    if (typeof value !== "object" || value === null) return value;
    // In `{ product: { id: 7 } }` the outer key says what the id is.
    return Object.fromEntries(
      Object.entries(value).map(([name, part]) => [name, this.#linkValue(part, name === "id" ? `${key}_id` : name)]),
    );
  }

  /** Links a whole text, or else the long words in it, as in `Bearer TOKEN`. */
  #linkText(text: string, key: string): string {
    const linkWord = (word: string): string => (word.length < WORD_MIN ? word : (this.#findMark(word, key) ?? word));
    const linked = this.#findMark(text, key) ?? text.replace(WORD, linkWord);
    if (linked === text) this.#known.noteTyped(text);
    return linked;
  }

  #findMark(text: string, key: string, isInPath = false): string | undefined {
    const source = this.#known.find(text, key, isInPath);
    if (source === undefined) return undefined;
    const name = this.#names.get(source) ?? this.#findFreeName(/^[A-Za-z]/.test(source.noun) ? source.noun : "id");
    this.#names.set(source, name);
    return `\uE000${name}\uE001`;
  }

  #findFreeName(noun: string): string {
    const taken = new Set([...RESERVED_NAMES, ...this.#names.values()]);
    let name = noun;
    for (let number = 2; taken.has(name); number++) name = `${noun}${number}`;
    return name;
  }
}

function listSetCookies({ cookies }: Exchange): [name: string, value: string][] {
  return cookies.map((line) => splitPair(line.split(";")[0] ?? ""));
}

function listOffers(exchange: Exchange): Offer[] {
  const { answer, answerHeaders, status } = exchange;
  const json = parseJson(answer);
  const headers = Object.entries(answerHeaders).filter(([name]) => OFFERED_HEADER.test(name));
  const cookies = listSetCookies(exchange).filter(([name]) => /^[\w.-]+$/.test(name));
  const inBody = json === undefined ? [{ text: answer, path: "text" }] : listValues(json, "json");
  return [
    ...(status < 400 ? inBody : []),
    ...headers.map(([name, text]) => ({ text, path: `headers.${name}` })),
    ...cookies.map(([name, value]) => ({ text: unescape(value), path: `cookies.${name}` })),
  ].filter(({ text }) => text !== "");
}

/** The texts and numbers in a value, with the paths that `keep` can write. */
function listValues(value: Plain, path: string): Offer[] {
  const text = typeof value === "string" || typeof value === "number" ? `${value}` : readDigits(value);
  if (text !== undefined) return [{ text, path }];
  if (Array.isArray(value))
    return (value as readonly Plain[]).slice(0, ITEMS_MAX).flatMap((item, i) => listValues(item, `${path}[${i}]`));
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([key, part]) =>
    /^$|[.[\]\s{}]/.test(key) ? [] : listValues(part, `${path}.${key}`),
  );
}
