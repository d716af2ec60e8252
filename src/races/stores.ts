// The stores of a run, through their packs: their data at one moment, its changes, and the way back.
import type { SimWorld } from "../sim/world.ts";
import { readDigits } from "../data/exact-json.ts";
import type { Plain } from "../data/plain.ts";
import { findDefinition } from "../lab/pack/lookups.ts";
import type { ProgramDefinition } from "../lab/pack/program.ts";
import type { Store, StoreDump, StoredItem } from "../lab/pack/store.ts";
import type { Scenario } from "../lab/scenario/model.ts";
import type { Change } from "./experiment.ts";
import type { Coroutine, Scheduler } from "./coroutine.ts";

export interface OpenStore {
  readonly id: string;
  /** The name of its group. */
  readonly server: string;
  readonly store: Store;
}

export type Dumps = ReadonlyMap<OpenStore, StoreDump>;

/** `id` is the node whose store did not answer. */
export type DumpResult =
  | { readonly type: "dumped"; readonly dumps: Dumps }
  | { readonly type: "silent"; readonly id: string };

/** A server may be busy for a moment, as with a checkpoint. */
const ATTEMPTS = 3;
const PAUSE_MS = 200;

export class Stores {
  readonly #scheduler: Scheduler;
  readonly all: readonly OpenStore[];

  /** Call it when the nodes have started. */
  constructor(scenario: Scenario, cluster: SimWorld, scheduler: Scheduler) {
    this.#scheduler = scheduler;
    const open = (id: string, { openStore }: ProgramDefinition): Store | undefined => {
      const { running } = cluster.node(id);
      return running && openStore?.(running);
    };
    this.all = scenario.nodeList.groups.flatMap(({ spec, label, ids }) => {
      const definition = spec.run === undefined ? findDefinition(scenario, spec.program) : undefined;
      const stores = ids.flatMap((id) => {
        const store = definition && open(id, definition);
        return store === undefined ? [] : { id, server: label, store };
      });
      // The nodes of an outside service have one ledger.
      return stores[0]?.store.holds === "effects" ? stores.slice(0, 1) : stores;
    });
  }

  *dump(): Coroutine<DumpResult> {
    const dumps = new Map<OpenStore, StoreDump>();
    for (const one of this.all) {
      const dump = yield* this.#attempt(one, () => one.store.dump());
      if (dump === undefined) return { type: "silent", id: one.id };
      dumps.set(one, dump);
    }
    return { type: "dumped", dumps };
  }

  /** @returns the name of a store that could not be rolled back. */
  *restore(dumps: Dumps): Coroutine<string | undefined> {
    for (const [one, dump] of dumps) {
      const restore = (): true | undefined => (one.store.restore?.(dump) === true ? true : undefined);
      const isRestored = yield* this.#attempt(one, restore);
      if (isRestored !== true) return one.id;
    }
    return undefined;
  }

  *markIds(bookkeeping: readonly string[] = []): Coroutine {
    for (const { id, store } of this.all)
      if (store.markIds !== undefined) yield* this.#scheduler.runOn(id, () => store.markIds?.(bookkeeping));
  }

  *#attempt<Result>({ id }: OpenStore, work: () => Result | undefined): Coroutine<Result | undefined> {
    for (let attempt = 1; ; attempt++) {
      const result = yield* this.#scheduler.runOn(id, work);
      if (result !== undefined || attempt === ATTEMPTS) return result;
      yield* this.#scheduler.sleep(PAUSE_MS);
    }
  }
}

/** The differences of two dumps, outside the packs' own noise. A changed row has one for each changed column. */
export function listChanges(before: Dumps, after: Dumps): Change[] {
  const none = new Map<string, StoredItem>();
  return [...after].flatMap(([open, { places: locations }]) => {
    const { server, store } = open;
    const earlier = before.get(open)?.places;
    return [...new Set([...locations.keys(), ...(earlier?.keys() ?? [])])].flatMap((location) => {
      const old = earlier?.get(location) ?? none;
      const now = locations.get(location) ?? none;
      if (old === now || store.isNoise?.(location) === true) return [];
      return [...compareItems(old, now), ...compareOrder(old, now)].map((change) => ({
        server,
        holds: store.holds,
        location,
        ...change,
      }));
    });
  });
}

type ItemChange = Omit<Change, "server" | "holds" | "location">;

function compareItems(before: ReadonlyMap<string, StoredItem>, after: ReadonlyMap<string, StoredItem>): ItemChange[] {
  const changes: ItemChange[] = [];
  for (const [id, item] of after) {
    const old = before.get(id);
    const { key, expires } = item;
    if (old === undefined) changes.push({ type: "new", key, value: parseValue(item.value), expires });
    else if (old !== item && !isEqual(old.value, item.value)) {
      const was = parseValue(old.value);
      const value = parseValue(item.value);
      if (!hasColumns(was) || !hasColumns(value)) changes.push({ type: "set", key, value, was, expires });
      else
        for (const column of Object.keys({ ...was, ...value }).filter((name) => !isEqual(was[name], value[name])))
          changes.push({ type: "set", key, column, value: value[column] ?? null, was: was[column] ?? null, expires });
    }
  }
  for (const [id, { key, value, expires }] of before)
    if (!after.has(id)) changes.push({ type: "gone", key, value: parseValue(value), expires });
  return changes;
}

/** One change for each list in which members that stayed have changed their order. */
function compareOrder(before: ReadonlyMap<string, StoredItem>, after: ReadonlyMap<string, StoredItem>): ItemChange[] {
  const earlier = groupMembers(before, after);
  return [...groupMembers(after, before)].flatMap(([key, value]) => {
    const was = earlier.get(key) ?? [];
    return isEqual(was, value) ? [] : { type: "set", key, column: "order", value, was };
  });
}

/** The members of each list that the other dump has too, by key. */
function groupMembers(
  items: ReadonlyMap<string, StoredItem>,
  other: ReadonlyMap<string, StoredItem>,
): Map<Plain, Plain[]> {
  const lists = new Map<Plain, Plain[]>();
  for (const [id, { key, value, isOrdered }] of items) {
    if (isOrdered !== true || !other.has(id)) continue;
    const members = lists.get(key) ?? [];
    members.push(value);
    lists.set(key, members);
  }
  return lists;
}

export function listValues(dumps: Dumps, location: string): Plain[] {
  return [...dumps.values()].flatMap(({ places }) =>
    [...(places.get(location)?.values() ?? [])].map(({ value }) => value),
  );
}

function isEqual(a: Plain | undefined, b: Plain | undefined): boolean {
  return a === b || JSON.stringify(a) === JSON.stringify(b);
}

export function hasColumns(value: Plain | undefined): value is Readonly<Record<string, Plain>> {
  return typeof value === "object" && value !== null && !Array.isArray(value) && readDigits(value) === undefined;
}

/** Programs keep documents as text. */
export function parseValue(value: Plain): Plain {
  if (typeof value !== "string" || !/^[[{]/.test(value)) return value;
  try {
    return JSON.parse(value) as Plain;
  } catch {
    return value;
  }
}

const texts = new WeakMap<object, string>();

/** True if a key or a value of the dumps contains the text. */
export function hasText(dumps: Dumps, text: string): boolean {
  const format = (items: ReadonlyMap<string, StoredItem>): string => {
    const known = texts.get(items) ?? JSON.stringify([...items.values()].map(({ key, value }) => [key, value]));
    texts.set(items, known);
    return known;
  };
  return [...dumps.values()].some(({ places: locations }) =>
    [...locations.values()].some((items) => format(items).includes(text)),
  );
}
