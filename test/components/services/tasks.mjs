// Services whose tasks overlap. SHAPE chooses one, and BUG plants its mistake.
import { once } from "node:events";
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { Redis } from "ioredis";
import { CircuitBreaker } from "faultline/components/circuit-breaker";
import { FencingGuard, RedisLock } from "faultline/components/lock";

const { SHAPE, BUG } = process.env;
const redis = new Redis("redis://redis");
const locks = new RedisLock({ redis });
const using = (key, work) => locks.using(key, { ttlMs: 900, waitMs: 900 }, work).catch(() => {});
let count = 0;
const write = (key = "rows") => redis.rpush(key, count++);

/** Starts four jobs, one every 400 ms. */
async function startJobs(job) {
  for (let id = 1; id <= 4; id++, await sleep(400)) void job(id);
}

async function writeRows(signal, send = write) {
  for (let row = 0; row < 5 && (BUG || !signal.aborted); row++, await sleep(250)) await send();
}

async function increment(last = redis.get("last")) {
  const next = Number(await last) + 1;
  await sleep(30);
  await redis.set("last", next);
}

const inPairs = (job) => startJobs(() => Promise.all([job("a"), job("b")]));

/** Its loop belongs to the job that found it empty. */
const queue = [];
async function drain() {
  for (; queue.length > 0; queue.shift()()) await sleep(200).then(() => write());
}

function queueRows(id) {
  const enqueue = () => new Promise((done) => queue.push(done) === 1 && drain());
  return using(`job:${id}`, (_, signal) => writeRows(signal, enqueue));
}

/** The first holder's write arrives late, or takes long. */
async function overtake({ sendMs = 0, signMs = 0 }) {
  const post = (token, body) =>
    fetch("http://ledger/rows", { method: "POST", body: JSON.stringify({ token: String(token), ...body }) });
  const first = await locks.acquire("job", { ttlMs: 200, autoExtend: false });
  void sleep(sendMs).then(() => post(first.lock.fencing, { signMs }));
  await sleep(300);
  await using("job", (token) => post(token, { signMs: 0 }));
}

const SHAPES = {
  overlapping() {
    setInterval(() => write("metrics"), 700);
    return startJobs((id) => using(`job:${id}`, (_, signal) => writeRows(signal)));
  },
  /** The grant comes back through a `return`, and no `await`. */
  returned: () =>
    startJobs(async (id) => {
      const take = async () => locks.acquire(`job:${id}`, { ttlMs: 900 });
      const { lock } = await take();
      await writeRows(lock.signal);
      await lock.release();
    }),
  /** It computes when Redis answers, so its code runs ahead of the records of its grants. */
  busy() {
    redis.stream.prependListener("data", () => {
      for (const until = Date.now() + 2; Date.now() < until;);
    });
    return SHAPES.overlapping();
  },
  async greeting() {
    await write();
    await using("job", (_, signal) => writeRows(signal));
  },
  names: () => using("job", (_, signal) => writeRows(signal, () => write(`mail:${"abcdefg"[count]}`))),
  batch: () =>
    using("job", async (_, signal) => {
      await sleep(2_500);
      if (BUG || !signal.aborted) await Promise.all([write(), write(), write()]);
    }),
  queue: () => startJobs(queueRows),
  "full-queue": () => Promise.all([1, 2, 3, 4].map(queueRows)),
  "late-retry": () =>
    startJobs((id) =>
      using(`job:${id}`, async () => {
        const send = () => fetch("http://store/rows", { method: "POST", body: String(count++) });
        if (!(await send()).ok) setTimeout(BUG ? send : () => using(`job:${id}`, send), 2_000);
      }),
    ),
  unawaited: () => using("job", () => (BUG ? void increment() : increment())).then(() => write("log")),
  "unawaited-pair": () => inPairs(() => using("job", () => (BUG ? void increment() : increment()))),
  "two-names": () => inPairs((name) => using(BUG ? name : "job", () => increment())),
  "two-names-text": () =>
    inPairs((name) =>
      using(BUG ? name : "job", async () => redis.set("text", await sleep(30, `${await redis.get("text")}${name}`))),
    ),
  "early-read": () =>
    inPairs(async () => {
      const last = await redis.get("last");
      await using("job", () => increment(BUG ? last : undefined));
    }),
  "shared-cache": () =>
    inPairs((name) =>
      using(`job:${name}`, async () => {
        const [rate] = await sleep(30, await Promise.all([redis.get("rate"), redis.get("total"), redis.llen("rows")]));
        if (rate === null) await redis.set("rate", 7);
        await Promise.all([redis.incr("total"), write()]);
      }),
    ),
  "counts-503"() {
    const breaker = new CircuitBreaker({ name: "store" });
    const send = async () =>
      (await fetch("http://store/rows", { method: "POST" })).ok || BUG || Promise.reject(new Error("failed"));
    return inPairs(() => breaker.call(send).catch(() => {}));
  },
  "ignored-refusal": () => overtake({ sendMs: 600 }),
  "await-after-admit": () => overtake({ signMs: 600 }),
  ledger() {
    const guard = new FencingGuard({ highest: 0 });
    createServer(async (request, response) => {
      const { token, signMs } = await json(request);
      if (!BUG) await sleep(signMs);
      const isAdmitted = guard.admit(token);
      if (BUG) await sleep(signMs);
      response.writeHead(isAdmitted || BUG ? 204 : 409).end();
    }).listen(80);
  },
};

if (SHAPE !== "ledger") await once(redis, "ready");
await SHAPES[SHAPE]();
