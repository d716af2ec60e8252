import type { PointRecord, RecordId, StateRecord, TraceRecord } from "../../../trace/record.ts";
import type { TraceListener } from "../../../trace/listeners.ts";
import { textOf } from "../../../lab/checkers/views/fields.ts";
import { defineView } from "../../../lab/checkers/views/views.ts";

/** One call that a breaker let through and that has no result yet. */
export interface OpenCall {
  /** Number of state changes before it began. */
  readonly era: number;
  readonly record: RecordId;
  readonly time: number;
}

/** One breaker of one life of a node, up to the record that is being judged. */
export interface BreakerState {
  readonly node: string;
  /** Protected service; `""` for the only breaker of its node. */
  readonly name: string;
  /** `""` before it said any. */
  state: string;
  since: number;
  record: RecordId;
  /** Changes of state so far, counted here and not taken from the breaker. */
  era: number;
  readonly calls: Map<number, OpenCall>;
}

/** Messages that reach a dependency, and the name of the breaker in front of it. */
export const PROTECTED: ReadonlyMap<string, string> = new Map([["ofd.register", "ofd"]]);

/** The trigger of every breaker's states and points. */
export const BREAKER_TRIGGERS: readonly string[] = ["state:breaker", "state:breaker>*", "point:breaker.*"];

/** Breakers as their records show them. While a record is judged, {@link BreakerView.of} shows the moment before it. */
export class BreakerView implements TraceListener {
  readonly triggers = [...BREAKER_TRIGGERS, "state:process"];
  readonly #breakers = new Map<string, BreakerState>();
  #pending: StateRecord | PointRecord | undefined;

  /** The breaker that this record is about. */
  of(record: StateRecord | PointRecord): BreakerState {
    const name = breakerName(record);
    const key = `${record.node}/${name}`;
    let breaker = this.#breakers.get(key);
    if (breaker === undefined) {
      breaker = { node: record.node, name, state: "", since: record.time, record: -1, era: 0, calls: new Map() };
      this.#breakers.set(key, breaker);
    }
    return breaker;
  }

  /** A node's breaker of a name, for records that are no breaker's: the present, all of whose records were judged. */
  named(node: string, name: string): BreakerState | undefined {
    this.#flush();
    return this.#breakers.get(`${node}/${name}`);
  }

  on(record: TraceRecord): void {
    this.#flush();
    if (record.kind !== "state" && record.kind !== "point") return;
    if (record.origin === "program") this.#pending = record;
    else if (record.kind === "state" && record.key === "process" && record.value === "down") this.#forget(record.node);
  }

  /** All checkers have judged the record before the current one. */
  #flush(): void {
    if (this.#pending !== undefined) this.#apply(this.#pending);
    this.#pending = undefined;
  }

  #apply(record: StateRecord | PointRecord): void {
    const breaker = this.of(record);
    if (record.kind === "state") {
      breaker.state = record.value;
      breaker.since = record.time;
      breaker.record = record.id;
      breaker.era++;
    } else if (record.name === "breaker.call") {
      breaker.calls.set(Number(record.fields["id"]), { era: breaker.era, record: record.id, time: record.time });
    } else if (record.name === "breaker.result") breaker.calls.delete(Number(record.fields["id"]));
  }

  #forget(node: string): void {
    for (const [key, breaker] of this.#breakers) if (breaker.node === node) this.#breakers.delete(key);
  }
}

/** Calls of the present state that are under way. */
export function currentCalls(breaker: BreakerState): number {
  let count = 0;
  for (const call of breaker.calls.values()) if (call.era === breaker.era) count++;
  return count;
}

/** `n1`'s breaker, in words. */
export function describeBreaker({ node, name }: Pick<BreakerState, "node" | "name">): string {
  return name === "" ? `the breaker of ${node}` : `${node}'s breaker for ${name}`;
}

export function breakerName(record: StateRecord | PointRecord): string {
  return record.kind === "point" ? textOf(record.fields["name"]) : record.key.slice("breaker>".length);
}

export const BREAKERS = defineView(() => new BreakerView());

/** Records of a circuit breaker. */
export const BREAKER_RECORDS = ["point:breaker.*", "state:breaker", "state:breaker>*"];
