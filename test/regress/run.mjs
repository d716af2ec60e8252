// The regression suite: every scenario at three fixed seeds, and each failure that was kept at the seed it was found with (open: it
// must fail as it was found to; fixed: it must pass), as JUnit and an index page. `npm run regress -- [--reports FOLDER] [paths…]`. Needs dist/.
import { join } from "node:path";
import { parseArgs } from "node:util";
import { isMain, spread } from "../pool.mjs";
import { REGRESS_SEEDS } from "./seeds.mjs";

const SEEDS = Array.from({ length: REGRESS_SEEDS }, (_, i) => String(i + 1));
const dist = new URL("../../dist/", import.meta.url);
const load = (path) => import(new URL(path, dist).href);

if (isMain(import.meta.url)) process.exitCode = await regress(process.argv.slice(2));

/** @returns {Promise<number>} the worst exit code of the runs. */
export async function regress(args) {
  const { values, positionals } = parseArgs({
    args,
    options: { reports: { type: "string", default: "reports/regress" } },
    allowPositionals: true,
  });
  const { reports } = values;
  const [{ loadScenarios }, { prepareFiles }, { Reporters }, { RUN_FORMATS }, { worstExitCode }] = await Promise.all(
    [
      "cli/scenario-files.js",
      "output/names.js",
      "output/reporters.js",
      "output/run-reporters.js",
      "lab/run/outcome.js",
    ].map(load),
  );
  const scenarios = await loadScenarios(positionals.length === 0 ? ["scenarios"] : positionals);
  const tasks = scenarios.flatMap((loaded) =>
    seedsOf(loaded).map((seed) => ({ path: loaded.source.path, name: loaded.scenario.name, seed, reports })),
  );
  const onGithub = process.env.GITHUB_ACTIONS === "true";
  const choice = {
    names: ["dot", ...(onGithub ? ["github"] : []), "html", "junit"],
    files: { html: join(reports, "index.html"), junit: join(reports, "junit.xml") },
  };
  await prepareFiles(choice);
  const reporters = await Reporters.open(RUN_FORMATS, { choice, streams: process, env: process.env });
  const runs = [];
  let reported = Promise.resolve();
  await spread(import.meta.url, runOne, tasks, (run) => {
    runs.push(run);
    reported = reported.then(() => reporters.report(run));
  });
  await reported;
  const exitCode = worstExitCode(runs.map(({ result }) => result.exitCode));
  await reporters.end({ exitCode, planned: tasks.length });
  console.log(`${choice.files.html}, ${choice.files.junit}`);
  return exitCode;
}

/** A failure that was kept is judged where it failed. */
function seedsOf({ input }) {
  return input.found === undefined ? SEEDS : [input.found.seed];
}

/** A run that did not pass, or not as it was kept to, is made again, with its records, for the timeline. */
export async function runOne({ path, name, seed, reports }) {
  const [{ loadFile }, { runScenario }, { writeRun }, { asRegressionResult, checkRegressionCase, runRegressionCase }] =
    await Promise.all(
      ["cli/scenario-files.js", "examine/examine.js", "report/write-run.js", "search/findings/corpus.js"].map(load),
    );
  const loaded = (await loadFile(path)).find(({ scenario }) => scenario.name === name);
  const { found } = loaded.input;
  const result = found === undefined ? (await runScenario(loaded, { seed })).result : await judged(loaded, found);
  if (result.exitCode === 0) return { result };
  const again = await runScenario(loaded, { seed, keepTrace: true });
  const { html } = await writeRun(reports, again.result, again.trace);
  return { result, reportPath: html };

  async function judged(loaded, found) {
    const run = await runRegressionCase(loaded, found.seed);
    return asRegressionResult(run, checkRegressionCase(found, run));
  }
}
