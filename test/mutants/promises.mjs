// `node test/mutants/promises.mjs [ID …]`: the bug of each promise is reported by its rule at the recorded seed.
// `… --measure`: runs each scenario without a bug, and again with each bug whose probe fired, and records the counts in promises/measured.json.
// A bug that never acts needs a better plan. One that acts and is not reported needs a stricter rule.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { isMain, spread } from "../pool.mjs";
import { PROBED } from "./catalogue.mjs";
import { root, withBug } from "./mutate.mjs";
import { probed } from "./promises/list.mjs";
import { switches } from "./promises/switches.mjs";

/** A measurement ends for a bug after so many runs in which it acts, and for a scenario after so many seeds. */
const ACTING_RUNS = Number(process.env.RUNS ?? 6);
const SEEDS_MAX = Number(process.env.SEEDS ?? 100);

const MEASURED = new URL("promises/measured.json", import.meta.url);
const measured = JSON.parse(readFileSync(MEASURED, "utf8"));
const scenarios = new Map();

if (isMain(import.meta.url)) process.exitCode = (await main(process.argv.slice(2))) ? 0 : 1;

/** @returns {Promise<boolean>} true if the rules reported the bugs. */
export async function main(args) {
  const wanted = args.filter((arg) => !arg.startsWith("--"));
  const unknown = wanted.find((id) => !probed.some((one) => one.id === id));
  if (unknown !== undefined) throw new Error(`Unknown promise "${unknown}"; expected an id of test/mutants/promises.`);
  const chosen = probed.filter(({ id }) => wanted.length === 0 || wanted.includes(id));
  const tasks = [...new Set(chosen.map(({ scenario }) => scenario))].map((scenario) => ({
    id: PROBED,
    scenario,
    ids: chosen.filter((one) => one.scenario === scenario).map(({ id }) => id),
  }));
  let failed = 0;
  await spread(import.meta.url, args.includes("--measure") ? measure : check, tasks, (rows) => {
    for (const { id, isGood, text, counts } of rows) {
      if (!isGood) failed++;
      console.log(`${isGood ? "✓" : "✗"} ${id}: ${text}`);
      if (counts !== undefined) record(id, counts);
    }
  });
  console.log(`${chosen.length - failed} passed, ${failed} failed`);
  return failed === 0;
}

export async function check({ scenario, ids }) {
  const rows = [];
  for (const id of ids) {
    const { rule, reason } = probed.find((one) => one.id === id);
    const { seed, second } = measured[id] ?? {};
    if (seed === undefined) {
      rows.push({ id, isGood: reason !== undefined, text: reason ?? "no seed is recorded that reports it" });
      continue;
    }
    const { violated } = await run(scenario, seed, id, { untilSecond: second });
    rows.push({
      id,
      isGood: violated.includes(rule),
      text: `seed ${seed} of ${scenario} → ${violated.join(" ") || "nothing"}`,
    });
  }
  return rows;
}

export async function measure({ scenario, ids }) {
  const tallies = ids.map((id) => ({ id, runs: 0, acted: 0, reported: 0, seed: undefined, second: undefined }));
  for (let seed = 1; seed <= SEEDS_MAX; seed++) {
    const open = tallies.filter(
      (tally) => tally.acted < ACTING_RUNS || (tally.seed === undefined && tally.acted < 3 * ACTING_RUNS),
    );
    if (open.length === 0) break;
    const sound = await run(scenario, seed, "");
    if (sound.violated.length > 0)
      throw new Error(`Seed ${seed} of ${scenario} violates ${sound.violated.join(", ")} without a bug.`);
    for (const tally of open) {
      tally.runs++;
      if (!sound.fired.has(tally.id)) continue;
      const { violated, times } = await run(scenario, seed, tally.id);
      tally.acted++;
      if (violated.length > 0) tally.reported++;
      const time = times.get(probed.find(({ id }) => id === tally.id).rule);
      if (time === undefined || tally.seed !== undefined) continue;
      tally.seed = seed;
      tally.second = Math.floor(time / 1_000_000) + 1;
    }
  }
  return tallies.map(({ id, ...counts }) => ({ id, counts, ...judge(id, counts) }));
}

function judge(id, { runs, acted, reported, seed }) {
  const { reason, rule } = probed.find((one) => one.id === id);
  const isGood = (seed !== undefined && 2 * reported >= acted) || reason !== undefined;
  if (acted === 0) return { isGood, text: `never reached in ${runs} runs` };
  const missing = seed === undefined ? `, never by ${rule}` : "";
  return { isGood, text: `acted in ${acted} of ${runs} runs, reported in ${reported}${missing}` };
}

function record(id, counts) {
  measured[id] = counts;
  const lines = probed
    .filter((one) => one.id in measured)
    .map((one) => `  "${one.id}": ${formatCounts(measured[one.id])}`);
  writeFileSync(MEASURED, `{\n${lines.join(",\n")}\n}\n`);
}

function formatCounts(counts) {
  const given = Object.entries(counts).filter(([, value]) => value !== undefined);
  return `{ ${given.map(([key, value]) => `"${key}": ${value}`).join(", ")} }`;
}

/**
 * Runs the plan that a seed draws.
 *
 * @param active  Id of the bug that is on; `""` for none.
 * @param untilSecond  The run is interrupted there, because the violation is known to come before.
 */
async function run(scenario, seed, active, { untilSecond = Infinity } = {}) {
  const from = withBug(PROBED);
  const { loadFile } = await from("cli/scenario-files.js");
  const { drawPlan } = await from("plans/random-plan.js");
  const { runScenario } = await from("index.js");
  if (!scenarios.has(scenario))
    scenarios.set(scenario, (await loadFile(join(root, `scenarios/random/${scenario}.yaml`)))[0]);
  switches.active = active;
  switches.fired = new Set();
  const control = new globalThis.AbortController();
  const end = { triggers: ["state"], on: ({ time }) => time > untilSecond * 1_000_000 && control.abort() };
  const options = { seed: String(seed), keepTrace: false, strict: false, signal: control.signal, listeners: [end] };
  const { result } = await runScenario(drawPlan(scenarios.get(scenario), options.seed), options);
  const verdicts = result.verdicts.filter(({ verdict }) => verdict === "violated");
  const times = new Map(verdicts.map(({ checker, violation }) => [checker, violation.time]));
  return { fired: switches.fired, violated: [...times.keys()], times };
}
