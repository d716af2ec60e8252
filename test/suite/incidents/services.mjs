// Small services, chosen by the first argument. Each has one bug, and with FIXED the remedy that its row names.
import { createServer } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";

const { FIXED, URL: url } = process.env;
const ignore = () => {};
const keepAlive = () => setInterval(ignore, 1e6);

async function connectRedis(options) {
  const { Redis } = await import("ioredis");
  return new Redis("redis://db", options).on("error", ignore);
}

function serve(work) {
  const answer = (response, status) => response.writeHead(status).end();
  createServer((_, response) =>
    work().then(
      () => answer(response, 200),
      () => answer(response, 503),
    ),
  ).listen(80);
}

async function charge(order, headers = {}) {
  const { ok } = await fetch("http://db/charges", { method: "POST", body: String(order), headers });
  if (!ok) throw new Error("not charged");
}

/** Charges the next order, and then notes that in Redis. */
async function chargeOrders({ createHeaders = ignore, isStopping = () => false }) {
  const { Redis } = await import("ioredis");
  const store = new Redis("redis://store").on("error", ignore);
  for (; !isStopping(); await sleep(1_000))
    try {
      const order = Number(await store.get("charged")) + 1;
      await charge(order, createHeaders(order));
      await store.set("charged", order);
    } catch (error) {
      console.error(error.message);
    }
  store.disconnect();
}

const SERVICES = {
  async "read-only redis"() {
    const redis = await connectRedis(FIXED && { reconnectOnError: (error) => error.message.includes("READONLY") });
    serve(() => redis.incr("visits"));
  },
  async "read-only node-redis"() {
    const client = await (await import("redis")).createClient({ url: "redis://db" }).on("error", ignore).connect();
    serve(() =>
      client.incr("visits").catch(async (error) => {
        if (FIXED && error.message.includes("READONLY")) await client.disconnect().then(() => client.connect());
        throw error;
      }),
    );
  },
  async spins() {
    const redis = await connectRedis(FIXED && { reconnectOnError: (error) => error.message.includes("READONLY") });
    for (;;) await redis.incr("ticks").then(() => sleep(1_000), ignore);
  },
  async "read-only postgres"() {
    const pool = new (await import("pg")).default.Pool({ connectionString: url }).on("error", ignore);
    serve(async () => {
      const client = await pool.connect();
      const error = await client.query("INSERT INTO visits VALUES (1)").then(ignore, (reason) => reason);
      client.release(FIXED && error);
      if (error) throw error;
    });
  },
  async "read-only mysql"() {
    const pool = (await import("mysql2/promise")).createPool({ uri: url, allowPublicKeyRetrieval: true });
    serve(async () => {
      const connection = await pool.getConnection();
      const error = await connection.query("INSERT INTO visits VALUES (1)").then(ignore, (reason) => reason);
      if (FIXED && error?.errno === 1290) connection.destroy();
      else connection.release();
      if (error) throw error;
    });
  },
  async loading() {
    const { createClient } = await import("redis");
    const redis = createClient({ url: "redis://db", disableOfflineQueue: true, socket: { reconnectStrategy: 100 } });
    const retry = (error) => (FIXED && error.message.startsWith("LOADING") ? sleep(500) : Promise.reject(error));
    redis.on("error", ignore).on("ready", async () => {
      try {
        for (;;) await redis.blPop("jobs", 2).catch(retry);
      } catch (error) {
        console.error(error.message);
      }
    });
    await redis.connect();
  },
  async "gives up"() {
    const redis = await connectRedis({ maxRetriesPerRequest: 3 });
    const plan = () => setTimeout(report, 2_000);
    const report = () => redis.hset("usage", "at", 1).then(plan, FIXED ? plan : ignore);
    plan();
  },
  async "no listener"() {
    const client = (await import("redis")).createClient({ url: "redis://db" });
    if (FIXED) client.on("error", ignore);
    await client.connect();
    setInterval(() => client.incr("ticks").catch(ignore), 1_000);
  },
  async "blocks for ever"() {
    const redis = await connectRedis({ keepAlive: 0 });
    for (keepAlive(); ;) {
      const limit = FIXED && setTimeout(() => redis.disconnect(true), 5_000);
      await redis.blpop("jobs", 2).catch(ignore);
      clearTimeout(limit);
    }
  },
  async "connects once"() {
    const { createClient } = await import("redis");
    const client = createClient({ url: "redis://db", socket: { reconnectStrategy: FIXED ? 500 : false } });
    client.on("error", ignore).connect().catch(ignore);
    setInterval(() => client.incr("ticks").catch(ignore), 1_000);
  },
  async idle() {
    const redis = await connectRedis({ keepAlive: FIXED ? 30_000 : 0 });
    serve(() => redis.incr("visits"));
  },
  "charges twice": () => chargeOrders({ createHeaders: (order) => FIXED && { "idempotency-key": `order-${order}` } }),
  "stops at work"() {
    let isStopping = false;
    if (FIXED) process.on("SIGTERM", () => (isStopping = true));
    return chargeOrders({ isStopping: () => isStopping });
  },
  "no timeout"() {
    serve(() => fetch("http://db/rates", { signal: FIXED && AbortSignal.timeout(2_000) }));
  },
  "stuck breaker"() {
    let failures = 0;
    serve(async () => {
      if (failures >= 5 && !FIXED) throw new Error("open");
      await charge(1).then(
        () => (failures = 0),
        (error) => (failures++, Promise.reject(error)),
      );
    });
  },
  /** It passes on the status of its API, but never asks again after a 429. */
  "stays limited"() {
    let status = 200;
    createServer(async (_, response) => {
      if (status !== 429 || FIXED) status = (await fetch("http://db/rates")).status;
      response.writeHead(status).end();
    }).listen(80);
  },
  async "denies access"() {
    const redis = await connectRedis({ enableOfflineQueue: false });
    await new Promise((resolve) => redis.once("ready", resolve));
    createServer(async (_, response) => {
      response
        .writeHead(
          await redis.incr("uses").then(
            () => 200,
            () => (FIXED ? 503 : 403),
          ),
        )
        .end();
    }).listen(80);
  },
  async "subscribes once"() {
    const publisher = await connectRedis();
    const subscriber = await connectRedis({ autoResubscribe: Boolean(FIXED) });
    await subscriber.subscribe("jobs");
    setInterval(() => publisher.publish("jobs", "go").catch(ignore), 1_000);
  },
  async "keeps its lock"() {
    const redis = await connectRedis({ maxRetriesPerRequest: 0, autoResendUnfulfilledCommands: false });
    for (keepAlive(); ; await sleep(200))
      try {
        if (!(await redis.set("lock", crypto.randomUUID(), "PX", FIXED ? 2_000 : 1e10, "NX"))) continue;
        await redis.incr("ticks");
        await sleep(800);
        await redis.del("lock");
      } catch (error) {
        console.error(error.message);
      }
  },
  alone: () => serve(async () => {}),
  async "rare call"() {
    const redis = await connectRedis();
    for (let i = 0; i < 2; i++) await sleep(1_500).then(() => redis.blpop("set-up", 0.1));
    setInterval(() => redis.incr("ticks").catch(ignore), 1_000);
  },
};

await SERVICES[process.argv[2]]();
