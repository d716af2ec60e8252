import { Queue, Worker } from "bullmq";
import { LEASE_MS, PERIOD_MS, TASKS } from "./config.mjs";
import { report } from "./log.mjs";

const connection = { host: "jobs" };
const queue = new Queue("billing", { connection }).on("error", report);

export async function enqueue(data, { key, delayMs = 0, retries = 30 } = {}) {
  const backoff = { type: "fixed", delay: PERIOD_MS / 2 };
  await queue.add("bill", data, { jobId: key, delay: delayMs, attempts: 1 + retries, backoff, removeOnComplete: 100 });
}

export function work(handle) {
  const worker = new Worker("billing", (job) => handle(job.data), {
    connection,
    concurrency: TASKS,
    lockDuration: LEASE_MS,
    stalledInterval: Math.min(LEASE_MS, 30_000),
    maxStalledCount: 10,
  });
  worker.on("error", report);
}
