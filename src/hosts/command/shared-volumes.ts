// Volumes that several nodes mount. Each node has its own disk, and so its own copy. That is exact until a node uses a file that another
// one has changed, and then the run ends as inconclusive.
//
//   setup writes certs/ca, and exits    → its changes are *handed over*: each copy that is made from now on has them
//   db starts, and reads certs/ca       → exact
//   db writes logs/db, api logs/api     → exact
//   api reads logs/db, or lists logs    → inconclusive
//
// A *location* names a file for all nodes: the name of its volume and its path in there, such as `certs/ca` or `./data/x`.
// Omits: a change of a mode or an owner, and a lock on a file that nobody changes, reach no running node and end no run.
import { lstatSync, readdirSync, readFileSync, readlinkSync } from "node:fs";
import { abortRun, onRealMachine } from "../../sim/real-processes.ts";
import type { Image } from "../image/image.ts";
import type { Ownership } from "../image/owners.ts";
import { findStatus, followLinksIn, STUB_MARK } from "../image/paths.ts";
import type { Reply } from "../process/channel.ts";
import { decodeLog } from "../process/turns.ts";
import { COPY_MAX, type MountPoint } from "./image-view.ts";
import type { RootEntry } from "./root-files.ts";
import { isBelow } from "./view.ts";

/** `enum volume_use` of native/command/users.h. */
const USES = ["looks up", "opens", "lists", "watches", "changes"] as const;
type Use = (typeof USES)[number];

/** What the nodes of one group mount. */
export interface Mounter {
  readonly image: Image | undefined;
  readonly mountPoints: readonly MountPoint[];
}

/** One node's copy of a volume. */
interface Copy {
  readonly node: string;
  readonly path: string;
  readonly volume: string;
  /** The number of hand-overs before it was made. */
  readonly version: number;
  /** Locations that the running process has opened or watches. It may read them at any time. */
  readonly held: Map<string, Use>;
}

interface Change {
  readonly copy: Copy;
  /** The first version that has it, once it is handed over. */
  version: number;
}

const ofRuns = new WeakMap<object, SharedVolumes>();

/** The shared volumes of one run. */
export class SharedVolumes {
  readonly #mounters: Mounter[] = [];
  readonly #copies = new Set<Copy>();
  /** The last change of each location. */
  readonly #changes = new Map<string, Change>();
  /** The content of a new copy by its locations, with `undefined` for a removed entry. */
  readonly #content = new Map<string, RootEntry | undefined>();
  readonly #seeded = new Set<string>();
  #version = 0;

  static of(run: object): SharedVolumes {
    const volumes = ofRuns.get(run) ?? new SharedVolumes();
    ofRuns.set(run, volumes);
    return volumes;
  }

  /** Announces a group before the run. */
  add(mounter: Mounter): void {
    this.#mounters.push(mounter);
  }

  /** Forgets all that the run has done. */
  reset(): void {
    for (const state of [this.#copies, this.#changes, this.#content, this.#seeded]) state.clear();
    this.#version = 0;
  }

  /** Makes the copies for a new disk of a node. */
  mount(node: string, mounter: Mounter, root: string): NodeVolumes {
    for (const copy of this.#copies) if (copy.node === node) this.#copies.delete(copy);
    for (const [location, { copy, version }] of this.#changes)
      if (copy.node === node && version === Infinity) this.#changes.delete(location);
    const copies: Copy[] = [];
    const entries = new Map<string, RootEntry | undefined>();
    for (const { path, volume } of mounter.mountPoints) {
      if (volume === undefined) continue;
      this.#seed(volume, mounter);
      const copy = { node, path, volume, version: this.#version, held: new Map() };
      copies.push(copy);
      this.#copies.add(copy);
      for (const [location, entry] of this.#content) {
        const own = path + location.slice(volume.length);
        if (isBelow(location, volume) && findMountPoint(mounter, own)?.path === path) entries.set(own, entry);
      }
    }
    return new NodeVolumes(this, { mounter, root, copies, entries });
  }

  /** @returns the reason why the run cannot go on, which continues a sentence about the node. */
  use(copy: Copy, use: Use, location: string): string | undefined {
    const describe = (what: string): string =>
      `${use} ${copy.path}${location.slice(copy.volume.length)}, and ${what}. Each node has its own copy of a volume, so running services cannot communicate through one. Only a job that has exited before a node starts hands its files on.`;
    const showsNames = use === "lists" || use === "watches";
    const children = showsNames ? [...this.#changes.keys()].filter((other) => findParent(other) === location) : [];
    for (const other of [...listWithParents(location), ...children]) {
      const change = this.#changes.get(other);
      if (change !== undefined && change.copy !== copy && change.version > copy.version)
        return describe(`"${change.copy.node}" has changed ${other} in their shared volume`);
    }
    if (use === "watches" || (use === "opens" && !copy.held.has(location))) copy.held.set(location, use);
    if (use !== "changes") return undefined;
    this.#changes.set(location, { copy, version: Infinity });
    const reader = [...this.#copies].find(
      (other) => other !== copy && (other.held.has(location) || other.held.get(findParent(location)) === "watches"),
    );
    return reader && describe(`"${reader.node}" reads ${location} in their shared volume`);
  }

  /**
   * @param files  The present content of the copy by its locations, each with `isTouched` if the node has set its owner or mode.
   * @param given  The locations with which the copy began.
   */
  handOver(
    copy: Copy,
    files: ReadonlyMap<string, RootEntry & { readonly isTouched: boolean }>,
    given: Iterable<string>,
  ): void {
    const isOwn = (location: string): boolean =>
      listWithParents(location).some((other) => this.#changes.get(other)?.copy === copy);
    const isKnown = (location: string): boolean => {
      const change = this.#changes.get(location);
      return change === undefined || change.copy === copy || change.version <= copy.version;
    };
    const earlier = [...this.#content.keys()].filter((location) => isBelow(location, copy.volume));
    for (const location of [...given, ...earlier])
      if (!files.has(location) && isOwn(location)) this.#content.set(location, undefined);
    for (const [location, entry] of files)
      if (isKnown(location) && (entry.isTouched || isOwn(location))) this.#content.set(location, entry);
    this.#version++;
    for (const change of this.#changes.values())
      if (change.copy === copy && change.version === Infinity) change.version = this.#version;
  }

  /** Docker fills an empty named volume from the first image that has files at its place. */
  #seed(volume: string, first: Mounter): void {
    if (/^[./]/.test(volume) || this.#seeded.has(volume)) return;
    this.#seeded.add(volume);
    for (const { image, mountPoints } of [first, ...this.#mounters]) {
      const path = mountPoints.find((point) => point.volume === volume)?.path;
      if (image === undefined || path === undefined) continue;
      const files = readTree(image.root, path, (name) => image.owners.get(name));
      if (files.size <= 1) continue;
      for (const [name, entry] of files) this.#content.set(volume + name.slice(path.length), entry);
      return;
    }
  }
}

interface NodeVolumesOptions {
  readonly mounter: Mounter;
  /** The real folder of the node's root. */
  readonly root: string;
  readonly copies: readonly Copy[];
  readonly entries: ReadonlyMap<string, RootEntry | undefined>;
}

/** The copies on one disk of a node. */
export class NodeVolumes {
  /** Their content at the start, by the node's paths. */
  readonly entries: ReadonlyMap<string, RootEntry | undefined>;
  readonly #all: SharedVolumes;
  readonly #options: NodeVolumesOptions;
  /** The paths with which the copies began. */
  readonly #firstPaths: string[] = [];
  /** By real inodes, which reach no record: the owners at the start, and those that the node has set. */
  readonly #firstOwners = new Map<bigint, Ownership | undefined>();
  readonly #setOwners = new Map<bigint, Ownership>();

  constructor(all: SharedVolumes, options: NodeVolumesOptions) {
    this.entries = options.entries;
    this.#all = all;
    this.#options = options;
  }

  /** Runs when the root has been filled with these entries. */
  noteRoot(entries: ReadonlyMap<string, RootEntry>): void {
    for (const [path, { owner }] of entries) {
      if (this.#findCopy(path) === undefined) continue;
      this.#firstPaths.push(path);
      this.#firstOwners.set(this.#readInode(path), owner);
    }
  }

  /** Takes the reply `uses-volume`. @returns the reason why the run cannot go on. */
  use({ a, bytes }: Reply): string | undefined {
    const path = decodeLog(bytes);
    const copy = this.#findCopy(path);
    return copy && this.#all.use(copy, USES[a] as Use, locate(copy, path));
  }

  /** Takes the reply `owns`. */
  noteOwner({ x, bytes }: Reply): void {
    const facts = Buffer.from(bytes, "latin1");
    this.#setOwners.set(x, { uid: facts.readUInt32LE(0), gid: facts.readUInt32LE(4), mode: facts.readUInt32LE(8) });
  }

  onProcessEnd(): void {
    for (const { held } of this.#options.copies) held.clear();
  }

  /** Runs when the node has exited by itself with code 0. */
  handOver(): void {
    const { copies, root, mounter } = this.#options;
    const findOwner = (path: string): Ownership | undefined => {
      const inode = this.#readInode(path);
      return this.#setOwners.get(inode) ?? this.#firstOwners.get(inode);
    };
    for (const copy of copies) {
      if (findMountPoint(mounter, copy.path)?.isReadOnly === true) continue;
      const isInCopy = (path: string): boolean => this.#findCopy(path) === copy;
      const files = onRealMachine(() =>
        [...readTree(root, copy.path, findOwner)]
          .filter(([path]) => isInCopy(path))
          .map(([path, entry]) => {
            const isTouched = this.#setOwners.has(this.#readInode(path));
            return [locate(copy, path), { ...entry, isTouched }] as const;
          }),
      );
      const given = this.#firstPaths.filter(isInCopy).map((path) => locate(copy, path));
      this.#all.handOver(copy, new Map(files), given);
    }
  }

  #findCopy(path: string): Copy | undefined {
    const { copies, mounter } = this.#options;
    const point = copies.length === 0 ? undefined : findMountPoint(mounter, path);
    return copies.find((copy) => copy.path === point?.path);
  }

  #readInode(path: string): bigint {
    return lstatSync(this.#options.root + path, { bigint: true }).ino;
  }
}

function findMountPoint({ mountPoints }: Mounter, path: string): MountPoint | undefined {
  return mountPoints.find((point) => isBelow(path, point.path));
}

function locate({ volume, path: top }: Copy, path: string): string {
  return volume + path.slice(top.length);
}

function findParent(location: string): string {
  return location.slice(0, Math.max(0, location.lastIndexOf("/")));
}

function listWithParents(location: string): string[] {
  return location === "" ? [] : [location, ...listWithParents(findParent(location))];
}

/** The files, folders and links at a path of a root, in the order of their names. It follows no link, and leaves stubs out. */
function readTree(
  root: string,
  top: string,
  findOwner: (path: string) => Ownership | undefined,
): Map<string, RootEntry> {
  const entries = new Map<string, RootEntry>();
  const pending = followLinksIn(root, top) === top ? [top] : [];
  let bytes = 0;
  for (const path of pending) {
    const status = findStatus(root + path);
    if (status === undefined) continue;
    bytes += status.isFile() ? status.size : 0;
    if (entries.size >= COPY_MAX.entries || bytes > COPY_MAX.bytes) {
      const limit = `${COPY_MAX.entries} entries and ${COPY_MAX.bytes / 1_024 / 1_024} MiB`;
      abortRun(`The shared volume at ${top} is too large to copy; expected at most ${limit}.`, {}, "CHILD_UNSUPPORTED");
      break;
    }
    const owner = findOwner(path) ?? { uid: 0, gid: 0, mode: status.mode & 0o777 };
    if (status.isFile()) entries.set(path, { kind: "file", content: readFileSync(root + path), owner });
    else if (status.isDirectory()) {
      entries.set(path, { kind: "folder", owner });
      for (const name of readdirSync(root + path).sort()) pending.push(`${path}/${name}`);
    } else if (status.isSymbolicLink()) {
      const target = readlinkSync(root + path);
      if (!target.startsWith(STUB_MARK)) entries.set(path, { kind: "link", target, owner });
    }
  }
  return entries;
}
