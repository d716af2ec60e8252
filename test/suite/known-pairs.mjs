// Scores known failures in both directions. For each pair of planted bugs it accepts the first and adds the second, which must be red.
// Beside each accepted bug it also makes harmless changes, which must be green, in the storms too.
//
//   node test/suite/known-pairs.mjs [FIRST-BUG…]
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import "../../src/catalog/all-packs.ts";
import { loadFile } from "../../src/cli/scenario-files.ts";
import { judgeSuite } from "../../src/suite/judge-suite.ts";
import { runRows } from "../../src/suite/run-rows.ts";
import { openSuite } from "../../src/suite/suite-run.ts";

const SOURCE = readFileSync(join(import.meta.dirname, "planted-store.mjs"), "utf8");

/** By the first bug: the second bugs, and the harmless changes. */
const CASES = {
  statistics: [
    ["money", "caught-assert", "type-error", "no-sync"],
    ["moved lines", "slower start", "renamed route", "further log"],
  ],
  "no-sync": [
    ["no-replay", "statistics", "wrong-status", "no-retry"],
    ["moved lines", "slower start", "renamed route", "slower poll"],
  ],
  "type-error": [
    ["other-throw", "money", "no-sync", "stuck-poll"],
    ["moved lines", "slower poll", "renamed variable", "further log"],
  ],
  "caught-assert": [
    ["other-assert", "money", "type-error", "no-replay"],
    ["moved lines", "renamed variable", "slower start", "slower poll"],
  ],
  "wrong-status": [
    ["other-status", "no-sync", "stuck-poll", "statistics"],
    ["moved lines", "renamed route", "slower start", "further log"],
  ],
};

/** Each changes the program and its scenario alike. */
const CHANGES = {
  "moved lines": (text) => text.replace("const bugs =", "\n\n\nconst bugs ="),
  "slower start": (text) => text.replace("const START_MS = 10;", "const START_MS = 47;"),
  "slower poll": (text) => text.replace("const POLL_MS = 1_000;", "const POLL_MS = 1_030;"),
  "renamed route": (text) => text.replaceAll("/kv/", "/entries/"),
  "renamed variable": (text) => text.replaceAll("cachedPrice", "lastPrice").replaceAll("replayed", "recovered"),
  "further log": (text) => text.replace("const key =", "console.log(request.url);\n  const key ="),
};

const ROWS = ["storms", "store is killed", "store loses power", "prices refuses connections"];
const scenarioOf = (bugs) => `nodes:
  - { name: store, run: ./store.mjs, restart: always, env: { BUGS: "${bugs.join()}" } }
  - { name: prices, program: http-stub, config: { routes: { GET /tea: { json: { cents: 250 } } } } }
workload:
  - kind: http
    target: http://store
    rate: 1/s
    steps:
      - { request: "PUT /kv/{key}", json: { value: "{n}" }, expect: 200 }
      - { request: "GET /kv/{key}", expect: 200 }
incidents: { only: ${JSON.stringify(ROWS)}, timings: 2 }
`;

let tables = 0;

async function runTable(bugs, { change = (text) => text, isUpdate = false, rows = ROWS }) {
  // A process reads the source of each path only once.
  const file = `store-${++tables}.mjs`;
  writeFileSync(file, change(SOURCE));
  writeFileSync("store.yaml", change(scenarioOf(bugs)).replace("store.mjs", file));
  const [loaded] = await loadFile("store.yaml");
  const suite = await openSuite(loaded, { isUpdate, output: undefined });
  if (suite.isBroken) throw new Error(`${bugs.join()} fails without faults.`);
  suite.chosen = suite.all.filter(({ planned }) => rows.includes(planned.name));
  await runRows(suite.chosen, { workers: 1 });
  if (isUpdate) await suite.update();
  const result = judgeSuite(suite.parts, { isShard: false });
  const red = result.rows.filter(({ exitCode }) => exitCode !== 0);
  const text = isUpdate
    ? [...new Set(result.rows.flatMap(({ cost }) => cost?.fails ?? []))].join("; ")
    : red.map(({ name, differences, reason }) => `${name}: ${differences[0] ?? reason}`).join("; ");
  return { exitCode: result.exitCode, text };
}

const chosen = process.argv.slice(2);
const own = resolve(import.meta.dirname, "../..");
const folder = mkdtempSync(join(tmpdir(), "known-pairs-"));
mkdirSync(join(folder, "node_modules"));
symlinkSync(own, join(folder, "node_modules/faultline"), "junction");
process.chdir(folder);

const score = { red: 0, pairs: 0, green: 0, changes: 0 };
for (const [first, [seconds, changes]] of Object.entries(CASES)) {
  if (chosen.length > 0 && !chosen.includes(first)) continue;
  rmSync("store.accepted", { force: true });
  console.log(`${first} is accepted as: ${(await runTable([first], { isUpdate: true })).text}`);
  for (const second of seconds) {
    const { exitCode, text } = await runTable([first, second], { rows: ROWS.slice(1) });
    score.pairs++;
    score.red += Number(exitCode === 1);
    console.log(`  ${exitCode === 1 ? "✓" : "✗"} ${second}: exit ${exitCode}  ${text}`);
  }
  for (const name of changes) {
    const { exitCode, text } = await runTable([first], { change: CHANGES[name] });
    score.changes++;
    score.green += Number(exitCode === 0);
    console.log(`  ${exitCode === 0 ? "✓" : "✗"} ${name}: exit ${exitCode}  ${text}`);
  }
}
process.chdir(own);
rmSync(folder, { recursive: true });
console.log(
  `${score.red} of ${score.pairs} pairs are red. ${score.green} of ${score.changes} harmless changes are green.`,
);
process.exitCode = Number(score.red < score.pairs || score.green < score.changes);
