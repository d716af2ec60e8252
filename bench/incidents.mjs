// `node bench/incidents.mjs SCENARIO [ROWS]`: the CPU time of the first timing of each row of a suite, and what the rules add to it.
// Each timing is paired with the same run under only the rule for crashes. Needs dist/.
import { readProcessorSeconds } from "./tree-seconds.mjs";

const load = (path) => import(new URL(`../dist/${path}.js`, import.meta.url).href);
await load("catalog/all-packs");
const { loadFile } = await load("cli/scenario-files");
const { recheck } = await load("plans/generate-plan");
const { runScenario } = await load("examine/examine");
const { createLocalJobs } = await load("suite/suite-jobs");

async function measure(work) {
  const before = readProcessorSeconds();
  return { value: await work(), seconds: readProcessorSeconds() - before };
}

const [path, count = Infinity] = process.argv.slice(2);
const [loaded] = await loadFile(path);
const doJob = createLocalJobs(loaded, new AbortController().signal);
const { rows, survey } = await doJob("plan", { hasIncidents: true });
const ratios = [];
for (const [index, row] of rows
  .filter(({ timings }) => timings > 0)
  .slice(0, Number(count))
  .entries()) {
  const { value, seconds } = await measure(() => doJob("timing", { row, survey, timing: 1, known: [], confirmed: [] }));
  const { seed, verdict } = value.outcome;
  if (index === 0) console.log(`${readProcessorSeconds().toFixed(1)} s until the first row`);
  console.log(`${seconds.toFixed(1)} s  ${row.name}: ${verdict}`);
  if (verdict !== "passed") continue;
  const bare = recheck(loaded, { ...value.written, checks: ["no-uncaught-exception"] });
  const other = await measure(() => runScenario(bare, { seed, createOtherRuns: undefined }));
  // The first timing also makes the baseline and the control of all others.
  if (index > 0) ratios.push(seconds / other.seconds);
}
console.log(
  `with rules / without: ${ratios
    .toSorted((a, b) => a - b)
    .map((ratio) => ratio.toFixed(2))
    .join(" ")}`,
);
process.exit(0);
