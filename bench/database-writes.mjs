// `node bench/database-writes.mjs BASE [PAIRS]`: processor time of three nodes for one write, in this checkout and in
// BASE, another built one. Both run at the same time. With "other pages", the copies are compared row by row.
import { fork } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { fileURLToPath, pathToFileURL } from "node:url";

const IDS = ["n1", "n2", "n3"];
const ROWS = 20_000;
const SECONDS = 30;
const CLIENTS = 64;
const INSERT = { sql: "INSERT INTO orders (item) VALUES (?)", parameters: ["tea"] };
const here = fileURLToPath(new URL("../", import.meta.url));

if (process.send !== undefined) await serve(JSON.parse(process.argv[2]));
else
  for (const hasOtherPages of [false, true])
    for (let pair = 0; pair < Number(process.argv[3] ?? 3); pair++) {
      const checkouts = [here, resolve(process.argv[2])];
      const [own, base] = await Promise.all(checkouts.map((one, i) => measure(one, 17_441 + 3 * i, hasOtherPages)));
      const show = ({ writes, microseconds }) => `${Math.round(microseconds / writes)} µs (${writes} writes)`;
      const ratio = own.microseconds / own.writes / (base.microseconds / base.writes);
      console.log(`${hasOtherPages ? "other" : "equal"} pages: ${show(own)}, base ${show(base)}: ${ratio.toFixed(2)}`);
    }

async function measure(checkout, port, hasOtherPages) {
  const folder = mkdtempSync(join(tmpdir(), "faultline-bench-"));
  const nodes = IDS.map((id) => fork(fileURLToPath(import.meta.url), [JSON.stringify({ id, checkout, folder, port })]));
  const request = async (node, order) => (node.send(order), (await once(node, "message"))[0]);
  const used = async () => (await Promise.all(nodes.map((node) => request(node, "time")))).reduce((a, b) => a + b);
  try {
    await Promise.all(nodes.map((node) => once(node, "message")));
    if (hasOtherPages) await request(nodes[1], "analyze");
    await request(nodes[0], 5);
    const before = await used();
    const writes = await request(nodes[0], SECONDS);
    return { writes, microseconds: (await used()) - before };
  } finally {
    for (const node of nodes) node.kill("SIGKILL");
    rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
  }
}

/** One node. It answers a number by writing for so many seconds. */
async function serve({ id, checkout, folder, port }) {
  const from = (path) => import(pathToFileURL(join(checkout, "dist/system", path, "index.js")).href);
  const [live, { sqlNode }] = await Promise.all([from("live"), from("programs")]);
  const dataDir = join(folder, id);
  mkdirSync(dataDir);
  const engine = await live.openWasmSqlite(join(dataDir, "orders.db"));
  if (id === "n1")
    engine.exec(`CREATE TABLE orders (id INTEGER PRIMARY KEY, item TEXT);
      WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ${ROWS})
      INSERT INTO orders SELECT i, hex(randomblob(100)) FROM n`);
  const peers = Object.fromEntries(IDS.map((one, i) => [one, `127.0.0.1:${port + i}`]));
  const config = { durability: "async", election: "static", primary: "n1" };
  const node = await new Promise((resolve, reject) => {
    live
      .runLive({ program: sqlNode(engine, resolve), config, id, peers, dataDir, watchdog: false, log() {} })
      .catch(reject);
  });
  while (node.lagMs !== 0 || (id === "n1" && !node.isPrimary)) await delay(50);
  const write = async (seconds) => {
    let writes = 0;
    for (const end = performance.now() + 1_000 * seconds; performance.now() < end; writes += CLIENTS)
      await Promise.all(Array.from({ length: CLIENTS }, () => node.write([INSERT])));
    return writes;
  };
  process.on("disconnect", () => process.exit());
  process.on("message", async (order) => {
    if (order === "analyze") engine.exec("ANALYZE");
    const { user, system } = process.cpuUsage();
    process.send(typeof order === "number" ? await write(order) : user + system);
  });
  process.send(0);
}
