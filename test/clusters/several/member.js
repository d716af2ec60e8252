// A register whose writes all go to n1. BUGS lists the independent bugs that it has:
//
//   epoch      the epoch goes back as soon as a peer has been silent for a moment, which nearly every fault brings about
//   timeout    the same moment throws an error
//   unsynced   n1 acknowledges a write that it has not synced
//   stale      a member that cannot reach n1 answers a read from its cache
//   slots      each return of a silent peer takes one of two slots, and nobody gives it back
//   clock      a step back of the wall clock throws an error
//   stuck      n1 takes no more writes after it has been paused
import assert from "node:assert";
import { call, openLog, openUdp, peers, self, serve } from "../kit.js";

const has = (bug) => process.env.BUGS.split(",").includes(bug);
const log = openLog();
const values = new Map(log.records);
const heard = new Map();
let slots = 2;
let lastTick = { wall: Date.now(), steady: performance.now() };
let isStuck = false;

const send = openUdp(({ from }) => {
  const hasReturned = performance.now() - (heard.get(from) ?? Infinity) > 1000;
  if (has("slots") && self === "n1" && hasReturned) assert(--slots >= 0, "no slot is free");
  heard.set(from, performance.now());
});

console.log("epoch 1");
setInterval(() => {
  for (const peer of peers) send(peer, { type: "beat" });
  const isAnySilent = [...heard.values()].some((time) => performance.now() - time > 500);
  if (has("epoch") && isAnySilent) console.log("epoch 0");
  if (has("timeout") && isAnySilent && self === "n2") throw new Error("a peer has timed out");
  if (has("clock") && Date.now() < lastTick.wall) throw new RangeError("negative interval");
  isStuck ||= has("stuck") && performance.now() - lastTick.steady > 1000;
  lastTick = { wall: Date.now(), steady: performance.now() };
}, 200);

serve({
  async read(key) {
    if (self === "n1") return values.get(key);
    try {
      values.set(key, await call("n1", "read", [key], 300));
    } catch (error) {
      if (!has("stale")) throw error;
    }
    return values.get(key);
  },
  write(key, value) {
    if (self !== "n1") return call("n1", "write", [key, value], 300);
    if (isStuck) throw new Error("busy");
    if (has("unsynced")) log.write([key, value]);
    else log.save([key, value]);
    values.set(key, value);
  },
});
