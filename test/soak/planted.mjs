// Mutants against the templates of scenarios/random: each of every second bug of the catalogue is looked for in runs whose faults and
// settings seeds draw, one seed of every template after the other, until a run fails that passes without the bug.
import { appendFileSync, existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { catalogue, clean, root, violatedBy, withBug } from "../mutants/mutate.mjs";
import { spread } from "../pool.mjs";

const TEMPLATES = "scenarios/random";

/** The budget of a bug in CI, which looks only for bugs that show often. */
const CI_RUNS = 100;

/**
 * Looks for the sampled bugs, each until its first find.
 *
 * @param {{ runs: number, ciBugs: string[] }} entry  Runs that a bug may take, over all templates; the bugs that CI looks for.
 * @param {{ isCi: boolean, log: string }} options  What `log` holds of an earlier time is not looked for again.
 * @returns {Promise<number>} how many bugs were missed.
 */
export async function findPlanted({ runs, ciBugs }, { isCi, log }) {
  const ids = isCi ? ciBugs : catalogue.filter((_, i) => i % 2 === 0).map(({ id }) => id);
  const logged = !isCi && existsSync(log) ? readFileSync(log, "utf8").split("\n").filter(Boolean) : [];
  const rows = logged.map((line) => JSON.parse(line));
  const tasks = ids
    .filter((id) => !rows.some((row) => row.id === id))
    .map((id) => ({ id, runsMax: isCi ? CI_RUNS : runs }));
  await spread(import.meta.url, search, tasks, (row) => {
    rows.push(row);
    if (!isCi) appendFileSync(log, `${JSON.stringify(row)}\n`);
    console.log(lineOf(row));
  });
  const missed = rows.filter(({ seed }) => seed === undefined).length;
  console.log(`${rows.length - missed} of ${rows.length} planted bugs found by ${TEMPLATES}`);
  return missed;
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
export async function search({ id, runsMax }) {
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
