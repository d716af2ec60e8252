import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import type { ClusterNode } from "../../src/live/database-node/cluster-node.ts";
import { startNode } from "../../src/live/database-node/start-node.ts";
import { silentObserver } from "../../src/ports/observer.ts";
import type { Fields } from "../../src/ports/transport.ts";
import { reserveAddresses } from "../ports.mjs";

const folder = mkdtempSync(join(tmpdir(), "faultline-growing-"));
afterAll(() => rmSync(folder, { recursive: true }));

let root = "";
let peers: readonly string[] = [];
/** Node → the voters of the last settled configuration in its log. Its own idea of the founders is no entry of the log. */
const voters = new Map<string, string>();
const running = new Map<string, ClusterNode>();
beforeEach(async () => {
  root = mkdtempSync(join(folder, "cluster-"));
  peers = (await reserveAddresses(3)).map((address, i) => `n${String(i + 1)}=${address}`);
});
afterEach(async () => {
  for (const name of [...running.keys()]) await stop(name);
});

/** Starts a node that knows the first `count` of them. */
async function start(id: string, count: number): Promise<ClusterNode> {
  const settings = {
    LEADER_ELECTION: "raft",
    RAFT_PEERS: peers.slice(0, count),
    NODE_ID: id,
    MOUNT_PATH: join(root, id, "mount"),
    DATA_PATH: join(root, id, "data"),
  };
  const observer = {
    ...silentObserver,
    point: (name: string, fields: Fields = {}) => {
      if (name !== "raft.config" || fields["index"] === 0 || fields["phase"] !== "final") return;
      voters.set(id, String(fields["voters"]));
    },
  };
  const node = await startNode(settings, { log: () => undefined, observer: () => observer, waitMsMax: 30_000 });
  running.set(id, node);
  return node;
}

async function stop(name: string): Promise<void> {
  await running.get(name)?.close();
  running.delete(name);
}

const items = (node: ClusterNode): unknown[] => node.read("SELECT item FROM orders").map((row) => row["item"]);

describe("a cluster whose settings name more nodes than before", () => {
  it("takes them in, and needs their majority from then on", async () => {
    const first = await start("n1", 1);
    await first.write([{ sql: "CREATE TABLE orders (item)" }, { sql: "INSERT INTO orders VALUES ('tea')" }]);
    await stop("n1");
    // The list is longer, and the group is still the one that has the data: it needs nobody new.
    expect((await start("n1", 3)).isPrimary).toBe(true);
    const added = await Promise.all([start("n2", 3), start("n3", 3)]);
    expect(added.map(items)).toEqual([["tea"], ["tea"]]);
    await vi.waitUntil(() => ["n1", "n2", "n3"].every((id) => voters.get(id) === "n1,n2,n3"), { timeout: 60_000 });
    await stop("n1");
    await vi.waitUntil(() => added.some((node) => node.isPrimary), { timeout: 60_000 });
    expect(added.map(items)).toEqual([["tea"], ["tea"]]);
  });

  it("does not start with a damaged list of its founders", async () => {
    await start("n1", 1);
    await stop("n1");
    writeFileSync(join(root, "n1", "data", "founders"), "n1\0");
    await expect(start("n1", 1)).rejects.toThrow(/founders" is damaged; expected names of nodes/);
  });
});
