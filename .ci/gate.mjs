// The commands of `.ci/run`. A gate reads the ledger (ledger.mjs), lists all entries (entries.mjs), chooses some (select.mjs), installs
// what they need (needs.mjs), and runs them in batches (runner.mjs). Its last line is "N passed, N failed".
import { spawnSync } from "node:child_process";
import { existsSync, rmSync } from "node:fs";
import { groupBatches, predictSeconds, secondsOf } from "./batches.mjs";
import { hashFiles } from "./changes.mjs";
import { isTestFile, listEntries, listFiles } from "./entries.mjs";
import { LEDGER, readLedger, writeLedger } from "./ledger.mjs";
import { listNeeds } from "./needs.mjs";
import { FAILED, readLines, Runner, TIMES } from "./runner.mjs";
import { BUDGET_SECONDS, GATES_MAX, listOverruns, planSlices, selectEntries } from "./select.mjs";
import { findNext, recordHashes, recordTimes } from "./update.mjs";

const HELP = `.ci/run                the gate: what always runs, the tests of what changed, and a slice of all others
.ci/run changed        only that part of the gate; the others are always and slice
.ci/run NAME...        the entries of ${LEDGER} whose names begin so, such as lint, wine or test/sim/tcp
.ci/run failed         the entries that failed when they last ran
.ci/run release        everything
.ci/run update         records the times of the last runs and the state of the files, and selects the next slice
.ci/run times [FILE]   records only times, from ${TIMES} or from a copy of it
.ci/run check          fails if the ledger's times do not fit into ${GATES_MAX} gates

--plan                 prints the entries in place of running them
--budget=SECONDS       plans the gate for this time, and not for ${BUDGET_SECONDS} s`;

function refuse(message) {
  console.error(message);
  process.exit(2);
}

function parseArguments(words) {
  const options = { names: [], isPlan: false, budgetSeconds: BUDGET_SECONDS };
  for (const word of words) {
    if (word === "--plan") options.isPlan = true;
    else if (/^--budget=\d+$/.test(word)) options.budgetSeconds = Number(word.split("=")[1]);
    else if (word === "--help") options.names.unshift("help");
    else if (word.startsWith("-") || word === "") refuse(`Invalid argument "${word}"; expected one of:\n\n${HELP}`);
    else options.names.push(word);
  }
  return options;
}

function update(ledger, files, { names: [verb, log, ...extra], isPlan, budgetSeconds }) {
  if (isPlan || extra.length > 0 || (verb === "update" && log !== undefined))
    refuse(`Too many arguments for ${verb}; expected one of:\n\n${HELP}`);
  if (log !== undefined && !existsSync(log)) refuse(`${log} does not exist; expected a copy of ${TIMES}.`);
  const results = readLines(log ?? TIMES).map((line) => JSON.parse(line));
  let updated = recordTimes(ledger, { files, results });
  // The old times say where the slice of the last gate ended.
  if (verb === "update")
    updated = { ...recordHashes(updated, files), next: findNext(ledger, { files, budgetSeconds }) };
  writeLedger(updated);
  if (log === undefined) rmSync(TIMES, { force: true });
  console.log(`Wrote ${LEDGER}. Commit it before the next gate.`);
  check(readLedger(), files, { budgetSeconds });
}

function check(ledger, files, { budgetSeconds }) {
  const entries = listEntries(ledger, files);
  const turn = { next: ledger.next, budgetSeconds };
  const estimates = entries.filter(({ isMeasured }) => !isMeasured);
  const { slices } = planSlices(entries, turn);
  console.log(
    `${slices.length} gates in turn run all ${entries.length} entries; ${estimates.length} of the times are estimates.`,
  );
  for (const overrun of listOverruns(entries, turn)) {
    console.error(overrun);
    process.exitCode = 1;
  }
}

/** The entries for each word of the command line. */
function choose(entries, ledger, files, { names, budgetSeconds }) {
  let gate;
  const find = (word) => {
    if (word === "release") return entries;
    if (["always", "changed", "slice"].includes(word)) {
      gate ??= selectEntries(entries, { ledger, hashes: hashFiles(files), budgetSeconds });
      return gate[word];
    }
    const failed = readLines(FAILED);
    const found = entries.filter(({ name }) => (word === "failed" ? failed.includes(name) : name.startsWith(word)));
    if (found.length > 0) return found;
    if (word === "failed") refuse(`No failure is on record in ${FAILED}. Run .ci/run first.`);
    refuse(`Invalid argument "${word}": no entry begins so. Expected one of:\n\n${HELP}`);
  };
  const parts = (names.length > 0 ? names : ["always", "changed", "slice"]).map((word) => ({
    word,
    entries: find(word),
  }));
  const all = new Set(parts.flatMap((part) => part.entries));
  return { parts, chosen: entries.filter((entry) => all.has(entry)), waiting: gate?.waiting ?? [] };
}

function describeOmissions(entries, files, { chosen, waiting }) {
  const listTestFiles = (some) => new Set(some.filter(({ file, variant }) => file && !variant).map(({ file }) => file));
  const omitted = entries.filter((entry) => !chosen.includes(entry));
  const begun = listTestFiles(chosen);
  const incomplete = [...listTestFiles(omitted)];
  const testFiles = files.filter(isTestFile);
  const unitCount = omitted.some(({ name }) => name === "unit") ? testFiles.length - listTestFiles(entries).size : 0;
  const partlyCount = incomplete.filter((file) => begun.has(file)).length;
  return (
    `Left out ${incomplete.length - partlyCount + unitCount} of ${testFiles.length} test files, and some tests of ${partlyCount} more. ` +
    `Of the ${omitted.length} entries left out, ${waiting.length} test a change.`
  );
}

function printPlan({ parts, chosen }, { isPlan }) {
  for (const { word, entries } of parts) {
    console.log(`${word}: ${entries.length} entries, about ${Math.round(predictSeconds(entries))} s`);
    for (const entry of isPlan ? entries : [])
      console.log(`${`${entry.isMeasured ? "" : "~"}${secondsOf(entry).toFixed(0)}`.padStart(7)}  ${entry.name}`);
  }
  const estimates = chosen.filter(({ isMeasured }) => !isMeasured);
  console.log(
    `Together about ${Math.round(predictSeconds(chosen))} s on two idle cores; ${estimates.length} of the times are estimates.`,
  );
}

async function runEntries(runner, chosen) {
  // What is installed is good when it fits package.json; a fresh clone has nothing.
  if (spawnSync("npm", ["ls", "--silent"], { stdio: "ignore" }).status !== 0)
    await runner.prepare("npm ci --no-audit --no-fund --ignore-scripts");
  const lint = chosen.filter(({ name }) => name.startsWith("lint"));
  const unit = chosen.filter(({ name }) => name === "unit");
  const others = chosen.filter((entry) => !lint.includes(entry) && !unit.includes(entry));
  const runStage = async (entries) => {
    runner.install(await listNeeds(entries));
    for (const batch of groupBatches(entries)) await runner.run(batch);
  };
  if (!runner.hasFailed) await runStage(lint);
  // `npm test` builds for the others.
  if (!runner.hasFailed && unit.length === 0 && others.length > 0) await runner.prepare("npm run --silent postprepare");
  if (runner.hasFailed) return "stopped";
  // Its result comes before the installation of any server.
  await runStage(unit);
  await runStage(others);
  return "finished";
}

async function main(options) {
  if (options.names[0] === "help") return console.log(HELP);
  const ledger = readLedger();
  const files = listFiles();
  if (["update", "times"].includes(options.names[0])) return update(ledger, files, options);
  if (options.names[0] === "check") return check(ledger, files, options);

  const entries = listEntries(ledger, files);
  const choice = choose(entries, ledger, files, options);
  const omissions = describeOmissions(entries, files, choice);
  printPlan(choice, options);
  if (options.isPlan) return console.log(`Needs: ${(await listNeeds(choice.chosen)).join(" ")}\n${omissions}`);

  const runner = new Runner();
  const end = await runEntries(runner, choice.chosen);
  runner.conclude(
    end === "finished" ? omissions : "The later entries did not run. Repeat the same command after the fix.",
  );
}

try {
  await main(parseArguments(process.argv.slice(2)));
} catch (error) {
  if (!(error instanceof SyntaxError)) throw error;
  refuse(error.message);
}
