// The loads of `run.mjs`. A load has one or two *series* of pairs, which together give its CPU time and its peak memory.
// A series opens a checkout as a *side*, whose `measure` does the job once and returns `{ cpuMs, peakMb, job }`.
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
import { DESCRIBE_JOB } from "./jobs.mjs";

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

/** For a job of about a second, and for a longer one. */
const SHORT = { pairsMin: 12, pairsMax: 48, figures: ["cpuMs", "peakMb"] };
const LONG = { pairsMin: 2, pairsMax: 6, figures: ["cpuMs", "peakMb"] };

/** `warmUp` is the number of pairs that do not count, while V8 optimises and the caches of bytecode fill. */
export const LOADS = {
  start: loadSmallRun(["--no-report"]),
  report: loadSmallRun([]),
  split: loadWarm("scenarios/examples/split-2-3.yaml", { warmUp: 15 }),
  "ha-60s": loadWarm("bench/ha-60s.yaml", { warmUp: 15 }),
  "ha-100": loadWarm("bench/ha-100.yaml", { warmUp: 3 }),
  hosted: loadWarm("examples/job-worker/books-fenced.yaml", { warmUp: 3 }),
  billing: loadWarm(BILLING, { warmUp: 5 }),
  express: loadWarm("bench/express/store.yaml", { warmUp: 15 }),
  sweep: [{ ...LONG, open: (checkout) => openSweep(checkout, BILLING) }],
  ...listServiceLoads("billing", findBilling),
  ...listServiceLoads("postgres", writePostgresService),
};

function loadSmallRun(flags) {
  return [{ ...SHORT, warmUp: 1, open: (checkout) => openCommand(checkout, ["run", SMALL, "--seed", "1", ...flags]) }];
}

function loadWarm(scenario, { warmUp }) {
  return [
    { ...SHORT, figures: ["cpuMs"], warmUp, open: (checkout) => openRunner(checkout, scenario) },
    { ...LONG, figures: ["peakMb"], open: (checkout) => openWarmMemory(checkout, scenario) },
  ];
}

/** @param prepare  Gives the scenarios of a service with late writes and of its correct form, with the components of a checkout. */
function listServiceLoads(name, prepare) {
  const load = (form, [verb, ...flags]) => {
    const open = (checkout) => {
      const command = openCommand(checkout);
      const scenario = [prepare(checkout, command.folder)[form], "--seed", "1"];
      const runStatus = form === "failing" ? 1 : 0;
      // This fills the caches on the disk.
      command.measure(["run", ...scenario], runStatus);
      return {
        ...command,
        measure: () => command.measure([verb, ...scenario, ...flags], verb === "run" ? runStatus : 0),
      };
    };
    return [{ ...LONG, open }];
  };
  return {
    [`${name}-fail`]: load("failing", ["run"]),
    // With the default limit in real time, a slower version would try fewer new seeds.
    [`${name}-shrink`]: load("failing", ["shrink", "--keep", "--measure-for", "1h"]),
    [`${name}-pass`]: load("passing", ["run"]),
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
export function openCommand(checkout, args) {
  const folder = mkdtempSync(join(tmpdir(), "faultline-bench-"));
  const file = join(folder, "usage.jsonl");
  const preload = new URL("usage.mjs", import.meta.url).href;
  // Saved bytecode has the functions that the first command called, so a shared cache would favour one side by chance.
  const caches = { XDG_CACHE_HOME: join(folder, "cache"), NODE_COMPILE_CACHE: join(folder, "compile-cache") };
  const env = { ...process.env, ...caches, NODE_OPTIONS: `--import=${preload}`, BENCH_USAGE: file };
  return {
    folder,
    measure(given = args, expectedStatus = 0) {
      const command = [join(checkout, "dist/cli/start.js"), ...given, "--json"];
      writeFileSync(file, "");
      const { status, stdout, stderr } = spawnSync(process.execPath, command, {
        cwd: folder,
        env,
        stdio: ["ignore", "pipe", "pipe"],
        maxBuffer: Infinity,
      });
      if (status !== expectedStatus) throw new Error(`${command.join(" ")} ended with exit code ${status}.\n${stderr}`);
      const usages = readFileSync(file, "utf8")
        .trimEnd()
        .split("\n")
        .map((line) => JSON.parse(line));
      const sum = (key) => usages.reduce((total, usage) => total + usage[key], 0);
      return { cpuMs: sum("cpuMs"), peakMb: sum("peakMb"), job: DESCRIBE_JOB[given[0]](JSON.parse(stdout)) };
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

/** The peak of a few runs, in a new process each time. The first process only fills the caches of bytecode for these flags. */
async function openWarmMemory(checkout, scenario) {
  const measure = async (runs = MEMORY_RUNS) => {
    const runner = await openRunner(checkout, scenario, FIXED_COLLECTIONS);
    let usage;
    for (let i = 0; i < runs; i++) usage = await runner.measure();
    runner.close();
    return usage;
  };
  await measure(1);
  return { measure, close() {} };
}

/** One seed after another in the same process, as in a sweep. */
async function openRunner(checkout, scenario, execArgv = []) {
  const child = fork(join(root, "bench/warm-runner.mjs"), [checkout, scenario], { cwd: root, execArgv });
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
