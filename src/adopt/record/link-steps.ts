// Turns the calls of one process into steps, whose ids, tokens and cookies come from earlier answers.
import { unescape } from "node:querystring";
import { normalizeSql } from "../../packs/sql/text.ts";
import { readDigits } from "../../trace/exact-json.ts";
import type { Plain } from "../../trace/plain.ts";
import { KnownValues } from "./known-values.ts";
import { findToken, splitPair } from "./parse-request.ts";
import { mapTexts, markSource, type Keys, type RecordedStep, type Segment, type Source } from "./recorded-step.ts";
import { mapLiterals } from "./statements.ts";
import { WORD, type Call, type RequestCall } from "./timeline.ts";

/** Keys whose values choose what a request does. */
const CHOICE = /^(status|state|action|type|kind|role|op|method|operationName)$/;
/** A word inside of a text needs this length to be taken for a generated value. */
const WORD_MIN = 8;
/** A place in paths with more different words holds names that tests made up. */
const ROUTES_MAX = 100;

/** The links of one step, while its keys are written. */
class Links {
  readonly sources: Source[] = [];
  readonly typed: string[] = [];
  readonly #known: KnownValues;

  constructor(known: KnownValues) {
    this.#known = known;
  }

  /** @returns the mark of a value's source, if it has one. */
  find(text: string, key: string, isInPath = false): string | undefined {
    const source = this.#known.find(text, key, isInPath);
    if (source === undefined) return undefined;
    if (!this.sources.includes(source)) this.sources.push(source);
    return markSource(this.sources.indexOf(source));
  }

  /** Links a whole text, or else the long words in it, as in `Bearer TOKEN`. */
  inText(text: string, key: string): string {
    const linked =
      this.find(text, key) ??
      text.replace(WORD, (word) => (word.length < WORD_MIN ? word : (this.find(word, key) ?? word)));
    if (linked === text) this.typed.push(text);
    return linked;
  }

  inValue(value: Plain, key: string): Plain {
    if (typeof value === "string") return this.inText(value, key);
    if (typeof value === "number" || readDigits(value) !== undefined)
      return this.find(readDigits(value) ?? `${value as number}`, key) ?? value;
    if (Array.isArray(value)) return (value as readonly Plain[]).map((item) => this.inValue(item, key));
    if (typeof value !== "object" || value === null) return value;
    // In `{ product: { id: 7 } }` the outer key says what the id is.
    return Object.fromEntries(
      Object.entries(value).map(([name, part]) => [name, this.inValue(part, name === "id" ? `${key}_id` : name)]),
    );
  }
}

export function linkSteps(calls: readonly Call[]): RecordedStep[] {
  const linker = new Linker();
  return calls.flatMap((call) => linker.add(call) ?? []);
}

class Linker {
  readonly #known = new KnownValues();
  /** The step that set each cookie, by `name=value`. */
  readonly #cookies = new Map<string, RecordedStep>();
  /** The words that follow each start of a route. */
  readonly #routes = new Map<string, Set<string>>();
  #segment: Segment = { clears: [], isConcurrent: false };
  #isClearing = false;
  #busyUntil = -Infinity;

  /** @returns `undefined` for a statement that clears the database, which begins a segment. */
  add(call: Call): RecordedStep | undefined {
    if (call.kind === "clear" && !this.#isClearing) this.#segment = { clears: [], isConcurrent: false };
    if (call.kind !== "query") this.#isClearing = call.kind === "clear";
    const links = new Links(this.#known);
    const { resource, ...own } = call.kind === "request" ? this.#linkRequest(call, links) : linkStatement(call, links);
    const typed = links.typed.filter((text) => text.length > 2 && !/^[\d.]+$/.test(text));
    const subjects = [...new Set([...links.sources, ...typed, ...(own.jar === undefined ? [] : [own.jar])])];
    const step: RecordedStep = { ...own, kind: call.kind, segment: this.#segment, sources: links.sources, subjects };
    for (const text of typed) this.#known.noteTyped(text);
    this.#known.offer(step, call.offers, resource);
    if (call.kind === "request")
      for (const [name, value] of call.setCookies) this.#cookies.set(`${name}=${value}`, step);
    if (call.kind !== "clear") return step;
    this.#segment.clears.push(step);
    this.#known.forgetCleared(call.sql);
    return undefined;
  }

  #linkRequest(call: RequestCall, links: Links): Linked {
    const { method, status, changes } = call;
    this.#segment.isConcurrent ||= call.start < this.#busyUntil;
    this.#busyUntil = Math.max(this.#busyUntil, call.end);
    const { path, route, resource } = this.#linkPath(call, links);
    const body = links.inValue(call.body, "") as Keys;
    // Headers are equal in most requests, so they make no subjects.
    const typedCount = links.typed.length;
    const session = call.cookies
      .map(([name, value]) => this.#cookies.get(`${name}=${value}`))
      .find((step) => step !== undefined);
    const ownCookies = call.cookies
      .filter(([name, value]) => !this.#cookies.has(`${name}=${value}`))
      .map(([name, value]) => `${name}=${links.find(unescape(value), name) ?? value}`);
    const linked = {
      ...(links.inValue(call.headers, "") as Keys),
      ...(ownCookies.length > 0 && { cookie: ownCookies.join("; ") }),
    };
    links.typed.length = typedCount;
    const headers = mapTexts(linked, (text) => {
      const { token = "", claims } = findToken(text) ?? {};
      if (claims === undefined || !text.endsWith(token)) return text;
      // No answer had this token, so the test has signed it. It stands in for its key until that is found.
      return { signedJwt: { prefix: text.slice(0, -token.length), key: token, claims: links.inValue(claims, "user") } };
    }) as Keys;
    const changed = Object.keys(changes ?? {}).sort();
    return {
      keys: {
        request: `${method} ${path}`,
        ...(Object.keys(headers).length > 0 && { headers }),
        ...body,
      },
      shape: [method, route, status, describeShape(call.body, ""), ...changed].join(" "),
      jar: session?.jar ?? (call.setCookies.length > 0 ? {} : undefined),
      isWrite: changed.length > 0 || (status < 400 && !/^(GET|HEAD|OPTIONS)$/.test(method)),
      session,
      status,
      changes,
      resource,
    };
  }

  #linkPath({ segments, query }: RequestCall, links: Links): { path: string; route: string; resource: string } {
    let route = "";
    let resource = "";
    const linked = segments.map((segment, i) => {
      const text = unescape(segment);
      const words = this.#routes.get(route) ?? new Set();
      // A word of a route stays one, even if some answer has it too.
      const mark = words.has(text) ? undefined : links.find(text, segments[i - 1] ?? "", true);
      const isName =
        mark !== undefined ||
        /\d/.test(text.replace(/^v\d+$/, "")) ||
        (!words.has(text) && (this.#known.isTyped(text) || words.size >= ROUTES_MAX));
      if (!isName) this.#routes.set(route, words.add((resource = text)));
      else if (mark === undefined) links.typed.push(text);
      route += `/${isName ? "*" : text}`;
      return mark ?? segment;
    });
    const parameters =
      query === ""
        ? []
        : query.split("&").map((part) => {
            const [name, value] = splitPair(part);
            const mark = links.find(unescape(value), name);
            return mark === undefined ? part : `${name}=${mark}`;
          });
    const written = `/${linked.join("/")}${query === "" ? "" : `?${parameters.join("&")}`}`.replaceAll("/:", "/%3A");
    // A path may come whole from an answer, as that of a Location does.
    const whole = links.sources.length === 0 && route.includes("*") ? links.find(written, "location") : undefined;
    return { path: whole ?? written, route: `${route}?${query.replace(/=[^&]*/g, "")}`, resource };
  }
}

type Linked = Omit<RecordedStep, "kind" | "segment" | "sources" | "subjects"> & { readonly resource: string };

function linkStatement({ kind, sql }: Exclude<Call, RequestCall>, links: Links): Linked {
  const linked = mapLiterals(sql, (value, column) => {
    const text = links.inText(value, column);
    return text === value ? undefined : text;
  });
  const resource = /\b(?:INTO|UPDATE|FROM)\s+(?:"?\w+"?\.)?"?(\w+)/i.exec(sql)?.[1] ?? "";
  const common = { session: undefined, jar: undefined, status: 200, changes: undefined };
  return { ...common, keys: { sql: linked }, shape: normalizeSql(sql, true), isWrite: kind !== "query", resource };
}

/** The keys of a body, with the values that choose what happens. */
function describeShape(value: Plain, key: string): string {
  // A query of GraphQL is the route of its request.
  if (typeof value === "string")
    return CHOICE.test(key)
      ? value
      : key === "query" && value.includes("{")
        ? value.replace(/"[^"]*"|\d+|\s+/g, "")
        : "";
  if (typeof value === "boolean") return `${value}`;
  if (Array.isArray(value))
    return `[${[...new Set((value as readonly Plain[]).map((item) => describeShape(item, key)))].join()}]`;
  if (typeof value !== "object" || value === null) return "";
  return `{${Object.entries(value)
    .map(([name, part]) => `${name}:${describeShape(part, name)}`)
    .sort()
    .join()}}`;
}
