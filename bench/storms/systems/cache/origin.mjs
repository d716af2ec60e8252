// The origin behind coherent caches (Gray and Cheriton, 1989). An edge answers reads from its cache while it has a lease.
// A write takes effect only when each edge has dropped the key, or has lost the lease that it had when the write began.
import { setTimeout as sleep } from "node:timers/promises";
import { openJournal } from "../journal.mjs";
import { call, refusal, serve } from "../rpc.mjs";

const EDGES = process.env.EDGES.split(",");
const LEASE_MS = 6_000;
const CALL_MS = 1_000;
const RETRY_MS = 500;

const journal = openJournal("origin.log");
const values = new Map(journal.recovered.map(({ key, value }) => [key, value]));

const lifecycle = openJournal("lifecycle.log");
const previous = lifecycle.recovered.at(-1) ?? { boot: 0, areLeasesRecalled: false };
const boot = previous.boot + 1;
lifecycle.rewrite([{ boot, areLeasesRecalled: false }]);

// Unless the previous process has recalled its leases, it may have granted some just before it ended.
const leaseUntil = new Map(EDGES.map((id) => [id, previous.areLeasesRecalled ? 0 : performance.now() + LEASE_MS]));
/** The writes that this process has begun are numbered. A renewal names the keys of those that its edge has not seen. */
let sequence = 0;
const changedAt = new Map();
/** The writes that wait for edges. Their keys must not be cached meanwhile. */
const waiting = new Set();
let isStopping = false;

async function invalidate(edge, key) {
  // A later renewal tells the edge of this write, so only the present lease matters.
  const deadline = leaseUntil.get(edge);
  while (performance.now() < deadline) {
    try {
      return await call(edge, { type: "invalidate", key }, CALL_MS);
    } catch {
      await sleep(RETRY_MS);
    }
  }
}

serve({
  read: ({ key }) => ({
    value: values.get(key) ?? null,
    isCacheable: !waiting.values().some((write) => write.key === key),
  }),
  async write({ key, value }) {
    if (isStopping) throw refusal("the origin is stopping");
    const write = { key, value };
    waiting.add(write);
    changedAt.set(key, ++sequence);
    await Promise.all(EDGES.map((edge) => invalidate(edge, key)));
    journal.append([write]);
    values.set(key, value);
    waiting.delete(write);
  },
  renew({ id, seen }) {
    if (isStopping) throw refusal("the origin is stopping");
    leaseUntil.set(id, performance.now() + LEASE_MS);
    const cursor = { boot, sequence };
    if (seen?.boot !== boot) return { cursor, changed: "all" };
    return { cursor, changed: [...changedAt.keys()].filter((key) => changedAt.get(key) > seen.sequence) };
  },
});

// With the leases recalled, the next process need not wait for edges that are down.
process.on("SIGTERM", async () => {
  isStopping = true;
  const holders = EDGES.filter((edge) => performance.now() < leaseUntil.get(edge));
  try {
    await Promise.all(holders.map((edge) => call(edge, { type: "recall" }, CALL_MS)));
    lifecycle.rewrite([{ boot, areLeasesRecalled: true }]);
  } catch (error) {
    console.log(`recall: ${error.message}`);
  }
  process.exit(0);
});
