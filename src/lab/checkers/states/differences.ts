import { isProcessRecord } from "../../../trace/process-ends.ts";
import type { Micros, StateRecord } from "../../../trace/record.ts";
import { familyOf } from "../../../trace/state-table.ts";
import type { StateRule } from "./state-rule.ts";

/** A node that is one message behind equals the others while the next one is on its way, for about a latency. */
const COINCIDENCE_MAX: Micros = 100_000;

/** The values of one key at the nodes, each by its record. */
export type Values = Map<string, StateRecord>;

/** A key whose values differ. */
export interface Difference {
  readonly key: string;
  /** The record after which they were never equal again. */
  readonly since: StateRecord;
  /** The record after which they were equal only by coincidence. */
  readonly lagsSince: StateRecord;
  readonly values: Values;
  /** The nodes that should have one value. */
  readonly holders: readonly string[];
}

interface Key {
  readonly values: Values;
  readonly seen: Set<string>;
  former?: Difference & { readonly until: Micros };
}

/** Follows the keys on which the running nodes differ. A node that is down, or has not started yet, has no value to compare. */
export class Differences {
  readonly #nodes: ReadonlySet<string>;
  readonly #running: Set<string>;
  readonly #unstarted = new Set<string>();
  readonly #keys = new Map<string, Key>();
  readonly #among: StateRule["among"];
  /** By node: its states of the family that {@link #among} names. */
  readonly #roles = new Map<string, Map<string, string>>();
  /** The oldest first. */
  readonly #differing = new Map<string, Difference>();
  /** The last new value, or first start of a node. */
  #changedAt: Micros = 0;

  /** @param records  All that it will get, to know the nodes that start later. */
  constructor(nodes: readonly string[], records: readonly StateRecord[], among?: StateRule["among"]) {
    this.#among = among;
    this.#nodes = new Set(nodes);
    for (const record of records.toReversed())
      if (isProcessRecord(record) && record.value === "up") this.#unstarted.add(record.node);
      else this.#unstarted.delete(record.node);
    this.#running = new Set(nodes.filter((node) => !this.#unstarted.has(node)));
  }

  get running(): string[] {
    return [...this.#nodes].filter((node) => this.#running.has(node));
  }

  get oldest(): Difference | undefined {
    const [oldest] = this.#differing.values();
    return oldest;
  }

  /** The time since which some values differ, and nothing new has come; `Infinity` if all are equal. */
  get quietSince(): Micros {
    return Math.max(this.#changedAt, this.oldest?.since.time ?? Infinity);
  }

  on(record: StateRecord): void {
    const { node, key: name, value, time } = record;
    if (!this.#nodes.has(node)) return;
    if (name === "process") return this.#onProcess(record);
    if (familyOf(name) === this.#among?.key) return this.#onRole(record);
    const key = this.#keys.getOrInsertComputed(name, (): Key => ({ values: new Map(), seen: new Set() }));
    if (!key.seen.has(value)) this.#changedAt = time;
    key.seen.add(value);
    key.values.set(node, record);
    this.#compare(name, key, record);
  }

  /** A new holder gets time to catch up. */
  #onRole(record: StateRecord): void {
    this.#roles.getOrInsertComputed(record.node, () => new Map<string, string>()).set(record.key, record.value);
    this.#changedAt = record.time;
    for (const [name, key] of this.#keys) this.#compare(name, key, record);
  }

  #listHolders(name: string): string[] {
    const among = this.#among;
    if (among === undefined) return this.running;
    const own = among.key + name.slice(familyOf(name).length);
    return this.running.filter((node) => {
      const roles = this.#roles.get(node);
      return among.values.includes(roles?.get(own) ?? roles?.get(among.key) ?? "");
    });
  }

  #onProcess(record: StateRecord): void {
    const { node, value, time } = record;
    if (this.#unstarted.delete(node)) this.#changedAt = time;
    if (value === "down") this.#running.delete(node);
    else this.#running.add(node);
    if (value === "down") this.#roles.delete(node);
    for (const [name, key] of this.#keys) {
      if (value === "down") key.values.delete(node);
      this.#compare(name, key, record);
    }
  }

  #compare(name: string, key: Key, record: StateRecord): void {
    const { values, former } = key;
    const holders = this.#listHolders(name);
    const isEqual = new Set(holders.map((node) => values.get(node)?.value)).size <= 1;
    const known = this.#differing.get(name);
    if (isEqual || values.size === 0) {
      if (known !== undefined) key.former = { ...known, until: record.time };
      this.#differing.delete(name);
    } else if (known !== undefined) this.#differing.set(name, { ...known, holders });
    else {
      const wasCoincidence =
        former !== undefined &&
        record.time - former.until < Math.min(COINCIDENCE_MAX, former.until - former.since.time);
      this.#differing.set(name, {
        key: name,
        since: record,
        lagsSince: wasCoincidence ? former.lagsSince : record,
        values,
        holders,
      });
    }
  }
}
