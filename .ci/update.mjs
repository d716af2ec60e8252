// Brings the ledger up to date. A result is a line of reporter.mjs, or `{ step, wall, cpu }` for a step that passed.
import { execFileSync } from "node:child_process";
import { hashFiles } from "./changes.mjs";
import { secondsOf } from "./batches.mjs";
import { listEntries, listLongTests, nameTest, projectOf } from "./entries.mjs";
import { planSlices } from "./select.mjs";

/** A file that takes longer gives its longest tests entries of their own, so that its other tests stay cheap to choose. */
const FILE_SECONDS_MAX = 60;
/** A shorter test stays in the entry of its file, or returns to it. */
const OWN_ENTRY_SECONDS_MIN = 10;

const add = (a, b) => ({ ...a, wall: a.wall + b.wall, cpu: a.cpu + b.cpu });
const subtract = (a, b) => ({ ...a, wall: Math.max(0, a.wall - b.wall), cpu: Math.max(0, a.cpu - b.cpu) });
const measured = ({ wall, cpu }) => ({ wall, cpu, isMeasured: true });

/** The tests of a result by the names of their entries. Tests of one name can only run together. */
function groupTests({ file, tests }) {
  return [...Map.groupBy(tests, ({ name }) => nameTest(file, name))].map(([name, same]) => ({
    name,
    time: measured(same.reduce(add)),
    // A test that failed, or needed a retry, has not taken its usual time.
    hasFailed: same.some(({ error }) => error !== ""),
    hasRun: same.some(({ state }) => state !== "skipped"),
  }));
}

function recordFile(ledger, result) {
  const { times } = ledger;
  const { file, variant } = result;
  if (result.error !== "" || result.tests.length === 0) return;
  const tests = groupTests(result);
  const seconds = (time) => secondsOf({ file, project: projectOf(file), ...time });
  const own = tests.filter(({ name }) => times.has(name));
  const rest = tests.filter(({ name }) => !times.has(name));
  const isRestMeasured = rest.some(({ hasRun }) => hasRun) && !rest.some(({ hasFailed }) => hasFailed);
  let restTime = own.reduce((time, test) => subtract(time, test.time), measured(result));
  if (variant !== undefined) {
    if (isRestMeasured) times.set(`${variant}:${file}`, restTime);
    return;
  }
  if (projectOf(file) === "unit") return;

  // A result lists the skipped tests too, so a test that it lacks is gone.
  for (const name of listLongTests(ledger, file).map((test) => nameTest(file, test)))
    if (!own.some((test) => test.name === name)) times.delete(name);
  const passed = own.filter(({ hasRun, hasFailed }) => hasRun && !hasFailed);
  for (const { name, time } of passed) times.set(name, time);
  // If every test has its own entry, that of the file is only its import and its hooks.
  if (!isRestMeasured && (rest.length > 0 || passed.length < own.length)) return;

  for (const { name, time } of passed.filter((test) => seconds(test.time) < OWN_ENTRY_SECONDS_MIN)) {
    times.delete(name);
    restTime = add(restTime, time);
  }
  for (const { name, time } of rest.toSorted((a, b) => seconds(b.time) - seconds(a.time))) {
    if (seconds(restTime) <= FILE_SECONDS_MAX || seconds(time) < OWN_ENTRY_SECONDS_MIN) break;
    times.set(name, time);
    restTime = subtract(restTime, time);
  }
  times.set(file, restTime);
}

/** Takes the times of some results, adds estimates for new entries, and drops the entries that are gone. */
export function recordTimes(ledger, { files, results }) {
  const updated = { ...ledger, times: new Map(ledger.times) };
  for (const result of results) {
    if (result.step === undefined) recordFile(updated, result);
    else updated.times.set(result.step, measured(result));
  }
  const entries = listEntries(updated, files);
  return {
    ...ledger,
    times: new Map(entries.map(({ name, wall, cpu, isMeasured }) => [name, { wall, cpu, isMeasured }])),
  };
}

/** The name of the entry after the ledger's slice. */
export function findNext(ledger, { files, budgetSeconds }) {
  const { slices } = planSlices(listEntries(ledger, files), { next: ledger.next, budgetSeconds });
  return slices[1]?.[0].name ?? ledger.next;
}

/** Makes the checkout what later gates compare with. */
export function recordHashes(ledger, files) {
  const hashes = new Map();
  for (const [path, hash] of hashFiles(files))
    hashes.set(path, { hash, wasChanged: hash !== ledger.hashes.get(path)?.hash });
  return { ...ledger, commit: execFileSync("git", ["rev-parse", "HEAD"], { encoding: "utf8" }).trim(), hashes };
}
