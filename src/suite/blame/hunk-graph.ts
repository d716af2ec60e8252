// Which hunks need each other. A version with a use but without its declaration would crash, and say nothing about the regression.
//
// One rule covers variables, exports, files and columns: a hunk that adds a use needs the hunk that adds the name, and a hunk that
// removes a name needs the hunks that remove its uses. A rename does both, so its hunks stay together.
import { posix } from "node:path";
import { isCode, readFacts, type CodeFacts } from "./code-facts.ts";
import { findPath, hasLine, SIDES, type Hunk, type Side } from "./hunks.ts";

/** Shorter lines, such as `return;`, are equal by chance. */
const MOVED_LINE_MIN = 13;
const DEPTHS = new Map([
  ...["{", "${", "(", "["].map((token) => [token, 1] as const),
  ...["}", ")", "]"].map((token) => [token, -1] as const),
]);
const OTHER = { old: "new", new: "old" } as const;

type ListNames = (hunk: Hunk, side: Side) => readonly string[];

export class HunkGraph {
  readonly hunks: readonly Hunk[];
  readonly #needs = new Map<Hunk, Set<Hunk>>();
  /** The same links in the other direction. */
  readonly #users = new Map<Hunk, Set<Hunk>>();

  constructor(hunks: readonly Hunk[]) {
    this.hunks = hunks;
    for (const own of Map.groupBy(hunks, ({ file }) => file).values()) {
      this.#linkVariables(own);
      this.#linkBrackets(own);
      this.#linkOwnImports(own);
    }
    this.#linkNames(createOfferedNames(), (hunk, side) => factsOf(hunk, side)?.asks ?? []);
    this.#linkNames(listFileNames, (hunk, side) =>
      listChanged(listPaths, hunk, side).map((path) => `${side} ${findStem(path)}`),
    );
    this.#linkNames(createDataNames(hunks), (hunk, side) =>
      isCode(findPath(hunk)) ? listWords(hunk[side].lines) : [],
    );
    this.#linkMoves();
  }

  /** These hunks, and all that they need. */
  close(hunks: readonly Hunk[]): Hunk[] {
    return [...reach(hunks, this.#needs)];
  }

  /** The hunks that are left without some, and without all that need those. */
  omit(hunks: readonly Hunk[], omitted: readonly Hunk[]): Hunk[] {
    const gone = reach(omitted, this.#users);
    return hunks.filter((hunk) => !gone.has(hunk));
  }

  /** Hunks that need each other are one *change*. Each change follows those that it needs, so every prefix of the list can run. */
  listChanges(hunks: readonly Hunk[]): Hunk[][] {
    const placed = new Set<Hunk>();
    const changes = hunks.flatMap((hunk) => {
      if (placed.has(hunk)) return [];
      const needed = this.close([hunk]);
      const users = reach([hunk], this.#users);
      const members = needed.filter((other) => users.has(other));
      for (const member of members) placed.add(member);
      return { members, neededCount: needed.length };
    });
    return changes.sort((a, b) => a.neededCount - b.neededCount).map(({ members }) => members);
  }

  #link(side: Side, { user, provider }: { readonly user: Hunk; readonly provider: Hunk }): void {
    const from = side === "new" ? user : provider;
    const to = side === "new" ? provider : user;
    this.#needs.getOrInsertComputed(from, () => new Set()).add(to);
    this.#users.getOrInsertComputed(to, () => new Set()).add(from);
  }

  #join(user: Hunk, provider: Hunk): void {
    for (const side of SIDES) this.#link(side, { user, provider });
  }

  #linkNames(listProvided: ListNames, listUsed: ListNames): void {
    for (const side of SIDES) {
      const providers = indexHunks(this.hunks, (hunk) => listProvided(hunk, side));
      for (const user of this.hunks)
        for (const name of listChanged(listUsed, user, side))
          for (const provider of providers.get(name) ?? []) this.#link(side, { user, provider });
    }
  }

  #linkVariables(hunks: readonly Hunk[]): void {
    const listDeclared: ListNames = (hunk, side) => factsOf(hunk, side)?.declares.map(({ name }) => name) ?? [];
    const [removed, added] = SIDES.map((side) => {
      const providers = indexHunks(hunks, (hunk) => listChanged(listDeclared, hunk, side));
      for (const user of hunks)
        for (const { name, line } of factsOf(user, side)?.uses ?? []) {
          const provider = providers.get(name)?.find((hunk) => hasLine(hunk[side], line));
          if (provider !== undefined) this.#link(side, { user, provider });
        }
      return providers;
    });
    // A declaration that has moved would be missing, or stand twice.
    for (const [name, [from]] of removed ?? [])
      for (const to of name === "await" ? [] : (added?.get(name) ?? []))
        if (isUsedOutside(to, name)) this.#join(from as Hunk, to);
  }

  /** `try {` needs the hunk that closes it. */
  #linkBrackets(hunks: readonly Hunk[]): void {
    const measureDepth = (hunk: Hunk, side: Side): number =>
      factsOf(hunk, side)?.tokens.reduce((depth, token) => depth + (DEPTHS.get(token) ?? 0), 0) ?? 0;
    let opener: Hunk | undefined;
    let depth = 0;
    for (const hunk of hunks) {
      const change = measureDepth(hunk, "new") - measureDepth(hunk, "old");
      if (change === 0) continue;
      this.#join((opener ??= hunk), hunk);
      depth += change;
      if (depth === 0) opener = undefined;
    }
  }

  /** A file in another folder imports the same files by other paths. */
  #linkOwnImports([first, ...others]: readonly Hunk[]): void {
    for (const hunk of first?.type === "rename" ? others : [])
      if (listChanged(listPaths, hunk, "old").some((path) => /^\.\.?\//.test(path))) this.#join(first as Hunk, hunk);
  }

  /** Half of a move would run its line twice, or never. */
  #linkMoves(): void {
    const listLines: ListNames = (hunk, side) =>
      hunk[side].lines.map((line) => line.trim()).filter(({ length }) => length >= MOVED_LINE_MIN);
    const edits = this.hunks.filter(({ type }) => type === "lines");
    const [removed, added] = SIDES.map((side) => indexHunks(edits, (hunk) => listChanged(listLines, hunk, side)));
    for (const [line, [from, ...otherSources]] of removed ?? []) {
      const [to, ...otherTargets] = added?.get(line) ?? [];
      const isUnique = otherSources.length + otherTargets.length === 0;
      if (from !== undefined && to?.file === from.file && isUnique) this.#join(from, to);
    }
  }
}

function reach(start: readonly Hunk[], links: ReadonlyMap<Hunk, ReadonlySet<Hunk>>): Set<Hunk> {
  const all = new Set(start);
  for (const hunk of all) for (const next of links.get(hunk) ?? []) all.add(next);
  return all;
}

function factsOf(hunk: Hunk, side: Side): CodeFacts | undefined {
  return readFacts(hunk.file[side], hunk[side]);
}

function isUsedOutside(hunk: Hunk, variable: string): boolean {
  const count = (facts: CodeFacts | undefined): number =>
    facts?.uses.filter(({ name, line }) => name === variable && hasLine(hunk.new, line)).length ?? 0;
  return count(readFacts(hunk.file.new)) > count(factsOf(hunk, "new"));
}

/** The names that only this side of a hunk has. */
function listChanged(list: ListNames, hunk: Hunk, side: Side): string[] {
  const others = new Set(list(hunk, OTHER[side]));
  return [...new Set(list(hunk, side))].filter((name) => !others.has(name));
}

function indexHunks(hunks: readonly Hunk[], listKeys: (hunk: Hunk) => readonly string[]): Map<string, Hunk[]> {
  const index = new Map<string, Hunk[]>();
  for (const hunk of hunks)
    for (const key of new Set(listKeys(hunk))) index.getOrInsertComputed(key, () => []).push(hunk);
  return index;
}

/** The exports and properties that the other side of their file lacks. */
function createOfferedNames(): ListNames {
  const byFile = new Map<object | undefined, Set<string>>();
  return (hunk, side) => {
    const other = hunk.file[OTHER[side]];
    const offered = byFile.getOrInsertComputed(other, () => new Set(readFacts(other)?.offers));
    return factsOf(hunk, side)?.offers.filter((name) => !offered.has(name)) ?? [];
  };
}

/** The words of a migration or a config file that no changed file has on the other side, such as the name of a column. */
function createDataNames(hunks: readonly Hunk[]): ListNames {
  const files = [...new Set(hunks.map(({ file }) => file))];
  const collect = (side: Side): Set<string> => new Set(files.flatMap((file) => listWords(file[side]?.lines ?? [])));
  const words = { old: collect("old"), new: collect("new") };
  return (hunk, side) =>
    isCode(findPath(hunk)) ? [] : listWords(hunk[side].lines).filter((word) => !words[OTHER[side]].has(word));
}

function listWords(lines: readonly string[]): string[] {
  return lines.flatMap((line) => line.replace(/(?:^|\s)(?:#|--|\/\/) .*/, "").match(/\b[a-z_]\w{2,}/gi) ?? []);
}

/** A file that moves to another folder keeps its stem, so the names have their side. */
function listFileNames({ file, type }: Hunk, side: Side): string[] {
  const path = file[side]?.path;
  return type === "lines" || path === undefined || path === file[OTHER[side]]?.path
    ? []
    : [`${side} ${findStem(path)}`];
}

function listPaths(hunk: Hunk, side: Side): string[] {
  return hunk[side].lines.flatMap((line) => line.split(/[^\w@./-]+/).filter((word) => word.includes("/")));
}

/** `./store/index.js` and `../store` name the same module. */
function findStem(path: string): string {
  return posix.basename(path.replace(/(?:\/index)?(?:\.(?:[cm]?[jt]sx?|json))?$/, ""));
}
