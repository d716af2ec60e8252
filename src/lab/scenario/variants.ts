// A *variant* is a scenario that builds on another one, and states only its differences:
//
//   shop.yaml                                          slow.yaml
//   nodes:                                             extends: ./shop.yaml
//     - { name: redis, program: redis }                nodes: [{ name: api, env: { TIMEOUT: 9000 } }]
//     - { name: api, run: ./api.js, env: { A: 1 } }    faults: [{ kind: pause, node: redis, at: 2s, for: 5s }]
//
// This file merges the two as plain data, before any validation. `load-data.ts` reads them, and gives their paths one starting point.
import { valueAt, type Path } from "./problems.ts";

type Entry = Readonly<Record<string, unknown>>;

/** They describe one file, and are not inherited. */
export const OWN_KEYS = ["$schema", "name", "about", "source", "found", "drawn"];
/** Any other map of a node is one choice among several forms, as with `ready`, and is replaced whole. */
export const MERGED_NODE_KEYS = ["env", "files", "config", "observe"];
const DEFAULT_PREFIX = "n";

export interface Variant {
  readonly value: Entry;
  /** For each node of `value`: its index among the nodes of the changes, or −1. The nodes of the base keep their indexes. */
  readonly changedNodes: readonly number[];
}

export function mergeVariant(base: Entry, changes: Entry): Variant {
  const inherited = Object.fromEntries(Object.entries(base).filter(([key]) => !OWN_KEYS.includes(key)));
  const { extends: _, ...own } = changes;
  const value = mergeMaps(inherited, own, (_key, old, fresh) => mergeMaps(old, fresh));
  const { nodes: oldNodes } = base;
  const { nodes: newNodes } = changes;
  if (!Array.isArray(newNodes)) return { value, changedNodes: [] };

  const nodes: unknown[] = Array.isArray(oldNodes) ? [...(oldNodes as unknown[])] : [];
  const changedNodes = nodes.map(() => -1);
  newNodes.forEach((node: unknown, index) => {
    const match = nodes.findIndex((old, i) => changedNodes[i] === -1 && isSameNode(old, node));
    const place = match < 0 ? nodes.length : match;
    nodes[place] = match < 0 ? node : mergeNode(nodes[match] as Entry, node as Entry);
    changedNodes[place] = index;
  });
  return { value: { ...value, nodes }, changedNodes };
}

/** The place in the changes that has written this part of a variant; `undefined` if it is inherited. */
export function findChange({ value, changedNodes }: Variant, changes: Entry, path: Path): Path | undefined {
  // A key that is missing belongs to whatever is around it.
  let present = path;
  while (present.length > 0 && valueAt(value, present) === undefined) present = present.slice(0, -1);
  const [key, index, ...rest] = present;
  const own = key === "nodes" && typeof index === "number" ? [key, changedNodes[index] ?? -1, ...rest] : present;
  return valueAt(changes, own) === undefined ? undefined : [...own, ...path.slice(present.length)];
}

/** What an entry of `nodes` runs; `undefined` if it only changes another entry. */
export function findSort(node: unknown): string | undefined {
  if ((valueAt(node, ["command"]) ?? valueAt(node, ["image"])) !== undefined) return "command";
  if (valueAt(node, ["run"]) !== undefined) return "run";
  const program = valueAt(node, ["program"]);
  return program === undefined ? undefined : JSON.stringify(program);
}

export function isMap(value: unknown): value is Entry {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** Entries without a name may share a prefix, so one with another program is a further group. */
function isSameNode(old: unknown, node: unknown): boolean {
  if (!isMap(old) || !isMap(node) || old["name"] !== node["name"]) return false;
  if (node["name"] !== undefined) return true;
  return (old["prefix"] ?? DEFAULT_PREFIX) === (node["prefix"] ?? DEFAULT_PREFIX) && !changesSort(old, node);
}

function changesSort(old: Entry, node: Entry): boolean {
  return findSort(node) !== undefined && findSort(node) !== findSort(old);
}

/** The settings of one program mean nothing to another, as when a stub takes the place of a service. */
function mergeNode(old: Entry, node: Entry): Entry {
  if (changesSort(old, node)) return node;
  return mergeMaps(withEnvMap(old), withEnvMap(node), (key, before, fresh) =>
    MERGED_NODE_KEYS.includes(key) ? mergeMaps(before, fresh, key === "config" ? mergeDeeply : undefined) : fresh,
  );
}

function mergeDeeply(_key: string, old: Entry, fresh: Entry): Entry {
  return mergeMaps(old, fresh, mergeDeeply);
}

/** `null` removes an inherited key. @param mergeInner  For a key with a map on both sides. Default: the new map wins. */
export function mergeMaps(
  old: Entry,
  fresh: Entry,
  mergeInner?: (key: string, old: Entry, fresh: Entry) => Entry,
): Entry {
  const merged = new Map(Object.entries(old));
  for (const [key, value] of Object.entries(fresh)) {
    const before = merged.get(key);
    if (value === null && merged.delete(key)) continue;
    merged.set(key, mergeInner !== undefined && isMap(before) && isMap(value) ? mergeInner(key, before, value) : value);
  }
  return Object.fromEntries(merged);
}

/** `env` may also be a list of `NAME=VALUE`. */
export function withEnvMap(node: Entry): Entry {
  const { env } = node;
  const isList = Array.isArray(env) && env.every((line) => typeof line === "string" && line.includes("="));
  return isList ? { ...node, env: Object.fromEntries(env.map((line: string) => line.split(/=(.*)/s, 2))) } : node;
}
