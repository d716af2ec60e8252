// `node --single-threaded bench/metrics.mjs [SCENARIO]`: the CPU time of a sweep, paired with the same sweep without the meters of the packs. Needs dist/.
import { loadScenarios } from "../dist/cli/scenario-files.js";
import { sweepScenario } from "../dist/index.js";

const WARM_UP = 15;
const PAIRS = 60;
const [path = "scenarios/timeouts/election.yaml"] = process.argv.slice(2);
const [{ matrix: _, ...measured }] = await loadScenarios([path]);
const { catalog } = measured.scenario;
const packs = catalog.packs.map((pack) => ({ ...pack, meters: [] }));
const bare = { ...measured, scenario: { ...measured.scenario, catalog: { ...catalog, packs } } };

async function measureCpu(loaded, seed) {
  const before = process.cpuUsage();
  await sweepScenario(loaded, { seeds: String(seed) });
  const { user, system } = process.cpuUsage(before);
  return user + system;
}

// The first pairs only warm up. Each side runs first once, since the second run of a seed is the quicker one.
const total = { withMeters: 0, without: 0 };
for (let seed = 1; seed <= WARM_UP + PAIRS; seed++)
  for (const side of ["withMeters", "without", "without", "withMeters"]) {
    const cpu = await measureCpu(side === "without" ? bare : measured, seed);
    if (seed > WARM_UP) total[side] += cpu;
  }
console.log(`${path}: ${(total.withMeters / total.without).toFixed(3)} times the CPU time with meters`);
