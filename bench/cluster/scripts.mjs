// `node scripts.mjs CHECKOUT`: the scripts of five tests, without a test runner. It prints their CPU time and their outcomes as JSON.
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { PEERS } from "./scenarios.mjs";

const { simulate } = await import(pathToFileURL(join(process.argv[2], "dist/index.js")).href);
const before = process.cpuUsage();
const job = [];
for (const seconds of [8, 9, 10, 11, 12]) {
  const script = async (sim) => {
    await sim.sleep("8s");
    sim.isolate(await sim.until(() => sim.leader()));
    await sim.sleep(`${seconds}s`);
    sim.heal();
    await sim.sleep("5s");
  };
  await simulate(PEERS, script, { onRun: ({ result }) => void job.push([result.outcome, result.endTime]) });
}
const { user, system } = process.cpuUsage(before);
console.log(JSON.stringify({ cpuMs: (user + system) / 1_000, job }));
