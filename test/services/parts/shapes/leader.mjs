// At the start of each period, the leader bills all accounts.
import { setTimeout as sleep } from "node:timers/promises";
import { bill } from "./billing.mjs";
import { ACCOUNTS, PERIOD_MS } from "./config.mjs";
import { findLeadership } from "./leadership.mjs";
import { limit } from "./limit.mjs";
import { report } from "./log.mjs";

async function runSchedule() {
  for (;;) {
    await sleep(PERIOD_MS - (Date.now() % PERIOD_MS));
    const leadership = findLeadership();
    if (leadership === undefined) continue;
    await Promise.all(ACCOUNTS.map((account) => limit(() => bill(account, leadership)).catch(report)));
  }
}

runSchedule().catch(report);
