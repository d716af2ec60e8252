// The source that a shard has tested, so that `merge` can refuse the shard of an earlier build.
//
// With git, that is the commit and the uncommitted changes of tracked files. Other files count only if a program has read them, since
// CI jobs leave logs, reports and downloads in their checkouts.
import { spawnSync } from "node:child_process";
import { existsSync, readFileSync, statSync } from "node:fs";
import { resolve } from "node:path";
import { hashSource } from "../data/source-hash.ts";
import { isAcceptedFile } from "../lab/scenario/accepted-path.ts";
import { relative } from "../text/paths.ts";

const OUTPUT_BYTES_MAX = 1 << 28;
/** In the output of `git status --porcelain`, two letters and a space precede each path. */
const STATUS_LENGTH = 3;

/** Hashes by paths. */
export type FileHashes = Readonly<Record<string, string>>;

export interface Checkout {
  readonly commit: string;
  /** The tracked files that differ from the commit, by their paths from the working directory. */
  readonly changes: FileHashes;
}

/** @returns `undefined` without git, or outside a repository with a commit. */
export function readCheckout(folder = "."): Checkout | undefined {
  const [top, commit] = readGit(folder, ["rev-parse", "--show-cdup", "HEAD"])?.split(/\r?\n/) ?? [];
  const status = commit && readGit(folder, ["status", "--porcelain", "-z", "--no-renames", "--untracked-files=no"]);
  if (top === undefined || commit === undefined || status === undefined) return undefined;
  const entries = status.split("\0").slice(0, -1);
  const paths = entries.map((entry) => relative(".", resolve(folder, top, entry.slice(STATUS_LENGTH))));
  return { commit, changes: hashFiles(paths) };
}

export function hashFiles(paths: readonly string[]): FileHashes {
  return Object.fromEntries(paths.map((path) => [path, hashEntry(path)]));
}

/** @param outputs  What Faultline itself writes between the shards: the folders of reports, and with `--update` the accepted results. */
export function describeDifference(
  [first, second]: readonly [Checkout, Checkout],
  outputs: { readonly folders: readonly string[]; readonly isUpdate: boolean },
): string | undefined {
  if (first.commit !== second.commit)
    return `it ran commit ${first.commit.slice(0, 12)}, and not ${second.commit.slice(0, 12)}`;
  const isOutput = (path: string): boolean =>
    (outputs.isUpdate && isAcceptedFile(path)) || outputs.folders.some((folder) => path.startsWith(`${folder}/`));
  const file = Object.keys({ ...first.changes, ...second.changes }).find(
    (path) => first.changes[path] !== second.changes[path] && !isOutput(path),
  );
  return file === undefined ? undefined : `${file} differs`;
}

/** A job that only merges need not install or build the project. So a file counts only if it exists, and git does not ignore it. */
export function findChangedFile(files: FileHashes): string | undefined {
  const own = Object.keys(files).filter((path) => !path.includes("node_modules/") && existsSync(path));
  const isIgnored = (path: string): boolean => readGit(".", ["check-ignore", "--quiet", "--", path]) !== undefined;
  return own.find((path) => hashEntry(path) !== files[path] && !isIgnored(path));
}

function hashEntry(path: string): string {
  if (!existsSync(path)) return "absent";
  if (statSync(path).isFile()) return hashSource(readFileSync(path));
  const isSubmodule = existsSync(resolve(path, ".git"));
  return isSubmodule ? hashSource(JSON.stringify(readCheckout(path) ?? null)) : "no file";
}

/** @returns `undefined` if git is missing or fails. */
function readGit(cwd: string, words: readonly string[]): string | undefined {
  const options = { cwd, encoding: "utf8", maxBuffer: OUTPUT_BYTES_MAX } as const;
  const { status, stdout } = spawnSync("git", ["--no-optional-locks", ...words], options);
  return status === 0 ? stdout : undefined;
}
