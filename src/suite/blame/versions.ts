// The versions of a project between its base and its working tree. A *version* is the base with some of the hunks.
import { createHash } from "node:crypto";
import { realpathSync } from "node:fs";
import { join, resolve } from "node:path";
import { isAcceptedFile } from "../../lab/scenario/accepted-path.ts";
import { relative } from "../../text/paths.ts";
import { maskSecrets } from "../../text/secrets/masks.ts";
import { formatCount, shorten } from "../../text/words.ts";
import { isCode } from "./code-facts.ts";
import { HunkGraph } from "./hunk-graph.ts";
import { applyHunks, findPath, listHunks, type Hunk } from "./hunks.ts";
import { isLoaded, isLockFile, listPackageChanges, listUnreadLists, type PackageChange } from "./packages.ts";
import { BlameObstacle, Repository } from "./repository.ts";
import { traceToSources } from "./source-lines.ts";
import { readFile, TrialTree, type Build } from "./trial-tree.ts";

const HUNKS_MAX = 5_000;
/** No run reads these. */
const INERT_FILE = /\.(?:md|map)$|^\.github\//;

/** A version that cannot be built or loaded, or does not pass without faults. The message continues its name. */
export class BrokenVersion extends Error {}

/** The hunks among which to search. */
export interface SearchSpace {
  readonly graph: HunkGraph;
  /** True if they are hunks of sources, so that each version needs a build. */
  readonly needsBuilds: boolean;
  /** For the hunks of built files. */
  readonly sources: ReadonlyMap<Hunk, readonly Hunk[]>;
}

/** Each entry names a change, such as `ioredis 5.4.1 → 6.0.0`. */
export interface Borrowed {
  readonly used: readonly string[];
  /** Those that runs may have used without a record of it. */
  readonly unseen: readonly string[];
}

export interface VersionsOptions {
  readonly ref: string;
  readonly build: Build | undefined;
  /** The folder of the reports, which is no part of the change even if git does not ignore it. */
  readonly reports: string;
  /** True if a node runs a command. It sees only the project's folder, so a link to a package would lead nowhere. */
  readonly hasCommands: boolean;
  readonly signal: AbortSignal;
}

export class Versions {
  readonly #options: VersionsOptions;
  readonly #repository: Repository;
  readonly #tree: TrialTree;
  /** The change as its author sees it. */
  hunks: readonly Hunk[] = [];
  /** The version whose sources were built last, with the output of that build if it failed. */
  #built: { readonly name: string; readonly failure: string | undefined } | undefined;

  constructor(options: VersionsOptions) {
    this.#options = options;
    this.#repository = new Repository(options.ref);
    this.#tree = new TrialTree(this.#repository);
  }

  get root(): string {
    return this.#repository.root;
  }

  get canBuild(): boolean {
    return this.#options.build !== undefined;
  }

  unpack(): void {
    this.#tree.unpack();
    const reports = `${this.#toRepository(this.#options.reports)}/`;
    const paths = this.#repository.listChanged().filter((path) => !path.startsWith(reports) && !isAcceptedFile(path));
    this.hunks = this.#listHunks(paths);
  }

  /** Equal hunks give an equal name. */
  name(hunks: readonly Hunk[]): string {
    if (hunks.length === 0) return "base";
    const keys = hunks
      .map((hunk) => `${findPath(hunk)} ${hunk.type} ${hunk.old.start} ${hunk.new.lines.join("")}`)
      .sort();
    return createHash("sha256").update(keys.join("\n")).digest("hex").slice(0, 12);
  }

  /** Puts a version into the temporary folder. @returns its working directory. @throws {BrokenVersion} if its build fails. */
  async provide(hunks: readonly Hunk[], { needsBuilds }: Pick<SearchSpace, "needsBuilds">): Promise<string> {
    const { build, hasCommands, signal } = this.#options;
    const sources = needsBuilds ? hunks : [];
    const name = sources.length === 0 ? "base" : `built-${this.name(sources)}`;
    if (build !== undefined && this.#built?.name !== name) {
      this.#tree.switchTo(name, applyHunks(sources));
      this.#built = { name, failure: await this.#tree.build(build, signal) };
    }
    if (this.#built?.failure !== undefined)
      throw new BrokenVersion(
        `does not build with "${maskSecrets(build?.command ?? "")}": ${quoteOutput(this.#built.failure)}`,
      );
    this.#tree.switchTo(needsBuilds ? name : this.name(hunks), applyHunks(hunks));
    this.#tree.providePackages(needsBuilds || hasCommands ? "copied" : "linked");
    return this.#tree.locate(realpathSync("."));
  }

  /** Of these files, which a run has loaded: those that git does not have, and so a build must have written. */
  listBuilt(loaded: readonly string[]): string[] {
    const sources = new Set([...this.#repository.listSources(), ...this.#repository.listCommitted()]);
    const paths = new Set(loaded.map((file) => this.#toRepository(file)));
    const isCopied = (path: string): boolean =>
      this.#repository.copiedSubmodules.some((submodule) => path.startsWith(`${submodule.path}/`));
    return [...paths].filter(
      (path) => !sources.has(path) && !isCopied(path) && !/^\.\.\/|^\w:|(?:^|\/)node_modules\//.test(path),
    );
  }

  /**
   * The hunks of the files that runs load, so that no version needs a build. Programs also read migrations and other data, and a
   * command may run any file, so only the sources of built code are left out.
   *
   * @returns `undefined` if built code cannot be traced back to its sources.
   */
  async findLoadedSpace(loaded: readonly string[]): Promise<SearchSpace | undefined> {
    await this.provide([], { needsBuilds: false });
    const built = this.#listHunks(this.listBuilt(loaded));
    const roots = { old: this.#tree.locate(this.root), new: this.root };
    const sources = traceToSources(built, { sources: this.hunks, roots });
    if (sources === undefined && this.canBuild) return undefined;
    const paths = new Set(loaded.map((file) => this.#toRepository(file)));
    const compiled = new Set([...(sources?.values() ?? [])].flat().map(({ file }) => file));
    const direct = this.#listLive().filter((hunk) => !compiled.has(hunk.file) || paths.has(findPath(hunk)));
    return {
      graph: new HunkGraph(sortHunks([...direct, ...built])),
      needsBuilds: false,
      sources: sources ?? new Map(),
    };
  }

  findSourceSpace(): SearchSpace {
    return { graph: new HunkGraph(sortHunks(this.#listLive())), needsBuilds: true, sources: new Map() };
  }

  /** What the base has from the branch, although its own would differ. @param loaded  The files that runs have loaded. */
  listBorrowed(loaded: readonly string[]): Borrowed {
    const { hasCommands } = this.#options;
    const packages = listPackageChanges(this.hunks);
    const submodules = this.#repository.copiedSubmodules.flatMap(({ path, change }) =>
      change === undefined ? [] : `submodule ${path} ${change}`,
    );
    const show = (changes: readonly PackageChange[]): string[] => [
      ...new Set(changes.map(({ text }) => maskSecrets(text))),
    ];
    return {
      used: [...show(packages.filter((change) => isLoaded(change, loaded))), ...submodules],
      // A build may bundle a package, and the files that a command loads are not recorded.
      unseen: [
        ...(hasCommands || this.canBuild ? show(packages) : []),
        ...listUnreadLists(this.hunks, { hasCommands }),
      ],
    };
  }

  remove(): void {
    this.#tree.remove();
  }

  #listLive(): Hunk[] {
    return this.hunks.filter((hunk) => !INERT_FILE.test(findPath(hunk)) && !isLockFile(findPath(hunk)));
  }

  #listHunks(paths: readonly string[]): Hunk[] {
    const hunks = listHunks(paths, (side, path) =>
      side === "old" ? this.#tree.readBase(path) : readFile(join(this.root, path)),
    );
    if (hunks.length <= HUNKS_MAX) return hunks;
    throw new BlameObstacle(
      `The change has ${formatCount(hunks.length)} hunks, and the limit is ${formatCount(HUNKS_MAX)}. Give --base a nearer commit.`,
    );
  }

  #toRepository(path: string): string {
    return relative(this.root, resolve(realpathSync("."), path));
  }
}

/** Old code usually runs with new migrations and settings, so those come first. */
function sortHunks(hunks: readonly Hunk[]): Hunk[] {
  return hunks.toSorted((a, b) => Number(isCode(findPath(a))) - Number(isCode(findPath(b))));
}

function quoteOutput(output: string): string {
  const lines = output.split("\n").filter((line) => line.trim() !== "");
  const line = lines.find((text) => /error\b.*:/i.test(text)) ?? lines.at(-1) ?? "it printed nothing";
  return shorten(maskSecrets(line.trim()), 200);
}
