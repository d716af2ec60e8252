// `node test/mutants/rates.mjs BASE [B01 …]`: mutants are caught nearly as often as in BASE, the folder of another built
// checkout. For a change that makes every seed another run. SEEDS sets the number of seeds. Takes about half an hour.
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { isMain, spread } from "../pool.mjs";
import { catalogue, root } from "./mutate.mjs";

const SEEDS = Number(process.env.SEEDS ?? 300);
const SHARE_MIN = 0.8;

if (isMain(import.meta.url)) await main();

async function main() {
  const [base, ...wanted] = process.argv.slice(2);
  const unknown = wanted.filter((id) => !catalogue.some((mutant) => mutant.id === id));
  if (base === undefined || unknown.length > 0 || !(SEEDS >= 1)) {
    console.error("Usage: [SEEDS=300] node test/mutants/rates.mjs BASE [ids of catalogue.json]");
    process.exit(2);
  }
  const ids = wanted.length > 0 ? wanted : catalogue.map(({ id }) => id);
  const tasks = ids.map((id) => ({ id, base: resolve(base) }));
  let failed = 0;
  await spread(import.meta.url, compare, tasks, ({ now, before }, { id }) => {
    const isGood = now > 0 && now >= SHARE_MIN * (before ?? SEEDS);
    if (!isGood) failed++;
    console.log(
      `${isGood ? "✓" : "✗"} ${id} caught by ${now} of ${SEEDS} seeds${before === undefined ? "" : `, before by ${before}`}`,
    );
  });
  console.log(`${ids.length - failed} passed, ${failed} failed`);
  if (failed > 0) process.exitCode = 1;
}

/** The base runs only if it can have caught too many. */
export async function compare({ id, base }) {
  const now = await caughtIn(root, id);
  return { now, before: now >= SHARE_MIN * SEEDS ? undefined : await caughtIn(base, id) };
}

/** Each checkout plants the bug by its own catalogue, which matches its source. */
async function caughtIn(checkout, id) {
  const tools = await import(pathToFileURL(join(checkout, "test/mutants/mutate.mjs")).href);
  const mutant = tools.catalogue.find((one) => one.id === id);
  // Release 0.2.0 plants a bug in a copy of its build.
  const copy = tools.plant?.(mutant);
  try {
    const run = await tools.runnerOf(copy?.directory ?? tools.withBug(id));
    let count = 0;
    for (let seed = 1; seed <= SEEDS; seed++) {
      const violated = tools.violatedBy(await run(mutant.scenario, seed));
      if (violated.some((rule) => mutant.caughtBy.includes(rule))) count++;
    }
    return count;
  } finally {
    copy?.remove();
  }
}
