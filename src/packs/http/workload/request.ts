// One request of a step or of `finally`: its bytes, its attempts, and the test of its status.
import type { NodeEnv } from "../../../ports/node.ts";
import type { Timer } from "../../../ports/timers.ts";
import { toCanonicalText } from "../../../data/exact-json.ts";
import type { Message } from "../../../ports/transport.ts";
import type { Plain } from "../../../data/plain.ts";
import { parseDuration } from "../../../text/units.ts";
import type { Content } from "../content.ts";
import { getHeader } from "../parser.ts";
import { fillHeaders, fillText, fillValue, type Scope } from "../values.ts";
import { requireMachine } from "../wire.ts";
import { createJsonBody, fillBody } from "./body.ts";
import type { CookieJar } from "./cookie-jar.ts";
import { findUnequalPart } from "./equals.ts";
import { sendFilledStatement, SQL_METHOD } from "./sql-step.ts";
import {
  WITHIN_MS,
  BACKOFF_MS,
  TIMEOUT_MS,
  isStatuses,
  splitRequest,
  WAIT_MAX_MS,
  type Repeatable,
  type RequestSpec,
  type Statuses,
} from "./steps.ts";
import {
  formatPath,
  parseHttpUrl,
  UserAgent,
  type ClientPlace,
  type OutgoingRequest,
  type Result,
} from "./user-agent.ts";

export interface FilledRequest extends OutgoingRequest {
  readonly json: Plain | undefined;
}

export interface Sending {
  readonly spec: Repeatable;
  readonly request: OutgoingRequest;
  readonly cookies: CookieJar;
}

export interface AttemptListener {
  onStart(attempt: number): void;
  /** @param attempt  From 1. */
  onResult(result: Result, attempt: number, isLast: boolean): void;
}

/** Stands for a dot while a URL is parsed, which would take a value of `..` for a step up. No encoded text has these bytes. */
const DOT = "%C0%AE";

export function parseMilliseconds(text: string | undefined, fallbackMs: number): number {
  return text === undefined ? fallbackMs : Math.ceil((parseDuration(text) ?? 0) / 1_000);
}

/** @returns a sentence, if the request cannot be sent. */
export function fillRequest(spec: RequestSpec, target: URL | undefined, scope: Scope): FilledRequest | string {
  const { method, url: template } = splitRequest(spec.request);
  // A placeholder at the start is a whole URL or path, such as a kept Location.
  const path = fillText(template, scope, (text, offset) => (offset === 0 ? text : encodeComponent(text)));
  const isBelowTarget = template.startsWith("/") && target !== undefined;
  const url = parseHttpUrl(isBelowTarget ? target.href.replace(/\/?([?#].*)?$/, "") + path : path, target);
  if (url === undefined) return `${JSON.stringify(path)} is no HTTP URL`;
  const json = spec.json === undefined ? undefined : fillValue(spec.json, scope);
  const headers = fillHeaders(spec.headers, scope);
  const type = getHeader({ headers }, "content-type");
  const body = json === undefined ? fillBody(spec, type, scope) : createJsonBody(json, type);
  if (body !== undefined && body.bytes === undefined) return `its body cannot be written as ${type ?? ""}`;
  if (body !== undefined) headers.unshift(["content-type", body.type]);
  return { method, url, path: formatPath(url).replaceAll(DOT, "%2E"), headers, body: body?.bytes, json };
}

function encodeComponent(text: string): string {
  return /^\.\.?$/.test(text) ? DOT.repeat(text.length) : encodeURIComponent(Buffer.from(text).toString());
}

function hasStatus(statuses: Statuses, status: number): boolean {
  return [statuses].flat().some((one) => `${one}` === `${status}` || one === `${Math.floor(status / 100)}xx`);
}

/** True if `expect` or `until` lists the status. */
export function isExpected({ expect = [], until = [] }: Repeatable, status: number): boolean {
  return hasStatus(expect, status) || (isStatuses(until) && hasStatus(until, status));
}

/** @returns the part of `until` that an answer does not meet. */
export function findAwaited({ until = {}, expect }: Repeatable, answer: Content | undefined): string | undefined {
  if (isStatuses(until))
    return answer !== undefined && hasStatus(until, answer.status) ? undefined : [until].flat().join(" or ");
  if (answer === undefined) return toCanonicalText(until);
  const isGood = expect === undefined ? answer.status < 400 || "status" in until : hasStatus(expect, answer.status);
  return findUnequalPart(until, answer) ?? (isGood ? undefined : toCanonicalText(until));
}

/** True for a result after which a step with `until` goes on: all but a success, and an answer that `expect` forbids. */
export function isPending(spec: Repeatable, result: Result): boolean {
  if (spec.until === undefined || findAwaited(spec, result.answer) === undefined) return false;
  return spec.expect === undefined || isUnavailable(spec, result) || isExpected(spec, result.answer?.status ?? 0);
}

/** True for no answer, and for a 5xx or the 429 of an injected rate limit that `expect` does not list. */
export function isUnavailable(spec: Repeatable, { answer, isRateLimited = false }: Result): boolean {
  return answer === undefined || ((answer.status >= 500 || isRateLimited) && !isExpected(spec, answer.status));
}

export function describeExpected({ expect = [], until = [] }: Repeatable): string {
  return [...new Set([isStatuses(until) ? until : [], expect].flat())].join(" or ");
}

/** `500 {"error":"down"}`, or `no answer (ECONNRESET)`. */
export function describeResult(result: Result): string {
  return result.answer === undefined
    ? `no answer (${result.error})`
    : `${result.answer.status} ${result.answer.quote()}`.trimEnd();
}

export function describeRequest({ method, path }: OutgoingRequest): string {
  return `${method} ${path}`;
}

/** Sends one request at a time, and repeats it as its `retries` or its `until` ask. */
export class Requester {
  readonly #env: NodeEnv;
  readonly #agent: UserAgent;
  readonly #backoff: Timer;
  #retry: (() => void) | undefined;
  #startedAtMs = 0;

  constructor(env: NodeEnv, client: number) {
    this.#env = env;
    this.#agent = new UserAgent(env, client);
    this.#backoff = env.timers.create("retry", () => this.#retry?.());
  }

  send(sending: Sending, listener: AttemptListener, attempt = 1): void {
    const { spec, request, cookies } = sending;
    const timeoutMs = parseMilliseconds(spec.timeout, TIMEOUT_MS);
    if (attempt === 1) this.#startedAtMs = this.#env.clock.monotonic();
    listener.onStart(attempt);
    if (request.method === SQL_METHOD)
      return sendFilledStatement(this.#env, request, (result) => listener.onResult(result, attempt, true));
    this.#agent.fetch(request, { timeoutMs, cookies, isFinal: (status) => isExpected(spec, status) }, (result) => {
      const isLast =
        spec.until === undefined
          ? attempt > (spec.retries ?? 0) || !isUnavailable(spec, result)
          : !isPending(spec, result) || this.#hasWaitedEnough(spec);
      if (!isLast) {
        this.#retry = () => this.send(sending, listener, attempt + 1);
        this.#backoff.arm(Math.min(BACKOFF_MS.max, BACKOFF_MS.first << Math.min(attempt - 1, 16)));
      }
      listener.onResult(result, attempt, isLast);
    });
  }

  stayAt(node: string): void {
    this.#agent.stayAt(node);
  }

  avoid(node: string | undefined): void {
    this.#agent.avoid(node);
  }

  follow(order: Message, client: number): void {
    this.#agent.follow(order, client);
  }

  returnAfterRestart(): void {
    this.#agent.returnAfterRestart();
  }

  followOrStay(url: URL, place: ClientPlace): void {
    this.#agent.followOrStay(url, place);
  }

  moveOn(url: URL): void {
    this.#agent.moveOn(url);
  }

  close(): void {
    this.#agent.close();
  }

  /** After a fault, the service gets the whole of `within` again. */
  #hasWaitedEnough({ within }: Repeatable): boolean {
    const withinMs = parseMilliseconds(within, WITHIN_MS);
    const waitedMs = this.#env.clock.monotonic() - this.#startedAtMs;
    return waitedMs >= WAIT_MAX_MS || (waitedMs >= withinMs && !requireMachine(this.#env).isDisturbed(withinMs));
  }
}
