// One of the two brokers of a queue. The holder of a lease from redis-semaphore is the primary, and copies each change
// to its backup. A view in Redis says who has all data. Safety rests on the view's epoch, and not on the lease.
import { setTimeout as sleep } from "node:timers/promises";
import { Redis } from "ioredis";
import { Mutex } from "redis-semaphore";
import { openJournal } from "../journal.mjs";
import { call, refusal, serve } from "../rpc.mjs";

const { ID, PEER } = process.env;
const LEASE_MS = 15_000;
const RENEW_MS = 5_000;
const COPY_MS = 5_000;
const RETRY_MS = 2_000;
const SWAP = `if (redis.call("get", KEYS[1]) or "") ~= ARGV[1] then return 0 end
redis.call("set", KEYS[1], ARGV[2])
return 1`;

const redis = new Redis({
  host: "redis",
  commandTimeout: 5_000,
  socketTimeout: 10_000,
  // After a failover of Redis, an open connection leads to a replica.
  reconnectOnError: (error) => error.message.includes("READONLY"),
});
redis.on("error", (error) => console.log(`redis: ${error.message}`));

const journal = openJournal("queue.log");
let state = journal.recovered.at(-1) ?? { epoch: 0, sequence: 0, items: [] };
/** The view in which this broker is the primary, or null. */
let view = null;
let lastTurn = Promise.resolve();

/** Runs the changes of the queue and of the view one after another. */
function inTurn(task) {
  const result = lastTurn.then(task);
  lastTurn = result.catch(() => {});
  return result;
}

function save(next) {
  journal.rewrite([next]);
  state = next;
}

/** Replaces the view. A broker that does not learn of its success is no longer the primary. */
async function changeView(current, backup) {
  const next = { epoch: (current?.epoch ?? 0) + 1, primary: ID, backup };
  view = null;
  const isSwapped = await redis.eval(SWAP, 1, "view", current ? JSON.stringify(current) : "", JSON.stringify(next));
  if (!isSwapped || state.epoch > next.epoch) throw new Error("the view has changed");
  save({ ...state, epoch: next.epoch });
  view = next;
  console.log(`epoch ${view.epoch}: primary, with the backup ${backup}`);
}

const copy = () => call(PEER, { type: "copy", next: state }, COPY_MS);

async function copyOrGoAlone() {
  const current = view;
  await copy().catch(() => changeView(current, null));
}

const change = (update) =>
  inTurn(async () => {
    if (view === null) throw refusal("not the primary");
    save({ epoch: view.epoch, sequence: state.sequence + 1, items: update(state.items) });
    if (view.backup !== null) await copyOrGoAlone();
  });

async function addBackup() {
  const current = view;
  if (current === null || current.backup !== null) return;
  await copy();
  await changeView(current, PEER);
}

serve({
  enqueue: ({ value }) => change((items) => [...items, value]),
  acknowledge: ({ value }) => change((items) => items.filter((item) => item !== value)),
  peek() {
    if (view === null) throw refusal("not the primary");
    return state.items[0] ?? null;
  },
  ping() {},
  copy({ next }) {
    if (next.epoch < state.epoch) throw new Error("an old epoch");
    if (next.epoch === state.epoch && next.sequence <= state.sequence) return;
    view = null;
    save(next);
  },
});

async function lead(mutex) {
  const current = JSON.parse(await redis.get("view"));
  const hasAllData = current === null || current.primary === ID || current.backup === ID;
  if (!hasAllData) return;
  await inTurn(() => changeView(current, null));
  while (view !== null && mutex.isAcquired) {
    // The ping keeps a dead peer from holding up the clients' changes.
    if (view.backup === null)
      await call(PEER, { type: "ping" }, RETRY_MS)
        .then(() => inTurn(addBackup))
        .catch((error) => console.log(`no backup: ${error.message}`));
    await sleep(RETRY_MS);
  }
}

// The library renews the lease in a timer, and leaves a failed renewal unhandled.
process.on("unhandledRejection", (error) => console.log(`lease: ${error.message}`));

for (;;) {
  const mutex = new Mutex(redis, "primary", {
    lockTimeout: LEASE_MS,
    refreshInterval: RENEW_MS,
    acquireAttemptsLimit: 1,
    onLockLost: () => console.log("the lease is lost"),
  });
  try {
    if (await mutex.tryAcquire()) await lead(mutex);
  } catch (error) {
    console.log(`cannot lead: ${error.message}`);
  }
  await inTurn(() => (view = null));
  if (mutex.isAcquired) await mutex.release().catch(() => {});
  await sleep(RETRY_MS * (0.5 + Math.random()));
}
