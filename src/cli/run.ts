import { resolve } from "node:path";
import { describeSlowRun, startCpuMeter, StartUpMeter } from "./slow-run.ts";
import type { TraceListener } from "../trace/listeners.ts";
import type { Verification } from "../runner/verify.ts";
import { placeOfRun, writeRun } from "../report/write-run.ts";
import type { LoadedScenario } from "../lab/scenario/model.ts";
import { saveCompiledChunks } from "../cache/compiled-chunks.ts";
import type { RunResult } from "../results/result.ts";
import type { Trace } from "../trace/trace.ts";
import { formatSeconds } from "../text/units.ts";
import { LinePrinter } from "../output/console/printed-lines.ts";
import { pathsOf, settingsFor, type VerbSettings } from "./config/settings.ts";
import type { FlagsOf, RUN } from "./flags.ts";
import { isOwnProcess, onSignals } from "./ending.ts";
import { writeLastRun } from "./last-failed.ts";
import { openPage, pageToOpen } from "./open-page.ts";
import { OUTPUT, stderr } from "../output/console/output.ts";
import { TASK_PROCESS } from "../runner/package-files.ts";
import { announceFailure, StatusLine } from "../output/console/progress.ts";
import { prepareFiles, reporterChoice, reportingProblems, withJson, type ReporterChoice } from "../output/names.ts";
import { Reporters } from "../output/reporters.ts";
import { makeReportsFolder, writing } from "../output/reports-folder.ts";
import { planRuns } from "./plan-runs.ts";
import type { ReportedTest } from "../output/reporter.ts";
import { RUN_FORMATS } from "../output/run-reporters.ts";
import { runTests, type TestCommand, type TestEnd } from "../suite/run-tests.ts";
import type { CaseTest, ReadyTest, SingleTest } from "../suite/tests.ts";
import { loadPacksOnDemand } from "../catalog/built-in-packs.ts";
import { runsForeignCode } from "../lab/pack/lookups.ts";
import { requireListedRules } from "../lab/run/listed-rules.ts";
import { NOT_REPEATABLE } from "../results/live-words.ts";
import { parseRealTime, UsageError } from "./usage.ts";
import { join } from "../text/paths.ts";
import type { ResolvedTiming } from "../suite/suite-jobs.ts";
import { resolveTimingSeed } from "./timing-seed.ts";
import { watchSimulations, type Simulation } from "../lab/run/simulations.ts";
import { describeSimulation, listingSimulations } from "../output/console/simulation-lines.ts";
import { examine } from "../examine/examine.ts";
import { drawsFaults } from "../examine/draw-faults.ts";
import { STORM_ROW } from "../lab/scenario/suite-schema.ts";
import { asInconclusive } from "../lab/run/outcome.ts";
import { listUnreached } from "../results/properties.ts";

/** Records of which the machine of a user, with a heap of 4 GB, can make a report. */
const REPORT_MAX = 8_000_000;
/** Records of which a report takes so long that one wonders. */
const LONG_REPORT = 1_000_000;
const BASE_TIMEOUT_MS = { min: 1, max: 86_400_000 } as const;

type Flags = FlagsOf<typeof RUN>;

/** Runs the rows of suites, and then the other scenarios one after another. */
export async function run(flags: Flags): Promise<number> {
  if (isOwnProcess()) loadPacksOnDemand();
  const settings = await settingsFor(flags);
  if (flags.live && (flags.verify === true || flags.watch))
    throw new UsageError(
      flags.watch
        ? "--watch cannot be used with --live. Omit one of them."
        : `--verify cannot be used with --live. A live run ${NOT_REPEATABLE}.`,
    );
  const conflict = (["seed", "live", "logs", "watch", "variant", "checks"] as const).find((flag) => flags[flag]);
  if (flags.update && conflict !== undefined)
    throw new UsageError(
      `--update cannot be used with --${conflict}, because it accepts all timings under the scenario's own rules. Omit one of them.`,
    );
  if (flags.update && flags.quick)
    throw new UsageError(
      "--update cannot be used with --quick, because accepted results need all timings. Omit one of them.",
    );
  if (flags["require-accepted"] && conflict !== undefined && conflict !== "checks")
    throw new UsageError(
      `--require-accepted cannot be used with --${conflict}, which compares nothing with the accepted results. Omit one of them.`,
    );
  if (flags.coverage && (flags.live || flags.watch))
    throw new UsageError(`--coverage cannot be used with --${flags.live ? "live" : "watch"}. Omit one of them.`);
  if (flags.watch && flags.variant !== undefined)
    throw new UsageError("--variant cannot be used with --watch. Omit one of them.");
  if (flags.watch) {
    const { watchScenarios } = await import("./watch/watch.ts");
    return watchScenarios(pathsOf(flags.paths, settings), settings.configFile);
  }
  const choice = reporterChoice(withJson(settings.reporters, flags.json), settings.outputFiles);
  return listingSimulations(choice, () => reportingProblems(choice, () => runAll(flags, settings, choice)));
}

async function runAll(flags: Flags, settings: VerbSettings, choice: ReporterChoice): Promise<number> {
  const {
    grep,
    shard,
    update: isUpdate,
    "require-accepted": requiresAccepted,
    "require-coverage": requiresCoverage,
  } = flags;
  // A workflow passes an empty base outside a pull request.
  const limitMs = parseRealTime("--base-timeout", flags["base-timeout"], BASE_TIMEOUT_MS);
  const base = flags.base ? { ref: flags.base, limitMs } : undefined;
  const recorder =
    shard === undefined || !settings.report
      ? undefined
      : new (await import("./shard-file.ts")).ShardRecorder(shard, settings.reports);
  const counter = flags.coverage ? await import("./run-coverage.ts") : undefined;
  const coverage = await counter?.openCoverage();
  const planned = await planRuns(flags, settings);
  if (flags.live) await (await import("../examine/live/obstacles.ts")).requireLive(planned.map(({ loaded }) => loaded));
  if (planned.length === 0) stderr.write("Nothing to run: everything passed last time.\n");
  if (settings.report) await makeReportsFolder(settings.reports);
  await prepareFiles(choice);
  const { logs, live } = flags;
  let reporters!: Reporters<ReportedTest>;
  const onTest = (test: ReportedTest): Promise<void> => {
    recorder?.add(test);
    return reporters.report(test);
  };
  const command: TestCommand = {
    async openSession(suites) {
      return (await import("./suite-session.ts")).openSuiteSession(suites, {
        ...settings,
        shard,
        base,
        isUpdate,
        requiresAccepted,
        requiresCoverage,
        isQuick: flags.quick,
        coverage,
      });
    },
    async begin(count) {
      const page = settings.report && count > 1 ? join(settings.reports, "index.html") : undefined;
      const output = { choice, streams: OUTPUT, env: process.env, page, isBare: settings.bare };
      reporters = await Reporters.open(RUN_FORMATS, output);
    },
    finish: (test) =>
      finishTest(test, { ...settings, verify: settings.verify && !live, logs, live, requiresCoverage, onTest }),
  };
  const end = await runTests(planned, command, { grep, shard, bail: settings.bail });
  if (shard !== undefined && planned.length > 0 && end.planned === 0 && end.exitCode === 0)
    stderr.write(`Nothing to run: shard ${shard} is empty, because there are fewer tests than shards.\n`);
  if (settings.report) await writing(settings.reports, () => writeLastRun(settings.reports, end.finished));
  await reporters.end(end);
  await recorder?.write(end);
  if (coverage !== undefined) await counter?.writeCoverage(coverage, settings.reports);
  if (flags.quick && planned.some(({ kind }) => kind === "suite"))
    stderr.write("This check was partial. Run it without --quick before you merge.\n");
  // The report has loaded more since the run.
  saveCompiledChunks();
  const page = process.env["CI"] === undefined ? pageToOpen(settings.open, end.finished) : undefined;
  const trouble = page === undefined ? undefined : await openPage(page);
  if (trouble !== undefined) stderr.write(`${trouble}\n`);
  return end.exitCode;
}

interface RunContext extends Pick<VerbSettings, "report" | "reports" | "verify" | "bare" | "strict"> {
  /** Show the output of programs; default for a single program's file. */
  readonly logs: boolean | undefined;
  readonly live: boolean;
  readonly requiresCoverage: boolean;
  readonly onTest: (test: ReportedTest) => Promise<void>;
}

async function finishTest(test: ReadyTest, context: RunContext): Promise<TestEnd> {
  switch (test.kind) {
    case "single":
      return runOne(test, context);
    case "case":
      return runKept(test, context);
    case "suite":
      await context.onTest(test);
      return { exitCode: test.result.exitCode, run: test.sample, html: test.page };
  }
}

/**
 * Runs a scenario once. The result is printed before the report is written, because a signal can interrupt the
 * writing.
 */
async function runOne(planned: SingleTest, context: RunContext, mayBeKept = !context.live): Promise<TestEnd> {
  const timing = await resolveTimingSeed(planned.loaded, planned.seed, { isJudged: true, mayBeKept });
  return (await runResolved(planned, timing, context)) ?? runOne(planned, context, false);
}

/** @returns `undefined`, without a report, if a timing from the cache turns out to be outdated. */
async function runResolved(
  planned: SingleTest,
  { loaded, seed, row, doubt, confirm }: ResolvedTiming,
  { onTest, ...args }: RunContext,
): Promise<TestEnd | undefined> {
  const { folder } = planned;
  const keepTrace = args.report || args.verify;
  const interruption = onSignals({ mayBlock: !args.live && runsForeignCode(loaded.scenario) });
  const { signal } = interruption;
  const startedAt = Date.now();
  const line = new StatusLine();
  const { name, duration, isOpenEnded } = loaded.scenario;
  const ofDuration = isOpenEnded ? "" : ` of ${formatSeconds(duration)}`;
  let verification: Verification | undefined;
  /** The run that was asked for, and the one that is shown, which may be its shrunk form. */
  let judged: RunResult;
  let result: RunResult;
  let trace: Trace | undefined;
  const describe = (simulation: Simulation): string => {
    const { purpose, now } = simulation;
    if (purpose !== "run") return describeSimulation(simulation);
    return `${formatSeconds(now)}${now > duration ? ", beyond its end, to see whether late work still arrives" : ofDuration}`;
  };
  let showProgress = (simulation: Simulation): void =>
    line.update(() => `${name} seed ${seed}: ${describe(simulation)}`, simulation.purpose);
  let longestTime = 0;
  const unwatch = watchSimulations({
    onProgress(simulation) {
      longestTime = Math.max(longestTime, simulation.now);
      showProgress(simulation);
    },
  });
  try {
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
    ({ result, trace } = await examine({
      scenario: loaded,
      seed,
      keepTrace,
      keptMax,
      isForPage: args.report,
      onExposed: printer?.mute,
      signal,
      listeners,
      guardsMemory: true,
      live: args.live,
    }));
    if (!signal.aborted && confirm?.(result) === false) return undefined;
    const slowness = args.live
      ? undefined
      : describeSlowRun(readCpu(), result, { startUp: startUp.times, longestTime });
    if (slowness !== undefined) line.say(slowness);
    if (args.verify && trace !== undefined && !signal.aborted) {
      const { asNonDeterministic, verifyRun } = await import("../runner/verify.ts");
      verification = await verifyRun(result, trace, TASK_PROCESS);
      if (!verification.holds) result = asNonDeterministic(result, verification);
    }
    result = { ...requireListedRules(result), ...(row && { row }) };
    const [unreached] = args.requiresCoverage && result.exitCode === 0 ? listUnreached(result.properties) : [];
    if (unreached !== undefined) {
      const reason = `The run has not reached "${unreached.name}", which --require-coverage demands.`;
      result = { ...asInconclusive(result, reason), unproven: [reason] };
    }
    if (doubt !== undefined) result = asInconclusive(result, doubt);
    judged = result;
    const detail = { isForPage: args.report, signal };
    const known = { result, ...(trace && { trace }) };
    const isStorm = result.outcome === "violated" && (drawsFaults(loaded) || row?.name === STORM_ROW);
    showProgress = announceFailure(result, line, { isStorm }) ?? showProgress;
    if (isStorm) {
      const { explainStorm } = await import("../search/shrink/shrink-storm.ts");
      const place = { origin: planned.loaded, folder: args.report ? args.reports : undefined };
      const told = await explainStorm(loaded, { ...detail, ...place, seed, known });
      result = { ...told.result, ...(row && { row }) };
      trace = told.trace;
    } else if (result.files !== undefined || result.outcome === "violated")
      ({ result } = await examine({ ...detail, run: known }, "explanation"));
  } finally {
    unwatch();
    line.clear();
    interruption.release();
  }
  const place = args.report ? placeOfRun(args.reports, result, trace !== undefined, folder) : undefined;
  await onTest({
    result,
    verification: result.digest === judged.digest ? verification : undefined,
    reportPath: place?.html ?? place?.directory,
    trace,
    wallMs: Date.now() - startedAt,
    asAccepted: planned.asAccepted,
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
  return { exitCode: judged.exitCode, run: judged, html: place?.html, isCut: signal.aborted };
}

/** Judges a kept case as `corpus` does. A bug that has returned gets the story and the report of any failed run. */
async function runKept({ loaded, folder }: CaseTest, context: RunContext): Promise<TestEnd> {
  const { checkWithProgress } = await import("./corpus.ts");
  const { asRegressionResult } = await import("../search/findings/corpus.ts");
  // The flag judges the case as a whole, and not each of its runs.
  const isStrict = context.strict ?? loaded.source?.strict;
  const { run: decisive, verdict } = await checkWithProgress(loaded);
  if (verdict.state === "fixed" && decisive.fingerprint !== undefined)
    return runOne({ kind: "single", loaded, folder, seed: decisive.result.seed }, context);
  const result = asRegressionResult(decisive, verdict, isStrict);
  await context.onTest({ result });
  return { exitCode: result.exitCode, run: result, html: undefined };
}

/** True if the scenario was generated for a single program's file. */
function isOneProgram({ input, source }: LoadedScenario): boolean {
  const [group] = input.nodes;
  return source !== undefined && group?.run !== undefined && resolve(group.run) === resolve(source.path);
}
