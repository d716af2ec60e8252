// A child of `loads.mjs`: `warm-runner.mjs CHECKOUT SCENARIO`. For each message it runs the next seed, and answers with its CPU time and the peak memory so far.
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { describeRun } from "./jobs.mjs";

const [checkout, file] = process.argv.slice(2);
const load = (path) => import(pathToFileURL(join(checkout, "dist", path)).href);
const { runScenario } = await load("index.js");
const { loadFile } = await load("cli/scenario-files.js");
const [loaded] = await loadFile(file);

let seed = 0;
process.on("message", async () => {
  const before = process.cpuUsage();
  const { result } = await runScenario(loaded, { seed: String(++seed), keepTrace: false, strict: false });
  const { user, system } = process.cpuUsage(before);
  if (result.exitCode !== 0) throw new Error(`${file} ended with exit code ${result.exitCode} at seed ${seed}.`);
  const peakMb = process.resourceUsage().maxRSS / 1_024;
  process.send({ cpuMs: (user + system) / 1_000, peakMb, job: describeRun(result) });
});
process.send("ready");
