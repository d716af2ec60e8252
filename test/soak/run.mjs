// The soak: many seeds of many scenarios, on all processors. It continues where an earlier run of the same build stopped.
// `npm run soak -- [--area receipts] [--only NAME] [--ci]`; without an area it runs all of plan.json.
import { createHash } from "node:crypto";
import { appendFileSync, existsSync, mkdirSync, readdirSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { isMain, spread } from "../pool.mjs";
import { REGRESS_SEEDS } from "../regress/seeds.mjs";

/** Seeds of an entry with `--ci`, unless it has `ciSeeds`. */
const CI_SEEDS = 2;
const root = new URL("../../", import.meta.url);

if (isMain(import.meta.url)) process.exitCode = (await main(process.argv.slice(2))) ? 0 : 1;

/** One run: an entry of the plan and a seed. */
function tasksOf(plan, { isCi, only }) {
  return plan
    .filter((entry) => only === undefined || entry.name.includes(only))
    .flatMap((entry) => (isCi ? ciSeedsOf(entry) : seedsUpTo(entry.seeds)).map((seed) => ({ entry, seed })));
}

/** CI also runs the regression suite, so an unchanged scenario of it gets only the next seed. */
function ciSeedsOf({ scenario, seeds, ciSeeds = CI_SEEDS, patch, plans, drawAt, figures }) {
  const last = Math.min(ciSeeds, seeds);
  const isInSuite = !scenario.startsWith("../") && (patch ?? plans ?? drawAt ?? figures) === undefined;
  return isInSuite && last > 0 ? [String(REGRESS_SEEDS + 1)] : seedsUpTo(last);
}

function seedsUpTo(last) {
  return Array.from({ length: last }, (_, i) => String(i + 1));
}

/** An entry for each scenario of some folders. */
function entriesOf({ name, folders, ...rest }) {
  return folders.flatMap((folder) =>
    readdirSync(new URL(`scenarios/${folder}`, root))
      .filter((file) => file.endsWith(".yaml"))
      .toSorted()
      .map((file) => {
        const scenario = `${folder}/${file.replace(/\.yaml$/, "")}`;
        return { name: `${name} ${scenario}`, scenario, ...rest };
      }),
  );
}

/** @returns {Promise<boolean>} true if all runs passed. */
export async function main(args) {
  const { values } = parseArgs({
    args,
    options: {
      area: { type: "string" },
      ci: { type: "boolean", default: false },
      only: { type: "string" },
    },
  });
  const areas = JSON.parse(readFileSync(new URL("plan.json", import.meta.url), "utf8"));
  const names = values.area === undefined ? Object.keys(areas) : [values.area];
  let failed = 0;
  for (const name of names) {
    if (areas[name] === undefined)
      throw new Error(`There is no area "${name}". The areas are ${Object.keys(areas).join(", ")}.`);
    if (names.length > 1) console.log(`\n${name}`);
    failed += await soakArea(name, areas[name], values);
  }
  return failed === 0;
}

/** @returns {Promise<number>} the number of failures. */
async function soakArea(area, entries, values) {
  const plan = entries.flatMap((entry) =>
    entry.folders === undefined ? (entry.scenario === undefined ? [] : [entry]) : entriesOf(entry),
  );
  const build = buildHash();
  const log = fileURLToPath(new URL(`.soak/${area}-${build}.jsonl`, root));
  mkdirSync(fileURLToPath(new URL(".soak", root)), { recursive: true });
  const done = new Map();
  if (existsSync(log))
    for (const line of readFileSync(log, "utf8").split("\n"))
      if (line !== "") done.set(keyOf(JSON.parse(line)), JSON.parse(line));
  const tasks = tasksOf(plan, { isCi: values.ci, only: values.only });
  const open = tasks.filter(({ entry, seed }) => !done.has(keyOf({ name: entry.name, seed })));
  console.log(
    `${String(tasks.length)} runs, ${String(tasks.length - open.length)} already done by this build (${build}); log ${log}`,
  );
  const startedAt = Date.now();
  await spread(import.meta.url, runOne, open, (row) => {
    done.set(keyOf(row), row);
    appendFileSync(log, `${JSON.stringify(row)}\n`);
    if (row.exitCode !== 0) console.log(`✗ ${row.name} seed ${row.seed}: ${row.outcome}: ${row.why}`);
  });
  let failed = tasks.length > 0 ? table(plan, tasks, done, (Date.now() - startedAt) / 1_000) : 0;
  for (const { module, ...entry } of entries.filter(
    (one) => one.module !== undefined && one.name.includes(values.only ?? ""),
  )) {
    const { soak } = await import(new URL(module, import.meta.url).href);
    failed += await soak(entry, { isCi: values.ci });
  }
  const planted = entries.find(({ name, runs }) => runs !== undefined && (values.only ?? name) === name);
  if (planted === undefined) return failed;
  const { findPlanted } = await import("./planted.mjs");
  const missed = await findPlanted(planted, { isCi: values.ci, log: log.replace(".jsonl", "-planted.jsonl") });
  return failed + missed;
}

function keyOf({ name, seed }) {
  return `${name} ${seed}`;
}

/** Results belong to one build: a changed package or scenario starts again. */
function buildHash() {
  const hash = createHash("sha256");
  const add = (folder, wanted) => {
    for (const entry of readdirSync(folder, { withFileTypes: true }).sort((a, b) => (a.name < b.name ? -1 : 1))) {
      const path = join(folder, entry.name);
      if (entry.isDirectory()) add(path, wanted);
      else if (wanted.test(entry.name)) hash.update(relative(fileURLToPath(root), path)).update(readFileSync(path));
    }
  };
  add(fileURLToPath(new URL("dist", root)), /\.js$/);
  add(fileURLToPath(new URL("scenarios", root)), /\.(yaml|ts)$/);
  hash.update(readFileSync(new URL("plan.json", import.meta.url)));
  return hash.digest("hex").slice(0, 12);
}

function table(plan, tasks, done, seconds) {
  let failed = 0;
  const names = [...new Set(tasks.map(({ entry }) => entry.name))];
  const width = Math.max(...names.map((name) => name.length));
  console.log(`\n${"scenario".padEnd(width)}  seeds  held  other  judged/run  s/run (max)`);
  for (const name of names) {
    const rows = tasks.filter(({ entry }) => entry.name === name).map(({ seed }) => done.get(keyOf({ name, seed })));
    const held = rows.filter((row) => row.exitCode === 0).length;
    failed += rows.length - held;
    const sum = (of) => rows.reduce((total, row) => total + of(row), 0);
    const longest = Math.max(...rows.map((row) => row.wallMs)) / 1_000;
    const counts = `${String(rows.length).padStart(5)} ${String(held).padStart(5)} ${String(rows.length - held).padStart(6)} ${String(Math.round(sum((row) => row.judged) / rows.length)).padStart(11)}`;
    console.log(
      `${name.padEnd(width)}  ${counts}  ${(sum((row) => row.wallMs) / rows.length / 1_000).toFixed(2)} (${longest.toFixed(2)})`,
    );
    for (const row of rows.filter((one) => one.exitCode !== 0).slice(0, 5))
      console.log(`  ✗ seed ${row.seed} ${row.outcome}: ${row.why}`);
  }
  console.log(`\n${String(tasks.length - failed)} passed, ${String(failed)} failed in ${seconds.toFixed(0)} s`);
  return failed === 0 ? 0 : 1;
}

export async function runOne({ entry, seed }) {
  const dist = new URL("dist/", root);
  const [{ loadFile }, { runScenario }, { drawPlan }, { patchScenario }, { Rng }] = await Promise.all(
    [
      "cli/scenario-files.js",
      "examine/examine.js",
      "plans/random-plan.js",
      "lab/scenario/patch.js",
      "sim/kernel/rng.js",
    ].map((path) => import(new URL(path, dist).href)),
  );
  process.chdir(fileURLToPath(root));
  const startedAt = Date.now();
  try {
    const [loaded] = await loadFile(`scenarios/${entry.scenario}.yaml`);
    // As `sweep --plans random` has it: drawn faults in place of those that are written.
    const input =
      entry.plans === "random" ? drawPlan(loaded, seed) : patchScenario(loaded.input, drawn(entry, seed, Rng));
    const { result } = await runScenario(input, { seed });
    const judged = result.verdicts.reduce((sum, verdict) => sum + verdict.judged, 0);
    const odd = oddFigures(result, entry.figures ?? {});
    const isOdd = result.exitCode === 0 && odd !== "";
    return {
      name: entry.name,
      seed,
      exitCode: isOdd ? 1 : result.exitCode,
      outcome: isOdd ? "figures" : result.outcome,
      digest: result.digest,
      judged,
      wallMs: Date.now() - startedAt,
      why: isOdd ? odd : whyOf(result),
    };
  } catch (error) {
    return {
      name: entry.name,
      seed,
      exitCode: 70,
      outcome: "internal-error",
      digest: "",
      judged: 0,
      wallMs: Date.now() - startedAt,
      why: String(error.stack ?? error),
    };
  }
}

/** Figures of the run's summary that do not begin as the plan says; `""` when all do. */
function oddFigures(result, figures) {
  const of = (name) => result.summary.find((row) => row.name === name)?.value ?? "(none)";
  return Object.entries(figures)
    .filter(([name, value]) => !of(name).startsWith(value))
    .map(([name, value]) => `${name}: ${of(name)}, expected ${value}`)
    .join("; ");
}

/** The entry's patch, with fault times drawn from its ranges by the seed. */
function drawn(entry, seed, Rng) {
  const patch = entry.patch ?? {};
  if (entry.drawAt === undefined) return patch;
  const stream = new Rng(seed).stream("soak/at");
  const at = Object.fromEntries(
    Object.entries(entry.drawAt).map(([fault, [min, max]]) => [fault, `${String(stream.integer(min, max))}ms`]),
  );
  return { ...patch, at: { ...patch.at, ...at } };
}

function whyOf(result) {
  const violated = result.verdicts.find((verdict) => verdict.violation !== undefined);
  if (result.error !== undefined) return `${result.error.code} ${result.error.message}`;
  if (violated !== undefined) return `${violated.checker}: ${violated.violation.message}`;
  const expect = result.expects.find((one) => !one.held);
  if (expect !== undefined) return `${expect.text}: ${expect.reason}`;
  const undecided = result.verdicts.find((verdict) => verdict.verdict === "inconclusive");
  if (undecided !== undefined) return `${undecided.checker}: ${undecided.reason}`;
  const inert = result.faults.find((fault) => fault.touched === 0 && !fault.optional);
  return inert === undefined ? "" : `fault ${inert.id} had no effect`;
}
