// `node fake-timers.mjs SEEDS`: the election on fake timers, with messages as timers. It has no sockets, no trace and no rules.
// It prints its CPU seconds.
import FakeTimers from "@sinonjs/fake-timers";
import seedrandom from "seedrandom";
import { PLAN, runClient, startPeer, TIMEOUT_MS } from "./election.mjs";

const NAMES = ["n1", "n2", "n3", "n4", "n5"];
const MINORITY = ["n1", "n2"];

async function run(seed) {
  const random = seedrandom(String(seed));
  const clock = FakeTimers.install({ toFake: ["setTimeout", "clearTimeout", "performance"] });
  const isCut = (from, to) =>
    from !== "client" &&
    clock.now >= PLAN.cutAtMs &&
    clock.now < PLAN.healAtMs &&
    MINORITY.includes(from) !== MINORITY.includes(to);
  const answers = new Map();
  const askFrom = (from) => (to, text) =>
    new Promise((resolve, reject) => {
      const timer = setTimeout(() => reject(new Error("timeout")), TIMEOUT_MS);
      const send = (deliver) => isCut(from, to) || setTimeout(deliver, 1 + Math.floor(random() * 3));
      send(() => {
        const status = answers.get(to)(text);
        send(() => {
          clearTimeout(timer);
          resolve(status);
        });
      });
    });
  for (const id of NAMES)
    answers.set(id, startPeer({ id, peers: NAMES.filter((name) => name !== id), ask: askFrom(id), random }));
  void runClient(NAMES, askFrom("client"));
  await clock.tickAsync(PLAN.endAtMs);
  clock.uninstall();
}

for (let seed = 1; seed <= Number(process.argv[2]); seed++) await run(seed);
const { user, system } = process.cpuUsage();
console.log((user + system) / 1e6);
