import { isBelow } from "../../../../data/folders.ts";
import type { Attributes, FileKind } from "../../../disk/attributes.ts";
import type { SimFile } from "../../../disk/sim-file.ts";
import type { Volume, VolumeDisk } from "../../../disk/volume.ts";
import type { NodeProcess } from "../node-process.ts";
import { ChangeFeed } from "./change-feed.ts";
import { Errno } from "./errors.ts";
import { FileTree, type Place } from "./file-tree.ts";
import { inspectPlace } from "./stats.ts";

export const READ = 4;
export const WRITE = 2;
/** Real files that are part of a program, and no data of an earlier real run. */
const CODE = /\/node_modules\/|\.(?:[cm]?[jt]sx?|map|node|wasm)$|\/(?:package\.json|\.env[^/]*)$/;

/** The system calls of one process that act on names. They throw {@link Errno}, or the disk's own error. */
export class FileSystem {
  readonly process: NodeProcess;
  readonly volume: Volume;
  readonly tree: FileTree;
  readonly changes: ChangeFeed;
  readonly #noted = new Set<string>();
  static readonly #known = new WeakMap<NodeProcess, FileSystem>();

  private constructor(process: NodeProcess) {
    this.process = process;
    this.volume = (process.env.disk as VolumeDisk).openVolume(process.scheduler);
    this.tree = new FileTree(process, this.volume);
    this.changes = ChangeFeed.of(this.volume);
  }

  static of(process: NodeProcess): FileSystem {
    const system = FileSystem.#known.get(process) ?? new FileSystem(process);
    FileSystem.#known.set(process, system);
    return system;
  }

  /** True if the node's disk is not empty. */
  static hasFiles({ env, scheduler }: NodeProcess): boolean {
    return (env.disk as VolumeDisk).openVolume(scheduler).list("") !== undefined;
  }

  /** The node's wall time. */
  now(): number {
    return this.process.env.clock.wall();
  }

  /** Finds an existing name. */
  get(path: string, follows = true): Place {
    return this.noteSurvivor(this.tree.get(path, follows));
  }

  /** Records that a wiped node still finds a real file. */
  noteSurvivor(place: Place): Place {
    if (this.volume.wasWiped && place.file === undefined && place.kind === "file") this.#noteReal(place);
    return place;
  }

  /** @param bits  {@link READ}, {@link WRITE}, and 1 for execution. The process owns every file, and is not root. */
  checkAccess(place: Place, bits: number): void {
    const mode = place.file?.attributes?.mode ?? (place.kind === "directory" ? 0o700 : 0o600);
    if (((mode >> 6) & bits) !== bits) throw new Errno("EACCES");
  }

  /** Creates a name of any kind. The mode is reduced by the umask. */
  create(place: Place, kind: FileKind, { mode = 0o777, target }: { mode?: number; target?: string } = {}): SimFile {
    if (place.kind !== undefined) throw new Errno("EEXIST");
    this.#checkParent(place);
    const attributes = this.#newAttributes(kind, target === undefined ? mode & ~this.process.umask : mode);
    const file = this.volume.create(place.key, target === undefined ? attributes : { ...attributes, target });
    this.#onNameChange(place);
    return file;
  }

  link(from: string, to: string): void {
    const source = this.get(from, false);
    const place = this.tree.locate(to, false);
    if (place.kind !== undefined) throw new Errno("EEXIST");
    if (source.kind === "directory") throw new Errno("EPERM");
    this.#checkParent(place);
    this.volume.link(place.key, this.own(source));
    this.#onNameChange(place);
  }

  unlink(path: string): void {
    const place = this.get(path, false);
    if (place.kind === "directory") throw new Errno("EISDIR");
    this.#remove(place);
  }

  rmdir(path: string): void {
    const place = this.get(path, false);
    this.#clear(place);
    this.#remove(place);
  }

  rename(from: string, to: string): void {
    const source = this.get(from, false);
    const place = this.tree.locate(to, false);
    if (source.path === place.path || (source.file !== undefined && source.file === place.file)) return;
    if (source.kind === "directory" && isBelow(place.path, source.path)) throw new Errno("EINVAL");
    if (source.kind !== "directory" && place.kind === "directory") throw new Errno("EISDIR");
    this.#checkParent(source);
    this.#checkParent(place);
    if (source.kind === "directory" && place.kind !== undefined) this.#clear(place);
    this.#detach(source);
    this.volume.rename(source.key, place.key);
    if (source.real !== undefined) this.volume.create(source.key, this.#newAttributes("whiteout", 0));
    this.#onNameChange(source);
    this.#onNameChange(place);
  }

  /** Changes mode or times. */
  change(place: Place, changes: Partial<Pick<Attributes, "mode" | "atimeMs" | "mtimeMs">>): void {
    if (place.key === "" || place.kind === "device") return;
    Object.assign(this.attributesOf(this.own(place)), changes, { ctimeMs: this.now() });
    this.changes.emit("change", place.path);
  }

  /** The file of a name on the node's disk. A real file is copied up first. */
  own(place: Place): SimFile {
    const known = place.file ?? this.volume.get(place.key);
    if (known !== undefined) return known;
    const { kind, key, path, real, isMerged } = place;
    if (kind === undefined || kind === "device") throw new Errno(kind === undefined ? "ENOENT" : "EPERM");
    if (kind === "file") this.#noteReal(place);
    const target = real?.target === undefined ? {} : { target: real.target };
    const attributes = { ...inspectPlace(place), kind, isMerged, ...target };
    return this.volume.adopt(key, attributes, kind === "file" ? this.tree.real.read(path) : new Uint8Array(0));
  }

  /** Creates a name that counts as part of the image: it is durable at once, and no watcher sees it come. */
  adopt({ key }: Place, kind: "file" | "directory", bytes: Uint8Array): void {
    this.volume.adopt(key, this.#newAttributes(kind, kind === "file" ? 0o644 : 0o755), Uint8Array.from(bytes));
  }

  /** A file that only the port has seen gets its attributes now. */
  attributesOf(file: SimFile): Attributes {
    return (file.attributes ??= this.#newAttributes("file", 0o644));
  }

  /** Copies a name and all names below it to the disk, so that no real file belongs to it. */
  #detach(place: Place): void {
    const file = this.own(place);
    if (place.kind !== "directory" || !place.isMerged) return;
    for (const name of this.tree.list(place)) this.#detach(this.tree.child(place, name));
    file.attributes = { ...this.attributesOf(file), isMerged: false };
  }

  /** Checks that a directory is empty, and removes its whiteouts. */
  #clear(place: Place): void {
    if (place.kind !== "directory") throw new Errno("ENOTDIR");
    if (this.tree.list(place).length > 0) throw new Errno("ENOTEMPTY");
    if (place.key === "") throw new Errno("EBUSY");
    for (const name of [...(this.volume.list(place.key) ?? [])]) this.volume.remove(`${place.key}/${name}`);
  }

  #remove(place: Place): void {
    this.#checkParent(place);
    if (place.real === undefined) this.volume.remove(place.key);
    else this.volume.create(place.key, this.#newAttributes("whiteout", 0));
    this.#onNameChange(place);
  }

  #checkParent({ parent }: Place): void {
    if (parent === undefined) throw new Errno("EBUSY");
    this.checkAccess(parent, WRITE);
  }

  #onNameChange({ path, parent }: Place): void {
    const attributes = parent?.file?.attributes;
    if (attributes !== undefined) attributes.mtimeMs = attributes.ctimeMs = this.now();
    this.changes.emit("rename", path);
  }

  #newAttributes(kind: FileKind, mode: number): Attributes {
    const now = this.now();
    return { kind, ino: this.volume.nextInode(), mode, atimeMs: now, mtimeMs: now, ctimeMs: now, birthtimeMs: now };
  }

  #noteReal({ path, key }: Place): void {
    if (key.startsWith("@") || CODE.test(path) || this.#noted.has(key)) return;
    this.#noted.add(key);
    const { scheduler, env } = this.process;
    scheduler.inTurn(() => env.observer.point("fs.real-data", { path: key }));
  }
}
