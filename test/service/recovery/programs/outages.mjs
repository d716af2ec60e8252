// Small services for the tests of outages. SHAPE chooses one, and BUG gives it its mistake.
import { existsSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { connect } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";

const { SHAPE, BUG, SIZE = 3, PAUSE_MS = 60_000, TIMEOUT_MS = 1_000 } = process.env;
const ignore = () => {};

async function post(path = "/rows") {
  const { ok } = await fetch(`http://store${path}`, {
    method: "POST",
    signal: AbortSignal.timeout(Number(TIMEOUT_MS)),
  });
  if (!ok) throw new Error("the store failed");
}

function serve(handle) {
  createServer(async (request, response) => {
    response.statusCode = (await handle(request).catch(() => 500)) ?? 200;
    response.end();
  }).listen(80);
}

async function openRedis() {
  const { Redis } = await import("ioredis");
  return new Redis("redis://redis", { keepAlive: null }).on("error", ignore);
}

const shapes = {
  plain: () => serve(() => post()),
  async counter() {
    const redis = await openRedis();
    serve(() => redis.incr("visits").then(ignore));
  },
  breaker() {
    let opensUntil = 0;
    serve(async () => {
      if (Date.now() < opensUntil) return 500;
      await post().catch(() => (opensUntil = Date.now() + Number(PAUSE_MS)));
    });
  },
  pool() {
    const dead = new Set();
    let turn = 0;
    serve(async () => {
      const member = turn++ % SIZE;
      if (dead.has(member)) return 500;
      return post().catch(() => (BUG && dead.add(member), 500));
    });
  },
  flaky() {
    let turn = 0;
    serve(async () => (++turn % SIZE === 0 ? 500 : post()));
  },
  "sells-out"() {
    let left = 8;
    serve(async () => (left-- > 0 ? 200 : 409));
  },
  "lock-file"() {
    const isLocked = BUG && existsSync("/tmp/lock");
    writeFileSync("/tmp/lock", "");
    setTimeout(() => serve(async () => (isLocked ? 500 : 200)), 3_000);
  },
  async keys() {
    let expiresAt = Infinity;
    serve(async () => (Date.now() < expiresAt ? 200 : 401));
    for (; ; await sleep(2_000)) {
      const isFresh = await post().then(() => true, ignore);
      if (isFresh) expiresAt = Date.now() + 5_000;
      else if (BUG) return;
    }
  },
  random: () => setInterval(() => Math.random() < 0.2 && post().catch(ignore), 300),
  timers() {
    const start = () => setInterval(() => post().catch(() => BUG && start()), 5_000);
    start();
  },
  async backlog() {
    let jobs = 0;
    setInterval(() => jobs++, 4_000);
    for (; ; await sleep(2_000)) if (jobs > 0) await post().then(() => jobs--, ignore);
  },
  async listener() {
    const redis = await openRedis();
    setInterval(() => post(BUG ? "/spare" : "/rows").catch(ignore), 2_000);
    await redis.on("message", () => BUG || post().catch(ignore)).subscribe("wake");
  },
  async "script-listener"() {
    const redis = await openRedis();
    const subscriber = await openRedis();
    const promote = () => redis.eval("return redis.call('INCR', KEYS[1])", 1, "due").catch(ignore);
    setInterval(promote, 2_000);
    await subscriber.on("message", promote).subscribe("wake");
  },
  async waker() {
    const redis = await openRedis();
    setInterval(() => redis.publish("wake", "").catch(ignore), 2_000);
  },
  async clients() {
    let redis = await openRedis();
    redis.once("close", async () => {
      if (!BUG) redis.disconnect();
      redis = await openRedis();
    });
    setInterval(() => redis.incr("ticks").catch(ignore), 2_000);
  },
  "fills-pool"() {
    const idle = new Set();
    const open = () => {
      const socket = connect(6379, "redis");
      return socket
        .on("data", () => idle.add(socket))
        .on("error", ignore)
        .on("close", () => idle.delete(socket));
    };
    setInterval(() => {
      const [socket = open()] = idle;
      idle.delete(socket);
      socket.write("*2\r\n$4\r\nINCR\r\n$1\r\nn\r\n");
    }, 1_000);
  },
  reconnects() {
    const open = () => connect(6379, "redis").on("error", ignore);
    open().on("close", () => (BUG ? setInterval(() => open().end(), 1_000) : open()));
    setInterval(() => post().catch(ignore), 2_000);
  },
  exits() {
    // With the bug, each later process finds the mark and gives up too.
    if (BUG && existsSync("/tmp/mark")) setTimeout(() => process.exit(1), 40_000);
    const giveUp = () => {
      writeFileSync("/tmp/mark", "");
      setTimeout(() => process.exit(1), Number(PAUSE_MS));
    };
    setInterval(() => post().catch(giveUp), 5_000);
  },
};

await shapes[SHAPE]();
