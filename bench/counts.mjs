// Compares the learned metrics `lost` and `repeated` with the audit of the generated services, whose invoices get distinctive ids.
//
//   npm run bench:counts -- [--seed SEED] [--filter WORDS]
//
// The options are those of `npm run bench:verdicts`.
import { resolve } from "node:path";
import { parseArgs } from "node:util";
import { select } from "../test/services/filter.mjs";
import { generate } from "../test/services/generate.mjs";
import { Bench } from "../test/services/measure.mjs";

const options = {
  seed: { type: "string", default: "1" },
  filter: { type: "string", default: "lost|repeated|doubled" },
};
const { seed, filter } = parseArgs({ options }).values;
const bench = new Bench(resolve(import.meta.dirname, ".."));
process.on("exit", () => bench.close());

const format = ({ lost = "–", repeated = "–" }) => `lost ${lost}, repeated ${repeated}`;
const hasCount = ({ lost = 0, repeated = 0 }) => lost + repeated > 0;
const isEqual = ({ audited, counted: { lost = 0, repeated = 0 } }) =>
  lost === audited.lost && repeated === audited.repeated;

const runs = [];
for (const planted of select(generate(seed), filter).planted) {
  const { wrong, correct } = await bench.count(planted);
  const effect = planted.service.values[4];
  console.log(
    `${planted.name} (${effect}): audit ${format(wrong.audited)}; counted ${format(wrong.counted)}; correct form ${format(correct.counted)}`,
  );
  runs.push({ wrong, correct, needsFault: planted.mistake.aim !== undefined });
}

const harmed = runs.filter(({ wrong }) => hasCount(wrong.audited));
const clean = [...new Set(runs.flatMap(({ wrong, correct }) => [wrong, correct]))].filter(
  ({ harms }) => harms.length === 0,
);
const share = (list) => `${list.filter(({ wrong }) => isEqual(wrong)).length} of ${list.length}`;
console.log(`\nMistakes that lose or repeat work, with the audit's counts: ${share(harmed)}`);
console.log(`Of those, the mistakes that need a fault: ${share(harmed.filter(({ needsFault }) => needsFault))}`);
console.log(
  `Runs with a clean audit and a count: ${clean.filter(({ counted }) => hasCount(counted)).length} of ${clean.length}`,
);
