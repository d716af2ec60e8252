// `npm run bench:assertions`: what the functions cost in production, beside an empty function with the same arguments.
import {
  agree,
  always,
  exclusive,
  faultPoint,
  monotonic,
  rarely,
  sometimes,
  unreachable,
} from "../dist/components/index.js";

const CALLS = 20_000_000;
const ROUNDS = 5;

function empty() {}

const loops = {
  "an empty function": () => {
    for (let i = 0; i < CALLS; i++) empty(i >= 0, "it holds", { i });
  },
  always: () => {
    for (let i = 0; i < CALLS; i++) always(i >= 0, "it holds", { i });
  },
  sometimes: () => {
    for (let i = 0; i < CALLS; i++) sometimes(i > 7, "it happens");
  },
  unreachable: () => {
    for (let i = 0; i < CALLS; i++) unreachable("it never happens");
  },
  agree: () => {
    for (let i = 0; i < CALLS; i++) agree("the leader", i);
  },
  exclusive: () => {
    for (let i = 0; i < CALLS; i++) exclusive("the ledger", i);
  },
  monotonic: () => {
    for (let i = 0; i < CALLS; i++) monotonic("the term", i);
  },
  faultPoint: () => {
    for (let i = 0; i < CALLS; i++) faultPoint("here");
  },
  rarely: () => {
    for (let i = 0; i < CALLS; i++) if (rarely("now")) throw new Error("rarely is false in production");
  },
};

function measureNs(loop) {
  const before = process.cpuUsage();
  loop();
  const { user, system } = process.cpuUsage(before);
  return ((user + system) * 1_000) / CALLS;
}

for (const [name, loop] of Object.entries(loops)) {
  const times = Array.from({ length: ROUNDS }, () => measureNs(loop)).sort((a, b) => a - b);
  console.log(`${name.padEnd(18)} ${times[ROUNDS >> 1].toFixed(1).padStart(6)} ns`);
}
