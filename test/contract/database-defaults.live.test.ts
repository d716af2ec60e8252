// What `startNode` does with the settings that are left out.
import { chmodSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, type TestContext, vi } from "vitest";
import { backUpNode, type ClusterNode, restoreNode, startNode } from "../../src/live/index.ts";
import { reserveAddresses } from "../ports.mjs";

// Each node listens for uncaught errors.
process.setMaxListeners(0);

const IDS = ["n1", "n2", "n3"];
const WAIT = { timeout: 60_000, interval: 50 };
const SECRET = "made-up-secret-0123456789";

async function createCluster({ onTestFinished }: TestContext) {
  const folder = mkdtempSync(join(tmpdir(), "faultline-defaults-"));
  const addresses = await reserveAddresses(IDS.length);
  const nodes = new Map<string, ClusterNode>();
  const settingsOf = (id: string) => ({
    LEADER_ELECTION: "raft",
    NODE_ID: id,
    RAFT_PEERS: addresses.map((address, i) => `${IDS[i]}=${address}`),
    MOUNT_PATH: join(folder, id, "db"),
    DATA_PATH: join(folder, id, "data"),
  });
  const start = async (ids: readonly string[], more: object = {}): Promise<void> => {
    const options = { schema: "CREATE TABLE IF NOT EXISTS orders (item TEXT)", log() {} };
    await Promise.all(ids.map(async (id) => nodes.set(id, await startNode({ ...settingsOf(id), ...more }, options))));
  };
  const stop = async (ids: readonly string[]): Promise<void> => {
    for (const id of ids) {
      await nodes.get(id)?.close();
      nodes.delete(id);
    }
  };
  const findPrimary = () => vi.waitUntil(() => [...nodes.values()].find((node) => node.isPrimary), WAIT);
  const write = async (item: string): Promise<void> => {
    await vi.waitFor(async () => (await findPrimary()).write("INSERT INTO orders VALUES (?)", [item]), WAIT);
    await vi.waitFor(() => {
      for (const node of nodes.values()) expect(node.read("SELECT item FROM orders")).toContainEqual({ item });
    }, WAIT);
  };
  const readModes = (): unknown[] =>
    IDS.map(
      (id) => (JSON.parse(readFileSync(join(folder, id, "data/history"), "utf8")) as { durability: string }).durability,
    );
  onTestFinished(async () => {
    await stop(IDS);
    rmSync(folder, { recursive: true });
  });
  return { folder, addresses, settingsOf, start, stop, findPrimary, write, readModes };
}

it("a new cluster with raft acknowledges no write that only its primary has", async (context) => {
  const cluster = await createCluster(context);
  await cluster.start(IDS);
  await cluster.write("tea");
  const primary = await cluster.findPrimary();
  expect(primary.guard.state).toBe("healthy");
  await cluster.stop(IDS.filter((id) => id !== primary.id));
  await expect(primary.write("INSERT INTO orders VALUES ('alone')")).rejects.toThrow();
  expect(cluster.readModes()).toEqual(["quorum", "quorum", "quorum"]);
});

it("a cluster that was made with async keeps it, also on a new node and after a restore", async (context) => {
  const cluster = await createCluster(context);
  await cluster.start(IDS, { DURABILITY: "async" });
  await cluster.write("before");
  await cluster.stop(IDS);
  rmSync(join(cluster.folder, "n3"), { recursive: true });
  await cluster.start(IDS);
  await cluster.write("after");
  expect(cluster.readModes()).toEqual(["async", "async", "async"]);

  const backup = join(cluster.folder, "backup.db");
  await backUpNode(backup, { settings: cluster.settingsOf("n1") });
  await cluster.stop(IDS);
  await restoreNode(backup, { settings: cluster.settingsOf("n1") });
  await cluster.start(IDS);
  await cluster.write("restored");
  expect(cluster.readModes()).toEqual(["async", "async", "async"]);
});

it("a restore on a node with DURABILITY changes the mode of all nodes", async (context) => {
  const cluster = await createCluster(context);
  await cluster.start(IDS, { DURABILITY: "async" });
  await cluster.write("before");
  const backup = join(cluster.folder, "backup.db");
  await backUpNode(backup, { settings: cluster.settingsOf("n1") });
  await cluster.stop(IDS);
  await restoreNode(backup, { settings: cluster.settingsOf("n1") });
  await Promise.all([cluster.start(["n1"], { DURABILITY: "quorum" }), cluster.start(["n2", "n3"])]);
  await cluster.write("after");
  expect(cluster.readModes()).toEqual(["quorum", "quorum", "quorum"]);
});

it("only the owner may read a node's files, also those that it finds at its start", async (context) => {
  const cluster = await createCluster(context);
  const files = join(cluster.folder, "n1/data/files");
  const listModes = (): Set<string> => {
    const paths = readdirSync(files, { recursive: true, encoding: "utf8" }).map((name) => join(files, name));
    const stats = [...paths, join(cluster.folder, "n1/db/db.sqlite3")].map((path) => statSync(path));
    return new Set(stats.filter((stat) => stat.isFile()).map(({ mode }) => (mode & 0o777).toString(8)));
  };
  await cluster.start(IDS, { DURABILITY: "async" });
  await cluster.write("tea");
  await cluster.stop(IDS);
  expect(listModes()).toEqual(new Set(["600"]));
  chmodSync(join(files, "replication/log"), 0o644);
  await cluster.start(IDS);
  await cluster.stop(IDS);
  expect(listModes()).toEqual(new Set(["600"]));
});

it("a node with a secret gives a backup only to a caller that has it", async (context) => {
  const cluster = await createCluster(context);
  await cluster.start(IDS, { PEER_SECRET: SECRET });
  await cluster.write("tea");
  const node = { id: "n1", address: cluster.addresses[0]! };
  const path = (name: string): string => join(cluster.folder, name);
  await Promise.all([
    expect(backUpNode(path("none.db"), node)).rejects.toThrow("needs the cluster's secret"),
    expect(backUpNode(path("wrong.db"), { ...node, secret: `${SECRET}!` })).rejects.toThrow("has another secret"),
    backUpNode(path("right.db"), { ...node, secret: SECRET }),
    backUpNode(path("local.db"), { settings: { ...cluster.settingsOf("n1"), PEER_SECRET: SECRET } }),
  ]);
  expect(["none.db", "wrong.db", "right.db", "local.db"].filter((name) => existsSync(path(name)))).toEqual([
    "right.db",
    "local.db",
  ]);
});
