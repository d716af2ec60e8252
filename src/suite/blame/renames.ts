// Tells the renames in a change from its other edits.
//
// A pull request renames `BUG` in twenty hunks, and one of those also raises a timeout. The twenty need each other, so the bisection
// finds them all. To try a hunk without its other edits, the search puts its old lines back with the new names.
import { readFacts } from "./code-facts.ts";
import type { Hunk, Side } from "./hunks.ts";

const WORD = /\/\/.*|"[^"]*"|'[^']*'|[\w$]+|\S/g;

function listWords(lines: readonly string[]): string[] {
  return lines.flatMap((line) => line.match(WORD) ?? []).filter((word) => !word.startsWith("//"));
}

/** The old and new names of a hunk that only renames things throughout its file. @returns `undefined` if it does more. */
function readRenames(hunk: Hunk): [string, string][] | undefined {
  // The syntax tree would not do here: it has no token within a long template, and the compiler moves decorators.
  const before = listWords(hunk.old.lines);
  const after = listWords(hunk.new.lines);
  if (before.length !== after.length) return undefined;
  const isOnlyOn = (side: Side, token: string): boolean => {
    const { declares = [], offers = [], asks = [] } = readFacts(hunk.file[side]) ?? {};
    const isName =
      [...declares.map(({ name }) => name), ...offers, ...asks].includes(token) || /^["']\.\.?\//.test(token);
    return isName && !listWords(hunk.file[side === "old" ? "new" : "old"]?.lines ?? []).includes(token);
  };
  const pairs = before
    .map((token, i): [string, string] => [token, after[i] as string])
    .filter(([old, now]) => old !== now);
  return pairs.every(([old, now]) => isOnlyOn("old", old) && isOnlyOn("new", now)) ? pairs : undefined;
}

/** True for a hunk that seems only to rename a file, a variable or a property, or to change comments and layout. */
export function isCosmetic(hunk: Hunk): boolean {
  return readRenames(hunk) !== undefined;
}

/** For each hunk of a change that does more than its renames: a hunk that does only those. Empty for a change without a rename. */
export function keepOnlyRenames(change: readonly Hunk[]): Map<Hunk, Hunk> {
  const names = new Map(change.flatMap((hunk) => readRenames(hunk) ?? []));
  const rename = (line: string): string => line.replace(WORD, (token) => names.get(token) ?? token);
  const mixed = names.size === 0 ? [] : change.filter((hunk) => hunk.type === "lines" && !isCosmetic(hunk));
  return new Map(mixed.map((hunk) => [hunk, { ...hunk, new: { ...hunk.new, lines: hunk.old.lines.map(rename) } }]));
}
