import { existsSync } from "node:fs";
import { examine } from "../examine/examine.ts";
import "../catalog/all-packs.ts";
import { worstExitCode } from "../lab/run/outcome.ts";
import { toolVersion } from "../lab/run/tool-version.ts";
import type { LoadedScenario } from "../lab/scenario/model.ts";
import { ScenarioError } from "../lab/scenario/problems.ts";
import { maskRun } from "../catalog/find-secrets.ts";
import { writeRun } from "../report/write-run.ts";
import { recheck } from "../plans/generate-plan.ts";
import {
  asRegressionResult,
  CORPUS_FOLDER,
  checkAtAllSeeds,
  listStarted,
  renewCase,
  type CheckedCase,
} from "../search/findings/corpus.ts";
import type { FindingOrigin } from "../search/findings/shrunk-file.ts";
import { settingsFor, type VerbSettings } from "./config/settings.ts";
import { setFoundKey } from "./edit-case.ts";
import type { FlagsOf, CORPUS } from "./flags.ts";
import { OUTPUT, stderr } from "../output/console/output.ts";
import { StatusLine } from "../output/console/progress.ts";
import { CorpusReporter } from "../output/console/corpus-lines.ts";
import { prepareFiles, reporterChoice, withJson } from "../output/names.ts";
import type { ReportedRun } from "../output/reporter.ts";
import { Reporters, type CommandFormats } from "../output/reporters.ts";
import { RUN_FORMATS } from "../output/run-reporters.ts";
import { runTests, type TestEnd } from "../suite/run-tests.ts";
import type { ReadyTest } from "../suite/tests.ts";
import { assert } from "../ports/errors.ts";
import { makeReportsFolder, writing } from "../output/reports-folder.ts";
import { loadScenarios } from "./scenario-files.ts";
import { UsageError } from "./usage.ts";

/** Cases are reported as runs, except by the default reporter. */
const CORPUS_FORMATS: CommandFormats<ReportedRun> = {
  open: (name, options) =>
    name === "default" ? Promise.resolve(new CorpusReporter()) : RUN_FORMATS.open(name, options),
  mask: maskRun,
  toTests: (reported) => RUN_FORMATS.toTests(reported),
};

/** Runs every regression case at its seeds. */
export async function run(flags: FlagsOf<typeof CORPUS>): Promise<number> {
  const { "fixed-by": fixedBy } = flags;
  if (fixedBy !== undefined && (typeof fixedBy !== "string" || fixedBy.trim() === ""))
    throw new UsageError(
      '--fixed-by needs a few words about the change, once, such as --fixed-by "sync before answering".',
    );
  const settings = await settingsFor(flags);
  const choice = reporterChoice(withJson(settings.reporters, flags.json), settings.outputFiles);
  const kept = await loadCases((flags.paths ?? []).map(String), settings);
  await prepareFiles(choice);
  const output = { choice, streams: OUTPUT, env: process.env, isBare: settings.bare };
  const reporters = await Reporters.open(CORPUS_FORMATS, output);
  let marked = 0;
  const finish = async (test: ReadyTest): Promise<TestEnd> => {
    assert(test.kind === "case", "corpus plans only cases");
    const { loaded } = test;
    const fixed = fixedBy === undefined ? undefined : await markIfFixed(loaded, fixedBy);
    if (fixed !== undefined) marked++;
    const checked = fixed ?? (await (flags.update ? updateCase(loaded) : checkWithProgress(loaded)));
    const { isAsKept, isStale } = checked.verdict;
    const reported = await reportCase(checked, settings);
    await reporters.report(reported);
    return { exitCode: isAsKept || isStale ? reported.result.exitCode : 1, run: reported.result, html: undefined };
  };
  const end = await runTests(
    kept.map((loaded) => ({ kind: "case", loaded })),
    { finish },
  );
  const isUnmarked = fixedBy !== undefined && marked === 0;
  const exitCode = worstExitCode([end.exitCode, isUnmarked ? 1 : 0]);
  await reporters.end({ exitCode, planned: end.planned });
  if (isUnmarked) stderr.write("No case was marked as fixed, because no open case passes and exercises its rule.\n");
  return exitCode;
}

/** Without paths, these are the cases in the usual folder, or else those among the scenarios of the config. */
async function loadCases(named: readonly string[], { scenarios }: VerbSettings): Promise<LoadedScenario[]> {
  const usual = existsSync(CORPUS_FOLDER) || scenarios === undefined ? [CORPUS_FOLDER] : scenarios;
  const paths = named.length === 0 ? usual : named;
  const kept = (await loadScenarios(paths)).filter(({ input }) => input.found !== undefined);
  if (kept.length > 0) return kept;
  throw new ScenarioError({
    code: "CORPUS_EMPTY",
    file: paths.join(", "),
    message: "Found no kept failure.",
    expected: "a file written by `faultline shrink --keep`",
  });
}

export async function checkWithProgress(loaded: LoadedScenario): Promise<CheckedCase> {
  const line = new StatusLine();
  const { name, found } = loaded.scenario;
  try {
    return await checkAtAllSeeds(loaded, (seed) =>
      line.update(() => `${name}: seed ${seed} of ${found?.newSeeds ?? 0}`),
    );
  } finally {
    line.clear();
  }
}

/** Writes `fixedBy` into an open case that passes as a fixed one. @returns `undefined` for any other case. */
async function markIfFixed(loaded: LoadedScenario, fixedBy: string): Promise<CheckedCase | undefined> {
  const { input, source } = loaded;
  const found = input.found as FindingOrigin;
  if (found.fixedBy !== undefined || source === undefined) return undefined;
  const checked = await checkWithProgress({ ...recheck(loaded, { ...input, found: { ...found, fixedBy } }), source });
  if (!checked.verdict.isAsKept) return undefined;
  await setFoundKey(source.path, "fixedBy", fixedBy);
  const starts = listStarted(checked.run.result);
  if (starts.length > 0) await setFoundKey(source.path, "starts", starts);
  return checked;
}

/** A bug that has returned is reported as any failed run is, with its explanation and its report. */
async function reportCase(checked: CheckedCase, settings: VerbSettings): Promise<ReportedRun> {
  const { run: decisive, verdict } = checked;
  if (verdict.state === "open" || decisive.fingerprint === undefined)
    return { result: asRegressionResult(decisive, verdict, settings.strict), kept: verdict };
  const { result, trace } = await examine({ run: decisive, isForPage: settings.report }, "explanation");
  if (!settings.report) return { result, trace, kept: verdict };
  const { reports, bare: isBare } = settings;
  await makeReportsFolder(reports);
  const { directory, html } = await writing(reports, () => writeRun(reports, result, trace, { isBare }));
  return { result, trace, reportPath: html ?? directory, kept: verdict };
}

/** Writes this version into an open case that still fails as recorded, and a new seed into an inconclusive case. */
async function updateCase(loaded: LoadedScenario): Promise<CheckedCase> {
  const { source, input } = loaded;
  const before = await checkWithProgress(loaded);
  const checked = before.verdict.isStale ? await renewWithProgress(loaded, before) : before;
  if (source === undefined || !checked.verdict.isAsKept) return checked;
  const { seed } = checked.run.result;
  if (checked !== before) await setFoundKey(source.path, "seed", seed);
  if (checked.verdict.state === "open" && input.found?.version !== toolVersion())
    await setFoundKey(source.path, "version", toolVersion());
  return checked;
}

async function renewWithProgress(loaded: LoadedScenario, stale: CheckedCase): Promise<CheckedCase> {
  const line = new StatusLine();
  try {
    return await renewCase(loaded, stale, (seed) => line.update(() => `${loaded.scenario.name}: seed ${seed}`));
  } finally {
    line.clear();
  }
}
