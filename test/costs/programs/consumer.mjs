// Polls the queue, and writes a row for each job. The second replica polls just after the first, so it finds few jobs that both may take.
import { call, config, sleep } from "./parts.mjs";

const { INDEX } = process.env;
const { poll, lag } = config;

async function drain() {
  while (await call("queue", `/jobs?worker=${INDEX}`, { method: "GET" })) {
    await call("store", "/rows");
    await sleep(poll / 10);
  }
}

console.log("started");
await sleep(INDEX === "1" ? 0 : lag * poll);
setInterval(drain, poll);
