// Narrows a harmful change down to its harmful edits. An edit is cleared only if the version with all cleared edits is good.
import { bisect, type Answer } from "./bisect.ts";
import type { Block, Hunk } from "./hunks.ts";
import { isCosmetic, keepOnlyRenames } from "./renames.ts";

/** The lines of a longer hunk are mostly a rewrite, of which no part runs alone. */
const LINES_MAX = 16;

export interface BadVersion {
  readonly hunks: readonly Hunk[];
  readonly test: (hunks: readonly Hunk[]) => Promise<Answer>;
}

async function listHarmless<Edit>(
  edits: readonly Edit[],
  test: (chosen: readonly Edit[]) => Promise<Answer>,
): Promise<Edit[]> {
  if (edits.length < 2) return [];
  const harmful = await bisect(edits, test);
  const others = edits.filter((edit) => !harmful.includes(edit));
  return others.length > 0 && (await test(others)) === "good" ? others : [];
}

/** The hunks of a change that only a rename has tied to the harmful ones. */
export async function listTiedByRenames(change: readonly Hunk[], { hunks, test }: BadVersion): Promise<Hunk[]> {
  const renamed = keepOnlyRenames(change);
  const testEdits = (edited: readonly Hunk[]): Promise<Answer> =>
    test(hunks.map((hunk) => (edited.includes(hunk) ? hunk : (renamed.get(hunk) ?? hunk))));
  // What looks like a rename can be the harm itself, as with `lpush` and `rpush`.
  if (renamed.size === 0 || (await testEdits([])) !== "good") return [];
  return [...change.filter(isCosmetic), ...(await listHarmless([...renamed.keys()], testEdits))];
}

/**
 * Five settings on adjacent lines are one hunk. If a hunk replaces its lines one by one, each line is tried.
 *
 * @param source  The hunk to show, which is `hunk` itself unless that is built code.
 * @returns the source without its harmless first and last lines.
 */
export async function trimHunk(
  { hunk, source }: { readonly hunk: Hunk; readonly source: Hunk },
  { hunks, test }: BadVersion,
): Promise<Hunk> {
  const { length } = hunk.new.lines;
  const isLineByLine = [hunk.old, source.old, source.new].every(({ lines }) => lines.length === length);
  if (hunk.type !== "lines" || !isLineByLine || length > LINES_MAX) return source;
  const indexes = [...hunk.new.lines.keys()];
  const harmless = await listHarmless(indexes, (edited) => {
    const lines = indexes.map((i) => hunk[edited.includes(i) ? "new" : "old"].lines[i] as string);
    return test(hunks.map((other) => (other === hunk ? { ...hunk, new: { ...hunk.new, lines } } : other)));
  });
  const harmful = indexes.filter((i) => !harmless.includes(i));
  const from = Math.min(...harmful);
  const cut = ({ start, lines }: Block): Block => ({
    start: start + from,
    lines: lines.slice(from, Math.max(...harmful) + 1),
  });
  return { ...source, old: cut(source.old), new: cut(source.new) };
}
