// Runs the default table of four correct systems, and of twelve mistakes in them that need two faults or more.
//
//   npm run bench:storms -- [--checkout FOLDER] [--seconds 120] [--no-sweep] [--aimed] [NAME …]
//
// A name is that of a system or of a mistake, or `correct`.
// Each case gets two CPU minutes. If its table passes a mistake sooner, storms alone get the rest of that time.
// `--aimed` instead checks that each mistake fails under the faults written for it, and that the correct system passes.
// The cases and their output stay in reports/storms. It exits with 1 if a correct system is red.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, cpSync, openSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { readProcessorSeconds } from "../tree-seconds.mjs";
import { MISTAKES } from "./mistakes.mjs";

const ROOT = resolve(import.meta.dirname, "../..");
const POLL_MS = 250;
/** What `run` and `sweep` print as soon as they have a failure, and before they explain it. */
const FAILURE = /^(?:✗ \S+ › (?<row>.+?) {2}|writing report 1 of)/m;
const VERDICTS = { 0: "green", 1: "red", 3: "inconclusive" };

const { values, positionals: wanted } = parseArgs({
  options: {
    checkout: { type: "string", default: ROOT },
    seconds: { type: "string", default: "120" },
    sweep: { type: "boolean", default: true },
    aimed: { type: "boolean" },
  },
  allowPositionals: true,
  allowNegative: true,
});
const checkout = resolve(values.checkout);
const capSeconds = Number(values.seconds);
assert(capSeconds > 0, `Invalid --seconds "${values.seconds}"; expected a number above 0.`);

const correct = [...new Set(MISTAKES.map(({ system }) => system))].map((system) => ({ system, name: "correct" }));
const cases = [...correct, ...MISTAKES].filter(
  ({ system, name }) => wanted.length === 0 || wanted.includes(system) || wanted.includes(name),
);
assert(cases.length > 0, `No system or mistake is named ${wanted.join(" or ")}.`);

/** Copies the systems, plants the mistake, and adds scenarios for storms and aimed faults. Returns the system's folder. */
function writeCase({ system, name, file, from, to, aimed }) {
  const copy = join(ROOT, "reports/storms", basename(checkout), `${system}-${name}`);
  rmSync(copy, { recursive: true, force: true });
  cpSync(join(import.meta.dirname, "systems"), copy, { recursive: true });
  const folder = join(copy, system);
  const replace = (source, { target = source, text, by }) => {
    const parts = readFileSync(join(folder, source), "utf8").split(text);
    assert.equal(parts.length, 2, `${system}/${source} must contain this text once: ${text}`);
    writeFileSync(join(folder, target), parts.join(by));
  };
  if (file !== undefined) replace(file, { text: from, by: to });
  replace("scenario.yaml", { target: "storms.yaml", text: "incidents: all", by: "plan: {}" });
  if (aimed !== undefined) {
    const incidents = JSON.stringify({ only: ["aimed"], add: [{ name: "aimed", faults: aimed }] });
    replace("scenario.yaml", { target: "aimed.yaml", text: "incidents: all", by: `incidents: ${incidents}` });
  }
  return folder;
}

/** Runs a command of Faultline. It is interrupted after `secondsMax` of CPU time, or once a row has failed. */
async function measure(folder, args, secondsMax) {
  const logPath = join(folder, `${args[0]}.txt`);
  const readFailure = () => FAILURE.exec(readFileSync(logPath, "utf8"))?.groups;
  const log = openSync(logPath, "w");
  const before = readProcessorSeconds();
  const command = [join(checkout, "dist/cli/start.js"), ...args, "--bail", "--workers", "1"];
  const child = spawn(process.execPath, command, { cwd: folder, stdio: ["ignore", log, log] });
  let seconds = 0;
  const poll = setInterval(() => {
    if (child.killed) return;
    seconds = readProcessorSeconds() - before;
    if (seconds >= secondsMax || readFailure() !== undefined) child.kill("SIGINT");
  }, POLL_MS);
  const [exitCode] = await once(child, "exit");
  clearInterval(poll);
  closeSync(log);
  const failure = readFailure();
  if (failure !== undefined) return { verdict: "red", row: failure.row, seconds };
  const verdict = child.killed ? "out of time" : VERDICTS[exitCode];
  assert(verdict !== undefined, `Faultline exited with ${exitCode}. See ${logPath}.`);
  return { verdict, seconds };
}

const printRow = (...cells) => console.log(`| ${cells.join(" | ")} |`);

function printHead(...titles) {
  printRow(...titles);
  printRow(...titles.map(() => "---"));
}

async function measureTables() {
  printHead("system", "mistake", "table", "first failing row", "CPU s", "storms alone, in the remaining time");
  /** The failing row of each correct system that is red. The same row proves nothing about its mistakes. */
  const falseAlarms = new Map();
  let found = 0;
  for (const entry of cases) {
    const { system, name } = entry;
    const folder = writeCase(entry);
    const { verdict, row = "", seconds } = await measure(folder, ["run", "scenario.yaml"], capSeconds);
    const isShared = verdict === "red" && falseAlarms.get(system) === row;
    let alone = "";
    if (name === "correct") {
      if (verdict === "red") falseAlarms.set(system, row);
    } else if (verdict === "red" && !isShared) found++;
    else if (values.sweep && seconds < capSeconds) {
      const sweep = await measure(folder, ["sweep", "storms.yaml", "--seeds", "1..1000"], capSeconds - seconds);
      alone = `${sweep.verdict} after ${sweep.seconds.toFixed(0)} s`;
    }
    printRow(system, name, isShared ? "red, as if correct" : verdict, row, seconds.toFixed(0), alone);
  }
  const mistakes = cases.filter(({ name }) => name !== "correct").length;
  console.log(`\nThe tables found ${found} of ${mistakes} mistakes.`);
  console.log(`${falseAlarms.size} of ${cases.length - mistakes} correct systems are red.`);
  return falseAlarms.size === 0;
}

async function checkAimedFaults() {
  printHead("system", "mistake", "with the mistake", "without it");
  let areAllReal = true;
  for (const entry of cases.filter(({ aimed }) => aimed !== undefined)) {
    const run = (variant) => measure(writeCase({ ...entry, ...variant }), ["run", "aimed.yaml"], capSeconds);
    const broken = await run({ name: `${entry.name}-aimed` });
    const fixed = await run({ name: `${entry.name}-aimed-correct`, file: undefined });
    printRow(entry.system, entry.name, broken.verdict, fixed.verdict);
    areAllReal &&= broken.verdict === "red" && fixed.verdict === "green";
  }
  return areAllReal;
}

process.exitCode = (await (values.aimed ? checkAimedFaults() : measureTables())) ? 0 : 1;
