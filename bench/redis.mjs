// `npm run bench:redis`: what the simulated Redis takes of a processor, from a client's bytes to the answer's, without a network.
import { GRANT, listGrantArguments, RELEASE } from "../dist/components/lock/lock-scripts.js";
import { Engine } from "../dist/programs/redis/engine/engine.js";
import { Session } from "../dist/programs/redis/engine/session.js";

/** As redlock 5 sends it. */
const REDLOCK = `
  for i, key in ipairs(KEYS) do
    if redis.call("exists", key) == 1 then
      return 0
    end
  end
  for i, key in ipairs(KEYS) do
    redis.call("set", key, ARGV[1], "PX", ARGV[2])
  end
  return #KEYS
`;

let now = 1_800_000_000_000;
const nothing = () => undefined;
const env = {
  clock: { wall: () => now, monotonic: () => now },
  timers: { create: () => ({ arm: nothing, cancel: nothing, isArmed: false }) },
  random: { uint32: () => 1, integer: (min) => min },
  observer: { state: nothing, point: nothing },
};
const engine = new Engine(env, () => engine.sweep());
const session = new Session(engine, "client", { write: nothing, close: nothing });

const command = (...words) => `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join("")}`;
const usedUs = () => {
  const { user, system } = process.cpuUsage();
  return user + system;
};

const heap = () => {
  globalThis.gc?.();
  return process.memoryUsage().heapUsed;
};

const SET = command("SET", "key", "a value of 20 bytes.");
const KEYS = 100_000;
const sizeOfKeys = () => {
  session.receive(SET);
  const empty = heap();
  for (let i = 0; i < KEYS; i++) session.receive(command("SET", `key:${i}`, `value ${i} of 20 bytes.`));
  const fresh = heap();
  // The journal forgets what is older than a minute.
  now += 200_000;
  session.receive(SET);
  const settled = heap();
  session.receive(command("FLUSHALL"));
  return [settled - empty, fresh - empty].map((bytes) => Math.round(bytes / KEYS));
};
const [settled, fresh] = sizeOfKeys();
console.log(
  `${KEYS.toLocaleString("en-US")} keys take ${settled} bytes each, and ${fresh} in the minute after they were written`,
);

/** Prints the best of five. A call every virtual millisecond keeps the journal of writes at its usual length. */
function measure(name, calls, ...commands) {
  let best = Infinity;
  for (let round = 0; round < 6; round++) {
    const before = usedUs();
    for (let i = 0; i < calls; i++) {
      for (const one of commands) session.receive(one);
      now++;
    }
    if (round > 0) best = Math.min(best, (usedUs() - before) / calls);
  }
  console.log(
    `${name.padEnd(44)}${best.toFixed(2).padStart(8)} µs${Math.round(1e6 / best)
      .toLocaleString("en-US")
      .padStart(12)} /s`,
  );
}

measure("SET", 200_000, SET);
measure("GET", 200_000, command("GET", "key"));
measure(
  "EVAL, redlock's acquisition, and DEL",
  20_000,
  command("EVAL", REDLOCK, "1", "lock", "token", "1500"),
  command("DEL", "lock"),
);
const request = listGrantArguments({ token: "token", ttlMs: 30_000 });
const acquire = command("EVAL", GRANT, "2", "k", "f", ...request, "9000000000000");
measure("EVAL, this package's lock and its release", 20_000, acquire, command("EVAL", RELEASE, "1", "k", "token"));
