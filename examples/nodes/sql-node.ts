import { openNodeSqlite, runLive } from "faultline/live";
import { sqlNode, type SqlNode } from "faultline/programs";

let node!: SqlNode;
const engine = await openNodeSqlite("data/orders.db");
await runLive({
  program: sqlNode(engine, (one) => (node = one)),
  config: { durability: "async", election: "lease", leaseStore: "redis1" },
  id: "n1",
  peers: { n1: "10.0.0.1:7000", n2: "10.0.0.2:7000" },
  secret: process.env["PEER_SECRET"],
  services: { redis1: "10.0.0.7:6379" },
  dataDir: "data/n1",
});
await node.write([{ sql: "INSERT INTO orders (item) VALUES (?)", parameters: ["tea"] }]);
