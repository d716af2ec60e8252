// The real files that a guest may read, and its own names for them. No real path reaches it, so a run is the same from every folder.
import { closeSync, existsSync, openSync, lstatSync, readdirSync, readFileSync, realpathSync, statSync } from "node:fs";
import { basename, dirname, isAbsolute, join, relative, resolve } from "node:path";
import type { CommandSpec } from "../../lab/pack/program.ts";
import { createSetupError } from "../setup-error.ts";
import { DATA_FOLDER, listMachineEntries, MEMORY_FOLDER } from "./root-files.ts";
import type { MachineFacts, RootEntry, Setting } from "./root-files.ts";
import type { CommandConfig } from "./config.ts";
import { DockerIgnore } from "./docker-ignore.ts";
import { findInstalled, listNamedFolders, listShellPrograms, SYSTEM_PATH } from "./installed.ts";
import { listRunPaths } from "./run-paths.ts";
import { planProjectCopy } from "./project-copy.ts";

export const APP = "/app";
const INSTALLATION = "/simbase";
const SYSTEM_FOLDERS = ["/usr", "/bin", "/sbin", "/lib", "/lib64"];
export const DEVICES = ["/dev/null", "/dev/zero", "/dev/random", "/dev/urandom"];
/** The entries of /etc that belong to installed software, and not to the machine. */
const SOFTWARE_IN_ETC =
  /^(?:alternatives|os-release|ld\.so\.cache|ssl|pki|crypto-policies|java.*|python.*|perl|protocols|services|mime\.types)$/;
/** A larger file is no script, and is not searched for the names of others. */
const SCRIPT_BYTES_MAX = 1_024 * 1_024;
/** Faultline writes this folder after a first run, so no script can mean it. */
const REPORTS = "reports";

/** The files of a guest: those installed on this machine, or those of an image. */
export interface View {
  /** Real paths by the guest's, which it may only read. */
  readonly mounts: Map<string, string>;
  readonly workingFolder: string;
  /** The variables that the scenario may replace, with PATH. */
  readonly variables: Readonly<Record<string, string>>;
  /** The folders that are empty at each boot. */
  readonly memoryFolders: readonly string[];
  /** The real path behind one of the guest, if a mount has it. */
  findReal(path: string): string | undefined;
  /** All words with which an entry starts. */
  completeCommand(spec: CommandSpec): NonNullable<CommandSpec["command"]>;
  /**
   * Finds the program of a command, and makes it visible.
   *
   * @param path  The guest's PATH.
   * @param given  The real paths of the scenario's `files`, by the guest's.
   * @returns the guest's path, and the real file.
   * @throws {ScenarioError} if there is no such file.
   */
  findProgram(word: string, path: string, given: ReadonlyMap<string, string>): { path: string; file: string };
  translate(argument: string): string;
  listNamedEntries(texts: readonly string[]): string[];
  /** @param given  The scenario's `files`, which replace the machine's own. */
  listRootEntries(facts: MachineFacts, given: ReadonlyMap<string, RootEntry>): Map<string, RootEntry>;
  listSettings(): Setting[];
  /** The owners of what the simulator has created since the last boot: a whole root, or else only {@link memoryFolders}. */
  listOwnerSettings(newRoot: ReadonlyMap<string, RootEntry> | undefined): Setting[];
}

export class SystemView implements View {
  readonly workingFolder: string = DATA_FOLDER;
  /** With `cwd`: the real paths of which the node has a copy, by the guest's. */
  readonly copied: ReadonlyMap<string, string> = new Map();
  readonly memoryFolders = [MEMORY_FOLDER];
  readonly mounts = new Map<string, string>();
  /** Entries of the root that are links on the real machine, such as /bin, and their targets. */
  readonly links = new Map<string, string>();
  readonly #folder: string;
  /** The real folder behind {@link workingFolder}, if that lies in /app. */
  readonly #cwd: string | undefined;
  readonly #volumes: readonly string[];
  /** Those of `config.links`. */
  readonly #ownLinks: readonly (readonly [string, string])[];
  /** The folders for PATH that lie outside the system. */
  readonly #programFolders: string[] = [];
  readonly #installations = new Map<string, string>();

  /** @throws {ScenarioError} for a folder or a mount that does not exist. */
  constructor(config: CommandConfig, { cwd }: CommandSpec = {}) {
    if (config.tmpfs !== undefined)
      throw createCommandError("The node has no image; expected config.tmpfs only with one.");
    this.#folder = requireReal(resolve(config.folder ?? "."), "config.folder");
    const software = readdirSync("/etc").flatMap((name) => (SOFTWARE_IN_ETC.test(name) ? `/etc/${name}` : []));
    for (const path of [...SYSTEM_FOLDERS, ...DEVICES, ...software].filter((one) => existsSync(one))) {
      const real = realpathSync(path);
      if (lstatSync(path).isSymbolicLink() && isInSystem(real)) this.links.set(path, real);
      else this.mounts.set(path, real);
    }
    this.#cwd = cwd && requireReal(resolve(cwd), "cwd");
    if (this.#cwd === undefined && config.dockerignore !== undefined)
      throw createCommandError(
        "The node has no cwd, and so no copy of its folder; expected config.dockerignore only with one.",
      );
    if (this.#cwd === undefined) this.mounts.set(APP, this.#folder);
    else {
      if (!isBelow(this.#cwd, this.#folder) || isFile(this.#cwd))
        throw createCommandError(
          `cwd is ${this.#cwd}; expected a folder within ${this.#folder}. Name the root of the project in config.folder.`,
        );
      const plan = readGiven(() =>
        planProjectCopy({
          path: APP,
          real: this.#folder,
          reports: join(this.#folder, REPORTS),
          ignore: this.#readIgnoreFile(config.dockerignore),
        }),
      );
      this.workingFolder = join(APP, relative(this.#folder, this.#cwd));
      this.copied = plan.copied;
      for (const [name, real] of plan.mounted) this.mounts.set(name, real);
    }
    for (const [name, path] of Object.entries(config.mounts ?? {}))
      this.mounts.set(name, requireReal(resolve(this.#folder, path), "config.mounts"));
    for (const folder of listNamedFolders()) this.#addProgramFolder(folder);
    this.#volumes = config.volumes ?? [];
    const covered = this.#volumes.find((path) => this.findReal(path) !== undefined);
    if (covered !== undefined)
      throw createCommandError(`The node may only read ${covered}; expected a folder such as /data in config.volumes.`);
    this.#ownLinks = Object.entries(config.links ?? {});
    const [taken] = this.#ownLinks.find(([path]) => this.findReal(path) !== undefined || this.copied.has(path)) ?? [];
    if (taken !== undefined)
      throw createCommandError(
        `The node has ${taken} already, or may only read it; expected a new path such as /code in config.links.`,
      );
  }

  #readIgnoreFile(path: string | undefined): { patterns: DockerIgnore; context: string } | undefined {
    if (path === undefined) return undefined;
    const file = requireReal(resolve(this.#folder, path), "config.dockerignore");
    const context = isBelow(this.#folder, dirname(file)) ? dirname(file) : this.#folder;
    try {
      return { patterns: new DockerIgnore(readFileSync(file, "utf8")), context };
    } catch (error) {
      if (!(error instanceof SyntaxError)) throw error;
      throw createCommandError(`${file} has a pattern with an invalid range; expected one such as [a-z].`);
    }
  }

  get variables(): Record<string, string> {
    const path = [...this.#programFolders, ...SYSTEM_PATH].join(":");
    return { PATH: path, HOME: DATA_FOLDER, HOSTNAME: "", TZ: "UTC0", LANG: "C.UTF-8" };
  }

  findReal(path: string): string | undefined {
    return findBelow([...this.mounts, ...this.links], path);
  }

  completeCommand({ command = [] }: CommandSpec): NonNullable<CommandSpec["command"]> {
    return command;
  }

  findProgram(word: string, searched: string, given: ReadonlyMap<string, string>): { path: string; file: string } {
    const path = given.has(word) ? word : (this.#findInEnvironment(word, searched) ?? this.addProgram(word));
    return { path, file: given.get(word) ?? this.copied.get(path) ?? (this.findReal(path) as string) };
  }

  /**
   * Makes visible what the first process starts in turn: the Python of a virtual environment on its PATH, and the programs in the
   * text of `sh -c`. A program that the guest finds anyway stays the one that it finds.
   */
  addIndirectPrograms(words: readonly string[], searched: string): void {
    const [program = ""] = words;
    const own = basename(program).startsWith("python") ? [] : [dirname(program)];
    for (const folder of [...own, ...searched.split(":")]) {
      const real = this.#findEnvironment(folder);
      if (real === undefined || !isFile(join(real, "python"))) continue;
      // Its scripts name their interpreter by its real path.
      this.#mountAtOwnPath(dirname(real));
      this.#addNeededFolders(join(real, "python"));
    }
    const isKnown = (name: string): boolean =>
      searched.split(":").some((folder) => isFile(this.findReal(join(folder, name))));
    for (const name of listShellPrograms(words)) {
      const real = isKnown(name) ? undefined : findInstalled(name);
      if (real !== undefined) this.addProgram(real);
    }
  }

  /** The real folder behind one of the guest, if that is the `bin` of a virtual environment in the project or in `config.mounts`. */
  #findEnvironment(folder: string): string | undefined {
    if (folder.startsWith(INSTALLATION) || isInSystem(folder)) return undefined;
    const real = this.findReal(folder);
    return real !== undefined && existsSync(join(real, "../pyvenv.cfg")) ? real : undefined;
  }

  #findInEnvironment(name: string, searched: string): string | undefined {
    if (name.includes("/")) return undefined;
    const folders = searched.split(":").filter((folder) => this.#findEnvironment(folder) !== undefined);
    return folders.map((folder) => join(folder, name)).find((path) => isFile(this.findReal(path)));
  }

  listRootEntries(facts: MachineFacts, given: ReadonlyMap<string, RootEntry>): Map<string, RootEntry> {
    const entries = listMachineEntries(facts, this.mounts);
    for (const name of this.#volumes) entries.set(name, { kind: "folder" });
    for (const [name, target] of [...this.links, ...this.#ownLinks]) entries.set(name, { kind: "link", target });
    for (const [name, entry] of given) entries.set(name, entry);
    // On the real machine a link leads out of the root, so nothing is created below one.
    const links = [...entries].flatMap(([name, { kind }]) => (kind === "link" ? name : []));
    for (const link of links)
      if ([...entries.keys()].some((name) => name !== link && isBelow(name, link))) {
        if (!this.links.has(link)) entries.set(link, { kind: "folder" });
        else for (const name of entries.keys()) if (name !== link && isBelow(name, link)) entries.delete(name);
      }
    return entries;
  }

  listSettings(): Setting[] {
    return [];
  }

  listOwnerSettings(): Setting[] {
    return [];
  }

  /** Makes the first word of a command visible. @returns the guest's path of it. @throws {ScenarioError} if there is no such file. */
  addProgram(word: string): string {
    if (isAbsolute(word) && !isInSystem(word) && isFile(this.copied.get(word) ?? this.findReal(word))) return word;
    const real = word.includes("/") ? resolve(this.#cwd ?? this.#folder, word) : this.#search(word);
    if (!isFile(real)) throw createCommandError(`The program ${word} was not found: ${real} is no file.`);
    this.#addNeededFolders(real);
    if (isBelow(real, this.#folder) && !isAbsolute(word)) return join(APP, relative(this.#folder, real));
    return isInSystem(real) ? real : join(this.#addProgramFolder(dirname(real)), basename(real));
  }

  /** Gives an argument that names a file beside the scenario, such as `./server.py` or `--config=etcd.yml`, the guest's path. */
  translate(argument: string): string {
    if (this.#cwd !== undefined) return argument;
    const [, flag = "", path = ""] = /^(-[\w.-]+=)?(.*)$/s.exec(argument) ?? [];
    const real = resolve(this.#folder, path);
    if (!/^\.\.?\/|^[\w-][\w./-]*\.\w+$/.test(path) || !isFile(real)) return argument;
    if (isBelow(real, this.#folder)) return flag + join(APP, relative(this.#folder, real));
    return flag + join(this.#addInstallation(dirname(real)), basename(real));
  }

  /**
   * The entries of /app that some texts name, or that a script among those names in turn, with or without their ending. A listing
   * shows only these, so that another file in that folder changes no run.
   */
  listNamedEntries(texts: readonly string[]): string[] {
    if (this.#cwd !== undefined) return [];
    const entries = readdirSync(this.#folder).filter((name) => name !== REPORTS);
    const named = new Set<string>();
    const pending = [...texts];
    for (const text of pending) {
      const words = new Set([...(text.match(/[\w.-]+/g) ?? []), ...(text.match(/\w+/g) ?? [])]);
      for (const name of entries) {
        const isModule = /\.(?:py|so|rb|pm|php|lua|[cm]?js)$/.test(name) && words.has(name.replace(/\..*/, ""));
        if (named.has(name) || !(words.has(name) || isModule)) continue;
        named.add(name);
        pending.push(...readScripts(join(this.#folder, name)));
      }
    }
    return [...named].sort();
  }

  /** Mounts the folders outside the system that a program finds by their real paths. */
  #addNeededFolders(program: string): void {
    // A link may lead into another installation, as that of a virtual environment of Python does.
    const target = realpathSync(program);
    if (target !== program && !isInSystem(target)) this.#mountAtOwnPath(findPrefix(dirname(target)));
    // pyenv and many builds of C write the real folder of their libraries into the program.
    for (const folder of listRunPaths(target))
      if (isAbsolute(folder) && !isInSystem(folder) && existsSync(folder)) this.#mountAtOwnPath(resolve(folder));
  }

  #search(name: string): string {
    const found = findInstalled(name);
    if (found !== undefined) return found;
    const advice = isFile(join(this.#folder, name))
      ? `Write ./${name} for the file beside the scenario.`
      : name.includes(" ")
        ? "Give each argument its own place in the list."
        : "Install it, or name its folder in FAULTLINE_COMMANDS.";
    throw createCommandError(`The program ${name} was not found on the PATH. ${advice}`);
  }

  /** @returns the guest's path of a folder with programs. They often need the folders beside it, such as `lib`. */
  #addProgramFolder(folder: string): string {
    if (isInSystem(folder)) return folder;
    const prefix = findPrefix(folder);
    const own = join(this.#addInstallation(prefix), relative(prefix, folder));
    if (!this.#programFolders.includes(own)) this.#programFolders.push(own);
    // conda and venv write the real path into the programs that they install.
    if (["conda-meta", "pyvenv.cfg"].some((mark) => existsSync(join(prefix, mark)))) this.#mountAtOwnPath(prefix);
    return own;
  }

  #addInstallation(prefix: string): string {
    const count = this.#installations.size;
    const name = this.#installations.get(prefix) ?? `${INSTALLATION}${count === 0 ? "" : count + 1}`;
    this.#installations.set(prefix, name);
    this.mounts.set(name, realpathSync(prefix));
    return name;
  }

  /** A folder at the top, such as /tmp, stays the guest's own. */
  #mountAtOwnPath(prefix: string): void {
    if (dirname(prefix) !== "/" && !isBelow(prefix, APP)) this.mounts.set(prefix, realpathSync(prefix));
  }
}

export function createCommandError(message: string): Error {
  return createSetupError({ program: "command" }, message);
}

export function isBelow(path: string, folder: string): boolean {
  return path === folder || path.startsWith(`${folder}/`);
}

/** The real path of a guest's path, by the innermost of some folders with their real paths. */
export function findBelow(folders: Iterable<readonly [string, string]>, path: string): string | undefined {
  const all = [...folders].filter(([name]) => isBelow(path, name));
  const [name, real] = all.sort(([a], [b]) => b.length - a.length)[0] ?? [];
  return name === undefined || real === undefined ? undefined : real + path.slice(name.length);
}

export function isFile(path: string | undefined): boolean {
  return path !== undefined && existsSync(path) && statSync(path).isFile();
}

function isInSystem(path: string): boolean {
  return SYSTEM_FOLDERS.some((folder) => isBelow(path, folder));
}

function findPrefix(folder: string): string {
  return /\/s?bin$/.test(folder) ? dirname(folder) : folder;
}

export function requireReal(path: string, key: string): string {
  const status = readGiven(() => statSync(path, { throwIfNoEntry: false }));
  if (status === undefined) throw createCommandError(`${path} was not found; expected an existing path in ${key}.`);
  if (status.isFile() || status.isDirectory()) readGiven(() => closeSync(openSync(path, "r")));
  return realpathSync(path);
}

/** Reads real files that a scenario gives to a node. @throws {ScenarioError} with the path that cannot be read. */
export function readGiven<Result>(read: () => Result): Result {
  try {
    return read();
  } catch (error) {
    const { code, path } = error as NodeJS.ErrnoException;
    if (path === undefined) throw error;
    throw createCommandError(
      `${path} cannot be read (${code}), so no node can have it. Make it readable for this user. If a container has left it behind, remove it or use a named volume.`,
    );
  }
}

/** The text of a script, or of the Python files at the top of a package. */
function readScripts(path: string): string[] {
  if (!existsSync(path)) return [];
  const status = statSync(path);
  if (status.isDirectory())
    return readdirSync(path).flatMap((name) => (name.endsWith(".py") ? readScripts(join(path, name)) : []));
  if (!status.isFile() || status.size > SCRIPT_BYTES_MAX) return [];
  const text = readFileSync(path, "latin1");
  return text.includes("\0") ? [] : [text];
}
