// `node test/mutants/compare.mjs [--seconds 6] [--series 3] [--verb sweep] [--checkout FOLDER] [B01 …]`: the mutants that a search finds in
// scenarios/random, with equal processor time for each. `--checkout` names a built checkout to measure, by default this one.
// One series is noisy by two mutants or more, so compare the sums. A checkout takes about ten minutes.
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { parseArgs } from "node:util";
import { isMain, spread } from "../pool.mjs";
import { catalogue, root } from "./mutate.mjs";

const PLANS = { sweep: "scenario", explore: "search" };
/** So many seeds that only the time ends a search, as under `--for`. */
const SEEDS_IN_SERIES = 1_000_000;

if (isMain(import.meta.url)) await main();

async function main() {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      seconds: { type: "string", default: "6" },
      series: { type: "string", default: "3" },
      verb: { type: "string", default: "explore" },
      checkout: { type: "string", default: root },
    },
  });
  const ids = positionals.length > 0 ? positionals : catalogue.map(({ id }) => id);
  const settings = { verb: values.verb, seconds: Number(values.seconds), series: Number(values.series) };
  const { checkout } = values;
  const counts = Array(settings.series).fill(0);
  const tasks = ids.map((id) => ({ ...settings, id, checkout: resolve(checkout) }));
  await spread(import.meta.url, hunt, tasks, (times, { id }) => {
    for (const [series, time] of times.entries()) if (time !== undefined) counts[series]++;
    console.log(`${id} ${times.map((time) => (time === undefined ? "missed" : `${time.toFixed(1)} s`)).join(", ")}`);
  });
  console.log(`${checkout}: ${values.verb} finds ${counts.join(", ")} of ${ids.length}`);
}

/** @returns for each series the processor seconds until the first failure, or `undefined`. */
export async function hunt({ id, checkout, verb, seconds, series }) {
  // Each checkout plants the bug by its own catalogue, which matches its source.
  const tools = await import(pathToFileURL(join(checkout, "test/mutants/mutate.mjs")).href);
  const from = tools.withBug(id);
  const { loadScenarios } = await from("cli/scenario-files.js");
  const { sweep } = await from("index.js");
  const [own] = await loadScenarios([join(checkout, tools.catalogue.find((one) => one.id === id).scenario)]);
  const folder = join(checkout, "scenarios/random");
  const all = await loadScenarios([folder]);
  const alike = all.filter(({ scenario }) => scenario.nodes[0].program === own.scenario.nodes[0].program);
  const scenarios = alike.length > 0 ? alike : all;
  // The mutant's modules are compiled in its first runs, which is no cost of the search.
  await sweep(scenarios.slice(0, 1), { seeds: "1", plans: PLANS[verb] });

  const times = [];
  for (let i = 0; i < series; i++) {
    const start = readProcessorSeconds();
    const timeUp = new globalThis.AbortController();
    const { failures } = await sweep(scenarios, {
      seeds: `${i * SEEDS_IN_SERIES + 1}..${(i + 1) * SEEDS_IN_SERIES}`,
      plans: PLANS[verb],
      bail: 1,
      signal: timeUp.signal,
      onRun: () => {
        if (readProcessorSeconds() - start > seconds) timeUp.abort();
      },
    });
    const time = readProcessorSeconds() - start;
    const isFound = failures.length > 0 && (await holdsWithoutBug(failures[0]));
    times.push(isFound ? time : undefined);
  }
  return times;

  /** A seed on which the unchanged components fail too would otherwise count for every mutant. */
  async function holdsWithoutBug({ seed }) {
    const unchanged = await (await tools.clean("cli/scenario-files.js")).loadScenarios([folder]);
    const same = unchanged.filter((_, i) => scenarios.includes(all[i]));
    const { failures } = await (
      await tools.clean("index.js")
    ).sweep(same, { seeds: `${seed}..${seed}`, plans: PLANS[verb] });
    if (failures.length > 0) console.log(`${id}: seed ${seed} fails without the bug too: ${failures[0].message}`);
    return failures.length === 0;
  }
}

function readProcessorSeconds() {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}
