// A worker that writes under a lock, a fence or a breaker. SHAPE chooses its loop, and BUG plants that loop's mistake.
// PACE, EXTRA_CHECKS, POOL and SECOND_LOCK change how it works, and must not change a verdict.
import { randomUUID } from "node:crypto";
import { Agent, request } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { Redis } from "ioredis";
import {
  CircuitBreaker,
  LOCK_REDIS_OPTIONS,
  LockElection,
  RedisLock,
  SplitBrainDetector,
  WriteFence,
} from "faultline/components";

const { SHAPE, BUG, REDIS = "redis", STORE = "store", EXTRA_CHECKS, POOL, SECOND_LOCK } = process.env;
const { SCALE = 1, PACE = 1, START_MS = 0 } = process.env;
const isBroken = BUG === "yes";
const ttlMs = 1_000 * SCALE;
const rest = () => sleep(100 * PACE * SCALE);

const locks = new RedisLock({ redis: new Redis(`redis://${REDIS}`, LOCK_REDIS_OPTIONS).on("error", () => {}) });
const agent = new Agent({ keepAlive: true, maxSockets: POOL ? 1 : Infinity });

function post(path, fields, signal) {
  return new Promise((resolve, reject) => {
    const onAnswer = (answer) =>
      answer.resume().on("end", () => (answer.statusCode < 500 ? resolve() : reject(new Error("The store failed."))));
    const body = JSON.stringify({ item: randomUUID(), ...fields });
    request(`http://${STORE}${path}`, { method: "POST", agent, signal }, onAnswer).on("error", reject).end(body);
  });
}

/** With a pool, several writes begin at once, and most of them wait for its connection. */
async function writeRound(write) {
  const results = await Promise.allSettled(Array.from({ length: POOL ? 3 : 1 }, write));
  return results.every(({ status }) => status === "fulfilled");
}

async function acquire(key) {
  for (;;) {
    const got = await locks.acquire(key, { ttlMs, waitMs: 60_000 });
    if (got.outcome === "granted") return got.lock;
  }
}

function poll(check) {
  if (EXTRA_CHECKS) setInterval(check, 40 * SCALE);
}

async function elect({ isWatched = true } = {}) {
  const election = new LockElection({ lock: locks, key: "leader", ttlMs });
  const fence = new WriteFence();
  if (isWatched) await new SplitBrainDetector({ election }).watch(fence);
  poll(() => fence.pass());
  return fence;
}

const SHAPES = {
  /** The bug: it never asks whether it still holds the lock. */
  async lock() {
    let lock;
    poll(() => lock?.isHeld());
    for (;;) {
      lock = await acquire("job");
      for (; isBroken || lock.isHeld(); await rest()) await writeRound(() => post("/rows"));
    }
  },
  /** The bug: it keeps its last epoch. */
  async fence() {
    const fence = await elect();
    for (let epoch; ; await rest())
      await writeRound(() => {
        epoch = (isBroken ? epoch : undefined) ?? fence.pass();
        return epoch && post("/rows", { epoch });
      });
  },
  /** The bug: nothing opens its fence. */
  async unwatched() {
    const fence = await elect({ isWatched: !isBroken });
    for (; ; await rest()) await writeRound(() => fence.pass() && post("/rows"));
  },
  /** The bug: it does not release the lock after an error. */
  async leak() {
    for (; ; await rest()) {
      const got = await locks.acquire("job", { ttlMs });
      if (got.outcome !== "granted") continue;
      const isDone = await writeRound(() => got.lock.isHeld() && post("/rows"));
      if (isDone || !isBroken) await got.lock.release();
    }
  },
  /** The bug: its fallback makes the same call. */
  async breaker() {
    const breaker = new CircuitBreaker({ name: "store", failureThreshold: 1, recoveryTimeoutMs: 3 * ttlMs });
    poll(() => breaker.state);
    const fallBack = (error) => (isBroken && error.code === "CIRCUIT_OPEN" ? post("/rows") : undefined);
    for (; ; await rest()) await writeRound(() => breaker.call((signal) => post("/rows", {}, signal)).catch(fallBack));
  },
};

async function report() {
  for (; ; await sleep(300 * SCALE)) {
    const lock = await acquire("report");
    await post("/reports").catch(() => {});
    await lock.release();
  }
}

await sleep(Number(START_MS));
if (SECOND_LOCK) void report();
await SHAPES[SHAPE]();
