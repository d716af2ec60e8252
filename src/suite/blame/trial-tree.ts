// One copy of the project in a temporary folder, which holds each version of the code in turn.
//
// The loader caches code by its path. So the copy gets another name for each version, which costs nothing even in a large project,
// while the packages are links to those of the working tree and stay loaded.
import { spawn } from "node:child_process";
import { once } from "node:events";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { basename, delimiter, dirname, isAbsolute, join, relative, sep } from "node:path";
import { stripVTControlCharacters } from "node:util";
import type { Repository } from "./repository.ts";

const OUTPUT_KEPT = 16_384;
/** Programs read these although git ignores them. */
const ENV_FILE = /^\.env\b|\.env$/;

/** The content of files by their paths from the root; `undefined` for a file that must not exist. */
export type Contents = ReadonlyMap<string, Buffer | undefined>;

export interface Build {
  readonly command: string;
  /** The real path of the folder in which it runs, in the working tree. */
  readonly folder: string;
}

export class TrialTree {
  readonly #repository: Repository;
  readonly #temporary = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), "faultline-base-")));
  #folder = join(this.#temporary, "base");
  /** What the base has in each file that was overwritten. */
  readonly #originals = new Map<string, Buffer | undefined>();
  #packageFolders: readonly string[] = [];
  /** Links between places of the copy. Windows stores them with absolute paths, so they are renewed with its name. */
  readonly #innerLinks = new Map<string, string>();
  #packages: "none" | "linked" | "copied" = "none";

  constructor(repository: Repository) {
    this.#repository = repository;
  }

  unpack(): void {
    const repository = this.#repository;
    const { root } = repository;
    repository.unpack(this.#folder);
    const unversioned = [
      ...repository.listSubmodules(),
      ...repository.listIgnored().filter((file) => ENV_FILE.test(basename(file))),
    ];
    for (const path of unversioned.filter((own) => fs.existsSync(join(root, own))))
      fs.cpSync(join(root, path), join(this.#folder, path), {
        recursive: true,
        filter: (own) => basename(own) !== ".git",
      });
    const manifests = repository.listSources().filter((file) => basename(file) === "package.json");
    const folders = new Set([".", relative(root, fs.realpathSync(".")) || ".", ...manifests.map(dirname)]);
    this.#packageFolders = [...folders].map((folder) => join(folder, "node_modules"));
    const outer = listPackageFolders(dirname(root)).find((folder) => fs.existsSync(folder));
    if (outer !== undefined) fs.symlinkSync(outer, join(this.#temporary, "node_modules"), "junction");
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
    const folder = join(this.#temporary, name);
    if (folder === this.#folder) return;
    fs.renameSync(this.#folder, folder);
    this.#folder = folder;
    for (const [path, target] of this.#innerLinks) this.#linkInside(path, target);
    for (const file of contents.keys()) this.#originals.set(file, this.readBase(file));
    for (const [file, original] of this.#originals) {
      const bytes = contents.has(file) ? contents.get(file) : original;
      const path = join(folder, file);
      const stats = [join(this.#repository.root, file), path].map((own) => fs.statSync(own, { throwIfNoEntry: false }));
      // A write would follow a link out of the copy.
      fs.rmSync(path, { force: true });
      if (bytes === undefined) continue;
      fs.mkdirSync(dirname(path), { recursive: true });
      fs.writeFileSync(path, bytes, { mode: (stats[0] ?? stats[1])?.mode });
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
    const env = { ...process.env, PATH: [...tools, process.env["PATH"]].join(delimiter) };
    const hasGroup = process.platform !== "win32";
    const child = spawn(command, { cwd, env, shell: true, detached: hasGroup, stdio: ["ignore", "pipe", "pipe"] });
    let output = "";
    for (const stream of [child.stdout, child.stderr])
      stream.on("data", (chunk: Buffer) => (output = (output + chunk.toString()).slice(-OUTPUT_KEPT)));
    try {
      const [code] = (await once(child, "close", { signal })) as [number | null];
      return code === 0 ? undefined : stripVTControlCharacters(output).replaceAll(cwd + sep, "");
    } finally {
      const isRunning = child.exitCode === null && child.signalCode === null;
      if (isRunning && child.pid !== undefined) process.kill(hasGroup ? -child.pid : child.pid, "SIGKILL");
    }
  }

  /** One link to `node_modules` would make the base load the workspaces of the branch. So each package gets an entry of its own. */
  providePackages(how: "linked" | "copied"): void {
    if (how === this.#packages) return;
    this.#packages = how;
    this.#innerLinks.clear();
    for (const folder of this.#packageFolders) {
      if (!fs.existsSync(join(this.#repository.root, folder))) continue;
      fs.rmSync(join(this.#folder, folder), { recursive: true, force: true });
      this.#provideFolder(folder);
    }
  }

  #provideFolder(folder: string): void {
    const { root } = this.#repository;
    fs.mkdirSync(join(this.#folder, folder), { recursive: true });
    for (const name of fs.readdirSync(join(root, folder))) {
      const path = join(folder, name);
      if (name === ".cache" || !fs.existsSync(join(root, path))) continue;
      const real = fs.realpathSync(join(root, path));
      const target = relative(root, real);
      const isInside = !target.startsWith("..") && !isAbsolute(target);
      const isWorkspace = isInside && !target.split(sep).includes("node_modules");
      const isCopied = isInside && this.#packages === "copied";
      if (name.startsWith("@")) this.#provideFolder(path);
      else if (isWorkspace || (isCopied && target !== path)) this.#linkInside(path, target);
      else if (isCopied || !fs.statSync(real).isDirectory())
        fs.cpSync(real, join(this.#folder, path), { recursive: true, verbatimSymlinks: true });
      else fs.symlinkSync(real, join(this.#folder, path), "junction");
    }
  }

  #linkInside(path: string, target: string): void {
    const link = join(this.#folder, path);
    if (fs.lstatSync(link, { throwIfNoEntry: false }) !== undefined) fs.unlinkSync(link);
    fs.symlinkSync(relative(dirname(link), join(this.#folder, target)), link, "junction");
    this.#innerLinks.set(path, target);
  }

  remove(): void {
    fs.rmSync(this.#temporary, { recursive: true, force: true, maxRetries: 3 });
  }
}

/** @returns `undefined` if there is no such regular file. */
export function readFile(path: string): Buffer | undefined {
  return fs.existsSync(path) && fs.statSync(path).isFile() ? fs.readFileSync(path) : undefined;
}

/** The `node_modules` of a folder, and of each folder above it. */
function listPackageFolders(folder: string): string[] {
  return [join(folder, "node_modules"), ...(dirname(folder) === folder ? [] : listPackageFolders(dirname(folder)))];
}
