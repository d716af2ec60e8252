// The final check: no account has more invoices than it has ordered.
import assert from "node:assert/strict";
import { ACCOUNTS } from "./config.mjs";
import { readSeries } from "./store.mjs";

for (const { series } of ACCOUNTS) {
  const { ordered, issued } = await readSeries(series);
  assert.ok(issued <= ordered, `series ${series} has ${issued} invoices for ${ordered} orders`);
}
process.exit(0);
