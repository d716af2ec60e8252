// `npm run bench:alternatives [-- --seeds 100]`: the CPU time of one election in Faultline, as real processes, and on fake timers.
// Each figure is that of one run of 60 s, with its share of the start of all processes.
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { PLAN } from "./election/election.mjs";
import { runRealProcesses } from "./election/real-processes.mjs";
import { openCommand } from "./loads.mjs";

const seeds = Number(parseArgs({ options: { seeds: { type: "string", default: "100" } } }).values.seeds);
/** The requests of one run. */
const EXCHANGES = 846;
const findFile = (name) => join(import.meta.dirname, "election", name);

function createScenario(wire) {
  const run = findFile("peer.mjs");
  const groups = [
    ["n1", "n2"],
    ["n3", "n4", "n5"],
  ];
  return {
    name: wire,
    nodes: [
      { name: "n", count: 5, run, env: { ID: "{id}", PEERS: "{peers}", WIRE: wire } },
      { name: "user", run, env: { ID: "client", PEERS: groups.flat().join(), WIRE: wire } },
    ],
    faults: [{ kind: "partition", shape: "split", groups, at: `${PLAN.cutAtMs}ms`, until: `${PLAN.healAtMs}ms` }],
    duration: `${PLAN.endAtMs}ms`,
  };
}

function measureSweep(wire) {
  const command = openCommand(join(import.meta.dirname, ".."));
  writeFileSync(join(command.folder, "election.yaml"), JSON.stringify(createScenario(wire)));
  const sweep = (count) => command.measure(["sweep", "election.yaml", "--seeds", `1..${count}`, "--workers", "1"]);
  // This fills the caches of bytecode on the disk.
  sweep(1);
  const { cpuMs } = sweep(seeds);
  command.close();
  return cpuMs / 1_000 / seeds;
}

/** The exchanges of the same number of runs, in one process and without any simulator. */
function measureLimit(wire) {
  // limit.mjs measures ten parts, each with rounds of four exchanges.
  const count = 40 * Math.ceil((seeds * EXCHANGES) / 40);
  const { all } = JSON.parse(execFileSync(process.execPath, [findFile("limit.mjs"), wire, String(count)]));
  return (all * EXCHANGES) / 1e6;
}

const fake = Number(execFileSync(process.execPath, [findFile("fake-timers.mjs"), String(seeds)])) / seeds;
console.log(`CPU seconds for one run, on Node ${process.version}\nfake timers: ${fake.toFixed(4)}`);
for (const wire of ["fetch", "http", "tcp"]) {
  const real = await runRealProcesses(wire);
  const own = measureSweep(wire);
  const limit = measureLimit(wire);
  const ratios = `${(real / own).toFixed(1)} times less than real processes, ${(own / fake).toFixed(1)} times more than fake timers`;
  console.log(`${wire}: real processes ${real.toFixed(2)}, Faultline ${own.toFixed(3)}; ${ratios}`);
  console.log(`  Node's own stack alone ${limit.toFixed(3)}; Faultline needs ${(own / limit).toFixed(2)} times that`);
}
