// `node test/simulations.mjs [PART …]`: the phases `regress`, `mutants` and `soak` of CI, in one pool of workers. It prints the time of each part.
import { spawnSync } from "node:child_process";
import { main as explore } from "./mutants/explore.mjs";
import { main as incidents } from "./mutants/incidents.mjs";
import { main as five } from "./mutants/five-components.mjs";
import { main as judges } from "./mutants/judges.mjs";
import { main as promises } from "./mutants/promises.mjs";
import { main as mutants } from "./mutants/run.mjs";
import { main as why } from "./mutants/why.mjs";
import { regress } from "./regress/run.mjs";
import { main as soak } from "./soak/run.mjs";

const ACCEPTED = ["scenarios/partitions", "scenarios/clocks", "scenarios/poc-5", "scenarios/suites"];

/** The build's own code runs first: mutants then share it in its optimised form. */
const PARTS = {
  regress: ["every scenario at fixed seeds, and the kept failures", async () => (await regress([])) === 0],
  accepted: [
    "our scenarios against their accepted results",
    async () =>
      spawnSync(process.execPath, ["dist/cli/start.js", "run", ...ACCEPTED, "--reporter", "dot", "--no-report"], {
        stdio: "inherit",
      }).status === 0,
  ],
  mutants: ["planted bugs, each under written faults", () => mutants([])],
  judges: ["mutants of the judges, each with the test that must catch it", () => judges([])],
  promises: ["a bug against each promise of the components, all in one build", () => promises([])],
  five: ["one mutant in each of the five components, in the scenario that has them all", () => five([])],
  incidents: ["mutants of the fence and the breaker, each in a built-in incident", () => incidents()],
  explore: ["planted bugs under random faults, and the failures shrunk from them", () => explore([])],
  why: ["the causes that are shown for planted bugs", () => why([])],
  soak: ["soak of all areas, CI tier", () => soak(["--ci"])],
};

const names = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(PARTS);
const unknown = names.find((name) => !Object.hasOwn(PARTS, name));
if (unknown !== undefined) throw new Error(`Unknown part "${unknown}"; expected ${Object.keys(PARTS).join(", ")}.`);

const summary = [];
for (const name of names) {
  const [title, run] = PARTS[name];
  console.log(`\n-- ${title}`);
  const startedAt = performance.now();
  const isGood = await run().catch((error) => console.log(error));
  if (!isGood) process.exitCode = 1;
  summary.push(`${isGood ? "✓" : "✗"} ${((performance.now() - startedAt) / 1_000).toFixed(0).padStart(4)} s  ${title}`);
}
console.log(`\n${summary.join("\n")}`);
