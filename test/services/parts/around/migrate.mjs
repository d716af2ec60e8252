// Opens the series of each account, slowly enough to spare the store. The service starts after it.
import { setTimeout as sleep } from "node:timers/promises";
import { ACCOUNTS, MIGRATION_MS } from "./config.mjs";
import { report } from "./log.mjs";
import { order } from "./store.mjs";

for (const { series } of ACCOUNTS) {
  do await sleep(MIGRATION_MS / ACCOUNTS.length);
  while ((await order(series, 0).catch(report)) === undefined);
}
process.exit(0);
