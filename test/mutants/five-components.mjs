// `node test/mutants/five-components.mjs [SEEDS]`: the scenario with all five components fails at every seed with a mutant in any of them.
import { isMain, spread } from "../pool.mjs";
import { catalogue, runnerOf, violatedBy, withBug } from "./mutate.mjs";

const SCENARIO = "scenarios/examples/five-components.yaml";
const MUTANTS = { detector: "B37", fencer: "A42", lock: "A53", breaker: "B69", hlc: "B73" };

if (isMain(import.meta.url)) process.exitCode = (await main(process.argv.slice(2))) ? 0 : 1;

/** @returns {Promise<boolean>} true if each mutant broke one of its own rules at every seed. */
export async function main([seeds = "3"]) {
  const tasks = Object.entries(MUTANTS).map(([component, id]) => ({ component, id, seeds: Number(seeds) }));
  let isGood = true;
  await spread(import.meta.url, work, tasks, ({ title, missed }, { component }) => {
    isGood &&= missed.length === 0;
    const result = missed.length === 0 ? `caught at all ${seeds} seeds` : `missed at seed ${missed.join(", ")}`;
    console.log(`${missed.length === 0 ? "✓" : "✗"} ${component}, ${title}: ${result}`);
  });
  return isGood;
}

export async function work({ id, seeds }) {
  const { title, caughtBy } = catalogue.find((one) => one.id === id);
  const run = await runnerOf(withBug(id));
  const missed = [];
  for (let seed = 1; seed <= seeds; seed++) {
    const result = await run(SCENARIO, seed);
    if (result.exitCode !== 1 || !violatedBy(result).some((rule) => caughtBy.includes(rule))) missed.push(seed);
  }
  return { title, missed };
}
