// Mutants against the templates of scenarios/random: each of every second bug of the catalogue is looked for in runs whose faults and
// settings seeds draw, one seed of every template after the other, until a run fails that passes without the bug.
import { appendFileSync, existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { catalogue, clean, root, violatedBy, withBug } from "../mutants/mutate.mjs";
import { spread } from "../pool.mjs";

const TEMPLATES = "scenarios/random";
const recordedPath = fileURLToPath(new URL("planted.json", import.meta.url));

/** Runs in which CI looks for a bug that its recorded run does not show any more. */
const CI_RUNS = 100;
/** A bug that was found in so many shows itself often. */
const FREQUENT_RUNS = 10;

export async function work({ id, runs, found }) {
  const again = found === undefined ? undefined : await check(id, found);
  return again ?? search(id, runs);
}

/**
 * Looks for the sampled bugs, and records where each was found first; in CI it only makes some of the recorded runs again.
 *
 * @param {{ runs: number, ciBugs: number }} entry  Runs that a bug may take, over all templates; how many recorded ones CI makes again.
 * @param {{ isCi: boolean, log: string }} options  What `log` holds of an earlier time is not looked for again.
 * @returns {Promise<number>} how many bugs that were found before are missed now.
 */
export async function findPlanted({ runs, ciBugs }, { isCi, log }) {
  const recorded = JSON.parse(readFileSync(recordedPath, "utf8"));
  const sample = catalogue.filter((_, i) => i % 2 === 0);
  const before = ({ id }) => recorded.find((row) => row.id === id && row.seed !== undefined);
  const known = existsSync(log)
    ? readFileSync(log, "utf8")
        .split("\n")
        .filter(Boolean)
        .map((line) => JSON.parse(line))
    : [];
  const rows = new Map(isCi ? [] : known.map((row) => [row.id, row]));
  // Those that show themselves often do so after other changes of ours too.
  const frequent = sample.filter((bug) => (before(bug)?.runs ?? Infinity) <= FREQUENT_RUNS);
  const quick = frequent.filter((_, i) => i % Math.ceil(frequent.length / ciBugs) === 0);
  const tasks = (isCi ? quick : sample)
    .filter(({ id }) => !rows.has(id))
    .map((bug) => (isCi ? { id: bug.id, runs: CI_RUNS, found: before(bug) } : { id: bug.id, runs }));
  await spread(import.meta.url, work, tasks, (row) => {
    rows.set(row.id, row);
    if (!isCi) appendFileSync(log, `${JSON.stringify(row)}\n`);
    console.log(lineOf(row));
  });
  const missed = [...rows.values()].filter(({ seed }) => seed === undefined);
  console.log(`${String(rows.size - missed.length)} of ${String(rows.size)} planted bugs found by ${TEMPLATES}`);
  if (!isCi) {
    const table = sample.map(({ id }) => rows.get(id));
    writeFileSync(recordedPath, `${JSON.stringify(table, undefined, 2)}\n`);
  }
  return missed.filter(before).length;
}

function lineOf({ id, template, seed, runs, by }) {
  const { title } = catalogue.find((bug) => bug.id === id);
  if (seed === undefined) return `✗ ${id} ${title}: not found in ${String(runs)} runs`;
  return `✓ ${id} ${title}: found by ${by.join(" ")} in run ${String(runs)}, ${template} seed ${seed}`;
}

/** The templates of a package, each as a function from a seed to the rules that its run violates. */
async function templatesOf(from) {
  const { loadFile } = await from("cli/scenario-files.js");
  const { runScenario } = await from("index.js");
  const names = readdirSync(join(root, TEMPLATES)).filter((name) => name.endsWith(".yaml"));
  return Promise.all(
    names.toSorted().map(async (name) => {
      const [loaded] = await loadFile(join(root, TEMPLATES, name));
      const violated = async (seed) =>
        violatedBy((await runScenario(loaded, { seed, keepTrace: false, strict: false })).result);
      return { template: name.replace(/\.yaml$/, ""), violated };
    }),
  );
}

/** The first run that fails with the bug and passes without it. */
async function search(id, runsMax) {
  const unmutated = await templatesOf(clean);
  const templates = await templatesOf(withBug(id));
  let runs = 0;
  for (let seed = 1; runs < runsMax; seed++)
    for (const [i, { template, violated }] of templates.entries()) {
      if (runs++ >= runsMax) break;
      const by = await violated(String(seed));
      if (by.length > 0 && (await unmutated[i].violated(String(seed))).length === 0)
        return { id, template, seed: String(seed), runs, by };
    }
  return { id, runs: runsMax };
}

/** The recorded run, if it still fails with the bug and passes without it. */
async function check(id, { template, seed, runs }) {
  const inRun = async (from) =>
    (await templatesOf(from)).find((one) => one.template === template)?.violated(seed) ?? [];
  const by = await inRun(withBug(id));
  const isFound = by.length > 0 && (await inRun(clean)).length === 0;
  return isFound ? { id, template, seed, runs, by } : undefined;
}
