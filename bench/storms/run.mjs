// Runs the default table of four correct systems, and of twelve mistakes in them that need two faults or more.
//
//   npm run bench:storms -- [--checkout FOLDER] [--seconds 120] [SYSTEM or MISTAKE or correct …]
//
// Each case gets two CPU minutes. If its table passes a mistake sooner, storms alone get the rest of that time.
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
const VERDICTS = { 0: "green", 1: "red", 3: "inconclusive" };

const { values, positionals: wanted } = parseArgs({
  options: { checkout: { type: "string", default: ROOT }, seconds: { type: "string", default: "120" } },
  allowPositionals: true,
});
const checkout = resolve(values.checkout);
const capSeconds = Number(values.seconds);
assert(capSeconds > 0, `Invalid --seconds "${values.seconds}"; expected a number above 0.`);

const correct = [...new Set(MISTAKES.map(({ system }) => system))].map((system) => ({ system, name: "correct" }));
const cases = [...MISTAKES, ...correct].filter(
  ({ system, name }) => wanted.length === 0 || wanted.includes(system) || wanted.includes(name),
);
assert(cases.length > 0, `No system or mistake is named ${wanted.join(" or ")}.`);

/** Copies the systems, plants the mistake, and adds a scenario for storms alone. Returns the system's folder. */
function writeCase({ system, name, file, from, to }) {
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
  return folder;
}

/** Runs a command of Faultline, and interrupts it after `secondsMax` of CPU time. */
async function measure(folder, args, secondsMax) {
  const logPath = join(folder, `${args[0]}.txt`);
  const log = openSync(logPath, "w");
  const before = readProcessorSeconds();
  const command = [join(checkout, "dist/cli/start.js"), ...args, "--bail", "--workers", "1"];
  const child = spawn(process.execPath, command, { cwd: folder, stdio: ["ignore", log, log] });
  const poll = setInterval(() => {
    if (!child.killed && readProcessorSeconds(child.pid) >= secondsMax) child.kill("SIGINT");
  }, POLL_MS);
  const [exitCode] = await once(child, "exit");
  clearInterval(poll);
  closeSync(log);
  const verdict = child.killed ? "out of time" : VERDICTS[exitCode];
  assert(verdict !== undefined, `Faultline exited with ${exitCode}. See ${logPath}.`);
  const failure = /^ *✗ (.+?)(?: {2}|$)/m.exec(readFileSync(logPath, "utf8"))?.[1];
  return { verdict, failure, seconds: readProcessorSeconds() - before };
}

console.log("| system | mistake | table | first failing row | CPU s | storms alone, in the remaining time |");
console.log("| --- | --- | --- | --- | --- | --- |");
const red = [];
for (const entry of cases) {
  const folder = writeCase(entry);
  const table = await measure(folder, ["run", "scenario.yaml"], capSeconds);
  if (table.verdict === "red") red.push(entry);
  let alone = "";
  if (entry.name !== "correct" && table.verdict !== "red" && table.seconds < capSeconds) {
    const sweep = await measure(folder, ["sweep", "storms.yaml", "--seeds", "1..1000"], capSeconds - table.seconds);
    alone = `${sweep.verdict} after ${sweep.seconds.toFixed(0)} s`;
  }
  const cells = [entry.system, entry.name, table.verdict, table.failure ?? "", table.seconds.toFixed(0), alone];
  console.log(`| ${cells.join(" | ")} |`);
}

const count = (list) =>
  `${list.filter((entry) => red.includes(entry)).length} of ${list.filter((entry) => cases.includes(entry)).length}`;
console.log(`\nRed: ${count(MISTAKES)} mistakes, and ${count(correct)} correct systems.`);
process.exitCode = correct.some((entry) => red.includes(entry)) ? 1 : 0;
