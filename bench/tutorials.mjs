// `npm run bench:tutorials [-- --pairs 2] [LOAD …]`: how many times as fast as the last release the commands of two tutorials are.
// This checkout runs only the rows that the release has, and their verdicts must be equal.
import assert from "node:assert/strict";
import { cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { parseArgs } from "node:util";
import { snippetsOf } from "../test/docs/snippets.ts";
import { openCommand } from "./loads.mjs";
import { judgeRatios } from "./ratio.mjs";
import { prepareBase } from "./release.mjs";

const CLUSTER = "docs/start/test-your-cluster.md";
const STORE = "examples/store/README.md";
const LOADS = {
  "cluster-red": { page: CLUSTER },
  "cluster-green": { page: CLUSTER, isFixed: true },
  "store-red": { page: STORE },
  "store-green": { page: STORE, isFixed: true },
  seed: { page: CLUSTER, row: "the leader of n is isolated" },
};

/** Writes the files of a page. Its fix is every change of a program before its first `--update`. */
function writeFiles(folder, { page, isFixed = false }) {
  if (page === STORE) cpSync(dirname(page), folder, { recursive: true });
  for (const { language, text } of snippetsOf(page)) {
    if (text.includes("--update")) return;
    const [first, ...lines] = text.trimEnd().split("\n");
    const name = /^(?:#|\/\/) (\S+\.mjs|scenarios\/\S+)$/.exec(first)?.[1];
    if (name === undefined) continue;
    const file = join(folder, name);
    const without = (mark) => lines.flatMap((line) => (line.startsWith(mark) ? [] : `${line.slice(1)}\n`)).join("");
    mkdirSync(dirname(file), { recursive: true });
    if (language !== "diff") writeFileSync(file, text);
    else if (isFixed && name.endsWith(".mjs"))
      writeFileSync(file, readFileSync(file, "utf8").replace(without("+"), without("-")));
  }
}

function openSide(checkout, load) {
  const { folder, measure, close } = openCommand(checkout);
  writeFiles(folder, load);
  const run = (...flags) => measure(["run", "scenarios", "--workers", "1", ...flags], load.isFixed ? 0 : 1);
  const choose = (rows) => ["-t", `(${rows.map((name) => RegExp.escape(name)).join("|")})$`];
  // A user takes the seed from a table. Either command also fills the caches of bytecode.
  if (load.row === undefined) measure(["run", "scenarios", "--seed", "1"]);
  else run(...choose([load.row]));
  return {
    measure: (rows) =>
      load.row === undefined
        ? run(...(rows === undefined ? [] : choose(rows)))
        : run("--seed", `incident.${load.row.replaceAll(" ", "-")}.1`),
    close,
  };
}

const listVerdicts = (job) =>
  Array.isArray(job) ? job.map(({ name, verdict }) => `${name}: ${verdict}`) : [job.outcome];

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { pairs: { type: "string", default: "2" } },
});
const root = join(import.meta.dirname, "..");
const base = prepareBase(root);
console.log(`Node ${process.version}, beside ${base.name}`);
for (const name of positionals.length > 0 ? positionals : Object.keys(LOADS)) {
  assert(name in LOADS, `Unknown load "${name}"; expected ${Object.keys(LOADS).join(", ")}.`);
  const sides = [root, base.folder].map((checkout) => openSide(checkout, LOADS[name]));
  const pairs = [];
  let rows;
  for (let turn = 0; turn < Number(values.pairs); turn++) {
    const pair = [];
    for (const side of turn % 2 === 0 ? [1, 0] : [0, 1]) {
      pair[side] = sides[side].measure(rows);
      if (Array.isArray(pair[side].job)) rows ??= pair[side].job.map((row) => row.name);
    }
    assert.deepEqual(listVerdicts(pair[0].job).sort(), listVerdicts(pair[1].job).sort());
    pairs.push(pair);
  }
  for (const side of sides) side.close();
  const speeds = pairs.map(([ours, theirs]) => theirs.cpuMs / ours.cpuMs);
  const memories = pairs.map(([ours, theirs]) => ours.peakMb / theirs.peakMb);
  const format = (ratios) => judgeRatios(ratios, 1).ratio.toFixed(2);
  const each = speeds.map((speed) => speed.toFixed(2)).join(", ");
  console.log(`${name}: ${format(speeds)} times as fast (${each}), ${format(memories)} times the peak memory`);
}
