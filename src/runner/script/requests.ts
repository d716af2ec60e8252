// `sim.fetch`: from the arguments of the standard function to a step of the script's client, and from its answer to a `Response`.
import { STATUS_CODES } from "node:http";
import { isIP } from "node:net";
import { types } from "node:util";
import type { Scenario } from "../../lab/scenario/model.ts";
import type { ScriptAnswer, ScriptClient } from "../../lab/scenario/script-schema.ts";
import { SCRIPT_NODE } from "../../trace/script-records.ts";
import type { SimWorld } from "../../sim/world.ts";
import type { Micros } from "../../trace/record.ts";
import { formatDuration, formatSeconds } from "../../text/units.ts";
import { requireKnown, toMicros } from "./arguments.ts";
import { describeThrown, ScriptError, type CallSite } from "./script-error.ts";
import type { ScriptWriter } from "./script-writer.ts";
import type { SimRequestInit } from "./sim.ts";
import type { Turns } from "./turns.ts";

const NAME = "sim.fetch()";
/** Limit on the wait for a host that is still starting. */
const START_UP_MAX: Micros = 60_000_000;
const STATUSES_WITHOUT_BODY = [204, 205, 304];

const failures = new WeakSet<object>();

/** True for the error of a request that got no answer. */
export function isRequestFailure(error: unknown): error is Error {
  return failures.has(error as object);
}

export class Requests {
  readonly #world: SimWorld;
  readonly #scenario: Scenario;
  readonly #turns: Turns;
  readonly #writer: ScriptWriter;
  /** Nodes that have listened on a port, or whose start is no longer worth waiting for. */
  readonly #started = new Set<string>();
  readonly #onStarted = new Set<() => void>();
  readonly #onAnswer = new Map<number, (answer: ScriptAnswer) => void>();

  constructor(parts: { world: SimWorld; scenario: Scenario; turns: Turns; writer: ScriptWriter }) {
    const { world } = parts;
    this.#world = world;
    this.#scenario = parts.scenario;
    this.#turns = parts.turns;
    this.#writer = parts.writer;
    const { onListen } = world;
    world.onListen = (id, port) => {
      onListen?.(id, port);
      this.#markStarted(id);
    };
    world.trace.listen({
      triggers: ["state:process"],
      on: (record) => {
        if (record.kind === "state" && record.value !== "up") this.#markStarted(record.node);
      },
    });
  }

  /** Checks the arguments at once, so that an error in them points to the call. */
  fetch(input: string | URL, init: SimRequestInit, site: CallSite): Promise<Response> {
    const url = this.#parseUrl(input);
    const timeout = Math.max(1, toMicros(NAME, init.timeout ?? "5s"));
    const body = encodeBody(init.body);
    const { method, headers, redirect } = toStandardRequest(url, init);
    const request = {
      method,
      url: url.href,
      headers: [...headers],
      ...(body !== undefined && { body }),
      follows: redirect === "follow",
      timeout: formatDuration(timeout),
    };
    const label = `${method} ${url.host}${url.pathname}`;
    const send = (): number => this.#writer.addStep({ text: `The script sends ${label}.`, request });
    return this.#exchange(url, send, init.signal ?? undefined).then((answer) => {
      const isRefusedRedirect = redirect === "error" && answer.error === undefined && isRedirect(answer.status);
      if (answer.error === undefined && !isRefusedRedirect) return toResponse(answer, url);
      const failed = answer.error === undefined ? { error: "unexpected redirect", isTimeout: false } : answer;
      const error = site.blame(this.#toError(label, url, failed));
      failures.add(error);
      throw error;
    });
  }

  #parseUrl(input: string | URL): URL {
    const url = URL.canParse(String(input)) ? new URL(String(input)) : undefined;
    const { memberIds, hostNames } = this.#scenario.nodeList;
    if (url === undefined || !/^https?:$/.test(url.protocol)) {
      const message = `${NAME}: invalid URL ${JSON.stringify(String(input))}; expected one such as "http://${memberIds[0] ?? ""}/".`;
      throw new ScriptError("SCRIPT_ARGUMENT", message);
    }
    if (this.#findNodes(url).length === 0 && isIP(url.hostname) === 0)
      requireKnown(NAME, { what: "host", given: url.hostname, known: [...memberIds, ...hostNames.keys()] });
    return url;
  }

  #findNodes({ hostname }: URL): readonly string[] {
    return this.#scenario.nodeList.findMembers(hostname);
  }

  async #exchange(url: URL, send: () => number, signal: AbortSignal | undefined): Promise<ScriptAnswer> {
    const nodes = this.#findNodes(url);
    if (nodes.some((id) => !this.#started.has(id))) await this.#awaitStart(nodes);
    signal?.throwIfAborted();
    const step = send();
    const client = this.#world.node(SCRIPT_NODE).running as ScriptClient;
    client.onAnswer ??= (index, answer) => this.#onAnswer.get(index)?.(answer);
    let onAbort = (): void => undefined;
    try {
      const answer = await this.#turns.wait<ScriptAnswer | "aborted">((done) => {
        this.#onAnswer.set(step, done);
        onAbort = () => this.#abort(step, () => done("aborted"));
        signal?.addEventListener("abort", onAbort);
      });
      if (answer === "aborted") throw signal?.reason;
      return answer;
    } finally {
      this.#onAnswer.delete(step);
      signal?.removeEventListener("abort", onAbort);
    }
  }

  #abort(step: number, onAborted: () => void): void {
    if (this.#turns.end !== undefined) return;
    if (this.#turns.isTimePassing) {
      const advice = 'For a limit in simulated time, pass { timeout: "2s" } in place of AbortSignal.timeout().';
      this.#turns.refuseOutOfTurn("A request was aborted", advice);
      return;
    }
    this.#writer.addStep({ text: "The script aborts its request.", aborts: step });
    onAborted();
  }

  async #awaitStart(nodes: readonly string[]): Promise<void> {
    let look = (): void => undefined;
    await this.#turns.wait((done) => {
      look = () => {
        if (nodes.every((id) => this.#started.has(id))) done();
      };
      this.#onStarted.add(look);
      this.#world.at(this.#world.kernel.now + START_UP_MAX, done);
    });
    this.#onStarted.delete(look);
    for (const id of nodes) this.#markStarted(id);
  }

  #markStarted(id: string): void {
    this.#started.add(id);
    for (const look of this.#onStarted) look();
  }

  #toError(label: string, url: URL, { error, isTimeout }: { error: string; isTimeout: boolean }): Error {
    const stopped = this.#findNodes(url).flatMap((id) => {
      const { state } = this.#world.node(id);
      return state === "up" ? [] : ` ${id} is ${state}.`;
    });
    const active = this.#writer.openFaults.map(({ written }) => written.id);
    const faults = stopped.length > 0 || active.length === 0 ? "" : ` Active faults: ${active.join(", ")}.`;
    const message = `fetch failed: ${label} at ${formatSeconds(this.#world.kernel.now)}: ${error}.${stopped.join("")}${faults}`;
    if (isTimeout) return new DOMException(message, "TimeoutError");
    const code = /^E[A-Z]+/.exec(error)?.[0];
    return new TypeError(message, { cause: Object.assign(new Error(error), code !== undefined && { code }) });
  }
}

function isRedirect(status: number): boolean {
  return [301, 302, 303, 307, 308].includes(status);
}

/** Applies the defaults and the checks of the Fetch standard, such as the content type of a body. */
function toStandardRequest(url: URL, { signal: _, ...init }: SimRequestInit): Request {
  try {
    return new Request(url, init as RequestInit);
  } catch (error) {
    throw new ScriptError("SCRIPT_ARGUMENT", `${NAME}: ${describeThrown(error)}`);
  }
}

/** @returns the bytes of a body, one character each. */
function encodeBody(body: SimRequestInit["body"]): string | undefined {
  if (body === undefined || body === null) return undefined;
  if (ArrayBuffer.isView(body)) return Buffer.from(body.buffer, body.byteOffset, body.byteLength).toString("latin1");
  if (types.isArrayBuffer(body)) return Buffer.from(body).toString("latin1");
  if (typeof body === "string" || body instanceof URLSearchParams)
    return Buffer.from(body.toString()).toString("latin1");
  const message = `${NAME}: the body must be a string, URLSearchParams or bytes. For JSON, pass JSON.stringify(value).`;
  throw new ScriptError("SCRIPT_ARGUMENT", message);
}

function toResponse(
  { status, headers, body, isRedirected }: Extract<ScriptAnswer, { status: number }>,
  url: URL,
): Response {
  const init = { status, statusText: STATUS_CODES[status] ?? "", headers: headers as [string, string][] };
  // The constructor cannot set these two.
  return Object.defineProperties(new Response(STATUSES_WITHOUT_BODY.includes(status) ? null : body, init), {
    url: { value: url.href },
    redirected: { value: isRedirected },
  });
}
