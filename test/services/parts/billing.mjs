// An account's invoices are numbered without gaps, and no number may be used twice.
import { setTimeout as sleep } from "node:timers/promises";
// #if cache
import { findPrice } from "./cache.mjs";
// #end
import { BATCH, RENDER_MS } from "./config.mjs";
// #if lock-for-each-account
import { withLock } from "./lock.mjs";
import { report } from "./log.mjs";
// #end
import { issue, readSeries } from "./store.mjs";

/** Issues the next invoices that the account has ordered. */
export async function bill({ series }, lock) {
  const { ordered, issued } = await readSeries(series);
  const last = Math.min(ordered, issued + BATCH);
  if (last <= issued) return;
  console.log(`billing series ${series} up to ${last}`);
  const item = { series, cents: 990 };
  // #if cache
  item.cents = await findPrice(series);
  // #end
  for (let number = issued + 1; number <= last; number++) {
    const invoice = { ...item, number };
    await sleep(RENDER_MS);
    // #if lock
    if (!lock.isHeld()) throw new Error(`the lock for series ${series} is lost`);
    // #end
    // #if fenced
    invoice.token = String(lock.token);
    // #end
    await issue(invoice);
  }
}
// #if lock-for-each-account

/** Bills the account under its lock. Gives "done", "busy", "unavailable" or "failed". */
export async function billAlone(account, { tries = 1 } = {}) {
  try {
    const work = (lock) => bill(account, lock);
    for (let tried = 1; ; tried++) {
      const outcome = await withLock(`account:${account.id}`, work);
      if (outcome !== "busy" || tried === tries) return outcome;
      await sleep(2 * RENDER_MS);
    }
  } catch (error) {
    report(error);
    return "failed";
  }
}
// #end
