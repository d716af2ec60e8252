import type { Random } from "../../system/ports/random.ts";

/** Linux's `ip_local_port_range`. */
const FIRST = 32_768;
const LAST = 60_999;

/** Ports for connections without a requested port: in order, from one that is drawn at the machine's start. */
export class EphemeralPorts {
  #latest: number;

  constructor(random: Random) {
    this.#latest = random.integer(FIRST, LAST);
  }

  /** @returns nothing when none is free. */
  next(isFree: (port: number) => boolean): number | undefined {
    for (let left = LAST - FIRST; left >= 0; left--) {
      this.#latest = this.#latest === LAST ? FIRST : this.#latest + 1;
      if (isFree(this.#latest)) return this.#latest;
    }
    return undefined;
  }
}
