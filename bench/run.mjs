// `npm run bench [-- LOAD …]`: fails if the CPU time or the peak memory of a load, divided by that of the last release, is above its limit.
// Both versions take turns, and CPU time counts, so other work on the machine changes little.
// BENCH_RUNS sets the number of pairs for all loads.
import { fork, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { writeFolder } from "../test/services/folder.mjs";
import { generate, plant } from "../test/services/generate.mjs";
import { listFaults } from "../test/services/measure.mjs";
import { linkServicePackages } from "../test/services/packages.mjs";
import { prepareBase } from "./release.mjs";

const MEMORY_RATIO_MAX = 1.1;
const MEMORY_RUNS = 5;
/** V8 times its collections by the speed of the machine, which moves the peak of one version by a fifth. These flags fix their times. */
const FIXED_COLLECTIONS = [
  "--min-semi-space-size=16",
  "--max-semi-space-size=16",
  "--heap-growing-percent=50",
  "--single-threaded-gc",
  "--no-incremental-marking",
];
const root = fileURLToPath(new URL("..", import.meta.url));
const SMALL = join(root, "bench/small.yaml");
const BILLING = join(root, "examples/billing/billing.yaml");

/**
 * Each load opens a checkout. `warmUp` is the number of pairs that do not count, while V8 optimises and the caches of bytecode fill.
 * `ratioMax` limits its CPU time.
 */
const USUAL = { pairs: 21, ratioMax: 1.1 };
const LOADS = {
  start: { warmUp: 1, open: (checkout) => openCommand(checkout, ["run", SMALL, "--seed", "1", "--no-report"]) },
  report: { warmUp: 1, open: (checkout) => openCommand(checkout, ["run", SMALL, "--seed", "1"]) },
  split: { warmUp: 15, ...loadWarm("scenarios/examples/split-2-3.yaml") },
  "ha-60s": { warmUp: 15, ...loadWarm("bench/ha-60s.yaml") },
  "ha-100": { warmUp: 3, ...loadWarm("bench/ha-100.yaml") },
  hosted: { warmUp: 3, ...loadWarm("examples/job-worker/books-fenced.yaml") },
  billing: { warmUp: 5, ...loadWarm(BILLING) },
  express: { warmUp: 15, ...loadWarm("bench/express/store.yaml") },
  sweep: { warmUp: 0, pairs: 3, open: (checkout) => openSweep(checkout, BILLING) },
  ...listCommandLoads("billing", findBilling),
  ...listCommandLoads("postgres", writePostgresService),
};

/** @param prepare  Gives the scenarios of a service with late writes and of its correct form, with the components of a checkout. */
function listCommandLoads(name, prepare) {
  const load = (ratioMax, form, [verb, ...flags]) => ({
    warmUp: 0,
    pairs: 3,
    ratioMax,
    open(checkout) {
      const command = openCommand(checkout);
      const scenario = [prepare(checkout, command.folder)[form], "--seed", "1"];
      const runStatus = form === "failing" ? 1 : 0;
      // This fills the caches on the disk.
      command.measure(["run", ...scenario], runStatus);
      return {
        ...command,
        measure: () => command.measure([verb, ...scenario, ...flags], verb === "run" ? runStatus : 0),
      };
    },
  });
  return {
    [`${name}-fail`]: load(0.5, "failing", ["run"]),
    [`${name}-shrink`]: load(0.6, "failing", ["shrink", "--keep"]),
    [`${name}-pass`]: load(0.75, "passing", ["run"]),
  };
}

function findBilling(checkout) {
  const folder = join(checkout, "examples/billing");
  return { failing: join(folder, "draft.yaml"), passing: join(folder, "billing.yaml") };
}

/** A generated subscriber with leases of minutes, whose holder is paused. */
function writePostgresService(checkout, folder) {
  const service = generate("3").services.find(({ name }) => name === "28-subscriber-ours");
  const planted = plant(service, "ignores-lost-lock");
  const faults = listFaults(planted);
  writeFolder(join(folder, "failing"), { ...planted, faults });
  writeFolder(join(folder, "passing"), { service: planted.service, faults });
  linkServicePackages(folder, checkout);
  return { failing: "failing/aimed.yaml", passing: "passing/aimed.yaml" };
}

/** A whole command, in a new process each time. Its figures are the sums over that process and its workers. */
function openCommand(checkout, args) {
  const folder = mkdtempSync(join(tmpdir(), "faultline-bench-"));
  const file = join(folder, "usage.jsonl");
  const preload = new URL("usage.mjs", import.meta.url).href;
  // Saved bytecode has the functions that the first command called, so a shared cache would favour one side by chance.
  const caches = { XDG_CACHE_HOME: join(folder, "cache"), NODE_COMPILE_CACHE: join(folder, "compile-cache") };
  const env = { ...process.env, ...caches, NODE_OPTIONS: `--import=${preload}`, BENCH_USAGE: file };
  return {
    folder,
    measure(given = args, expectedStatus = 0) {
      const command = [join(checkout, "dist/cli/start.js"), ...given];
      writeFileSync(file, "");
      const { status, stderr } = spawnSync(process.execPath, command, {
        cwd: folder,
        env,
        stdio: ["ignore", "ignore", "pipe"],
      });
      if (status !== expectedStatus) throw new Error(`${command.join(" ")} ended with exit code ${status}.\n${stderr}`);
      const usages = readFileSync(file, "utf8")
        .trimEnd()
        .split("\n")
        .map((line) => JSON.parse(line));
      const sum = (key) => usages.reduce((total, usage) => total + usage[key], 0);
      return { cpuMs: sum("cpuMs"), peakMb: sum("peakMb") };
    },
    close: () => rmSync(folder, { recursive: true }),
  };
}

/** A sweep of 50 seeds, whose processes all start cold. A short sweep before it fills the caches of bytecode on the disk. */
function openSweep(checkout, scenario) {
  const listArgs = (seeds) => ["sweep", scenario, "--seeds", seeds, "--workers", "2"];
  const command = openCommand(checkout, listArgs("1..50"));
  command.measure(listArgs("1..4"));
  return command;
}

function loadWarm(scenario) {
  return {
    open: (checkout) => openRunner(checkout, scenario),
    measureMemory: (checkout) => measureWarmMemory(checkout, scenario),
  };
}

/** The peak of a few runs. The first process only fills the caches of bytecode for these flags. */
async function measureWarmMemory(checkout, scenario) {
  let usage;
  for (const runs of [1, MEMORY_RUNS]) {
    const runner = await openRunner(checkout, scenario, FIXED_COLLECTIONS);
    for (let i = 0; i < runs; i++) usage = await runner.measure();
    runner.close();
  }
  return usage;
}

/** One seed after another in the same process, as in a sweep. */
async function openRunner(checkout, scenario, execArgv = []) {
  const child = fork(join(root, "bench/loads.mjs"), [checkout, scenario], { cwd: root, execArgv });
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

async function measurePairs({ open, warmUp, pairs: count }, [ours, theirs]) {
  const sides = [await open(ours), await open(theirs)];
  const pairs = [];
  for (let turn = -warmUp; turn < count; turn++) {
    const pair = [];
    // The order alternates, so that neither side always follows the other's garbage collection.
    for (const side of turn % 2 === 0 ? [0, 1] : [1, 0]) pair[side] = await sides[side].measure();
    if (turn >= 0) pairs.push(pair);
  }
  for (const side of sides) side.close();
  return pairs;
}

function compare(pairs, key, { unit, ratioMax }) {
  const format = (side) =>
    median(pairs.map((pair) => pair[side][key]))
      .toFixed(0)
      .padStart(5);
  const ratio = median(pairs.map(([ours, theirs]) => ours[key] / theirs[key]));
  const isGood = ratio <= ratioMax;
  const text = `${isGood ? "✓" : "✗"} ${format(0)} / ${format(1)} ${unit} = ${ratio.toFixed(2)} (at most ${ratioMax})`;
  return { isGood, text };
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
const { BENCH_RUNS } = process.env;
if (BENCH_RUNS !== undefined && !/^[1-9]\d*$/.test(BENCH_RUNS))
  refuse(`Invalid BENCH_RUNS "${BENCH_RUNS}"; expected an integer from 1.`);
let base;
try {
  base = prepareBase(root);
} catch (error) {
  refuse(error.message);
}

console.log(`Node ${process.version}, medians of pairs with ${base.name}`);
for (const name of names) {
  const load = { ...USUAL, ...LOADS[name], ...(BENCH_RUNS && { pairs: Number(BENCH_RUNS) }) };
  const pairs = await measurePairs(load, [root, base.folder]);
  const cpu = compare(pairs, "cpuMs", { unit: "ms", ratioMax: load.ratioMax });
  const { measureMemory } = load;
  const peaks = measureMemory === undefined ? pairs : [[await measureMemory(root), await measureMemory(base.folder)]];
  const memory = compare(peaks, "peakMb", { unit: "MB", ratioMax: MEMORY_RATIO_MAX });
  if (!cpu.isGood || !memory.isGood) process.exitCode = 1;
  console.log(`${name.padEnd(15)}  CPU ${cpu.text}   memory ${memory.text}`);
}
