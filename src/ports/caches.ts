/**
 * Caches that the nodes of one simulated cluster share, and that end with it. They save time and change no result, so
 * every component also works without them.
 */
export class Caches {
  readonly #caches = new Map<unknown, unknown>();

  /** The one instance of a class. */
  of<Cache>(Kind: new () => Cache): Cache {
    if (!this.#caches.has(Kind)) this.#caches.set(Kind, new Kind());
    return this.#caches.get(Kind) as Cache;
  }
}
