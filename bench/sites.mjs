// `node bench/sites.mjs`: processor time of a search's runs with 200 sites, against 20 sites at equal traffic.
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { DrawnRuns } from "../dist/search/strategies/drawn-runs.js";
import { trySeed } from "../dist/search/strategies/seed.js";
import { toLoadedScenario } from "../dist/examine/run-spec.js";
import { surveyScenario } from "../dist/examine/discovery.js";

const REQUESTS = 200;
const RUNS = 46;
const folder = mkdtempSync(join(tmpdir(), "faultline-sites-"));
const run = join(folder, "server.cjs");
writeFileSync(run, 'require("node:http").createServer((_, response) => response.end()).listen(80);');

async function prepare(sites) {
  const name = (i) => String.fromCharCode(97 + Math.floor(i / 26), 97 + (i % 26));
  const steps = Array.from({ length: REQUESTS }, (_, i) => ({ request: `POST /${name(i % sites)}`, retries: 5 }));
  const workload = [{ kind: "http", target: "http://api", rate: "100/s", until: "1s", steps }];
  const loaded = toLoadedScenario({ name: "sites", nodes: [{ name: "api", run }], workload });
  return new DrawnRuns(loaded, (await surveyScenario(loaded)).survey);
}

const searches = [await prepare(20), await prepare(200)];
const totals = [0, 0];
// The first round warms up. Each pair of runs has one seed, and so one family.
for (let seed = -10; seed < RUNS; seed++) {
  for (const i of seed % 2 === 0 ? [0, 1] : [1, 0]) {
    const before = process.cpuUsage();
    await trySeed(searches[i], { seed: `${seed + 11}`, strict: false });
    const { user, system } = process.cpuUsage(before);
    if (seed >= 0) totals[i] += (user + system) / 1_000;
  }
}
rmSync(folder, { recursive: true });
for (const [i, { space }] of searches.entries())
  console.log(`${space.survey.sites.length} sites: ${(totals[i] / RUNS).toFixed(1)} ms a run`);
console.log(`ratio ${(totals[1] / totals[0]).toFixed(2)}`);
