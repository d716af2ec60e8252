// The view of a guest whose root is an image. It has nothing of the real machine but some devices and its mounts.
import { readdirSync, readFileSync, realpathSync, statSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import type { CommandSpec } from "../../lab/pack/program.ts";
import { quotePlaceholders } from "../../sim/node/loader/environment.ts";
import { findLoadedImage, type Image } from "../image/image.ts";
import { findAccount, type Account, type Ownership } from "../image/owners.ts";
import { findStatus, followLinksIn, STUB_MARK } from "../image/paths.ts";
import type { CommandConfig } from "./config.ts";
import { listMachineEntries, MEMORY_FOLDER, type MachineFacts, type RootEntry, type Setting } from "./root-files.ts";
import { createCommandError, DEVICES, findBelow, isBelow, isFile, requireReal, type View } from "./view.ts";
import { SYSTEM_PATH } from "./installed.ts";

/** The folders of the machine. A container does not see what its image has in them. */
const MACHINE_FOLDERS = ["/proc", "/sys", "/dev", MEMORY_FOLDER];
/** The files that Docker puts over those of an image. */
const MACHINE_FILES = ["/etc/hosts", "/etc/hostname", "/etc/resolv.conf", "/etc/mtab"];
/** Entrypoints and runtimes read these to learn that they are in a container, and its limits. */
const CONTAINER_FILES = {
  "/.dockerenv": "",
  "/proc/self/cgroup": "0::/\n",
  "/proc/self/mountinfo": "1 0 0:1 / / rw - xfs /dev/sim rw\n",
  "/proc/sys/kernel/cap_last_cap": "40\n",
};
/** Every user may write in such a folder, and remove only their own files. */
const SHARED: Ownership = { uid: 0, gid: 0, mode: 0o1777 };
/** Each run copies the folders of `files` for each node. */
export const COPY_MAX = { entries: 10_000, bytes: 256 * 1_024 * 1_024 };
/** A service may mount its whole project, in which these change from one run to the next. */
const NOT_COPIED = [".git", "reports"];

/** The flags of a mount point in native/command/volumes.c. */
const MOUNT_FLAGS = { readOnly: 1, shared: 2 };

export interface MountPoint {
  readonly path: string;
  readonly isReadOnly: boolean;
  /** The name of the volume, if other nodes have it too. */
  readonly volume: string | undefined;
}

export class ImageView implements View {
  readonly image: Image;
  readonly mounts = new Map(DEVICES.map((path) => [path, path]));
  readonly workingFolder: string;
  readonly variables: Readonly<Record<string, string>>;
  readonly memoryFolders: readonly string[];
  /** The inner ones come first. Empty if none is read-only or shared. */
  readonly mountPoints: readonly MountPoint[];
  readonly #config: CommandConfig;
  readonly #name: string;
  readonly #account: Account;
  /** Folders that must exist, and that the first user gets if the image lacks them. */
  readonly #volumes: readonly string[];

  /** @throws {ScenarioError} for a user that the image lacks, or a mount that does not exist. */
  constructor(config: CommandConfig, spec: CommandSpec & { readonly image: string }) {
    for (const key of ["dockerignore", "links"] as const)
      if (config[key] !== undefined)
        throw createCommandError(`The node has an image; expected config.${key} only without one.`);
    const image = (this.image = findLoadedImage(spec.image));
    const { Env, WorkingDir, User, Volumes } = image.config;
    this.#config = config;
    this.#name = spec.image;
    const account = (this.#account = this.findAccount(spec.user ?? User ?? ""));
    for (const { user } of spec.postStart ?? []) if (user !== undefined) this.findAccount(user);
    this.workingFolder = this.#follow(spec.cwd ?? WorkingDir ?? "/");
    this.variables = {
      PATH: SYSTEM_PATH.join(":"),
      HOME: account.home,
      ...Object.fromEntries((Env ?? []).map(splitVariable)),
    };
    this.memoryFolders = [MEMORY_FOLDER, ...(config.tmpfs ?? []).map((path) => this.#follow(path))];
    const volumes = [
      ...Object.keys(Volumes ?? {}),
      ...(config.volumes ?? []),
      ...Object.keys(config.sharedVolumes ?? {}),
    ];
    this.#volumes = [this.workingFolder, ...volumes.map((path) => this.#follow(path))];
    for (const [name, path] of Object.entries(config.mounts ?? {}))
      this.mounts.set(this.#follow(name), requireReal(resolve(config.folder ?? ".", path), "config.mounts"));
    this.mountPoints = this.#listMountPoints(spec, volumes);
  }

  /** @throws {ScenarioError} for a user or a group that the image lacks. */
  findAccount(user: string): Account {
    const find = (text: string, missing: string): Account => {
      const account = findAccount(this.image.root, text);
      if (account === undefined) throw createCommandError(`The image ${this.#name} has no ${missing}.`);
      return account;
    };
    const account = find(
      user,
      `user "${user}"; expected USER or USER:GROUP, as numbers or from its /etc/passwd and /etc/group`,
    );
    const added = (this.#config.groups ?? []).map(
      (group) => find(`0:${group}`, `group "${group}"; expected a number, or a name from its /etc/group`).gid,
    );
    return { ...account, groups: [...new Set([...account.groups, ...added])] };
  }

  findReal(path: string): string | undefined {
    return findBelow(this.mounts, path);
  }

  /** As in Docker, an entrypoint of the scenario also drops the image's CMD. */
  completeCommand({ entrypoint, command = [] }: CommandSpec): NonNullable<CommandSpec["command"]> {
    const { Entrypoint, Cmd } = this.image.config;
    // The words of the image have no placeholders.
    const quote = (words: readonly string[] | null | undefined): string[] => (words ?? []).map(quotePlaceholders);
    const rest = command.length > 0 || entrypoint !== undefined ? command : quote(Cmd);
    return [...(entrypoint ?? quote(Entrypoint)), ...rest];
  }

  findProgram(word: string, path: string, given: ReadonlyMap<string, string>): { path: string; file: string } {
    const sources = [...given].map(([name, real]) => [this.#follow(name), real] as const);
    const folders = word.includes("/") ? [""] : path.split(":");
    for (const candidate of folders.map((folder) => resolve(this.workingFolder, folder, word))) {
      const target = this.#follow(candidate);
      const file = findBelow([...this.mounts, ...sources], target) ?? this.image.root + target;
      if (isFile(file)) return { path: candidate, file };
    }
    const place = word.includes("/") ? "in the image" : `on the PATH of the image, which is ${path}`;
    const advice = word.includes(" ") ? " Give each argument its own place in the list." : "";
    throw createCommandError(`The program ${word} was not found ${place}.${advice}`);
  }

  translate(argument: string): string {
    return argument;
  }

  listNamedEntries(): string[] {
    return [];
  }

  listRootEntries(facts: MachineFacts, given: ReadonlyMap<string, RootEntry>): Map<string, RootEntry> {
    const isOfMachine = (name: string): boolean =>
      MACHINE_FILES.includes(name) || MACHINE_FOLDERS.some((folder) => isBelow(name, folder));
    const entries = new Map<string, RootEntry>();
    // Folders of the image may be links, and an entry replaces a link at its own place.
    const put = (name: string, entry: RootEntry): void =>
      void entries.set(
        isOfMachine(dirname(name)) ? name : join(this.#follow(dirname(name)), name.slice(dirname(name).length)),
        entry,
      );
    const { uid, gid } = this.#account;
    for (const name of this.#volumes)
      if (findStatus(this.image.root + name) === undefined)
        put(name, { kind: "folder", owner: { uid, gid, mode: 0o755 } });
    for (const [name, entry] of listMachineEntries(facts, this.mounts))
      if (isOfMachine(name) || this.mounts.has(name)) put(name, entry);
    for (const [name, content] of Object.entries(CONTAINER_FILES)) put(name, { kind: "file", content });
    for (const name of this.memoryFolders) put(name, { kind: "folder" });
    for (const [name, entry] of given) {
      const plainMode = entry.kind === "file" && entry.isExecutable !== true ? 0o644 : 0o755;
      const mode = (this.#config.keepModes === true ? entry.sourceMode : undefined) ?? plainMode;
      const owner = entry.owner ?? this.#findOwner(name, { uid, gid, mode });
      const rights = { owner, isExecutable: (owner.mode & 0o111) !== 0 };
      put(entry.kind === "folder" ? this.#follow(name) : name, { ...entry, ...rights });
    }
    return this.#addStubs(entries);
  }

  listSettings(): Setting[] {
    const { uid, gid, groups } = this.#account;
    return [
      ["image", this.image.root],
      ["image-owners", this.image.ownerTable],
      ["uid", uid],
      ["gid", gid],
      ...groups.map((group) => ["group", group] as const),
      ...this.mountPoints.map(({ path, isReadOnly, volume }) => {
        const flags = (isReadOnly ? MOUNT_FLAGS.readOnly : 0) | (volume === undefined ? 0 : MOUNT_FLAGS.shared);
        return ["mount-point", `${flags}:${path === "/" ? "" : path}`] as const;
      }),
    ];
  }

  listOwnerSettings(newEntries: ReadonlyMap<string, RootEntry> | undefined): Setting[] {
    const format = (path: string, { uid, gid, mode }: Ownership): Setting => ["owner", `${uid}:${gid}:${mode}:${path}`];
    return [
      ...(newEntries === undefined ? [] : [["new-root", 1] as const]),
      ...[...(newEntries ?? [])].flatMap(([path, { owner }]) => (owner === undefined ? [] : [format(path, owner)])),
      format(MEMORY_FOLDER, SHARED),
      ...(this.#config.tmpfs ?? []).map((path) => format(this.#follow(path), this.#findOwner(path, SHARED))),
    ];
  }

  #findOwner(path: string, usual: Ownership): Ownership {
    const { uid = usual.uid, gid = usual.gid, mode } = this.#config.permissions?.[path] ?? {};
    return { uid, gid, mode: mode === undefined ? usual.mode : Number.parseInt(mode, 8) };
  }

  #listMountPoints({ files = {} }: CommandSpec, volumes: readonly string[]): MountPoint[] {
    const { readOnly = [], sharedVolumes = {}, tmpfs = [] } = this.#config;
    if (readOnly.length + Object.keys(sharedVolumes).length === 0) return [];
    const sources = new Map(Object.entries(files).map(([name, source]) => [resolve(this.workingFolder, name), source]));
    const place = (name: string): string => {
      const source = sources.get(name);
      // A file replaces a link at its own place.
      const isOneFile = typeof source === "object" || isFile(source) || MACHINE_FILES.includes(name);
      return isOneFile ? join(this.#follow(dirname(name)), basename(name)) : this.#follow(name);
    };
    const points = new Map<string, MountPoint>();
    for (const name of [...MACHINE_FOLDERS, ...MACHINE_FILES, ...volumes, ...tmpfs, ...sources.keys(), ...readOnly]) {
      const path = place(name);
      points.set(path, { path, isReadOnly: readOnly.includes(name), volume: sharedVolumes[name] });
    }
    return [...points.values()].sort((a, b) => b.path.length - a.path.length);
  }

  #follow(path: string): string {
    return followLinksIn(this.image.root, path);
  }

  /** The folders above the entries are the guest's own, with a stub for everything else that the image has in them. */
  #addStubs(entries: ReadonlyMap<string, RootEntry>): Map<string, RootEntry> {
    const { root, owners } = this.image;
    const above = new Set(["/"]);
    for (const name of entries.keys())
      for (let folder = dirname(name); !above.has(folder); folder = dirname(folder)) above.add(folder);
    const hidden = [...MACHINE_FOLDERS, ...[...entries].flatMap(([name, { kind }]) => (kind === "folder" ? name : []))];
    const all = new Map<string, RootEntry>();
    for (const folder of [...above].sort()) {
      if (entries.has(folder) && entries.get(folder)?.kind !== "folder")
        throw createCommandError(`${folder} is a file or a link, and also has entries in files or config.mounts.`);
      if (hidden.some((one) => isBelow(folder, one))) continue;
      const status = findStatus(root + folder);
      if (status?.isDirectory() !== true) continue;
      const owner = owners.get(folder) ?? { uid: 0, gid: 0, mode: status.mode & 0o777 };
      if (folder !== "/") all.set(folder, { kind: "folder", owner });
      for (const name of readdirSync(root + folder).map((one) => join(folder, one)))
        if (!entries.has(name) && !above.has(name)) all.set(name, { kind: "link", target: STUB_MARK + name });
    }
    return new Map([...all, ...entries]);
  }
}

function splitVariable(text: string): [string, string] {
  const [name = "", value = ""] = text.split(/=(.*)/s, 2);
  return [name, value];
}

export function copyFile(real: string): RootEntry {
  const sourceMode = statSync(real).mode & 0o777;
  return { kind: "file", content: readFileSync(real), isExecutable: (sourceMode & 0o111) !== 0, sourceMode };
}

/**
 * The entries for a copy of a real folder, in the order of their names. Links are followed, as their targets do not exist in the guest.
 *
 * @returns each with its real path, by its path in the guest.
 * @throws {ScenarioError} if the folder is too large.
 */
export function listCopiedFolder(path: string, real: string): Map<string, { real: string; entry: RootEntry }> {
  const copies = new Map<string, { real: string; entry: RootEntry }>();
  let bytes = 0;
  const add = (name: string, source: string, outer: readonly string[]): void => {
    const status = statSync(source, { throwIfNoEntry: false });
    bytes += status?.isFile() ? status.size : 0;
    if (copies.size >= COPY_MAX.entries || bytes > COPY_MAX.bytes)
      throw createCommandError(
        `The folder ${real} is too large to copy for each run; expected at most ${COPY_MAX.entries} entries and ${COPY_MAX.bytes / 1_024 / 1_024} MiB. Put it into the image, or into config.mounts if the node only reads it.`,
      );
    if (status?.isFile()) {
      copies.set(name, { real: source, entry: copyFile(source) });
    } else if (status?.isDirectory() && !outer.includes(realpathSync(source))) {
      copies.set(name, { real: source, entry: { kind: "folder", sourceMode: status.mode & 0o777 } });
      const inner = [...outer, realpathSync(source)];
      const names = readdirSync(source).filter((one) => outer.length > 0 || !NOT_COPIED.includes(one));
      for (const one of names.sort()) add(join(name, one), join(source, one), inner);
    }
  };
  add(path, real, []);
  return copies;
}
