// `node test/database-storms/run.mjs [SEEDS]`: so many storms, by default 500, find nothing in the database. One of the first 500
// finds the second cluster that the database founded in 0.13.0.
import { generatePlan } from "../../dist/examine/draw-faults.js";
import { runScenario } from "../../dist/examine/examine.js";
import { toLoadedScenario } from "../../dist/examine/run-spec.js";
import { addMutant } from "../mutants/hooks.mjs";
import { clean, withBug } from "../mutants/mutate.mjs";
import { createScenario } from "./scenario.mjs";

const FOUNDING = "programs/sql-node/founding.ts";

/** Nodes without data stop waiting for a silent peer. */
const SECOND_CLUSTER = {
  id: "secondCluster",
  changes: [
    { file: FOUNDING, find: "(isFirstStart && !awaited.includes(peer))", replace: "!awaited.includes(peer)" },
    {
      file: FOUNDING,
      find: " && (silent.length === 0 || situation.isFirstStart || origin.restoredAtMs > 0)",
      replace: "",
    },
  ],
};

const SEEDS_MAX = 500;
const SEEDS = Number(process.argv[2] ?? SEEDS_MAX);

addMutant(SECOND_CLUSTER);
const ofMutant = await findFailure(withBug(SECOND_CLUSTER.id), SEEDS_MAX);
console.log(`With the bug: ${ofMutant?.text ?? `nothing in ${SEEDS_MAX} storms`}`);
const ofBuild = await findFailure(clean, SEEDS);
console.log(`Without it: ${ofBuild?.text ?? `nothing in ${SEEDS} storms`}`);
process.exitCode = ofMutant?.rules.includes("one-cluster") && ofBuild === undefined ? 0 : 1;

/** @returns the first storm that does not pass. */
async function findFailure(from, seedsMax) {
  const { sqlNode } = await from("programs/sql-node/sql-node.js");
  const loaded = toLoadedScenario(createScenario(sqlNode));
  for (let number = 1; number <= seedsMax; number++) {
    const seed = String(number);
    const { result } = await runScenario(await generatePlan(loaded, seed), { seed, keepTrace: false, strict: false });
    if (result.outcome === "holds") continue;
    const rules = result.verdicts.filter(({ verdict }) => verdict === "violated").map(({ checker }) => checker);
    return { rules, text: `seed ${seed} → ${rules.join(", ") || (result.error?.message ?? result.outcome)}` };
  }
  return undefined;
}
