import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { reserveAddresses } from "../ports.mjs";
import { LiveKvClient } from "./live-kv-client.ts";
import { LiveProcess, type Line } from "./live-process.ts";

const IDS = ["n1", "n2", "n3"];

export interface HaClusterOptions {
  /** Compiled file that a process runs, which takes its configuration as `run-live-process` does. */
  readonly script: string;
  /** Compiled module of the program, and the program's name in it. */
  readonly module: string;
  readonly export: string;
  readonly config: object;
  readonly services?: Readonly<Record<string, string>>;
  /** Folder of this cluster alone. */
  readonly root: string;
}

/** Three processes of one program, and a client that writes all the time. */
export class HaCluster {
  readonly client: LiveKvClient;
  readonly #options: HaClusterOptions;
  readonly #addresses: Readonly<Record<string, string>>;
  readonly #nodes = new Map<string, LiveProcess>();

  private constructor(options: HaClusterOptions, addresses: Readonly<Record<string, string>>, client: LiveKvClient) {
    this.#options = options;
    this.#addresses = addresses;
    this.client = client;
  }

  static async start(options: HaClusterOptions): Promise<HaCluster> {
    mkdirSync(options.root, { recursive: true });
    const free = await reserveAddresses(IDS.length);
    const addresses = Object.fromEntries(IDS.map((id, i) => [id, free[i] as string]));
    const cluster = new HaCluster(options, addresses, await LiveKvClient.open("c1", addresses));
    for (const id of IDS) cluster.launch(id);
    return cluster;
  }

  /** Starts a node, or starts it again. */
  launch(id: string): void {
    const { script, root, ...told } = this.#options;
    const own = { id, peers: this.#addresses, dataDir: join(root, id), untilStdinEnds: true };
    this.#nodes.set(id, new LiveProcess(script, { ...told, ...own }));
  }

  get ids(): readonly string[] {
    return IDS;
  }
  node(id: string): LiveProcess {
    return this.#nodes.get(id) as LiveProcess;
  }
  othersOf(id: string): string[] {
    return IDS.filter((one) => one !== id);
  }
  /** What each process has shown by now. */
  marks(): ReadonlyMap<LiveProcess, number> {
    return new Map([...this.#nodes.values()].map((node) => [node, node.lines.length]));
  }

  /** The first of these nodes that says that it may write, after these marks. */
  async writer(among: readonly string[] = IDS, since: ReadonlyMap<LiveProcess, number> = new Map()): Promise<string> {
    const claims = among.map(async (id) => {
      const node = this.node(id);
      const isClaim = ({ key, value }: Line): boolean => key === "writable" && value === "yes";
      await node.line(`${id} may write`, isClaim, { start: since.get(node) ?? 0 });
      return id;
    });
    // The others' wait ends with their process.
    for (const claim of claims) claim.catch(() => undefined);
    return Promise.any(claims);
  }

  /** Resolves when a replica has applied a transaction of this number, or one after it. */
  async applied(id: string, txid: number): Promise<void> {
    await this.node(id).line(`transaction ${String(txid)}`, (line) => appliedBy(line) >= txid);
  }
  /** The last transaction that a replica has applied by now; 0 for none. */
  lastApplied(id: string): number {
    return Math.max(0, ...this.node(id).lines.map(appliedBy));
  }

  async close(): Promise<void> {
    await this.client.close();
    for (const node of this.#nodes.values()) await node.destroy();
  }
}

function appliedBy({ name, fields }: Line): number {
  return name === "repl.apply" ? Number(fields?.["txid"]) : 0;
}

/** Writes one key after the other, each until somebody has taken it. */
export class SteadyWriter {
  /** Acknowledged keys in order, with the node that said so. */
  readonly acknowledged: { readonly key: string; readonly by: string }[] = [];
  readonly #client: LiveKvClient;
  readonly #ended: Promise<void>;
  #waiting: (() => void)[] = [];
  #isStopped = false;

  constructor(client: LiveKvClient) {
    this.#client = client;
    this.#ended = this.#write();
    this.#ended.catch(() => undefined);
  }

  /** Resolves when so many more writes were acknowledged than by now. */
  async more(count: number): Promise<void> {
    const goal = this.acknowledged.length + count;
    const reached = (async () => {
      while (this.acknowledged.length < goal) await new Promise<void>((resolve) => this.#waiting.push(resolve));
    })();
    await Promise.race([reached, this.#ended]);
  }

  /** Rejects when a write was taken by nobody for a minute. */
  stop(): Promise<void> {
    this.#isStopped = true;
    return this.#ended;
  }

  async #write(): Promise<void> {
    for (let i = 1; !this.#isStopped; i++) {
      const key = `w${String(i)}`;
      const { by } = await this.#client.untilOk("write", key, key);
      this.acknowledged.push({ key, by });
      for (const resolve of this.#waiting.splice(0)) resolve();
      // As a client does that has something else to do too: the machine runs several clusters.
      await new Promise((resolve) => setTimeout(resolve, 10));
    }
  }
}
