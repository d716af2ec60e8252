// Copies that begin to differ while the cluster runs, on a virtual clock.
import { copyFileSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, it, type TestContext } from "vitest";
import type { NodeEnv } from "../../src/ports/node.ts";
import type { SqlNodeConfig } from "../../src/programs/sql-node/sql-node.ts";
import { type Id, IDS, insertItems, itemsOfFile, MODES, running, thrice, writeDatabase } from "./database-cluster.ts";
import { type EngineKind, engineKinds } from "./sqlite-engines.ts";
import { VirtualHost } from "./virtual-host.ts";

const MINUTE_MS = 60_000;
const CASES = engineKinds.flatMap((kind, i) =>
  Object.entries(MODES).flatMap(([mode, config]) => (i === 0 || mode === "quorum" ? [{ ...kind, mode, config }] : [])),
);
/** Longer than the pause between two comparisons. */
const ROUND_MS = 13_000;

async function start(t: TestContext, config: SqlNodeConfig, { open }: EngineKind = engineKinds[0]!) {
  const host = new VirtualHost();
  const rounds: unknown[] = [];
  const adapt = (env: NodeEnv): NodeEnv => {
    env.transport.subscribe((_, message) => {
      if (message.type === "copy.compare") rounds.push(message);
    });
    return env;
  };
  const cluster = await running(t, config, { open, host, adapt });
  await host.sleep(1_000);
  const primary = cluster.primary!;
  const replica = IDS.find((id) => id !== primary)!;
  const errors = (): string[] => cluster.logs.filter((line) => line.includes(" error "));
  /** Expects that these nodes, and no other, say it once, and have the others' rows within a minute. */
  const expectRepair = async (ids: readonly Id[], message: RegExp, items: readonly string[]): Promise<void> => {
    const startMs = host.nowMs;
    await cluster.until(() => errors().length >= ids.length && cluster.isSettled);
    t.expect(host.nowMs - startMs).toBeLessThan(MINUTE_MS);
    await cluster.write("later");
    await host.sleep(ROUND_MS);
    t.expect(await cluster.settle()).toEqual(thrice([...items, "later"]));
    t.expect(errors().sort()).toEqual(ids.map((id) => t.expect.stringMatching(`^${id} .*${message.source}`) as string));
  };
  /** A function whose result depends on the connection, which no rule knows. */
  const makeLikeDiffer = (id: Id): void => cluster.engine(id).exec("PRAGMA case_sensitive_like = ON");
  const writeLike = (item: string): Promise<void> =>
    cluster.until(() =>
      cluster.tryWrite("a", [{ sql: `INSERT OR IGNORE INTO orders (item) SELECT '${item}' WHERE 'x' LIKE 'X'` }]),
    );
  return { cluster, host, primary, replica, rounds, errors, expectRepair, makeLikeDiffer, writeLike };
}

describe.for(CASES)("$name, $mode", (kind) => {
  it.for(["replica", "primary"] as const)("repairs a %s whose rows were changed on its engine", async (role, t) => {
    const test = await start(t, kind.config, kind);
    test.cluster.engine(test[role]).exec("UPDATE orders SET item = 'by hand'");
    await test.expectRepair([test[role]], /differs from the copy of n/, ["a"]);
    t.expect(await itemsOfFile(test.cluster.kept(test[role])[0]!)).toEqual(["by hand"]);
  });

  it("repairs a replica on which a statement did something else", async (t) => {
    const { cluster, replica, expectRepair, makeLikeDiffer, writeLike } = await start(t, kind.config, kind);
    makeLikeDiffer(replica);
    await writeLike("like");
    const majority = IDS.filter((id) => id !== replica).join(" and ");
    await expectRepair([replica], new RegExp(`differs from the copy of ${majority}`), ["a", "like"]);
    t.expect(await itemsOfFile(cluster.kept(replica)[0]!)).toEqual(["a"]);
  });

  it("repairs a replica whose file another program has written to", async (t) => {
    const { cluster, replica, expectRepair } = await start(t, kind.config, kind);
    const other = join(cluster.folder, "other.db");
    copyFileSync(cluster.file(replica), other);
    writeDatabase(other, "wal", "UPDATE orders SET item = 'by hand'");
    writeFileSync(cluster.file(replica), readFileSync(other), { flag: "r+" });
    await expectRepair([replica], /was changed by another program/, ["a"]);
    t.expect(await itemsOfFile(cluster.kept(replica)[0]!)).toEqual(["by hand"]);
  });
});

it("repairs a copy on nodes without a logger", async (t) => {
  const host = new VirtualHost();
  const cluster = await running(t, MODES.quorum, { host, adapt: ({ log: _log, ...env }) => env });
  await host.sleep(1_000);
  const primary = cluster.primary!;
  cluster.engine(primary).exec("UPDATE orders SET item = 'by hand'");
  await cluster.until(() => cluster.kept(primary).length > 0 && cluster.isSettled);
  t.expect(await cluster.settle()).toEqual(thrice(["a"]));
  t.expect(cluster.logs).toEqual([]);
});

it("gives the primary what a statement did on both replicas", async (t) => {
  const { primary, expectRepair, makeLikeDiffer, writeLike } = await start(t, MODES.quorum);
  makeLikeDiffer(primary);
  await writeLike("like");
  await expectRepair([primary], /differs from the copy of n. and n./, ["a", "like"]);
});

it("repairs changed rows of the primary after ANALYZE on every node", async (t) => {
  const { cluster, primary, expectRepair } = await start(t, MODES.quorum);
  for (const id of IDS) cluster.engine(id).exec("ANALYZE");
  cluster.engine(primary).exec("DELETE FROM orders");
  await expectRepair([primary], /differs from the copy of n. and n./, ["a"]);
});

it("replaces nothing and refuses writes while no two copies agree", async (t) => {
  const { cluster, host, primary, errors } = await start(t, MODES.quorum);
  for (const id of ["n1", "n2"] as const) cluster.engine(id).exec(`UPDATE orders SET item = 'by ${id}'`);
  await host.sleep(ROUND_MS);
  const write = cluster.node(primary).write([{ sql: "DELETE FROM orders" }]);
  await t.expect(write).rejects.toMatchObject({ code: "ECOPIESDIFFER" });
  t.expect(IDS.map((id) => cluster.items(id))).toEqual([["by n1"], ["by n2"], ["a"]]);
  t.expect(IDS.flatMap((id) => cluster.kept(id))).toEqual([]);
  t.expect(errors()).toEqual(thrice(t.expect.stringMatching(/no majority.*faultline restore/) as string));
});

it.for(Object.entries(MODES))("lets a node that was away decide between two copies: %s", async ([, config], t) => {
  const { cluster, host, primary, replica } = await start(t, config);
  await cluster.stop(replica);
  cluster.engine(primary).exec("UPDATE orders SET item = 'by hand'");
  await host.sleep(ROUND_MS);
  t.expect(await cluster.tryWrite("refused")).toBe(false);
  t.expect(cluster.kept(primary)).toEqual([]);
  await cluster.start(replica);
  await cluster.write("later");
  t.expect(await cluster.settle()).toEqual(thrice(["a", "later"]));
});

it("does not let a new node double the vote of a changed copy", async (t) => {
  const { cluster, host, primary, replica } = await start(t, MODES.async);
  const right = IDS.find((id) => id !== primary && id !== replica)!;
  await cluster.stop(replica);
  cluster.wipe(replica, "both");
  cluster.engine(right).exec("ANALYZE");
  cluster.engine(primary).exec("UPDATE orders SET item = 'by hand'");
  await cluster.start(replica);
  await host.sleep(2 * ROUND_MS);
  t.expect(cluster.items(right)).toEqual(["a"]);
  t.expect(cluster.kept(right)).toEqual([]);
});

it.for(["replaced", "deleted"])("repairs a replica whose file was %s, and loses no file", async (how, t) => {
  const { cluster, replica, expectRepair } = await start(t, MODES.quorum);
  const other = join(cluster.folder, "other.db");
  writeDatabase(other, "delete", insertItems(["moved in"]));
  if (how === "deleted") rmSync(cluster.file(replica));
  else renameSync(other, cluster.file(replica));
  await expectRepair([replica], /was changed by another program/, ["a"]);
  t.expect(await Promise.all(cluster.kept(replica).map(itemsOfFile))).toEqual(how === "deleted" ? [] : [["moved in"]]);
});

it("finds a difference during writes, on a replica whose pages differed before", async (t) => {
  const { cluster, host, replica, errors, makeLikeDiffer, writeLike } = await start(t, MODES.quorum);
  cluster.engine(replica).exec("ANALYZE");
  await host.sleep(5_000);
  makeLikeDiffer(replica);
  await writeLike("like");
  const startMs = host.nowMs;
  while (cluster.items(replica)?.includes("like") !== true && host.nowMs - startMs < MINUTE_MS)
    await Promise.all([cluster.tryWrite(`at ${host.nowMs}`), host.sleep(100)]);
  t.expect([cluster.items(replica)?.[1], errors().length]).toEqual(["like", 1]);
});

it.for(engineKinds)("reports nothing after VACUUM, ANALYZE and checkpoints: $name", async (kind, t) => {
  const { cluster, host, errors, rounds } = await start(t, MODES.quorum, kind);
  for (const id of IDS) {
    cluster.engine(id).exec(id === "n2" ? "ANALYZE; PRAGMA wal_checkpoint(TRUNCATE)" : "VACUUM; PRAGMA wal_checkpoint");
    await cluster.write(`after ${id}`);
    await host.sleep(ROUND_MS);
  }
  const count = rounds.length;
  await host.sleep(ROUND_MS);
  t.expect([errors(), IDS.flatMap((id) => cluster.kept(id))]).toEqual([[], []]);
  t.expect([count > 0, rounds.length]).toEqual([true, count]);
});

it("reads no rows while the pages are equal", async (t) => {
  const { cluster, host, rounds } = await start(t, MODES.quorum);
  for (let i = 0; i < 40; i++) {
    const more = [`CREATE INDEX i${i} ON orders (item)`, "DELETE FROM orders WHERE id % 3 = 0", `DROP INDEX i${i}`];
    await cluster.tryWrite(
      `${i}`.repeat(500 * i),
      more.map((sql) => ({ sql })),
    );
    await host.sleep(500);
  }
  t.expect(rounds).toEqual([]);
});

it("does not fill the disk with kept files if the cause lasts", async (t) => {
  const { cluster, host, replica, errors } = await start(t, MODES.static);
  for (let i = 0; i < 7; i++) {
    cluster.engine(replica).exec(`UPDATE orders SET item = 'by hand ${i}'`);
    await host.sleep(ROUND_MS);
  }
  t.expect([cluster.kept(replica).length, errors().length]).toEqual([5, 6]);
  t.expect(errors().at(-1)).toContain("the next repair waits");
});
