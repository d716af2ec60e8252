// An application on `startNode` of any release, for database-upgrade.live.test.ts. It writes whenever its node is the primary, and prints
// each acknowledged write as a line of JSON. Its argument has the module to import and the settings. Its input takes "read" and "stop-load".
import { createInterface } from "node:readline";

const WRITE_INTERVAL_MS = 20;
const PENDING_WRITES_MAX = 8;

const { module, settings } = JSON.parse(process.argv[2]);
const { startNode } = await import(module);
const node = await startNode(settings, { schema: "CREATE TABLE IF NOT EXISTS orders (item TEXT)" });

const print = (line) => console.log(JSON.stringify(line));
const pendingWrites = new Set();

async function write(item) {
  try {
    await node.write("INSERT INTO orders VALUES (?)", [item]);
    print({ kind: "acknowledged", value: item });
  } catch (error) {
    console.error(`The write of ${item} failed: ${error}`);
  }
}

const load = setInterval(() => {
  if (!node.isPrimary || pendingWrites.size >= PENDING_WRITES_MAX) return;
  const writing = write(`${node.id}-${crypto.randomUUID()}`).then(() => pendingWrites.delete(writing));
  pendingWrites.add(writing);
}, WRITE_INTERVAL_MS);

const input = createInterface({ input: process.stdin });
input.on("line", async (command) => {
  if (command === "stop-load") {
    clearInterval(load);
    await Promise.all(pendingWrites);
  }
  const items = node.read("SELECT item FROM orders").map(({ item }) => item);
  print({ kind: "status", value: { isPrimary: node.isPrimary, items } });
});

// The input also closes if the test's process dies. Pending writes are not awaited, so the node closes under load.
input.once("close", async () => {
  clearInterval(load);
  await node.close();
  process.stdout.write("", () => process.exit());
});
process.once("SIGTERM", () => input.close());
print({ kind: "started" });
