// The first member leads for as long as the second one answers its heartbeats. The second one takes over when they stop.
import { createServer } from "node:http";

const { ID, SECOND, BUG, SCALE } = process.env;
const LEASE_MS = 1_000 * Number(SCALE);
let leadsUntil = 0;
let heardAt = Infinity;

function leads() {
  if (ID.endsWith("1")) return BUG === "keeps-leading" || performance.now() < leadsUntil;
  return ID === SECOND && BUG !== "never-takes-over" && performance.now() > heardAt + 1.5 * LEASE_MS;
}

createServer((request, response) => {
  if (request.url !== "/beat") return void response.writeHead(leads() ? 201 : 503).end();
  if (!leads()) heardAt = performance.now();
  response.end(leads() ? "I lead" : "you lead");
}).listen(80);

async function beat() {
  const sentAt = performance.now();
  const answer = await fetch(`http://${SECOND}/beat`, { method: "PUT", signal: AbortSignal.timeout(LEASE_MS) });
  if ((await answer.text()) === "you lead") leadsUntil = sentAt + LEASE_MS;
}

if (ID.endsWith("1")) setInterval(() => beat().catch(() => {}), LEASE_MS / 5);
