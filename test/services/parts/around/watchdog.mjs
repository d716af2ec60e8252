// Exits if the store stays out of reach, so that the supervisor starts a fresh process.
import { ACCOUNTS, PERIOD_MS } from "./config.mjs";
import { report } from "./log.mjs";
import { readSeries } from "./store.mjs";

let misses = 0;

setInterval(async () => {
  const series = await readSeries(ACCOUNTS[0].series).catch(report);
  misses = series === undefined ? misses + 1 : 0;
  if (misses === 5) process.exit(1);
}, PERIOD_MS);
