// The rolling upgrade of docs/upgrading.md, "To 0.13.0": three processes of 0.12.0 become this checkout's, and get a secret.
import { execFile } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { promisify } from "node:util";
import { expect, it, type TestContext, vi } from "vitest";
import { LiveProcess } from "../contract/live-process.ts";
import { reserveAddresses } from "../ports.mjs";

const IDS = ["n1", "n2", "n3"];
const SECRET = "made-up-secret-0123456789";
/** The writes that each mixture of nodes must acknowledge and replicate. */
const WRITES_PER_STAGE = 25;
/** A bound on hangs. */
const WAIT = { timeout: 30_000, interval: 100 };

const PROGRAM = join(import.meta.dirname, "writing-node.mjs");
const OLD_BUNDLE = join(import.meta.dirname, "0.12.0/database-node.mjs");
const OLD_MODULE = pathToFileURL(OLD_BUNDLE).href;
const NEW_MODULE = "faultline/live";
const CLI = resolve("dist/cli/main.js");

// Vitest would take seconds to transform the bundle for an `import`.
const oldRelease = createRequire(import.meta.url)(OLD_BUNDLE) as {
  backUpNode(file: string, node: { id: string; address: string }): Promise<unknown>;
};

interface Status {
  readonly isPrimary: boolean;
  readonly items: readonly string[];
}

/** Three processes of `writing-node.mjs`, which keep their folders and addresses when they restart. */
class Cluster {
  readonly folder = mkdtempSync(join(tmpdir(), "faultline-upgrade-"));
  readonly #addresses: readonly string[];
  readonly #running = new Map<string, LiveProcess>();
  /** Includes the processes that have ended, whose acknowledgements still count. */
  readonly #processes: LiveProcess[] = [];

  constructor(addresses: readonly string[]) {
    this.#addresses = addresses;
  }

  get acknowledged(): string[] {
    const lines = this.#processes.flatMap((node) => node.lines);
    return lines.filter(({ kind }) => kind === "acknowledged").map(({ value }) => value as string);
  }

  get logs(): string {
    return this.#processes.map((node) => node.errors).join("");
  }

  addressOf(id: string): string {
    return this.#addresses[IDS.indexOf(id)]!;
  }

  async start(id: string, module: string, more: object = {}): Promise<void> {
    const settings = {
      LEADER_ELECTION: "raft",
      // The default of 0.12.0 is async, which may lose writes in any failover.
      DURABILITY: "quorum",
      NODE_ID: id,
      RAFT_PEERS: IDS.map((peer) => `${peer}=${this.addressOf(peer)}`),
      MOUNT_PATH: join(this.folder, id, "db"),
      DATA_PATH: join(this.folder, id, "data"),
      ...more,
    };
    const node = new LiveProcess(PROGRAM, { module, settings });
    this.#processes.push(node);
    this.#running.set(id, node);
    await node.line(`the start of ${id}`, ({ kind }) => kind === "started");
  }

  async restart(id: string, module: string, more: object = {}): Promise<void> {
    const node = this.#running.get(id)!;
    node.signal("SIGTERM");
    const exitCode = await node.exited;
    if (exitCode !== 0) throw new Error(`${id} ended with exit code ${exitCode}.`);
    await this.start(id, module, more);
  }

  async ask(id: string, command: "read" | "stop-load"): Promise<Status> {
    const node = this.#running.get(id)!;
    const start = node.lines.length;
    node.child.stdin.write(`${command}\n`);
    const { value } = await node.line(`the status of ${id}`, ({ kind }) => kind === "status", { start });
    return value as Status;
  }

  findPrimary(): Promise<string> {
    return vi.waitUntil(async () => {
      const statuses = await Promise.all(IDS.map((id) => this.ask(id, "read")));
      return IDS[statuses.findIndex(({ isPrimary }) => isPrimary)];
    }, WAIT);
  }

  /** The primary comes second, so it serves a restarted replica and then hands over to a mixed cluster. */
  async chooseRestartOrder(): Promise<string[]> {
    const primary = await this.findPrimary();
    return IDS.filter((id) => id !== primary).toSpliced(1, 0, primary);
  }

  /** Waits until every node has these items. A majority alone could hide a node that the others do not talk to. */
  async waitForCopies(items: readonly string[], stage: string): Promise<void> {
    await vi.waitFor(async () => {
      for (const id of IDS) {
        const copy = new Set((await this.ask(id, "read")).items);
        const missing = items.filter((item) => !copy.has(item));
        if (missing.length > 0)
          throw new Error(`${stage}: ${id} lacks ${missing.length} of ${items.length} acknowledged writes.`);
      }
    }, WAIT);
  }

  /** Waits until the nodes that run now have acknowledged and replicated further writes. */
  async waitForWrites(stage: string): Promise<void> {
    const earlier = new Set(this.acknowledged);
    const items = await vi.waitFor(() => {
      const added = this.acknowledged.filter((item) => !earlier.has(item));
      if (added.length < WRITES_PER_STAGE) throw new Error(`${stage}: only ${added.length} writes were acknowledged.`);
      return added;
    }, WAIT);
    await this.waitForCopies(items, stage);
  }

  async close(): Promise<void> {
    await Promise.all(this.#processes.map((node) => node.destroy()));
    rmSync(this.folder, { recursive: true, maxRetries: 3 });
  }
}

async function createCluster({ onTestFinished, task }: TestContext): Promise<Cluster> {
  const cluster = new Cluster(await reserveAddresses(IDS.length));
  onTestFinished(async () => {
    if (task.result?.state === "fail") console.error(cluster.logs);
    await cluster.close();
  });
  return cluster;
}

/** Runs `faultline backup` against a node. */
async function backUp(cluster: Cluster, options: { id: string; file: string; secret?: string }): Promise<void> {
  const { id, file, secret } = options;
  const args = [CLI, "backup", file, "--from", `${id}=${cluster.addressOf(id)}`];
  await promisify(execFile)(process.execPath, args, { env: { ...process.env, LITEFS_PEER_SECRET: secret } });
}

/** Runs the two documented steps, and waits for writes after each restart. */
async function upgrade(cluster: Cluster): Promise<void> {
  const open = { PEER_SECRET: SECRET, ALLOW_UNAUTHENTICATED_PEERS: true };
  const firstOrder = await cluster.chooseRestartOrder();
  for (const id of firstOrder) {
    // If the last old node has taken over, no new primary has served an old replica yet. A plain restart makes it hand over.
    if (id === firstOrder.at(-1) && id === (await cluster.findPrimary())) {
      await cluster.restart(id, OLD_MODULE);
      await cluster.waitForWrites(`Step 1, with ${id} as an old replica`);
    }
    await cluster.restart(id, NEW_MODULE, open);
    await cluster.waitForWrites(`Step 1, after the restart of ${id}`);
  }
  // The ports are still open. This call shows that the old client later fails only for lack of the secret.
  await oldRelease.backUpNode(join(cluster.folder, "open.db"), { id: "n1", address: cluster.addressOf("n1") });

  for (const id of await cluster.chooseRestartOrder()) {
    await cluster.restart(id, NEW_MODULE, { PEER_SECRET: SECRET });
    await cluster.waitForWrites(`Step 2, after the restart of ${id}`);
  }
}

it("three nodes of 0.12.0 lose no write in a rolling upgrade under load, and then need the secret", async (context) => {
  const cluster = await createCluster(context);
  await Promise.all(IDS.map((id) => cluster.start(id, OLD_MODULE)));
  await cluster.waitForWrites("Before the upgrade");

  await upgrade(cluster);

  await Promise.all(IDS.map((id) => cluster.ask(id, "stop-load")));
  const { acknowledged } = cluster;
  await cluster.waitForCopies(acknowledged, "After the upgrade");

  // The new command gives up by itself when a node asks for a proof. The client of 0.12.0 goes on, so the node must refuse it.
  // A refused caller retries for 8 s, so all callers run at once.
  const refused = join(cluster.folder, "refused.db");
  const backup = join(cluster.folder, "backup.db");
  const oldCalls = IDS.map((id) => oldRelease.backUpNode(refused, { id, address: cluster.addressOf(id) }));
  await Promise.all([
    ...oldCalls.map((call) => expect(call).rejects.toThrow("does not answer")),
    expect(backUp(cluster, { id: "n1", file: refused })).rejects.toThrow("needs the cluster's secret"),
    backUp(cluster, { id: "n1", file: backup, secret: SECRET }),
  ]);
  expect(existsSync(refused)).toBe(false);
  const saved = readFileSync(backup, "latin1");
  expect(acknowledged.filter((item) => !saved.includes(item))).toEqual([]);
});
