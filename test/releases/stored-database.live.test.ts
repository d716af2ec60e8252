import { cpSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it, vi } from "vitest";
import { openNodeSqlite, restoreNode, runLive, startNode } from "../../src/live/index.ts";
import { sqlNode, type SqlNode } from "../../src/programs/index.ts";
import { reserveAddresses } from "../ports.mjs";
import { RELEASES, releasesSince } from "./releases.ts";

const copy = mkdtempSync(join(tmpdir(), "faultline-release-"));
afterAll(() => {
  rmSync(copy, { recursive: true });
});

const withEachDurability = (releases: readonly string[]) =>
  releases.flatMap((release) => (["quorum", "async"] as const).map((durability) => [release, durability] as const));

it.each(withEachDurability(RELEASES))("a database that %s stored goes on: %s", async (release, durability) => {
  const folder = join(copy, release, durability);
  cpSync(join(import.meta.dirname, release, "stored", durability), folder, { recursive: true });
  const engine = await openNodeSqlite(join(folder, "orders.db"));
  let database: SqlNode | undefined;
  const program = sqlNode(engine, (opened) => (database = opened));
  const config = { durability, electionTimeoutMs: 300, heartbeatMs: 50 };
  const [address] = await reserveAddresses(1);
  const node = await runLive({ program, config, id: "n1", peers: { n1: address! }, dataDir: folder });
  await vi.waitUntil(() => database?.isPrimary === true, { timeout: 60_000 });
  const rows = (): unknown => database?.read("SELECT count(*) AS n FROM orders").map((row) => Number(row["n"]));
  expect(rows()).toEqual([20]);
  await database!.write([{ sql: "INSERT INTO orders (item) VALUES (?)", parameters: ["later"] }]);
  expect(rows()).toEqual([21]);
  await node.stop();
  engine.close();
});

// These clusters wait for their elections most of the time.
it.concurrent.each(withEachDurability(releasesSince("0.3.0")))(
  "a cluster of %s that began with rows, and its backup, go on: %s",
  async (release, mode) => {
    const stored = join(import.meta.dirname, release, "stored");
    const folder = join(copy, release, `taken-over-${mode}`);
    cpSync(join(stored, `taken-over-${mode}`), folder, { recursive: true });
    cpSync(join(stored, `backup-${mode}.db`), join(folder, "backup.db"));
    const ids = ["n1", "n2", "n3"];
    const peers = (await reserveAddresses(3)).map((address, i) => `${ids[i]}=${address}`);
    const settings = (id: string) => ({
      LEADER_ELECTION: "raft",
      NODE_ID: id,
      RAFT_PEERS: peers,
      MOUNT_PATH: join(folder, id, "db"),
      DATA_PATH: join(folder, id, "data"),
    });
    const query = `SELECT (SELECT count(*) FROM orders) AS orders, (SELECT count(*) FROM audit) AS audit,
    (SELECT item FROM orders WHERE id = 2) AS item`;
    const visit = async (rows: number) => {
      const nodes = await Promise.all(ids.map((id) => startNode(settings(id), { log() {} })));
      const reach = (count: number) =>
        vi.waitFor(() => {
          for (const node of nodes) expect(node.read(query)).toEqual([{ orders: count, audit: count, item: "日本" }]);
          expect(nodes.some((node) => node.isPrimary)).toBe(true);
        }, 60_000);
      try {
        await reach(rows);
        await nodes.find((node) => node.isPrimary)!.write("INSERT INTO orders (item) VALUES ('later')");
        await reach(rows + 1);
      } finally {
        await Promise.all(nodes.map((node) => node.close()));
      }
    };
    await visit(11);
    expect(ids.flatMap((id) => readdirSync(join(folder, id, "db"))).filter((name) => name.includes(".kept-"))).toEqual(
      [],
    );
    await restoreNode(join(folder, "backup.db"), { settings: settings("n1") });
    await visit(10);
  },
);
