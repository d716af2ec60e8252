// `node test/mutants/compare.mjs [sweep|explore] [B01 …]`: the mutants that `sweep` and `explore` find in scenarios/random, with 17 seeds for
// each of its scenarios. SEEDS sets another range. Takes about ten minutes.
import { join } from "node:path";
import { isMain, spread } from "../pool.mjs";
import { catalogue, root, withBug } from "./mutate.mjs";

const SEEDS = process.env.SEEDS ?? "1..17";
const PLANS = { sweep: "scenario", explore: "search" };

if (isMain(import.meta.url)) await main(process.argv.slice(2));

async function main(args) {
  const pick = (all) => (all.some((one) => args.includes(one)) ? all.filter((one) => args.includes(one)) : all);
  const ids = pick(catalogue.map(({ id }) => id));
  for (const verb of pick(Object.keys(PLANS))) {
    const missed = [];
    const tasks = ids.map((id) => ({ id, verb }));
    await spread(import.meta.url, hunt, tasks, (found, { id }) => {
      if (found === undefined) missed.push(id);
      console.log(`${verb} ${id} ${found ?? "missed"}`);
    });
    console.log(`${verb} finds ${ids.length - missed.length} of ${ids.length}; it misses ${missed.join(" ")}`);
  }
}

/** @returns the first failure, or `undefined`. */
export async function hunt({ id, verb }) {
  const from = withBug(id);
  const { loadScenarios } = await from("cli/scenario-files.js");
  const { sweep } = await from("index.js");
  const scenarios = await loadScenarios([join(root, "scenarios/random")]);
  // The scenario of the mutant's own programs comes first, which saves time and changes no run.
  const { scenario: own } = (await loadScenarios([join(root, catalogue.find((one) => one.id === id).scenario)]))[0];
  const isAlike = ({ scenario }) => Number(scenario.nodes[0].program === own.nodes[0].program);
  for (const one of scenarios.toSorted((a, b) => isAlike(b) - isAlike(a))) {
    const { failures } = await sweep([one], { seeds: SEEDS, plans: PLANS[verb], bail: 1 });
    const [first] = failures;
    if (first !== undefined) return `${one.scenario.name} seed ${first.seed} ${first.what[0]}`;
  }
  return undefined;
}
