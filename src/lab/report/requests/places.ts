import type { SourceLine } from "../../../trace/origins.ts";

interface Stacked {
  readonly stack: readonly SourceLine[];
}

/**
 * The file in which a request's steps are written. A wrapper such as `query()` issues many steps from one line, so it is the
 * file with the most distinct lines. Of two, it is the one that calls the other.
 */
export function findMainFile(steps: readonly Stacked[]): string | undefined {
  const lines = new Map<string, Set<number>>();
  const calls = new Map<string, number>();
  for (const { stack } of steps) {
    const files = [...new Set(stack.map(({ file }) => file))];
    for (const [depth, file] of files.entries()) {
      const own = lines.get(file) ?? new Set<number>();
      lines.set(file, own.add((stack.find((frame) => frame.file === file) as SourceLine).line));
      calls.set(file, (calls.get(file) ?? 0) + Math.min(1, depth));
    }
  }
  const rank = (file: string): number => (lines.get(file)?.size ?? 0) * 1_000 + Math.min(999, calls.get(file) ?? 0);
  return [...lines.keys()].sort((a, b) => rank(b) - rank(a))[0];
}

/** The deepest frame in the main file, or else the deepest of the project. */
export function findPlace({ stack }: Stacked, mainFile: string | undefined): SourceLine | undefined {
  return stack.find(({ file }) => file === mainFile) ?? stack[0];
}
