// `node test/mutants/judges.mjs [ID …]`: mutants of the code that gives verdicts. Each names a test that must fail with it.
// The promises of components that no scenario can break have their mutants here too.
//
// A build and a process for each would take minutes. So every mutant replaces one expression, all of them are compiled into one
// build, and a global variable selects the active one. One process of Vitest then runs each named test with its mutant.
// `--control` tests this runner: each expression is replaced by itself, and every mutant must then survive.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { buildWithBug, root } from "./mutate.mjs";
import { tested } from "./promises/tested.mjs";

const judges = [
  ...JSON.parse(readFileSync(new URL("judges.json", import.meta.url), "utf8")),
  ...tested.map(({ promise, ...mutant }) => ({ about: `Against "${promise}"`, ...mutant })),
];

/** All mutants share one process, so a cached statement would hide the next mutant of the code that reads it. */
const WITHOUT_SQL_CACHE = { file: "packs/stores/sql/memoize.ts", find: "known.set(text, result);", replace: "" };

/** @returns {Promise<boolean>} True if the tests caught every mutant. */
export async function main(args) {
  const isControl = args.includes("--control");
  const ids = args.filter((arg) => arg !== "--control");
  const unknown = ids.find((id) => !judges.some((mutant) => mutant.id === id));
  if (unknown !== undefined)
    throw new Error(`Unknown mutant "${unknown}"; expected an id of judges.json or promises/tested.mjs.`);
  const mutants = judges.filter(({ id }) => ids.length === 0 || ids.includes(id));
  const changes = mutants.map((mutant) => toSwitch(isControl ? { ...mutant, replace: mutant.find } : mutant));
  const { directory, remove } = await buildWithBug({ id: "judges", changes: [...changes, WITHOUT_SQL_CACHE] });
  const wanted = isControl ? "survived" : "caught";
  try {
    const results = await runTests(directory, mutants);
    const verdicts = mutants.map((mutant) => judge(mutant, results));
    for (const [i, { id, about }] of mutants.entries())
      console.log(`${verdicts[i] === wanted ? "✓" : "✗"} ${id.padEnd(4)} ${verdicts[i]}: ${about}`);
    const caught = verdicts.filter((verdict) => verdict === "caught").length;
    console.log(`${caught} of ${mutants.length} mutants of the judges were caught.`);
    return verdicts.every((verdict) => verdict === wanted);
  } finally {
    remove();
  }
}

/** The switch also notes that it was reached, so that a test which fails for another reason catches nothing. */
function toSwitch({ id, file, find, replace }) {
  return { file, find, replace: `((globalThis as any).isMutant?.("${id}") ? (${replace}) : (${find}))` };
}

async function runTests(directory, mutants) {
  const folder = join(directory, "judges");
  const output = join(directory, "results.json");
  mkdirSync(folder);
  writeFileSync(join(folder, "judges.test.mjs"), writeSuite(mutants));
  const pattern = mutants.map(({ id, name }) => `^${id} .*${name.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&")}`).join("|");
  const args = ["run", "--config", "test/mutants/judges.config.ts", "--testNamePattern", pattern];
  const vitest = spawn(
    process.execPath,
    ["node_modules/vitest/vitest.mjs", ...args, "--reporter", "json", "--outputFile", output],
    { cwd: root, env: { ...process.env, MUTATED_PACKAGE: directory }, stdio: ["ignore", "ignore", "inherit"] },
  );
  await once(vitest, "close");
  const [{ assertionResults, message }] = JSON.parse(readFileSync(output, "utf8")).testResults;
  if (assertionResults.length === 0) throw new Error(`The tests did not load: ${message}`);
  return assertionResults;
}

/** A suite for each mutant. The query makes Vitest load a file of tests once for each. */
function writeSuite(mutants) {
  const suites = mutants.map(
    ({ id, test }) => `suite("${id}", () => import(${JSON.stringify(`${join(root, test)}?${id}`)}));`,
  );
  return `
    import { afterEach, beforeEach, describe } from "vitest";
    function suite(id, load) {
      describe(id, async () => {
        beforeEach(({ task }) => {
          globalThis.isMutant = (one) => one === id && (task.meta.isReached = true);
        });
        afterEach(() => {
          globalThis.isMutant = undefined;
        });
        await load();
      });
    }
    ${suites.join("\n")}`;
}

function judge({ id }, results) {
  const own = results.filter(({ ancestorTitles, status }) => ancestorTitles[0] === id && status !== "skipped");
  if (own.length === 0) return "no test has its name";
  const reaching = own.filter(({ meta }) => meta.isReached === true);
  if (reaching.length === 0) return "not reached";
  return reaching.some(({ status }) => status === "failed") ? "caught" : "survived";
}

if (process.argv[1] === fileURLToPath(import.meta.url)) process.exitCode = (await main(process.argv.slice(2))) ? 0 : 1;
