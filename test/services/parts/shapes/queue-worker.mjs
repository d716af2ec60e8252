// Each job issues the invoices of one order. A job may run again, so the store keeps each invoice once.
import { setTimeout as sleep } from "node:timers/promises";
// #if cache
import { findPrice } from "./cache.mjs";
// #end
import { ORDER_SIZE, RENDER_MS } from "./config.mjs";
import { work } from "./queue.mjs";
import { issue } from "./store.mjs";

work(async ({ series, first }) => {
  console.log(`billing series ${series} from ${first}`);
  const item = { series, cents: 990 };
  // #if cache
  item.cents = await findPrice(series);
  // #end
  for (let number = first; number < first + ORDER_SIZE; number++) {
    const invoice = { ...item, number };
    await sleep(RENDER_MS);
    await issue(invoice);
  }
});
