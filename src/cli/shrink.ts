import { existsSync } from "node:fs";
import { basename, dirname, extname } from "node:path";
import "../catalog/all-packs.ts";
import type { KeepOptions, KeptCase } from "../adopt/record/keep/keep-finding.ts";
import { needsRecording } from "../adopt/record/recording-folder.ts";
import { writeWhole } from "../report/write-whole.ts";
import { CORPUS_FOLDER } from "../search/findings/corpus.ts";
import { fingerprintOf, findReason } from "../examine/failure/failure.ts";
import type { ShrinkStep } from "../search/shrink/shrink.ts";
import { asFound, nameShrunkScenario, findExtension } from "../search/findings/shrunk-file.ts";
import { runInChild } from "../lab/run/run-in-child.ts";
import { SCENARIO_NAME } from "../lab/scenario/model.ts";
import { ScenarioError } from "../lab/scenario/problems.ts";
import { commandLine, shellWord } from "../results/replay-line.ts";
import { plural } from "../text/words.ts";
import { settingsFor } from "./config/settings.ts";
import type { FlagsOf, SHRINK } from "./flags.ts";
import { onSignals } from "./ending.ts";
import { describeReliability, measureCase } from "./measure-case.ts";
import { forPeople, pc, stderr, stdout } from "../output/console/output.ts";
import { TASK_PROCESS } from "../runner/package-files.ts";
import { makeFolder, makeReportsFolder, writing } from "../output/reports-folder.ts";
import { loadFile } from "./scenario-files.ts";
import { loadStoredRun } from "./stored-run.ts";
import { findLastingCase, restoreNodes } from "../search/findings/lasting-case.ts";
import { findFailingTiming } from "./failing-timing.ts";
import { loadBase, writeCase } from "./write-case.ts";
import { shrinkFailure, type Finding } from "../search/shrink/finding.ts";
import { judgeEveryExit } from "../runner/failures/judges.ts";
import { nameExercisedRule, withSpareTime } from "../search/findings/spare-time.ts";
import { describeRunsWithout, hasFailedScript } from "../results/findings.ts";
import type { RunResult } from "../results/result.ts";
import { isInCorpus } from "./kept-cases.ts";
import { join } from "../text/paths.ts";
import { examine } from "../examine/examine.ts";

const NAME_LENGTH_MAX = 64;

/** Makes a failure small and writes it as a scenario. Exits with 0 if that fails in the same way elsewhere. */
export async function run(flags: FlagsOf<typeof SHRINK>): Promise<number> {
  const { reports } = await settingsFor({ ...flags, seed: undefined });
  const {
    loaded,
    seed,
    result: stored,
  } = await loadStoredRun(flags.path, flags.seed, (suite) =>
    (suite.input.incidents ?? flags.grep) === undefined ? undefined : findFailingTiming(suite, flags.grep),
  );
  const { result, trace } = await examine({ scenario: loaded, seed, keepTrace: true, expectsFailure: true });
  if (result.exitCode === 0) throw passes(flags.path, seed, stored);
  const what = findReason(result).rule;
  const extension = findExtension(loaded);
  const folder = flags.keep ? CORPUS_FOLDER : reports;
  const leavesRecording = flags.keep && needsRecording(loaded.input);
  // `explore` has named its findings. It has shrunk those of a recording, and has kept the nodes that a fix may need.
  const isNamed = flags.keep && loaded.input.found !== undefined;
  const isShrunk = leavesRecording && isNamed;
  const usualName = isNamed ? loaded.scenario.name : nameShrunkScenario(loaded.scenario.name, seed, what);
  const out =
    flags.out ??
    join(folder, (flags.keep && !leavesRecording ? findFreeName(usualName, extension) : usualName) + extension);
  const name = nameOf(out, extension);
  const dataFolder = join(dirname(out), name);
  if (leavesRecording) checkUnused([out, dataFolder]);
  else if (flags.keep || isInCorpus(out)) checkUnused([out]);
  await (flags.keep || flags.out !== undefined ? makeFolder(dirname(out)) : makeReportsFolder(reports));
  const interruption = onSignals();
  const { signal } = interruption;
  const startedAt = Date.now();
  try {
    const finding = await shrinkFailure(loaded, {
      seed,
      judge: judgeEveryExit,
      known: loaded.scenario.plan === undefined && trace !== undefined ? { result, trace } : undefined,
      name,
      runs: isShrunk ? 0 : flags.runs,
      signal,
      onStep,
    });
    if (finding === undefined) throw passes(flags.path, seed);
    const { runs, isMinimal } = finding;
    const { fingerprint } = finding.input.found;
    const exercised = flags.keep ? nameExercisedRule(finding.run, fingerprint) : {};
    const scenario = { ...finding.input, found: { ...finding.input.found, ...exercised } };
    const shrunk = { input: scenario, result: finding.run.result, original: { loaded, result } };
    const kept = leavesRecording
      ? await writeOwnData(
          { ...finding, input: scenario },
          { origin: loaded, folder: dataFolder, runs: flags.runs, signal },
        )
      : { input: flags.keep ? await withSpareTime(shrunk, signal) : scenario, notes: [] };
    if (kept === undefined) return Number(signal.reason);
    const base = flags.keep ? await loadBase(loaded, reports) : undefined;
    const lasting = base === undefined ? kept.input : await findLastingCase(kept.input, base, signal);
    let isVariant = await writeCase(out, lasting, { origin: loaded, base });
    // The data of a recording was chosen for these very faults.
    const unshrunk = leavesRecording
      ? undefined
      : asFound(base === undefined ? loaded.input : restoreNodes(loaded.input, base), name, {
          ...scenario.found,
          reduction: "not-shrunk",
        });
    const limitMs = flags.keep ? flags["measure-for"] : 0;
    const reliable = await measureCase(out, { limitMs, unshrunk, signal });
    if (reliable !== undefined) isVariant = await writeCase(out, reliable.input, { origin: loaded, base });
    const { needs = [], runsWithout = {} } = finding.input.found;
    const evidence = Object.entries(runsWithout).map(([id, count]) => {
      const isNeeded = needs.includes(id);
      return `${id} ${isNeeded ? "is" : "may be"} needed: ${describeRunsWithout(count, isNeeded)}`;
    });
    const notes = [...evidence, ...kept.notes, ...(limitMs === 0 ? [] : describeReliability(reliable))];
    if (base?.source !== undefined)
      notes.push(
        isVariant
          ? `extends ${base.source.path}`
          : `is a copy of ${base.source.path}, because it fails only without some of its parts`,
      );
    const before = loaded.scenario.faults.length;
    const after = scenario.faults?.length ?? 0;
    const seconds = ((Date.now() - startedAt) / 1_000).toFixed(1);
    const isSame = await failsAlone(out, name, { seed, fingerprint });
    const minimal = isMinimal ? "" : ", and may shrink further";
    const change = `${finding.isShrunk ? "shrunk" : "not shrunk,"} ${before} → ${plural(after, "fault")}`;
    const title = isShrunk
      ? `${pc.bold("kept as a regression case")}  ${pc.dim(`${seconds} s`)}`
      : `${pc.bold(change)}${minimal}  ${pc.dim(`${String(runs)} runs, ${seconds} s`)}`;
    forPeople(flags.json).write(
      `${isSame ? pc.green("✓") : pc.red("✗")} ${title}\n` +
        `  ${what}\n` +
        `  ${isSame ? "fails in the same way in a new process" : "fails in another way in a new process"}\n` +
        notes.map((note) => `  ${note}\n`).join("") +
        `  wrote ${out}\n  replay ${commandLine(`replay ${shellWord(out)}`)}\n`,
    );
    const told = { written: out, faults: { before, after }, runs, isMinimal, failsAlone: isSame, seed, fingerprint };
    const measured = reliable && { recurs: reliable.recurs, newSeeds: reliable.newSeeds };
    if (flags.json) stdout.write(`${JSON.stringify({ ...told, ...measured })}\n`);
    if (signal.aborted) return Number(signal.reason);
    return isSame ? 0 : 4;
  } finally {
    interruption.release();
  }
}

/** Writes the rows and variables that the finding of a recording needs. @returns `undefined` after an interruption. */
async function writeOwnData(finding: Finding, options: Omit<KeepOptions, "onSmaller">): Promise<KeptCase | undefined> {
  const { keepFinding } = await import("../adopt/record/keep/keep-finding.ts");
  const kept = await keepFinding(finding, { ...options, onSmaller: (text) => stderr.write(pc.dim(`  ${text}\n`)) });
  if (kept === undefined) return undefined;
  await makeFolder(options.folder);
  for (const [path, text] of kept.files) await writing(path, () => writeWhole(path, text));
  return kept;
}

/** Two bugs of one scenario easily have the same seed and rule, and so the same name. The second gets a number. */
function findFreeName(name: string, extension: string): string {
  for (let number = 1; ; number++) {
    const suffix = number === 1 ? "" : `-${number}`;
    const free = name.slice(0, NAME_LENGTH_MAX - suffix.length) + suffix;
    if (!existsSync(join(CORPUS_FOLDER, free + extension))) return free;
  }
}

/** A kept case is never replaced: it may be that of another bug, and its files may have been edited. */
function checkUnused(paths: readonly string[]): void {
  const file = paths.find((path) => existsSync(path));
  const expected = "another name, as --out FILE gives one";
  if (file !== undefined)
    throw new ScenarioError({ code: "SHRINK_OUT", file, message: "It already exists.", expected });
}

function passes(file: string, seed: string, stored?: RunResult): ScenarioError {
  if (stored !== undefined && hasFailedScript(stored)) {
    const message = "Only an assertion of the test's script failed, and shrink cannot repeat those.";
    return new ScenarioError({
      code: "SHRINK",
      file,
      message,
      expected: `a run in which a rule fails; repeat this test with ${stored.testCommand ?? "its runner"}`,
    });
  }
  const expected = "a scenario and a seed at which it fails, or the result of a failed run";
  return new ScenarioError({ code: "SHRINK", file, message: `It passes at seed ${seed}.`, expected });
}

function onStep({ runs, faults, what }: ShrinkStep): void {
  stderr.write(
    pc.dim(`  run ${String(runs).padStart(4)}: ${String(faults)} ${faults === 1 ? "fault" : "faults"}, ${what}\n`),
  );
}

/** True if the written file fails in the same way in another process. */
async function failsAlone(
  path: string,
  name: string,
  expected: { readonly seed: string; readonly fingerprint: string },
): Promise<boolean> {
  const [loaded] = await loadFile(path);
  if (loaded === undefined) return false;
  const { result, trace } = await examine({ scenario: loaded, seed: expected.seed, keepTrace: true });
  if (trace === undefined) return false;
  const other = await runInChild({
    path,
    scenarioName: name,
    seed: expected.seed,
    script: TASK_PROCESS,
  });
  return other.digest === result.digest && fingerprintOf(result, trace) === expected.fingerprint;
}

/** A scenario of data carries the name of its file. */
function nameOf(out: string, extension: string): string {
  const name = basename(out, extname(out));
  if (extname(out) === extension && SCENARIO_NAME.test(name)) return name;
  throw new ScenarioError({
    code: "SHRINK_OUT",
    file: "--out",
    message: "Invalid file name.",
    expected: `lower-case letters, digits and dashes, and the extension ${extension}`,
  });
}
