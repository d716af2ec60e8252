// `npm run bench:breakers`: the CPU time of a successful call through each breaker, with a timeout and without a subscriber.
// The breakers take turns in one process. It fails if the median ratio of ours to another one is above 1.
import { circuitBreaker, ConsecutiveBreaker, handleAll, timeout, TimeoutStrategy, wrap } from "cockatiel";
import Opossum from "opossum";
import { CircuitBreaker } from "../dist/system/components/circuit-breaker/index.js";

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
