// The data of a server, as the rules `serializable` and `atomic` read it and roll it back. No network lies in between.
import type { Plain } from "../../data/plain.ts";

/** A row, a key, a member of a collection, or a request that took effect. */
export interface StoredItem {
  /** Its identity for people, such as `{ id: 7 }` or `stock:7`; `null` if its value is all that it has. */
  readonly key: Plain;
  /** The keys of an object are compared one by one, as columns. */
  readonly value: Plain;
  /** Of a key: true if it has a lifetime. */
  readonly expires?: boolean;
  /** True for a member of a list. The dump has the members of its key in their order. */
  readonly isOrdered?: boolean;
}

export interface StoreDump {
  /**
   * Items by their place, and there by any unique id. A place is a table, a key without its ids, or a route. A place or an item
   * that has not changed may be the same object as in an earlier dump, which saves comparing it.
   */
  readonly places: ReadonlyMap<string, ReadonlyMap<string, StoredItem>>;
  /** The ids that were given out since {@link Store.markIds}. */
  readonly issuedIds?: readonly string[];
}

/** Each method runs in an event of the server's process. */
export interface Store<Dump extends StoreDump = StoreDump> {
  /** `rows`: a dump also lists the empty places. `keys`: it may be a cache. `effects`: the requests that an outside service received. */
  readonly holds: "rows" | "keys" | "effects";
  /** @returns `undefined` if the server cannot answer now. */
  dump(): Dump | undefined;
  /** Brings back the data of an earlier dump. Without it, each experiment takes a run of its own. @returns false if it could not. */
  restore?(dump: Dump): boolean;
  /**
   * Moves each counter of ids to a range of its own, so that a new id can be recognised wherever it appears.
   *
   * @param bookkeeping  The places that are not compared. A store whose counters are ordinary data finds them among these.
   */
  markIds?(bookkeeping: readonly string[]): void;
  /** True for a place in which a library keeps its own state, such as the keys of a job queue. */
  isNoise?(place: string): boolean;
}
