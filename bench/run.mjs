// `npm run bench [-- LOAD …]`: fails if a load takes more than 1.1 times as long as in the last release.
// Both versions take turns, and CPU time counts, so other work on the machine changes little.
// BENCH_RUNS sets the number of pairs.
import { fork, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { prepareBase } from "./release.mjs";

const RATIO_MAX = 1.1;
const PAIRS = Number(process.env.BENCH_RUNS ?? 21);
const root = fileURLToPath(new URL("..", import.meta.url));

/** Each load opens a checkout. `warmUp` is the number of pairs that do not count, while V8 optimises and the caches of bytecode fill. */
const LOADS = {
  start: { warmUp: 1, open: (checkout) => openCommand(checkout, ["--no-report"]) },
  report: { warmUp: 1, open: (checkout) => openCommand(checkout, []) },
  split: { warmUp: 15, open: (checkout) => openRunner(checkout, "scenarios/examples/split-2-3.yaml") },
  "ha-60s": { warmUp: 15, open: (checkout) => openRunner(checkout, "bench/ha-60s.yaml") },
  "ha-100": { warmUp: 3, open: (checkout) => openRunner(checkout, "bench/ha-100.yaml") },
  hosted: { warmUp: 3, open: (checkout) => openRunner(checkout, "examples/job-worker/books-fenced.yaml") },
  billing: { warmUp: 5, open: (checkout) => openRunner(checkout, "examples/billing/billing.yaml") },
};

/** A whole `faultline run` of a small scenario, in a new process each time. */
function openCommand(checkout, flags) {
  const folder = mkdtempSync(join(tmpdir(), "faultline-bench-"));
  const preload = new URL("processor-time.mjs", import.meta.url).href;
  const command = [join(checkout, "dist/cli/start.js"), "run", join(root, "bench/small.yaml"), "--seed", "1", ...flags];
  return {
    measure() {
      const options = { cwd: folder, stdio: ["ignore", "ignore", "inherit", "pipe"] };
      const { status, output } = spawnSync(process.execPath, ["--import", preload, ...command], options);
      if (status !== 0) throw new Error(`${command.join(" ")} ended with exit code ${status}.`);
      return Number(output[3]);
    },
    close: () => rmSync(folder, { recursive: true }),
  };
}

/** One seed after another in the same process, as in a sweep. */
async function openRunner(checkout, scenario) {
  const child = fork(join(root, "bench/loads.mjs"), [checkout, scenario], { cwd: root });
  child.once("exit", (code) => code === 0 || process.exit(70));
  await once(child, "message");
  return {
    async measure() {
      child.send("run");
      return (await once(child, "message"))[0];
    },
    close: () => child.disconnect(),
  };
}

function median(values) {
  return values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)];
}

function refuse(message) {
  console.error(message);
  process.exit(2);
}

const names = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(LOADS);
const unknown = names.find((name) => !Object.hasOwn(LOADS, name));
if (unknown !== undefined) refuse(`Unknown load "${unknown}"; expected one of ${Object.keys(LOADS).join(", ")}.`);
if (!Number.isInteger(PAIRS) || PAIRS < 1)
  refuse(`Invalid BENCH_RUNS "${process.env.BENCH_RUNS}"; expected an integer from 1.`);
let base;
try {
  base = prepareBase(root);
} catch (error) {
  refuse(error.message);
}

console.log(`Node ${process.version}, processor time, medians of ${PAIRS} pairs with ${base.name}`);
for (const name of names) {
  const { open, warmUp } = LOADS[name];
  const sides = [await open(root), await open(base.folder)];
  const pairs = [];
  for (let turn = -warmUp; turn < PAIRS; turn++) {
    const pair = [];
    // The order alternates, so that neither side always follows the other's garbage collection.
    for (const side of turn % 2 === 0 ? [0, 1] : [1, 0]) pair[side] = await sides[side].measure();
    if (turn >= 0) pairs.push(pair);
  }
  for (const side of sides) side.close();
  const [now, before] = [0, 1].map((side) =>
    median(pairs.map((pair) => pair[side]))
      .toFixed(0)
      .padStart(5),
  );
  const ratio = median(pairs.map(([ours, theirs]) => ours / theirs));
  const isGood = ratio <= RATIO_MAX;
  if (!isGood) process.exitCode = 1;
  console.log(
    `${isGood ? "✓" : "✗"} ${name.padEnd(7)} ${now} ms, before ${before} ms, ratio ${ratio.toFixed(2)} (at most ${RATIO_MAX})`,
  );
}
