// `node bench/database.mjs [MEGABYTES…]`: one of three nodes has a database of that size. Prints the time until all
// have it, the time of a backup, and the memory of each process. It needs six times the size on the disk.
import { fork } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { openNodeSqlite, startNode } from "../dist/live/index.js";

const IDS = ["n1", "n2", "n3"];
const TOTALS = "SELECT count(*) AS rows, sum(customer) AS sum FROM orders";

if (process.send !== undefined) await serve(...process.argv.slice(2));
else for (const megabytes of process.argv.length > 2 ? process.argv.slice(2) : [100, 1_000]) await measure(megabytes);

async function measure(megabytes) {
  const folder = mkdtempSync(join(tmpdir(), "faultline-bench-"));
  const children = [];
  const start = (role) => children[children.push(fork(fileURLToPath(import.meta.url), [role, folder, megabytes])) - 1];
  const answer = async (child) => {
    const [message] = await Promise.race([once(child, "message"), once(child, "exit")]);
    if (typeof message !== "object" || message === null) throw new Error(`A process ended with ${message}.`);
    return message;
  };
  const request = (child, order) => (child.send(order), answer(child));
  try {
    const filled = await answer(start("fill"));
    const startedAt = performance.now();
    const nodes = IDS.map(start);
    await Promise.all(nodes.map(answer));
    const copiedAt = performance.now();
    const { bytes } = await request(nodes[1], "backup");
    const backedUpAt = performance.now();
    const ends = await Promise.all(nodes.map((node) => request(node, "end")));
    if (ends.some(({ rows, sum }) => rows !== filled.rows || sum !== filled.sum)) throw new Error("The copies differ.");
    const seconds = (ms) => `${(ms / 1_000).toFixed(1)} s`;
    console.log(
      `${Math.round(bytes / 1e6)} MB, ${filled.rows} rows: on three nodes after ${seconds(copiedAt - startedAt)}, backup ${seconds(backedUpAt - copiedAt)};`,
      `processor time ${ends.map(({ processorMs }) => seconds(processorMs)).join(", ")};`,
      `peak memory ${ends.map(({ memoryBytes }) => `${Math.round(memoryBytes / 1e6)} MB`).join(", ")}`,
    );
  } finally {
    for (const child of children) child.kill("SIGKILL");
    rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
  }
}

async function serve(role, folder, megabytes) {
  if (role === "fill") return fill(join(folder, "n1/litefs"), Number(megabytes) * 1e6);
  const settings = {
    NODE_ID: role,
    LEADER_ELECTION: "raft",
    DURABILITY: "quorum",
    RAFT_PEERS: IDS.map((id, i) => `${id}=127.0.0.1:${17_431 + i}`),
    MOUNT_PATH: join(folder, role, "litefs"),
    DATA_PATH: join(folder, role, "data"),
  };
  const node = await startNode(settings, { log: () => undefined });
  while (node.lagMs !== 0) await new Promise((resolve) => setTimeout(resolve, 50));
  process.on("message", async (order) => {
    if (order === "backup") return void process.send(await node.backup(join(folder, "backup.db")));
    const { maxRSS, userCPUTime, systemCPUTime } = process.resourceUsage();
    const used = { memoryBytes: maxRSS * 1_024, processorMs: (userCPUTime + systemCPUTime) / 1_000 };
    process.send({ ...node.read(TOTALS)[0], ...used });
  });
  process.send({});
}

async function fill(mount, bytes) {
  mkdirSync(mount, { recursive: true });
  const path = join(mount, "db.sqlite3");
  const engine = await openNodeSqlite(path);
  engine.exec("CREATE TABLE orders (id INTEGER PRIMARY KEY, customer INTEGER, item TEXT, price REAL)");
  engine.exec("CREATE INDEX orders_customer ON orders (customer)");
  for (let first = 0; statSync(path).size < bytes; first += 20_000)
    engine.exec(`WITH RECURSIVE n(i) AS (SELECT ${first} UNION ALL SELECT i + 1 FROM n WHERE i < ${first + 19_999})
      INSERT INTO orders SELECT i, i / 7, hex(randomblob(120)), i / 100.0 FROM n`);
  const [totals] = engine.all(TOTALS);
  engine.close();
  process.send(totals);
}
