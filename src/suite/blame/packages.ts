// Faultline installs nothing, so the base runs with the packages of the branch. This finds those that it would not have had.
import { basename } from "node:path";
import { findPath, SIDES, type ChangedFile, type Hunk } from "./hunks.ts";
import { readFile } from "./trial-tree.ts";

/** A name, and a version or whatever else says which code it is. */
type Entry = readonly [name: string, version: string];

export interface PackageChange {
  readonly name: string;
  /** `ioredis 5.4.1 → 6.0.0` */
  readonly text: string;
  /** True if an installed copy with this version is not what the base would have. */
  readonly affects: (installed: string | undefined) => boolean;
}

const LOCK_READERS: Readonly<Record<string, (text: string) => Entry[]>> = {
  "package-lock.json": readNpmLock,
  "npm-shrinkwrap.json": readNpmLock,
  // `"@scope/name@^1.0.0", "@scope/name@^1.1.0":`, and then `version "1.1.0"` or `version: 1.1.0`.
  "yarn.lock": (text) => listMatches(text, /^"?(@?[^@\s"]+)@.*:\r?\n {2}version:? "?([^"\s]+)/gm),
  // `name@1.1.0(peer@2.0.0):`. Before version 9 of the format a slash precedes it, and before version 6 one replaces the `@`.
  "pnpm-lock.yaml": (text) =>
    listMatches(text.replace(/^[^]*?^packages:/m, ""), /^ {2}'?\/?((?:@[^/\s]+\/)?[^@/\s']+)[@/]([^(_'\s]+)\S*:/gm),
  // `"parent/name": ["name@1.1.0", …]`
  "bun.lock": (text) => listMatches(text, /^ {4}"[^"]+": \["(@?[^@"]+)@([^"]+)"/gm),
};
/** A lock file of JavaScript that is no text. */
const BINARY_LOCK = "bun.lockb";
/** What decides the packages that are installed for a command. Go and Rust get theirs in the build, so the base has its own. */
const FOREIGN_LIST = /^(?:requirements[\w.-]*\.txt|(?:poetry|uv|pdm|Pipfile|Gemfile|composer)\.lock)$/;
/** `patches/@scope+name+1.0.0.patch` of patch-package, or `patches/@scope__name@1.0.0.patch` of pnpm. */
const PATCH = /(?:^|\/)patches\/(?:(@[^+/]+?)(?:\+|__))?([^+@/]+?)(?:[+@][^/]*)?\.patch$/;

export function isLockFile(path: string): boolean {
  return Object.hasOwn(LOCK_READERS, basename(path)) || basename(path) === BINARY_LOCK;
}

/** The versions are those of the lock files. The ranges of `package.json` stand in for a package that no changed lock file has. */
export function listPackageChanges(hunks: readonly Hunk[]): PackageChange[] {
  const files = new Map(hunks.map((hunk) => [findPath(hunk), hunk.file]));
  const locked: ChangedEntries[] = [];
  const declared: ChangedEntries[] = [];
  const patched: PackageChange[] = [];
  for (const [path, file] of files) {
    const [, scope, name] = PATCH.exec(path) ?? [];
    if (name !== undefined)
      patched.push({ name: scope === undefined ? name : `${scope}/${name}`, text: path, affects: () => true });
    else if (basename(path) === "package.json") declared.push(readSides(file, readManifest));
    else if (isLockFile(path)) locked.push(readSides(file, LOCK_READERS[basename(path)] ?? (() => [])));
  }
  const isLocked = ({ name }: PackageChange): boolean => locked.some(({ before }) => before.has(name));
  return [...locked.flatMap(compare), ...declared.flatMap(compare).filter((change) => !isLocked(change)), ...patched];
}

/** The changed files that decide packages, but from which no versions are read. */
export function listUnreadLists(hunks: readonly Hunk[], { hasCommands }: { readonly hasCommands: boolean }): string[] {
  const isUnread = (name: string): boolean => name === BINARY_LOCK || (hasCommands && FOREIGN_LIST.test(name));
  return [...new Set(hunks.map(findPath))].filter((path) => isUnread(basename(path)));
}

/** @param loaded  The files of a run, which include the `package.json` of each package that it has loaded. */
export function isLoaded({ name, affects }: PackageChange, loaded: readonly string[]): boolean {
  const manifests = loaded.filter((file) => `/${file}`.endsWith(`/node_modules/${name}/package.json`));
  return manifests.some((file) => affects(parseJson<{ version?: string }>(readFile(file)?.toString() ?? "").version));
}

/** The versions of each package. */
type ChangedEntries = Readonly<Record<"before" | "after", ReadonlyMap<string, readonly string[]>>>;

function readSides(file: ChangedFile, read: (text: string) => Entry[]): ChangedEntries {
  const [before, after] = SIDES.map((side) => {
    const versions = new Map<string, string[]>();
    for (const [name, version] of read(file[side]?.bytes.toString() ?? "")) {
      const known = versions.getOrInsertComputed(name, () => []);
      if (!known.includes(version)) known.push(version);
    }
    return versions;
  });
  return { before: before ?? new Map(), after: after ?? new Map() };
}

/** A package that only the branch has is left out, since the code of the base does not ask for it. */
function compare({ before, after }: ChangedEntries): PackageChange[] {
  return [...before].flatMap(([name, old]) => {
    const now = after.get(name) ?? [];
    const removed = old.filter((version) => !now.includes(version));
    const added = now.filter((version) => !old.includes(version));
    if (removed.length === 0 && added.length === 0) return [];
    const from = (removed.length > 0 ? removed : old).join(", ");
    const to = (added.length > 0 ? added : now).join(", ") || "removed";
    // A copy whose version both sides have only counts if it has taken the place of another copy.
    const affects = (installed = ""): boolean =>
      !old.includes(installed) || (added.length === 0 && now.includes(installed));
    return { name, text: `${name} ${from} → ${to}`, affects };
  });
}

interface NpmLock {
  readonly version?: string;
  readonly resolved?: string;
  /** By the folder of each copy, since version 2 of the format. */
  readonly packages?: Readonly<Record<string, NpmLock>>;
  /** By name, in version 1. */
  readonly dependencies?: Readonly<Record<string, NpmLock>>;
}

function readNpmLock(text: string): Entry[] {
  const listNested = ({ dependencies = {} }: NpmLock): [string, NpmLock][] =>
    Object.entries(dependencies).flatMap(([name, copy]) => [[`node_modules/${name}`, copy], ...listNested(copy)]);
  const lock = parseJson<NpmLock>(text);
  return (lock.packages ? Object.entries(lock.packages) : listNested(lock)).flatMap(([folder, copy]): Entry[] => {
    const name = /^.*node_modules\/(.+)$/.exec(folder)?.[1];
    // A package from git can change its code and keep its version.
    const commit = /^git.*(#[\da-f]{7})/.exec(copy.resolved ?? "")?.[1] ?? "";
    return name === undefined || copy.version === undefined ? [] : [[name, copy.version + commit]];
  });
}

function readManifest(text: string): Entry[] {
  const { dependencies, devDependencies, optionalDependencies } = parseJson<Record<string, object>>(text);
  const ranges = Object.entries({ ...devDependencies, ...optionalDependencies, ...dependencies });
  return ranges.map(([name, range]) => [name, String(range)]);
}

function listMatches(text: string, pattern: RegExp): Entry[] {
  return [...text.matchAll(pattern)].map(([, name = "", version = ""]) => [name, version]);
}

function parseJson<Shape extends object>(text: string): Partial<Shape> {
  try {
    return { ...(JSON.parse(text.trim()) as Shape) };
  } catch {
    return {};
  }
}
