// Turns a suite that has ended into what the reporters take, and writes its `suite.json` and its page.
import { exitCodeOf } from "../lab/run/outcome.ts";
import { asChecked } from "../lab/run/warnings.ts";
import { writeWhole } from "../report/write-whole.ts";
import { runScenario } from "../runner/run-scenario.ts";
import { verifyRun } from "../runner/verify.ts";
import type { SuiteRun } from "../suite/suite-run.ts";
import { buildSuiteTable } from "../suite/suite-table.ts";
import type { SuiteResult } from "../suite/suite.ts";
import { join } from "../trace/paths.ts";
import { commandLine, formatJudgingFlags, shellWord } from "../trace/replay-line.ts";
import type { RunResult } from "../trace/result.ts";
import type { VerbSettings } from "./config/settings.ts";
import type { PlannedRun } from "./last-failed.ts";
import { TASK_PROCESS } from "../runner/package-files.ts";
import { StatusLine } from "../reporters/console/progress.ts";
import { HtmlReporter } from "../reporters/html.ts";
import { listSuiteCases } from "../reporters/results/suite-cases.ts";
import { makeFolder, writing } from "../reporters/reports-folder.ts";
import { findVariant } from "./timing-seed.ts";
import { suiteReport } from "../reporters/console/suite-lines.ts";

interface Ending extends VerbSettings {
  readonly shard?: string | undefined;
  readonly isUpdate: boolean;
  /** The exit code of a signal; 0 without one. */
  readonly cutBy: number;
  readonly wallMs: number;
}

/** @returns the suite, and with `--verify` the first of its timings that does not repeat. */
export async function reportSuite(run: PlannedRun, ended: SuiteRun, ending: Ending): Promise<PlannedRun[]> {
  const { report, reports, shard, cutBy, isUpdate, wallMs } = ending;
  const judged = ended.judge({ isShard: shard !== undefined });
  const isUnfinished = judged.rows.some(({ ran, timings }) => ran < timings);
  const result = {
    ...judged,
    exitCode: (isUnfinished && (cutBy || judged.exitCode || exitCodeOf("inconclusive"))) || judged.exitCode,
  };
  const explained = ended.chosen.flatMap((row) => row.explained?.result ?? []);
  const { faultless } = ended.plan;
  const isAsAccepted =
    result.exitCode === 0 && result.rows.every(({ change, failed }) => change === "same" && failed === 0);
  const isBesideRun = faultless === undefined && isAsAccepted && !isUpdate;
  const suite = {
    result,
    table: buildSuiteTable(result),
    cases: listSuiteCases(result, explained),
    explained,
    isBesideRun,
    format: suiteReport,
  };
  if (isBesideRun) return [{ ...run, beside: suite }];

  const folder = join(
    reports,
    `suite-${run.folder ?? result.scenario}${shard === undefined ? "" : `-shard-${shard.replace("/", "-of-")}`}`,
  );
  const page = report ? join(folder, "index.html") : undefined;
  const known = faultless ?? explained[0] ?? ended.chosen[0]?.firstResult;
  if (known === undefined && isUnfinished) return [];
  // A scenario whose rows are all gone has not run yet.
  const single = known ?? (await runScenario(run.loaded, { seed: run.seed })).result;
  const reported = { result: withOutcome(single, result), suite: { ...suite, page }, reportPath: page, wallMs };
  if (page !== undefined) {
    const html = new HtmlReporter(page, { isBare: ending.bare });
    html.run(reported);
    await makeFolder(folder);
    await writing(folder, () => writeWhole(join(folder, "suite.json"), `${JSON.stringify(result)}\n`));
    await writing(folder, () => writeWhole(page, html.end({ exitCode: result.exitCode, planned: 1 })));
  }
  return [{ ...run, ended: reported }, ...(ending.verify && cutBy === 0 ? await findUnrepeatable(run, result) : [])];
}

function withOutcome(single: RunResult, { exitCode, path, flags }: SuiteResult): RunResult {
  const outcome = exitCode === 0 ? "holds" : exitCode === exitCodeOf("violated") ? "violated" : "inconclusive";
  return {
    ...asChecked(single),
    outcome,
    exitCode,
    testCommand: commandLine(`run ${shellWord(path)}${formatJudgingFlags(flags)}`),
  };
}

async function findUnrepeatable({ loaded, folder }: PlannedRun, { rows }: SuiteResult): Promise<PlannedRun[]> {
  const line = new StatusLine();
  for (const seed of rows.flatMap(({ worst }) => worst?.seed ?? [])) {
    const endHeartbeat = line.keepAlive(() => `verifying seed ${seed}`);
    const { result, trace } = await runScenario(await findVariant(loaded, seed), { seed, keepTrace: true });
    const holds = trace === undefined || (await verifyRun(result, trace, TASK_PROCESS)).holds;
    endHeartbeat();
    if (!holds) return [{ loaded, folder, seed }];
  }
  return [];
}
