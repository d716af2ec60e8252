// Right and wrong ways to write under a lock or a breaker. SHAPE chooses one.
import { Agent, request } from "node:http";
import { connect } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { Redis } from "ioredis";
import { CircuitBreaker, LOCK_REDIS_OPTIONS, LockElection, RedisLock } from "faultline/components";

const { SHAPE } = process.env;
const redis = new Redis(`redis://redis:${SHAPE === "wrong-port" ? 6380 : 6379}`, LOCK_REDIS_OPTIONS);
const locks = new RedisLock({ redis: redis.on("error", () => {}) });
const agent = new Agent({ keepAlive: true, maxSockets: SHAPE === "pool" ? 1 : Infinity });
const BREAKER = { name: "store", failureThreshold: 2, callTimeoutMs: 300, recoveryTimeoutMs: 2_000 };
let count = 0;

/** Resolves to true for a success. */
function post(path, row = count++) {
  return new Promise((resolve) => {
    const onAnswer = (answer) => answer.resume().on("end", () => resolve(answer.statusCode < 500));
    request(`http://store${path}`, { method: "POST", agent }, onAnswer)
      .on("error", () => resolve(false))
      .end(JSON.stringify({ row: `row-${row}` }));
  });
}

async function postUntilDone(signal) {
  for (const row = count++; !(await post("/rows", row));) await sleep(100, undefined, { signal });
}

/** Each round begins just after a check of the lock. */
async function underLock(round, whenUnavailable = () => {}) {
  for (; ; await sleep(100)) {
    const got = await locks.acquire("job", { ttlMs: 600 });
    if (got.outcome === "unavailable") await whenUnavailable();
    while (got.outcome === "granted" && got.lock.isHeld()) await round();
  }
}

function callRegularly(call) {
  setInterval(() => call().catch(() => {}), 200);
}

async function untilError(onError) {
  const breaker = new CircuitBreaker(BREAKER);
  for (; ; await sleep(100)) if (!(await breaker.call(() => post("/rows")))) await onError();
}

/** Resolves to true for a success within 300 ms. */
async function fetchRow(path, row = count++) {
  const request = { method: "POST", body: JSON.stringify({ row: `row-${row}` }), signal: AbortSignal.timeout(300) };
  return (await fetch(`http://store${path}`, request).catch(() => undefined))?.ok === true;
}

/** The only retry comes long after the first attempt. */
function retryLater(checks) {
  const send = async (_, lockLost) => {
    const row = count++;
    if (await fetchRow("/rows", row)) return;
    await sleep(2_500);
    if (!checks || !lockLost.aborted) await fetchRow("/rows", row);
  };
  return repeat(() => locks.using("job", { ttlMs: 600 }, send));
}

/** @param fallback  Follows each failure of the breaker's call. */
function withFallback(fallback) {
  const breaker = new CircuitBreaker(BREAKER);
  const send = async () => (await fetchRow("/rows")) || Promise.reject(new Error("The store failed."));
  return repeat(() => breaker.call(send).catch(fallback));
}

async function repeat(work) {
  for (; ; await sleep(100)) await work();
}

const SHAPES = {
  "late-retry": () => retryLater(false),
  "checked-retry": () => retryLater(true),
  "breaker-fallback": () => withFallback(() => fetchRow("/rows")),
  "breaker-fallback-http": () => withFallback(() => Promise.race([post("/rows"), sleep(300)])),
  "breaker-driver": () => withFallback(() => connect(80, "store").on("error", () => {})),
  "breaker-new-connections": () =>
    withFallback(() => request("http://store/rows", { method: "POST", agent: false }).end()),
  "breaker-reports": () => withFallback(() => fetchRow("/audit")),
  pool: () => underLock(() => Promise.all(Array.from({ length: 12 }, () => post("/rows")))),
  retry: () => underLock(() => postUntilDone()),
  batch: () =>
    underLock(async () => {
      for (let i = 0; i < 30; i++) await post("/rows");
    }),
  "equal-writes": () =>
    underLock(async () => {
      for (let i = 0; i < 40; i++, await sleep(50)) void post("/rows", 0);
    }),
  scheduled: () =>
    underLock(() => Promise.all(Array.from({ length: 16 }, (_, i) => sleep(200 * i).then(() => post("/rows"))))),
  "fails-open": () =>
    underLock(
      () => post("/rows"),
      () => post("/rows"),
    ),
  "audit-first": () => post("/audit").then(() => underLock(() => post("/rows"))),
  "breaker-ignores-signal"() {
    const breaker = new CircuitBreaker(BREAKER);
    callRegularly(() => breaker.call(() => postUntilDone()));
  },
  "breaker-with-signal"() {
    const breaker = new CircuitBreaker(BREAKER);
    callRegularly(() => Promise.all([breaker.call(postUntilDone), post("/audit")]));
  },
  "breaker-per-call"() {
    const send = async () => (await post("/rows")) || Promise.reject(new Error("The store failed."));
    callRegularly(() => new CircuitBreaker(BREAKER).call(send));
  },
  "gives-up": () => untilError(() => sleep(1e9)),
  "backs-off": () => untilError(() => sleep(6_000)),
  "wrong-port": () => new LockElection({ lock: locks, key: "leader", ttlMs: 2_000 }),
};

await SHAPES[SHAPE]();
