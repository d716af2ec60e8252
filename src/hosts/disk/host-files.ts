// The real files of one node, as the faults of its simulated disk see them.
import * as fs from "node:fs";
import { constants as system } from "node:os";
import { normalize } from "node:path";
import type { DiskLimits, ExternalFiles, FlippedBit, Refusal, StoredFile } from "../../sim/disk/node-files.ts";
import type { Change, Fate } from "../../sim/disk/power-loss/changes.ts";
import { describeAbandoned, listLosses, type Loss } from "../../sim/disk/power-loss/losses.ts";
import { chooseSurvivors, type Survival } from "../../sim/disk/power-loss/survivors.ts";
import type { RngStream } from "../../sim/kernel/rng.ts";
import { abortRun, onRealMachine } from "../../sim/real-processes.ts";
import { byCodeUnit } from "../../data/plain.ts";
import type { ServerUser } from "../server-user.ts";
import {
  PageCache,
  UNREADABLE_MAX,
  UNSYNCED_BYTES_MAX,
  type ContentEntry,
  type Entry,
  type NameEntry,
} from "./page-cache.ts";
import { fromText, inspect, readAt, removeTree, toBytes, walk, withFile, writeAt } from "./real-paths.ts";
import { undoContent, undoNames } from "./undo.ts";
import { decideContent, isContent, isName, listUnsynced, type Unsynced } from "./unsynced.ts";

export interface HostFilesOptions {
  /** The fork server's real folder, and the one in it that has the node's files. */
  readonly folder: string;
  readonly root: string;
  readonly user: ServerUser;
  /** The name of a file in records and faults, from its path below the root, which begins with a slash. */
  readonly nameFile: (path: string) => string;
  /** False for such a path if no program keeps its state there. */
  readonly isState: (path: string) => boolean;
}

/** One process on these files. */
export interface Boot {
  readonly node: string;
  /** The node's monotonic clock, and its distance from that of the process. */
  readonly readClockUs: () => number;
  readonly clockOffsetUs: number;
}

/** It belongs to a fork server, and so serves many runs. */
export class HostFiles implements ExternalFiles {
  readonly #options: HostFilesOptions;
  readonly #root: string;
  readonly #cache: PageCache;
  #boot: Boot = { node: "", readClockUs: () => 0, clockOffsetUs: 0 };
  #isLimited = false;
  #refusalCount = 0;
  /** The last entry of the log before each start of a process. */
  #processEnds: number[] = [];

  constructor(options: HostFilesOptions) {
    this.#options = options;
    this.#root = fromText(options.root);
    this.#cache = new PageCache(options.folder, options.user);
  }

  /** For a server whose root has only its data. */
  static ofServer(options: Pick<HostFilesOptions, "folder" | "root" | "user">): HostFiles {
    return new HostFiles({
      ...options,
      nameFile: (path) => path.slice(1),
      isState: (path) => !/\.(?:pid|lock)$/.test(path),
    });
  }

  /** Declares the files durable as they are, and ends all faults. No process may be running. */
  reset(): void {
    this.#cache.clear();
    this.#isLimited = false;
    this.#refusalCount = 0;
    this.#processEnds = [];
  }

  /** Runs before each start of a process. */
  begin(boot: Boot): void {
    this.#boot = boot;
    this.#cache.set("clockOffset", [BigInt(boot.clockOffsetUs) * 1_000n]);
    this.#cache.forgetOpened();
    this.#processEnds.push(this.#cache.get("entryCount"));
  }

  get used(): number {
    return this.list().reduce((sum, { size }) => sum + size, 0);
  }

  list(): (StoredFile & { readonly real: string })[] {
    return onRealMachine(() => {
      const isOpened = this.#cache.readOpened();
      return [...walk(this.#root)]
        .filter(([real, status]) => status.isFile() && this.#options.isState(this.#toText(real)))
        .map(([real, { size }]) => ({ real, path: this.#name(real), size: Number(size), isRead: isOpened(real) }))
        .sort((a, b) => byCodeUnit(a.path, b.path));
    });
  }

  read(path: string): Uint8Array {
    let bytes: Uint8Array = new Uint8Array();
    this.#use(path, (real) => (bytes = withFile(real, (fd) => readAt(fd, 0, fs.fstatSync(fd).size))));
    return bytes;
  }

  replace(path: string, bytes: Uint8Array): void {
    this.#damage(path, (fd) => {
      writeAt(fd, 0, bytes);
      fs.ftruncateSync(fd, bytes.length);
    });
  }

  truncate(path: string, size: number): void {
    this.#damage(path, (fd) => fs.ftruncateSync(fd, size));
  }

  remove(path: string): void {
    this.writeBack();
    this.#use(path, removeTree);
  }

  flip(bits: readonly FlippedBit[]): void {
    const byPath = new Map<string, FlippedBit[]>();
    for (const at of bits) if (byPath.get(at.path)?.push(at) === undefined) byPath.set(at.path, [at]);
    for (const [path, own] of byPath)
      this.#damage(path, (fd) => {
        for (const { byte, bit } of own) writeAt(fd, byte, Uint8Array.of(readAt(fd, byte, 1).readUInt8() ^ (1 << bit)));
      });
  }

  writeBack(): void {
    onRealMachine(() => {
      this.#cache.set("writtenBack", [this.#cache.get("entryCount")]);
      this.#cache.set("writeBackCount", [this.#cache.get("writeBackCount") + 1]);
    });
  }

  setLimits({ capacityBytes, isReadOnly, failsSyncs, unreadable }: DiskLimits): void {
    const hasCapacity = capacityBytes !== Infinity;
    const isLimited = hasCapacity || isReadOnly || failsSyncs || unreadable.length > 0;
    if (!isLimited && !this.#isLimited) return;
    this.#isLimited = isLimited;
    if (unreadable.length > UNREADABLE_MAX)
      return this.#abort(`has more than ${UNREADABLE_MAX} unreadable files at once.`);
    onRealMachine(() => {
      this.#cache.set("hasCapacity", [
        hasCapacity,
        hasCapacity ? capacityBytes - this.used : 0,
        hasCapacity ? capacityBytes : 0,
        isReadOnly,
        failsSyncs,
      ]);
      const inodes: bigint[] = [];
      for (const path of unreadable) this.#use(path, (real) => inodes.push(inspect(real)?.ino ?? 0n));
      this.#cache.set(
        "unreadable",
        Array.from({ length: UNREADABLE_MAX }, (_, index) => inodes[index] ?? 0n),
      );
    });
  }

  takeRefusals(): Refusal[] {
    if (!this.#isLimited) return [];
    return onRealMachine(() => {
      const refused = this.#cache.readRefusals(this.#refusalCount);
      if (refused.length > 0) this.#refusalCount = this.#cache.get("refusalCount");
      return refused.map(({ call, errno, path }) => ({
        call,
        path: this.#name(normalize(path)),
        code: errno === system.errno.ENOSPC ? "DISK_FULL" : errno === system.errno.EROFS ? "DISK_READ_ONLY" : "DISK_IO",
      }));
    });
  }

  isSyncAcrossPages(): boolean {
    return onRealMachine(() => this.#cache.get("isSyncAcrossPages") !== 0);
  }

  losePower(rules: Survival, random: RngStream): Loss[] {
    const nowUs = this.#boot.readClockUs();
    return onRealMachine(() => {
      const isIncomplete = this.#cache.get("isIncomplete") !== 0;
      const losses = isIncomplete ? [] : this.#undo({ rules, random, nowUs });
      this.reset();
      if (isIncomplete)
        this.#abort(
          `lost its power with more unsynced changes than the simulator can take back. The limit is ${UNSYNCED_BYTES_MAX / 1_024 / 1_024} MB of overwritten or truncated bytes within 30 s, and the temporary folder must allow hard links. Let the program sync more often, or lower the load.`,
        );
      return losses;
    });
  }

  #undo({ rules, random, nowUs }: { rules: Survival; random: RngStream; nowUs: number }): Loss[] {
    const entries = this.#cache.readEntries().flatMap((entry) => this.#normalize(entry));
    const writtenBack = this.#cache.get("writtenBack");
    const unsynced = listUnsynced(entries, { nowUs, writtenBack, processEnds: this.#processEnds }, random);
    if (unsynced.length === 0) return [];
    const removedFolder = fromText(this.#cache.removedFolder);
    const places = new Map<bigint, string>();
    for (const [path, { ino }] of [...walk(removedFolder), ...walk(this.#root)]) places.set(ino, path);
    /** The last name of each file. */
    const names = new Map<bigint, string>();
    for (const { entry, state } of unsynced)
      if (isName(entry) && state === "dirty") names.set(entry.replaced, entry.path);
    for (const [inode, path] of places) if (!path.startsWith(removedFolder)) names.set(inode, path);

    const open = unsynced.filter(({ entry, state }) => isName(entry) || (state === "dirty" && names.has(entry.inode)));
    const facts = { nowUs, lastCovered: this.#cache.get("lastCovered"), names };
    const changes = open.map((change) => this.#describe(change, facts));
    const fates = chooseSurvivors(changes, rules, random);
    const fateOf = new Map(open.map((change, index) => [change, fates[index] as Fate]));
    const findFate = (change: Unsynced): Fate => fateOf.get(change) ?? "kept";

    const losses = listLosses(changes, fates);
    const byFile = new Map<bigint, Unsynced<ContentEntry>[]>();
    for (const change of unsynced.filter((one): one is Unsynced<ContentEntry> => isContent(one.entry)))
      if (byFile.get(change.entry.inode)?.push(change) === undefined) byFile.set(change.entry.inode, [change]);
    for (const [inode, own] of byFile) {
      const place = places.get(inode);
      if (place === undefined) continue;
      const { decided, abandonedBytes } = decideContent(own, findFate);
      undoContent(place, decided);
      if (abandonedBytes > 0 && !place.startsWith(removedFolder))
        losses.push(describeAbandoned(this.#name(place), abandonedBytes));
    }
    const ofNames = unsynced.filter((one): one is Unsynced<NameEntry> => isName(one.entry));
    const decidedNames = ofNames.map((change) => ({ entry: change.entry, fate: findFate(change) }));
    undoNames(decidedNames, { removedFolder, findPath: (inode) => places.get(inode) });
    return losses;
  }

  /** Removes the dots from the paths of an entry, and drops it if it leaves the root. */
  #normalize(entry: Entry): Entry[] {
    if (!isName(entry)) return [entry];
    const [path = "", from = ""] = [entry.path, entry.from].map((real) => real && normalize(real).replace(/\/$/, ""));
    const isInside = [path, from || path].every((real) => real.startsWith(`${this.#root}/`));
    return isInside ? [{ ...entry, path, from }] : [];
  }

  #describe(
    { entry, state, closedAt, isSynced }: Unsynced,
    { nowUs, lastCovered, names }: { nowUs: number; lastCovered: number; names: ReadonlyMap<bigint, string> },
  ): Change {
    const file = entry.inode;
    const ageUs = nowUs - entry.atUs;
    const precedesSync = entry.number <= lastCovered;
    if (isContent(entry)) {
      const { offset, length, sizeBefore } = entry;
      const path = this.#name(names.get(file) as string);
      return entry.kind === "write"
        ? { kind: "write", file, path, ageUs, precedesSync, offset, length, sizeBefore, closedAt, isSynced }
        : { kind: "resize", file, path, ageUs, precedesSync, size: offset, sizeBefore, closedAt };
    }
    const isRename = entry.kind === "rename";
    return {
      kind: entry.kind,
      file,
      path: this.#name(entry.path),
      ageUs,
      precedesSync,
      from: isRename ? this.#name(entry.from) : undefined,
      replaced: isRename && entry.replaced !== 0n ? entry.replaced : undefined,
      isFolder: (entry.mode & fs.constants.S_IFMT) === fs.constants.S_IFDIR,
      isSynced: state === "synced",
    };
  }

  #toText(real: string): string {
    return toBytes(real.slice(this.#root.length)).toString();
  }

  #name(real: string): string {
    return this.#options.nameFile(this.#toText(real));
  }

  #use(path: string, work: (real: string) => unknown): void {
    const file = this.list().find((one) => one.path === path);
    if (file !== undefined) onRealMachine(() => work(file.real));
  }

  /** The log would bring back the bytes from before the damage, so its changes are written back first. */
  #damage(path: string, work: (fd: number) => void): void {
    this.writeBack();
    this.#use(path, (real) => withFile(real, work));
  }

  #abort(problem: string): void {
    const { node } = this.#boot;
    abortRun(`"${node}" ${problem}`, { node }, "CHILD_UNSUPPORTED");
  }
}
