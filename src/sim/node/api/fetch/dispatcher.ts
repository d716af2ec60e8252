import type { Socket } from "node:net";
import type { NodeProcess } from "../node-process.ts";
import { Pool } from "./connections.ts";
import { Deadlines } from "./deadlines.ts";
import { Exchange } from "./exchange.ts";
import type { Undici, UndiciDispatcher } from "./own-undici.ts";
import { publishRequest } from "./request-channels.ts";
import { adaptHandler } from "./request-handler.ts";
import type { Sent } from "./request-writer.ts";

interface Origin {
  readonly pool: Pool;
  /** The requests that wait while the first connection finds out whether the server speaks HTTP/2. */
  waiting?: (() => void)[] | undefined;
  /** Takes all requests once the server has chosen HTTP/2. */
  http2?: UndiciDispatcher;
}

type OnConnected = (error: Error | null, socket?: Socket) => void;

/** Sends the requests of the real `fetch` over the sockets of one process. `test/differential/probes/clients.cjs` compares it with undici. */
export class Dispatcher implements UndiciDispatcher {
  readonly #process: NodeProcess;
  readonly #findUndici: () => Undici;
  readonly #deadlines: Deadlines;
  readonly #origins = new Map<string, Origin>();

  constructor(process: NodeProcess, findUndici: () => Undici) {
    this.#process = process;
    this.#findUndici = findUndici;
    this.#deadlines = new Deadlines(process.env.clock, process.loop.backgroundTimers, "fetch timeouts");
    process.onEnd.push(() => {
      for (const { pool } of this.#origins.values()) pool.end();
    });
  }

  dispatch(options: object, handler: object): boolean {
    const sent = options as Sent;
    const key = sent.allowH2 === false ? `${String(sent.origin)}#http1-only` : String(sent.origin);
    const origin = this.#origins.getOrInsertComputed(key, () => ({ pool: new Pool(sent, this.#process) }));
    const { pool, waiting, http2 } = origin;
    if (http2 !== undefined) return http2.dispatch(sent, handler);
    if (waiting !== undefined) waiting.push(this.#carry(() => void this.dispatch(sent, handler)));
    else if (pool.offersHttp2 && pool.open.size === 0) this.#negotiate(origin, sent, handler);
    else this.#exchange({ sent, handler, pool });
    return true;
  }

  /** Opens the first connection. If that fails, only its own request does, and the next one tries again. */
  #negotiate(origin: Origin, sent: Sent, handler: object): void {
    const { pool } = origin;
    const waiting: (() => void)[] = (origin.waiting = []);
    let outcome: Parameters<OnConnected>;
    const dispatchFirst = this.#carry(() => {
      const [error, socket] = outcome;
      if (socket === undefined) adaptHandler(handler).onError(error as Error);
      else if (Reflect.get(socket, "alpnProtocol") !== "h2") this.#exchange({ sent, handler, pool, socket });
      else (origin.http2 = this.#createAgent(pool, socket)).dispatch(sent, handler);
    });
    pool.connectSecurely((...given) => {
      outcome = given;
      origin.waiting = undefined;
      dispatchFirst();
      for (const dispatch of waiting) dispatch();
    });
  }

  #createAgent(pool: Pool, first: Socket): UndiciDispatcher {
    const unused = [first];
    const connect = (_options: object, done: OnConnected): void => {
      if (unused.length === 0) pool.connectSecurely(done);
      else process.nextTick(done, null, unused.pop());
    };
    return new (this.#findUndici().EnvHttpProxyAgent)({ httpProxy: "", httpsProxy: "", connect });
  }

  #exchange(request: { sent: Sent; handler: object; pool: Pool; socket?: Socket }): void {
    const published = publishRequest(request.sent, adaptHandler(request.handler));
    const { watcher } = this.#process.contexts;
    new Exchange({ ...request, ...published, deadlines: this.#deadlines, watcher }).begin();
  }

  #carry(work: () => void): () => void {
    return this.#process.contexts.carry(work, "wait");
  }
}
