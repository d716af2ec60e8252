// Keeps connections of three styles busy, and prints for all and for each style how long they took to recover after the network has healed.
// A connection has recovered when every line that it had written until the heal is answered.
//
// ORIGIN_MS is the date of time 0, and HEAL_MS the end of the last fault.
import { connect } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";

const CONNECTIONS = 31;
const UPLOAD = Buffer.from(`${"x".repeat(99_999)}\n`);
const STYLES = {
  calls: { line: "\n", pauseMs: 100, waitsForAnswer: true },
  heartbeats: { line: "\n", pauseMs: 100, waitsForAnswer: false },
  uploads: { line: UPLOAD, pauseMs: 700, waitsForAnswer: true },
};
const sinceHeal = () => Date.now() - Number(process.env.ORIGIN_MS) - Number(process.env.HEAL_MS);

async function measure({ line, pauseMs, waitsForAnswer }, phase) {
  await sleep(pauseMs * phase);
  const socket = connect({ port: 8000, host: process.env.HOST, noDelay: true });
  const { promise, resolve, reject } = Promise.withResolvers();
  let open = 0;
  let answers = 0;
  const write = () => {
    if (sinceHeal() >= 0) return;
    open++;
    socket.write(line);
    if (!waitsForAnswer) setTimeout(write, pauseMs);
  };
  const check = () => {
    if (open === 0 && sinceHeal() >= 0) resolve({ recoveryMs: sinceHeal(), answers });
  };
  socket.on("error", reject).on("connect", write);
  socket.on("data", ({ length }) => {
    open -= length;
    if (sinceHeal() < 0) answers += length;
    if (waitsForAnswer) setTimeout(write, pauseMs);
    check();
  });
  setTimeout(check, 2 - sinceHeal());
  return promise.finally(() => socket.destroy());
}

const median = (numbers) => numbers.toSorted((a, b) => a - b)[numbers.length >> 1];

await sleep(Number(process.env.ORIGIN_MS) + 200 - Date.now());
const measureAll = (style) =>
  Promise.all(Array.from({ length: CONNECTIONS }, (_, index) => measure(style, index / CONNECTIONS)));
const [calls, heartbeats, uploads] = await Promise.all(Object.values(STYLES).map(measureAll));
const groups = { all: [...calls, ...heartbeats, ...uploads], calls, heartbeats, uploads };
const medians = Object.entries(groups).map(([name, all]) => [
  name,
  { recoveryMs: median(all.map((one) => one.recoveryMs)), answers: median(all.map((one) => one.answers)) },
]);
console.log(JSON.stringify(Object.fromEntries(medians)));
