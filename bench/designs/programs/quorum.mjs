// Registers on a majority, with a write-back on reads, behind JSON-RPC. The mistake: without a majority, a member goes on alone.
import { randomUUID } from "node:crypto";
import { hasMistake, openLog, PEERS, post, serve } from "./parts.mjs";

const log = openLog();
const entries = new Map(log.entries);
const isLater = (a, b) => b === undefined || a.version > b.version || (a.version === b.version && a.tie > b.tie);

function exchange({ key, entry }) {
  if (entry !== undefined && isLater(entry, entries.get(key))) {
    log.append([key, entry]);
    entries.set(key, entry);
  }
  return entries.get(key) ?? { version: 0, tie: "", value: null };
}

async function askMajority(request) {
  const own = exchange(request);
  const asked = Promise.any(PEERS.map((peer) => post(peer, "/peer", request)));
  const other = await (hasMistake ? asked.catch(() => own) : asked);
  return isLater(other, own) ? other : own;
}

serve(async ({ path: [route], body }) => {
  if (route === "peer") return [200, exchange(JSON.parse(body))];
  const { id, method, params } = JSON.parse(body);
  const latest = await askMajority({ key: params.key });
  const entry = method === "set" ? { version: latest.version + 1, tie: randomUUID(), value: params.value } : latest;
  await askMajority({ key: params.key, entry });
  return [200, { jsonrpc: "2.0", id, result: method === "set" ? true : entry.value }];
});
