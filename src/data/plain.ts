// Plain data, and in the other files of this folder its hashes, its JSON and maps. They know nothing of runs.

/** Data that can be saved, sent to another process and read back. Structurally the same as the ports' types, which `data` may not import. */
export type Plain = string | number | boolean | null | readonly Plain[] | { readonly [key: string]: Plain };

export type PlainRecord = { readonly [key: string]: Plain };

/** Flat facts of an observation. */
export type Fields = Readonly<Record<string, string | number | boolean>>;

/** A message as the network saw it. */
export interface Message {
  readonly type: string;
  readonly [key: string]: Plain;
}

export type Outcome = "ok" | "fail" | "info";

/** True for an object with named fields, and false for `null` and for arrays. */
export function isRecord(value: unknown): value is PlainRecord {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** Orders strings by code unit. Never `localeCompare`: its order depends on the machine. */
export function byCodeUnit(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

/** JSON whose bytes depend on the content alone: keys by code unit, two spaces, a line end. */
export function canonicalJson(value: unknown): string {
  return `${JSON.stringify(inOrder(JSON.parse(JSON.stringify(value)) as Plain), undefined, 2)}\n`;
}

function inOrder(value: Plain): Plain {
  if (Array.isArray(value)) return (value as readonly Plain[]).map(inOrder);
  if (typeof value !== "object" || value === null) return value;
  const entries = Object.entries(value).sort(([a], [b]) => byCodeUnit(a, b));
  return Object.fromEntries(entries.map(([key, inner]) => [key, inOrder(inner)]));
}

/** True if both have the same keys and values, in any order. Programs repeat most states at every poll, so it allocates nothing. */
export function areSameFields(a: Fields | undefined, b: Fields | undefined): boolean {
  if (a === undefined || b === undefined) return a === b;
  let unmatched = 0;
  for (const key in a) {
    if (!Object.is(a[key], b[key])) return false;
    unmatched++;
  }
  for (const _key in b) unmatched--;
  return unmatched === 0;
}
