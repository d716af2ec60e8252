// Scores the lines of code that an explanation names, on failures whose true place is known.
//
//   npm run bench:causes -- [--checkout FOLDER] [--screens FOLDER] [--unseen] [--correct] [NAME …]
//
// A name is that of a system or of a mistake. The first three entries of `account.code` count.
// `--screens` saves what each run prints. `--unseen` runs the mistakes of `unseen.mjs` instead.
// `--correct` runs the same faults without the mistakes, and exits with 1 unless all of those runs pass.
// The programs, their scenarios and their results stay in reports/causes.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { cpSync, globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { readProcessorSeconds } from "../tree-seconds.mjs";
import { findFunction, listFunctions } from "./functions.mjs";
import { SYSTEMS } from "./systems.mjs";

const ROOT = resolve(import.meta.dirname, "../..");
const PLACES_MAX = 3;
const RUN_TIMEOUT_MS = 180_000;
const OUTCOMES = { 0: "passes", 1: "fails", 3: "is inconclusive" };

const { values, positionals: wanted } = parseArgs({
  options: {
    checkout: { type: "string", default: ROOT },
    screens: { type: "string" },
    unseen: { type: "boolean" },
    correct: { type: "boolean" },
  },
  allowPositionals: true,
});
const checkout = resolve(values.checkout);

const { MISTAKES } = await import(values.unseen ? "./unseen.mjs" : "./mistakes.mjs");
const isNamed = (mistake, name) => name === mistake.system || name === mistake.name;
for (const name of wanted)
  assert(
    MISTAKES.some((mistake) => isNamed(mistake, name)),
    `No system or mistake is named ${name}.`,
  );
const mistakes = MISTAKES.filter((mistake) => wanted.length === 0 || wanted.some((name) => isNamed(mistake, name)));

/** Copies the correct system, and adds the scenario. Returns the scenario's folder. */
function writeSystem({ system, name, faults, scenario }) {
  const { folder, home, scenario: base } = SYSTEMS[system];
  const copy = join(ROOT, "reports/causes", basename(checkout), `${system}-${name}${values.correct ? "-correct" : ""}`);
  rmSync(copy, { recursive: true, force: true });
  cpSync(folder, copy, { recursive: true });
  writeFileSync(join(copy, home, "case.yaml"), JSON.stringify({ name: system, ...base, ...scenario, faults }, null, 2));
  return join(copy, home);
}

function splitAt(text, part) {
  const parts = text.split(part);
  assert.equal(parts.length, 2, `The program must contain this text once: ${part}`);
  return parts;
}

const countLines = (text) => text.split("\n").length;

/** Folds the mistake into its file. Returns the true lines: the new ones, or those on both sides of what was removed. */
function plant(folder, { file, from, to, also = [], place }) {
  const path = join(folder, file);
  const prepared = also.reduce((text, edit) => splitAt(text, edit.from).join(edit.to), readFileSync(path, "utf8"));
  const [before, after] = splitAt(prepared, from);
  const text = before + to + after;
  writeFileSync(path, text);
  const first = countLines(place === undefined ? before : splitAt(text, place)[0]);
  if (place === undefined && to === "") return { first: first - 1, last: first, own: first };
  return { first, last: first + countLines(place ?? to) - 1, own: first };
}

function run(folder, { system, name, seed = 1 }) {
  const before = readProcessorSeconds();
  const flags = ["--seed", String(seed), "--json", "--no-report", "--workers", "1"];
  const { status, signal, error, stdout, stderr } = spawnSync(
    process.execPath,
    [join(checkout, "dist/cli/start.js"), "run", "case.yaml", ...flags],
    { cwd: folder, encoding: "utf8", maxBuffer: Infinity, timeout: RUN_TIMEOUT_MS },
  );
  const seconds = readProcessorSeconds() - before;
  writeFileSync(join(folder, "result.json"), stdout);
  if (values.screens !== undefined) {
    mkdirSync(values.screens, { recursive: true });
    writeFileSync(join(values.screens, `${system}-${name}${values.correct ? "-correct" : ""}.txt`), stderr);
  }
  // A crash of Faultline itself exits with 1 too, but prints no result.
  const isComplete = error === undefined && stdout !== "" && status in OUTCOMES;
  const outcome = isComplete ? OUTCOMES[status] : `ends with ${error?.code ?? signal ?? `exit code ${status}`}`;
  return { outcome, seconds, result: outcome === "fails" ? JSON.parse(stdout) : undefined };
}

function score(mistake) {
  const folder = writeSystem(mistake);
  const lines = plant(folder, mistake);
  const readFunctions = (file) => listFunctions(file, readFileSync(join(folder, file), "utf8"));
  const functions = readFunctions(mistake.file);
  const faulty = findFunction(functions, lines.own);
  const functionCount = globSync(SYSTEMS[mistake.system].sources, { cwd: folder }).flatMap(readFunctions).length;
  const { outcome, seconds, result } = run(folder, mistake);
  const named = (result?.account?.code ?? []).slice(0, PLACES_MAX);
  const isInFile = ({ file }) => [folder, ROOT].some((base) => resolve(base, file) === join(folder, mistake.file));
  const inFunction = named.filter((place) => isInFile(place) && findFunction(functions, place.line) === faulty);
  return {
    truth: `${mistake.file}:${lines.own} ${faulty.name}`,
    named: named.map(({ file, line }) => `${basename(file)}:${line}`),
    fails: outcome === "fails",
    outcome,
    hasFunction: inFunction.length > 0,
    isWrong: named.length > 0 && inFunction.length === 0,
    hasLine: inFunction.some(({ line }) => lines.first <= line && line <= lines.last),
    chance: Math.min(1, PLACES_MAX / functionCount),
    seconds,
  };
}

const printRow = (...cells) => console.log(`| ${cells.join(" | ")} |`);

function printHead(...titles) {
  printRow(...titles);
  printRow(...titles.map(() => "---"));
}

function scoreMistakes() {
  printHead("system", "mistake", "true place", "named", "function", "line", "CPU s");
  const scores = mistakes.map((mistake) => {
    const row = score(mistake);
    const named = row.fails ? row.named.join(", ") || "nothing" : `NO FAILURE: the run ${row.outcome}`;
    const marks = [row.hasFunction, row.hasLine].map((isRight) => (isRight ? "yes" : "no"));
    printRow(mistake.system, mistake.name, row.truth, named, ...marks, row.seconds.toFixed(1));
    return row;
  });
  const sum = (field) => scores.reduce((total, row) => total + Number(row[field]), 0);
  console.log(`\n${sum("fails")} of ${scores.length} mistakes fail. The others count as misses.`);
  console.log(
    `Right function: ${sum("hasFunction")}. Right line: ${sum("hasLine")}. Only wrong functions: ${sum("isWrong")}.`,
  );
  console.log(`Three random functions: ${sum("chance").toFixed(1)}. CPU time: ${sum("seconds").toFixed(0)} s.`);
}

function checkCorrectSystems() {
  printHead("system", "faults of", "the correct system", "CPU s");
  for (const mistake of mistakes) {
    const { outcome, seconds } = run(writeSystem(mistake), mistake);
    printRow(mistake.system, mistake.name, outcome, seconds.toFixed(1));
    if (outcome !== "passes") process.exitCode = 1;
  }
}

if (values.correct) checkCorrectSystems();
else scoreMistakes();
