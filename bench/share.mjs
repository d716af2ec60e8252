// `npm run bench:share [-- SCENARIO …]`: whose code the main thread runs in a warm run, by the samples of a CPU profile.
// A sample belongs to the script of its innermost frame. What Node.js does for a call of Faultline therefore counts as Node.js.
import { Session } from "node:inspector/promises";
import { loadFile } from "../dist/cli/scenario-files.js";
import { runScenario } from "../dist/index.js";

const WARM_UP_RUNS = 5;
const RUNS = 15;
const DIST = new URL("../dist/", import.meta.url).href;
/** What a program imports from `faultline/components`. */
const COMPONENTS = /^(components|ports\/defaults|packages\/zod)\//;

function nameOwner({ url, functionName }) {
  if (functionName === "(garbage collector)") return "garbage collector";
  if (url.startsWith("node:")) return "Node.js";
  if (url.startsWith(DIST)) return COMPONENTS.test(url.slice(DIST.length)) ? "program and packages" : "Faultline";
  return /^(file:|\/)/.test(url) ? "program and packages" : undefined;
}

/** A frame without a file, such as a built-in function or WebAssembly, belongs to its caller. */
function countSamples({ nodes }) {
  const byId = new Map(nodes.map((node) => [node.id, node]));
  const counts = new Map();
  const visit = ({ callFrame, hitCount = 0, children = [] }, caller) => {
    if (callFrame.functionName === "(idle)") return;
    const owner = nameOwner(callFrame) ?? caller;
    counts.set(owner, (counts.get(owner) ?? 0) + hitCount);
    for (const id of children) visit(byId.get(id), owner);
  };
  visit(nodes[0], "Node.js");
  return counts;
}

const session = new Session();
session.connect();
await session.post("Profiler.enable");
const files =
  process.argv.length > 2 ? process.argv.slice(2) : ["examples/billing/billing.yaml", "bench/express/store.yaml"];
for (const file of files) {
  const [loaded] = await loadFile(file);
  for (let seed = 1; seed <= WARM_UP_RUNS + RUNS; seed++) {
    if (seed === WARM_UP_RUNS + 1) await session.post("Profiler.start");
    await runScenario(loaded, { seed: String(seed), keepTrace: false, strict: false });
  }
  const counts = [...countSamples((await session.post("Profiler.stop")).profile)].toSorted(([, a], [, b]) => b - a);
  const total = counts.reduce((sum, [, count]) => sum + count, 0);
  console.log(
    `${file}: ${counts.map(([owner, count]) => `${owner} ${Math.round((100 * count) / total)} %`).join(", ")}`,
  );
}
