// Saves a finding in reports/bugs. `npm run bench:bugs` prints the seeds.
//
//   node bench/bugs/save.mjs NAME SEED [TIME]   shrinks the finding of that seed for TIME, by default 2m, and saves its scenario and picture
//   node bench/bugs/save.mjs NAME               takes a new picture of the saved scenario
import { spawnSync } from "node:child_process";
import { copyFileSync, existsSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { parse } from "yaml";
import { photograph } from "../../scripts/photograph.mjs";
import { HUNTED_BUGS, KNOWN_BUGS } from "./known-bugs.mjs";
import { installSystem, SYSTEMS } from "./systems.mjs";

const ROOT = fileURLToPath(new URL("../..", import.meta.url));

/** The steps of a stall or a cluster, or else those of a crash. */
const LAST_PART = ":is(.account ol, body:not(:has(.account ol)) :is(#failure, .race))";

const [name, seed, time = "2m"] = process.argv.slice(2);
const bugs = [...KNOWN_BUGS, ...HUNTED_BUGS];
const bug =
  bugs.find((one) => one.name === name) ??
  fail(`Invalid bug "${name}"; expected one of ${bugs.map((one) => one.name).join(", ")}.`);
const env = installSystem(bug) ?? fail(`The system of ${name} is not installed.`);
const saved = join(ROOT, "reports/bugs", name);
const page = seed === undefined ? runSaved() : saveFinding();
if (!existsSync(page)) fail(`${page} was not written; the messages above say why.`);
await photograph(page, `${saved}.png`, { last: LAST_PART });

function saveFinding() {
  const scenario = join(SYSTEMS, bug.scenario);
  // This folder is as deep as that of the saved findings, so the paths in a scenario hold in both.
  const folder = join(ROOT, "reports", `explore-${readScenario(scenario).name}`);
  rmSync(folder, { recursive: true, force: true });
  faultline("explore", scenario, "--seeds", seed, "--shrink-for", time, "--workers", "1", "--bail");
  const hasRule = (file) => bug.finding.rules.some((rule) => file.endsWith(`-${rule}.yaml`));
  const file = readdirSync(folder).find(hasRule) ?? fail(`The seed ${seed} does not show ${name}.`);
  copyFileSync(join(folder, file), `${saved}.yaml`);
  return findPage(folder);
}

function runSaved() {
  if (faultline("run", `${saved}.yaml`, "--seed", readScenario(`${saved}.yaml`).found.seed) !== 1)
    fail(`${saved}.yaml no longer fails. Name a seed, to save a new finding.`);
  return findPage(join(ROOT, "reports"));
}

function findPage(folder) {
  const scenario = readScenario(`${saved}.yaml`);
  return join(folder, `${scenario.name}-${scenario.found.seed}`, "timeline.html");
}

function readScenario(path) {
  return parse(readFileSync(path, "utf8"));
}

function faultline(...words) {
  return spawnSync(process.execPath, ["dist/cli/main.js", ...words], { cwd: ROOT, env, stdio: "inherit" }).status;
}

function fail(message) {
  console.error(message);
  process.exit(2);
}
