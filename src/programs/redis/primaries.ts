import type { NodeEnv } from "../../ports/node.ts";
import { silentObserver } from "../../ports/observer.ts";
import { Engine } from "./engine/engine.ts";
import { createImage, loadImage, type Image } from "./persistence/image.ts";
import type { RedisConfig } from "./settings/settings.ts";

/**
 * The primaries behind the address of one server. Usually there is one. The primary that the last failover replaced can come back for
 * some clients, with the data that it had then. It has the same run id too, unless it has restarted. A restarted one becomes a replica of
 * the current primary when its last client has left.
 */
export class Primaries {
  readonly current: Engine;
  readonly #env: NodeEnv;
  readonly #config: RedisConfig;
  /** Kept as an image until a client returns to it. */
  #replaced: { readonly image: Image; readonly runId: string } | undefined;
  #old: Engine | undefined;
  #hasOldRestarted = false;
  /** The clients that reach the old primary, once for each fault that sends them there. */
  #strays: string[] = [];

  constructor(env: NodeEnv, current: Engine, config: RedisConfig) {
    this.current = current;
    this.#env = env;
    this.#config = config;
  }

  /** The primary that a new connection of this client reaches. */
  find(client: string): Engine {
    if (this.#old === undefined || !this.#strays.includes(client)) return this.current;
    this.#env.observer.point("redis.stray", { by: client });
    return this.#old;
  }

  failOver(loseMs: number): void {
    // An old primary that still serves clients stays.
    if (this.#strays.length === 0) {
      this.#replaced = { image: createImage(this.current), runId: this.current.runId };
      this.#old = undefined;
    }
    this.current.failOver(loseMs);
  }

  /**
   * Ends the connections of these clients, so that their next ones reach the old primary. Without one, a failover comes first.
   *
   * @param restarts  True if the old primary restarts first, which also ends the connections that it has.
   */
  divert(clients: readonly string[], restarts: boolean): void {
    if (this.#replaced === undefined) this.failOver(0);
    if (restarts && this.#old !== undefined) disconnect(this.#old, this.#strays);
    if (restarts || this.#old === undefined) this.#old = this.#revive(restarts);
    if (this.#strays.length === 0) this.#env.observer.point("redis.primaries", { count: 2 });
    this.#strays.push(...clients);
    disconnect(this.current, clients);
  }

  /** Undoes {@link divert}, unless the server has restarted since. */
  restore(clients: readonly string[]): void {
    if (this.#old === undefined || !clients.every((client) => this.#strays.includes(client))) return;
    for (const client of clients) this.#strays.splice(this.#strays.indexOf(client), 1);
    disconnect(
      this.#old,
      clients.filter((client) => !this.#strays.includes(client)),
    );
    if (this.#strays.length > 0) return;
    this.#env.observer.point("redis.primaries", { count: 1 });
    if (!this.#hasOldRestarted) return;
    this.current.role.fullSyncs++;
    this.#replaced = undefined;
    this.#old = undefined;
  }

  /** It writes no file and records no event, since those of the node are the current primary's. */
  #revive(hasRestarted: boolean): Engine {
    const inMemory = { ...this.#config, save: "", appendonly: "no" };
    const old = new Engine({ ...this.#env, observer: silentObserver }, () => undefined, inMemory);
    old.startedMs = hasRestarted ? this.#env.clock.monotonic() : this.current.startedMs;
    if (!hasRestarted) old.runId = this.#replaced?.runId ?? old.runId;
    this.#hasOldRestarted = hasRestarted;
    loadImage(old, this.#replaced?.image ?? []);
    return old;
  }
}

function disconnect(engine: Engine, clients: readonly string[]): void {
  for (const client of [...engine.clients.values()]) if (clients.includes(client.by)) client.close();
}
