// The peer of docs/start/test-your-cluster.md, with its fix.
import { createServer } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";

const { ID, PEERS } = process.env;
const LEASE_MS = 2_000;

let leadsUntil = 0;
// A process that has just started may have voted in its former life, so it waits for one lease.
let vote = { for: undefined, until: performance.now() + LEASE_MS };

/** A vote lasts for one lease. */
function voteFor(candidate) {
  if (vote.for !== candidate && performance.now() < vote.until) return false;
  vote = { for: candidate, until: performance.now() + LEASE_MS };
  return true;
}

async function askForVote(peer) {
  const response = await fetch(`http://${peer}:8000/votes/${ID}`, { method: "PUT", signal: AbortSignal.timeout(500) });
  await response.text();
  if (!response.ok) throw new Error(`${peer} has voted for another peer`);
}

createServer((request, response) => {
  const [, route, candidate] = request.url.split("/");
  if (route === "votes") response.writeHead(voteFor(candidate) ? 200 : 409).end();
  else response.writeHead(performance.now() < leadsUntil ? 201 : 503).end();
}).listen(8000);

for (;;) {
  await sleep(300 + Math.random() * 400);
  const askedAt = performance.now();
  if (!voteFor(ID)) continue;
  try {
    // Its own vote and one more are a majority of three.
    await Promise.any(PEERS.split(",").map(askForVote));
    leadsUntil = askedAt + 0.9 * LEASE_MS;
  } catch {
    // Let the votes run out, so that another peer can win.
    await sleep(LEASE_MS + Math.random() * 1_000);
  }
}
