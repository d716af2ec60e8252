// Searches real systems for their known bugs, and prints the run and the processor seconds of the first finding of each.
// It then shrinks that finding as `explore` does, and prints the number of its faults.
//
//   npm run bench:bugs -- [NAME …]
//
//   --controls        searches the safe settings and fixed versions, which must have no finding
//   --series PREFIX   the seeds are PREFIX1, PREFIX2 and so on     --seconds N   processor seconds for each; default 300
//   --checkout FOLDER measures that built checkout     --shrink-seconds N   the same for shrinking; default 120
//
// Every run is printed, and noted in .soak/bugs.jsonl. The same command goes on where it was ended; delete that file after a change.
import { spawnSync } from "node:child_process";
import { appendFileSync, existsSync, mkdirSync, readFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { parseArgs } from "node:util";
import { readProcessorSeconds } from "../tree-seconds.mjs";
import { KNOWN_BUGS, LIBRARY_BUGS, showsBug } from "./known-bugs.mjs";
import { installSystem, SYSTEMS } from "./systems.mjs";

const SCRIPT = fileURLToPath(import.meta.url);
const ROOT = resolve(dirname(SCRIPT), "../..");
const JOURNAL = join(ROOT, ".soak/bugs.jsonl");

const { values: flags, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    controls: { type: "boolean", default: false },
    series: { type: "string", default: "" },
    seconds: { type: "string", default: "300" },
    // The default of `explore --shrink-for`, counted in processor time so that a busy machine gives the same result.
    "shrink-seconds": { type: "string", default: "120" },
    checkout: { type: "string", default: ROOT },
    // The search of one bug has a process of its own, with the programs of its system.
    worker: { type: "boolean", default: false },
  },
});

const unknown = positionals.find((name) => !KNOWN_BUGS.some((bug) => bug.name === name));
const invalid = ["seconds", "shrink-seconds"].find((flag) => !(Number(flags[flag]) > 0));
if (unknown !== undefined || invalid !== undefined) {
  const names = KNOWN_BUGS.map(({ name }) => name).join(", ");
  console.error(
    unknown
      ? `Invalid bug "${unknown}"; expected one of ${names}.`
      : `Invalid --${invalid} "${flags[invalid]}"; expected a number.`,
  );
  process.exit(2);
}
const named =
  positionals.length === 0 ? KNOWN_BUGS : positionals.map((name) => KNOWN_BUGS.find((bug) => bug.name === name));
const chosen = named.filter(({ control }) => control || !flags.controls);
if (flags.worker) await search(chosen[0]);
else process.exitCode = report(chosen.map(measure)) ? 0 : 1;

function measure(bug) {
  if (!isComplete(readJournal(bug))) {
    const env = installSystem(flags.controls ? bug.control : bug);
    if (env === undefined) return { bug, runs: [], obstacle: "not installed" };
    const options = process.argv.slice(2).filter((word) => !positionals.includes(word));
    const { status } = spawnSync(process.execPath, [SCRIPT, ...options, "--worker", bug.name], {
      stdio: "inherit",
      env,
    });
    if (status !== 0) return { bug, runs: readJournal(bug), obstacle: `the search ended with ${status}` };
  }
  return { bug, runs: readJournal(bug) };
}

/** The first run includes the survey. A series that goes on leaves its second survey out. */
async function search(bug) {
  const dist = (path) => import(pathToFileURL(join(resolve(flags.checkout), "dist", path)).href);
  const { sweep } = await dist("search/sweep/sweep.js");
  const { loadScenarios } = await dist("cli/scenario-files.js");
  const loaded = await loadScenarios([join(SYSTEMS, (flags.controls ? bug.control : bug).scenario)]);
  const runs = readJournal(bug);
  if (runs.length > 0) await sweep(loaded, { plans: "search", seeds: "survey" });
  mkdirSync(dirname(JOURNAL), { recursive: true });
  let opening;
  while (!isComplete(runs)) {
    const before = readProcessorSeconds();
    opening ??= LIBRARY_BUGS.includes(bug) ? await listIncidentSeeds(loaded[0], dist) : [];
    const seed = opening[runs.length] ?? `${flags.series}${runs.length - opening.length + 1}`;
    const { failures, undecided = [], tallies, plan } = await sweep(loaded, { plans: "search", seeds: seed });
    const seconds = readProcessorSeconds() - before;
    const wanted = flags.controls ? undefined : failures.find((failure) => showsBug(failure, bug));
    const first = wanted ?? failures[0] ?? undecided[0];
    const outcome = wanted ? "found" : failures.length > 0 ? "another finding" : first ? "undecided" : "holds";
    const text =
      first === undefined ? "" : `${first.what.join(", ")}: ${(first.headline ?? first.message).slice(0, 200)}`;
    const tactics = Object.keys(tallies[0].tactics ?? { sites: 1 }).join("; ");
    console.log(`  ${bug.name} ${seed}  ${seconds.toFixed(1)} s  ${outcome}  (${tactics})  ${text}`);
    const shrunk = wanted && (await shrink({ plan, scenarios: loaded }, wanted, dist));
    runs.push({ series: nameSeries(bug), seed, outcome, seconds, text, shrunk });
    appendFileSync(JOURNAL, `${JSON.stringify(runs.at(-1))}\n`);
  }
  process.exit(0);
}

/** The search of a service begins with these, in every series. Releases before 0.9.0 have none. */
async function listIncidentSeeds(loaded, dist) {
  const path = "search/strategies/incidents/incident-seeds.js";
  if (!existsSync(join(flags.checkout, "dist", path))) return [];
  const { listOpeningRuns } = await dist(path);
  const { surveyScenario } = await dist("examine/discovery.js");
  const { survey } = await surveyScenario(loaded);
  return listOpeningRuns([[loaded, survey]]).filter((seed) => typeof seed === "string");
}

/** It stops at one fault, because the rest of the time would only make that fault shorter. */
async function shrink(source, failure, dist) {
  const { shrinkRun } = await dist("search/sweep/shrink-failures.js");
  const controller = new AbortController();
  const before = readProcessorSeconds();
  const timer = setInterval(() => {
    if (readProcessorSeconds() - before >= Number(flags["shrink-seconds"])) controller.abort();
  }, 1_000);
  const onStep = ({ runs, faults, what }) => {
    console.log(`    shrinking, run ${runs}: ${faults} left, ${what}`);
    if (faults <= 1) controller.abort();
  };
  const finding = await shrinkRun(source, failure, { signal: controller.signal, onStep });
  clearInterval(timer);
  if (finding === undefined) throw new Error(`Seed ${failure.seed} did not fail again.`);
  const { faultsBefore, runs, input } = finding;
  return {
    faultsBefore,
    faults: input.faults ?? [],
    needs: input.found.needs,
    runs,
    seconds: readProcessorSeconds() - before,
  };
}

function nameSeries({ name }) {
  return JSON.stringify([name, flags.controls, flags.series, resolve(flags.checkout)]);
}

function readJournal(bug) {
  const lines = existsSync(JOURNAL) ? readFileSync(JOURNAL, "utf8").split("\n").slice(0, -1) : [];
  return lines.map((line) => JSON.parse(line)).filter(({ series }) => series === nameSeries(bug));
}

function isComplete(runs) {
  return runs.some(({ outcome }) => outcome === "found") || sumSeconds(runs) >= Number(flags.seconds);
}

function sumSeconds(runs) {
  return runs.reduce((sum, { seconds }) => sum + seconds, 0);
}

function report(rows) {
  const verdicts = rows.map(({ bug, runs, obstacle }) => {
    const count = (wanted) => runs.filter(({ outcome }) => outcome === wanted).length;
    const isFound = count("found") > 0 && sumSeconds(runs) <= Number(flags.seconds);
    const isGood =
      obstacle === undefined && (flags.controls ? count("another finding") === 0 && count("holds") > 0 : isFound);
    const result = count("found") > 0 ? `found in run ${runs.length}` : `${count("holds")} of ${runs.length} runs hold`;
    const others = ["another finding", "undecided"].flatMap((one) => (count(one) > 0 ? `${count(one)} × ${one}` : []));
    const { shrunk } = runs.at(-1) ?? {};
    const faults = shrunk ? [`${shrunk.faultsBefore} → ${shrunk.faults.length} faults`] : [];
    const text = obstacle ?? [result, `${sumSeconds(runs).toFixed(0)} s`, ...faults, ...others].join(", ");
    console.log(`${isGood ? "✓" : "✗"} ${bug.name.padEnd(26)} ${text}`);
    return isGood;
  });
  console.log(`${verdicts.filter(Boolean).length} of ${rows.length} ${flags.controls ? "controls hold" : "found"}.`);
  const counts = rows.flatMap(({ runs }) => runs.at(-1)?.shrunk?.faults.length ?? []).sort((a, b) => a - b);
  const median = (counts[Math.floor((counts.length - 1) / 2)] + counts[Math.floor(counts.length / 2)]) / 2;
  if (counts.length > 0) console.log(`The median number of faults in a finding is ${median}.`);
  return verdicts.every(Boolean);
}
