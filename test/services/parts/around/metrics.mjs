import { PERIOD_MS, TIMEOUT_MS } from "./config.mjs";
import { report } from "./log.mjs";

async function push() {
  const body = JSON.stringify({ uptime: Math.round(process.uptime()) });
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  await (await fetch("http://monitor/metrics", { method: "POST", body, signal })).text();
}

// The first period is the warm-up.
setTimeout(() => setInterval(() => push().catch(report), PERIOD_MS / 2), PERIOD_MS);
