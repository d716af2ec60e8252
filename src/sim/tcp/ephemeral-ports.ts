import type { Random } from "../../ports/random.ts";

/** Linux's `ip_local_port_range`. */
const FIRST = 32_768;
const LAST = 60_999;

/** Allocates ephemeral ports in sequence, from a random start. */
export class EphemeralPorts {
  #latest: number;

  constructor(random: Random) {
    this.#latest = random.integer(FIRST, LAST);
  }

  /** @returns `undefined` if all ports are in use. */
  next(isFree: (port: number) => boolean): number | undefined {
    for (let left = LAST - FIRST; left >= 0; left--) {
      this.#latest = this.#latest === LAST ? FIRST : this.#latest + 1;
      if (isFree(this.#latest)) return this.#latest;
    }
    return undefined;
  }
}
