// `npm run bench:locks`: the time in which twenty waiters each hold one key once, on a real Redis, in turns with redis-semaphore.
// Each waiter has its own connection and the default options, as separate processes would. Then 200 waiters do the same,
// and Redis counts the commands for each grant, with those inside scripts. It fails if a ratio is above 1.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { Redis } from "ioredis";
import { Mutex } from "redis-semaphore";
import { EpochBook, RedisLock } from "../dist/components/lock/index.js";
import { reservePort } from "../test/ports.mjs";

const ROUNDS = Number(process.env.BENCH_RUNS ?? 7);
const WAITERS = 20;
const CROWD = { waiters: 200, holdMs: 20 };
const HOLDS_MS = [5, 50, 200];
const WAIT_MS = 60_000;

const port = await reservePort();
const server = spawn("redis-server", ["--port", port, "--bind", "127.0.0.1", "--save", ""]);
await new Promise((ready) => server.stdout.on("data", (text) => String(text).includes("Ready to accept") && ready()));
const clients = Array.from({ length: CROWD.waiters }, () => new Redis(port));
const book = new EpochBook();
const locks = clients.map(
  (redis) => new RedisLock({ redis, assumeFirstStart: true, epochOf: (id) => book.epochOf(id) }),
);

const libraries = {
  async faultline(waiter, holdMs) {
    const { outcome } = await locks[waiter].using("ours", { waitMs: WAIT_MS }, () => sleep(holdMs));
    if (outcome !== "done") throw new Error(`The lock was ${outcome}.`);
  },
  async "redis-semaphore"(waiter, holdMs) {
    const mutex = new Mutex(clients[waiter], "theirs", { acquireTimeout: WAIT_MS });
    await mutex.acquire();
    await sleep(holdMs);
    await mutex.release();
  },
};

async function measureMs(hold, holdMs, waiters = WAITERS) {
  const start = performance.now();
  await Promise.all(clients.slice(0, waiters).map((_, waiter) => hold(waiter, holdMs)));
  return performance.now() - start;
}

async function measureCrowd(hold) {
  const countCommands = async () => Number(/total_commands_processed:(\d+)/.exec(await clients[0].info("stats"))[1]);
  const before = await countCommands();
  const totalMs = await measureMs(hold, CROWD.holdMs, CROWD.waiters);
  return { totalMs, commands: ((await countCommands()) - before) / CROWD.waiters };
}

const median = (values) => values.toSorted((a, b) => a - b)[values.length >> 1];
for (const hold of Object.values(libraries)) await measureMs(hold, 1);
for (const holdMs of HOLDS_MS) {
  const rounds = [];
  for (let round = 0; round < ROUNDS; round++) {
    const times = {};
    const names = round % 2 === 0 ? Object.keys(libraries) : Object.keys(libraries).toReversed();
    for (const name of names) times[name] = await measureMs(libraries[name], holdMs);
    rounds.push(times);
  }
  const ratio = median(rounds.map((times) => times.faultline / times["redis-semaphore"]));
  const totals = Object.keys(libraries).map(
    (name) => `${name} ${median(rounds.map((times) => times[name])).toFixed(0)} ms`,
  );
  console.log(`held for ${String(holdMs).padStart(3)} ms: ${totals.join(", ")}; ours / theirs = ${ratio.toFixed(3)}`);
  if (ratio > 1) process.exitCode = 1;
}
const ours = await measureCrowd(libraries.faultline);
const theirs = await measureCrowd(libraries["redis-semaphore"]);
const describe = ({ commands, totalMs }) =>
  `${commands.toFixed(0)} commands for each grant in ${totalMs.toFixed(0)} ms`;
const ratio = ours.commands / theirs.commands;
console.log(
  `${CROWD.waiters} waiters: faultline ${describe(ours)}, redis-semaphore ${describe(theirs)}; ours / theirs = ${ratio.toFixed(3)}`,
);
if (ratio > 1) process.exitCode = 1;
for (const client of clients) client.disconnect();
server.kill();
await once(server, "exit");
