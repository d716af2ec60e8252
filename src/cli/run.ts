import { resolve } from "node:path";
import { describeSlowRun, startCpuMeter, StartUpMeter } from "./slow-run.ts";
import { worstExitCode } from "../lab/run/outcome.ts";
import type { TraceListener } from "../trace/listeners.ts";
import type { Verification } from "../runner/verify.ts";
import { placeOfRun, writeRun } from "../report/write-run.ts";
import type { LoadedScenario } from "../lab/scenario/model.ts";
import { saveCompiledChunks } from "../cache/compiled-chunks.ts";
import type { RunResult } from "../trace/result.ts";
import type { Trace } from "../trace/trace.ts";
import { formatSeconds } from "../trace/units.ts";
import { LinePrinter } from "./printed-lines.ts";
import { pathsOf, settingsFor, type VerbSettings } from "./config/settings.ts";
import type { FlagsOf, RUN } from "./flags.ts";
import { isOwnProcess, onSignals } from "./ending.ts";
import { isKeptCase, withoutKeptCases } from "./kept-cases.ts";
import { lastFailedRuns, writeLastRun, type PlannedRun } from "./last-failed.ts";
import { openPage, pageToOpen } from "./open-page.ts";
import { OUTPUT, stderr } from "./output.ts";
import { TASK_PROCESS } from "./package-files.ts";
import { announceFailure, StatusLine } from "./progress.ts";
import { prepareFiles, reporterChoice, withJson } from "./reporters/names.ts";
import { Reporters } from "./reporters/reporters.ts";
import { folderNames, ignoreRecordedData, makeFolder, writing } from "./reports-folder.ts";
import { loadScenarios, matching, withStrict } from "./scenario-files.ts";
import { runScenario } from "../runner/run-scenario.ts";
import { loadPacksOnDemand } from "../lab/catalog/built-in-packs.ts";
import { runsForeignCode } from "../lab/catalog/lookups.ts";
import { requireListedRules } from "../lab/run/listed-rules.ts";
import { NOT_REPEATABLE } from "../trace/live-words.ts";
import { UsageError } from "./usage.ts";
import { join } from "../trace/paths.ts";

/** Records of which the machine of a user, with a heap of 4 GB, can make a report. */
const REPORT_MAX = 8_000_000;
/** Records of which a report takes so long that one wonders. */
const LONG_REPORT = 1_000_000;

/** Runs scenarios one after another. */
export async function run(flags: FlagsOf<typeof RUN>): Promise<number> {
  if (isOwnProcess()) loadPacksOnDemand();
  const settings = await settingsFor(flags);
  if (flags.live && (flags.verify === true || flags.watch))
    throw new UsageError(
      flags.watch
        ? "--watch cannot be used with --live. Omit one of them."
        : `--verify cannot be used with --live. A live run ${NOT_REPEATABLE}.`,
    );
  if (flags.watch) {
    const { watchScenarios } = await import("./watch/watch.ts");
    return watchScenarios(pathsOf(flags.paths, settings), settings.configFile);
  }
  const { grep, "last-failed": isRepeat } = flags;
  const paths = pathsOf(flags.paths, settings, isRepeat);
  const choice = reporterChoice(withJson(settings.reporters, flags.json), settings.outputFiles);
  const planned = await plannedRuns({ paths, named: flags.paths, grep, isRepeat }, settings);
  if (flags.live) await (await import("../runner/live/obstacles.ts")).requireLive(planned.map(({ loaded }) => loaded));
  if (planned.length === 0) stderr.write("Nothing to run: everything passed last time.\n");
  if (settings.report) await makeFolder(settings.reports);
  if (settings.report)
    await ignoreRecordedData(
      settings.reports,
      planned.map(({ loaded }) => loaded),
    );
  await prepareFiles(choice);
  const suitePage = settings.report && planned.length > 1 ? join(settings.reports, "index.html") : undefined;
  const reporters = await Reporters.open({ ...choice, suitePage, isBare: settings.bare }, OUTPUT, process.env);
  const names = folderNames(planned.map(({ loaded }) => loaded));
  const results: RunResult[] = [];
  const pages: { readonly html: string | undefined; readonly exitCode: number }[] = [];
  let failed = 0;
  for (const [i, { loaded, seed }] of planned.entries()) {
    const context = {
      ...settings,
      verify: settings.verify && !flags.live,
      logs: flags.logs,
      live: flags.live,
      reporters,
      folder: names[i],
    };
    const { result, html, isCut } =
      !flags.live && loaded.source?.checks === undefined && isKeptCase(loaded, flags.paths)
        ? await runKept(loaded, context)
        : await runOne({ loaded: withStrict(loaded, settings.strict), seed }, context);
    results.push(result);
    pages.push({ html, exitCode: result.exitCode });
    if (isCut) break;
    if (result.exitCode !== 0 && ++failed === settings.bail) break;
  }
  if (settings.report) await writing(settings.reports, () => writeLastRun(settings.reports, results));
  const exitCode = worstExitCode(results.map((result) => result.exitCode));
  await reporters.end({ exitCode, planned: planned.length });
  // The report has loaded more since the run.
  saveCompiledChunks();
  const page = process.env["CI"] === undefined ? pageToOpen(settings.open, pages) : undefined;
  const trouble = page === undefined ? undefined : await openPage(page);
  if (trouble !== undefined) stderr.write(`${trouble}\n`);
  return exitCode;
}

interface Choice {
  readonly paths: readonly string[];
  /** The paths on the command line. */
  readonly named: readonly string[];
  readonly grep: string | undefined;
  readonly isRepeat: boolean;
}

/** Everything is loaded and checked before the first run. */
async function plannedRuns(
  { paths, named, grep, isRepeat }: Choice,
  { seed, reports, checks, strict }: VerbSettings,
): Promise<readonly PlannedRun[]> {
  if (!isRepeat) {
    const all = matching(await loadScenarios(paths, checks), grep);
    // A kept case fails by its own rules.
    return (checks === undefined ? all : withoutKeptCases(all, named)).map((loaded) => ({ loaded, seed }));
  }
  const failed = await lastFailedRuns(reports, paths, { checks, strict });
  if (failed.length === 0) return [];
  const wanted = matching(
    failed.map(({ loaded }) => loaded),
    grep,
  );
  return failed.filter(({ loaded }) => wanted.includes(loaded));
}

interface RunContext extends Pick<VerbSettings, "report" | "reports" | "verify" | "bare" | "strict"> {
  /** Show the output of programs; default for a single program's file. */
  readonly logs: boolean | undefined;
  readonly live: boolean;
  readonly reporters: Reporters;
  /** Name of its report folder, without the seed. */
  readonly folder: string | undefined;
}

interface OneRun {
  readonly result: RunResult;
  readonly html: string | undefined;
  /** True if a signal ended it. */
  readonly isCut: boolean;
}

/**
 * Runs a scenario once. The result is printed before the report is written, because a signal can interrupt the
 * writing.
 */
async function runOne({ loaded, seed }: PlannedRun, { reporters, folder, ...args }: RunContext): Promise<OneRun> {
  const keepTrace = args.report || args.verify;
  const interruption = onSignals({ mayBlock: !args.live && runsForeignCode(loaded.scenario) });
  const { signal } = interruption;
  const startedAt = Date.now();
  const line = new StatusLine();
  const { name, duration, isOpenEnded } = loaded.scenario;
  const ofDuration = isOpenEnded ? "" : ` of ${formatSeconds(duration)}`;
  let verification: Verification | undefined;
  let result: RunResult;
  let trace: Trace | undefined;
  try {
    const onTime = (now: number): void => {
      line.update(
        () => `${name} seed ${seed}: ${formatSeconds(now)}${now > duration ? " of a longer run" : ofDuration}`,
      );
    };
    const keptMax = args.verify ? Infinity : REPORT_MAX;
    const readCpu = startCpuMeter();
    const startUp = new StartUpMeter(
      loaded.scenario.nodeList.workloads.flatMap(({ ids }) => ids),
      readCpu,
    );
    const printsLines = args.logs ?? isOneProgram(loaded);
    const printer = printsLines ? new LinePrinter(loaded, (text) => line.say(text)) : undefined;
    // Only a run whose listeners come from a function is repeated if the machine starves it.
    const listeners = (): TraceListener[] => [startUp, ...(printer?.createListeners() ?? [])];
    ({ result, trace } = await runScenario(loaded, {
      seed,
      keepTrace,
      keptMax,
      isForPage: args.report,
      onExposed: printer?.mute,
      signal,
      onTime,
      listeners,
      guardsMemory: true,
      live: args.live,
    }));
    const slowness = args.live ? undefined : describeSlowRun(readCpu(), result, startUp.times);
    if (slowness !== undefined) line.say(slowness);
    if (args.verify && trace !== undefined && !signal.aborted) {
      const { asNonDeterministic, verifyRun } = await import("../runner/verify.ts");
      verification = await verifyRun(result, trace, TASK_PROCESS);
      if (!verification.holds) result = asNonDeterministic(result, verification);
    }
    result = requireListedRules(result);
    if (result.files !== undefined || result.outcome === "violated") {
      const { explainRun } = await import("../runner/explain-run.ts");
      const progress = announceFailure(result, line);
      ({ result } = await explainRun(
        { result, ...(trace && { trace }) },
        { isForPage: args.report, signal, onTime: progress },
      ));
    }
  } finally {
    line.clear();
    interruption.release();
  }
  const place = args.report ? placeOfRun(args.reports, result, trace !== undefined, folder) : undefined;
  reporters.run({
    result,
    verification,
    reportPath: place?.html ?? place?.directory,
    trace,
    wallMs: Date.now() - startedAt,
  });
  if (place !== undefined) {
    if (trace === undefined && result.counts.records > REPORT_MAX)
      line.say(
        `The report of ${name} has no timeline, because the run has more than ${REPORT_MAX.toLocaleString("en")} records.`,
      );
    if (trace !== undefined && trace.count > LONG_REPORT)
      line.say(`Writing the report of ${name}. Press Ctrl-C to skip it.`);
    await writing(args.reports, () => writeRun(args.reports, result, trace, { name: folder, isBare: args.bare }));
  }
  return { result, html: place?.html, isCut: signal.aborted };
}

/** Judges a kept case as `corpus` does. A bug that has returned gets the story and the report of any failed run. */
async function runKept(loaded: LoadedScenario, context: RunContext): Promise<OneRun> {
  const { checkWithProgress } = await import("./corpus.ts");
  const { asRegressionResult } = await import("../search/findings/corpus.ts");
  // The flag judges the case as a whole, and not each of its runs.
  const isStrict = context.strict ?? loaded.source?.strict;
  const { run: decisive, verdict } = await checkWithProgress(loaded);
  if (verdict.state === "fixed" && decisive.fingerprint !== undefined)
    return runOne({ loaded, seed: decisive.result.seed }, context);
  const result = asRegressionResult(decisive, verdict, isStrict);
  context.reporters.run({ result, verification: undefined, reportPath: undefined, trace: undefined });
  return { result, html: undefined, isCut: false };
}

/** True if the scenario was generated for a single program's file. */
function isOneProgram({ input, source }: LoadedScenario): boolean {
  const [group] = input.nodes;
  return source !== undefined && group?.run !== undefined && resolve(group.run) === resolve(source.path);
}
