// Three nodes of the replicated SQLite database, in storms with late starts and lost disks.
import { defineChecker, defineProgram, defineScenario } from "faultline";
import { sqlNode } from "faultline/programs";
import { openDataFolder, openEngine } from "./simulated-sqlite.mjs";

const SCHEMA = [
  { sql: "CREATE TABLE IF NOT EXISTS kv (key TEXT PRIMARY KEY, value TEXT) WITHOUT ROWID" },
  { sql: "CREATE TABLE IF NOT EXISTS clients (name TEXT PRIMARY KEY, seq INTEGER) WITHOUT ROWID" },
];

const oneCluster = defineChecker("one-cluster", {
  rule: "All writes are acknowledged by the same cluster.",
  triggers: ["state:cluster"],
  create(context) {
    let first;
    return {
      on(record) {
        first ??= record;
        context.judged();
        if (record.value === first.value) return;
        const { id, time, node, value } = record;
        const message = `${node} acknowledged a write in a second cluster.`;
        context.violated({ record: id, time, nodes: [node], message, expected: first.value, observed: value });
      },
    };
  },
});

/** @param createNode  `sqlNode`, of this build or of a mutant. */
export function createScenario(createNode) {
  const member = defineProgram("database", (simulated) => {
    const { disk, transport } = simulated;
    const env = { ...simulated, dataFolder: openDataFolder(disk.now), transport: withoutClients(transport) };
    return createNode(openEngine(disk.now), (node) => serve(simulated, node)).start(env, { durability: "quorum" });
  });
  return defineScenario({
    name: "database-storms",
    nodes: [{ program: member, count: 3 }],
    workload: [{ kind: "kv", clients: 2, rate: "4/s", target: "any", keys: 3 }],
    checks: [oneCluster, "linearizable"],
    // The clients go on for 15 s after the storm, and so read what it has left.
    duration: "45s",
    plan: {},
    explore: { allow: ["data-loss"] },
  });
}

export default createScenario(sqlNode);

/** The `ha-node` inside would answer the clients itself. */
function withoutClients(transport) {
  return {
    send: (to, message) => transport.send(to, message),
    subscribe: (receive) =>
      transport.subscribe((from, message) => message.type !== "kv.request" && receive(from, message)),
  };
}

/** Answers the clients of `kv`. A read commits too, so that it shows every earlier write. */
function serve({ transport, observer }, node) {
  transport.subscribe(async (from, request) => {
    if (request.type !== "kv.request") return;
    const reply = (fields) => transport.send(from, { type: "kv.reply", id: request.id, ...fields });
    if (!node.isPrimary) return reply({ outcome: "fail", leader: node.primary() ?? "" });
    const isWrite = request.operation === "write";
    try {
      await node.write([...SCHEMA, ...(isWrite ? listStatements(request) : [])]);
      if (isWrite) observer.state("cluster", node.origin.id);
      const [row] = node.read("SELECT value FROM kv WHERE key = ?", [request.key]);
      reply({ outcome: "ok", value: row?.value ?? null });
    } catch (error) {
      if (error.code === undefined) throw error;
      reply({ outcome: "info" });
    }
  });
}

/** A repeated request changes nothing. */
function listStatements({ key, value, client, seq }) {
  return [
    {
      sql: "REPLACE INTO kv SELECT ?, ? WHERE NOT EXISTS (SELECT 1 FROM clients WHERE name = ? AND seq >= ?)",
      parameters: [key, value, client, seq],
    },
    {
      sql: "INSERT INTO clients VALUES (?, ?) ON CONFLICT DO UPDATE SET seq = max(seq, excluded.seq)",
      parameters: [client, seq],
    },
  ];
}
