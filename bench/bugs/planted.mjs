// Searches our own programs for the bugs that were planted in them. It exits with 1 if a search misses its bug.
//
//   npm run bench:planted -- [GROUP or NAME …]
//
// The groups are clusters, several, misuses, generated and mutants. A search takes from seconds to several minutes.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createJiti } from "jiti";
import { loadFile } from "../../dist/cli/scenario-files.js";
import { recheck } from "../../dist/plans/generate-plan.js";
import { sweep } from "../../dist/search/sweep/sweep.js";
import { explore as exploreMutant, mutants } from "../../test/mutants/services.mjs";
import { createService as generateService, plant } from "../../test/services/generate.mjs";
import { Bench } from "../../test/services/measure.mjs";
import { ROOT } from "./saved-findings.mjs";

const { createMisuse, MISUSES } = await createJiti(import.meta.url).import("../../test/components/services.ts");

/** The clusters of test/clusters, each with the rule that its first finding must break. */
const CLUSTERS = {
  "counted-twice": "counter-adds-up",
  "early-ack": "set-complete",
  "lagging-successor": "linearizable",
  "partial-write": "linearizable",
  "stale-backup": "linearizable",
  "unsynced-decision": "bank-balances",
  "wall-clock-lease": "linearizable",
  "zombie-delete": "set-complete",
};

/** The clusters of test/clusters/several. Each bug must give one finding, although one of them fails almost every run. */
const SEVERAL = {
  "three-rules": { runs: 16, bugs: [/epoch of a node went back/, /no slot is free/, /read|write/i] },
  "one-rule": { runs: 16, bugs: [/with partitions/, /with a power loss/] },
  "two-crashes": { runs: 16, bugs: [/a peer has timed out/, /no slot is free/, /negative interval/] },
  stuck: { runs: 8, bugs: [/epoch of a node went back/, /majority-serves/] },
};

/** Mistakes in generated services. `npm run bench:verdicts -- --explore 40` measures a random sample of them. */
const GENERATED = {
  "ignores-lost-lock": { shape: "worker", coordination: "ours", effect: "redis" },
  "lock-leak": { shape: "worker", coordination: "ours", effect: "redis" },
  "leader-flag": { shape: "leader", coordination: "ours", effect: "redis" },
  "fallback-bypasses-breaker": { shape: "leader", coordination: "none", effect: "http-breaker" },
};

const visibleMisuses = MISUSES.filter(({ rule }) => rule !== undefined);
const wanted = process.argv.slice(2);
/** A mutant that the search is known to miss runs only if it is named. */
const reachableMutants = mutants.filter(({ id, missed }) => missed === undefined || wanted.includes(id));
const searches = [
  ...Object.keys(CLUSTERS).map((name) => ({ group: "clusters", name, search: () => searchCluster(name) })),
  ...Object.keys(SEVERAL).map((name) => ({ group: "several", name, search: () => searchSeveral(name) })),
  ...visibleMisuses.map((row) => ({ group: "misuses", name: row.misuse, search: () => searchMisuse(row) })),
  ...Object.keys(GENERATED).map((name) => ({ group: "generated", name, search: () => searchGenerated(name) })),
  ...reachableMutants.map((mutant) => ({ group: "mutants", name: mutant.id, search: () => searchMutant(mutant) })),
];

const known = new Set(searches.flatMap(({ group, name }) => [group, name]));
const unknown = wanted.find((word) => !known.has(word));
if (unknown !== undefined) {
  console.error(`Invalid search "${unknown}"; expected one of ${[...known].join(", ")}.`);
  process.exit(2);
}

const folder = mkdtempSync(join(tmpdir(), "faultline-planted-"));
process.once("exit", () => rmSync(folder, { recursive: true }));
const chosen = searches.filter(
  ({ group, name }) => wanted.length === 0 || wanted.includes(group) || wanted.includes(name),
);
let found = 0;
for (const { group, name, search } of chosen) {
  const startedAt = performance.now();
  let problem;
  try {
    await search();
    found++;
  } catch (error) {
    problem = error instanceof assert.AssertionError ? error.message : error.stack;
  }
  const seconds = ((performance.now() - startedAt) / 1_000).toFixed(0);
  console.log(`${problem === undefined ? "✓" : "✗"} ${group.padEnd(9)} ${name.padEnd(26)} ${seconds} s`);
  if (problem !== undefined) console.log(problem.replace(/^/gm, "    "));
}
console.log(`${found} of ${chosen.length} searches found their bugs.`);
process.exit(found === chosen.length ? 0 : 1);

function explore(...args) {
  const command = [join(ROOT, "dist/cli/start.js"), "explore", ...args];
  return spawnSync(process.execPath, command, {
    cwd: folder,
    encoding: "utf8",
    env: { ...process.env, NO_COLOR: "1" },
  });
}

async function searchCluster(name) {
  const [loaded] = await loadFile(join(ROOT, `test/clusters/${name}.yaml`));
  const { failures } = await sweep([loaded], { seeds: "1..200", plans: "search", bail: 1 });
  const rules = failures.map(({ what }) => what[0]);
  assert.deepEqual(rules, [CLUSTERS[name]]);
  const nodes = loaded.input.nodes.map((group) => ({ ...group, env: { ...group.env, FIXED: "1" } }));
  const { seed } = failures[0];
  const { tallies } = await sweep([recheck(loaded, { ...loaded.input, nodes })], { seeds: seed, plans: "search" });
  assert.deepEqual({ ...tallies[0].outcomes }, { holds: 1 }, `The fix does not pass seed ${seed}.`);
}

function searchSeveral(name) {
  const { runs, bugs } = SEVERAL[name];
  const { stdout, stderr } = explore(
    join(ROOT, `test/clusters/several/${name}.yaml`),
    "--runs",
    `${runs}`,
    "--no-report",
  );
  const findings = stdout.split(/^✗ Finding \d+:/m).slice(1);
  assert.equal(findings.length, bugs.length, `Expected ${bugs.length} findings.\n${stdout}${stderr}`);
  for (const bug of bugs)
    assert.ok(
      findings.some((finding) => bug.test(finding)),
      `No finding matches ${bug}.\n${stdout}`,
    );
}

function searchMisuse(row) {
  writeFileSync(join(folder, "misuse.json"), JSON.stringify(createMisuse(row)));
  const { status, stdout, stderr } = explore("misuse.json", "--bail", "--shrink-for", "1s");
  assert.ok(status === 1 && stdout.includes(`${row.rule} failed`), `Expected ${row.rule} to fail.\n${stdout}${stderr}`);
}

function searchGenerated(mistake) {
  const { shape, coordination, effect } = GENERATED[mistake];
  const service = generateService(effect, [shape, coordination, "second", "one", effect, "endless"], "ids");
  const bench = new Bench(ROOT);
  try {
    assert.equal(bench.explore(plant(service, mistake), 100).outcome, "fail");
  } finally {
    bench.close();
  }
}

async function searchMutant(mutant) {
  assert.ok((await exploreMutant(mutant)) !== undefined, `Not found: ${mutant.title}.`);
}
