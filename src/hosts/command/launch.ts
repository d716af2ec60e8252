// Turns the entry of a group into what each of its members boots with: a program, arguments, variables and files.
import { hash } from "node:crypto";
import { closeSync, lstatSync, openSync, readFileSync, readSync, statSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import type { CommandSpec } from "../../lab/pack/program.ts";
import { readEnvFile } from "../../lab/scenario/env-file.ts";
import { listRealFiles } from "../../lab/scenario/process-schema.ts";
import {
  expandWord,
  fillPlaceholders,
  readWord,
  type EnvValue,
  type GroupNames,
} from "../../sim/node/loader/environment.ts";
import { Hosts } from "../../sim/tcp/hosts.ts";
import type { ExecRequest, StartChanges } from "../../ports/exec.ts";
import type { NodeEnv, NodeId } from "../../ports/node.ts";
import { loadImage, type Image } from "../image/image.ts";
import { switchImage } from "../image/switch-image.ts";
import { LOG_LEVEL } from "../process/turns.ts";
import type { Box } from "./box.ts";
import { findSignal } from "./signals.ts";
import { COPY_MAX, copyFile, ImageView, listCopiedFolder, type MountPoint } from "./image-view.ts";
import { parseAddress } from "./network.ts";
import { COMMAND_DEFAULTS, type CommandConfig } from "./config.ts";
import { findSocketOption } from "./constant-names.ts";
import type { ExecWords } from "./exec.ts";
import { TextFiles } from "./text-files.ts";
import { ASSERTION_FILE_VARIABLE } from "../../ports/assertion-values.ts";
import { ASSERTION_FILE, type RootEntry, type Setting } from "./root-files.ts";
import { APP, createCommandError, isBelow, isFile, readGiven, SystemView, type View } from "./view.ts";

/** native/command takes chances in this many parts. */
const ODDS = 65_536;
/** The start of an ELF file for x86-64: its magic, 64 bits, and the machine 62 at the offset 18. */
const ELF = { magic: "\x7fELF\x02", machineAt: 18, machine: 62 };
/** The limits of the tables in native/command/command.h, with room for our own entries. */
const WORDS_MAX = 4_000;
const MOUNTS_MAX = 120;
/** The id of an image's first process. It is not 1, because some programs treat that process specially. */
const CONTAINER_PID = 100;
/** Leaves room for further processes and threads below the machine's `pid_max` of 4,194,304. */
const PIDS = { least: 1_000, count: 3_000_000 };

export const SDK_LIBRARY = "/usr/lib/libvoidstar.so";

/** Hashes by path and status. A program has tens of megabytes, and every run asks for it. */
const hashes = new Map<string, string>();

export interface Member {
  readonly env: NodeEnv;
  readonly address: string;
  /** The nodes of its group, in order. */
  readonly group: readonly NodeId[];
  /** Those that are members now, if an operator has changed them. */
  readonly members?: readonly string[] | undefined;
}

export class Launch {
  /** The program's real file. */
  readonly file: string;
  readonly #config: CommandConfig;
  readonly #spec: CommandSpec;
  readonly #view: View;
  readonly #program: string;
  readonly #words: readonly EnvValue[];
  readonly #fileVariables: Readonly<Record<string, string>>;
  readonly #given = new Map<string, RootEntry>();
  readonly #texts: TextFiles;
  /** The guest's paths of the programs and files that its operator's commands name. */
  readonly #tools: readonly string[];
  /** The real files in the folders of `files`, and in the copy of its project. */
  readonly #copied: string[] = [];
  readonly #listed: readonly string[];

  /** Fetches and unpacks the entry's images, which the constructor needs. @throws {ScenarioError} if the command cannot run on this machine. */
  static async load(config: CommandConfig, spec: CommandSpec = {}): Promise<Launch> {
    requireLinux();
    for (const { image } of [spec, ...(spec.variants ?? [])]) if (image !== undefined) await loadImage(image);
    return new Launch(config, spec);
  }

  constructor(config: CommandConfig, spec: CommandSpec) {
    const { image } = spec;
    this.#config = config;
    this.#spec = spec;
    const view = (this.#view =
      image === undefined ? new SystemView(config, spec) : new ImageView(config, { ...spec, image }));
    const [first, ...rest] = [...view.completeCommand(spec), ...(spec.addedArgs ?? [])];
    if (typeof first !== "string")
      throw createCommandError(
        image === undefined
          ? "The node has no command; expected one in place of program, such as command: [etcd]."
          : `The image ${image} names no program. Give the node a command.`,
      );
    const { workingFolder } = view;
    const files = listRealFiles(spec).map(([path, real]) => [resolve(workingFolder, path), resolve(real)] as const);
    this.#texts = new TextFiles(spec, view, workingFolder);
    if (view instanceof SystemView) readGiven(() => this.#copyProject(view.copied));
    for (const [path, real] of files) readGiven(() => this.#give(path, real));
    this.#fileVariables = Object.fromEntries((spec.envFile ?? []).flatMap((path) => Object.entries(readEnvFile(path))));
    const searched = readWord({ ...view.variables, ...this.#fileVariables, ...spec.env }["PATH"] ?? "");
    // A Compose file may have the text of its entrypoint among its configs, or a job may put it into a volume.
    const isInRoot = (path: string): boolean =>
      this.#texts.has(path) ||
      (!this.#given.has(path) && Object.keys(config.sharedVolumes ?? {}).some((folder) => isBelow(path, folder)));
    const comesLater = image !== undefined && first.includes("/") && isInRoot(resolve(workingFolder, first));
    const found = comesLater ? { path: first, file: "" } : view.findProgram(first, searched, new Map(files));
    this.#program = found.path;
    this.file = found.file;
    if (!comesLater) checkProgramFile(this.file, first);
    if (view instanceof SystemView) view.addIndirectPrograms([found.path, ...rest.map(readWord)], searched);
    const words = rest.map((word) => (typeof word === "string" ? view.translate(word) : word));
    this.#words = [first.includes("/") && image === undefined ? this.#program : first, ...words];
    this.#tools = (spec.tools ?? []).flatMap((tool) => this.#addTool(tool));
    const variables = [...Object.values(spec.env ?? {}), ...Object.values(this.#fileVariables)];
    const texts = [...this.#words, ...variables].map(readWord);
    if (texts.some((text) => text.includes("\0")))
      throw createCommandError("An argument or a variable has a zero byte.");
    this.#listed = view.listNamedEntries(texts);
    if (
      Math.max(texts.length, this.#listed.length, this.mountPoints.length) > WORDS_MAX ||
      view.mounts.size > MOUNTS_MAX
    )
      throw createCommandError(
        `The command is too large; expected at most ${WORDS_MAX} words and ${MOUNTS_MAX} mounts.`,
      );
  }

  get title(): string {
    return this.#spec.image ?? basename(this.#program);
  }

  /** The image that it starts in. */
  get image(): Image | undefined {
    return this.#view instanceof ImageView ? this.#view.image : undefined;
  }

  /** Real paths by the guest's, which it may only read. */
  get mounts(): ReadonlyMap<string, string> {
    return this.#view.mounts;
  }

  get mountPoints(): readonly MountPoint[] {
    return this.#view instanceof ImageView ? this.#view.mountPoints : [];
  }

  /** The signal that asks it to stop. */
  get stopSignal(): number {
    const name = this.#config.stopSignal ?? (this.image?.config.StopSignal || "SIGTERM");
    const number = findSignal(name);
    if (number === undefined)
      throw createCommandError(`Invalid STOPSIGNAL "${name}"; expected a signal, such as SIGINT.`);
    return number;
  }

  /** Chooses the id of the first process for one start. As in a container, that of an image is always the same. */
  drawMainPid({ random }: NodeEnv): number {
    return this.image === undefined ? PIDS.least + (random.uint32() % PIDS.count) : CONTAINER_PID;
  }

  /** The real files that the scenario names for it, with the program. */
  listFiles(): string[] {
    const { envFile = [] } = this.#spec;
    const files = listRealFiles(this.#spec).map(([, real]) => real);
    const paths = [...this.#words, ...this.#tools].flatMap((word) =>
      typeof word === "string" && isBelow(word, APP) ? word : [],
    );
    const inApp = [...paths, ...this.#listed.map((name) => join(APP, name))].flatMap(
      (path) => this.#view.findReal(path) ?? [],
    );
    // The id of an image covers its program.
    const program = this.image === undefined ? [this.file] : [];
    return [...program, ...inApp, ...envFile, ...files, ...this.#copied].filter(isFile).map((path) => resolve(path));
  }

  /** @param ofVolumes  The content of its shared volumes, with `undefined` for an entry of `files` that was removed. */
  listRootEntries(member: Member, ofVolumes: ReadonlyMap<string, RootEntry | undefined>): Map<string, RootEntry> {
    const { env, address } = member;
    const { cpus = COMMAND_DEFAULTS.cpus, hostname: name = env.id } = this.#config;
    const texts = this.#texts.render(env, listNames(member, member.members ?? this.#spec.members));
    const given = new Map([...this.#given, ...texts]);
    for (const [path, entry] of ofVolumes)
      if (entry === undefined) given.delete(path);
      else given.set(path, entry);
    for (const path of this.#listAssertionFiles(member)) given.set(path, { kind: "link", target: ASSERTION_FILE });
    return this.#view.listRootEntries({ name, address, cpus }, given);
  }

  /** The other paths at which the scenario or the image tells a program to write its assertions. */
  #listAssertionFiles(member: Member): string[] {
    const { folder, variables } = this.describeStart(member);
    const read = (name: string): string[] =>
      variables.flatMap((variable) => (variable.startsWith(`${name}=`) && variable.slice(name.length + 1)) || []);
    const paths = [
      ...read(ASSERTION_FILE_VARIABLE),
      ...read("ANTITHESIS_OUTPUT_DIR").map((own) => join(own, "sdk.jsonl")),
    ];
    return paths.map((path) => resolve(folder, path)).filter((path) => !isBelow(path, "/dev"));
  }

  /** True if it has the library to which an SDK of Antithesis sends its assertions in place of the file. */
  get hidesAssertions(): boolean {
    const { image } = this;
    const real = image === undefined ? this.#view.findReal(SDK_LIBRARY) : join(image.root, SDK_LIBRARY);
    return (
      this.#given.has(SDK_LIBRARY) ||
      this.mounts.has(SDK_LIBRARY) ||
      (real !== undefined && lstatSync(real, { throwIfNoEntry: false }) !== undefined)
    );
  }

  /**
   * Readies a box for a boot.
   *
   * @param root  The entries of a new root, or the launch of the last boot on a root that stays.
   * @returns the settings that only this boot reads.
   */
  prepareRoot(box: Box, root: ReadonlyMap<string, RootEntry> | Launch): Setting[] {
    if (!(root instanceof Launch)) {
      box.fillRoot(root);
      return this.#view.listOwnerSettings(root);
    }
    const old = root.image?.root;
    const next = this.image?.root;
    if (old !== undefined && next !== undefined && old !== next) switchImage({ own: box.root, old, next });
    for (const folder of this.#view.memoryFolders) box.empty(folder);
    return this.#view.listOwnerSettings(undefined);
  }

  /** The process that a member starts, with its variables as `KEY=VALUE`. */
  describeStart(member: Member): { folder: string; program: string; args: string[]; variables: string[] } {
    const { env } = member;
    const names = listNames(member, member.members ?? this.#spec.members);
    const fill = (value: EnvValue): string => fillPlaceholders(value, env, names);
    const variables = {
      ...this.#view.variables,
      HOSTNAME: this.#config.hostname ?? env.id,
      // Python keeps what it prints to a pipe until its buffer is full, and no pattern would see it.
      PYTHONUNBUFFERED: "1",
      [ASSERTION_FILE_VARIABLE]: ASSERTION_FILE,
      ...this.#fileVariables,
      ...Object.fromEntries(Object.entries(this.#spec.env ?? {}).map(([key, value]) => [key, fill(value)])),
    };
    return {
      folder: this.#view.workingFolder,
      program: this.#program,
      args: this.#words.flatMap((word) => expandWord(word, env, names)),
      variables: Object.entries(variables).map(([key, value]) => `${key}=${value}`),
    };
  }

  /** The keys and values that native/command/boot.c reads. */
  listSettings(member: Member): (readonly [string, string | number])[] {
    const { env, address } = member;
    const { cpus = COMMAND_DEFAULTS.cpus, preempt = COMMAND_DEFAULTS.preempt, ignoreSocketOptions = [] } = this.#config;
    const { folder, program, args, variables } = this.describeStart(member);
    const innerFirst = [...this.#view.mounts].sort(([a], [b]) => b.length - a.length);
    return [
      ["host", this.#config.hostname ?? env.id],
      ["address", parseAddress(address)],
      ["program", program],
      ["folder", folder],
      ...this.#view.listSettings(),
      ["cpus", cpus],
      ["input", Number(env.streams !== undefined || this.#config.openStdin === true)],
      ["preempt", Math.round(preempt * ODDS)],
      ["trace", Number(LOG_LEVEL === "calls")],
      ["cpuid", Number(process.env["FAULTLINE_REAL_CPUID"] !== "1")],
      ...args.map((word) => ["argument", word] as const),
      ...variables.map((variable) => ["variable", variable] as const),
      ...ignoreSocketOptions.map((name) => ["ignored-option", findSocketOption(name) as string] as const),
      ...this.#listed.map((name) => ["listed", name] as const),
      ...innerFirst.flatMap(([name, real]) => [["mount", name] as const, ["of", real] as const]),
    ];
  }

  /** The same group with another image or command, further arguments or other variables. */
  change({ image = this.#spec.image, command, args = [], env }: StartChanges): Launch {
    const { command: before = [], addedArgs = [] } = this.#spec;
    const words = {
      command: [...(command ?? before)],
      addedArgs: [...(command === undefined ? addedArgs : []), ...args],
    };
    const changed = { ...words, image, env: { ...this.#spec.env, ...env } };
    return new Launch(this.#config, { ...this.#spec, ...changed });
  }

  expand(member: Member, request: ExecRequest): ExecWords {
    const { command, user, members = member.members ?? this.#spec.members, isLiteral = false } = request;
    const account = user !== undefined && this.#view instanceof ImageView ? this.#view.findAccount(user) : undefined;
    const env = { ...(account && { HOME: this.#spec.env?.["HOME"] ?? account.home }), ...request.env };
    const names = listNames(member, members);
    const expand = (word: EnvValue): string[] =>
      isLiteral
        ? [readWord(word)]
        : expandWord(typeof word === "string" ? this.#view.translate(word) : word, member.env, names);
    const fill = (word: EnvValue): string => (isLiteral ? readWord(word) : fillPlaceholders(word, member.env, names));
    return {
      user: account === undefined ? "" : [account.uid, ...account.groups].join(":"),
      args: command.flatMap(expand),
      variables: Object.entries(env).map(([key, word]) => `${key}=${fill(word)}`),
    };
  }

  /** Makes the program of an exec process visible. One with an absolute path may be created later. @throws {ScenarioError} */
  #addTool([first, ...rest]: readonly EnvValue[]): string[] {
    const files = rest.flatMap((word) => (typeof word === "string" ? this.#view.translate(word) : []));
    if (typeof first !== "string" || first.startsWith("/")) return files;
    // An image has its tools, or its entrypoint creates them.
    if (this.image !== undefined) return files;
    const path = resolve(this.#view.workingFolder, first);
    if (first.includes("/") && (this.#given.has(path) || this.#texts.has(path))) return files;
    const { path: program, file } = this.#view.findProgram(first, "", new Map());
    checkProgramFile(file, first);
    return [program, ...files];
  }

  #copyProject(paths: ReadonlyMap<string, string>): void {
    const bytes = [...paths.values()].reduce((sum, real) => sum + statSync(real).size, 0);
    if (paths.size > COPY_MAX.entries || bytes > COPY_MAX.bytes)
      throw createCommandError(
        `With cwd, each run copies config.folder; expected at most ${COPY_MAX.entries} entries and ${COPY_MAX.bytes / 1_024 / 1_024} MiB beside its packages. Name a smaller folder, or leave out cwd.`,
      );
    for (const [path, real] of paths) {
      this.#given.set(path, isFile(real) ? copyFile(real) : { kind: "folder" });
      this.#copied.push(real);
    }
  }

  /** A file of `files` is a copy that the guest may change, unless it lies in a folder that it may only read. */
  #give(path: string, real: string): void {
    if (this.#view.findReal(path) !== undefined) this.#view.mounts.set(path, real);
    else if (statSync(real).isDirectory())
      for (const [name, copy] of listCopiedFolder(path, real)) {
        this.#given.set(name, copy.entry);
        this.#copied.push(copy.real);
      }
    else this.#given.set(path, copyFile(real));
  }
}

function listNames({ env, group }: Member, members: readonly string[] | undefined): GroupNames {
  const hosts = Hosts.of(env.machine?.names ?? []);
  return { group, members, findAddress: (node) => hosts.addressOf(node) ?? node };
}

export function hashFile(path: string): string {
  const { ino, size, mtimeMs, ctimeMs } = statSync(path);
  const key = JSON.stringify([path, ino, size, mtimeMs, ctimeMs]);
  const digest = hashes.get(key) ?? hash("sha256", readFileSync(path));
  hashes.set(key, digest);
  return digest;
}

function requireLinux(): void {
  const { platform, arch } = process;
  if (platform !== "linux" || arch !== "x64")
    throw createCommandError(
      `A \`command\` node runs only on Linux for x86-64, and this machine has ${platform} for ${arch}. Use such a machine, for example in CI.`,
    );
}

function isExecutable(path: string): boolean {
  return (statSync(path).mode & 0o111) !== 0;
}

/** Names the usual reasons for which Linux would refuse to run a file. */
function checkProgramFile(path: string, word: string): void {
  if (!isExecutable(path)) throw createCommandError(`The program ${word} is not executable. Run: chmod +x ${path}`);
  const head = Buffer.alloc(256);
  const file = openSync(path, "r");
  readSync(file, head);
  closeSync(file);
  const text = head.toString("latin1");
  if (text.startsWith(ELF.magic) && head.readUInt16LE(ELF.machineAt) === ELF.machine) return;
  if (/^#![^\n]*\r/.test(text))
    throw createCommandError(`The script ${word} has CRLF at the ends of its lines; expected LF, as Linux does.`);
  if (!text.startsWith("#!"))
    throw createCommandError(
      `${word} is no program for Linux on x86-64; expected such an ELF file, or a script whose first bytes are #!, without a byte order mark.`,
    );
}
