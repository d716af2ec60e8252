import type { NodeId } from "../../ports/node.ts";
import type { Timer, Timers } from "../../ports/timers.ts";
import type { Message, Transport } from "../../ports/transport.ts";
import type { HttpHeader, HttpHop, HttpRequest, HttpResponse } from "./protocol.ts";

/** An answer, without what names the request. */
export interface HttpAnswer {
  readonly status: number;
  readonly headers: readonly HttpHeader[];
  readonly body: string;
}

/** The last request of one asker, and what it was answered. */
interface Last {
  readonly id: number;
  response: HttpResponse | undefined;
}

const ASKERS_MAX = 1_024;

/** Receives requests of these hops by messages: each is handled once, and answered again when it comes again. */
export class HttpReceiver {
  readonly #transport: Transport;
  readonly #hops: readonly HttpHop[];
  readonly #handle: (request: HttpRequest, from: NodeId) => Promise<HttpAnswer>;
  readonly #last = new Map<string, Last>();

  constructor(options: {
    readonly transport: Transport;
    readonly hops: readonly HttpHop[];
    readonly handle: (request: HttpRequest, from: NodeId) => Promise<HttpAnswer>;
  }) {
    this.#transport = options.transport;
    this.#hops = options.hops;
    this.#handle = options.handle;
    options.transport.subscribe((from, message) => {
      if (message.type === "http.request") void this.#receive(from, message as HttpRequest);
    });
  }

  async #receive(from: NodeId, request: HttpRequest): Promise<void> {
    const { hop, session, id } = request;
    if (!this.#hops.includes(hop)) return;
    const asker = `${from}/${hop}/${session}`;
    const known = this.#last.get(asker);
    if (known !== undefined && known.id >= id) {
      // Older requests have no waiting client any more.
      if (known.id === id && known.response !== undefined) this.#transport.send(from, known.response);
      return;
    }
    const last: Last = { id, response: undefined };
    this.#last.set(asker, last);
    if (this.#last.size > ASKERS_MAX) this.#last.delete(this.#last.keys().next().value as string);
    const answer = await this.#handle(request, from);
    last.response = { type: "http.response", hop, session, id, ...answer };
    this.#transport.send(from, last.response);
  }
}

const RESEND_MS = 200;
const RESEND_MS_MAX = 1_600;

/** Sends requests by messages: what one on a connection would see of loss and repetition, without the connection. */
export class HttpSender {
  readonly #transport: Transport;
  readonly #timers: Timers;
  readonly #self: NodeId;
  readonly #open = new Map<string, (response: HttpResponse) => void>();

  constructor(options: { readonly transport: Transport; readonly timers: Timers; readonly id: NodeId }) {
    this.#transport = options.transport;
    this.#timers = options.timers;
    this.#self = options.id;
    options.transport.subscribe((from, message: Message) => {
      if (message.type !== "http.response") return;
      const response = message as HttpResponse;
      this.#open.get(nameOf(from, response))?.(response);
    });
  }

  /** Asks until it is answered. @throws the signal's reason when it aborts before. */
  send(to: NodeId, request: HttpRequest, signal: AbortSignal): Promise<HttpResponse> {
    return new Promise((resolve, reject) => {
      signal.throwIfAborted();
      const name = nameOf(to, request);
      const timer = this.#resend(to, request);
      const end = (): void => {
        this.#open.delete(name);
        timer?.cancel();
        signal.removeEventListener("abort", onAbort);
      };
      const fail: (reason: unknown) => void = reject;
      const onAbort = (): void => {
        end();
        fail(signal.reason);
      };
      signal.addEventListener("abort", onAbort, { once: true });
      this.#open.set(name, (response) => {
        end();
        resolve(response);
      });
      this.#transport.send(to, request);
    });
  }

  /** Messages to this node are never lost: nothing is sent there twice. */
  #resend(to: NodeId, request: HttpRequest): Timer | undefined {
    if (to === this.#self) return undefined;
    let pauseMs = RESEND_MS;
    const timer = this.#timers.create("http answer", () => {
      this.#transport.send(to, request);
      pauseMs = Math.min(2 * pauseMs, RESEND_MS_MAX);
      timer.arm(pauseMs);
    });
    timer.arm(pauseMs);
    return timer;
  }
}

function nameOf(peer: NodeId, { hop, session, id }: HttpRequest | HttpResponse): string {
  return `${peer}/${hop}/${session}/${String(id)}`;
}
