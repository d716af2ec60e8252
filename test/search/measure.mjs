// `node test/search/measure.mjs [find|hold] [SERVICE …]`: measures `faultline explore` on small services with one bug each.
// `find`: runs until the first finding, in five searches, and the faults that remain of it. `hold`: 200 runs of each fixed version.
import { readdirSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { isMain, spread } from "../pool.mjs";

const FOLDER = fileURLToPath(new URL("services/", import.meta.url));
const SEARCHES = Number(process.env.SEARCHES ?? 5);
const RUNS = Number(process.env.RUNS ?? 200);
const MEDIAN_MAX = 100;
const FAULTS_MAX = 3;

const dist = (path) => import(new URL(`../../dist/${path}`, import.meta.url).href);

if (isMain(import.meta.url)) process.exitCode = (await main(process.argv.slice(2))) ? 0 : 1;

export async function main(args) {
  const pick = (all) => (all.some((one) => args.includes(one)) ? all.filter((one) => args.includes(one)) : all);
  const names = pick(readdirSync(FOLDER).flatMap((file) => /^(.*)\.yaml$/.exec(file)?.[1] ?? []));
  let failed = 0;
  for (const work of pick(["find", "hold"])) {
    const tasks = names.map((name) => ({ name }));
    await spread(import.meta.url, { find, hold }[work], tasks, ({ isGood, text }, { name }) => {
      if (!isGood) failed++;
      console.log(`${isGood ? "✓" : "✗"} ${name.padEnd(15)} ${text}`);
    });
  }
  return failed === 0;
}

async function load(name, isFixed) {
  const [{ input }] = await (await dist("cli/scenario-files.js")).loadScenarios([`${FOLDER}${name}.yaml`]);
  const nodes = input.nodes.map((group) => (isFixed && group.run ? { ...group, env: { FIXED: "1" } } : group));
  return (await dist("examine/run-spec.js")).toLoadedScenario({ ...input, nodes });
}

export async function find({ name }) {
  const { runScenario, searchPlans } = await dist("index.js");
  const loaded = await load(name, false);
  const searches = [];
  for (let seed = 1; seed <= SEARCHES; seed++) {
    const { runs, found } = await searchPlans(loaded, { seed, runs: RUNS });
    const again = found && (await runScenario(found.input, { seed: found.seed })).result;
    const replays = again?.exitCode === 1 && again.digest === found.run.result.digest;
    searches.push({
      runs: found ? runs : Infinity,
      faults: found?.input.faults.length,
      replays,
      rule: found?.fingerprint,
    });
  }
  const median = searches.map(({ runs }) => runs).sort((a, b) => a - b)[SEARCHES >> 1];
  const finds = searches.filter(({ runs }) => runs < Infinity);
  return {
    isGood: median <= MEDIAN_MAX && finds.every(({ faults, replays }) => faults <= FAULTS_MAX && replays),
    text:
      `median ${median} (${searches.map(({ runs }) => runs).join(" ")}), faults ${finds.map(({ faults }) => faults).join(" ")}, ` +
      `${finds.filter(({ replays }) => replays).length} replay, ${[...new Set(finds.map(({ rule }) => rule.split(":")[0]))].join(", ")}`,
  };
}

export async function hold({ name }) {
  const { sweep } = await dist("search/sweep/sweep.js");
  const { failures, tallies } = await sweep([await load(name, true)], { seeds: `1..${RUNS}`, plans: "search" });
  const [{ outcomes, undecided }] = tallies;
  const alarms = failures.slice(0, 3).map(({ seed, family, message }) => `\n    seed ${seed} (${family}): ${message}`);
  const doubts = Object.entries(undecided).map(([reason, runs]) => `\n    ${runs} inconclusive: ${reason}`);
  return { isGood: failures.length === 0, text: `${outcomes.holds} of ${RUNS} hold${[...alarms, ...doubts].join("")}` };
}
