import { dirname } from "node:path/posix";
import { isBelow } from "../../../../data/folders.ts";
import type { SimFile } from "../../../disk/sim-file.ts";
import type { Volume } from "../../../disk/volume.ts";
import type { NodeProcess } from "../node-process.ts";
import { Errno } from "./errors.ts";
import { DIRECTORY, RealFiles, type RealEntry } from "./real-files.ts";

/** Linux's limits on one name, and on the symbolic links of one path. */
const NAME_MAX = 255;
const LINKS_MAX = 40;
/** Disk prefixes for paths outside the program's folder. */
const ELSEWHERE: ReadonlySet<string> = new Set(["@", "@project"]);

/** The first working directory of a process, which its workers share. */
const ROOTS = new WeakMap<Volume, string>();

/** A name in an existing directory. */
export interface Place {
  /** Absolute, without the node's own symbolic links. */
  readonly path: string;
  /** Path on the disk. */
  readonly key: string;
  /** `undefined` if nothing has the name. */
  readonly kind: RealEntry["kind"] | "socket" | undefined;
  /** Its file on the node's disk. */
  readonly file: SimFile | undefined;
  /** The real file of this name, even if the node has replaced or removed it. */
  readonly real: RealEntry | undefined;
  /** True for a directory that shows real files. */
  readonly isMerged: boolean;
  readonly parent: Place | undefined;
}

/**
 * Names that a process sees: those of its node's disk, and below them the real files of its project and packages.
 *
 * Paths on the disk are relative to the program's folder (`data/orders.json`), so runs do not depend on its location.
 * All others begin with `@`: `@/tmp/upload`.
 */
export class FileTree {
  readonly real: RealFiles;
  readonly #volume: Volume;
  readonly #process: NodeProcess;
  /** Folder of the program. */
  readonly #root: string;

  constructor(process: NodeProcess, volume: Volume) {
    this.real = new RealFiles(process);
    this.#volume = volume;
    this.#process = process;
    this.#root = ROOTS.get(volume) ?? process.cwd;
    ROOTS.set(volume, this.#root);
  }

  /**
   * Resolves a path as the kernel does.
   *
   * @param follows  Follow a symbolic link at the last name, too.
   * @returns the code of the error if its directory cannot be reached.
   */
  search(path: string, follows = true): Place | string {
    const given = this.#process.border.normalize(path);
    if (given === "") return "ENOENT";
    const top = this.#place("/", undefined, DIRECTORY);
    const rest = splitNames(given.startsWith("/") ? given : `${this.#process.cwd}/${given}`);
    const wantsDirectory = given.endsWith("/");
    let place = top;
    let links = 0;
    for (let name = rest.pop(); name !== undefined; name = rest.pop()) {
      if (place.kind !== "directory") return place.kind === undefined ? "ENOENT" : "ENOTDIR";
      if (Buffer.byteLength(name) > NAME_MAX) return "ENAMETOOLONG";
      if (name === "." || name === "..") {
        if (name === "..") place = place.parent ?? place;
        continue;
      }
      const staysAtLink = rest.length === 0 && !follows && !wantsDirectory;
      const next = this.child(place, name, { staysAtLink, isPassage: rest.includes("node_modules") });
      const target = next.file?.attributes?.target;
      if (target === undefined || staysAtLink) place = next;
      else {
        if (++links > LINKS_MAX) return "ELOOP";
        if (target.startsWith("/")) place = top;
        rest.push(...splitNames(target));
      }
    }
    return wantsDirectory && place.kind !== undefined && place.kind !== "directory" ? "ENOTDIR" : place;
  }

  /** As {@link search}. @throws {Errno} */
  locate(given: string, follows = true): Place {
    const place = this.search(given, follows);
    if (typeof place === "string") throw new Errno(place);
    return place;
  }

  /** As {@link locate}, for a name that must exist. */
  get(given: string, follows = true): Place {
    const place = this.locate(given, follows);
    if (place.kind === undefined) throw new Errno("ENOENT");
    return place;
  }

  /** @param options.isPassage  True on the way to a package, which may lie in a folder that is otherwise hidden. */
  child(parent: Place, name: string, { staysAtLink = true, isPassage = false } = {}): Place {
    const joined = parent.path === "/" ? `/${name}` : `${parent.path}/${name}`;
    const path = this.#process.border.resolveAlias(joined);
    if (!parent.isMerged) return this.#place(path, parent, undefined);
    const real = (staysAtLink ? this.real.findLink(path) : undefined) ?? this.real.find(path);
    return this.#place(path, parent, real ?? (isPassage && !this.real.isVisible(path) ? DIRECTORY : undefined));
  }

  /** Names in a directory, in order. */
  list({ path, key, isMerged }: Place): string[] {
    const names = new Set(isMerged ? this.real.list(path) : []);
    for (const name of this.#volume.list(key) ?? []) {
      if (this.#volume.get(key === "" ? name : `${key}/${name}`)?.attributes?.kind === "whiteout") names.delete(name);
      else if (key !== "" || !ELSEWHERE.has(name)) names.add(name);
    }
    return [...names].sort();
  }

  /** The path without any symbolic link. */
  resolveLinks(place: Place): string {
    if (place.file === undefined || place.parent === undefined) return this.real.resolveLinks(place.path);
    // The parent of a folder that was reached by an alias is no part of its path.
    if (dirname(place.path) !== place.parent.path) return place.path;
    const directory = this.resolveLinks(place.parent);
    return `${directory === "/" ? "" : directory}${place.path.slice(dirname(place.path).replace(/\/$/, "").length)}`;
  }

  #place(path: string, parent: Place | undefined, real: RealEntry | undefined): Place {
    const key = this.#toKey(path);
    const file = this.#volume.get(key);
    if (file === undefined) {
      // A power loss can keep the files of a directory, and lose its own entry.
      const kind = this.#volume.list(key) === undefined ? real?.kind : "directory";
      return { path, key, kind, file, real, isMerged: real?.kind === "directory", parent };
    }
    const { kind = "file", isMerged = false } = file.attributes ?? {};
    if (kind === "whiteout") return { path, key, kind: undefined, file: undefined, real, isMerged, parent };
    return { path, key, kind, file, real, isMerged, parent };
  }

  #toKey(path: string): string {
    const root = this.#root;
    const { project } = this.real;
    if (path === root) return "";
    if (root === "/" && isBelow(path, project)) return `@project${path.slice(project.length)}`;
    return isBelow(path, root) ? path.slice(root.length).replace(/^\//, "") : `@${path === "/" ? "" : path}`;
  }
}

/** The names of a path, last first. */
function splitNames(path: string): string[] {
  return path
    .split("/")
    .filter((name) => name !== "")
    .reverse();
}
