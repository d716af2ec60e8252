import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { DataDirectory, type Snapshot } from "../data-directory.ts";
import { HostFiles } from "../disk/host-files.ts";
import { createServerFolder } from "../server-user.ts";
import { DATA_FOLDER, type Launch, type MemberSetup } from "./server-kind.ts";
import type { Installation } from "../installation.ts";
import { ThreadedForkServer } from "./fork-server.ts";

/** The files of a machine with one processor and 4 GB. Servers and their allocators abort without some of them. */
const MACHINE_FILES = {
  "sys/devices/system/cpu/possible": "0\n",
  "sys/devices/system/cpu/online": "0\n",
  "proc/meminfo": "MemTotal:        4194304 kB\nMemFree:         2097152 kB\n",
  "proc/cpuinfo": "processor\t: 0\nmodel name\t: Faultline\ncpu MHz\t\t: 1000\nphysical id\t: 0\ncore id\t\t: 0\n\n",
  "proc/100/stat": `100 (server) R${" 1".repeat(49)}\n`,
};

/** The real folder that a server sees as `/`. Its fork servers remove it when they end, which they do at the latest with this process. */
export class RootFolder {
  /** The server's own folder. */
  readonly data: DataDirectory;
  /** The same folder, for the faults of the disk. */
  readonly files: HostFiles;
  readonly #installation: Installation;
  readonly #path: string;
  /** `/tmp`, which is no part of a snapshot. */
  readonly #temporary: DataDirectory;
  readonly #forkServers: ThreadedForkServer[] = [];

  constructor(installation: Installation) {
    const { software, user } = (this.#installation = installation);
    const path = (this.#path = createServerFolder(software.program, user));
    this.data = new DataDirectory(path + DATA_FOLDER, user);
    this.files = HostFiles.ofServer({ folder: path, root: this.data.path, user });
    this.#temporary = new DataDirectory(`${path}/tmp`, user);
    for (const folder of ["proc", "sys"]) {
      const below = Object.entries(MACHINE_FILES).filter(([name]) => name.startsWith(folder));
      const files = Object.fromEntries(below.map(([name, text]) => [name.slice(folder.length + 1), text]));
      new DataDirectory(join(path, folder), user).restore(addFiles(new Map(), files));
    }
  }

  /** False if a fork server owes an answer or has ended. */
  get isAlive(): boolean {
    return this.#forkServers.every((forkServer) => forkServer.isAlive);
  }

  restore(files: Snapshot): void {
    this.files.reset();
    this.data.restore(files);
    this.#temporary.restore(new Map());
  }

  /** @throws {ScenarioError} if the machine cannot run the library. */
  startForkServer(launch: Launch, input?: string): ThreadedForkServer {
    const inputPath = input === undefined ? undefined : join(this.#path, "input");
    if (inputPath !== undefined) writeFileSync(inputPath, input ?? "");
    const forkServer = ThreadedForkServer.start(this.#installation, { ...launch, folder: this.data.path, inputPath });
    this.#forkServers.push(forkServer);
    return forkServer;
  }

  close(): void {
    for (const forkServer of this.#forkServers) forkServer.close();
    if (!this.#forkServers.some((forkServer) => forkServer.isAlive))
      rmSync(this.#path, { recursive: true, force: true, maxRetries: 3 });
  }
}

/** Returns a snapshot with further files and their folders. */
export function addFiles(snapshot: Snapshot, files: MemberSetup["files"] = {}): Snapshot {
  const all = new Map(snapshot);
  for (const [name, text] of Object.entries(files)) {
    const parts = name.split("/");
    for (let i = 1; i < parts.length; i++) all.set(`/${parts.slice(0, i).join("/")}`, null);
    all.set(`/${name}`, text === null ? null : Buffer.from(text));
  }
  return all;
}
