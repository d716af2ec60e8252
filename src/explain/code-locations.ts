// A step has a stack, and a reader wants two lines of it: the one that makes the call, and the one in the handler that led there.
import { basename, dirname } from "node:path";
import { isDependencyLine, type Origins, type SourceLine } from "../trace/origins.ts";

type Stack = readonly SourceLine[];

export interface CodeLocation {
  /** The innermost line, apart from helpers such as `query()` that pass on all sorts of calls. */
  readonly place?: SourceLine | undefined;
  /** The line of the handler that led to `place`, if it is another one. */
  readonly caller?: SourceLine | undefined;
}

/** A line with this many kinds of steps only passes them on. */
const HELPER_KINDS = 2;

const IMPORT = /\b(?:from|import|require)\s*\(?\s*["'`](\.[^"'`]*)/g;

/** The name of a function, of a variable that holds one, or of a method. */
const DEFINITION =
  /\bfunction (\w+)|(\w+) ?[=:] (?:async|function|\(.*\) =>|\w+ =>)|^\s*(?:(?:async|static|private|public) )*#?(?!if\b|for\b|while\b)(\w+)\([^()]*\).*\{$/;

/** Chooses the lines of steps, by comparison with all other steps of their run. */
export class CodeLocator {
  readonly #kinds = new Map<string, Set<string>>();

  readonly #named = new Map<string, boolean>();
  readonly #sources: Origins["sources"];
  readonly #imports = new Map<string, ReadonlySet<string>>();

  constructor(steps: Iterable<readonly [kind: string, stack: Stack]>, sources: Origins["sources"] = {}) {
    this.#sources = sources;
    for (const [kind, stack] of steps)
      for (const key of stack.map(nameLine))
        this.#kinds.set(key, (this.#kinds.get(key) ?? new Set<string>()).add(kind));
  }

  /** The places of the steps of one request. */
  choose(given: readonly Stack[]): CodeLocation[] {
    const stacks = given.map((stack) => this.removeCallbacks(stack));
    const own = measureFiles(stacks.map((stack) => this.#removeWrappers(stack)));
    const all = measureFiles(stacks);
    const compare = (by: ReadonlyMap<string, number>, a: string, b: string): number =>
      (by.get(b) ?? 0) - (by.get(a) ?? 0);
    // The handler's file has the most lines that are no wrappers. Of two, the one calls the other.
    const [mainFile] = [...all.keys()].sort((a, b) => compare(own, a, b) || compare(all, a, b));
    return stacks.map((stack) => {
      const depth = this.#findDepth(stack);
      const place = stack[depth];
      if (place === undefined) return {};
      const ofProject = isDependencyLine(place) ? stack.find((frame) => !isDependencyLine(frame)) : undefined;
      if (ofProject !== undefined) return { place, caller: ofProject };
      const isCaller = (frame: SourceLine): boolean =>
        frame.file === mainFile && (place.file !== mainFile || this.#callsByName(frame, place));
      return { place, caller: stack.slice(depth + 1).find(isCaller) };
    });
  }

  /** Removes the frames that only call back the code that imports them, as those of a router or of `retry()` do. */
  removeCallbacks(stack: Stack): Stack {
    const isCallingBack = (outer: string, inner: string): boolean =>
      this.#isImporting(inner, outer) && !this.#isImporting(outer, inner);
    return stack.filter((outer, i) => !stack.slice(0, i).some((inner) => isCallingBack(outer.file, inner.file)));
  }

  /** True if a line calls the function of another line in its file. A router, or a helper with a callback, names no such function. */
  #callsByName(caller: SourceLine, place: SourceLine): boolean {
    return this.#named.getOrInsertComputed(`${caller.line} ${nameLine(place)}`, () => {
      const lines = this.#readText(place.file).split("\n");
      const called = [...(lines[caller.line - 1] ?? "").matchAll(/([A-Za-z_]\w*)\(/g)].map(([, name]) => name);
      const above = lines.slice(caller.line < place.line ? caller.line : 0, place.line);
      return above.some((line) => called.includes(findDefinedName(line)));
    });
  }

  #readText(file: string): string {
    return Object.hasOwn(this.#sources, file) ? (this.#sources[file] as string) : "";
  }

  #isImporting(file: string, other: string): boolean {
    const names = this.#imports.getOrInsertComputed(file, () => {
      const imports = [...this.#readText(file).matchAll(IMPORT)];
      return new Set(imports.map(([, path = ""]) => nameModule(path)));
    });
    return names.has(nameModule(other));
  }

  #countKinds(line: SourceLine): number {
    return this.#kinds.get(nameLine(line))?.size ?? 0;
  }

  #findDepth(stack: Stack): number {
    const counts = stack.map((frame) => this.#countKinds(frame));
    return counts.findIndex((count, i) => count < HELPER_KINDS || counts.slice(i).every((outer) => outer >= count));
  }

  /** Wrappers are the files with a line through which more kinds of steps pass than through the others. */
  #removeWrappers(stack: Stack): Stack {
    const breadths = new Map<string, number>();
    for (const frame of stack)
      breadths.set(frame.file, Math.max(breadths.get(frame.file) ?? 0, this.#countKinds(frame)));
    const least = Math.min(...breadths.values());
    // A stack in one file says nothing about wrappers.
    return breadths.size < 2 ? [] : stack.filter(({ file }) => breadths.get(file) === least);
  }
}

/** Ranks files by their distinct lines, and then by the stacks in which they call another file. */
function measureFiles(stacks: readonly Stack[]): Map<string, number> {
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

function findDefinedName(line: string): string {
  return DEFINITION.exec(line.slice(0, 300).trimEnd())?.slice(1).find(Boolean) ?? "";
}

function nameModule(path: string): string {
  const name = basename(path).replace(/\.[cm]?[jt]sx?$/, "");
  return name === "index" ? basename(dirname(path)) : name;
}

function nameLine({ file, line }: SourceLine): string {
  return `${line} ${file}`;
}

export function isSameLine(one: SourceLine | undefined, other: SourceLine | undefined): boolean {
  return one?.file === other?.file && one?.line === other?.line;
}

/** The line in the handler's file, where only one has room. */
export function findMainLine({ place, caller }: CodeLocation): SourceLine | undefined {
  return caller === undefined || caller.file === place?.file ? place : caller;
}

/** `orders.js:14`, or in a package `ioredis/index.js:405`. */
export function formatLine({ file, line }: SourceLine): string {
  const owner = /.*node_modules\/((?:@[^/]+\/)?[^/]+\/)/.exec(file)?.[1] ?? "";
  return `${owner}${basename(file)}:${line}`;
}

/** `src/pay.js:2 ← orders.js:14`, with a path that a terminal opens; empty without a place. */
export function formatLocation({ place, caller }: CodeLocation): string {
  if (place === undefined) return "";
  return `${place.file}:${place.line}${caller === undefined ? "" : ` ← ${formatLine(caller)}`}`;
}
