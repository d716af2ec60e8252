// One copy of the project in a temporary folder, which holds each version of the code in turn.
//
// The loader caches code by its path. So the copy gets another name for each version, which costs nothing even in a large project,
// while the packages are links to those of the working tree and stay loaded.
//
// A build may write anywhere in the copy. So while it runs, no link leads from the copy into the working tree, or to a file outside.
import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import * as fs from "node:fs";
import { basename, delimiter, dirname, join, normalize, relative, resolve, sep } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { findInside, isLink, PrivateFolder, readEntry } from "./private-folder.ts";
import { withoutGitPlaces, type Repository } from "./repository.ts";

const OUTPUT_KEPT = 16_384;
/** Programs read these although git ignores them. */
const ENV_FILE = /^\.env\b|\.env$/;
const IS_WINDOWS = process.platform === "win32";

/** The content of files by their paths from the root; `undefined` for a file that must not exist. */
export type Contents = ReadonlyMap<string, Buffer | undefined>;

export interface Build {
  readonly command: string;
  /** The real path of the folder in which it runs, in the working tree. */
  readonly folder: string;
}

export class TrialTree {
  readonly #repository: Repository;
  readonly #temporary = new PrivateFolder();
  #folder = join(this.#temporary.path, "base");
  /** What the base has in each file that was overwritten. */
  readonly #originals = new Map<string, Buffer | undefined>();
  /** The files of the base. */
  #committed: ReadonlySet<string> = new Set();
  /** The files of all versions, and the folders above them. */
  #versioned: ReadonlySet<string> = new Set();
  #packageFolders: readonly string[] = [];
  /** Links between folders of the copy. Windows stores them with absolute paths, so they are renewed with its name. */
  readonly #junctions = new Map<string, string>();
  #packages: "none" | "linked" | "copied" = "none";
  #builder: ChildProcess | undefined;

  constructor(repository: Repository) {
    this.#repository = repository;
  }

  unpack(): void {
    const repository = this.#repository;
    const { root } = repository;
    repository.unpack(this.#temporary.claim(this.#folder));
    const sources = repository.listSources().map((file) => normalize(file));
    this.#committed = new Set(repository.listCommitted().map((file) => normalize(file)));
    this.#versioned = new Set([...this.#committed, ...sources].flatMap((file) => [file, ...listParents(file)]));

    for (const path of this.#committed)
      if (isLink(join(this.#folder, path))) this.#provideLink(path, fs.readlinkSync(join(this.#folder, path)));
    const unversioned = [
      ...repository.copiedSubmodules.map(({ path }) => path),
      ...repository.listIgnored().filter((file) => ENV_FILE.test(basename(file))),
    ];
    for (const path of unversioned)
      if (fs.existsSync(join(root, path)) && !this.#hasFileAbove(path)) this.#copy(normalize(path));

    const manifests = sources.filter((file) => basename(file) === "package.json" && !isInPackages(file));
    const folders = new Set([".", relative(root, fs.realpathSync(".")) || ".", ...manifests.map(dirname)]);
    this.#packageFolders = [...folders].map((folder) => join(folder, "node_modules"));
    const outer = listPackageFolders(dirname(root)).find((folder) => fs.existsSync(folder));
    if (outer !== undefined)
      fs.symlinkSync(outer, this.#temporary.claim(join(this.#temporary.path, "node_modules")), "junction");
  }

  /** The place in the copy of a real path in the working tree. */
  locate(path: string): string {
    return join(this.#folder, relative(this.#repository.root, path));
  }

  readBase(file: string): Buffer | undefined {
    return this.#originals.has(file) ? this.#originals.get(file) : readFile(join(this.#folder, file));
  }

  /** Makes the copy the base with these files. @param name  Equal names must mean equal contents. */
  switchTo(name: string, contents: Contents): void {
    const folder = join(this.#temporary.path, name);
    if (folder === this.#folder) return;
    this.#temporary.rename(this.#folder, folder);
    this.#folder = folder;
    for (const [path, target] of this.#junctions) if (isLink(join(folder, path))) this.#linkInside(path, target);
    for (const file of contents.keys()) this.#originals.set(file, this.readBase(file));

    const files = [...this.#originals].map(([file, original]) => ({
      file,
      bytes: contents.has(file) ? contents.get(file) : original,
      mode: readMode(join(this.#repository.root, file)) ?? readMode(join(folder, file)),
      isNew: original === undefined,
    }));
    for (const { file } of files)
      if (readEntry(join(folder, file))?.isDirectory() === false) this.#temporary.remove(join(folder, file));
    // If a change replaces the file `notes` by `notes/a`, a version may have only the hunk that adds. The base then keeps its place.
    for (const { file, bytes, mode } of files.sort((a, b) => Number(a.isNew) - Number(b.isNew))) {
      if (bytes === undefined || this.#hasFileAbove(file) || hasFiles(join(folder, file))) continue;
      fs.writeFileSync(this.#claim(file), bytes, { mode });
    }
  }

  /**
   * A build may write into its packages, as `prisma generate` does, so it gets copies of them.
   *
   * @returns the end of its output if it fails.
   */
  async build({ command, folder }: Build, signal: AbortSignal): Promise<string | undefined> {
    this.providePackages("copied");
    signal.throwIfAborted();
    const cwd = this.locate(folder);
    const tools = listPackageFolders(cwd).map((packages) => join(packages, ".bin"));
    const env = {
      ...withoutGitPlaces(process.env),
      PATH: [...tools, process.env["PATH"]].join(delimiter),
      GIT_CEILING_DIRECTORIES: this.#temporary.path,
    };
    const child = spawn(command, { cwd, env, shell: true, detached: !IS_WINDOWS, stdio: ["ignore", "pipe", "pipe"] });
    this.#builder = child;
    let output = "";
    for (const stream of [child.stdout, child.stderr])
      stream.on("data", (chunk: Buffer) => (output = (output + chunk.toString()).slice(-OUTPUT_KEPT)));
    try {
      const [code] = (await once(child, "close", { signal })) as [number | null];
      return code === 0 ? undefined : stripVTControlCharacters(output).replaceAll(cwd + sep, "");
    } finally {
      this.#stopBuild();
    }
  }

  /** One link to `node_modules` would make the base load the workspaces of the branch. So each package gets an entry of its own. */
  providePackages(how: "linked" | "copied"): void {
    if (how === this.#packages) return;
    this.#packages = how;
    for (const folder of this.#packageFolders)
      if (fs.existsSync(join(this.#repository.root, folder)) && !this.#hasFileAbove(folder))
        this.#provideFolder(folder);
  }

  remove(): void {
    this.#stopBuild();
    this.#temporary.destroy();
  }

  #stopBuild(): void {
    const { pid, exitCode, signalCode } = this.#builder ?? {};
    this.#builder = undefined;
    if (pid !== undefined && exitCode === null && signalCode === null) process.kill(IS_WINDOWS ? pid : -pid, "SIGKILL");
  }

  /** The files that git has in a package, such as a vendored one, stay those of the version. The working tree adds the rest. */
  #provideFolder(folder: string): void {
    const { root } = this.#repository;
    const own = join(this.#folder, folder);
    if (readEntry(own)?.isDirectory() !== true) fs.mkdirSync(this.#claim(folder));
    for (const name of fs.readdirSync(own))
      if (!this.#versioned.has(join(folder, name))) this.#temporary.remove(join(own, name));

    for (const name of fs.readdirSync(join(root, folder))) {
      const path = join(folder, name);
      if (name === ".cache" || this.#committed.has(path) || !fs.existsSync(join(root, path))) continue;
      const isFolder = readEntry(join(root, path))?.isDirectory() === true;
      if (name.startsWith("@") || (isFolder && this.#versioned.has(path))) this.#provideFolder(path);
      else this.#providePackage(path);
    }
  }

  #providePackage(path: string): void {
    const { root } = this.#repository;
    const real = fs.realpathSync(join(root, path));
    const target = findInside(root, real);
    const isCopied = target !== undefined && this.#packages === "copied";
    if (!fs.statSync(real).isDirectory()) fs.copyFileSync(real, this.#claim(path));
    else if (target !== undefined && target !== path && (isCopied || !isInPackages(target)))
      this.#linkInside(path, target);
    else if (isCopied) this.#copy(path);
    else fs.symlinkSync(real, this.#claim(path), "junction");
  }

  /** Copies a file, a link or a folder of the working tree. */
  #copy(path: string): void {
    const { root } = this.#repository;
    const links: string[] = [];
    const filter = (source: string): boolean => {
      if (!isLink(source)) return basename(source) !== ".git";
      // On Windows, the path has the prefix `\\?\`.
      links.push(relative(root, source.replace(/^\\\\\?\\/, "")));
      return false;
    };
    if (filter(join(root, path))) fs.cpSync(join(root, path), this.#claim(path), { recursive: true, filter });
    for (const link of links) this.#provideLink(link, fs.readlinkSync(join(root, link)));
  }

  /**
   * A link to a place that the copy has leads there. A link to any other file becomes a copy of that file. A folder outside the working
   * tree may be of any size and need its neighbours, so it stays linked.
   */
  #provideLink(path: string, text: string): void {
    const { root } = this.#repository;
    const named = resolve(root, dirname(path), text);
    const real = fs.existsSync(named) ? fs.realpathSync(named) : undefined;
    const target = findInside(root, named) ?? (real === undefined ? undefined : findInside(root, real));
    const isFile = real !== undefined && fs.statSync(real).isFile();
    if (target !== undefined && (!isFile || this.#isInCopy(target))) this.#linkInside(path, target);
    else if (real === undefined) this.#temporary.remove(join(this.#folder, path));
    else if (isFile) fs.copyFileSync(real, this.#claim(path));
    else fs.symlinkSync(real, this.#claim(path), "junction");
  }

  /** True if the path, or a link or a submodule above it, is a part of some version or of the packages. */
  #isInCopy(path: string): boolean {
    const isWhole = (folder: string): boolean => this.#committed.has(folder);
    return this.#versioned.has(path) || isInPackages(path) || listParents(path).some(isWhole);
  }

  #linkInside(path: string, target: string): void {
    const isJunction = IS_WINDOWS && readMode(join(this.#repository.root, target)) === undefined;
    const link = this.#claim(path);
    fs.symlinkSync(relative(dirname(link), join(this.#folder, target)) || ".", link, isJunction ? "junction" : "file");
    if (isJunction) this.#junctions.set(path, target);
  }

  /** True if the copy has a file in the place of a folder above the path. */
  #hasFileAbove(path: string): boolean {
    return listParents(path).some((folder) => readMode(join(this.#folder, folder)) !== undefined);
  }

  #claim(path: string): string {
    return this.#temporary.claim(join(this.#folder, path));
  }
}

/** @returns `undefined` if there is no such regular file. */
export function readFile(path: string): Buffer | undefined {
  return readMode(path) === undefined ? undefined : fs.readFileSync(path);
}

/** @returns `undefined` if there is no such regular file. */
function readMode(path: string): number | undefined {
  const stats = fs.existsSync(path) ? fs.statSync(path) : undefined;
  return stats?.isFile() === true ? stats.mode : undefined;
}

/** False for a folder that has only empty folders. */
function hasFiles(path: string): boolean {
  const entry = readEntry(path);
  if (entry?.isDirectory() !== true) return entry !== undefined;
  return fs.readdirSync(path).some((name) => hasFiles(join(path, name)));
}

function isInPackages(path: string): boolean {
  return path.split(sep).includes("node_modules");
}

/** The folders above a relative path. */
function listParents(path: string): string[] {
  const parent = dirname(path);
  return parent === "." ? [] : [parent, ...listParents(parent)];
}

/** The `node_modules` of a folder, and of each folder above it. */
function listPackageFolders(folder: string): string[] {
  return [join(folder, "node_modules"), ...(dirname(folder) === folder ? [] : listPackageFolders(dirname(folder)))];
}
