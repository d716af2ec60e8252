// Searches the stores of stores.cjs. Each mistake must be found, and each fix must pass, both as `run` and as `command`.
//
//   node test/stores/measure.mjs [STORE …] [--as run,command] [--only mistakes|fixes] [--from 1] [--runs 60]
import { parseArgs } from "node:util";
import { toLoadedScenario } from "../../dist/examine/run-spec.js";
import { sweep } from "../../dist/search/sweep/sweep.js";
import { describeStore, STORES } from "./scenario.mjs";

const { values: flags, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    as: { type: "string", default: "run,command" },
    only: { type: "string" },
    runs: { type: "string", default: "60" },
    from: { type: "string", default: "1" },
  },
});

async function search(store, { as, fixed }) {
  const loaded = toLoadedScenario(describeStore(store, { as, fixed }));
  const seeds = `${flags.from}..${flags.runs}`;
  const { failures, undecided = [] } = await sweep([loaded], { plans: "search", seeds, bail: 1, workers: 1 });
  const [first] = [...failures, ...undecided];
  const isRight = fixed ? first === undefined : failures.length > 0;
  const outcome = first === undefined ? `passes ${seeds}` : `seed ${first.seed}: ${first.message.slice(0, 110)}`;
  console.log(`${isRight ? "✓" : "✗"} ${store.padEnd(38)} ${as.padEnd(8)} ${fixed ? "fix    " : "mistake"} ${outcome}`);
  return isRight;
}

const versions = { mistakes: [false], fixes: [true] }[flags.only] ?? [false, true];
let isAllRight = true;
for (const store of positionals.length > 0 ? positionals : Object.keys(STORES))
  for (const as of flags.as.split(","))
    for (const fixed of versions) isAllRight = (await search(store, { as, fixed })) && isAllRight;
process.exit(isAllRight ? 0 : 1);
