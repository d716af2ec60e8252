// `node test/mutants/why.mjs [B13 …]`: the why-slice of a mutant's first failure holds the faults, the decisive message or timer, and
// the messages that were missing, as why-expectations.json says by hand, in at most 40 records. An expectation with a scenario of its
// own is about a failure that the explorer found and shrank, at the seed of that file while it still fails.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { isMain, spread } from "../pool.mjs";
import { catalogue, findFirst, root, SEEDS_MAX, withBug } from "./mutate.mjs";

const RECORDS_MAX = 40;

if (isMain(import.meta.url)) process.exitCode = (await main(process.argv.slice(2))) ? 0 : 1;

/** @returns {Promise<boolean>} true if all slices are as expected. */
export async function main(wanted) {
  let isGood = true;
  const expectations = JSON.parse(readFileSync(new URL("why-expectations.json", import.meta.url), "utf8"));
  const chosen = expectations.filter(({ id }) => wanted.length === 0 || wanted.includes(id));
  await spread(import.meta.url, problemsOf, chosen, (problems, { id, scenario }) => {
    const { title } = catalogue.find((one) => one.id === id);
    const where = scenario === undefined ? "" : `, as ${scenario} has it`;
    console.log(`${problems.length === 0 ? "✓" : "✗"} ${id} ${title}${where}`);
    for (const problem of problems) console.log(`    ${problem}`);
    if (problems.length > 0) isGood = false;
  });
  return isGood;
}

export async function problemsOf(expected) {
  const { scenario, difficulty } = { ...catalogue.find(({ id }) => id === expected.id), ...expected };
  const from = withBug(expected.id);
  const { loadScenarios } = await from("cli/scenario-files.js");
  const { runScenario } = await from("index.js");
  const { whySlice } = await from("results/why/slice.js");
  const { recordText } = await from("trace/text-trace.js");
  const [loaded] = await loadScenarios([join(root, scenario)]);
  const findViolation = async (seed, { keepTrace }) => {
    const { result, trace } = await runScenario(loaded, { seed, keepTrace, strict: false });
    const verdict = result.verdicts.find(({ invariant, violation }) => invariant === expected.rule && violation);
    return verdict && { violation: verdict.violation, trace };
  };
  const kept = loaded.input.found?.seed;
  const isKeptFailing = kept !== undefined && (await findViolation(kept, { keepTrace: false })) !== undefined;
  const first = isKeptFailing
    ? { seed: kept }
    : await findFirst(SEEDS_MAX[difficulty], (seed) => findViolation(seed, { keepTrace: false }));
  if (first === undefined) return [`${expected.rule} is not violated in ${SEEDS_MAX[difficulty]} seeds`];
  const { violation, trace } = await findViolation(first.seed, { keepTrace: true });
  const { records, faults } = whySlice(trace, violation);
  const problems = records.length > RECORDS_MAX ? [`${records.length} records`] : [];
  for (const id of expected.faults) {
    const hasStart = records.some(({ index, role }) => {
      const record = trace.record(index);
      return role === "fault" && record.fault === id && record.phase === "start";
    });
    if (!hasStart || !faults.some((fault) => fault.id === id)) problems.push(`the fault "${id}" is not in it`);
  }
  for (const role of ["decisive", "cause", "missing"]) {
    const texts = records
      .filter((one) => one.role === role)
      .map(({ index }) => recordText(trace.record(index)).replace(/^\S+ /, ""));
    // Each pattern means a record of its own.
    for (const pattern of expected[role]) {
      const found = texts.findIndex((text) => new RegExp(pattern, "u").test(text));
      if (found >= 0) texts.splice(found, 1);
      else
        problems.push(
          `no ${role} record is like ${pattern}; there are:${texts.map((text) => `\n        ${text}`).join("")}`,
        );
    }
  }
  return problems;
}
