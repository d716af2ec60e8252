// How small do failed storms get, and at what cost?
//
//   npm run bench:shrinking -- [--verbose] [MISTAKE …]
//
// `storms/` has one failing storm for each of 15 mistakes of `bench/storms`, with its faults written out, so a change of the generators
// does not move these figures. Each is shrunk as every command shrinks a storm. The correct system then runs the result, which it must
// pass, and the whole storm, whose CPU time is the unit of the cost. Exits with 1 unless 12 in 15 meet the target.
import assert from "node:assert/strict";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { parse } from "yaml";
import "faultline";
import { loadFile } from "../../dist/cli/scenario-files.js";
import { examine } from "../../dist/examine/examine.js";
import { readCpuMs, watchSimulations } from "../../dist/lab/run/simulations.js";
import { shrinkStorm } from "../../dist/search/shrink/shrink-storm.js";
import { MISTAKES } from "../storms/cases.mjs";
import { writeCase } from "../storms/write-case.mjs";

const STORMS = join(import.meta.dirname, "storms");
const PARENT = resolve(import.meta.dirname, "../../reports/shrinking");
const TARGET = { faults: 3, storms: 20, share: 12 / 15 };

const { values, positionals } = parseArgs({ options: { verbose: { type: "boolean" } }, allowPositionals: true });
const saved = readdirSync(STORMS).map((file) => file.replace(/\.yaml$/, ""));
const names = positionals.length > 0 ? positionals : saved;
for (const name of names) assert(saved.includes(name), `No storm is saved for ${name}; expected ${saved.join(", ")}.`);

const onStep = ({ runs, what }) => values.verbose && console.error(`trial ${runs} keeps ${what}`);
if (values.verbose)
  watchSimulations({
    onEnd: ({ purpose, now, events, cpuMs }) =>
      console.error(`  ${purpose}: ${(now / 1e6).toFixed(1)} s, ${events} events, ${cpuMs.toFixed(0)} ms`),
  });

/** Writes a case, and loads its scenario with these keys in place of its plan. */
async function loadCase(mistake, keys) {
  process.chdir(writeCase(PARENT, mistake));
  const { plan: _, ...base } = JSON.parse(readFileSync("storms.yaml", "utf8"));
  return async (file, own = keys) => {
    writeFileSync(file, JSON.stringify({ ...base, ...own }, null, 2));
    return (await loadFile(resolve(file)))[0];
  };
}

async function measure(work) {
  const before = readCpuMs();
  const value = await work();
  return { value, seconds: (readCpuMs() - before) / 1_000 };
}

async function shrinkCase(name) {
  const { seed, ...storm } = parse(readFileSync(join(STORMS, `${name}.yaml`), "utf8"));
  const mistake = MISTAKES.find((own) => own.name === name);
  const loadBroken = await loadCase(mistake, storm);
  const written = await loadBroken("storm.yaml");
  const origin = await loadBroken("origin.yaml", {});
  const failed = await examine({ scenario: written, seed, keepTrace: true });
  assert.equal(failed.result.outcome, "violated", `The saved storm of ${name} no longer fails.`);
  const { value: finding, seconds } = await measure(() => shrinkStorm(written, failed, { origin, onStep }));
  const { workload, explore, faults, found } = finding.input;
  // A loaded scenario names its client by the whole path, which would give the correct system the client of the broken one.
  const shrunk = {
    ...storm,
    explore,
    faults,
    workload: storm.workload.map((load, i) => ({ ...load, until: workload[i].until })),
  };
  await loadBroken("shrunk.yaml", shrunk);

  const loadFixed = await loadCase({ system: mistake.system, name: "correct" }, storm);
  const fixed = await examine({ scenario: await loadFixed("shrunk.yaml", shrunk), seed });
  const whole = await loadFixed("storm.yaml");
  let passingMs = 0;
  // Runs without faults are shared by all storms of a system, so they are no part of one.
  const onEnd = ({ purpose, cpuMs }) => (passingMs += purpose === "run" || purpose === "audit" ? cpuMs : 0);
  const unwatch = watchSimulations({ onEnd });
  await examine({ scenario: whole, seed }).finally(unwatch);
  return { storm, finding, isFinished: found.unfinished !== true, seconds, fixed: fixed.result.outcome, passingMs };
}

const printRow = (...cells) => console.log(`| ${cells.join(" | ")} |`);
const titles = ["mistake", "faults", "left", "finished", "trials", "CPU s", "passing storms", "fixed program"];
printRow(...titles);
printRow(...titles.map(() => "---"));
let met = 0;
for (const name of names) {
  const { storm, finding, isFinished, seconds, fixed, passingMs } = await shrinkCase(name);
  const left = finding.input.faults.length;
  const cost = (1_000 * seconds) / passingMs;
  if (left <= TARGET.faults && cost <= TARGET.storms && fixed === "holds") met++;
  const cells = [
    storm.faults.length,
    left,
    isFinished ? "yes" : "no",
    finding.runs,
    seconds.toFixed(1),
    cost.toFixed(1),
  ];
  printRow(name, ...cells, fixed === "holds" ? "passes" : fixed);
}
console.log(
  `\n${met} of ${names.length} have at most ${TARGET.faults} faults, for at most ${TARGET.storms} passing storms.`,
);
process.exit(met >= TARGET.share * names.length ? 0 : 1);
