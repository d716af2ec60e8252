// `node test/releases/rolling-upgrade.mjs BASE`: three live nodes of BASE, the folder of another built checkout, are replaced one by
// one with this checkout's, and then back. Every mixture must take writes, keep its primary, and end with equal copies.
import { fork } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { setTimeout as later } from "node:timers/promises";
import { fileURLToPath, pathToFileURL } from "node:url";

/** Below the range from which the system takes ports for outgoing connections. */
const PEERS = { n1: "127.0.0.1:17421", n2: "127.0.0.1:17422", n3: "127.0.0.1:17423" };
/** Transactions in each mixture: more than lie between two checkpoints. */
const WRITES = 1_100;
const LIMIT_MS = 60_000;
const here = fileURLToPath(new URL("../../", import.meta.url));

if (process.send !== undefined) await serve(JSON.parse(process.argv[2]));
else if (process.argv.length === 3) for (const durability of ["quorum", "async"]) await roll(durability);
else {
  console.error("Usage: node test/releases/rolling-upgrade.mjs BASE");
  process.exit(2);
}

async function roll(durability) {
  const base = resolve(process.argv[2]);
  const folder = mkdtempSync(join(tmpdir(), "faultline-upgrade-"));
  const start = (id, checkout) => ({ id, checkout, ...launch({ id, checkout, durability, folder: join(folder, id) }) });
  const nodes = Object.keys(PEERS).map((id) => start(id, base));
  try {
    let rows = await exercise(nodes, 0);
    for (const checkout of [here, base])
      for (const [i, { id, end }] of nodes.entries()) {
        await end();
        nodes[i] = start(id, checkout);
        rows = await exercise(nodes, rows);
        const aside = readdirSync(folder, { recursive: true }).filter((name) => /\.(?:kept|stray)-/.test(name));
        if (aside.length > 0) throw new Error(`A node did not accept its own files: ${aside.join(", ")}.`);
        const mixture = nodes.map((node) => `${node.checkout === base ? "old" : "new"}${node.isPrimary ? "*" : " "}`);
        console.log(`✓ ${durability}: ${mixture.join(" ")} have the same ${rows} rows`);
      }
  } finally {
    await Promise.all(nodes.map((node) => node.end()));
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Writes through the primary. A write that fails, as after a needless failover, ends the test. @returns the rows now. */
async function exercise(nodes, rows) {
  const settled = async (count) => {
    let all;
    for (const deadline = Date.now() + LIMIT_MS; Date.now() < deadline; await later(50)) {
      all = await Promise.all(nodes.map((node) => node.ask(0)));
      const primaries = all.filter((one) => one.isPrimary);
      const isSame = (one) => one.rows === count && one.sum === all[0].sum && one.epoch === all[0].epoch;
      if (primaries.length === 1 && all.every(isSame)) return all;
    }
    throw new Error(`Expected one primary and ${count} equal rows on each node; got ${JSON.stringify(all)}.`);
  };
  const before = await settled(rows);
  before.forEach(({ isPrimary }, i) => (nodes[i].isPrimary = isPrimary));
  await nodes.find((node) => node.isPrimary).ask(WRITES);
  const [{ epoch }] = await settled(rows + WRITES);
  if (epoch !== before[0].epoch) throw new Error(`The epoch changed from ${before[0].epoch} to ${epoch}.`);
  return rows + WRITES;
}

function launch(settings) {
  const child = fork(fileURLToPath(import.meta.url), [JSON.stringify(settings)]);
  const exited = once(child, "exit");
  const answer = async () => {
    const [first] = await Promise.race([once(child, "message"), exited]);
    if (first?.rows === undefined) throw new Error(`${settings.id} of ${settings.checkout} ended with ${first}.`);
    return first;
  };
  const ready = answer();
  return {
    async ask(writes) {
      await ready;
      child.send(writes);
      return answer();
    },
    end() {
      child.kill("SIGKILL");
      return exited;
    },
  };
}

/** One node. It answers a number by making so many writes, and then by its state. */
async function serve({ id, checkout, durability, folder }) {
  const { resolve: resolveEntry } = createRequire(join(checkout, "package.json"));
  const from = (name) => import(pathToFileURL(resolveEntry(`faultline/${name}`)).href);
  const [live, { sqlNode }] = await Promise.all([from("live"), from("programs")]);
  mkdirSync(folder, { recursive: true });
  // The default engine of each release.
  const engine = await (live.openWasmSqlite ?? live.openNodeSqlite)(join(folder, "orders.db"));
  const node = await new Promise((resolve, reject) => {
    const config = { durability, electionTimeoutMs: 3_000, heartbeatMs: 100 };
    live.runLive({ program: sqlNode(engine, resolve), config, id, peers: PEERS, dataDir: folder }).catch(reject);
  });
  const hasTable = () => node.read("SELECT 1 FROM sqlite_master WHERE name = 'orders'").length > 0;
  const totals = () => {
    try {
      return hasTable() ? node.read("SELECT count(*) AS rows, sum(id * n) AS sum FROM orders")[0] : { rows: 0 };
    } catch (error) {
      // A node that is joining has no copy yet.
      if (error.code === "ENOCOPY") return { rows: -1 };
      throw error;
    }
  };
  const state = () => ({ isPrimary: node.isPrimary, epoch: node.epoch, ...totals() });
  process.on("disconnect", () => process.exit());
  process.on("message", async (writes) => {
    if (writes > 0 && !hasTable())
      await node.write([{ sql: "CREATE TABLE orders (id INTEGER PRIMARY KEY, n INTEGER)" }]);
    for (let n = 0; n < writes; n++) await node.write([{ sql: "INSERT INTO orders (n) VALUES (?)", parameters: [n] }]);
    process.send(state());
  });
  process.send(state());
}
