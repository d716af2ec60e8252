// Finds the changes that make a version bad, among changes of which every prefix can run.

/** `unknown`: the version does not start, or fails in another way. */
export type Answer = "good" | "bad" | "unknown";

/**
 * Halves the list to find the last change that is needed, keeps it, and repeats that until the kept changes suffice. So it also finds
 * two changes that are harmful only together. One change among n takes about log2(n) + 1 tests.
 *
 * @param changes  The version without any of them is good, and the version with all of them is bad.
 * @returns those changes, with any neighbours that unknown versions kept it from ruling out.
 */
export async function bisect<Change>(
  changes: readonly Change[],
  test: (chosen: readonly Change[]) => Promise<Answer>,
): Promise<Change[]> {
  const kept: Change[] = [];
  let end = changes.length;
  while (end > 0 && (kept.length === 0 || (await test(kept)) !== "bad")) {
    let good = 0;
    let bad = end;
    const unknown = new Set<number>();
    for (
      let length = chooseLength(good, bad, unknown);
      length !== undefined;
      length = chooseLength(good, bad, unknown)
    ) {
      const answer = await test([...changes.slice(0, length), ...kept]);
      if (answer === "bad") bad = length;
      else if (answer === "good") good = length;
      else unknown.add(length);
    }
    kept.unshift(...changes.slice(good, bad));
    end = good;
  }
  return kept;
}

/** The middle of the widest untested stretch. Unknown versions come in runs, so the neighbour of one is a poor choice. */
function chooseLength(good: number, bad: number, unknown: ReadonlySet<number>): number | undefined {
  const tested = [good, ...[...unknown].filter((length) => length > good && length < bad).sort((a, b) => a - b), bad];
  const stretches = tested.slice(1).map((to, i) => ({ to, width: to - (tested[i] as number) }));
  const [widest] = stretches.sort((a, b) => b.width - a.width);
  return widest === undefined || widest.width < 2 ? undefined : widest.to - Math.ceil(widest.width / 2);
}
