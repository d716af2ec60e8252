// Writes the committed samples of reports, reports/samples/*, with their pictures for README and gallery.
// Usage: npm run build && npm run samples [-- NAME..]. The pictures need a Chromium; CHROMIUM says where it is.
// Some samples need PostgreSQL, Redis or MongoDB; FAULTLINE_MONGODB names the folder of a mongod that is not on the PATH.
// The sample etcd-lost-write needs etcd 3.4.16, whose installation FAULTLINE_COMMANDS names. Without that variable it stays as it is.
// The names two-leaders, maelstrom and regression stand for the pictures in docs/start and docs/reference. The manual's other pictures have commands of their own:
// scripts/build-plots.mjs for the plots of "Choose your timeouts", and bench/bugs/save.mjs NAME for each bug of a real system.
import { execSync, spawnSync } from "node:child_process";
import {
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { photograph } from "./photograph.mjs";

const SEED = "7";
/** Scenario of each sample; the name of its file is the name of its folder. */
const SCENARIOS = [
  "scenarios/examples/five-components.yaml",
  "examples/rates/stalled.yaml",
  "examples/checkout/restarted.yaml",
  "examples/job-worker/one-worker.yaml",
  "reports/samples/etcd-lost-write/etcd-lost-write.yaml",
  "examples/workloads/sentinel-async.yaml",
  "examples/sentinel/lock-twice.yaml",
  "examples/replica-set/lost-writes.yaml",
  "examples/workloads/postgres-repeatable-read.yaml",
  "scenarios/examples/split-2-3.yaml",
  "scenarios/poc-5/seed-flapping.yaml",
  "scenarios/receipts/two-adapters-ha.yaml",
  "scenarios/incidents/github-2018.yaml",
  "scenarios/receipts/kleppmann-gc.yaml",
  "reports/samples/promoted-at-once/promoted-at-once.yaml",
];
/** They break a rule, and are there for that. */
const FAILING = [
  "stalled",
  "restarted",
  "one-worker",
  "lock-twice",
  "lost-writes",
  "promoted-at-once",
  "etcd-lost-write",
  "sentinel-async",
  "postgres-repeatable-read",
];
/** The options of `photograph` for the pictures that stand beside a text. */
const PICTURE_OPTIONS = {
  "five-components": { unfolded: ["pos1", "pos2"] },
  stalled: { last: ".account ol" },
  restarted: { last: ".race .verdict" },
  "etcd-lost-write": { last: ".account ol" },
};

const root = resolve(dirname(fileURLToPath(import.meta.url)), "..");
const asked = process.argv.slice(2);
const reports = mkdtempSync(join(tmpdir(), "faultline-samples-"));
const jobs = new Map([
  ...SCENARIOS.map((scenario) => {
    const name = basename(scenario, ".yaml");
    return [name, () => sample(name, scenario)];
  }),
  ["two-leaders", photographTwoLeaders],
  ["maelstrom", photographMaelstrom],
  ["regression", photographRegression],
]);
if (process.env.FAULTLINE_COMMANDS === undefined) jobs.delete("etcd-lost-write");

// A server that is not installed must not keep the other samples from being written.
const problems = [];
for (const [name, write] of jobs) {
  if (asked.length > 0 && !asked.includes(name)) continue;
  await write().catch((error) => problems.push(`The sample ${name} was not renewed: ${error.message}`));
}
rmSync(reports, { recursive: true, force: true });
for (const problem of problems) console.error(problem);
if (problems.length > 0) process.exitCode = 1;

async function sample(name, scenario) {
  // A run that ends otherwise than its sample says, or differs in a second process, is no sample.
  const args = ["dist/cli/main.js", "run", scenario, "--seed", SEED, "--verify", "--reports", reports];
  const { status } = spawnSync(process.execPath, args, { cwd: root, stdio: "inherit" });
  const wanted = FAILING.includes(name) ? 1 : 0;
  if (status !== wanted) throw new Error(`${scenario}: exit code ${wanted} expected, ${status} got.`);
  const folder = join(root, "reports/samples", name);
  mkdirSync(folder, { recursive: true });
  for (const file of ["result.json", "timeline.html", "overview.svg"])
    copyFileSync(join(reports, `${name}-${SEED}`, file), join(folder, file));
  await photograph(join(folder, "timeline.html"), join(folder, "timeline.png"), PICTURE_OPTIONS[name]);
  if (readFileSync(join(folder, "timeline.html"), "utf8").includes(reports))
    throw new Error(`${name} names ${reports}.`);
}

/** Shows the first row of the README's table. */
async function photographTwoLeaders() {
  const seed = "incident.the-leader-of-n-is-isolated.1";
  const args = [join(root, "dist/cli/main.js"), "run", "cluster.yaml", "--seed", seed, "--reports", reports];
  const { status } = spawnSync(process.execPath, args, { cwd: join(root, "examples/election"), stdio: "inherit" });
  if (status !== 1) throw new Error(`${seed}: exit code 1 expected, ${status} got.`);
  const page = join(reports, `cluster-${seed}`, "timeline.html");
  await photograph(page, join(root, "docs/start/two-leaders.png"), { last: "#beliefs" });
}

/** Makes the search of that page, and shows its finding. */
async function photographMaelstrom() {
  const args = ["dist/cli/main.js", "explore", "examples/maelstrom/broadcast.yaml", "--bail", "--reports", reports];
  const { status } = spawnSync(process.execPath, args, { cwd: root, stdio: "inherit" });
  if (status !== 1) throw new Error(`The search of broadcast.yaml: exit code 1 expected, ${status} got.`);
  const folder = join(reports, "explore-broadcast");
  const page = readdirSync(folder, { recursive: true }).find((path) => path.endsWith("timeline.html"));
  await photograph(join(folder, page), join(root, "docs/reference/maelstrom.png"), { last: ".account ol" });
}

/** Gives the tutorial's worker, with its timer fixed, a pull request that lengthens its lock among harmless edits. */
async function photographRegression() {
  const cwd = join(reports, "rates");
  const read = (name) => readFileSync(join(root, "examples/rates", name), "utf8");
  const run = (...flags) =>
    spawnSync(process.execPath, [join(root, "dist/cli/main.js"), "run", "rates.yaml", ...flags], {
      cwd,
      stdio: "inherit",
    });
  const worker = read("worker.js").replace(/ {2}( +setTimeout.*\n)([^]*?\n {2}\}\n)/, "$2$1");
  const [nodes] = /^nodes:\n(?: .*\n)+/m.exec(read("stalled.yaml"));
  mkdirSync(cwd);
  symlinkSync(join(root, "node_modules"), join(reports, "node_modules"));
  writeFileSync(join(cwd, "worker.js"), worker);
  writeFileSync(join(cwd, "rates.yaml"), `${nodes}incidents: { only: [worker is killed] }\nduration: 4m\n`);
  run("--update", "--no-report");
  execSync("git init -qb main && git add -A && git -c user.name=a -c user.email=a@example.com commit -qm main", {
    cwd,
  });
  const edited = worker.replace("30_000", "300_000").replace("Redis: ", "Redis failed: ");
  writeFileSync(join(cwd, "worker.js"), `${edited}console.log("started");\n`);
  if (run("--base", "main").status !== 1) throw new Error("The longer lock has not made its row worse.");
  const page = readdirSync(cwd, { recursive: true }).find((path) => path.endsWith("timeline.html"));
  await photograph(join(cwd, page), join(root, "docs/reference/regression.png"), { last: ".worse" });
}
