import type { Random } from "../../../ports/random.ts";
import type { Db, Keyspace } from "../data/keyspace.ts";
import { measureKey, measureValue } from "../data/sizes.ts";

/** Memory of an empty redis-server with one client. */
const BASE_BYTES = 900_000;
/** Keys compared for one eviction. Redis takes 5, and remembers the 16 best candidates. */
const SAMPLES = 16;

interface Usage {
  readonly database: number;
  readonly key: string;
  bytes: number;
  /** Average bytes of an element at the last measurement, and the updates since then. */
  elementBytes: number;
  updates: number;
  until: number;
  /** Sequence number of the last access, and the number of accesses. */
  lastUse: number;
  uses: number;
}

/** A set with random access. */
class Pool {
  readonly #usages: Usage[] = [];
  readonly #indexes = new Map<Usage, number>();

  set(usage: Usage, isMember: boolean): void {
    const at = this.#indexes.get(usage);
    if (isMember && at === undefined) this.#indexes.set(usage, this.#usages.push(usage) - 1);
    if (isMember || at === undefined) return;
    const last = this.#usages.pop() as Usage;
    this.#indexes.delete(usage);
    if (last === usage) return;
    this.#usages[at] = last;
    this.#indexes.set(last, at);
  }

  sample(count: number, random: Random): readonly Usage[] {
    const usages = this.#usages;
    if (usages.length <= count) return usages;
    return Array.from({ length: count }, () => usages[random.integer(0, usages.length - 1)] as Usage);
  }
}

/** Order of eviction for the last word of a policy. */
const ORDERS: Readonly<Record<string, (a: Usage, b: Usage) => number>> = {
  lru: (a, b) => a.lastUse - b.lastUse,
  lfu: (a, b) => a.uses - b.uses || a.lastUse - b.lastUse,
  ttl: (a, b) => a.until - b.until,
};

/** Estimates the used memory, and evicts keys above `maxmemory`. Without a limit, writes cost nothing here. */
export class Memory {
  evictions = 0;
  /** True if the memory was above the limit before the current command. */
  isFull = false;
  readonly #host: Keyspace & { readonly random: Random };
  readonly #usages = new Map<string, Usage>();
  readonly #stale = new Set<Usage>();
  readonly #all = new Pool();
  readonly #volatile = new Pool();
  #isCounting = false;
  #bytes = BASE_BYTES;
  #uses = 0;

  constructor(host: Keyspace & { readonly random: Random }) {
    this.#host = host;
  }

  get usedBytes(): number {
    if (!this.#isCounting && this.#host.settings.maxmemory === 0) {
      let bytes = BASE_BYTES;
      for (const db of this.#host.databases.values())
        for (const [key, { value, until }] of db.entries) bytes += measureKey(key, until) + measureValue(value);
      return bytes;
    }
    if (!this.#isCounting) {
      this.#isCounting = true;
      for (const [index, db] of this.#host.databases) for (const [key] of db.keys()) this.onChange(index, key);
    }
    for (const usage of this.#stale) this.#measure(usage);
    this.#stale.clear();
    return this.#bytes;
  }

  onChange(database: number, key: string): void {
    if (!this.#isCounting) return;
    const name = `${database}/${key}`;
    let usage = this.#usages.get(name);
    if (usage === undefined) {
      usage = { database, key, bytes: 0, elementBytes: 0, updates: 0, until: Infinity, lastUse: ++this.#uses, uses: 1 };
      this.#usages.set(name, usage);
    }
    usage.updates++;
    this.#stale.add(usage);
  }

  onAccess(database: number, key: string): void {
    const usage = this.#usages.get(`${database}/${key}`);
    if (usage === undefined) return;
    usage.lastUse = ++this.#uses;
    usage.uses++;
  }

  /** Evicts keys until the rest fits, and updates {@link isFull}. */
  evict(mayEvict: boolean): void {
    const { maxmemory } = this.#host.settings;
    while ((this.isFull = maxmemory > 0 && this.usedBytes > maxmemory)) {
      const victim = mayEvict ? this.#choose() : undefined;
      if (victim === undefined) return;
      if (this.#findDatabase(victim).delete(victim.key, "evict")) this.evictions++;
      this.#stale.add(victim);
    }
  }

  #choose(): Usage | undefined {
    const { settings, random } = this.#host;
    const [scope, kind] = settings["maxmemory-policy"].split("-");
    if (kind === undefined) return undefined;
    const order = ORDERS[kind];
    const pool = scope === "volatile" ? this.#volatile : this.#all;
    return pool.sample(order === undefined ? 1 : SAMPLES, random).toSorted(order)[0];
  }

  #measure(usage: Usage): void {
    const entry = this.#findDatabase(usage).peek(usage.key);
    this.#bytes -= usage.bytes;
    usage.until = entry?.until ?? Infinity;
    this.#all.set(usage, entry !== undefined);
    this.#volatile.set(usage, usage.until !== Infinity);
    if (entry === undefined) {
      this.#usages.delete(`${usage.database}/${usage.key}`);
      return;
    }
    const { value } = entry;
    const elements = typeof value === "string" ? 1 : Math.max(1, value.size);
    // A large collection is measured again after an eighth of it has changed, so a write takes constant time.
    if (usage.elementBytes === 0 || usage.updates * 8 >= elements) {
      usage.elementBytes = measureValue(value) / elements;
      usage.updates = 0;
    }
    usage.bytes = measureKey(usage.key, usage.until) + Math.round(usage.elementBytes * elements);
    this.#bytes += usage.bytes;
  }

  #findDatabase({ database }: Usage): Db {
    return this.#host.databases.get(database) as Db;
  }
}
