// A step has a stack, and a reader wants one line: the one in the handler, not the one in `query()` or in a router.
import type { SourceLine } from "../../trace/origins.ts";

interface Stacked {
  readonly stack: readonly SourceLine[];
  /** The frames that are no wrappers. */
  readonly ownFrames?: readonly SourceLine[];
}

/** Returns a function that removes the wrappers from a stack: files with a line through which more kinds of steps pass. */
export function createWrapperFilter(
  steps: Iterable<readonly [kind: string, stack: readonly SourceLine[]]>,
): (stack: readonly SourceLine[]) => readonly SourceLine[] {
  const kinds = new Map<string, Set<string>>();
  const name = ({ file, line }: SourceLine): string => `${line} ${file}`;
  for (const [kind, stack] of steps)
    for (const key of stack.map(name)) kinds.set(key, (kinds.get(key) ?? new Set<string>()).add(kind));
  return (stack) => {
    const breadths = new Map<string, number>();
    for (const frame of stack)
      breadths.set(frame.file, Math.max(breadths.get(frame.file) ?? 0, kinds.get(name(frame))?.size ?? 0));
    const least = Math.min(...breadths.values());
    // A stack in one file says nothing about wrappers.
    return breadths.size < 2 ? [] : stack.filter(({ file }) => breadths.get(file) === least);
  };
}

/** The file in which a request's steps are written: it has the most lines that are no wrappers. Of two, the one calls the other. */
export function findMainFile(steps: readonly Stacked[]): string | undefined {
  const own = measureFiles(steps.map(({ ownFrames = [] }) => ownFrames));
  const all = measureFiles(steps.map(({ stack }) => stack));
  const compare = (by: ReadonlyMap<string, number>, a: string, b: string): number =>
    (by.get(b) ?? 0) - (by.get(a) ?? 0);
  return [...all.keys()].sort((a, b) => compare(own, a, b) || compare(all, a, b))[0];
}

/** Ranks files by their distinct lines, and then by the stacks in which they call another file. */
function measureFiles(stacks: readonly (readonly SourceLine[])[]): Map<string, number> {
  const lines = new Map<string, Set<number>>();
  const calls = new Map<string, number>();
  for (const stack of stacks) {
    const deepest = stack.filter(({ file }, i) => stack.findIndex((frame) => frame.file === file) === i);
    for (const [depth, { file, line }] of deepest.entries()) {
      lines.set(file, (lines.get(file) ?? new Set<number>()).add(line));
      calls.set(file, (calls.get(file) ?? 0) + Math.min(1, depth));
    }
  }
  return new Map([...lines].map(([file, { size }]) => [file, size * 1_000 + Math.min(999, calls.get(file) ?? 0)]));
}

/** The deepest frame in the main file, or else the deepest of the project. */
export function findPlace({ stack }: Stacked, mainFile: string | undefined): SourceLine | undefined {
  return stack.find(({ file }) => file === mainFile) ?? stack[0];
}
