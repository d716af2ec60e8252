// Counters that only grow, gossiped over UDP. The mistake: a member sends its share only when that changes.
import { createSocket } from "node:dgram";
import { hasMistake, ID, openLog, PEERS, serve } from "./parts.mjs";

const log = openLog();
/** By key and member. */
const shares = {};
function merge([key, member, share]) {
  shares[key] ??= {};
  shares[key][member] = Math.max(shares[key][member] ?? 0, share);
}
log.entries.forEach(merge);

const socket = createSocket("udp4").on("error", () => {});
socket.bind(7000).on("message", (message) => JSON.parse(message).forEach(merge));
const send = (entries) => PEERS.forEach((peer) => socket.send(JSON.stringify(entries), 7000, peer, () => {}));
const listOwn = () => Object.entries(shares).flatMap(([key, own]) => (ID in own ? [[key, ID, own[ID]]] : []));
if (!hasMistake) setInterval(() => send(listOwn()), 1_500);

serve(({ method, path: [, key], body }) => {
  if (method === "GET") return [200, { total: Object.values(shares[key] ?? {}).reduce((a, b) => a + b, 0) }];
  const entry = [key, ID, (shares[key]?.[ID] ?? 0) + JSON.parse(body).by];
  log.append(entry);
  merge(entry);
  send([entry]);
  return [200];
});
