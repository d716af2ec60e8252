import type { Micros } from "../../../trace/record.ts";

/** A stretch of time in which something was so that must not be. */
export interface Breach<What> {
  readonly what: What;
  readonly from: Micros;
  readonly to: Micros;
}

/**
 * Intervals in which a rule was broken, by key. Only long enough ones count, and the earliest is the rule's violation.
 * It is reported at its end, so that the message has its length.
 */
export class Breaches<What> {
  readonly #lasting: Micros;
  readonly #open = new Map<string, { readonly what: What; readonly from: Micros }>();
  #first: Breach<What> | undefined;

  /** @param lasting  Minimum duration of a breach; 0 also counts single moments. */
  constructor(lasting: Micros) {
    this.#lasting = lasting;
  }

  has(key: string): boolean {
    return this.#open.has(key);
  }

  begin(key: string, from: Micros, what: What): void {
    if (!this.#open.has(key)) this.#open.set(key, { what, from });
  }

  /** @param isCutShort  True if its process ended. The last state then counts even if it was short. */
  end(key: string, to: Micros, isCutShort = false): void {
    const open = this.#open.get(key);
    if (open === undefined) return;
    this.#open.delete(key);
    const isLong = to - open.from >= this.#lasting || (isCutShort && this.#lasting <= 1);
    if (isLong && (this.#first === undefined || open.from < this.#first.from)) this.#first = { ...open, to };
  }

  /** The run is over: the first of all that counted. */
  finish(endTime: Micros): Breach<What> | undefined {
    for (const key of [...this.#open.keys()]) this.end(key, endTime);
    return this.#first;
  }
}
