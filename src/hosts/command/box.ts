// The real folder and the real process behind a node with a command.
import * as fs from "node:fs";
import { dirname, join } from "node:path";
import { isFull } from "../../sim/node/machine-errors.ts";
import { HostFiles } from "../disk/host-files.ts";
import { findStatus, followLinksIn } from "../image/paths.ts";
import { COMMAND, listBuilds } from "../native-build.ts";
import { createServerFolder } from "../server-user.ts";
import { CoreForkServer } from "../process/core-fork-server.ts";
import { isState, nameOnDisk } from "./file-names.ts";
import type { RootEntry } from "./root-files.ts";
import { createCommandError } from "./view.ts";

/** The most boxes that a process keeps for later runs. */
const IDLE_MAX = 24;
/** The time of the files that a root begins with, in seconds. It is that of native/command/status.c. */
const CONSTANT_TIME = 1_000_000_000;

const idle: Box[] = [];
let workingBuild: string | undefined;

/**
 * A temporary folder with a fork server, which starts a guest for each `fork` request. When its channel closes, also by the end of this
 * process, the fork server ends with the guest and removes the folder.
 */
export class Box extends CoreForkServer {
  /** The real folder that the guest sees as `/`. */
  readonly root: string;
  readonly files: HostFiles;
  readonly #folder: string;

  private constructor(build: string) {
    const folder = createServerFolder("command", undefined);
    const root = join(folder, "root");
    const files = new HostFiles({ folder, root, user: undefined, nameFile: nameOnDisk, isState });
    super({
      file: build,
      args: [],
      env: {},
      user: undefined,
      folder,
      fifoFolder: folder,
      standard: ["ignore", "ignore", "ignore"],
      inherited: [],
    });
    this.root = root;
    this.files = files;
    this.#folder = folder;
  }

  /** Takes an idle box, or starts one. @throws {ScenarioError} if this machine refuses the mechanism. */
  static lease(): Box {
    const known = idle.pop();
    if (known !== undefined) return known;
    const builds =
      workingBuild === undefined
        ? listBuilds(COMMAND, { program: "command", title: "A `command` node" })
        : [workingBuild];
    let refusal: string | undefined;
    for (const build of builds) {
      const box = new Box(build);
      refusal = box.awaitStart();
      if (box.isAlive) {
        workingBuild = build;
        return box;
      }
      box.release();
      // Another build helps only if this one does not load.
      if (refusal !== undefined) break;
    }
    throw createCommandError(
      `A \`command\` node cannot run on this machine, which refuses ${refusal ?? "a program that was built for it"}. Check the limits that ulimit -a shows, and use Linux 4.17 or later, without an emulator or a sandbox such as gVisor.`,
    );
  }

  /** Replaces everything in the root. Modes are set apart, so that the real umask has no effect. */
  fillRoot(entries: ReadonlyMap<string, RootEntry>): void {
    // The page cache may still have files of the old root.
    this.exchange([{ type: "power-off" }], () => undefined);
    this.files.reset();
    this.empty("");
    const folders = new Set(["/"]);
    const createFolder = (name: string): void => {
      if (folders.has(name)) return;
      createFolder(dirname(name));
      folders.add(name);
      fs.mkdirSync(this.root + name);
      fs.chmodSync(this.root + name, 0o755);
    };
    for (const [name, entry] of entries) {
      createFolder(entry.kind === "folder" ? name : dirname(name));
      if (entry.kind === "link") fs.symlinkSync(entry.target, this.root + name);
      else if (entry.kind === "file") writeFile(this.root + name, entry);
    }
  }

  /** Empties a folder of the root. The guest may have put a link at its place, which is removed and not followed. */
  empty(name: string): void {
    // It may also have removed a folder above, or have put a link there.
    const above = dirname(name);
    if (name !== "" && (followLinksIn(this.root, above) !== above || !findStatus(this.root + above)?.isDirectory()))
      return;
    fs.rmSync(this.root + name, { recursive: true, force: true });
    fs.mkdirSync(this.root + name);
    fs.chmodSync(this.root + name, 0o755);
  }

  /** Corrects the machine's own line of `/etc/hosts`, as Docker does when a container gets another address. */
  changeAddress(change: { readonly old: string; readonly next: string }): void {
    const name = "/etc/hosts";
    const path = this.root + name;
    if (followLinksIn(this.root, name) !== name || findStatus(path)?.isFile() !== true) return;
    const lines = fs.readFileSync(path, "latin1").split("\n");
    const changed = lines.map((line) => line.replace(/^\S+/, (word) => (word === change.old ? change.next : word)));
    fs.writeFileSync(path, changed.join("\n"), "latin1");
    fs.utimesSync(path, CONSTANT_TIME, CONSTANT_TIME);
  }

  /** Leaves the keys and values that the next boot reads. */
  writeSettings(settings: readonly (readonly [string, string | number])[]): void {
    const words = settings.flat();
    fs.writeFileSync(join(this.#folder, "settings"), words.map((word) => `${word}\0`).join(""));
  }

  /** Ends a lease, after its guest has ended. On a full disk, the files are removed at once, so that the next run has room. */
  release(): void {
    const isUsable = this.isAlive && !isFull(this.#folder);
    if (isUsable && idle.length < IDLE_MAX) return void idle.push(this);
    this.close();
    if (!isUsable) fs.rmSync(this.#folder, { recursive: true, force: true, maxRetries: 3 });
  }
}

function writeFile(path: string, { content, isExecutable }: Extract<RootEntry, { kind: "file" }>): void {
  const file = fs.openSync(path, "wx");
  try {
    fs.writeFileSync(file, content);
    fs.fchmodSync(file, isExecutable === true ? 0o755 : 0o644);
    fs.futimesSync(file, CONSTANT_TIME, CONSTANT_TIME);
  } finally {
    fs.closeSync(file);
  }
}
