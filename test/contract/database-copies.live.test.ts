import { copyFileSync, existsSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { describe, it } from "vitest";
import { backUpNode } from "../../src/live/database-node/backup.ts";
import type { NodeEnv } from "../../src/ports/node.ts";
import type { SqlNodeConfig } from "../../src/programs/sql-node/sql-node.ts";
import { create, type DatabaseCluster, IDS, itemsOfFile, MODES, running, SCHEMA, thrice } from "./database-cluster.ts";
import { RedisServer } from "./redis-server.ts";
import { engineKinds } from "./sqlite-engines.ts";
import { VirtualHost } from "./virtual-host.ts";

const LEASE: SqlNodeConfig = { durability: "async", election: "lease", leaseStore: "redis1", leaseTtlMs: 2_000 };
const EVERY_MODE = Object.entries({ ...MODES, lease: LEASE });

describe.concurrent("an existing database", () => {
  it.for(EVERY_MODE)("of one node becomes the first state, and a restore sets it back: %s", async ([, config], t) => {
    const cluster = await create(t, config);
    await cluster.fill("n3", ["old"]);
    await cluster.start();
    await cluster.write("new");
    t.expect(await cluster.settle()).toEqual(thrice(["old", "new"]));
    const { path } = await cluster.node("n2").backup(join(cluster.folder, "backup.db"));
    await cluster.write("mistake");
    await cluster.settle();
    await cluster.stop("n2");
    await cluster.restore("n2", path);
    await cluster.start("n2");
    await cluster.until(() => IDS.every((id) => cluster.items(id)?.includes("mistake") === false));
    await cluster.write("later");
    t.expect(await cluster.settle()).toEqual(thrice(["old", "new", "later"]));
    for (const id of IDS) t.expect(await itemsOfFile(cluster.kept(id)[0]!)).toContain("mistake");
  });

  it.for(engineKinds)("keeps its commits in a WAL, its settings and its search index: $name", async ({ open }, t) => {
    const cluster = await create(t, MODES.quorum, { open });
    const live = join(cluster.folder, "live.db");
    const engine = await open(live);
    engine.exec(`${SCHEMA}; INSERT INTO orders (item) VALUES ('old'); CREATE VIRTUAL TABLE notes USING fts5(text);
      INSERT INTO notes VALUES ('green tea'); CREATE TABLE pairs (a, b, PRIMARY KEY (a DESC, b)) WITHOUT ROWID;
      INSERT INTO pairs VALUES (x'00ff', 1.5)`);
    for (const suffix of ["", "-wal"]) copyFileSync(live + suffix, cluster.file("n2") + suffix);
    engine.close();
    await cluster.start();
    await cluster.write("new");
    await cluster.settle();
    await cluster.kill(...IDS);
    await cluster.start();
    t.expect(await cluster.settle()).toEqual(thrice(["old", "new"]));
    const found = "SELECT text, hex(a) AS a FROM notes('tea'), pairs";
    t.expect(IDS.map((id) => cluster.node(id).read(found))).toEqual(thrice([{ text: "green tea", a: "00FF" }]));
    t.expect(IDS.flatMap((id) => cluster.kept(id))).toEqual([]);
  });

  it("is taken over without a transfer from files with the same bytes", async (t) => {
    const cluster = await create(t, MODES.async);
    await cluster.fill("n1", ["old"]);
    for (const id of ["n2", "n3"] as const) copyFileSync(cluster.file("n1"), cluster.file(id));
    await cluster.start();
    await cluster.write("new");
    t.expect(await cluster.settle()).toEqual(thrice(["old", "new"]));
    t.expect(IDS.flatMap((id) => cluster.kept(id))).toEqual([]);
  });

  it.for(EVERY_MODE)("replaces empty nodes that have started long before: %s", async ([, config], t) => {
    const cluster = await create(t, { ...config, assumeFirstStart: true });
    await cluster.start("n1", "n2");
    await cluster.settle();
    await cluster.node(cluster.primary!).write([{ sql: SCHEMA }]);
    await cluster.fill("n3", ["old"]);
    await cluster.start("n3");
    await cluster.until(() => cluster.isSettled && cluster.items("n1")?.length === 1);
    t.expect(await cluster.settle()).toEqual(thrice(["old"]));
  });

  it("is refused beside a cluster that has rows of its own", async (t) => {
    const cluster = await create(t, { ...MODES.quorum, assumeFirstStart: true });
    await cluster.start("n1", "n2");
    await cluster.write("new");
    await cluster.fill("n3", ["old"]);
    await cluster.start("n3");
    t.expect(await cluster.refusal("n3")).toContain("The database of n3 differs from that of n1, n2");
    t.expect(cluster.items("n3")).toBeUndefined();
    await cluster.stop();
    t.expect(await itemsOfFile(cluster.file("n3"))).toEqual(["old"]);
  });

  it("is refused on every node if copies differ, and no later start chooses one by chance", async (t) => {
    const cluster = await create(t, { ...MODES.static, assumeFirstStart: true });
    await cluster.fill("n1", ["a"]);
    await cluster.fill("n3", ["b"]);
    await cluster.start();
    for (const id of IDS) t.expect(await cluster.refusal(id)).toMatch(/one on n1, one on n3.*faultline restore/);
    await cluster.stop();
    await cluster.start("n1", "n2");
    await cluster.logged(/^n1 warning .* waits for n3/);
    t.expect(cluster.primary).toBeUndefined();
  });
});

describe("a file with equal rows", () => {
  const INDEXES = ["by_customer ON sales (customer, total)", "by_status ON sales (status, placed)"];
  const TRIGGERS = ["a", "b"].map(
    (name) => `${name} AFTER INSERT ON picks BEGIN INSERT INTO fired VALUES ('${name}'); END`,
  );
  const salesOf = (indexes: string[], triggers: string[], last = ""): string =>
    `CREATE TABLE sales (id INTEGER PRIMARY KEY, customer, status, placed, total);
    CREATE TABLE picks (sale); CREATE TABLE fired (name);
    WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 300)
    INSERT INTO sales SELECT i, i % 100, 'open', i, 1000 - i FROM n;
    ${indexes.map((one) => `CREATE INDEX ${one};`).join("")} ${triggers.map((one) => `CREATE TRIGGER ${one};`).join("")} ${last}`;
  const PLAIN = salesOf(INDEXES, TRIGGERS);
  const VARIANTS = [
    ["statistics on the founder", salesOf(INDEXES, TRIGGERS, "ANALYZE; PRAGMA user_version = 7"), PLAIN],
    ["statistics on another node", PLAIN, salesOf(INDEXES, TRIGGERS, "ANALYZE; PRAGMA user_version = 7")],
    ["a schema in another order", PLAIN, salesOf(INDEXES.toReversed(), TRIGGERS.toReversed())],
  ] as const;

  it.for(engineKinds.flatMap((kind) => VARIANTS.map(([what, ...files]) => ({ ...kind, what, files }))))(
    "and $what is replaced by the founder's file: $name",
    async ({ open, files }, t) => {
      const cluster = await create(t, MODES.quorum, { open, host: new VirtualHost() });
      await cluster.edit("n1", files[0]);
      await cluster.edit("n2", files[1]);
      await cluster.start();
      await cluster.settle();
      const sql = "INSERT INTO picks SELECT id FROM sales WHERE customer = 7 AND status = 'open'";
      await cluster.until(() => cluster.tryWrite("a", [{ sql }]));
      await cluster.settle();
      const query = `SELECT (SELECT group_concat(sale) FROM picks) AS picks,
        (SELECT group_concat(name) FROM fired) AS fired, user_version FROM pragma_user_version`;
      t.expect(IDS.map((id) => cluster.node(id).read(query))).toEqual(thrice(cluster.node("n1").read(query)));
      t.expect(IDS.map((id) => cluster.kept(id).length)).toEqual([0, 1, 0]);
      t.expect(cluster.logs.join()).not.toContain("differs");
    },
  );
});

describe.concurrent("a file that changed while its node was down", () => {
  it.for([
    ["stop", "UPDATE orders SET item = 'b'"],
    ["kill", "UPDATE orders SET item = 'b'"],
    ["kill", "CREATE INDEX by_hand ON orders (item)"],
  ] as const)("is refused after %s and %s, and the way out works", async ([end, sql], t) => {
    const cluster = await running(t, MODES.static);
    await cluster[end]("n1");
    await cluster.edit("n1", sql);
    await cluster.start("n1");
    t.expect(await cluster.refusal("n1")).toMatch(/orders\.db" is not as this node left it\. Another program/);
    t.expect(cluster.items("n1")).toBeUndefined();
    await cluster.stop("n1");
    cluster.wipe("n1", "file");
    await cluster.start("n1");
    t.expect(await cluster.settle()).toEqual(thrice(["a"]));
  });

  it.for([
    ["nothing else happened", "", 0],
    ["it was edited", "UPDATE orders SET item = 'edited' WHERE item = 'a'", 1],
  ] as const)("is right after a death between commit and seal, if %s", async ([, sql, kept], t) => {
    const cluster = await running(t, MODES.static);
    const seal = join(cluster.dataDir("n1"), "seal");
    const before = readFileSync(seal);
    await cluster.write("b");
    await cluster.kill("n1");
    writeFileSync(seal, before);
    if (sql !== "") await cluster.edit("n1", sql);
    await cluster.start("n1");
    t.expect(await cluster.settle()).toEqual(thrice(["a", "b"]));
    t.expect(cluster.kept("n1")).toHaveLength(kept);
  });

  it.for(Object.entries(MODES))(
    "is brought up to date if it is an older copy on all nodes: %s",
    async ([, config], t) => {
      const cluster = await running(t, config);
      const { path } = await cluster.node("n1").backup(join(cluster.folder, "backup.db"));
      await cluster.write("b");
      await cluster.settle();
      await cluster.stop();
      for (const id of IDS) cluster.putBack(id, path);
      await cluster.start();
      t.expect(await cluster.settle()).toEqual(thrice(["a", "b"]));
      await cluster.logged(/older copy.*faultline restore/);
    },
  );

  it("is refused with another durability", async (t) => {
    const cluster = await running(t, MODES.async);
    await cluster.stop();
    cluster.config = MODES.quorum;
    await cluster.start("n1");
    t.expect(await cluster.refusal("n1")).toContain('another durability than "quorum"');
  });
});

describe("a replica that the log cannot reach", () => {
  it.for([
    { ...MODES.quorum, snapshotEntries: 4, writes: 12 },
    { ...MODES.static, retentionMs: 1, writes: 1_010 },
  ])("receives the file: $durability", async ({ writes, ...config }, t) => {
    const host = new VirtualHost();
    const cluster = await create(t, config, { host });
    await cluster.start();
    await cluster.write("a");
    // A node that has just sent its file keeps its log.
    await host.sleep(31_000);
    await cluster.stop("n3");
    await cluster.write("b");
    await host.sleep(10);
    await Promise.all(Array.from({ length: writes }, () => cluster.tryWrite("b")));
    cluster.engine(cluster.primary!).exec("PRAGMA user_version = 7");
    await cluster.start("n3");
    t.expect(await cluster.settle()).toEqual(thrice(["a", "b"]));
    // No transaction carries this.
    t.expect(cluster.node("n3").read("PRAGMA user_version")).toEqual([{ user_version: 7 }]);
  });
});

describe.concurrent("a backup", () => {
  it("is one file with a consistent state, from another process and during writes", async (t) => {
    const cluster = await running(t, MODES.quorum);
    const path = join(cluster.folder, "backup.db");
    const writing = Promise.all(Array.from({ length: 50 }, (_, i) => cluster.tryWrite(`item ${i}`)));
    const { position } = await backUpNode(path, { id: "n2", address: cluster.peers["n2"]! });
    await writing;
    const [items] = await cluster.settle();
    const saved = await itemsOfFile(path);
    t.expect(saved).toEqual(items?.slice(0, saved.length));
    t.expect(saved.length).toBeLessThanOrEqual(Number.parseInt(position.slice(0, 16), 16));
    t.expect([existsSync(`${path}-wal`), statSync(path).mode & 0o077]).toEqual([false, 0]);
  });

  it("does not replace the database, and names a folder that is missing", async (t) => {
    const cluster = await running(t, MODES.static);
    await t.expect(cluster.node("n1").backup(cluster.file("n1"))).rejects.toThrow(/DATABASE_BACKUP.*in use/);
    await t.expect(cluster.node("n1").backup(join(cluster.folder, "no/b.db"))).rejects.toThrow(/no\/b\.db" cannot be/);
    await t
      .expect(backUpNode("b.db", { dataDir: cluster.folder }))
      .rejects.toThrow("No node runs with the data folder");
  });

  it("is not restored if it is damaged, or on a running node", async (t) => {
    const cluster = await running(t, MODES.static);
    const { path } = await cluster.node("n1").backup(join(cluster.folder, "backup.db"));
    await t.expect(cluster.restore("n1", path)).rejects.toThrow("cannot have the data directory");
    await cluster.stop("n1");
    truncateSync(path, statSync(path).size - 4_096);
    await t.expect(cluster.restore("n1", path)).rejects.toThrow(/DATABASE_RESTORE.*malformed/);
    writeFileSync(path, "");
    await t.expect(cluster.restore("n1", path)).rejects.toThrow("not a SQLite database");
    await cluster.start("n1");
    t.expect([await cluster.settle(), cluster.kept("n1")]).toEqual([thrice(["a"]), []]);
  });

  it("may be restored on every node", async (t) => {
    const cluster = await running(t, MODES.static);
    const { path } = await cluster.node("n1").backup(join(cluster.folder, "backup.db"));
    await cluster.write("mistake");
    await cluster.stop();
    for (const id of IDS) await cluster.restore(id, path);
    await cluster.start("n1");
    await cluster.write("b");
    await cluster.start();
    t.expect(await cluster.settle()).toEqual(thrice(["a", "b"]));
  });
});

describe.concurrent("a node says what it cannot do", () => {
  it.for(Object.entries(MODES))("a write that no message can carry: %s", async ([, config], t) => {
    const cluster = await create(t, config, { limits: { frameBytesMax: 300_000 } });
    await cluster.start();
    await t.expect(cluster.write("é".repeat(150_000))).rejects.toThrow("WRITE_TOO_LARGE");
    await cluster.write("x".repeat(230_000));
    t.expect((await cluster.settle()).map((items) => items?.[0]?.length)).toEqual(thrice(230_000));
  });

  it("get a lease that another cluster uses", async (t) => {
    const redis = await RedisServer.start();
    t.onTestFinished(() => redis.stop());
    const services = { redis1: `127.0.0.1:${redis.port}` };
    const shop = await create(t, LEASE, { services });
    const blog = await create(t, LEASE, { services });
    await shop.start();
    await shop.write("a");
    await blog.start();
    for (const id of IDS) await blog.logged(new RegExp(`^${id} warning .*leaseKey "ha-node"`));
    t.expect(blog.primary).toBeUndefined();
  });

  it.for([
    ["quorum", /waits for a majority of the voters\. No answer from n1, n3/],
    ["static", /waits for its primary n1/],
  ] as const)("find a primary, once: %s", async ([mode, line], t) => {
    const cluster = await create(t, { ...MODES[mode], assumeFirstStart: true });
    await cluster.start("n2");
    await cluster.logged(line);
    await cluster.start();
    await cluster.settle();
    t.expect(cluster.logs.filter((one) => line.test(one))).toHaveLength(1);
  });
});

describe.concurrent("a cluster gets going by itself", () => {
  it("after a replica has restarted, without a new write", async (t) => {
    const cluster = await running(t, MODES.quorum);
    const replica = IDS.find((id) => id !== cluster.primary)!;
    await cluster.stop(replica);
    await cluster.start(replica);
    t.expect(await cluster.settle()).toEqual(thrice(["a"]));
  });

  it("after one slow sync on every node", async (t) => {
    const slow = new Set<string>();
    const adapt = (env: NodeEnv): NodeEnv => {
      const sync = env.disk.sync.bind(env.disk);
      env.disk.sync = async (path) => {
        if (path === "raft/log" && slow.delete(env.id)) await delay(3_000);
        return sync(path);
      };
      return env;
    };
    const cluster = await create(t, MODES.quorum, { adapt });
    await cluster.start();
    await cluster.write("a");
    await cluster.settle();
    for (const id of IDS) slow.add(id);
    await cluster.tryWrite("b");
    await cluster.until(() => slow.size === 0);
    await cluster.write("b");
    t.expect(await cluster.settle()).toEqual(thrice(["a", "b"]));
  });
});

describe.concurrent("copies of an earlier release", () => {
  /** Leaves the files that such a release has. */
  async function downgrade(cluster: DatabaseCluster): Promise<void> {
    await cluster.stop();
    for (const id of IDS) {
      for (const name of ["history", "seal"]) rmSync(join(cluster.dataDir(id), name));
      await cluster.edit(id, "ALTER TABLE _replication_position DROP COLUMN origin");
    }
  }

  it.for(Object.entries(MODES))("are reported if they differ, and stay whole: %s", async ([, config], t) => {
    const cluster = await running(t, config);
    await downgrade(cluster);
    await cluster.edit("n2", "INSERT INTO orders VALUES (0, 'only here')");
    await cluster.start();
    await cluster.write("b");
    await cluster.logged(/^n1 error The copies of n1 and n2 differ/);
    await cluster.logged(/^n2 error The copies of n2 and n3 differ/);
    t.expect(await cluster.settle()).toEqual([
      ["a", "b"],
      ["only here", "a", "b"],
      ["a", "b"],
    ]);
    t.expect(cluster.logs.join()).not.toMatch(/n1 and n3|n3 and n1/);
  });

  it("are compared only until they are found equal", async (t) => {
    const cluster = await running(t, MODES.quorum);
    await downgrade(cluster);
    await cluster.start();
    const record = (id: (typeof IDS)[number]): string => readFileSync(join(cluster.dataDir(id), "history"), "utf8");
    await cluster.until(() => IDS.every((id) => record(id).includes('"isUnverified":false')));
    t.expect(cluster.logs.join()).not.toContain("differ");
  });
});
