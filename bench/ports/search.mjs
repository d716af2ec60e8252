// `MISTAKE=NAME node search.mjs harness|on-ports SERIES SECONDS`: runs seeds until one fails or the CPU time is over, and prints JSON.
import { Invariants } from "./invariants.mjs";
import { drawStorm } from "./storm.mjs";

const SEEDS_OF_A_SERIES = 1_000_000;
const [simulator, series, secondsMax] = process.argv.slice(2);
const { runSeed } = await import(`./${simulator}.mjs`);
// Among three nodes, one further vote is already a majority.
const ids = Array.from({ length: process.env.MISTAKE === "vote-counted-twice" ? 5 : 3 }, (_, i) => `n${i + 1}`);

function readCpuSeconds() {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}

let runs = 0;
let steps = 0;
let failure;
while (failure === undefined && readCpuSeconds() < Number(secondsMax)) {
  const seed = Number(series) * SEEDS_OF_A_SERIES + ++runs;
  const invariants = new Invariants();
  failure = await runSeed({ seed, ids, storm: drawStorm(seed, ids), invariants });
  steps += invariants.steps;
}
console.log(JSON.stringify({ runs, steps, seconds: readCpuSeconds(), failure }));
