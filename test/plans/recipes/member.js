// A member that hands out ids after a majority has answered its datagram. MODE changes who may do that, and BUG plants one.
import { randomUUID } from "node:crypto";
import { isMajority, openLog, openUdp, peers, Refusal, self, serve } from "./kit.js";

const { MODE = "anybody", BUG, FILES, REJOIN_MS, BUSY_MS = 0, BOOT_MS = 0, FOUNDER } = process.env;
const SILENCE_MS = 700;
const lastContact = new Map(peers.map((peer) => [peer, performance.now()]));
const calls = new Map();
const givenUp = new Set();
/** With REJOIN_MS, a member that has missed a majority takes no part until it has heard all peers for that long, as in Galera. */
let rejoinsAt = 0;
const isOut = () => performance.now() < rejoinsAt;
/** With BUSY_MS, n1 returns from its first cut with a backlog, which lasts that long. */
let busyUntil = 0;
if (FILES === "yes") openLog();

/** The first member that is alive. */
function findLeader() {
  const alive = peers.filter((peer) => performance.now() - lastContact.get(peer) < SILENCE_MS);
  return [self, ...alive].sort()[0];
}

const send = openUdp(({ type, from, id }) => {
  const hasReturned = self === "n1" && performance.now() - lastContact.get(from) > 2 * SILENCE_MS;
  if (hasReturned) busyUntil ||= performance.now() + Number(BUSY_MS);
  lastContact.set(from, performance.now());
  if (type === "ask" && !isOut()) send(from, { type: "answer", id });
  if (type === "answer") calls.get(id)?.(from);
});

function askMajority() {
  const id = randomUUID();
  const answers = new Set([self]);
  const asked = peers.filter((peer) => !givenUp.has(peer));
  return new Promise((resolve, reject) => {
    calls.set(id, (from) => isMajority(answers.add(from).size) && resolve(id));
    for (const peer of asked) send(peer, { type: "ask", id });
    setTimeout(() => {
      for (const peer of BUG === "gives-up" ? asked : []) if (!answers.has(peer)) givenUp.add(peer);
      if (BUG === "never-again" && answers.size <= peers.length) for (const peer of peers) givenUp.add(peer);
      if (REJOIN_MS && !isMajority(answers.size)) rejoinsAt = performance.now() + Number(REJOIN_MS);
      reject(new Error("no majority"));
    }, 200);
  });
}

let announced;
setInterval(() => {
  for (const peer of REJOIN_MS ? peers : []) {
    send(peer, { type: "ping" });
    if (isOut() && performance.now() - lastContact.get(peer) > 300) rejoinsAt = performance.now() + Number(REJOIN_MS);
  }
  if (MODE === "anybody") return;
  for (const peer of findLeader() === self ? peers : [findLeader()]) send(peer, { type: "ping" });
  if (announced !== findLeader()) console.log(findLeader() === self ? "now leader" : "now follower");
  announced = findLeader();
}, 100);

serve({
  ask: askMajority,
  generate() {
    if (self !== FOUNDER && performance.now() < Number(BOOT_MS)) throw new Refusal("still starting");
    if (performance.now() < busyUntil) throw new Error("busy");
    if (isOut()) throw new Error("not rejoined");
    if (MODE === "refuses" && findLeader() !== self) throw new Refusal("not the leader");
    if (MODE !== "hub" || findLeader() === self) return askMajority();
    send(findLeader(), { type: "ping" });
    return randomUUID();
  },
});
