// Measures `faultline explore` on small clusters with one bug each.
//
//   node test/clusters/measure.mjs find [NAME or FILE …]   the runs and processor seconds until the first finding, in three series of seeds
//   node test/clusters/measure.mjs hold [NAME or FILE …]   100 runs of each fixed version
//
//   --base FOLDER   also measures that built checkout, in pairs     --http       replaces each `register` by `http` steps with `as`
//   --series ,b-    the prefixes of the series                      --runs N     runs of a series at most
//   --seconds N     processor seconds of a series at most           --one-core   pairs each series with one that is bound to a core
//   --shrink-runs N shrinks each finding for N runs, and prints the faults that remain
//
// Every run is printed, and noted in .soak/clusters.jsonl. The same command goes on where it was ended; delete that file after a change.
import { spawnSync } from "node:child_process";
import { appendFileSync, existsSync, mkdirSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { parseArgs } from "node:util";

const SCRIPT = fileURLToPath(import.meta.url);
const FOLDER = dirname(SCRIPT);
const ROOT = resolve(FOLDER, "../..");
const JOURNAL = join(ROOT, ".soak/clusters.jsonl");
const UNDECIDED_MAX = 0.02;
/** The unit of the times in /proc/PID/stat, which is fixed for programs. */
const TICKS_PER_SECOND = 100;

const HTTP_STEPS = [
  { request: "POST /write", json: ["{key}", "{n}"], as: { write: "{key}", value: "{n}" } },
  { request: "POST /read", json: ["{key}"], as: { read: "{key}", value: "json" } },
];

const { values: flags, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    base: { type: "string" },
    http: { type: "boolean", default: false },
    "one-core": { type: "boolean", default: false },
    series: { type: "string", default: ",b-,c-" },
    runs: { type: "string", default: "100" },
    seconds: { type: "string", default: "Infinity" },
    "shrink-runs": { type: "string", default: "0" },
    task: { type: "string" },
  },
});

if (flags.task === undefined) process.exitCode = main(positionals) ? 0 : 1;
else await runSeries(JSON.parse(flags.task));

function main([work, ...named]) {
  if (work !== "find" && work !== "hold") throw new Error(`Invalid work "${work}"; expected find or hold.`);
  const names = named.length > 0 ? named : readdirSync(FOLDER).flatMap((file) => /^(.*)\.yaml$/.exec(file)?.[1] ?? []);
  const all = names.map((name) => resolve(name.endsWith(".yaml") ? name : join(FOLDER, `${name}.yaml`)));
  const files = all.filter((file) => !flags.http || readFileSync(file, "utf8").includes("kind: register"));
  const sides = [{ checkout: ROOT }];
  if (flags.base !== undefined) sides.push({ checkout: resolve(flags.base) });
  else if (flags["one-core"]) sides.push({ checkout: ROOT, isBound: true });
  const prefixes = flags.series.split(",").slice(0, work === "hold" ? 1 : undefined);
  const rows = files.flatMap((file) =>
    prefixes.map((prefix) => sides.map((side) => measure({ ...side, work, file, prefix, isHttp: flags.http }))),
  );
  return work === "find" ? reportFindings(rows) : reportAlarms(rows.map(([own]) => own));
}

/** Each series has a process of its own, so that no side runs on code that the other has warmed. */
function measure(task) {
  if (!isComplete(task, readJournal(task))) {
    const limits = ["--runs", flags.runs, "--seconds", flags.seconds, "--shrink-runs", flags["shrink-runs"]];
    const command = [process.execPath, SCRIPT, ...limits, "--task", JSON.stringify(task)];
    const [program, ...args] = task.isBound ? ["taskset", "--cpu-list", "0", ...command] : command;
    const { status } = spawnSync(program, args, { stdio: "inherit" });
    if (status !== 0) throw new Error(`The series ${describe(task)} ended with ${status}.`);
  }
  const runs = readJournal(task);
  return { task, runs, seconds: sumSeconds(runs), finding: runs.find(({ outcome }) => outcome === "violated") };
}

function readJournal(task) {
  const lines = existsSync(JOURNAL) ? readFileSync(JOURNAL, "utf8").split("\n").slice(0, -1) : [];
  return lines.map((line) => JSON.parse(line)).filter((run) => JSON.stringify(run.task) === JSON.stringify(task));
}

function isComplete({ work }, runs) {
  const isFound = work === "find" && runs.some(({ outcome }) => outcome === "violated");
  return isFound || runs.length >= Number(flags.runs) || sumSeconds(runs) >= Number(flags.seconds);
}

function sumSeconds(runs) {
  return runs.reduce((sum, { seconds }) => sum + seconds, 0);
}

function describe({ checkout, file, prefix, isBound }) {
  const side = isBound ? "one core" : checkout === ROOT ? "this" : "base";
  return `${/([^/]*)\.yaml$/.exec(file)[1].padEnd(18)} ${side} ${prefix}`;
}

/** The first run includes the survey. A series that goes on leaves its second survey out. */
async function runSeries(task) {
  const dist = (path) => import(pathToFileURL(join(task.checkout, "dist", path)).href);
  const { sweep } = await dist("search/sweep/sweep.js");
  const loaded = await load(task, dist);
  const runs = readJournal(task);
  if (runs.length > 0) await sweep([loaded], { plans: "search", seeds: "survey" });
  mkdirSync(dirname(JOURNAL), { recursive: true });
  while (!isComplete(task, runs)) {
    const before = readProcessorSeconds(process.pid);
    const seed = `${task.prefix}${runs.length + 1}`;
    const { failures, undecided = [], tallies, plan } = await sweep([loaded], { plans: "search", seeds: seed });
    const seconds = readProcessorSeconds(process.pid) - before;
    const [first] = [...failures, ...undecided];
    const outcome = failures.length > 0 ? "violated" : first === undefined ? "holds" : "undecided";
    const text = first === undefined ? "" : `${first.what[0]}: ${first.message.slice(0, 160)}`;
    const tactics = Object.keys(tallies[0].tactics ?? { sites: 1 }).join("; ");
    const shrunk = failures.length > 0 ? await shrink({ plan, scenarios: [loaded] }, first, dist) : undefined;
    runs.push({ task, seed, outcome, seconds, text, shrunk });
    appendFileSync(JOURNAL, `${JSON.stringify(runs.at(-1))}\n`);
    console.log(`  ${describe(task)}${runs.length}  ${seconds.toFixed(1)} s  ${outcome}  (${tactics})  ${text}`);
  }
  process.exit(0);
}

async function shrink(source, failure, dist) {
  const runs = Number(flags["shrink-runs"]);
  if (runs === 0) return undefined;
  const { shrinkRun } = await dist("search/sweep/shrink-failures.js");
  const { faultsBefore, input } = await shrinkRun(source, failure, { runs });
  return `${faultsBefore} → ${input.faults?.length ?? 0} faults`;
}

async function load({ file, work, isHttp }, dist) {
  const [{ input }] = await (await dist("cli/scenario-files.js")).loadScenarios([file]);
  const { toLoadedScenario } = await dist("examine/run-spec.js");
  const fix = (group) => (work === "find" || group.program ? group : { ...group, env: { ...group.env, FIXED: "1" } });
  const toSteps = ({ target = input.nodes[0].name, rate }) => {
    return { kind: "http", target: `http://${target}:8000`, after: target, rate, steps: HTTP_STEPS };
  };
  const workload = isHttp ? input.workload.map(toSteps) : input.workload;
  return toLoadedScenario({
    ...input,
    nodes: input.nodes.map(fix),
    workload,
    ...(isHttp && { checks: ["linearizable"] }),
  });
}

/** Of a process and all its descendants, whether they still run or have been waited for. */
function readProcessorSeconds(pid) {
  try {
    const fields = readFileSync(`/proc/${pid}/stat`, "utf8").split(") ").at(-1).split(" ");
    // utime, stime, cutime and cstime are the fields 14 to 17, and the list begins with the third.
    const own = fields.slice(11, 15).reduce((sum, ticks) => sum + Number(ticks), 0) / TICKS_PER_SECOND;
    const children = readdirSync(`/proc/${pid}/task`).flatMap(
      (thread) => readFileSync(`/proc/${pid}/task/${thread}/children`, "utf8").match(/\d+/g) ?? [],
    );
    return children.reduce((sum, child) => sum + readProcessorSeconds(child), own);
  } catch (error) {
    if (error.code === "ENOENT" || error.code === "ESRCH") return 0;
    throw error;
  }
}

function reportFindings(rows) {
  for (const { task, runs, seconds, finding } of rows.flat()) {
    const text = finding === undefined ? `no finding in ${runs.length} runs` : `found in run ${runs.length}`;
    console.log(
      `${finding === undefined ? "✗" : "✓"} ${describe(task).padEnd(28)} ${[text, `${seconds.toFixed(1)} s`, finding?.shrunk ?? []].flat().join(", ")}`,
    );
  }
  const found = rows[0].map((_, side) => rows.filter((row) => row[side].finding !== undefined).length);
  console.log(`Found in ${found.join(" and ")} of ${rows.length} series.`);
  const pairs = rows.filter((row) => row.length === 2 && row.every(({ finding }) => finding !== undefined));
  const ratios = pairs.map(([own, other]) => own.seconds / other.seconds).sort((a, b) => a - b);
  const median = (ratios[Math.floor((ratios.length - 1) / 2)] + ratios[Math.floor(ratios.length / 2)]) / 2;
  if (pairs.length > 0)
    console.log(`In ${pairs.length} pairs, the median ratio of the seconds is ${median.toFixed(2)}.`);
  return found.length === 2 ? found[0] >= found[1] : 2 * found[0] > rows.length;
}

function reportAlarms(series) {
  const verdicts = series.map(({ task, runs, finding }) => {
    const others = runs.filter(({ outcome }) => outcome !== "holds");
    const isGood = finding === undefined && others.length <= UNDECIDED_MAX * runs.length;
    console.log(`${isGood ? "✓" : "✗"} ${describe(task)} ${runs.length - others.length} of ${runs.length} hold`);
    for (const { seed, outcome, text } of others.slice(0, 5)) console.log(`    seed ${seed} ${outcome}: ${text}`);
    return isGood;
  });
  return verdicts.every(Boolean);
}
