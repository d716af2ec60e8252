import type { Fields } from "../trace/plain.ts";
import type { Micros, Origin, RecordId, TraceRecord } from "../trace/record.ts";
import type { TraceListener } from "../trace/listeners.ts";

/** The last value of one state of one node. */
export interface BoardEntry {
  readonly value: string;
  readonly fields: Fields;
  readonly origin: Origin;
  /** When it was written. */
  readonly since: Micros;
  readonly record: RecordId;
}

/**
 * Last states of every node, and of the world about it. A new process starts without the states of its predecessor.
 */
export class StateBoard implements TraceListener {
  readonly triggers = ["state"];
  readonly #nodes = new Map<string, Map<string, BoardEntry>>();

  /** `undefined` until the node wrote this state. */
  get(node: string, key: string): BoardEntry | undefined {
    return this.#nodes.get(node)?.get(key);
  }

  on(record: TraceRecord): void {
    if (record.kind !== "state") return;
    let states = this.#nodes.get(record.node);
    if (states === undefined) this.#nodes.set(record.node, (states = new Map<string, BoardEntry>()));
    const isStart =
      record.origin === "world" &&
      record.key === "process" &&
      record.value === "up" &&
      record.fields["reason"] !== "resume";
    if (isStart) {
      for (const [key, entry] of states) if (entry.origin === "program") states.delete(key);
    }
    const { value, fields, origin, time, id } = record;
    states.set(record.key, { value, fields, origin, since: time, record: id });
  }
}
