// Reads a recording into the calls of each test process, in their order. Of an answer, only the values that some request
// sends are kept.
import { unescape } from "node:querystring";
import { readDigits } from "../../trace/exact-json.ts";
import type { Plain } from "../../trace/plain.ts";
import type { Changes, Exchange, Missed, Served, Undone } from "./events.ts";
import { findToken, parseJson, parseRequest, splitPair, type ParsedRequest } from "./parse-request.ts";
import type { Lane } from "./run-command.ts";
import { classifyStatement, type UsefulStatement } from "./statements.ts";

/** A value of an answer. */
export interface Offer {
  readonly text: string;
  readonly path: string;
}

interface Common {
  readonly start: number;
  readonly end: number;
  readonly offers: readonly Offer[];
}

export interface RequestCall extends Common, ParsedRequest {
  readonly kind: "request";
  readonly method: string;
  readonly status: number;
  /** The cookies that its answer sets. */
  readonly setCookies: readonly (readonly [name: string, value: string])[];
  readonly changes: Changes | undefined;
}

export type Call = RequestCall | (Common & UsefulStatement);

export interface Timeline {
  /** The calls of each process, by the time of its first one. */
  readonly lanes: readonly (readonly Call[])[];
  readonly requests: number;
  /** Hosts whose requests were left out. */
  readonly otherHosts: readonly string[];
  /** Requests whose bodies no step can hold. */
  readonly unreadable: readonly string[];
  /** Writes of tests that no step repeats. */
  readonly missed: readonly Missed[];
  /** The variables of the recorded processes. */
  readonly variables: readonly (readonly [name: string, value: string])[];
}

export interface TimelineOptions {
  readonly isService: (url: URL) => boolean;
  /** Files that nodes of the stack run. Their statements happen in the simulator anyway. */
  readonly ownFiles: readonly string[];
}

/** A word that may be an id or a token, inside of a longer text. */
export const WORD = /[\w.@+=~%-]+/g;
const METHOD = /^(GET|POST|PUT|PATCH|DELETE|HEAD|OPTIONS)$/;
const ITEMS_MAX = 20;
const OFFERED_HEADER = /^(location|etag|authorization|x-.*|.*token.*)$/;

export function readTimeline(recording: readonly Lane[], { isService, ownFiles }: TimelineOptions): Timeline {
  const { sent, served, variables } = survey(recording);
  const otherHosts = new Set<string>();
  const unreadable = new Set<string>();
  const missed: Missed[] = [];
  let requests = 0;
  const lanes = recording.map((lane) => {
    const calls: Call[] = [];
    const undone: Undone[] = [];
    const writes: Missed[] = [];
    let isServer = false;
    for (const event of lane()) {
      if (event.type === "served" || event.type === "started")
        isServer ||= event.type === "served" || ownFiles.includes(event.file);
      else if (event.type === "undone") undone.push(event);
      else if (event.type === "missed") writes.push(event);
      else if (event.type === "statement") {
        const useful = classifyStatement(event.sql);
        const offers = listValues(event.rows, "json").filter(({ text }) => sent.has(text));
        if (useful !== undefined && (useful.kind !== "query" || offers.length > 0))
          calls.push({ ...useful, start: event.start, end: event.end, offers });
      } else if (!URL.canParse(event.url) || !isService(new URL(event.url)))
        otherHosts.add(URL.canParse(event.url) ? new URL(event.url).hostname : "");
      else {
        const request = METHOD.test(event.method) ? parseRequest(event) : undefined;
        if (request === undefined) unreadable.add(`${event.method} ${new URL(event.url).pathname}`);
        else calls.push(toCall(event, request, { sent, served }));
        requests++;
      }
    }
    // The statements of a server without tests are its own start and its own jobs.
    if (isServer && !calls.some(({ kind }) => kind === "request")) return [];
    missed.push(...writes);
    return withRestorations(
      calls.sort((a, b) => a.start - b.start),
      undone,
    );
  });
  const ordered = lanes.filter((calls) => calls.length > 0).sort((a, b) => (a[0]?.start ?? 0) - (b[0]?.start ?? 0));
  return {
    lanes: ordered,
    requests,
    otherHosts: [...otherHosts].filter((host) => host !== ""),
    unreadable: [...unreadable],
    missed,
    variables,
  };
}

/** A replay cannot roll a test back. It clears the database again, and repeats the calls that had filled it. */
function withRestorations(calls: readonly Call[], undone: readonly Undone[]): readonly Call[] {
  const all: Call[] = [];
  let base: Call[] = [];
  let index = 0;
  let isDirty = false;
  for (const call of calls) {
    for (; (undone[index]?.end ?? Infinity) < call.start; index++) isDirty = true;
    const isLasting = call.start < (undone[index]?.start ?? Infinity);
    if (isLasting && call.kind === "clear" && base.at(-1)?.kind !== "clear") base = [];
    else if (isDirty && base[0]?.kind === "clear")
      all.push(...base.map((one) => ({ ...one, start: call.start, end: call.start })));
    isDirty = false;
    if (isLasting && call.kind !== "query") base.push(call);
    all.push(call);
  }
  return all;
}

interface Survey {
  /** Every value and word that was sent. */
  readonly sent: ReadonlySet<string>;
  /** The requests that servers saw, by method and path, the latest first. */
  readonly served: ReadonlyMap<string, Served[]>;
}

function survey(recording: readonly Lane[]): Survey & Pick<Timeline, "variables"> {
  const variables = new Map<string, [string, string]>();
  const sent = new Set<string>();
  const served = new Map<string, Served[]>();
  const add = (text: string): void => {
    for (const form of new Set([text, unescape(text)]))
      for (const word of [form, ...(form.match(WORD) ?? []), ...form.split(/[/?&=;'"]\s*/)]) sent.add(word);
  };
  for (const lane of recording)
    for (const event of lane()) {
      if (event.type === "statement") add(event.sql);
      else if (event.type === "started")
        for (const [name, value = ""] of Object.entries(event.variables))
          variables.set(`${name}=${value}`, [name, value]);
      else if (event.type === "served") {
        const key = `${event.method} ${event.path}`;
        served
          .set(key, served.get(key) ?? [])
          .get(key)
          ?.push(event);
      } else if (event.type === "exchange" && URL.canParse(event.url)) {
        const { pathname, search } = new URL(event.url);
        [pathname + search, ...Object.values(event.headers)].forEach(add);
        const claims = Object.values(event.headers).map((text) => findToken(text)?.claims ?? null);
        for (const { text } of listValues([parseRequest(event)?.body ?? null, ...claims], "", Infinity)) add(text);
      }
    }
  for (const list of served.values()) list.sort((a, b) => b.start - a.start);
  return { sent, served, variables: [...variables.values()] };
}

function toCall(exchange: Exchange, request: ParsedRequest, { sent, served }: Survey): RequestCall {
  const { start, end, method, status, answer, answerHeaders, cookies } = exchange;
  const { pathname, search } = new URL(exchange.url);
  const candidates = served.get(`${method} ${pathname}${search}`) ?? [];
  const index = candidates.findLastIndex((one) => one.start >= start && one.start <= end);
  const changes = index < 0 ? undefined : candidates.splice(index, 1)[0]?.changes;
  const setCookies = cookies.map((line) => splitPair(line.split(";")[0] ?? ""));
  const json = parseJson(answer);
  const offers = [
    ...(json === undefined ? [{ text: answer, path: "text" }] : listValues(json, "json")),
    ...Object.entries(answerHeaders).flatMap(([name, text]) =>
      OFFERED_HEADER.test(name) ? { text, path: `headers.${name}` } : [],
    ),
    ...setCookies.flatMap(([name, value]) =>
      /^[\w.-]+$/.test(name) ? { text: unescape(value), path: `cookies.${name}` } : [],
    ),
  ].filter(({ text }) => text !== "" && sent.has(text));
  return { kind: "request", ...request, start, end, method, status, offers, setCookies, changes };
}

/** The texts and numbers in a value, with the paths that `keep` can write. */
function listValues(value: Plain, path: string, itemsMax = ITEMS_MAX): Offer[] {
  const digits = readDigits(value);
  if (digits !== undefined || typeof value === "string" || typeof value === "number")
    return [{ text: digits ?? `${value as string | number}`, path }];
  if (Array.isArray(value))
    return (value as readonly Plain[])
      .slice(0, itemsMax)
      .flatMap((item, i) => listValues(item, `${path}[${i}]`, itemsMax));
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([key, part]) =>
    itemsMax !== Infinity && /^$|[.[\]\s{}]/.test(key) ? [] : listValues(part, `${path}.${key}`, itemsMax),
  );
}
