/** Maximum share of different letters. */
const TOLERANCE = 1 / 3;

/** The known name that was probably meant: the same letters, the beginning of one, or few letters away; `undefined` for none. */
export function nearName(given: string, known: readonly string[]): string | undefined {
  const letters = lettersOf(given);
  const same = known.find((name) => lettersOf(name) === letters);
  if (same !== undefined || letters.length < 3) return same;
  const [nearest] = known
    .map((name) => ({ name, distance: distanceOf(letters, lettersOf(name)) }))
    .filter(({ name, distance }) => distance <= Math.max(letters.length, lettersOf(name).length) * TOLERANCE)
    .sort((a, b) => a.distance - b.distance);
  return nearest?.name ?? known.find((name) => lettersOf(name).startsWith(letters));
}

function lettersOf(name: string): string {
  return name.replace(/[^A-Za-z0-9]/g, "").toUpperCase();
}

/** Letters to add, take away, change, or swap with their neighbour (optimal string alignment). */
function distanceOf(a: string, b: string): number {
  let before: number[] = [];
  let row = Array.from({ length: b.length + 1 }, (_, i) => i);
  for (let i = 1; i <= a.length; i++) {
    const next = [i];
    for (let j = 1; j <= b.length; j++) {
      const change = (row[j - 1] as number) + (a[i - 1] === b[j - 1] ? 0 : 1);
      const isSwap = i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1];
      const swap = isSwap ? (before[j - 2] as number) + 1 : Infinity;
      next.push(Math.min(change, swap, (row[j] as number) + 1, (next[j - 1] as number) + 1));
    }
    before = row;
    row = next;
  }
  return row[b.length] as number;
}
