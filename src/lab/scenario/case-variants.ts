// A kept case is a variant that must outlive changes of its scenario. So it inherits more finely than others do:
//
//   extends: ../shop.yaml
//   workload: [{ until: 40s }]                    the first workload of the shop, with its present steps
//   faults: [{ id: cut, kind: reset, node: db }]  without `at`: at the call of the shop's own reset
//
// `mergeCase` reads such a file, and `subtractCase` is its inverse.
import { isDeepStrictEqual } from "node:util";
import { isMap, MERGED_NODE_KEYS, mergeMaps, mergeVariant, OWN_KEYS, withEnvMap, type Variant } from "./variants.ts";

type Entry = Readonly<Record<string, unknown>>;

/** The scenario's own tests, which a case replaces. */
const TEST_KEYS = ["faults", "expect", "plan", "incidents", "margin", "matrix"];
/** Their entries merge by position, and `null` leaves one out. */
const LIST_KEYS = ["workload", "finally"];
/** The keys by which an entry of a list is recognised after shrinking. */
const IDENTITY_KEYS = ["name", "prefix", "program", "kind", "run", "client", "target", "sql", "request"];

export function mergeCase(base: Entry, changes: Entry): Variant {
  const lists = LIST_KEYS.flatMap((key) => {
    const old = listAt(base, key);
    const own = listAt(changes, key);
    const merged = own.map((entry, i) => (isMap(entry) && isMap(old[i]) ? mergeMaps(old[i], entry) : entry));
    return own.length === 0
      ? []
      : [[key, [...merged, ...old.slice(own.length)].filter((entry) => entry !== null)] as const];
  });
  const faults = listAt(changes, "faults").map((fault) => {
    const at = isMap(fault) && !("when" in fault) ? findTrigger(base, fault) : undefined;
    return at === undefined ? fault : { at, ...(fault as Entry) };
  });
  const found = { ...(changes["found"] as Entry), scenario: changes["extends"] };
  return mergeVariant(omit(base, TEST_KEYS), {
    ...changes,
    ...Object.fromEntries(lists),
    ...(faults.length > 0 && { faults }),
    found,
  });
}

/** Not every difference can be stated, so the caller checks that the result loads as `whole`. */
export function subtractCase(base: Entry, whole: Entry): Entry {
  const inherited = omit(base, [...TEST_KEYS, ...OWN_KEYS]);
  return subtract(inherited, whole, (key, old, own) => {
    if (key === "found") return omit(own as Entry, ["scenario"]);
    if (key === "faults")
      return (own as Entry[]).map((fault) =>
        isDeepStrictEqual(fault["at"], findTrigger(base, fault)) ? omit(fault, ["at"]) : fault,
      );
    if (key === "nodes") return subtractNodes(old as Entry[], own as Entry[]);
    if (!LIST_KEYS.includes(key) || old === undefined) return isMap(old) && isMap(own) ? subtract(old, own) : own;
    const pairs = pairEntries(old as Entry[], own as Entry[]);
    return pairs.map(([before, entry]) => (entry === undefined ? null : subtract(before ?? {}, entry)));
  });
}

/** Each entry of the base with its counterpart, and then the further ones. */
export function pairEntries<Item extends Entry>(
  base: readonly Item[],
  own: readonly Item[],
): [Item | undefined, Item | undefined][] {
  const left = [...own];
  const pairs = base.map((old): [Item, Item | undefined] => {
    const index = left.findIndex((entry) => IDENTITY_KEYS.every((key) => isDeepStrictEqual(entry[key], old[key])));
    return [old, index < 0 ? undefined : left.splice(index, 1)[0]];
  });
  return [...pairs, ...left.map((entry): [undefined, Item] => [undefined, entry])];
}

function subtractNodes(base: readonly Entry[], own: readonly Entry[]): Entry[] {
  const inMap = (key: string, old: unknown, fresh: unknown): unknown =>
    isMap(old) && isMap(fresh)
      ? subtract(old, fresh, key === "config" ? (_, a, b) => inMap(key, a, b) : undefined)
      : fresh;
  return pairEntries(base, own).flatMap<Entry>(([old, node]) => {
    if (old === undefined || node === undefined) return node ?? [];
    const changes = subtract(withEnvMap(old), withEnvMap(node), (key, a, b) =>
      MERGED_NODE_KEYS.includes(key) ? inMap(key, a, b) : b,
    );
    const { name, prefix, program } = node;
    return Object.keys(changes).length === 0
      ? []
      : { ...(name === undefined ? { prefix, program } : { name }), ...changes };
  });
}

function subtract(old: Entry, own: Entry, change?: (key: string, old: unknown, own: unknown) => unknown): Entry {
  const changed = Object.keys({ ...own, ...old }).filter((key) => !isDeepStrictEqual(old[key], own[key]));
  return Object.fromEntries(
    changed.map((key) => [key, own[key] === undefined ? null : (change?.(key, old[key], own[key]) ?? own[key])]),
  );
}

/** The call at which the same fault of the base starts. That file need not give ids, so it must be its only fault of that kind. */
function findTrigger(base: Entry, { kind }: Entry): Entry | undefined {
  const alike = listAt(base, "faults")
    .filter(isMap)
    .filter((fault) => fault["kind"] === kind);
  const at = alike.length === 1 ? alike[0]?.["at"] : undefined;
  return isMap(at) ? at : undefined;
}

function listAt(entry: Entry, key: string): unknown[] {
  const list = entry[key];
  return Array.isArray(list) ? list : [];
}

function omit(entry: Entry, keys: readonly string[]): Entry {
  return Object.fromEntries(Object.entries(entry).filter(([key]) => !keys.includes(key)));
}
