// `npm run bench:breakers`: the CPU time of a successful call through each breaker, with a timeout and without a subscriber.
// The breakers take turns in one process. It fails if the median ratio of ours to another one is above 1.
// Then the same call with a window of 60 s, at 2,000 calls a second. It fails if that costs more than twice the call without a window.
import { circuitBreaker, ConsecutiveBreaker, handleAll, timeout, TimeoutStrategy, wrap } from "cockatiel";
import Opossum from "opossum";
import { ChannelObserver, CircuitBreaker } from "../dist/components/circuit-breaker/index.js";
import { SystemClock, SystemTimers } from "../dist/live/index.js";

const ROUNDS = Number(process.env.BENCH_RUNS ?? 15);
const CALLS = 20_000;
const TIMEOUT_MS = 10_000;

const action = async () => 1;
const ours = new CircuitBreaker({ name: "bench", callTimeoutMs: TIMEOUT_MS });
const opossum = new Opossum(action, { timeout: TIMEOUT_MS });
const createPolicy = () => circuitBreaker(handleAll, { halfOpenAfter: 60_000, breaker: new ConsecutiveBreaker(5) });
const cockatiel = wrap(createPolicy(), timeout(TIMEOUT_MS, TimeoutStrategy.Aggressive));
const bare = createPolicy();
const breakers = {
  faultline: () => ours.call(action),
  "faultline with a signal": () => ours.call(async (signal) => signal.aborted),
  opossum: () => opossum.fire(),
  cockatiel: () => cockatiel.execute(action),
  "cockatiel without a timeout": () => bare.execute(action),
};

async function measureMicros(call) {
  const start = process.cpuUsage();
  for (let i = 0; i < CALLS; i++) await call();
  const { user, system } = process.cpuUsage(start);
  return (user + system) / CALLS;
}

const median = (values) => values.toSorted((a, b) => a - b)[values.length >> 1];
const rounds = [];
for (let round = 0; round <= ROUNDS; round++) {
  const times = {};
  const names = round % 2 === 0 ? Object.keys(breakers) : Object.keys(breakers).toReversed();
  for (const name of names) times[name] = await measureMicros(breakers[name]);
  if (round > 0) rounds.push(times);
}
opossum.shutdown();
for (const name of Object.keys(breakers)) {
  const ratio = median(rounds.map((times) => times.faultline / times[name]));
  console.log(
    `${name.padEnd(28)} ${median(rounds.map((times) => times[name])).toFixed(2)} µs  ours / this = ${ratio.toFixed(2)}`,
  );
  if (ratio > 1 && ["opossum", "cockatiel"].includes(name)) process.exitCode = 1;
}

// The default ports, but for a clock that gains 0.5 ms with each call, so that a minute of traffic takes no minute.
const CALLS_PER_SECOND = 2_000;
function createLoad(options) {
  const machine = new SystemClock();
  let calls = 0;
  let skippedMs = 0;
  const monotonic = () => (machine.monotonic(), Math.floor((calls * 1_000) / CALLS_PER_SECOND) + skippedMs);
  const ports = { clock: { monotonic }, timers: new SystemTimers(), observer: new ChannelObserver() };
  const breaker = new CircuitBreaker({ ...ports, ...options });
  return { call: () => (calls++, breaker.call(action)), skip: (ms) => (skippedMs += ms) };
}
const plain = createLoad({});
const windowed = createLoad({ window: { kind: "time", size: 60_000, failurePercent: 50, callsMin: 20 } });
for (let i = 0; i < 60 * CALLS_PER_SECOND; i++) await Promise.all([plain.call(), windowed.call()]);
const ratios = [];
for (let round = 0; round < ROUNDS; round++) {
  const micros = new Map();
  for (const load of round % 2 === 0 ? [plain, windowed] : [windowed, plain])
    micros.set(load, await measureMicros(load.call));
  ratios.push(micros.get(windowed) / micros.get(plain));
}
windowed.skip(60_000);
const began = performance.now();
await windowed.call();
const quietMs = performance.now() - began;
console.log(
  `with a window of 60 s / without = ${median(ratios).toFixed(2)}; the first call after a quiet minute takes ${quietMs.toFixed(2)} ms`,
);
if (median(ratios) > 2) process.exitCode = 1;
