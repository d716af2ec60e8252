// A further replica, which starts to work only when no other has answered three health checks in a row.
import { setTimeout as sleep } from "node:timers/promises";
import { PERIOD_MS, TIMEOUT_MS } from "./config.mjs";

async function check(replica) {
  const response = await fetch(`http://${replica}:3000/health`, { signal: AbortSignal.timeout(TIMEOUT_MS) });
  await response.text();
}

console.log("standing by");
for (let misses = 0; misses < 3;) {
  await sleep(PERIOD_MS / 2);
  const checks = await Promise.allSettled(["app1", "app2"].map(check));
  misses = checks.some(({ status }) => status === "fulfilled") ? 0 : misses + 1;
}
await import("./main.mjs");
