// Writes the committed samples of reports, reports/samples/*, with their pictures for README and gallery.
// Usage: npm run build && npm run samples [-- NAME..]. The pictures need a Chromium; CHROMIUM says where it is.
// The sample etcd-lost-write needs etcd 3.4.16, whose installation FAULTLINE_COMMANDS names. Without that variable it stays as it is.
// The name maelstrom stands for the picture of docs/reference/maelstrom.md. The manual's other pictures have commands of their own:
// scripts/build-plots.mjs for the plots of "Choose your timeouts", and bench/bugs/save.mjs NAME for each bug of a real system.
import { spawnSync } from "node:child_process";
import { copyFileSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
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
try {
  for (const scenario of SCENARIOS) {
    const name = /([^/]+)\.yaml$/.exec(scenario)[1];
    if (name === "etcd-lost-write" && process.env.FAULTLINE_COMMANDS === undefined) continue;
    if (asked.length === 0 || asked.includes(name)) await sample(name, scenario);
  }
  if (asked.length === 0 || asked.includes("maelstrom")) await photographMaelstrom();
} finally {
  rmSync(reports, { recursive: true, force: true });
}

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

/** Makes the search of that page, and shows its finding. */
async function photographMaelstrom() {
  const args = ["dist/cli/main.js", "explore", "examples/maelstrom/broadcast.yaml", "--bail", "--reports", reports];
  const { status } = spawnSync(process.execPath, args, { cwd: root, stdio: "inherit" });
  if (status !== 1) throw new Error(`The search of broadcast.yaml: exit code 1 expected, ${status} got.`);
  const folder = join(reports, "explore-broadcast");
  const page = readdirSync(folder, { recursive: true }).find((path) => path.endsWith("timeline.html"));
  await photograph(join(folder, page), join(root, "docs/reference/maelstrom.png"), { last: ".account ol" });
}
