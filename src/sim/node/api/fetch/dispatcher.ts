import type { Agent, ClientRequest, IncomingMessage, OutgoingHttpHeaders } from "node:http";
import type { Duplex } from "node:stream";
import type { Clock } from "../../../../system/ports/clock.ts";
import type { Timer, Timers } from "../../../../system/ports/timers.ts";
import { http, https } from "../http/modules.ts";
import { fetchAgent, translated, undiciError } from "./fetch-agent.ts";
import { adaptHandler, type RequestHandler } from "./request-handler.ts";

/** Time limit for the head of an answer and for each piece of its body, as in Node.js, ms. */
const ANSWER_MS = 300_000;

interface DispatcherEnv {
  readonly clock: Clock;
  /** Must not keep the process alive: the socket of a pending request does that. */
  readonly timers: Timers;
}

/** A request as `fetch` dispatches it. */
interface Sent {
  readonly origin: string;
  readonly path: string;
  readonly method: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: AsyncIterable<Uint8Array> | string | Uint8Array | null;
  readonly upgrade?: string;
}

/**
 * Sends the requests of the real `fetch` over `node:http`. The built-in undici client has timers that all processes
 * would share, and its bytes and timing differ between versions.
 */
export class Dispatcher {
  readonly #env: DispatcherEnv;
  readonly #deadlines: Deadlines;
  readonly #agents = new Map<string, Agent>();

  constructor(env: DispatcherEnv) {
    this.#env = env;
    this.#deadlines = new Deadlines(env, "fetch timeouts");
  }

  dispatch(options: object, handler: object): boolean {
    const sent = options as Sent;
    const { protocol, hostname, port, host } = new URL(sent.origin);
    const given = {
      host: hostname.replace(/^\[|\]$/g, ""),
      port,
      path: sent.path,
      method: sent.method,
      agent: this.#agentFor(protocol),
      headers: listHeaders(sent, host) as unknown as OutgoingHttpHeaders,
    };
    const request = protocol === "https:" ? https.request(given) : http.request(given);
    new Exchange(request, adaptHandler(handler), this.#deadlines).begin();
    void send(request, sent.body);
    return true;
  }

  #agentFor(protocol: string): Agent {
    let agent = this.#agents.get(protocol);
    if (agent === undefined) this.#agents.set(protocol, (agent = fetchAgent(protocol, this.#env.timers)));
    return agent;
  }
}

/** As a flat list, so that they go out in this order and under these names. Only some versions send `sec-fetch-mode`, or take `zstd`. */
function listHeaders({ headers, upgrade }: Sent, host: string): string[] {
  const list = ["host", host, "connection", upgrade === undefined ? "keep-alive" : "upgrade"];
  if (upgrade !== undefined) list.push("upgrade", upgrade);
  for (const [name, value] of Object.entries(headers)) {
    if (name === "sec-fetch-mode") continue;
    list.push(name, name === "accept-encoding" ? value.replace("br, gzip, deflate, zstd", "br, gzip, deflate") : value);
  }
  return list;
}

async function send(request: ClientRequest, body: Sent["body"]): Promise<void> {
  if (body === null || typeof body === "string" || body instanceof Uint8Array) {
    request.end(body ?? undefined);
    return;
  }
  for await (const chunk of body) {
    if (request.destroyed) return;
    if (!request.write(chunk)) await drained(request);
  }
  request.end();
}

function drained(request: ClientRequest): Promise<void> {
  return new Promise((resolve) => {
    const done = (): void => {
      request.off("drain", done).off("close", done);
      resolve();
    };
    request.on("drain", done).on("close", done);
  });
}

class Exchange {
  readonly #request: ClientRequest;
  readonly #handler: RequestHandler;
  readonly #deadlines: Deadlines;
  readonly #deadline: Deadline;
  #answer: IncomingMessage | undefined;
  #isOver = false;

  constructor(request: ClientRequest, handler: RequestHandler, deadlines: Deadlines) {
    this.#request = request;
    this.#handler = handler;
    this.#deadlines = deadlines;
    this.#deadline = {
      untilMs: 0,
      onMissed: () => {
        // There is no time limit while the reader is paused.
        if (this.#answer?.isPaused() === true) this.#wait();
        else if (this.#answer === undefined)
          this.#fail(undiciError("HeadersTimeoutError", "HEADERS_TIMEOUT", "Headers Timeout Error"));
        else this.#fail(undiciError("BodyTimeoutError", "BODY_TIMEOUT", "Body Timeout Error"));
      },
    };
  }

  begin(): void {
    this.#request
      .on("socket", (socket) => {
        if (socket.connecting) socket.once("connect", () => this.#wait());
        else this.#wait();
      })
      .on("response", (answer) => {
        this.#onAnswer(answer);
      })
      .on("upgrade", (answer: IncomingMessage, socket: Duplex, head: Buffer) => {
        this.#onUpgrade(answer, socket, head);
      })
      .on("error", (error) => {
        this.#fail(translated(error, this.#request.socket));
      });
    this.#handler.onStart({
      abort: (reason) => {
        this.#fail(reason);
      },
      resume: () => this.#answer?.resume(),
      pause: () => this.#answer?.pause(),
    });
  }

  #wait(): void {
    if (!this.#isOver) this.#deadlines.set(this.#deadline, ANSWER_MS);
  }

  #onAnswer(answer: IncomingMessage): void {
    this.#answer = answer;
    this.#wait();
    answer
      .on("data", (chunk: Buffer) => {
        this.#wait();
        if (!this.#isOver) this.#handler.onData(chunk);
      })
      .on("end", () => {
        if (this.#end()) this.#handler.onEnd();
      })
      .on("error", (error) => {
        this.#fail(translated(error, this.#request.socket));
      });
    this.#handler.onHead(answer);
  }

  #onUpgrade(answer: IncomingMessage, socket: Duplex, head: Buffer): void {
    if (!this.#end()) return;
    if (head.length > 0) socket.unshift(head);
    this.#handler.onUpgrade(answer, socket);
  }

  #fail(error: Error): void {
    if (!this.#end()) return;
    this.#request.destroy();
    this.#handler.onError(error);
  }

  /** @returns false if it had already ended. */
  #end(): boolean {
    if (this.#isOver) return false;
    this.#isOver = true;
    this.#deadlines.clear(this.#deadline);
    return true;
  }
}

interface Deadline {
  /** By the monotonic clock, ms. */
  untilMs: number;
  readonly onMissed: () => void;
}

/** Many deadlines on one timer. Nearly all are met, so a timer for each would be wasteful. */
class Deadlines {
  readonly #clock: Clock;
  readonly #timer: Timer;
  readonly #open = new Set<Deadline>();
  #armedMs = Infinity;

  constructor({ clock, timers }: DispatcherEnv, name: string) {
    this.#clock = clock;
    this.#timer = timers.create(name, () => {
      this.#check();
    });
  }

  /** Starts or restarts a deadline. */
  set(deadline: Deadline, inMs: number): void {
    deadline.untilMs = this.#clock.monotonic() + inMs;
    this.#open.add(deadline);
    this.#arm(deadline.untilMs);
  }

  /** Cancels a deadline. */
  clear(deadline: Deadline): void {
    this.#open.delete(deadline);
  }

  #arm(untilMs: number): void {
    if (untilMs >= this.#armedMs) return;
    this.#armedMs = untilMs;
    this.#timer.arm(Math.max(0, untilMs - this.#clock.monotonic()));
  }

  #check(): void {
    this.#armedMs = Infinity;
    const now = this.#clock.monotonic();
    const missed = [...this.#open].filter(({ untilMs }) => untilMs <= now);
    for (const deadline of missed) this.#open.delete(deadline);
    for (const { untilMs } of this.#open) this.#arm(untilMs);
    for (const { onMissed } of missed) onMissed();
  }
}
