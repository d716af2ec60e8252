// Exports pages under a lock. With IGNORES_SIGNAL it goes on after it has lost that lock.
import { setTimeout as sleep } from "node:timers/promises";
import { withLock } from "./locks.mjs";

async function exportPages(signal, token) {
  const headers = process.env.SENDS_TOKEN ? { "X-Token": String(token) } : {};
  for (let page = 0; page < 12; page++) {
    if (signal?.aborted && !process.env.IGNORES_SIGNAL) return;
    await (await fetch("http://out/pages", { method: "POST", headers, body: String(page) })).text();
  }
}

for (; ; await sleep(Number(process.env.REST_MS ?? 200))) await withLock("export", exportPages);
