import type { RecordId } from "./record.ts";

const SLOTS = 16;

/**
 * Operations that were invoked and have not completed, by their record.
 *
 * Few are open at a time, and a `Map` allocates a new table whenever it becomes empty. So each call gets a slot by the
 * low bits of its id, and only collisions go into a map.
 */
export class OpenCalls<Call> {
  readonly #ids = new Array<RecordId>(SLOTS).fill(-1);
  readonly #calls = new Array<Call | undefined>(SLOTS).fill(undefined);
  readonly #others = new Map<RecordId, Call>();

  add(id: RecordId, call: Call): void {
    const slot = id & (SLOTS - 1);
    if (this.#ids[slot] === -1) {
      this.#ids[slot] = id;
      this.#calls[slot] = call;
    } else this.#others.set(id, call);
  }

  /** Removes a call. @returns `undefined` if it is not open. */
  take(id: RecordId): Call | undefined {
    const slot = id & (SLOTS - 1);
    if (this.#ids[slot] !== id) {
      const other = this.#others.get(id);
      this.#others.delete(id);
      return other;
    }
    const call = this.#calls[slot];
    this.#ids[slot] = -1;
    this.#calls[slot] = undefined;
    return call;
  }

  /** In the order of their invocations. */
  all(): Call[] {
    const placed = this.#ids.flatMap((id, slot) => (id < 0 ? [] : [[id, this.#calls[slot] as Call] as const]));
    return [...placed, ...this.#others].sort(([a], [b]) => a - b).map(([, call]) => call);
  }
}
