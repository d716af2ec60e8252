// Files beside logs that may be another file's. Each test runs with every engine that is installed.
import * as fs from "node:fs";
import { basename, dirname, join } from "node:path";
import { describe, it, type TestContext } from "vitest";
import { startNode } from "../../src/live/index.ts";
import { CopyRefusedError } from "../../src/programs/index.ts";
import * as database from "./database-cluster.ts";
import { IDS, insertItems, itemsOfFile, leaveWithLog, SCHEMA, thrice, writeDatabase } from "./database-cluster.ts";
import { engineKinds } from "./sqlite-engines.ts";
import { VirtualHost } from "./virtual-host.ts";

type Cluster = database.DatabaseCluster;

const itemsOf = (count: number, name = "old"): string[] => Array.from({ length: count }, (_, i) => `${name} ${i}`);
const OLD = itemsOf(2_000);

/** The bytes of the database and of all logs beside it. */
const bytesOf = (path: string): unknown =>
  ["", "-wal", "-journal"].map((end) => (fs.existsSync(path + end) ? fs.readFileSync(path + end, "base64") : ""));

/** Leaves the seal as release 0.3.0 wrote it, which names no log. */
function shortenSeal(cluster: Cluster): void {
  const seal = join(cluster.dataDir("n1"), "seal");
  fs.writeFileSync(seal, `${fs.readFileSync(seal, "utf8").split("\n")[0]}\n`);
}

const settingsOf = ({ folder }: Cluster) => ({
  PRIMARY_HOSTNAME: "localhost",
  DATABASE_NAME: "orders.db",
  MOUNT_PATH: join(folder, "n1/db"),
  DATA_PATH: join(folder, "n1/data"),
});

describe.for(engineKinds)("$name", ({ open }) => {
  const create = (t: TestContext): Promise<Cluster> =>
    database.create(t, database.MODES.quorum, { open, host: new VirtualHost() });

  /** All nodes have `a` in their files; n1 is killed with `b` in its log. `older.db` is its file before `a`. */
  async function killedWithLog(t: TestContext): Promise<Cluster> {
    const host = new VirtualHost();
    const cluster = await database.create(t, database.MODES.static, { open, host });
    await cluster.start();
    await cluster.write("first");
    await host.sleep(1_000);
    fs.copyFileSync(cluster.file("n1"), join(cluster.folder, "older.db"));
    await cluster.write("a");
    await host.sleep(1_000);
    await cluster.write("b");
    await cluster.kill("n1");
    return cluster;
  }

  async function expectRefusal(t: TestContext, cluster: Cluster, reason: RegExp): Promise<void> {
    const before = bytesOf(cluster.file("n1"));
    await cluster.start("n1");
    t.expect(await cluster.refusal("n1")).toMatch(reason);
    await cluster.stop("n1");
    t.expect(bytesOf(cluster.file("n1"))).toEqual(before);
    t.expect(fs.readdirSync(dirname(cluster.file("n1"))).join()).not.toMatch(/image|kept/);
  }

  it.for([
    ["delete", OLD],
    ["wal", OLD],
    ["wal", ["tiny"]],
  ] as const)("takes over a file in mode %s beside the log of a cluster without rows", async ([mode, items], t) => {
    const cluster = await create(t);
    await cluster.start();
    await cluster.settle();
    await cluster.node(cluster.primary!).write([{ sql: SCHEMA }]);
    await cluster.settle();
    await cluster.kill(...IDS);
    const log = fs.readFileSync(`${cluster.file("n1")}-wal`);
    writeDatabase(join(cluster.folder, "old.db"), mode, insertItems(items));
    fs.renameSync(join(cluster.folder, "old.db"), cluster.file("n1"));
    await cluster.start();
    await cluster.until(() => cluster.isSettled && cluster.items("n2")?.length === items.length);
    t.expect(await cluster.settle()).toEqual(thrice(items));
    t.expect(fs.readFileSync(`${cluster.file("n1")}.stray-1.wal`).equals(log)).toBe(true);
    await cluster.logged(/^n1 warning .*orders\.db-wal" is not known to belong/);
  });

  it.for(["", "of 0.3.0"])("goes on with its own log, and keeps nothing, with a seal %s", async (release, t) => {
    const cluster = await killedWithLog(t);
    if (release !== "") shortenSeal(cluster);
    await cluster.start();
    t.expect(await cluster.settle()).toEqual(thrice(["first", "a", "b"]));
    t.expect(fs.readdirSync(dirname(cluster.file("n1"))).join()).not.toMatch(/stray|kept/);
  });

  it("goes on after a death in the middle of a checkpoint", async (t) => {
    const cluster = await killedWithLog(t);
    const path = cluster.file("n1");
    const seal = join(cluster.dataDir("n1"), "seal");
    const log = fs.readFileSync(`${path}-wal`);
    const file = fs.openSync(path, "r+");
    fs.writeSync(file, log, 32 + 24, 4_096, (log.readUInt32BE(32) - 1) * 4_096);
    fs.closeSync(file);
    fs.writeFileSync(seal, fs.readFileSync(seal, "utf8").replace(/\n.+/, "\n-"));
    await cluster.start();
    t.expect(await cluster.settle()).toEqual(thrice(["first", "a", "b"]));
    t.expect(fs.readdirSync(dirname(path)).join()).not.toMatch(/stray|kept/);
  });

  it("names no log in its seal while a checkpoint writes to the file", async (t) => {
    const seals: string[] = [];
    const host = new VirtualHost();
    const adapt: NonNullable<Parameters<typeof database.create>[2]>["adapt"] = (env) => {
      const folder = env.dataFolder!;
      const sync = (name: string): void => void (folder.sync(name), seals.push(folder.read(name)!));
      return { ...env, dataFolder: { ...folder, sync } };
    };
    await database.running(t, database.MODES.static, { open, host, adapt });
    await host.sleep(1_000);
    t.expect(new Set(seals.map((seal) => seal.split("\n")[1]?.[0]))).toEqual(new Set(["-"]));
  });

  it.for(["", "of 0.3.0"])("keeps an older copy that was put beside its log, with a seal %s", async (release, t) => {
    const cluster = await killedWithLog(t);
    if (release !== "") shortenSeal(cluster);
    fs.copyFileSync(join(cluster.folder, "older.db"), cluster.file("n1"));
    await cluster.start();
    t.expect(await cluster.settle()).toEqual(thrice(["first", "a", "b"]));
    t.expect(await itemsOfFile(cluster.kept("n1")[0]!)).toEqual(["first"]);
  });

  it("does not use a log of an older generation", async (t) => {
    const cluster = await killedWithLog(t);
    const log = fs.readFileSync(`${cluster.file("n1")}-wal`);
    await cluster.start();
    await cluster.write("c");
    await cluster.stop("n1");
    fs.writeFileSync(`${cluster.file("n1")}-wal`, log);
    await cluster.start();
    t.expect([await cluster.settle(), cluster.kept("n1")]).toEqual([thrice(["first", "a", "b", "c"]), []]);
  });

  it("keeps an edited copy whose edit the log would overwrite", async (t) => {
    const cluster = await killedWithLog(t);
    const copy = join(cluster.folder, "copy.db");
    fs.copyFileSync(cluster.file("n1"), copy);
    writeDatabase(copy, "wal", "UPDATE orders SET item = 'edited' WHERE item = 'a'");
    fs.copyFileSync(copy, cluster.file("n1"));
    await cluster.start();
    await cluster.settle();
    t.expect(await itemsOfFile(cluster.kept("n1")[0]!)).toEqual(["first", "edited"]);
  });

  it.for(["delete", "wal", "log"] as const)("leaves every byte of another database: %s", async (form, t) => {
    const cluster = await killedWithLog(t);
    cluster.wipe("n1", "file");
    if (form === "log") await leaveWithLog(cluster.file("n1"), insertItems(OLD), insertItems(["logged"]));
    else writeDatabase(cluster.file("n1"), form, insertItems(OLD));
    await expectRefusal(t, cluster, /not of this cluster's history/);
  });

  it.for([
    ["an insert", OLD, [insertItems(["logged"])]],
    ["growth of a small file", ["tiny"], [insertItems(OLD)]],
    ["a VACUUM", OLD, ["DELETE FROM orders WHERE id > 5", "VACUUM"]],
  ] as const)("applies the log that a file brings along: %s", async ([, items, logged], t) => {
    const cluster = await create(t);
    await leaveWithLog(cluster.file("n1"), insertItems(items), ...logged);
    const expected = await itemsOfFile(cluster.file("n1"));
    await cluster.start();
    t.expect(await cluster.settle()).toEqual(thrice(expected));
    t.expect(expected).not.toEqual(items);
    t.expect(await itemsOfFile(cluster.kept("n1")[0]!)).toEqual(items);
  });

  it.for([
    ["its header", OLD, "SELECT 1", [insertItems(["other"])], /does not continue/],
    ["its rows", ["tiny"], "SELECT 1", [insertItems(["other"])], /replace every row/],
    ["its pages", OLD, insertItems(itemsOf(2_000, "new")), ["DELETE FROM orders WHERE id = 7"], /are damaged/],
  ] as const)("refuses a file beside another program's log, by %s", async ([, items, first, logged, reason], t) => {
    const cluster = await create(t);
    await leaveWithLog(cluster.file("n1"), first, ...logged);
    writeDatabase(join(cluster.folder, "old.db"), "wal", insertItems(items));
    fs.renameSync(join(cluster.folder, "old.db"), cluster.file("n1"));
    await expectRefusal(t, cluster, new RegExp(`orders\\.db-wal" may be the log of another.*${reason.source}`));
    const before = bytesOf(cluster.file("n1"));
    await t.expect(cluster.restore("n2", cluster.file("n1"))).rejects.toThrow(/n1\/db\/orders\.db-wal" may be/);
    t.expect(bytesOf(cluster.file("n1"))).toEqual(before);
  });

  it.for(["file", "link", "both"])("follows a symbolic link to a file whose log is beside the %s", async (place, t) => {
    const cluster = await create(t);
    const path = join(cluster.folder, "elsewhere.db");
    const link = cluster.file("n1");
    await leaveWithLog(path, insertItems(OLD), insertItems(["logged"]));
    fs.symlinkSync(`../../${basename(path)}`, link);
    if (place !== "file") (place === "link" ? fs.renameSync : fs.symlinkSync)(`${path}-wal`, `${link}-wal`);
    await cluster.start();
    t.expect(await cluster.settle()).toEqual(thrice([...OLD, "logged"]));
    await t.expect(cluster.node("n2").backup(link)).rejects.toThrow("in use");
    await cluster.stop();
    await cluster.restore("n1", cluster.file("n2"));
    t.expect(fs.lstatSync(link).isSymbolicLink()).toBe(true);
  });

  it("refuses a hard link, unless the seal describes the file", async (t) => {
    const cluster = await create(t);
    const path = join(cluster.folder, "archive.db");
    writeDatabase(path, "wal", insertItems(OLD));
    fs.linkSync(path, cluster.file("n1"));
    await expectRefusal(t, cluster, /is a hard link/);
    fs.rmSync(path);
    await cluster.start();
    await cluster.settle();
    await cluster.stop("n1");
    fs.linkSync(cluster.file("n1"), path);
    await cluster.start();
    t.expect(await cluster.settle()).toEqual(thrice(OLD));
  });

  it("restores a file without the stray log beside it, and keeps the former file apart from one", async (t) => {
    const cluster = await killedWithLog(t);
    const path = join(cluster.folder, "backup.db");
    writeDatabase(path, "wal", insertItems(OLD));
    fs.copyFileSync(`${cluster.file("n1")}-wal`, `${path}-wal`);
    fs.copyFileSync(join(cluster.folder, "older.db"), cluster.file("n1"));
    await cluster.stop();
    await cluster.restore("n1", path);
    await cluster.start();
    t.expect(await cluster.settle()).toEqual(thrice(OLD));
    t.expect(await itemsOfFile(cluster.kept("n1")[0]!)).toEqual(["first"]);
  });

  it("sorts out its log before an `openDatabase` that runs statements", async (t) => {
    const cluster = await killedWithLog(t);
    const path = join(cluster.folder, "copy.db");
    fs.copyFileSync(cluster.file("n1"), path);
    writeDatabase(path, "wal", "UPDATE orders SET item = 'edited' WHERE item = 'a'");
    fs.renameSync(path, cluster.file("n1"));
    fs.writeFileSync(join(cluster.dataDir("n1"), "node"), "n1\n");
    const openDatabase = async (file: string): Promise<never> => {
      const engine = await open(file);
      engine.exec("PRAGMA wal_checkpoint");
      engine.close();
      throw new Error("enough");
    };
    await t.expect(startNode(settingsOf(cluster), { openDatabase, log() {} })).rejects.toThrow("enough");
    t.expect(await itemsOfFile(cluster.file("n1"))).toEqual(["first", "edited"]);
  });

  describe("a rollback journal", () => {
    /** A journal with the first `pages` of a file. https://www.sqlite.org/fileformat2.html#the_rollback_journal */
    function writeJournal(path: string, pages: number): void {
      const file = fs.readFileSync(path);
      const header = Buffer.alloc(512);
      header.write("d9d505f920a163d7", "hex");
      [pages, 0, file.length / 4_096, 512, 4_096].forEach((word, i) => header.writeUInt32BE(word, 8 + 4 * i));
      const records = Array.from({ length: pages }, (_, i) => [
        Buffer.of(0, 0, 0, i + 1),
        file.subarray(i * 4_096, (i + 1) * 4_096),
        Buffer.alloc(4),
      ]);
      fs.writeFileSync(`${path}-journal`, Buffer.concat([header, ...records.flat()]));
    }

    it("is refused by name", async (t) => {
      const cluster = await database.create(t, database.MODES.static);
      writeDatabase(cluster.file("n1"), "delete", insertItems(OLD));
      writeJournal(cluster.file("n1"), 3);
      const before = bytesOf(cluster.file("n1"));
      const starting = startNode(settingsOf(cluster), { openDatabase: open, log() {} });
      await t.expect(starting).rejects.toThrow(CopyRefusedError);
      await t.expect(starting).rejects.toThrow('orders.db-journal" is an unfinished transaction');
      await t.expect(cluster.restore("n2", cluster.file("n1"))).rejects.toThrow("unfinished transaction");
      t.expect(bytesOf(cluster.file("n1"))).toEqual(before);
    });

    it("is no obstacle if a death during the switch to WAL mode has left it", async (t) => {
      const cluster = await create(t);
      writeDatabase(cluster.file("n1"), "delete", insertItems(OLD));
      writeJournal(cluster.file("n1"), 1);
      await cluster.start();
      t.expect(await cluster.settle()).toEqual(thrice(OLD));
    });
  });
});
