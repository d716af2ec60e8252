// The processor time of a run with a fresh database and 500 statements, of this process and its servers together.
// `node bench/servers.mjs [SCENARIO...]`; by default those in bench/servers.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { loadScenarios } from "../dist/cli/scenario-files.js";
import { runScenario } from "../dist/index.js";

const WARM_UP = 2;
const RUNS = 10;
const TICK_MS = 10;
const named = process.argv.slice(2);

/** Processor time of a process, of its ended children and of all its running descendants, ms. */
function readCpuMs(root) {
  const all = readdirSync("/proc").flatMap((pid) => {
    try {
      const fields = readFileSync(`/proc/${pid}/stat`, "utf8")
        .replace(/^.*\) /s, "")
        .split(" ")
        .map(Number);
      return { pid: Number(pid), parent: fields[1], ticks: fields[11] + fields[12] + fields[13] + fields[14] };
    } catch {
      return [];
    }
  });
  const sum = ({ pid, ticks }) =>
    all.filter(({ parent }) => parent === pid).reduce((total, child) => total + sum(child), ticks);
  return sum(all.find(({ pid }) => pid === root)) * TICK_MS;
}

for (const scenario of await loadScenarios(
  named.length > 0
    ? named
    : [join(import.meta.dirname, "servers")].flatMap((folder) =>
        readdirSync(folder)
          .filter((name) => name.endsWith(".yaml"))
          .map((name) => join(folder, name)),
      ),
)) {
  const times = [readCpuMs(process.pid)];
  for (let seed = 1; seed <= WARM_UP + RUNS; seed++) {
    const { result } = await runScenario(scenario, { seed: String(seed) });
    if (result.exitCode !== 0) throw new Error(`${result.scenario.name} ended with ${result.outcome}.`);
    times.push(readCpuMs(process.pid));
  }
  const each = (times.at(-1) - times[WARM_UP]) / RUNS;
  console.log(`${scenario.scenario.name}: the first run ${times[1] - times[0]} ms, each later one ${each} ms`);
}
