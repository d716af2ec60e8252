// A node of a replicated SQLite database with a web application, for replicated-sqlite.live.test.ts. Its argument has id, addresses and settings.
import express from "express";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { expressGuard, expressGuardErrors, openNodeSqlite, runLive, startHttpProxy } from "faultline/live";
import { sqlNode } from "faultline/programs";

const { id, peers, proxies, dataDir, config } = JSON.parse(process.argv[2] ?? "{}");

// The database, and the node that replicates it.
mkdirSync(dataDir, { recursive: true });
const engine = await openNodeSqlite(join(dataDir, "orders.db"));
let node;
const program = sqlNode(engine, (one) => (node = one));
const live = await runLive({ program, config, id, peers, dataDir });

// The application: reads from its own file, writes through the node.
const app = express();
app.use(expressGuard(node.guard));
app.get("/status", (_, response) => {
  response.json({ id, isPrimary: node.isPrimary, epoch: node.epoch, primary: node.primary() ?? "" });
});
app.get("/orders", (_, response) => {
  response.json(node.read("SELECT item FROM orders ORDER BY id").map((row) => row["item"]));
});
app.post("/orders/:item", async (request, response) => {
  const { mark } = await node.write([
    { sql: "CREATE TABLE IF NOT EXISTS orders (id INTEGER PRIMARY KEY, item TEXT NOT NULL UNIQUE)" },
    { sql: "INSERT INTO orders (item) VALUES (?)", parameters: [request.params.item] },
  ]);
  response.status(201).json({ mark });
});
app.use(expressGuardErrors());

// The proxy: clients connect only to it.
const server = app.listen(0, "127.0.0.1", async () => {
  const { port } = server.address();
  const { hostname: host, port: proxyPort } = new URL(proxies[id]);
  const proxy = await startHttpProxy({
    node,
    target: `http://127.0.0.1:${port}`,
    primaryUrl: (name) => proxies[name],
    host,
    port: Number(proxyPort),
    config: { passthrough: ["/status"] },
  });
  process.once("SIGTERM", async () => {
    await proxy.close();
    server.close();
    await live.stop();
    engine.close();
  });
});
