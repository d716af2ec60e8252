// `node bench/database-writes.mjs BASE [BATCHES]`: processor time of three nodes for one write, in this checkout and in
// BASE, another built one. Both run at the same time. With "other pages", the copies are compared row by row.
import { fork } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { fileURLToPath, pathToFileURL } from "node:url";

const IDS = ["n1", "n2", "n3"];
const ROWS = 20_000;
const WRITES = 1_024;
const CLIENTS = 64;
const INSERT = { sql: "INSERT INTO orders (item) VALUES (?)", parameters: ["tea"] };
const here = fileURLToPath(new URL("../", import.meta.url));

if (process.send !== undefined) await serve(JSON.parse(process.argv[2]));
else for (const hasOtherPages of [false, true]) await compare(hasOtherPages);

async function compare(hasOtherPages) {
  const clusters = [here, resolve(process.argv[2])].map((checkout, i) => start(checkout, 17_441 + 3 * i));
  const both = (work) => Promise.all(clusters.map(work));
  try {
    await both((one) => one.ready);
    if (hasOtherPages) await both((one) => one.request(1, "analyze"));
    // The first batch compiles the code.
    await both((one) => one.request(0, WRITES));
    const before = await both((one) => one.used());
    const batches = Number(process.argv[3] ?? 10);
    for (let batch = 0; batch < batches; batch++) await both((one) => one.request(0, WRITES));
    const [own, base] = (await both((one) => one.used())).map((used, i) => (used - before[i]) / (batches * WRITES));
    const times = `${Math.round(own)} µs, base ${Math.round(base)} µs`;
    console.log(`${hasOtherPages ? "other" : "equal"} pages: ${times}: ${(own / base).toFixed(2)}`);
  } finally {
    await both((one) => one.end());
  }
}

function start(checkout, port) {
  const folder = mkdtempSync(join(tmpdir(), "faultline-bench-"));
  const nodes = IDS.map((id) => fork(fileURLToPath(import.meta.url), [JSON.stringify({ id, checkout, folder, port })]));
  const request = async (i, order) => (nodes[i].send(order), (await once(nodes[i], "message"))[0]);
  return {
    request,
    ready: Promise.all(nodes.map((node) => once(node, "message"))),
    used: async () => (await Promise.all(IDS.map((_, i) => request(i, "time")))).reduce((a, b) => a + b),
    async end() {
      await Promise.all(nodes.map((node) => (node.kill("SIGKILL"), once(node, "exit"))));
      rmSync(folder, { recursive: true, force: true });
    },
  };
}

/** One node. It answers a number by making so many writes. */
async function serve({ id, checkout, folder, port }) {
  const { resolve: resolveEntry } = createRequire(join(checkout, "package.json"));
  const from = (name) => import(pathToFileURL(resolveEntry(`faultline/${name}`)).href);
  const [live, { sqlNode }] = await Promise.all([from("live"), from("programs")]);
  const dataDir = join(folder, id);
  mkdirSync(dataDir);
  const engine = await live.openNodeSqlite(join(dataDir, "orders.db"));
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
  const write = async (count) => {
    for (let done = 0; done < count; done += CLIENTS)
      await Promise.all(Array.from({ length: CLIENTS }, () => node.write([INSERT])));
    return count;
  };
  process.on("disconnect", () => process.exit());
  process.on("message", async (order) => {
    if (order === "analyze") engine.exec("ANALYZE");
    const { user, system } = process.cpuUsage();
    process.send(typeof order === "number" ? await write(order) : user + system);
  });
  process.send(0);
}
