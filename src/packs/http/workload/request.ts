// One request of a step or of `finally`: its bytes, its attempts, and the test of its status.
import type { NodeEnv } from "../../../system/ports/node.ts";
import type { Timer } from "../../../system/ports/timers.ts";
import type { Plain } from "../../../trace/plain.ts";
import { parseDuration } from "../../../trace/units.ts";
import { fillHeaders, fillText, fillValue, type Scope } from "../values.ts";
import type { CookieJar } from "./cookie-jar.ts";
import { splitRequest, type RequestSpec } from "./steps.ts";
import { parseHttpUrl, UserAgent, type OutgoingRequest, type Result } from "./user-agent.ts";

export interface FilledRequest extends OutgoingRequest {
  readonly json: Plain | undefined;
}

export interface Sending {
  readonly spec: RequestSpec;
  readonly request: OutgoingRequest;
  readonly cookies: CookieJar;
}

export interface AttemptListener {
  onStart(attempt: number): void;
  /** @param attempt  From 1. */
  onResult(result: Result, attempt: number, isLast: boolean): void;
}

const TIMEOUT_MS = 10_000;
/** The pause before a retry doubles from the first value to the second. */
const BACKOFF_MS = { first: 100, max: 2_000 };

export function parseMilliseconds(text: string | undefined, fallbackMs: number): number {
  return text === undefined ? fallbackMs : Math.ceil((parseDuration(text) ?? 0) / 1_000);
}

/** @returns the text of the URL, if it is none. */
export function fillRequest(spec: RequestSpec, target: URL | undefined, scope: Scope): FilledRequest | string {
  const { method, url: template } = splitRequest(spec.request);
  // A placeholder at the start is a whole URL or path, such as a kept Location.
  const path = fillText(template, scope, (text, offset) =>
    offset === 0 ? text : encodeURIComponent(Buffer.from(text).toString()),
  );
  const isBelowTarget = template.startsWith("/") && target !== undefined;
  const url = parseHttpUrl(isBelowTarget ? target.href.replace(/\/?([?#].*)?$/, "") + path : path, target);
  if (url === undefined) return path;
  const json = spec.json === undefined ? undefined : fillValue(spec.json, scope);
  const headers = fillHeaders(spec.headers, scope);
  const body = json === undefined ? spec.body && fillText(spec.body, scope) : JSON.stringify(json);
  if (body !== undefined) headers.unshift(["content-type", json === undefined ? "text/plain" : "application/json"]);
  return { method, url, headers, body, json };
}

/** True if `expect` lists the status. */
export function isExpected({ expect = [] }: RequestSpec, status: number): boolean {
  return [expect].flat().some((one) => `${one}` === `${status}` || one === `${Math.floor(status / 100)}xx`);
}

/** True for no answer, and for a 5xx that `expect` does not list. */
export function isUnavailable(spec: RequestSpec, { answer }: Result): boolean {
  return answer === undefined || (answer.status >= 500 && !isExpected(spec, answer.status));
}

export function describeExpected({ expect = [] }: RequestSpec): string {
  return [expect].flat().join(" or ");
}

/** `500 {"error":"down"}`, or `no answer (ECONNRESET)`. */
export function describeResult(result: Result): string {
  return result.answer === undefined
    ? `no answer (${result.error})`
    : `${result.answer.status} ${result.answer.quote()}`.trimEnd();
}

export function describeRequest({ method, url }: OutgoingRequest): string {
  return `${method} ${url.pathname}${url.search}`;
}

/** Sends one request at a time, and repeats it as its `retries` permit. */
export class Requester {
  readonly #agent: UserAgent;
  readonly #backoff: Timer;
  #retry: (() => void) | undefined;

  constructor(env: NodeEnv, client: number) {
    this.#agent = new UserAgent(env, client);
    this.#backoff = env.timers.create("retry", () => this.#retry?.());
  }

  send(sending: Sending, listener: AttemptListener, attempt = 1): void {
    const { spec, request, cookies } = sending;
    const timeoutMs = parseMilliseconds(spec.timeout, TIMEOUT_MS);
    listener.onStart(attempt);
    this.#agent.fetch(request, { timeoutMs, cookies, isFinal: (status) => isExpected(spec, status) }, (result) => {
      const isLast = attempt > (spec.retries ?? 0) || !isUnavailable(spec, result);
      if (!isLast) {
        this.#retry = () => this.send(sending, listener, attempt + 1);
        this.#backoff.arm(Math.min(BACKOFF_MS.max, BACKOFF_MS.first << Math.min(attempt - 1, 16)));
      }
      listener.onResult(result, attempt, isLast);
    });
  }

  close(): void {
    this.#agent.close();
  }
}
