// The times in which one kind of work had no success.
import type { Micros } from "../../trace/record.ts";

export interface Pause {
  /** The success before it; `-Infinity` for none. */
  readonly after: Micros;
  /** For requests: the time at which an answer was first missed. Nobody suffers while no client asks. */
  readonly dueAt: Micros;
  readonly to: Micros;
  /** True if `to` is only the end of what was seen. */
  readonly isOpen?: boolean;
}

/** Plain data. */
export interface PauseHistory {
  /** The longest pause before the first fault. */
  readonly usual: Micros;
  readonly pauses: readonly Pause[];
}

/** It keeps only the pauses that are longer than all before the first fault. */
export class Pauses {
  #last: Micros = -Infinity;
  #usual: Micros;
  readonly #pauses: Pause[] = [];

  constructor(usual: Micros = 0) {
    this.#usual = usual;
  }

  /** @param missed  The part of the pause before it in which somebody waited. Default: all of it. */
  addSuccess(time: Micros, hasFaults: boolean, missed?: Pick<Pause, "dueAt" | "to">): void {
    const after = this.#last;
    this.#last = time;
    if (time - after <= this.#usual) return;
    const { dueAt = after, to = time } = missed ?? {};
    if (hasFaults && to > dueAt) this.#pauses.push({ after, dueAt, to });
    else if (!hasFaults && after > -Infinity) this.#usual = time - after;
  }

  /** @param open  The pause since the last success, if there is one. */
  read(open: Pick<Pause, "dueAt" | "to"> | undefined): PauseHistory {
    const last = open === undefined ? [] : [{ ...open, after: this.#last, isOpen: true }];
    return { usual: this.#usual, pauses: [...this.#pauses, ...last] };
  }
}
