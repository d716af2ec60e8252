// Is the first verdict right? Runs the table of twelve small designs, each correct and with one gross mistake, at one timing for each row.
//
//   npm run bench:designs -- [--checkout FOLDER] [--out FOLDER] [--form correct|mistake] [DESIGN...]
//
// It prints the exit code of each table. A correct program should get 0, and a mistake 1. The tables stay in the folder of `--out`.
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { DESIGNS } from "./designs.mjs";

const TEXT = { type: "string" };
const { values, positionals } = parseArgs({
  options: { checkout: TEXT, out: TEXT, form: TEXT },
  allowPositionals: true,
});
const checkout = resolve(values.checkout ?? join(import.meta.dirname, "../.."));
const out = resolve(values.out ?? mkdtempSync(join(tmpdir(), "faultline-designs-")));
const unknown = positionals.find((name) => !Object.hasOwn(DESIGNS, name));
if (unknown !== undefined) {
  console.error(`There is no design "${unknown}". Choose from ${Object.keys(DESIGNS).join(", ")}.`);
  process.exit(2);
}

function createScenario(name, form) {
  const [groups, steps] = DESIGNS[name];
  const run = join(import.meta.dirname, "programs", `${name}.mjs`);
  const MISTAKE = form === "mistake" ? "yes" : "no";
  const nodes = groups.map((group) => (group.program ? group : { ...group, run, env: { ...group.env, MISTAKE } }));
  const clients = groups.at(-1).count;
  return {
    nodes,
    workload: [{ kind: "http", target: "http://app", clients, rate: "3/s", steps }],
    incidents: { timings: 1 },
  };
}

function runTable(name, form) {
  const file = `${name}-${form}.yaml`;
  writeFileSync(join(out, file), JSON.stringify(createScenario(name, form), null, 2));
  const flags = ["--no-report", "--workers", "1", ...(form === "mistake" ? ["--bail"] : [])];
  const command = [join(checkout, "dist/cli/start.js"), "run", file, ...flags];
  const { status, stdout, stderr } = spawnSync(process.execPath, command, { cwd: out, encoding: "utf8" });
  writeFileSync(join(out, `${name}-${form}.txt`), status === 2 ? stderr : stdout);
  return status;
}

mkdirSync(out, { recursive: true });
for (const name of positionals.length > 0 ? positionals : Object.keys(DESIGNS))
  for (const form of values.form ? [values.form] : ["correct", "mistake"])
    console.log(`${name.padEnd(10)} ${form.padEnd(8)} exit ${runTable(name, form)}`);
console.log(`The tables are in ${out}.`);
