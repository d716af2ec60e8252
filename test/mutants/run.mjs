// `node test/mutants/run.mjs [B01 …]`: under the written faults of its scenario, each mutant breaks one of its rules at one of the
// first seeds. The unmutated build passes at that seed.
import { isMain, spread } from "../pool.mjs";
import { catalogue, clean, findFirst, runnerOf, SEEDS_MAX, violatedBy, withBug } from "./mutate.mjs";

if (isMain(import.meta.url)) process.exitCode = (await main(process.argv.slice(2))) ? 0 : 1;

/** @returns {Promise<boolean>} true if all bugs were caught. */
export async function main(wanted) {
  const unknown = wanted.find((id) => !catalogue.some((mutant) => mutant.id === id));
  if (unknown !== undefined) throw new Error(`Unknown mutant "${unknown}"; expected an id of catalogue.json.`);
  const chosen = catalogue.filter(({ id }) => wanted.length === 0 || wanted.includes(id));
  let failed = 0;
  await spread(import.meta.url, check, chosen, ({ isGood, text }, { id, title }) => {
    if (!isGood) failed++;
    console.log(`${isGood ? "✓" : "✗"} ${id} ${title}: ${text}`);
  });
  console.log(`${chosen.length - failed} passed, ${failed} failed`);
  return failed === 0;
}

export async function check({ id, scenario, caughtBy, difficulty }) {
  const run = await runnerOf(withBug(id));
  const found = await findFirst(SEEDS_MAX[difficulty], async (seed) => {
    const rules = violatedBy(await run(scenario, seed)).filter((rule) => caughtBy.includes(rule));
    return rules.length > 0 ? { rules } : undefined;
  });
  if (found === undefined)
    return { isGood: false, text: `not caught in ${SEEDS_MAX[difficulty]} seeds of ${scenario}` };
  const runUnmutated = await runnerOf(clean);
  const unmutated = violatedBy(await runUnmutated(scenario, found.seed));
  const where = `seed ${found.seed} of ${scenario}`;
  if (unmutated.length > 0) return { isGood: false, text: `${where} breaks ${unmutated.join(" ")} without the bug` };
  return { isGood: true, text: `${where} → ${found.rules.join(" ")}` };
}
