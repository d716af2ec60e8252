// A counter on a chain of three members over HTTP. Each passes an addition on until the next one confirms it.
// The bug: a member remembers the additions that it has seen in memory only.
import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { call, isFixed, openLog, peers, self, serve } from "./kit.js";

const chain = [self, ...peers].sort();
const successor = chain[chain.indexOf(self) + 1];
const log = openLog();
const seen = new Set(isFixed ? log.records.map(({ id }) => id) : []);
let total = log.records.reduce((sum, { amount }) => sum + amount, 0);

async function callUntilAnswered(node, name, parameters) {
  for (let tries = 1; ; tries++) {
    try {
      return await call(node, name, parameters);
    } catch (error) {
      if (tries === 4) throw error;
      await sleep(200);
    }
  }
}

async function pass(id, amount) {
  if (!seen.has(id)) {
    seen.add(id);
    log.save({ id, amount });
    total += amount;
  }
  if (successor !== undefined) await callUntilAnswered(successor, "pass", [id, amount]);
}

serve({
  pass,
  total: () => total,
  add: (amount) => callUntilAnswered(chain[0], "pass", [randomUUID(), amount]),
  read: () => callUntilAnswered(chain.at(-1), "total", []),
});
