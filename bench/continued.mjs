// `npm run bench:continued [-- --pairs 4] [LOAD …]`: how many times as fast as the last release four commands are, whose runs go on
// beyond their ends or share a baseline. Both versions run the same rows and timings.
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { isDeepStrictEqual, parseArgs } from "node:util";
import { CUT, listOwnRows, TABLE, writeScenario, writeWorker } from "./cluster/scenarios.mjs";
import { openCommand } from "./loads.mjs";
import { judgeRatios } from "./ratio.mjs";
import { prepareBase } from "./release.mjs";

function loadCommand([verb, ...flags], createScenario) {
  return (checkout) => {
    const { folder, measure, close } = openCommand(checkout);
    const file = writeScenario(folder, createScenario(folder));
    return { measure: () => measure([verb, file, ...flags, "--workers", "1"]), close };
  };
}

function openScripts(checkout) {
  const args = [join(import.meta.dirname, "cluster/scripts.mjs"), checkout];
  return { measure: () => JSON.parse(execFileSync(process.execPath, args, { encoding: "utf8" })), close() {} };
}

const LOADS = {
  table: loadCommand(["run"], () => TABLE),
  "own-rows": loadCommand(["run"], (folder) => writeWorker(folder, { sites: 1, incidents: listOwnRows(100) })),
  explore: loadCommand(["explore", "--runs", "20"], () => CUT),
  scripts: openScripts,
};

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { pairs: { type: "string", default: "4" } },
});
const root = join(import.meta.dirname, "..");
const base = prepareBase(root);
console.log(`Node ${process.version}, times as fast as ${base.name}, with the 90 % interval`);
for (const name of positionals.length > 0 ? positionals : Object.keys(LOADS)) {
  const sides = [root, base.folder].map(LOADS[name]);
  const ratios = [];
  // The first pair only fills the caches of bytecode.
  for (let turn = -1; turn < Number(values.pairs); turn++) {
    const pair = [];
    for (const side of turn % 2 === 0 ? [0, 1] : [1, 0]) pair[side] = sides[side].measure();
    const [ours, theirs] = pair;
    if (!isDeepStrictEqual(ours.job, theirs.job))
      throw new Error(`The versions did different jobs: ${JSON.stringify(pair)}`);
    if (turn >= 0) ratios.push(theirs.cpuMs / ours.cpuMs);
  }
  for (const side of sides) side.close();
  const { ratio, low, high } = judgeRatios(ratios, 1);
  console.log(`${name.padEnd(10)} ${ratio.toFixed(2)}  (${low.toFixed(2)} to ${high.toFixed(2)})`);
}
