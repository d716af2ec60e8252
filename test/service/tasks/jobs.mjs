// TASKS jobs start at once. Each takes its own lock, and writes in each of the WAYS. Only the test reads the job's number in a write.
import { once } from "node:events";
import { Agent, request } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { Redis } from "ioredis";
import pg from "pg";
import { RedisLock } from "faultline/components/lock";

const { TASKS, WAYS } = process.env;
const redis = new Redis("redis://redis");
const pipelined = new Redis("redis://redis", { enableAutoPipelining: true });
const locks = new RedisLock({ redis });
const pool = new pg.Pool({ connectionString: "postgres://postgres@db/postgres", max: 3 });
const agent = new Agent({ keepAlive: true, maxSockets: 3 });
const write = (text) => redis.rpush("rows", text);

/** Each caller waits for its turn, and then goes on by itself. */
function createLimiter(free) {
  const waiting = [];
  return async (work) => {
    if (free-- <= 0) await new Promise((resolve) => waiting.push(resolve));
    try {
      return await work();
    } finally {
      free++;
      waiting.shift()?.();
    }
  };
}

/** The first caller starts a loop, which works for all. */
function createQueue(sizeMax) {
  const queue = [];
  async function drain() {
    while (queue.length > 0) {
      const batch = queue.slice(0, sizeMax);
      await write(batch.map(({ text }) => text).join(" "));
      for (const { resolve } of queue.splice(0, batch.length)) resolve();
    }
  }
  return (text) => new Promise((resolve) => queue.push({ text, resolve }) === 1 && drain());
}

const limitWrites = createLimiter(2);
const limitJobs = createLimiter(20);
let tail = Promise.resolve();

const ways = {
  fetch: (body) => fetch("http://store/rows", { method: "POST", body }),
  agent: async (text) =>
    (await once(request("http://store/rows", { method: "POST", agent }).end(text), "response"))[0].resume(),
  pool: (text) => pool.query("INSERT INTO rows VALUES ($1)", [text]),
  async client(text) {
    const client = await pool.connect();
    await client.query("INSERT INTO rows VALUES ($1)", [text]).finally(() => client.release());
  },
  limiter: (text) => limitWrites(() => write(text)),
  mutex: (text) => (tail = tail.then(() => write(text))),
  pipeline: (text) => redis.pipeline().llen("rows").rpush("rows", text).exec(),
  autoPipeline: (text) => pipelined.rpush("rows", text),
  children: (text) => Promise.all([sleep(5 * Math.random()).then(() => write(text)), sleep(3)]),
  callback: (text) => new Promise((resolve) => setTimeout(() => redis.rpush("rows", text, resolve), 2)),
  queue: createQueue(1),
  batcher: createQueue(5),
};

async function runJob(job) {
  const { lock } = await locks.acquire(`job:${job}`, { ttlMs: 30_000 });
  for (const way of WAYS.split(" ")) await ways[way](`${way}/job:${job}`);
  await lock.release();
  await write("after/none");
}

await once(redis, "ready");
for (let job = 0; job < Number(TASKS); job++) void limitJobs(() => runJob(job));
setInterval(() => write("timer/none"), 50);
