// The real machine behind one node: its files, its boots, and the faults of the simulated node that it follows.
import { execFile } from "node:child_process";
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { constants } from "node:os";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { KernelError } from "../../sim/kernel/kernel-error.ts";
import type { SimNode } from "../../sim/process/sim-node.ts";
import { Hosts } from "../../sim/tcp/hosts.ts";
import type { SimWorld } from "../../sim/world.ts";
import type { NodeEnv } from "../../ports/node.ts";
import type { StateRecord } from "../../trace/record.ts";
import { nameOnDisk } from "../command/file-names.ts";
import type { RootEntry } from "../command/root-files.ts";
import { SYSTEM_PATH } from "../command/installed.ts";
import { isBelow, isFile } from "../command/view.ts";
import { createDiskMark, DISK_MARK } from "../node-disk.ts";
import { Boot } from "./boot.ts";
import { createHelperError, createLiveError, type Hub } from "./hub.ts";
import type { Journal } from "./journal.ts";
import type { RealTimePacer } from "./pacer.ts";
import type { Switch } from "./switch.ts";

/** The image is sparse, so only what a node writes takes memory. */
const DISK_SIZE = "2G";
/** Intervals at which a process is asked whether it listens, ms. They grow, because some programs never do. */
const LISTEN_POLL_MS = { first: 20, growth: 1.15, max: 500 };

/** The files of a node. */
export interface Root {
  readonly hostname?: string | undefined;
  readonly entries: ReadonlyMap<string, RootEntry>;
  /** Real paths by the node's, which it may only read. */
  readonly mounts: ReadonlyMap<string, string>;
  /** Real folders that it sees at their own paths. Its changes to them stay on its own disk. */
  readonly overlays?: readonly string[];
}

export interface MachinePlan extends Pick<NodeEnv, "id" | "peers"> {
  /** `ext4` can lose its power. `memory` cannot, and `none` is for a program that keeps no files. */
  readonly disk: "ext4" | "memory" | "none";
}

/** What the machines of a run share. */
export interface RunParts {
  readonly world: SimWorld;
  readonly hub: Hub;
  readonly journal: Journal;
  readonly pacer: RealTimePacer;
  readonly links: Switch;
  readonly holdsSyncs: boolean;
  readonly fail: (error: Error) => void;
}

export class LiveMachine {
  readonly plan: MachinePlan;
  readonly run: RunParts;
  readonly node: SimNode;
  /** Called after each change of its clocks. */
  onClock: (() => void) | undefined;
  /** The time at which its last pause ended. */
  resumedAt = -1;
  #settings: readonly string[] = [];
  #boot: Boot | undefined;
  /** Of the process that runs now. */
  #env: NodeEnv | undefined;

  constructor(plan: MachinePlan, run: RunParts) {
    this.plan = plan;
    this.run = run;
    this.node = run.world.node(plan.id);
  }

  /** A machine without power already has its next boot, so that a start takes no longer than that of its program. */
  get boot(): Boot {
    return this.#boot as Boot;
  }

  /** Its interface in the hub. */
  get index(): number | undefined {
    return this.#boot?.index;
  }

  /** Creates its files, and boots it. @throws {ScenarioError} */
  async install(root: Root, hostsFile: string): Promise<void> {
    const { hub, world, holdsSyncs } = this.run;
    const { id, disk } = this.plan;
    const hosts = Hosts.of(world.network.ids);
    const address = hosts.addressOf(id) as string;
    const { hostname = id, mounts, overlays = [] } = root;
    const folder = `root-${id}`;
    const image = `disk-${id}`;
    writeEntries(hub.reach(folder), withNames(root.entries, `${address} ${hostname}\n`, hostsFile));
    if (disk === "ext4") await createImage(hub.reach(folder), hub.reach(image));
    const allMounts = [
      ...[...mounts].map(([path, real]) => ["bind", path, real] as const),
      ...overlays.map((path) => ["overlay", path, path] as const),
    ];
    this.#settings = [
      ...Object.entries({ hostname, address, root: hub.locate(folder), "holds-syncs": String(Number(holdsSyncs)) }),
      disk === "ext4" ? ["image", hub.locate(image)] : [],
      ...world.network.ids.map((peer) => (peer === id ? [] : ["peer", hosts.addressOf(peer) as string])),
      ...allMounts.sort(([, a], [, b]) => a.length - b.length),
    ].flat();
    this.node.disk.onWriteBack = () => this.boot.writeBack();
    const failure = await this.#powerOn().booted;
    if (failure !== undefined) throw createLiveError(`The machine of ${id} cannot boot: ${failure}.`);
  }

  /** Call it at each start of the node's program. */
  begin(env: NodeEnv): void {
    this.#env = env;
    const { now, realFiles } = env.disk;
    if (now !== undefined) realFiles?.hideSteps(() => createDiskMark(now, DISK_MARK, env.id));
    realFiles?.onPowerLoss(() => {
      this.#losePower();
      return [];
    });
  }

  /**
   * Call it at each end of the node's program.
   *
   * @param isImposed  False if the real process has ended by itself.
   */
  end({ isImposed }: { readonly isImposed: boolean }): void {
    this.#env = undefined;
    if (isImposed) this.run.links.abandon(this.plan.id);
    // At a power loss the disk stops first.
    if (this.node.isPowered) this.boot.killAll();
  }

  /** Runs work as code of a process, unless that has ended by then. It waits while the node is paused. */
  enter(env: NodeEnv, work: () => void): void {
    this.run.pacer.post(() => {
      if (this.#env === env) this.node.wake(work, -1);
    });
  }

  /** Makes the node ready as soon as a process on it listens. */
  watchListening(env: NodeEnv, delayMs = LISTEN_POLL_MS.first): void {
    const poll = async (): Promise<void> => {
      if (this.#env !== env) return;
      if (await this.boot.isListening()) this.enter(env, () => env.machine?.reportReady?.());
      else this.watchListening(env, Math.min(LISTEN_POLL_MS.max, delayMs * LISTEN_POLL_MS.growth));
    };
    setTimeout(() => void poll(), delayMs).unref();
  }

  /** Receives the states `process` and `clock` of its node. */
  follow({ key, value, fields, time }: StateRecord): void {
    if (key === "clock") this.onClock?.();
    else if (value === "paused") this.boot.signalAll(constants.signals.SIGSTOP);
    else if (fields["reason"] === "resume") {
      this.resumedAt = time;
      this.boot.signalAll(constants.signals.SIGCONT);
    }
  }

  async close(): Promise<void> {
    this.#env = undefined;
    this.#boot?.end({ losesPower: false });
    await this.#boot?.ended;
  }

  #powerOn(): Boot {
    const { hub, journal, fail } = this.run;
    const after = this.#boot?.ended;
    const onSync = (path: string, resume: () => void): void => this.#holdSync(path, resume);
    const boot = new Boot({ hub, settings: this.#settings, journal: journal.descriptor, after, onSync });
    void boot.ended.then((reason) => reason !== "" && fail(createHelperError(`The machine ${this.plan.id}`, reason)));
    return (this.#boot = boot);
  }

  #losePower(): void {
    const { id, disk } = this.plan;
    if (disk === "memory") {
      const message = `${id} lost its power, but has no disk for that. Give the live run the option hasPowerLoss.`;
      this.run.fail(new KernelError("MACHINE_FAILED", message, { node: id }));
    }
    this.boot.end({ losesPower: true });
    this.#powerOn();
  }

  /** The simulated disk lends its latency, its faults and its steps. The sync itself is real. */
  #holdSync(path: string, resume: () => void): void {
    const env = this.#env;
    if (env === undefined) return resume();
    this.enter(
      env,
      () => void env.disk.realFiles?.sync({ mark: DISK_MARK, path: nameOnDisk(path) }).then(resume, resume),
    );
  }
}

/** A live machine has no name server, so its own files know every name. */
function withNames(entries: Root["entries"], own: string, hostsFile: string): Root["entries"] {
  const file = (content: string): RootEntry => ({ kind: "file", content });
  return new Map([
    ...entries,
    ["/etc/hosts", file(`127.0.0.1 localhost\n${hostsFile.includes(own) ? "" : own}${hostsFile}`)],
    ["/etc/host.conf", file("multi on\n")],
    ["/etc/nsswitch.conf", file("passwd: files\ngroup: files\nhosts: files\n")],
    ["/etc/resolv.conf", file("nameserver 127.0.0.1\n")],
  ]);
}

function writeEntries(root: string, entries: Root["entries"]): void {
  // On the real machine a link leads out of the root, so links come last and nothing is created below one.
  const links = [...entries].flatMap(([name, entry]) => (entry.kind === "link" ? { name, ...entry } : []));
  for (const [name, entry] of entries) {
    const path = join(root, name);
    if (links.some((link) => isBelow(name, link.name))) continue;
    mkdirSync(entry.kind === "folder" ? path : dirname(path), { recursive: true });
    if (entry.kind === "file")
      writeFileSync(path, entry.content, { mode: entry.isExecutable === true ? 0o755 : 0o644 });
  }
  for (const { name, target } of links) {
    if (links.some((link) => link.name !== name && isBelow(name, link.name))) continue;
    mkdirSync(dirname(join(root, name)), { recursive: true });
    symlinkSync(target, join(root, name));
  }
}

export function findMkfs(): string | undefined {
  return SYSTEM_PATH.map((folder) => join(folder, "mkfs.ext4")).find(isFile);
}

async function createImage(root: string, image: string): Promise<void> {
  writeFileSync(image, "");
  const args = ["-q", "-F", "-b", "4096", "-E", "lazy_itable_init=1,lazy_journal_init=1", "-d", root, image, DISK_SIZE];
  await promisify(execFile)(findMkfs() as string, args).catch((error: unknown) => {
    throw createLiveError(`The disk of a node cannot be created: ${(error as Error).message.trim()}`);
  });
}
