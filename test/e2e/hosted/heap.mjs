// Prints the heap after some of many runs in one process, in MB.
import { hosted, registerProgram, runScenario } from "../../../dist/index.js";

const [file, runs] = process.argv.slice(2);
const RUNS = Number(runs);
const LOOKED_AT = [1, 2, 3, 4].map((quarter) => (quarter * RUNS) / 4);

const program = registerProgram(hosted({ run: file, env: { ID: "{id}" } }));
const scenario = { name: "heap", nodes: [{ program: program.name, count: 2 }], duration: "200ms" };
const heaps = [];
const digests = new Set();
for (let run = 1; run <= RUNS; run++) {
  const { result } = await runScenario(scenario, { seed: "1" });
  if (result.error !== undefined || (result.errors ?? []).length > 0)
    throw new Error(JSON.stringify(result, undefined, 2));
  digests.add(result.digest);
  if (!LOOKED_AT.includes(run)) continue;
  globalThis.gc();
  globalThis.gc();
  heaps.push(process.memoryUsage().heapUsed / 1_000_000);
}
console.log(JSON.stringify({ heaps, digests: digests.size }));
