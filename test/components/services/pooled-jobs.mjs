// JOBS jobs run at once, each under its own lock, and write through a pool of POOL connections. BUG makes them ignore a lost lock.
import { once } from "node:events";
import { Agent, request } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { Redis } from "ioredis";
import { RedisLock } from "faultline/components/lock";

const { BUG, JOBS = "2", POOL = "10", TIMER, ANONYMOUS, LIMITER } = process.env;
const redis = new Redis("redis://redis");
const locks = new RedisLock({ redis });
const agent = new Agent({ keepAlive: true, maxSockets: Number(POOL) });
const limit = await createLimit();
let row = 0;

async function createLimit() {
  if (LIMITER === undefined) return (work) => work();
  const { default: Limiter } = await import(LIMITER);
  if (LIMITER !== "p-queue") return Limiter(1);
  const queue = new Limiter({ concurrency: 1 });
  return (work) => queue.add(work);
}

async function write(job) {
  const body = JSON.stringify({ row: row++, job: ANONYMOUS ? undefined : job });
  const [response] = await once(request("http://store/rows", { method: "POST", agent }).end(body), "response");
  response.resume();
}

async function work(job, signal) {
  for (let i = 0; i < 4 && (BUG || !signal.aborted); i++, await sleep(250)) await limit(() => write(job));
}

await once(redis, "ready");
if (TIMER) setInterval(write, 300);
for (let job = 1_000, wave = 0; wave < 2; wave++, await sleep(600))
  for (const id of Array.from({ length: Number(JOBS) }, () => job++))
    locks.using(`job:${id}`, { ttlMs: 900 }, (_, signal) => work(id, signal)).catch(() => {});
