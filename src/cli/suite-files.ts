// Concludes a suite whose rows have run: it updates the accepted results, and writes `suite.json` and the suite's page.
import { mkdir } from "node:fs/promises";
import { adviseOnListing } from "../lab/run/listed-rules.ts";
import { exitCodeOf } from "../lab/run/outcome.ts";
import { asChecked } from "../lab/run/warnings.ts";
import { findAcceptedPath } from "../lab/scenario/accepted-path.ts";
import { writeWhole } from "../report/write-whole.ts";
import { stderr } from "../output/console/output.ts";
import { StatusLine } from "../output/console/progress.ts";
import { formatPage } from "../output/html.ts";
import { ReportsError, writing } from "../output/reports-folder.ts";
import { fromSuite } from "../output/results/from-suite.ts";
import { TASK_PROCESS } from "../runner/package-files.ts";
import { commandLine, shellWord } from "../results/replay-line.ts";
import { SURVEY_SEED } from "../survey/survey.ts";
import { verifyRun } from "../runner/verify.ts";
import type { SuiteRun } from "../suite/suite-run.ts";
import { buildSuiteTable } from "../suite/suite-table.ts";
import { judgeSuite } from "../suite/judge-suite.ts";
import { keepWorstTimings } from "./kept-timings.ts";
import { nameShard } from "../suite/shard.ts";
import { isUnfinished, type SuiteResult } from "../suite/suite.ts";
import type { EndedSuite, ReadyTest, SingleTest, SuiteTest } from "../suite/tests.ts";
import { join } from "../text/paths.ts";
import type { VerbSettings } from "./config/settings.ts";
import { resolveTimingSeed } from "./timing-seed.ts";
import type { BaseChoice } from "./blame-session.ts";
import type { CoverageSum } from "../suite/coverage/coverage.ts";
import { examine } from "../examine/examine.ts";

export interface SuiteSettings extends VerbSettings {
  readonly shard?: string | undefined;
  readonly base?: BaseChoice | undefined;
  readonly isUpdate: boolean;
  readonly requiresAccepted: boolean;
  readonly requiresCoverage?: boolean;
  readonly isQuick: boolean;
  readonly coverage?: CoverageSum | undefined;
}

interface Ending extends SuiteSettings, Pick<EndedSuite, "startedAt" | "wallMs"> {
  /** 0 without a signal. */
  readonly signalExitCode: number;
}

/** @returns the suite or the single run that is reported in its place, and with `--verify` the first timing that does not repeat. */
export async function concludeSuite(test: SuiteTest, suite: SuiteRun, ending: Ending): Promise<ReadyTest[]> {
  const { isUpdate, signalExitCode, shard, startedAt, wallMs } = ending;
  if (suite.isBroken) return [replaceBrokenSuite(test, suite, isUpdate)];
  if (isUpdate && signalExitCode === 0)
    await writing(findAcceptedPath(test.loaded) ?? test.loaded.scenario.name, () => suite.update());
  // An update changes the accepted results, on which the lengths of faults depend.
  if (!isUpdate && suite.plan.survey !== undefined) keepWorstTimings(suite);
  const { parts } = suite;
  const judged = judgeSuite(parts, { isShard: shard !== undefined });
  const result = { ...judged, exitCode: decideExitCode(judged, signalExitCode) };
  const { faultless } = suite.plan;
  if (faultless === undefined && !isUpdate && isAsAccepted(result))
    return [{ ...test, kind: "single", asAccepted: result }];

  const explained = suite.chosen.flatMap((row) => row.explained?.result ?? []);
  const known = faultless ?? explained[0] ?? suite.chosen[0]?.firstResult;
  if (known === undefined && result.rows.some(isUnfinished)) return [];
  // A scenario whose rows are all gone has not run yet, but its JSON has the fields of a run.
  const sample = asChecked(known ?? (await examine({ scenario: test.loaded, seed: test.seed })).result);
  const folder = test.folder ?? result.scenario;
  const ended = await endSuite({ result, parts, folder, explained, sample, startedAt, wallMs }, ending);
  return [ended, ...(ending.verify && signalExitCode === 0 ? await findUnrepeatable(test, result) : [])];
}

/** Makes the table of a judged suite, and writes `suite.json` and its page. */
export async function endSuite(
  suite: Omit<EndedSuite, "kind" | "outcome" | "table" | "page">,
  { report, reports, bare, shard }: Pick<SuiteSettings, "report" | "reports" | "bare" | "shard">,
): Promise<EndedSuite> {
  const { result } = suite;
  const folder = join(reports, `suite-${suite.folder}${shard === undefined ? "" : `-${nameShard(shard)}`}`);
  const page = report ? join(folder, "index.html") : undefined;
  const ended: EndedSuite = {
    ...suite,
    kind: "suite",
    outcome: findOutcome(result),
    table: buildSuiteTable(result),
    page,
  };
  if (page === undefined) return ended;
  const html = formatPage({ tests: [fromSuite(ended)], planned: 1 }, { folder, isBare: bare });
  try {
    await writing(folder, async () => {
      await mkdir(folder, { recursive: true });
      await writeWhole(join(folder, "suite.json"), `${JSON.stringify(result)}\n`);
      await writeWhole(page, html);
    });
  } catch (error) {
    // A full disk must not hide the table of a failure.
    if (!(error instanceof ReportsError) || result.exitCode === 0) throw error;
    stderr.write(`${error.message}\n`);
    return { ...ended, page: undefined };
  }
  return ended;
}

/** A scenario that does not pass without faults is reported as that run. */
function replaceBrokenSuite(test: SuiteTest, suite: SuiteRun, isUpdate: boolean): SingleTest {
  const { name } = test.loaded.scenario;
  stderr.write(
    `${name} does not pass without faults, so no incident was run${isUpdate ? " and nothing was accepted" : ""}.\n`,
  );
  stderr.write(
    `That run has the seed ${SURVEY_SEED}. If other seeds pass, ${commandLine(`sweep ${shellWord(test.loaded.source?.path ?? name)} --seeds 1..100`)} says how rare its failure is. To get the rows before it is fixed, excuse it with allowErrors or skipChecks.\n`,
  );
  const advice = suite.plan.faultless && adviseOnListing(test.loaded, suite.plan.faultless);
  if (advice !== undefined) stderr.write(`${advice}\n`);
  return { ...test, kind: "single", loaded: suite.faultless, seed: SURVEY_SEED };
}

function isAsAccepted({ exitCode, rows }: SuiteResult): boolean {
  return exitCode === 0 && rows.every(({ change, failed }) => change === "same" && failed === 0);
}

function decideExitCode(judged: SuiteResult, signalExitCode: number): number {
  if (!judged.rows.some(isUnfinished)) return judged.exitCode;
  if (signalExitCode !== 0) return signalExitCode;
  return judged.exitCode === 0 ? exitCodeOf("inconclusive") : judged.exitCode;
}

function findOutcome({ exitCode }: SuiteResult): EndedSuite["outcome"] {
  if (exitCode === 0) return "holds";
  return exitCode === exitCodeOf("violated") ? "violated" : "inconclusive";
}

async function findUnrepeatable({ loaded, folder }: SuiteTest, { rows }: SuiteResult): Promise<SingleTest[]> {
  const line = new StatusLine();
  for (const seed of rows.flatMap(({ worst }) => worst?.seed ?? [])) {
    const endHeartbeat = line.keepAlive(() => `verifying seed ${seed}`);
    const { result, trace } = await examine({
      scenario: (await resolveTimingSeed(loaded, seed)).loaded,
      seed,
      keepTrace: true,
    });
    const holds = trace === undefined || (await verifyRun(result, trace, TASK_PROCESS)).holds;
    endHeartbeat();
    if (!holds) return [{ kind: "single", loaded, folder, seed }];
  }
  return [];
}
