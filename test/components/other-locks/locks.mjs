// The same function on each kind of lock. It runs `work` under the lock, and resolves to false if that stays busy for WAIT_MS.
import { setTimeout as sleep } from "node:timers/promises";

const TTL_MS = Number(process.env.TTL_MS ?? 1000);
const WAIT_MS = Number(process.env.WAIT_MS ?? 0);
const RETRY_MS = 100;
const ignore = () => {};

async function connectRedis(options) {
  const { Redis } = await import("ioredis");
  const redis = new Redis("redis://store", options).on("error", ignore);
  await new Promise((resolve) => redis.once("ready", resolve));
  return redis;
}

async function createPool() {
  const { default: pg } = await import("pg");
  return new pg.Pool({ connectionString: "postgres://postgres@store/postgres" }).on("error", ignore);
}

async function poll(take, work, release) {
  for (let waitedMs = 0; !(await take()); waitedMs += RETRY_MS) {
    if (waitedMs >= WAIT_MS) return false;
    await sleep(RETRY_MS);
  }
  await work().finally(() => release().catch(ignore));
  return true;
}

const useOurs = (lock) => async (key, work) =>
  (await lock.using(key, { ttlMs: TTL_MS, waitMs: WAIT_MS }, (token, signal) => work(signal, token))).outcome ===
  "done";

async function createRedlock(use) {
  const { default: Redlock } = await import("redlock");
  const redlock = new Redlock([await connectRedis()], { retryCount: WAIT_MS / RETRY_MS, retryDelay: RETRY_MS });
  redlock.on("error", ignore);
  return (key, work) =>
    use(redlock, key, TTL_MS, work).then(
      () => true,
      () => false,
    );
}

async function createAdvisory({ isReleasedByPool }) {
  const pool = await createPool();
  return async (key, work) => {
    const client = await pool.connect();
    const ask = async (on, name) => (await on.query(`SELECT ${name}(hashtext($1)) AS done`, [key])).rows[0].done;
    const release = () => ask(isReleasedByPool ? pool : client, "pg_advisory_unlock");
    return await poll(() => ask(client, "pg_try_advisory_lock"), work, release).finally(() => client.release());
  };
}

async function createNamed({ isReleasedByPool }) {
  const { default: mysql } = await import("mysql2/promise");
  const pool = mysql.createPool("mysql://root@store");
  return async (key, work) => {
    const session = await pool.getConnection();
    const take = async () => (await session.execute("SELECT GET_LOCK(?, 0) AS got", [key]))[0][0].got;
    const release = () => (isReleasedByPool ? pool : session).query("SELECT RELEASE_LOCK(?)", [key]);
    return await poll(take, work, release).finally(() => session.release());
  };
}

const LOCKS = {
  async RedisLock() {
    const { LOCK_REDIS_OPTIONS, RedisLock } = await import("faultline/components");
    return useOurs(new RedisLock({ redis: await connectRedis(LOCK_REDIS_OPTIONS) }));
  },
  async PostgresLock() {
    const { PostgresLock } = await import("faultline/components");
    return useOurs(new PostgresLock({ pool: await createPool() }));
  },
  redlock: () => createRedlock((redlock, key, ttlMs, work) => redlock.using([key], ttlMs, work)),
  adapter: async () => createRedlock((await import("../../../examples/adapters/redlock.ts")).withRedlock),
  async "redis-semaphore"() {
    const { Mutex } = await import("redis-semaphore");
    const redis = await connectRedis();
    return (key, work) => {
      const lost = new AbortController();
      const mutex = new Mutex(redis, key, {
        lockTimeout: TTL_MS,
        acquireAttemptsLimit: 1,
        onLockLost: () => lost.abort(),
      });
      return poll(
        () => mutex.tryAcquire(),
        () => work(lost.signal),
        () => mutex.release(),
      );
    };
  },
  async "plain-del"() {
    const redis = await connectRedis();
    return (key, work) =>
      poll(
        () => redis.set(key, "1", "PX", TTL_MS, "NX"),
        work,
        () => redis.del(key),
      );
  },
  advisory: () => createAdvisory({ isReleasedByPool: false }),
  "advisory-by-pool": () => createAdvisory({ isReleasedByPool: true }),
  "get-lock": () => createNamed({ isReleasedByPool: false }),
  "get-lock-by-pool": () => createNamed({ isReleasedByPool: true }),
};

export const withLock = await LOCKS[process.env.LOCK]();
