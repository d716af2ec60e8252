import type { ActiveEffect } from "./active-effect.ts";

const NONE: readonly ActiveEffect[] = [];
// States of a link.
const FREE = 0;
const AFFECTED = 1;
const CUT = 2;

/** Effects of faults, by link number. Most messages take a link without one, and read at most one byte here. */
export class LinkEffects {
  readonly #states: Uint8Array;
  readonly #effects = new Map<number, readonly ActiveEffect[]>();
  /** False while no fault acts. The bytes of a large cluster then stay out of the processor's cache. */
  #hasAny = false;

  constructor(links: number) {
    this.#states = new Uint8Array(links);
  }

  isAffected(link: number): boolean {
    return this.#hasAny && this.#states[link] !== FREE;
  }
  isCut(link: number): boolean {
    return this.#hasAny && this.#states[link] === CUT;
  }
  /** In the order in which they began. */
  on(link: number): readonly ActiveEffect[] {
    return this.#effects.get(link) ?? NONE;
  }

  set(link: number, effects: readonly ActiveEffect[]): void {
    if (effects.length === 0) {
      this.#effects.delete(link);
      this.#states[link] = FREE;
    } else {
      this.#effects.set(link, effects);
      this.#states[link] = effects.some(({ effect }) => effect.cut === true) ? CUT : AFFECTED;
    }
    this.#hasAny = this.#effects.size > 0;
  }
}
