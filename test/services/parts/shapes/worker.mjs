// Polls each account for orders that have no invoice yet.
import { setTimeout as sleep } from "node:timers/promises";
import { billAlone } from "./billing.mjs";
import { ACCOUNTS, PERIOD_MS } from "./config.mjs";
import { limit } from "./limit.mjs";

async function poll(account) {
  await sleep(PERIOD_MS * Math.random());
  for (;;) {
    const outcome = await limit(() => billAlone(account));
    if (outcome === "failed") await sleep(PERIOD_MS / 4);
    await sleep(PERIOD_MS * (0.5 + Math.random()));
  }
}

for (const account of ACCOUNTS) poll(account);
