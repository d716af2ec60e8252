// `node test/mutants/promises.mjs [ID …]`: under its written faults in promises/cases.yaml, the bug of each promise is reported by its
// rule at one of the first seeds. The sound code passes at that seed.
// `… --measure`: under drawn faults, each bug is reported in at least half of the runs in which it acts. A bug that never acts needs a
// better plan. One that acts and is not reported needs a stricter rule.
import { parseArgs } from "node:util";
import { isMain, spread } from "../pool.mjs";
import { PROBED } from "./catalogue.mjs";
import { findFirst } from "./mutate.mjs";
import { probed } from "./promises/list.mjs";
import { applyCase, drawScenario, readCases, run } from "./promises/runs.mjs";

/** The seeds that the written faults of a bug may take. */
const CASE_SEEDS_MAX = 200;
/** A measurement ends for a bug after so many runs in which it acts, and for a scenario after so many seeds. */
const ACTING_RUNS = Number(process.env.RUNS ?? 6);
const SEEDS_MAX = Number(process.env.SEEDS ?? 100);

const cases = readCases();

if (isMain(import.meta.url)) process.exitCode = (await main(process.argv.slice(2))) ? 0 : 1;

/** @returns {Promise<boolean>} true if the rules reported the bugs. */
export async function main(args) {
  const options = { measure: { type: "boolean" } };
  const { values, positionals: wanted } = parseArgs({ args, options, allowPositionals: true });
  const unknown = wanted.find((id) => !probed.some((one) => one.id === id));
  if (unknown !== undefined) throw new Error(`Unknown promise "${unknown}"; expected an id of test/mutants/promises.`);
  const chosen = probed.filter(({ id }) => wanted.length === 0 || wanted.includes(id));
  const tasks = [...Map.groupBy(chosen, ({ scenario }) => scenario)].map(([scenario, bugs]) => ({
    id: PROBED,
    scenario,
    bugs,
  }));
  let failed = 0;
  await spread(import.meta.url, values.measure ? measure : check, tasks, (rows) => {
    for (const { id, isGood, text } of rows) {
      if (!isGood) failed++;
      console.log(`${isGood ? "✓" : "✗"} ${id}: ${text}`);
    }
  });
  console.log(`${chosen.length - failed} passed, ${failed} failed`);
  return failed === 0;
}

export async function check({ bugs }) {
  const rows = [];
  for (const bug of bugs) rows.push({ id: bug.id, ...(await checkCase(bug)) });
  return rows;
}

/** A bug that no rule can report must still act, so that its reason does not excuse code that is never reached. */
async function checkCase({ id, rule, scenario, isHidden = false }) {
  const input = await applyCase(scenario, cases[id]);
  const found = await findFirst(CASE_SEEDS_MAX, async (seed) => {
    const { fired, violated } = await run(input, { seed, bug: id });
    return (isHidden ? fired.has(id) : violated.has(rule)) ? { violated } : undefined;
  });
  if (found === undefined)
    return { isGood: false, text: `${isHidden ? "not reached" : `no ${rule}`} in ${CASE_SEEDS_MAX} seeds` };
  const sound = await run(input, { seed: found.seed });
  if (sound.violated.size > 0)
    return { isGood: false, text: `seed ${found.seed} violates ${listRules(sound)} without the bug` };
  return { isGood: true, text: `seed ${found.seed} → ${listRules(found) || "it acts"}` };
}

export async function measure({ scenario, bugs }) {
  const tallies = bugs.map((bug) => ({ ...bug, runs: 0, acted: 0, reported: 0, isCaught: false }));
  for (let seed = 1; seed <= SEEDS_MAX; seed++) {
    const open = tallies.filter(({ acted, isCaught }) => acted < (isCaught ? ACTING_RUNS : 3 * ACTING_RUNS));
    if (open.length === 0) break;
    const input = await drawScenario(scenario, seed);
    const sound = await run(input, { seed });
    if (sound.violated.size > 0)
      throw new Error(`Seed ${seed} of ${scenario} violates ${listRules(sound)} without a bug.`);
    for (const tally of open) {
      tally.runs++;
      if (!sound.fired.has(tally.id)) continue;
      const { violated } = await run(input, { seed, bug: tally.id });
      tally.acted++;
      if (violated.size > 0) tally.reported++;
      tally.isCaught ||= violated.has(tally.rule);
    }
  }
  return tallies.map(judge);
}

function judge({ id, rule, reason, runs, acted, reported, isCaught }) {
  if (acted === 0) return { id, isGood: false, text: `never reached in ${runs} runs` };
  const isGood = (isCaught && 2 * reported >= acted) || reason !== undefined;
  const missing = isCaught ? "" : `, never by ${rule}`;
  return { id, isGood, text: `acted in ${acted} of ${runs} runs, reported in ${reported}${missing}` };
}

function listRules({ violated }) {
  return [...violated].join(" ");
}
