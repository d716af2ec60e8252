// Every replica asks for the job of each period. The queue keeps one of them, and chooses the replica that runs it.
import { bill } from "./billing.mjs";
import { ACCOUNTS, PERIOD_MS } from "./config.mjs";
import { limit } from "./limit.mjs";
import { report } from "./log.mjs";
import { enqueue, work } from "./queue.mjs";

function scheduleNext() {
  const period = Math.floor(Date.now() / PERIOD_MS) + 1;
  return enqueue({ period }, { key: `period-${period}`, delayMs: period * PERIOD_MS - Date.now(), retries: 1 });
}

scheduleNext().catch(report);
setInterval(() => scheduleNext().catch(report), PERIOD_MS);

work(async () => {
  await Promise.all(ACCOUNTS.map((account) => limit(() => bill(account))));
});
