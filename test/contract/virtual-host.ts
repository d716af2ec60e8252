// Runs programs with real files, on a virtual clock and network. Time passes only while no file call is under way, so
// a busy machine changes nothing.
import { join } from "node:path";
import { setImmediate as nextTurn, setTimeout as delay } from "node:timers/promises";
import { nextIncarnation } from "../../src/live/data-dir.ts";
import { fsDataFolder } from "../../src/live/fs-data-folder.ts";
import { FsDisk } from "../../src/ports/defaults/fs-disk.ts";
import type { RunLiveOptions } from "../../src/live/run-live.ts";
import { SystemRandom } from "../../src/ports/defaults/system-random.ts";
import { silentLog } from "../../src/ports/log.ts";
import { nodeId } from "../../src/ports/node.ts";
import { silentObserver } from "../../src/ports/observer.ts";
import type { Timer } from "../../src/ports/timers.ts";
import type { Message, MessageHandler, Transport } from "../../src/ports/transport.ts";

const LATENCY_MS = 2;

export class VirtualHost {
  readonly #due = new Map<() => void, number>();
  readonly #handlers = new Map<string, Set<MessageHandler>>();
  #nowMs = 0;
  #isClosed = false;

  constructor() {
    void this.#pump();
  }

  get nowMs(): number {
    return this.#nowMs;
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.#due.set(resolve, this.#nowMs + ms));
  }

  async run<Config>(options: RunLiveOptions<Config>): Promise<{ stop(): Promise<void> }> {
    const { id, dataDir, log = silentLog } = options;
    const incarnation = await nextIncarnation(dataDir);
    const disk = await FsDisk.open(join(dataDir, "files"));
    const handlers = new Set<MessageHandler>();
    this.#handlers.set(id, handlers);
    const isUp = (): boolean => this.#handlers.get(id) === handlers;
    const running = options.program.start(
      {
        id: nodeId(id),
        incarnation,
        disk,
        log,
        dataFolder: fsDataFolder(dataDir),
        peers: Object.keys(options.peers).flatMap((peer) => (peer === id ? [] : [nodeId(peer)])),
        // `restoreNode` reads the real wall clock.
        clock: { wall: () => Date.now(), monotonic: () => this.#nowMs },
        timers: { create: (_, callback) => this.#createTimer(() => isUp() && callback()) },
        random: new SystemRandom(),
        transport: this.#createTransport(id, handlers),
        observer: silentObserver,
      },
      options.config ?? ({} as Config),
    );
    return {
      stop: () => {
        running.stop?.();
        this.#handlers.delete(id);
        return disk.close();
      },
    };
  }

  close(): void {
    this.#isClosed = true;
  }

  #createTimer(fire: () => unknown): Timer {
    const due = this.#due;
    return {
      arm: (ms) => void due.set(fire, this.#nowMs + ms),
      cancel: () => void due.delete(fire),
      get isArmed() {
        return due.has(fire);
      },
    };
  }

  #createTransport(id: string, handlers: Set<MessageHandler>): Transport {
    return {
      send: (to, message) => {
        const json = JSON.stringify(message);
        const deliver = (): void => {
          const copy = JSON.parse(json) as Message;
          for (const handler of [...(this.#handlers.get(to) ?? [])]) handler(nodeId(id), copy);
        };
        this.#due.set(deliver, this.#nowMs + LATENCY_MS);
      },
      subscribe: (handler) => {
        handlers.add(handler);
        return () => void handlers.delete(handler);
      },
    };
  }

  async #pump(): Promise<void> {
    while (!this.#isClosed) {
      await nextTurn();
      while (process.getActiveResourcesInfo().some((kind) => /^(?:FSReq|CloseReq)/.test(kind))) await delay(1);
      let next: [() => void, number] | undefined;
      for (const entry of this.#due) if (next === undefined || entry[1] < next[1]) next = entry;
      if (next === undefined) continue;
      this.#due.delete(next[0]);
      this.#nowMs = next[1];
      next[0]();
    }
  }
}
