// The booted members of a group, paused. Each run forks them, and gets their files of that moment back.
import { hash } from "node:crypto";
import type { NodeId } from "../../ports/node.ts";
import { loadEmptyDatabase } from "../cache.ts";
import type { Snapshot } from "../data-directory.ts";
import { createInitError } from "../init-scripts.ts";
import { nameBuild, THREADED } from "../native-build.ts";
import { createSetupError } from "../setup-error.ts";
import { BOOT_US } from "../process/turns.ts";
import { ServerBench } from "./bench.ts";
import type { Installation } from "../installation.ts";
import type { ThreadedForkServer } from "./fork-server.ts";
import { addFiles, RootFolder } from "./root-folder.ts";
import type { Installer, ServerSetup } from "./server-kind.ts";
import { ServerLimit } from "./server.ts";

/** The most idle servers that a process keeps. */
const IDLE_MEMBERS_MAX = 24;
/** The installer's wall clock: the year 2001, which is before any likely start of a run. */
const INSTALLED_AT_MS = 978_307_200_000;
/** The processor time of one turn outside of a run, at least. */
const BENCH_CPU_MS = 60_000;

export interface TemplateInputs {
  readonly installation: Installation;
  readonly setup: ServerSetup;
  readonly nodes: readonly NodeId[];
  /** The wall clock at the start of a run. */
  readonly epochMs: number;
  readonly cpuLimitMs: number;
  /** The files that the set-up of a scenario with `snapshot` left, in place of new ones. */
  readonly resumed?: ReadonlyMap<NodeId, Captured>;
}

export interface Captured {
  /** Tells captures apart. */
  readonly serial: number;
  readonly wallMs: number;
  readonly files: Snapshot;
  /** The member's files after a wipe. */
  readonly wiped: Snapshot;
}

export interface Member {
  readonly root: RootFolder;
  /** Forks the booted server, whose files must be {@link files}. */
  readonly booted: ThreadedForkServer;
  readonly files: Snapshot;
  readonly wiped: Snapshot;
  /** Returns the fork server for a boot from the files as they are. */
  findCold(): ThreadedForkServer;
}

/** Oldest first. */
const idle: Template[] = [];
const emptyDatabases = new Map<string, Snapshot>();

export class Template {
  readonly members = new Map<NodeId, Member>();
  /** The monotonic clock of the booted members. */
  nowUs = BOOT_US;
  readonly #key: string;
  readonly #roots: RootFolder[] = [];

  private constructor(key: string) {
    this.#key = key;
  }

  /** Takes an idle template, or boots one. @throws {ScenarioError} if a server cannot start, or rejects its settings. */
  static lease(inputs: TemplateInputs): Template {
    const { installation, setup, nodes, epochMs, resumed = [] } = inputs;
    const members = nodes.map((id) => [id, setup.describeMember(id)]);
    const serials = [...resumed].map(([, { serial }]) => serial);
    const key = hash("sha256", JSON.stringify([installation, setup.key, setup.port, members, epochMs, serials]));
    const index = idle.findIndex((template) => template.#key === key);
    if (index >= 0) return idle.splice(index, 1)[0] as Template;
    const template = new Template(key);
    try {
      template.#boot(inputs);
      return template;
    } catch (error) {
      template.#close();
      const { software } = installation;
      throw error instanceof ServerLimit ? createSetupError(software, `${software.title} ${error.message}`) : error;
    }
  }

  /** Ends a lease, after all copies have ended. */
  release(): void {
    if (!this.#roots.every((root) => root.isAlive)) return this.#close();
    idle.push(this);
    while (idle.length > 1 && idle.reduce((sum, { members }) => sum + members.size, 0) > IDLE_MEMBERS_MAX)
      (idle.shift() as Template).#close();
  }

  #close(): void {
    for (const root of this.#roots) root.close();
  }

  #boot({ installation, setup, nodes, epochMs, cpuLimitMs, resumed }: TemplateInputs): void {
    const empty = setup.installer === undefined ? new Map() : loadInstalled(installation, setup.installer);
    const started = nodes.map((id) => {
      const launch = setup.describeMember(id);
      const blank = addFiles(empty, launch.files);
      const root = new RootFolder(installation);
      this.#roots.push(root);
      root.restore(resumed?.get(id)?.files ?? blank);
      return { id, launch, blank, root, booted: root.startForkServer(launch) };
    });
    const bench = new ServerBench({
      forkServers: new Map(started.map(({ id, booted }) => [id, booted])),
      port: setup.port,
      wallMs: Math.max(0, epochMs - setup.leadMs),
      cpuLimitMs: Math.max(cpuLimitMs, BENCH_CPU_MS),
      seed: resumed === undefined ? 0 : 1,
    });
    const requireRunning = (failed: NodeId | undefined): void => {
      if (failed === undefined) return;
      const { software } = installation;
      throw createInitError(
        software,
        "config",
        `${software.title} did not start on ${failed}:${formatLog(bench.readLog(failed))}`,
      );
    };
    requireRunning(bench.awaitListeners());
    if (resumed === undefined) setup.initialize?.(bench);
    else setup.awaitReady?.(bench);
    bench.sleep(setup.leadMs - (bench.nowUs - BOOT_US) / 1_000);
    requireRunning(bench.findEnded());
    bench.freeze();
    this.nowUs = bench.nowUs;
    for (const { id, launch, blank, root, booted } of started) {
      const files = root.data.capture();
      const wiped = resumed?.get(id)?.wiped ?? (setup.isReplicated === true ? blank : files);
      let cold: ThreadedForkServer | undefined;
      this.members.set(id, { root, booted, files, wiped, findCold: () => (cold ??= root.startForkServer(launch)) });
    }
  }
}

/** The files that an installer writes. They take seconds, and are the same every time. */
function loadInstalled(installation: Installation, installer: Installer): Snapshot {
  const { software, base, file, version, bytes } = installation;
  const inputs = [base, file, version, bytes, installer];
  const key = JSON.stringify(inputs);
  let files = emptyDatabases.get(key);
  files ??= loadEmptyDatabase(software, [...inputs, nameBuild(THREADED)], () => install(installation, installer));
  emptyDatabases.set(key, files);
  return files;
}

function install(installation: Installation, installer: Installer): Snapshot {
  const { software } = installation;
  const id = "installer" as NodeId;
  const root = new RootFolder(installation);
  try {
    root.restore(addFiles(new Map(), installer.files));
    const forkServers = new Map([[id, root.startForkServer(installer, installer.readInput?.())]]);
    const bench = new ServerBench({ forkServers, port: 0, wallMs: INSTALLED_AT_MS, cpuLimitMs: BENCH_CPU_MS });
    if (bench.awaitExit(id) === 0) return root.data.capture();
    throw createSetupError(
      software,
      `${software.title} could not create an empty database:${formatLog(bench.readLog(id))}`,
    );
  } finally {
    root.close();
  }
}

export function formatLog(log: string): string {
  const lines = log.trim().split("\n").slice(-8);
  return lines.map((line) => `\n  ${line.slice(0, 400)}`).join("");
}
