// `npm run bench`: every engine runs the same load in a process of its own. The processes take turns in short slices, and the time of
// the processor counts, so other work on the machine changes little. A ratio is the median over the turns. BENCH_RUNS sets their
// number. BENCH_BASE names the folder of another built checkout, whose sweep is then measured beside this one's.
import { execFileSync, fork } from "node:child_process";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";

const TURNS = Number(process.env.BENCH_RUNS ?? 15);
/** Turns until the compiler is done. */
const WARM_UP = 3;
const folder = fileURLToPath(new URL("..", import.meta.url));
const script = join(folder, "bench", "loads.mjs");

/** Engines by their label: a name of `loads.mjs`, a load and its sizes. Gates: least ratio of the first label to the second. */
const ROWS = [
  {
    name: "W1  1,000 self-rearming timers",
    engines: {
      faultline: ["faultline", "w1", 2e6],
      heap: ["heap", "w1", 4e5],
      "fake-timers": ["fake-timers", "w1", 1e5],
      "fast-check": ["fast-check", "w1", 1e5],
    },
    gates: [
      ["faultline", "fake-timers", 10],
      ["faultline", "heap", 3.5],
    ],
  },
  {
    name: "W2, W3  a mesh of 5 and of 100 nodes, a message to each other node every 50 ms, latency 1–10 ms",
    engines: {
      faultline: ["faultline", "mesh", 5, 2000],
      "fake-timers": ["fake-timers", "mesh", 5, 200],
      "100 nodes": ["faultline", "mesh", 100, 5],
    },
    gates: [
      ["faultline", "fake-timers", 4, 6],
      ["100 nodes", "faultline", 1 / 2, 1 / 1.3],
    ],
  },
  {
    name: "HA  5 ha-nodes, 3 clients, 60 virtual s, all checkers",
    engines: { faultline: ["faultline", "ha"], unchecked: ["faultline", "unchecked"] },
    // The compiler works through the first 50 runs, and single runs differ by a tenth.
    turns: { warmUp: 60, counted: 4 * TURNS },
    checkersPercentMax: 30,
    msMax: 50,
  },
  {
    name: "SW  a sweep of split-2-3 in one worker, all checkers",
    engines: { faultline: ["faultline", "sweep", 5] },
    perSecondMin: 25,
  },
  {
    name: "1K  1,000 ha-nodes start and elect, all checkers; one cold run",
    engines: { faultline: ["faultline", "large"] },
    turns: { warmUp: 0, counted: 1 },
    msMax: 60_000,
  },
];

function median(values) {
  return values.toSorted((x, y) => x - y)[Math.floor(values.length / 2)];
}

/** A process that measures once for each turn. */
function start(args) {
  const child = fork(script, args.map(String));
  child.once("exit", (code) => {
    if (code !== 0) process.exit(1);
  });
  return {
    turn: () =>
      new Promise((resolve) => {
        child.once("message", resolve);
        child.send("turn");
      }),
    end: () => child.disconnect(),
  };
}

/** @returns the results of each engine, by turn. */
async function measure(engines, { warmUp, counted } = { warmUp: WARM_UP, counted: TURNS }) {
  const all = Object.entries(engines).map(([label, args]) => ({ label, results: [], ...start(args) }));
  for (let turn = -warmUp; turn < counted; turn++)
    for (const engine of all) {
      const result = await engine.turn();
      if (turn >= 0) engine.results.push(result);
    }
  for (const engine of all) engine.end();
  return Object.fromEntries(all.map(({ label, results }) => [label, results]));
}

function ratio(results, one, other) {
  return median(results[one].map(({ perSecond }, turn) => perSecond / results[other][turn].perSecond));
}

const rate = (perSecond) => (perSecond > 1e5 ? `${(perSecond / 1e6).toFixed(2)} M/s` : `${perSecond.toFixed(2)} /s`);
const word = (isMet) => (isMet ? "met" : "NOT MET");

console.log(`Node ${process.version}, medians of ${TURNS} turns, events for each second of processor time\n`);
for (const { name, engines, turns, gates = [], msMax, checkersPercentMax, perSecondMin } of ROWS) {
  const results = await measure(engines, turns);
  console.log(name);
  for (const [label, list] of Object.entries(results))
    console.log(`  ${label.padEnd(12)} ${rate(median(list.map(({ perSecond }) => perSecond))).padStart(12)}`);
  for (const [one, other, least, aim] of gates) {
    const got = ratio(results, one, other);
    if (got < least) process.exitCode = 1;
    const aimed = aim === undefined ? "" : `, aim ${aim.toFixed(2)} ${word(got >= aim)}`;
    console.log(`  ${one} / ${other}: ${got.toFixed(2)} (gate ${least.toFixed(2)} ${word(got >= least)}${aimed})`);
  }
  if (msMax !== undefined) {
    const ms = median(results.faultline.map((result) => result.ms));
    console.log(`  one run took ${ms.toFixed(0)} ms (aim ${msMax} ms ${word(ms <= msMax)})`);
  }
  if (checkersPercentMax !== undefined) {
    const percent = 100 * (1 - ratio(results, "faultline", "unchecked"));
    console.log(
      `  checkers cost ${percent.toFixed(0)} % of it (aim ${checkersPercentMax} % ${word(percent <= checkersPercentMax)})`,
    );
  }
  if (perSecondMin !== undefined) {
    const seeds = median(results.faultline.map(({ perSecond }) => perSecond));
    console.log(`  ${seeds.toFixed(1)} seeds/s a worker (aim ${perSecondMin} ${word(seeds >= perSecondMin)})`);
  }
  console.log();
}

/** Seeds a second of a checkout's sweep, in a new process: an older one measures once. */
function sweepOf(checkout) {
  const clock = new URL("processor-time.mjs", import.meta.url).href;
  const args = ["--import", clock, join(checkout, "bench", "loads.mjs"), "faultline", "sweep", "20"];
  const out = execFileSync(process.execPath, args, { encoding: "utf8", stdio: ["ignore", "pipe", "inherit"] });
  return JSON.parse(out.trim().split("\n").at(-1)).perSecond;
}

const { BENCH_BASE } = process.env;
if (BENCH_BASE !== undefined) {
  const pairs = Array.from({ length: 3 }, () => [sweepOf(folder), sweepOf(resolve(BENCH_BASE))]);
  const [own, base] = [0, 1].map((i) => median(pairs.map((pair) => pair[i])));
  const times = median(pairs.map(([ours, theirs]) => ours / theirs));
  console.log(
    `SW beside ${BENCH_BASE}: ${own.toFixed(1)} and ${base.toFixed(1)} seeds/s, ${times.toFixed(2)} × as fast`,
  );
}
