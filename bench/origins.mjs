// `node bench/origins.mjs`: the CPU time of a warm run of billing with its records and origins, divided by that of a plain one.
// Each run has a new seed, as in the warm loads of `run.mjs`, so that none finds its long run in the cache.
import { loadFile } from "../dist/cli/scenario-files.js";
import { runScenario } from "../dist/index.js";

const WARM_UP_PAIRS = 4;
const PAIRS = 11;
const RATIO_MAX = 2.5;

const [loaded] = await loadFile("examples/billing/billing.yaml");
let seed = 0;

async function measure(options) {
  const before = process.cpuUsage();
  await runScenario(loaded, { ...options, seed: ++seed });
  const { user, system } = process.cpuUsage(before);
  return user + system;
}

const ratios = [];
for (let turn = -WARM_UP_PAIRS; turn < PAIRS; turn++) {
  const plain = await measure({});
  const withOrigins = await measure({ keepTrace: true, notesOrigins: true });
  if (turn >= 0) ratios.push(withOrigins / plain);
}
const ratio = ratios.sort((a, b) => a - b)[Math.floor(PAIRS / 2)];
console.log(`A run with origins costs ${ratio.toFixed(2)} plain ones (at most ${RATIO_MAX}).`);
if (ratio > RATIO_MAX) process.exitCode = 1;
