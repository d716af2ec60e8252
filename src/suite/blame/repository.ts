// What the search reads from git. No command here writes to the repository or to its working tree.
import { execFileSync } from "node:child_process";
import { existsSync, realpathSync } from "node:fs";
import { join, relative } from "node:path";

/** Ends a search without an answer. Its message is whole sentences, with the next step. */
export class BlameObstacle extends Error {}

const OUTPUT_BYTES_MAX = 1 << 30;
/** git sets these for its hooks. They would lead a command in another folder to the user's repository. */
const GIT_PLACES = /^GIT_(?:DIR|COMMON_DIR|WORK_TREE|INDEX_FILE)$/;
const UNTRACKED = ["--others", "--exclude-standard", "-x", "node_modules"];

/** The repository, or a submodule in it that has changed. */
interface Checkout {
  /** Its path from the root with a final slash; empty for the repository itself. */
  readonly prefix: string;
  /** Its commit in the base; `undefined` for a new submodule. */
  readonly commit: string | undefined;
}

/** A submodule for which the base gets a copy of the working tree's. */
export interface CopiedSubmodule {
  readonly path: string;
  /** Set if the base has another commit, which this clone lacks: `1a2b3c4 → 5d6e7f8`. */
  readonly change?: string;
}

export class Repository {
  /** The real path of the working tree. */
  readonly root: string;
  /** The last commit that the working tree shares with the base. */
  readonly commit: string;
  readonly copiedSubmodules: CopiedSubmodule[] = [];
  readonly #checkouts: Checkout[] = [];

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
    this.#addCheckout({ prefix: "", commit });
  }

  /** Writes the files of the base into a folder. `git archive` would leave out those with the attribute `export-ignore`. */
  unpack(folder: string): void {
    for (const { prefix, commit } of this.#checkouts) {
      if (commit === undefined) continue;
      const { cwd, env } = this.#enter(prefix);
      const options = { cwd, env: { ...env, GIT_INDEX_FILE: `${folder}.index` } };
      git(["-c", "core.splitIndex=false", "-c", "core.sparseCheckout=false", "read-tree", commit], options);
      git(["checkout-index", "--all", `--prefix=${folder}/${prefix}`], options);
    }
  }

  /** The files that may differ from the base, committed or not. All paths here start at the root, also those in submodules. */
  listChanged(): string[] {
    const tracked = this.#listAll((commit) =>
      commit === undefined ? ["ls-files", "-z"] : ["diff-index", "-z", "--name-only", "--ignore-submodules", commit],
    );
    return [...new Set([...tracked, ...this.#listAll(() => ["ls-files", "-z", ...UNTRACKED])])];
  }

  /** All files but the ignored ones. */
  listSources(): string[] {
    return this.#listAll(() => ["ls-files", "-z", "--cached", ...UNTRACKED]);
  }

  /** The files of the base. A copied submodule is one entry. */
  listCommitted(): string[] {
    return this.#listAll((commit) =>
      commit === undefined ? undefined : ["ls-tree", "-r", "-z", "--name-only", commit],
    );
  }

  /** The ignored files outside ignored folders, such as `.env`. */
  listIgnored(): string[] {
    const all = this.#listAll(() => ["ls-files", "-z", "--others", "--ignored", "--exclude-standard", "--directory"]);
    return all.filter((path) => !path.endsWith("/"));
  }

  /** An unchanged submodule is copied, because it then keeps what was built in it. */
  #addCheckout(checkout: Checkout): void {
    this.#checkouts.push(checkout);
    const { prefix, commit } = checkout;
    const before = readSubmodules(commit === undefined ? [] : this.#list(prefix, ["ls-tree", "-r", "-z", commit]));
    const now = readSubmodules(this.#list(prefix, ["ls-files", "-z", "--stage"]));
    for (const name of new Set([...before.keys(), ...now.keys()])) {
      const path = prefix + name;
      const old = before.get(name);
      const isCheckedOut = existsSync(join(this.root, path, ".git"));
      const ask = (...words: string[]): string | undefined =>
        isCheckedOut ? tryGit(words, this.#enter(`${path}/`)) : undefined;
      const head = ask("rev-parse", "@") ?? now.get(name);
      if (head === old && !ask("status", "--porcelain", "--ignore-submodules=none"))
        this.copiedSubmodules.push({ path });
      else if (ask("cat-file", "-t", old ?? "@") === "commit") this.#addCheckout({ prefix: `${path}/`, commit: old });
      else if (old !== undefined)
        this.copiedSubmodules.push({ path, change: `${old.slice(0, 7)} → ${head?.slice(0, 7) ?? "removed"}` });
    }
  }

  /** The paths that a command lists in each checkout. A changed submodule stands for its files. */
  #listAll(createCommand: (commit: string | undefined) => readonly string[] | undefined): string[] {
    const opened = new Set(this.#checkouts.map(({ prefix }) => prefix));
    return this.#checkouts.flatMap(({ prefix, commit }) => {
      const words = createCommand(commit);
      const paths = words === undefined ? [] : this.#list(prefix, words).map((path) => prefix + path);
      return paths.filter((path) => !opened.has(`${path}/`));
    });
  }

  #list(prefix: string, words: readonly string[]): string[] {
    return git(words, this.#enter(prefix)).split("\0").slice(0, -1);
  }

  #enter(prefix: string): GitOptions {
    return { cwd: join(this.root, prefix), env: prefix === "" ? process.env : withoutGitPlaces(process.env) };
  }
}

/** @param path  From the working directory. */
export function isOnBase(path: string, ref: string): boolean {
  const commit = tryGit(["merge-base", "--end-of-options", "@", ref]);
  const place = `./${relative(".", path).replaceAll("\\", "/")}`;
  return commit !== undefined && tryGit(["cat-file", "-t", `${commit}:${place}`]) === "blob";
}

export function withoutGitPlaces(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  return Object.fromEntries(Object.entries(env).filter(([name]) => !GIT_PLACES.test(name)));
}

/** The commit of each submodule by its path, from the entries of `ls-tree` or `ls-files --stage`. */
function readSubmodules(entries: readonly string[]): Map<string, string> {
  const commits = new Map<string, string>();
  for (const entry of entries) {
    const [, commit, path] = /^160000 (?:commit )?(\w+).*?\t(.*)/s.exec(entry) ?? [];
    if (commit !== undefined && path !== undefined) commits.set(path, commit);
  }
  return commits;
}

interface GitOptions {
  readonly cwd?: string | undefined;
  readonly env?: NodeJS.ProcessEnv | undefined;
}

function git(words: readonly string[], options: GitOptions): string {
  const settings = { encoding: "utf8", maxBuffer: OUTPUT_BYTES_MAX, stdio: "pipe" } as const;
  return execFileSync("git", ["--no-optional-locks", ...words], { ...options, ...settings });
}

function tryGit(words: readonly string[], options: GitOptions = {}): string | undefined {
  try {
    return git(words, options).trim();
  } catch {
    return undefined;
  }
}
