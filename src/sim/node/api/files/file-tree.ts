import type { Stats } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import type { DiskNow } from "../../../../system/ports/disk.ts";
import type { NodeProcess, Outside } from "../node-process.ts";
import type { Steps } from "./steps.ts";

/** The real module, for files of this machine. */
const fs = createRequire(import.meta.url)("node:fs") as typeof import("node:fs");

/** Markers on the node's disk for a deleted real file and for an empty directory, like whiteouts of overlayfs. */
const REMOVED = ".wh.";
const DIRECTORY = ".wh..dir";

/** Directories that every machine has. */
const GIVEN: ReadonlySet<string> = new Set(["/", "/tmp", "/home", "/home/node"]);

/** Disk prefixes for paths outside the program's folder. */
const ELSEWHERE: ReadonlySet<string> = new Set(["@", "@project"]);

export interface Entry {
  readonly isDirectory: boolean;
  readonly size: number;
  /** True for a file of this machine, false for one of the node. */
  readonly isReal: boolean;
}

/**
 * Files that a process sees: those of its node's disk, and below them the real files of its project and packages. All
 * writes go to the disk, and files of this machine never change.
 *
 * Paths on the disk are relative to the program's folder (`data/orders.json`), so runs do not depend on its location.
 * All others begin with `@`: `@/tmp/upload`.
 */
export class FileTree {
  readonly disk: DiskNow;
  readonly #outside: Outside;
  /** Folder of the program. */
  readonly #root: string;
  /** Folder from which the simulation was started. */
  readonly #project: string;
  /** Folders whose real files the process can read. */
  readonly #visible: readonly string[];

  constructor({ env, outside, cwd, programFolder = cwd }: NodeProcess, disk: DiskNow = env.disk.now as DiskNow) {
    this.disk = disk;
    this.#outside = outside;
    this.#root = cwd;
    this.#project = outside(() => process.cwd());
    const own = [cwd, programFolder].filter((folder) => folder !== "/");
    this.#visible = [this.#project, ...outside(() => own.map(findRepository))];
  }

  /** Maps an absolute path to its path on the disk. */
  toDiskPath(path: string): string {
    if (path === this.#root) return "";
    if (isBelow(this.#project, path) && this.#root === "/") return `@project${path.slice(this.#project.length)}`;
    return isBelow(this.#root, path)
      ? path.slice(this.#root.length).replace(/^\//, "")
      : `@${path === "/" ? "" : path}`;
  }

  find(path: string): Entry | undefined {
    const key = this.toDiskPath(path);
    const size = key === "" ? undefined : this.disk.size(key);
    if (size !== undefined) return { isDirectory: false, size, isReal: false };
    const below = key === "" ? "" : `${key}/`;
    if (this.disk.paths().some((other) => other.startsWith(below) && !isRemoval(other)))
      return { isDirectory: true, size: 4_096, isReal: false };
    const real = this.#isHidden(path) ? undefined : this.#real(path);
    if (real !== undefined) return { isDirectory: real.isDirectory(), size: real.size, isReal: true };
    // Folders above the project exist, and are empty, so that a run does not depend on its neighbours.
    const isGiven = GIVEN.has(path) || [this.#root, ...this.#visible].some((folder) => isBelow(path, folder));
    return isGiven ? { isDirectory: true, size: 4_096, isReal: false } : undefined;
  }

  /** Reads a file from the layer that its entry names. */
  *read(path: string, { isReal }: Entry): Steps<Buffer> {
    if (isReal) return this.#outside(() => fs.readFileSync(path));
    const bytes = (yield ["read", this.toDiskPath(path)]) as Uint8Array | undefined;
    return Buffer.from(bytes ?? []);
  }

  /** Reads synchronously, for a caller that has already waited for the disk. */
  readNow(path: string): Buffer {
    const bytes = this.disk.read(this.toDiskPath(path));
    return bytes === undefined ? this.#outside(() => fs.readFileSync(path)) : Buffer.from(bytes);
  }

  /** Names in a directory, in order. */
  list(path: string): string[] {
    const key = this.toDiskPath(path);
    const below = key === "" ? "" : `${key}/`;
    const names = new Set(this.#isHidden(path) || !this.#isVisible(path) ? [] : this.#outside(() => namesIn(path)));
    const removed = new Set<string>();
    for (const other of this.disk.paths()) {
      if (!other.startsWith(below)) continue;
      const rest = other.slice(below.length);
      const name = rest.split("/", 1)[0] as string;
      if (!name.startsWith(REMOVED)) {
        if (!isRemoval(other) && (key !== "" || !ELSEWHERE.has(name))) names.add(name);
      } else if (rest !== DIRECTORY) removed.add(name.slice(REMOVED.length));
    }
    for (const name of removed) if (this.disk.size(this.toDiskPath(join(path, name))) === undefined) names.delete(name);
    return [...names].sort();
  }

  /** Resolves the symbolic links of a real file. */
  realPath(path: string): string {
    return this.#outside(() => fs.realpathSync(path));
  }

  *remove(path: string, { isReal }: Entry): Steps<void> {
    if (!isReal) yield ["remove", this.toDiskPath(path)];
    yield* this.hideReal(path);
  }

  /** Hides a real file with a whiteout. */
  *hideReal(path: string): Steps<void> {
    if (this.#real(path) !== undefined) yield ["write", this.#removalOf(path), new Uint8Array(0)];
  }

  *makeDirectory(path: string): Steps<void> {
    yield ["write", this.#markOf(path), new Uint8Array(0)];
  }
  *removeDirectory(path: string): Steps<void> {
    if (this.disk.size(this.#markOf(path)) !== undefined) yield ["remove", this.#markOf(path)];
    yield* this.hideReal(path);
  }

  #markOf(path: string): string {
    const key = this.toDiskPath(path);
    return key === "" ? DIRECTORY : `${key}/${DIRECTORY}`;
  }
  #removalOf(path: string): string {
    const key = this.toDiskPath(path);
    const directory = dirname(key);
    return `${directory === "." ? "" : `${directory}/`}${REMOVED}${key.slice(key.lastIndexOf("/") + 1)}`;
  }

  /** True if it, or a directory above it, was removed. */
  #isHidden(path: string): boolean {
    for (let here = path; here !== dirname(here); here = dirname(here))
      if (this.toDiskPath(here) !== "" && this.disk.size(this.#removalOf(here)) !== undefined) return true;
    return false;
  }

  #isVisible(path: string): boolean {
    const isOwn = this.#visible.some((folder) => isBelow(folder, path));
    return isOwn || /\/node_modules(?:\/|$)/.test(path);
  }

  #real(path: string): Stats | undefined {
    return this.#isVisible(path) ? this.#outside(() => fs.statSync(path, { throwIfNoEntry: false })) : undefined;
  }
}

/** The nearest folder with a Git repository, else the outermost with a `package.json`, else the folder itself. */
function findRepository(folder: string): string {
  let outermost = folder;
  for (let here = folder; here !== dirname(here); here = dirname(here)) {
    if (fs.existsSync(join(here, ".git"))) return here;
    if (fs.existsSync(join(here, "package.json"))) outermost = here;
  }
  return outermost;
}

function isBelow(folder: string, path: string): boolean {
  return folder === "/" || path === folder || path.startsWith(`${folder}/`);
}

function isRemoval(key: string): boolean {
  const name = key.slice(key.lastIndexOf("/") + 1);
  return name.startsWith(REMOVED) && name !== DIRECTORY;
}

function namesIn(path: string): string[] {
  const stats = fs.statSync(path, { throwIfNoEntry: false });
  return stats?.isDirectory() === true ? fs.readdirSync(path) : [];
}
