// `node test/mutants/incidents.mjs`: the built-in incidents of our clusters catch a mutant of the fence, and one of the breaker.
import { join } from "node:path";
import { isMain, spread } from "../pool.mjs";
import { catalogue, root, violatedBy, withBug } from "./mutate.mjs";

const TASKS = [
  { id: "A42", scenario: "scenarios/suites/ha-node.yaml", row: "the leader of db is isolated" },
  { id: "B69", scenario: "scenarios/suites/pos-adapter.yaml", row: "ofd fails" },
];

if (isMain(import.meta.url)) process.exitCode = (await main()) ? 0 : 1;

/** @returns {Promise<boolean>} true if each mutant broke one of its own rules at the first timing of its row. */
export async function main() {
  let isGood = true;
  await spread(import.meta.url, work, TASKS, ({ title, isCaught, reason }, { row }) => {
    isGood &&= isCaught;
    console.log(`${isCaught ? "✓" : "✗"} ${title}, in "${row}": ${reason}`);
  });
  return isGood;
}

export async function work({ id, scenario, row }) {
  const { title, caughtBy } = catalogue.find((mutant) => mutant.id === id);
  const load = withBug(id);
  const [loaded] = await (await load("cli/scenario-files.js")).loadScenarios([join(root, scenario)]);
  const doJob = (await load("suite/suite-jobs.js")).createLocalJobs(loaded, new AbortController().signal);
  const { rows, survey } = await doJob("plan", { hasIncidents: true });
  const job = { row: rows.find(({ name }) => name === row), timing: 1, survey, known: [], confirmed: [] };
  const { outcome, written } = await doJob("timing", job);
  const { result } = await doJob("timeline", { written, seed: outcome.seed, output: undefined });
  const isCaught = outcome.verdict === "failed" && violatedBy(result).some((rule) => caughtBy.includes(rule));
  return { title, isCaught, reason: outcome.reason ?? outcome.verdict };
}
