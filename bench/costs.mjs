// Measures whether the metrics are true, on the generated programs of `test/costs`.
//
//   npm run bench:costs -- [--set NAME] [--runs N] [--uneven] [--family NAME] [--checkout FOLDER]
//
// Any name gives a new set of programs. Each wrong value is printed with the index of its program.
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { parseArgs } from "node:util";
import { draw, FAMILIES, UNEVEN_FAMILIES } from "../test/costs/generate.mjs";
import { isFalseOutage, scoreRun, sumScores } from "../test/costs/score.mjs";

const { values } = parseArgs({
  options: {
    set: { type: "string", default: "bench" },
    runs: { type: "string", default: "420" },
    uneven: { type: "boolean", default: false },
    family: { type: "string" },
    checkout: { type: "string", default: join(import.meta.dirname, "..") },
  },
});
const { runScenario } = await import(pathToFileURL(resolve(values.checkout, "dist/index.js")).href);

const runs = [];
for (let index = 0; index < Number(values.runs); index++) {
  const { family, shape, fault, victim, config, usualGap } = draw(
    values.set,
    index,
    values.uneven ? UNEVEN_FAMILIES : FAMILIES,
  );
  if (values.family?.split(",").includes(family) === false) continue;
  const run = await scoreRun(runScenario, { set: values.set, index, isUneven: values.uneven });
  runs.push(run);
  const wrong = Object.entries(run.metrics).filter(
    ([metric, score]) => !score.isRight || (metric === "downtime" && isFalseOutage({ family, ...score })),
  );
  const program = `${shape}, ${config.arrival} every ${usualGap} ms, ${fault} ${victim}`;
  for (const [metric, { truth, measured = "not measured" }] of wrong)
    console.log(`${index} ${family} (${program}): ${metric} is ${truth}, and was measured as ${measured}`);
}

const { right, falseZeros, falseOutages } = sumScores(runs);
const format = ({ count, of }) => `${count} of ${of} (${((100 * count) / (of || 1)).toFixed(1)}%)`;
for (const [metric, share] of Object.entries(right)) console.log(`${metric} is right in ${format(share)}`);
console.log(`real outages printed as almost zero: ${format(falseZeros)}`);
console.log(`harmless faults printed as outages: ${format(falseOutages)}`);
