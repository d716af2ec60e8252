// Writes worker.mjs: COUNT jobs that catch their errors, and then one job that does not.
import { writeFileSync } from "node:fs";
const count = Number(process.argv[2]);
const job = (i, body) => `setTimeout(() => setInterval(async () => { ${body} }, 5000), ${i * 10});`;
writeFileSync(
  "worker.mjs",
  [
    `const get = () => fetch("http://bank/rates", { signal: AbortSignal.timeout(1000) }).then((r) => r.json());`,
    ...Array.from({ length: count }, (_, i) => job(i, "try { await get(); } catch {}")),
    job(count + 10, "await get();"),
  ].join("\n"),
);
