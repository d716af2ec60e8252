// The metamorphic test of verdicts: changes that are irrelevant to a bug must leave the verdicts of a broken program and of its fix as they are.
//
//   node test/verdicts/metamorphic/run.mjs [PAIR …]     one random combination of changes for each pair, or for the named ones
//     --runs N      N combinations, of pairs that are drawn by their weight
//     --seed S      the seed of fast-check
//     --shard I/N   only each Nth of these combinations, from the Ith on
//     --plain       without any change, to try a new pair
//     --changes J   with these changes and with `--seed` as the seed of the run, to repeat a wrong verdict
//     --shrink      removes from a wrong combination each change that it does not need
import { parseArgs } from "node:util";
import * as fc from "fast-check";
import { changesArbitrary, findException, loopChangesArbitrary } from "./changes.mjs";
import { findWrongVerdict, loadApi } from "./judge.mjs";
import { nameOf, pairs } from "./pairs.mjs";

const text = { type: "string" };
const flag = { type: "boolean" };
const { values: flags, positionals: wanted } = parseArgs({
  options: {
    runs: text,
    seed: { ...text, default: "1" },
    shard: { ...text, default: "1/1" },
    changes: text,
    plain: flag,
    shrink: flag,
  },
  allowPositionals: true,
});
const unknown = wanted.find((name) => !pairs.some((pair) => nameOf(pair) === name));
if (unknown !== undefined)
  throw new Error(`Unknown pair "${unknown}"; expected one of ${pairs.map(nameOf).join(", ")}.`);

const api = await loadApi();
const [shard, shards] = flags.shard.split("/").map(Number);
const chosenPairs = pairs.filter((pair) => wanted.length === 0 || wanted.includes(nameOf(pair)));
const combinations = (await drawCombinations(chosenPairs)).filter((_, index) => index % shards === shard - 1);
/** Numbers of combinations, by the reason why a drawn change was left out. */
const exceptions = new Map();
let wrongCount = 0;
for (const combination of combinations) await check(combination);
for (const [reason, count] of exceptions) console.log(`- left out ${count} times: ${reason}`);
console.log(`${combinations.length} combinations, ${2 * combinations.length} verdicts, ${wrongCount} wrong`);
process.exitCode = wrongCount === 0 ? 0 : 1;

async function drawCombinations(chosen) {
  if (flags.plain || flags.changes !== undefined)
    return chosen.map((pair) => ({ pair, changes: JSON.parse(flags.changes ?? "{}"), seed: flags.seed }));
  const pair = fc.oneof(...chosen.map((one) => ({ arbitrary: fc.constant(one), weight: one.weight ?? 4 })));
  const combination = fc.record({ pair, changes: changesArbitrary, seed: fc.nat(9_999).map(String) });
  const numRuns = flags.runs === undefined ? chosen.length : Number(flags.runs);
  const sample = await fc.sample(combination, { seed: Number(flags.seed), numRuns, plugins: [fc.unbiased()] });
  const loops = await fc.sample(loopChangesArbitrary, { seed: Number(flags.seed), numRuns, plugins: [fc.unbiased()] });
  return sample.map((drawn, index) => {
    const own = flags.runs === undefined ? chosen[index] : drawn.pair;
    return { ...drawn, pair: own, changes: { ...drawn.changes, ...(own.hasLoop && loops[index]) } };
  });
}

async function check({ pair, changes: drawn, seed }) {
  const changes = {};
  for (const [name, value] of Object.entries(drawn)) {
    if (value === undefined) continue;
    const reason = findException(pair, name, value, api);
    if (reason === undefined) changes[name] = value;
    else count(exceptions, `${name}, because ${reason}`);
  }
  for (const isBroken of [true, false]) {
    const judge = (tried) =>
      findWrongVerdict(pair, { changes: tried, seed, isBroken, api }).catch(
        (error) => `the run threw ${error.message}`,
      );
    const wrong = { changes, problem: await judge(changes) };
    if (wrong.problem === undefined) continue;
    report(pair, { isBroken, seed, ...(flags.shrink ? await shrink(wrong, judge) : wrong) });
  }
}

async function shrink(wrong, judge) {
  let smallest = wrong;
  for (const name of Object.keys(wrong.changes)) {
    const changes = Object.fromEntries(Object.entries(smallest.changes).filter(([other]) => other !== name));
    const problem = await judge(changes);
    if (problem !== undefined) smallest = { changes, problem };
  }
  return smallest;
}

function report(pair, { isBroken, seed, changes, problem }) {
  wrongCount++;
  console.log(`✗ ${nameOf(pair)} --seed ${seed} --changes '${JSON.stringify(changes)}'`);
  console.log(`    the ${isBroken ? "broken" : "fixed"} program: ${problem}`);
}

function count(counts, key) {
  counts.set(key, (counts.get(key) ?? 0) + 1);
}
