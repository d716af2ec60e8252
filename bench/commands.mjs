// `npm run bench:commands [-- --runs 3] [SCENARIO...]`: virtual seconds for each processor second, for nodes with `command`.
// The processor time is that of this process and of all guests, with their boots. A first run warms up, and is not counted.
import { readdirSync, readFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { loadScenarios } from "../dist/cli/scenario-files.js";
import { runScenario } from "../dist/examine/examine.js";

const EXAMPLES = ["etcd/cluster", "python/synced", "postgres/synchronous"];
const TICKS_PER_SECOND = 100;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { runs: { type: "string", default: "3" } },
});
const runs = Number(values.runs);
const paths = positionals.length > 0 ? positionals : EXAMPLES.map((name) => `examples/commands/${name}.yaml`);

/** The fork servers are children of this process, and have waited for every guest. */
function readGuestSeconds() {
  const forkServers = readdirSync("/proc/self/task").flatMap((task) =>
    readFileSync(`/proc/self/task/${task}/children`, "utf8").split(" ").filter(Boolean),
  );
  let ticks = 0;
  for (const pid of forkServers) {
    // After the name come the fields from 3 on. 16 and 17 are the times of its children.
    const fields = readFileSync(`/proc/${pid}/stat`, "utf8").split(") ")[1].split(" ");
    ticks += Number(fields[16 - 3]) + Number(fields[17 - 3]);
  }
  return ticks / TICKS_PER_SECOND;
}

for (const loaded of await loadScenarios(paths)) {
  await runScenario(loaded, { seed: "0" });
  const ownBefore = process.cpuUsage();
  const guestsBefore = readGuestSeconds();
  let virtual = 0;
  for (let seed = 1; seed <= runs; seed++) {
    const { result } = await runScenario(loaded, { seed: String(seed) });
    if (result.error !== undefined) throw new Error(result.error.message);
    virtual += result.endTime / 1e6;
  }
  const { user, system } = process.cpuUsage(ownBefore);
  const own = (user + system) / 1e6;
  const guests = readGuestSeconds() - guestsBefore;
  const parts = `a run takes ${(own / runs).toFixed(2)} s in Faultline and ${(guests / runs).toFixed(2)} s in its guests`;
  console.log(
    `${loaded.scenario.name}: ${(virtual / (own + guests)).toFixed(1)} virtual s for each processor s; ${parts}`,
  );
}
