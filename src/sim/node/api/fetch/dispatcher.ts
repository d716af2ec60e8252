import type { NodeProcess } from "../node-process.ts";
import { Pool } from "./connections.ts";
import { Deadlines } from "./deadlines.ts";
import { Exchange } from "./exchange.ts";
import { adaptHandler } from "./request-handler.ts";
import type { Sent } from "./request-writer.ts";

/**
 * Sends the requests of the real `fetch` over the sockets of one process. The built-in undici client has timers that all processes
 * would share, and its bytes and timing differ between versions.
 */
export class Dispatcher {
  readonly #process: NodeProcess;
  readonly #deadlines: Deadlines;
  readonly #pools = new Map<string, Pool>();

  constructor(process: NodeProcess) {
    this.#process = process;
    this.#deadlines = new Deadlines(process.env.clock, process.loop.backgroundTimers, "fetch timeouts");
    process.onEnd.push(() => {
      for (const pool of this.#pools.values()) pool.end();
    });
  }

  dispatch(options: object, handler: object): boolean {
    const sent = options as Sent;
    const { loop, contexts } = this.#process;
    const origin = String(sent.origin);
    let pool = this.#pools.get(origin);
    if (pool === undefined) this.#pools.set(origin, (pool = new Pool(origin, loop.backgroundTimers)));
    const { watcher } = contexts;
    new Exchange({ sent, pool, handler: adaptHandler(handler), deadlines: this.#deadlines, watcher }).begin();
    return true;
  }
}
