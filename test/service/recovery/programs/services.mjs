// Small services without our components. SHAPE chooses one, and BUG gives it its mistake. They are slow, so that a long run is cheap.
import { createServer } from "node:http";
import { createConnection, createServer as createTcpServer } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";

const { SHAPE, BUG, PERIOD_MS = 5_000, PAUSE_MS } = process.env;

async function connect(options) {
  const { Redis } = await import("ioredis");
  return new Redis("redis://redis", options).on("error", () => {});
}

async function post(path, body = {}) {
  const signal = AbortSignal.timeout(2_000);
  const { ok } = await fetch(`http://store${path}`, { method: "POST", body: JSON.stringify(body), signal });
  if (!ok) throw new Error("refused");
}

async function repeat(step) {
  for (; ; await sleep(Number(PERIOD_MS))) await step().catch(() => {});
}

const shapes = {
  // With the bug, the first error ends the loop, and the process exits with 0.
  async loop() {
    for (let isOn = true; isOn; await sleep(Number(PERIOD_MS))) await post("/rows").catch(() => (isOn = !BUG));
  },
  "cools-down": () => repeat(() => post("/rows").catch(() => sleep(Number(PAUSE_MS)))),
  // The lock of a killed holder expires after PAUSE_MS.
  async lease() {
    const redis = await connect();
    await repeat(async () => {
      if (await redis.set("job", "held", "PX", PAUSE_MS, "NX")) await post("/rows").finally(() => redis.del("job"));
    });
  },
  async tenants() {
    const redis = await connect();
    for (const tenant of [11, 12, 13])
      repeat(async () => {
        if (!(await redis.set(`tenant:${tenant}`, "held", "NX"))) return;
        await post("/rows", { tenant }).catch((error) => BUG && Promise.reject(error));
        await redis.del(`tenant:${tenant}`);
      });
  },
  // Passes on the entries of all AUTHORS. The last one has no more after the first error.
  gossip(authors = process.env.AUTHORS.split(",")) {
    repeat(async () => {
      for (const by of authors) await post("/rows", { by }).catch(() => (authors = authors.slice(0, 2)));
    });
  },
  // An error drops the rest of the backlog, which would have run out anyway.
  backlog(left = Number(process.env.JOBS ?? 9)) {
    repeat(async () => left-- > 0 && post("/rows").catch(() => (left = 0)));
  },
  "fails-over": (path = "/rows") => repeat(() => post(path).catch(() => (path = "/spare"))),
  // The replicas only look like a leader and its standby, because their timers fire together.
  async "in-step"() {
    const redis = await connect();
    await sleep(100 * (await redis.incr("boots")));
    setInterval(async () => (await redis.set("job", "held", "PX", 1_000, "NX")) && post("/rows"), Number(PERIOD_MS));
  },
  async publisher() {
    const redis = await connect();
    await repeat(() => redis.publish("prices", "1"));
  },
  async subscriber() {
    await (await connect({ autoResubscribe: !BUG })).subscribe("prices");
  },
  // In a protocol of its own, it answers pings, and feeds those who have subscribed.
  broker() {
    createTcpServer((socket) => {
      socket
        .on("error", () => {})
        .on("data", ([type]) => {
          socket.write(Buffer.of(type + 16));
          if (type === 1) setInterval(() => socket.write(Buffer.of(3, 21)), Number(PERIOD_MS));
        });
    }).listen(1883);
  },
  // With the bug, it subscribes only on its first connection.
  async display() {
    for (let isFirst = true; ; isFirst = false) {
      const socket = createConnection(1883, "broker")
        .on("error", () => {})
        .resume();
      const pings = setInterval(() => socket.write(Buffer.of(2)), 30_000);
      socket.write(Buffer.of(2));
      if (isFirst || !BUG) setTimeout(() => socket.write(Buffer.of(1)), isFirst ? 100 : 20_000);
      await new Promise((resolve) => socket.on("close", resolve));
      clearInterval(pings);
    }
  },
  // With the bug, an error leaves it busy for ever.
  server(isBusy = false) {
    createServer(async (request, response) => {
      if (isBusy) return response.writeHead(409).end();
      await post("/rows").catch(() => (isBusy = Boolean(BUG)));
      response.end();
    }).listen(80);
  },
  sessions(isKnown = false) {
    createServer(({ url }, response) => {
      isKnown ||= url === "/login";
      response.writeHead(isKnown ? 200 : 401).end();
    }).listen(80);
  },
  async "advisory-lock"() {
    const { default: pg } = await import("pg");
    const client = new pg.Client("postgres://postgres@db/postgres");
    await client.connect();
    await repeat(async () => {
      if (!(await client.query("SELECT pg_try_advisory_lock(1) AS got")).rows[0].got) return;
      await sleep(1_000);
      await post("/rows").finally(() => client.query("SELECT pg_advisory_unlock(1)"));
    });
  },
  // Leads once it has the lock, and never notices that the lock has gone with its connection.
  async "advisory-leader"() {
    const { default: pg } = await import("pg");
    const client = new pg.Client("postgres://postgres@db/postgres").on("error", () => {});
    await client.connect();
    while (!(await client.query("SELECT pg_try_advisory_lock(1) AS got")).rows[0].got) await sleep(2_000);
    await repeat(() => post("/rows"));
  },
  // A spare watches the primary until a check fails. It then competes for the lock, which the primary keeps.
  async "primary-or-spare"() {
    createServer((_, response) => response.end()).listen(80);
    const check = () => fetch("http://w/health", { signal: AbortSignal.timeout(1_000) }).catch(() => false);
    if (process.env.SPARE) while (await check()) await sleep(2_000);
    const redis = await connect();
    while (!(await redis.set("boss", "held", "NX"))) await sleep(2_000);
    await repeat(() => post("/rows"));
  },
  async "server-or-spare"() {
    const check = () => fetch("http://w/health", { signal: AbortSignal.timeout(1_000) }).catch(() => false);
    if (process.env.SPARE) while (await check()) await sleep(2_000);
    if (BUG) setInterval(() => {}, 60_000);
    else createServer((_, response) => response.end()).listen(80);
  },
  // Every replica polls for what the others have added, and the first one gets it.
  async polls() {
    const redis = await connect();
    await sleep({ w1: 1_000, w2: 2_000 }[process.env.ID] ?? 0);
    await repeat(() => (process.env.ADDS ? redis.sadd("dirty", "all") : redis.srem("dirty", "all")));
  },
  // Its client drops the connection if an answer is overdue, and refuses calls until it has a new one.
  async impatient() {
    const redis = await connect({ socketTimeout: 500, enableOfflineQueue: false });
    await new Promise((resolve) => redis.once("ready", resolve));
    setInterval(() => redis.blpop("orders", 0.2).catch(() => {}), 3_000);
    createServer(async (_, response) => {
      await post("/rows");
      response
        .writeHead(
          await redis.incr("hits").then(
            () => 200,
            () => 503,
          ),
        )
        .end();
    }).listen(80);
  },
  /** It takes a late timer for an error, although all its connections work. */
  async "fails-when-late"() {
    const redis = await connect();
    let tickedAt = Date.now();
    let isLate = false;
    setInterval(() => {
      isLate = Date.now() - tickedAt > 2_000;
      tickedAt = Date.now();
    }, 900);
    createServer(async (_, response) => {
      await redis.incr("hits");
      response.writeHead(isLate ? 500 : 200).end();
    }).listen(80);
  },
  /** It fails a request whose lock is gone at its release. */
  async "checks-release"() {
    const redis = await connect();
    const release = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0";
    createServer(async (_, response) => {
      const owner = crypto.randomUUID();
      await redis.set("job", owner, "PX", 1_000, "NX");
      await post("/rows");
      response.writeHead((await redis.eval(release, 1, "job", owner)) ? 200 : 500).end();
    }).listen(80);
  },
  /** Each request needs a new connection, and so a look-up. */
  async "connects-anew"() {
    createServer(async (_, response) => {
      const redis = await connect({ connectTimeout: 400, retryStrategy: null });
      const hits = await redis.incr("hits").catch(() => 0);
      redis.disconnect();
      response.writeHead(hits > 0 ? 200 : 500).end();
    }).listen(80);
  },
  /** It exits after ten failures in a row, most of which its breaker gives. With BUG, its path is wrong after an error. */
  async watchdog() {
    const { CircuitBreaker } = await import("faultline/components/circuit-breaker");
    const breaker = new CircuitBreaker({ name: "store", failureThreshold: 1, recoveryTimeoutMs: BUG ? 7_000 : 60_000 });
    let misses = 0;
    await repeat(async () => {
      if (misses === 10) process.exit(1);
      const path = misses++ > 0 && BUG ? "/none" : "/rows";
      await breaker.call(() => post(path));
      misses = 0;
    });
  },
};
await shapes[SHAPE]();
