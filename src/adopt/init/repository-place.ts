// Where a project is in its git repository, which decides where its workflow goes and what starts it.
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { formatPath, listAncestors } from "./files.ts";

export interface RepositoryPlace {
  /** The project's folder, from the top of the repository and with forward slashes. Empty at the top. */
  readonly subfolder: string;
  /** The default branch. */
  readonly branch: string;
}

const USUAL_BRANCHES = ["main", "master"];
export const NEW_REPOSITORY: RepositoryPlace = { subfolder: "", branch: "main" };

/** A folder that is in no repository, or is ignored by it, is taken for the top of a future one. It need not exist yet. */
export function findRepositoryPlace(folder: string): RepositoryPlace {
  const top = listAncestors(resolve(folder)).find((ancestor) => existsSync(join(ancestor, ".git")));
  if (top === undefined) return NEW_REPOSITORY;
  const below = formatPath(top, resolve(folder));
  if (below === ".") return { subfolder: "", branch: findDefaultBranch(top) };
  if (askGit(top, ["check-ignore", "--", `${below}/package.json`]) !== "") return NEW_REPOSITORY;
  return { subfolder: below, branch: findDefaultBranch(top) };
}

/** A clone knows the default branch of its origin. Otherwise a usual name is more likely than the branch that is checked out. */
function findDefaultBranch(top: string): string {
  const ofOrigin = askGit(top, ["symbolic-ref", "refs/remotes/origin/HEAD"]).replace("refs/remotes/origin/", "");
  if (ofOrigin !== "") return ofOrigin;
  const current = askGit(top, ["symbolic-ref", "HEAD"]).replace("refs/heads/", "");
  if (USUAL_BRANCHES.includes(current)) return current;
  const exists = (name: string): boolean =>
    askGit(top, ["for-each-ref", `refs/heads/${name}`, `refs/remotes/origin/${name}`]) !== "";
  return USUAL_BRANCHES.find(exists) ?? (current || NEW_REPOSITORY.branch);
}

/** @returns An empty text if git has no answer, or is not installed. */
function askGit(cwd: string, args: readonly string[]): string {
  const { status, stdout } = spawnSync("git", args, { cwd, encoding: "utf8" });
  return status === 0 ? stdout.trim() : "";
}
