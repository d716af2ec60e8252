// Tells the renames in a change from its other edits.
//
// A pull request renames `BUG` in twenty hunks, and one of those also raises a timeout. The twenty need each other, so the bisection
// finds them all. To try a hunk without its other edits, the search puts its old lines back with the new names.
import { readFacts } from "./code-facts.ts";
import type { Hunk, Side } from "./hunks.ts";

/** The old and new names of a hunk that only renames things throughout its file. @returns `undefined` if it does more. */
function readRenames(hunk: Hunk): [string, string][] | undefined {
  const before = readFacts(hunk.file.old, hunk.old)?.tokens;
  const after = readFacts(hunk.file.new, hunk.new)?.tokens;
  if (before === undefined || before.length !== after?.length) return hunk.type === "rename" ? [] : undefined;
  const isOnlyOn = (side: Side, token: string): boolean => {
    const { declares = [], offers = [], asks = [] } = readFacts(hunk.file[side]) ?? {};
    const isName =
      [...declares.map(({ name }) => name), ...offers, ...asks].includes(token) || /^["']\.\.?\//.test(token);
    return isName && readFacts(hunk.file[side === "old" ? "new" : "old"])?.tokens.includes(token) === false;
  };
  const pairs = before
    .map((token, i): [string, string] => [token, after[i] as string])
    .filter(([old, now]) => old !== now);
  return pairs.every(([old, now]) => isOnlyOn("old", old) && isOnlyOn("new", now)) ? pairs : undefined;
}

/** True for a hunk that only renames a file, a variable or a property, or changes comments and layout. */
export function isCosmetic(hunk: Hunk): boolean {
  return readRenames(hunk) !== undefined;
}

/** Cosmetic hunks say nothing beside a real edit. */
export function omitCosmetic(hunks: readonly Hunk[]): Hunk[] {
  const others = hunks.filter((hunk) => !isCosmetic(hunk));
  return others.length === 0 ? [...hunks] : others;
}

/** For each hunk of a change that does more than its renames: a hunk that does only those. Empty for a change without a rename. */
export function keepOnlyRenames(change: readonly Hunk[]): Map<Hunk, Hunk> {
  const names = new Map(change.flatMap((hunk) => readRenames(hunk) ?? []));
  const rename = (line: string): string =>
    line.replace(/"[^"]*"|'[^']*'|[\w$]+/g, (token) => names.get(token) ?? token);
  const mixed = names.size === 0 ? [] : change.filter((hunk) => hunk.type === "lines" && !isCosmetic(hunk));
  return new Map(mixed.map((hunk) => [hunk, { ...hunk, new: { ...hunk.new, lines: hunk.old.lines.map(rename) } }]));
}
