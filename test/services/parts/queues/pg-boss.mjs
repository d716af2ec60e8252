import { setTimeout as sleep } from "node:timers/promises";
import PgBoss from "pg-boss";
import { LEASE_MS, PERIOD_MS, TASKS, TIMEOUT_MS } from "./config.mjs";
import { report } from "./log.mjs";

// The library does not await the completion of a job.
process.on("unhandledRejection", report);

async function start() {
  for (;;) {
    const boss = new PgBoss({
      connectionString: "postgres://postgres@db/billing",
      max: 5,
      idleTimeoutMillis: 120_000,
      connectionTimeoutMillis: 5 * TIMEOUT_MS,
      query_timeout: 5 * TIMEOUT_MS,
      schedule: false,
      maintenanceIntervalSeconds: PERIOD_MS / 1000,
    }).on("error", report);
    try {
      await boss.start();
      await boss.createQueue("billing");
      return boss;
    } catch (error) {
      report(error);
      await sleep(1000);
    }
  }
}

const started = start();

export async function enqueue(data, { key, delayMs = 0, retries = 30 } = {}) {
  const boss = await started;
  await boss.send("billing", data, {
    ...(key && { singletonKey: key, singletonHours: 24 }),
    startAfter: new Date(Date.now() + delayMs),
    retryLimit: retries,
    retryDelay: PERIOD_MS / 2000,
    expireInSeconds: (PERIOD_MS + LEASE_MS) / 1000,
  });
}

export async function work(handle) {
  const boss = await started;
  const options = { batchSize: TASKS, pollingIntervalSeconds: Math.max(0.5, PERIOD_MS / 4000) };
  await boss.work("billing", options, (jobs) => Promise.all(jobs.map((job) => handle(job.data))));
}
