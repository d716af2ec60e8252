// Do the default storms find mistakes in small systems with production's timeouts?
//
//   npm run bench:storms -- [--checkout FOLDER] [--seconds 60] [--first 1] [--correct 100] [--aimed] [NAME …]
//
// A name is that of a system or of a mistake. Each mistake gets the storms from the seed `--first` on, until one fails or its CPU
// time is over. That time includes the start of the command and its runs without faults.
// `--correct N` instead gives N storms to each correct system, and exits with 1 unless all pass.
// `--aimed` checks that a mistake fails under the faults written for it, and that the correct system passes.
// The cases and their output stay in reports/storms.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, globSync, openSync, readFileSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { readProcessorSeconds } from "../tree-seconds.mjs";
import { MISTAKES, SYSTEMS } from "./cases.mjs";
import { writeCase } from "./write-case.mjs";

const ROOT = resolve(import.meta.dirname, "../..");
const POLL_MS = 100;
/** What `run` and `sweep` print as soon as they have a failure. */
const FAILURE = /^✗ \S+ › .+? {2}/m;
/** A sweep of 0.14.0 prints only this, and also ends at an inconclusive storm. */
const REPORT = /^writing report 1 of \d+, for seed (\d+)/m;
const VERDICTS = { 0: "green", 1: "red", 3: "inconclusive" };

const { values, positionals: wanted } = parseArgs({
  options: {
    checkout: { type: "string", default: ROOT },
    seconds: { type: "string", default: "60" },
    first: { type: "string", default: "1" },
    correct: { type: "string" },
    aimed: { type: "boolean" },
  },
  allowPositionals: true,
});
const checkout = resolve(values.checkout);
const parent = join(ROOT, "reports/storms", basename(checkout));
for (const flag of ["seconds", "first", "correct"])
  assert(/^[1-9]\d*$/.test(values[flag] ?? "1"), `Invalid --${flag} "${values[flag]}"; expected a number above 0.`);

const isWanted = ({ system, name }) => wanted.length === 0 || wanted.includes(system) || wanted.includes(name);
const mistakes = MISTAKES.filter(isWanted);
assert(mistakes.length > 0, `No system or mistake is named ${wanted.join(" or ")}.`);

const nameSeeds = (first, count) => `${first}..${Number(first) + count - 1}`;

/** Runs a command of Faultline. It is killed after `secondsMax` of CPU time, or once it has a failure. */
async function measure(folder, args, secondsMax) {
  const logPath = join(folder, `${args[0]}.txt`);
  const find = (pattern) => pattern.exec(readFileSync(logPath, "utf8"));
  const log = openSync(logPath, "w");
  const before = readProcessorSeconds();
  const command = [join(checkout, "dist/cli/start.js"), ...args, "--bail", "--workers", "1"];
  const child = spawn(process.execPath, command, { cwd: folder, stdio: ["ignore", log, log], detached: true });
  let seconds = 0;
  let isKilled = false;
  const poll = setInterval(() => {
    if (isKilled) return;
    // A process that ends during a reading is missing from it.
    seconds = Math.max(seconds, readProcessorSeconds() - before);
    isKilled = seconds >= secondsMax || (find(FAILURE) ?? find(REPORT)) !== null;
    if (isKilled) process.kill(-Number(child.pid), "SIGKILL");
  }, POLL_MS);
  const [exitCode] = await once(child, "exit");
  clearInterval(poll);
  closeSync(log);
  if (find(FAILURE) !== null) return { verdict: "red", seconds };
  const [, lastSeed] = find(REPORT) ?? [];
  if (lastSeed !== undefined) return { verdict: hasViolation(folder) ? "red" : "stopped", seconds, lastSeed };
  const verdict = isKilled ? "out of time" : VERDICTS[exitCode];
  assert(verdict !== undefined, `Faultline exited with ${exitCode}. See ${logPath}.`);
  return { verdict, seconds };
}

function hasViolation(folder) {
  const [journal] = globSync(join(folder, "reports/*/journal.jsonl"));
  return /"outcomes":\{[^}]*"violated"/.test(readFileSync(journal, "utf8"));
}

/** Goes on after a storm that has stopped the sweep without a failure. */
async function sweep(folder, { count, secondsMax }) {
  let total = 0;
  for (let first = Number(values.first); ;) {
    const args = ["sweep", "storms.yaml", "--seeds", nameSeeds(first, Number(values.first) + count - first)];
    const { verdict, seconds, lastSeed } = await measure(folder, args, secondsMax - total);
    total += seconds;
    if (verdict !== "stopped") return { verdict, seconds: total };
    first = Number(lastSeed) + 1;
  }
}

const printRow = (...cells) => console.log(`| ${cells.join(" | ")} |`);

function printHead(...titles) {
  printRow(...titles);
  printRow(...titles.map(() => "---"));
}

async function huntMistakes() {
  printHead("system", "mistake", "verdict", "CPU s");
  let found = 0;
  for (const mistake of mistakes) {
    const limits = { count: 1_000, secondsMax: Number(values.seconds) };
    const { verdict, seconds } = await sweep(writeCase(parent, mistake), limits);
    if (verdict === "red") found++;
    printRow(mistake.system, mistake.name, verdict, seconds.toFixed(1));
  }
  console.log(`\nThe storms found ${found} of ${mistakes.length} mistakes.`);
  return true;
}

async function checkCorrectSystems() {
  printHead("system", "verdict", "CPU s");
  let areAllGreen = true;
  for (const system of Object.keys(SYSTEMS).filter((name) => isWanted({ system: name }))) {
    const args = ["sweep", "storms.yaml", "--seeds", nameSeeds(values.first, Number(values.correct)), "--no-report"];
    const { verdict, seconds } = await measure(writeCase(parent, { system, name: "correct" }), args, Infinity);
    printRow(system, verdict, seconds.toFixed(0));
    areAllGreen &&= verdict === "green";
  }
  return areAllGreen;
}

async function checkAimedFaults() {
  printHead("system", "mistake", "with the mistake", "without it");
  let areAllReal = true;
  for (const mistake of mistakes.filter(({ aimed }) => aimed !== undefined)) {
    const run = (variant) => measure(writeCase(parent, { ...mistake, ...variant }), ["run", "aimed.yaml"], Infinity);
    const broken = await run({ name: `${mistake.name}-aimed` });
    const fixed = await run({ name: `${mistake.name}-aimed-correct`, file: undefined });
    printRow(mistake.system, mistake.name, broken.verdict, fixed.verdict);
    areAllReal &&= broken.verdict === "red" && fixed.verdict === "green";
  }
  return areAllReal;
}

const work = values.aimed ? checkAimedFaults : values.correct === undefined ? huntMistakes : checkCorrectSystems;
process.exitCode = (await work()) ? 0 : 1;
