import type { RecordId } from "./record.ts";

const PLACES = 16;

/**
 * Operations that were invoked and have not completed, by their record.
 *
 * Few are open at a time, and a `Map` allocates a new table whenever it becomes empty. So each call has a place by the
 * low bits of its id, and only those whose place is taken go into a map.
 */
export class OpenCalls<Call> {
  readonly #ids = new Array<RecordId>(PLACES).fill(-1);
  readonly #calls = new Array<Call | undefined>(PLACES).fill(undefined);
  readonly #others = new Map<RecordId, Call>();

  add(id: RecordId, call: Call): void {
    const place = id & (PLACES - 1);
    if (this.#ids[place] === -1) {
      this.#ids[place] = id;
      this.#calls[place] = call;
    } else this.#others.set(id, call);
  }

  /** Removes a call. @returns `undefined` if it is not open. */
  take(id: RecordId): Call | undefined {
    const place = id & (PLACES - 1);
    if (this.#ids[place] !== id) {
      const other = this.#others.get(id);
      this.#others.delete(id);
      return other;
    }
    const call = this.#calls[place];
    this.#ids[place] = -1;
    this.#calls[place] = undefined;
    return call;
  }

  /** In the order of their invocations. */
  all(): Call[] {
    const placed = this.#ids.flatMap((id, place) => (id < 0 ? [] : [[id, this.#calls[place] as Call] as const]));
    return [...placed, ...this.#others].sort(([a], [b]) => a - b).map(([, call]) => call);
  }
}
