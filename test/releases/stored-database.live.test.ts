import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it, vi } from "vitest";
import { openWasmSqlite, runLive } from "../../src/system/live/index.ts";
import { sqlNode, type SqlNode } from "../../src/system/programs/index.ts";
import { freeAddresses } from "../contract/live-process.ts";

const copy = mkdtempSync(join(tmpdir(), "faultline-release-"));
afterAll(() => {
  rmSync(copy, { recursive: true });
});

it.each([
  ["e06ae3f", "quorum"],
  ["e06ae3f", "async"],
  ["68d8a50", "quorum"],
  ["68d8a50", "async"],
] as const)("a database that %s stored goes on: %s", async (release, durability) => {
  const folder = join(copy, release, durability);
  cpSync(join(import.meta.dirname, release, "stored", durability), folder, { recursive: true });
  const engine = await openWasmSqlite(join(folder, "orders.db"));
  let database: SqlNode | undefined;
  const program = sqlNode(engine, (opened) => (database = opened));
  const config = { durability, electionTimeoutMs: 300, heartbeatMs: 50 };
  const [address] = await freeAddresses(1);
  const node = await runLive({ program, config, id: "n1", peers: { n1: address! }, dataDir: folder });
  await vi.waitUntil(() => database?.isPrimary === true, { timeout: 60_000 });
  const rows = (): unknown => database?.read("SELECT count(*) AS n FROM orders").map((row) => Number(row["n"]));
  expect(rows()).toEqual([20]);
  await database!.write([{ sql: "INSERT INTO orders (item) VALUES (?)", parameters: ["later"] }]);
  expect(rows()).toEqual([21]);
  await node.stop();
  engine.close();
});
