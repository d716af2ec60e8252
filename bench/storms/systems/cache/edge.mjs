// An edge. It caches what it reads from the origin, and passes writes on.
import { setTimeout as sleep } from "node:timers/promises";
import { call, serve } from "../rpc.mjs";

const { ID } = process.env;
/** Shorter than the origin's, and counted from the request. */
const LEASE_MS = 5_000;
const RENEW_MS = 2_000;
const CALL_MS = 1_500;

const now = () => performance.now();
const cache = new Map();
let leaseUntil = 0;
/** The origin's position up to which all changed keys have been dropped. */
let seen = null;
/** These counts reveal that an answer was overtaken by an invalidation, or by a recall. */
let dropCount = 0;
let recallCount = 0;

function drop(keys) {
  dropCount++;
  if (keys === "all") cache.clear();
  else for (const key of keys) cache.delete(key);
}

async function fill(key) {
  const dropsBefore = dropCount;
  const { value, isCacheable } = await call("origin", { type: "read", key }, CALL_MS);
  if (isCacheable && dropCount === dropsBefore) cache.set(key, value);
  return value;
}

async function renew() {
  const sentAt = now();
  const recallsBefore = recallCount;
  const { cursor, changed } = await call("origin", { type: "renew", id: ID, seen }, CALL_MS);
  if (recallCount !== recallsBefore) return;
  drop(changed);
  seen = cursor;
  leaseUntil = sentAt + LEASE_MS;
}

serve({
  read({ key }) {
    if (cache.has(key) && now() < leaseUntil) return cache.get(key);
    return fill(key);
  },
  write: ({ key, value }) => call("origin", { type: "write", key, value }, CALL_MS),
  invalidate: ({ key }) => drop([key]),
  recall() {
    recallCount++;
    leaseUntil = 0;
    seen = null;
  },
});

for (;;) {
  await renew().catch((error) => console.log(`renewal: ${error.message}`));
  await sleep(RENEW_MS);
}
