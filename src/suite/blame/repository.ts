// What the search reads from git. No command here writes to the repository or to its working tree.
import { execFileSync } from "node:child_process";
import { realpathSync } from "node:fs";

/** Ends a search without an answer. Its message is whole sentences, with the next step. */
export class BlameObstacle extends Error {}

const OUTPUT_BYTES_MAX = 1 << 30;

export class Repository {
  /** The real path of the working tree. */
  readonly root: string;
  /** The last commit that the working tree shares with the base. */
  readonly commit: string;

  /** @throws {BlameObstacle} if the working directory has no repository with that commit. */
  constructor(ref: string) {
    const root = tryGit(["rev-parse", "--show-toplevel"]);
    if (root === undefined)
      throw new BlameObstacle('--base needs git and a repository, but "git rev-parse" fails in this folder.');
    this.root = realpathSync(root);
    const named = tryGit(["rev-parse", "--verify", "--end-of-options", `${ref}^{commit}`]);
    const commit = named && tryGit(["merge-base", "@", named]);
    if (commit !== undefined) this.commit = commit;
    else if (tryGit(["rev-parse", "--is-shallow-repository"]) === "true")
      throw new BlameObstacle(
        `This clone is shallow, and its history does not reach ${ref}. Run "git fetch --unshallow", or give actions/checkout "fetch-depth: 0".`,
      );
    else if (named === undefined)
      throw new BlameObstacle(`git knows no commit "${ref}". Give --base a branch or a commit, such as origin/main.`);
    else throw new BlameObstacle(`${ref} has no commit in common with this branch. Give --base another branch.`);
  }

  /** Writes the files of the base into a folder. `git archive` would leave out those with the attribute `export-ignore`. */
  unpack(folder: string): void {
    const options = { cwd: this.root, env: { ...process.env, GIT_INDEX_FILE: `${folder}.index` } };
    git(["-c", "core.splitIndex=false", "-c", "core.sparseCheckout=false", "read-tree", this.commit], options);
    git(["checkout-index", "--all", `--prefix=${folder}/`], options);
  }

  /** The files that may differ from the base, committed or not. All paths here start at the root. */
  listChanged(): string[] {
    const tracked = this.#list(["diff-index", "-z", "--name-only", "--ignore-submodules", this.commit]);
    return [
      ...new Set([
        ...tracked,
        ...this.#list(["ls-files", "-z", "--others", "--exclude-standard", "-x", "node_modules"]),
      ]),
    ];
  }

  /** All files but the ignored ones. */
  listSources(): string[] {
    return this.#list(["ls-files", "-z", "--cached", "--others", "--exclude-standard", "-x", "node_modules"]);
  }

  /** The files of the base. */
  listCommitted(): string[] {
    return this.#list(["ls-tree", "-r", "-z", "--name-only", this.commit]);
  }

  /** The ignored files outside ignored folders, such as `.env`. */
  listIgnored(): string[] {
    const all = this.#list(["ls-files", "-z", "--others", "--ignored", "--exclude-standard", "--directory"]);
    return all.filter((path) => !path.endsWith("/"));
  }

  listSubmodules(): string[] {
    return this.#list(["ls-tree", "-r", "-z", this.commit]).flatMap(
      (entry) => /^160000 .*?\t(.*)/s.exec(entry)?.[1] ?? [],
    );
  }

  #list(words: readonly string[]): string[] {
    return git(words, { cwd: this.root }).split("\0").slice(0, -1);
  }
}

function git(words: readonly string[], options: { readonly cwd?: string; readonly env?: NodeJS.ProcessEnv }): string {
  const settings = { encoding: "utf8", maxBuffer: OUTPUT_BYTES_MAX, stdio: "pipe" } as const;
  return execFileSync("git", ["--no-optional-locks", ...words], { ...options, ...settings });
}

function tryGit(words: readonly string[]): string | undefined {
  try {
    return git(words, {}).trim();
  } catch {
    return undefined;
  }
}
