// Hands out jobs, which arrive by themselves. A job that no poll has fetched in time prints its extra wait.
import { createServer } from "node:http";
import { config, repeat } from "./parts.mjs";

const { shape, nth, backlog, poll } = config;
/** The time in which the workers start. */
const START_MS = 2_000;

const readyAt = Date.now() + START_MS;
const jobs = [];
let count = 0;

function add() {
  const owner = count++ % nth === 0 ? "2" : "1";
  jobs.push({ owner: shape === "partitions" ? owner : undefined, dueAt: Math.max(readyAt, Date.now()) + poll });
}

createServer((request, response) => {
  const worker = request.url.at(-1);
  const index = jobs.findIndex(({ owner = worker }) => owner === worker);
  if (index < 0) return void response.writeHead(204).end();
  const [{ owner, dueAt }] = jobs.splice(index, 1);
  if (owner === undefined && Date.now() - dueAt > 50) console.log(`blocked ${Date.now() - dueAt}`);
  response.end("{}");
}).listen(80);

for (let i = 0; i < backlog; i++) add();
await repeat(config, add);
