import { appendFile } from "node:fs/promises";
import { dirname } from "node:path";
import type { Failure } from "../runner/failures/failure.ts";
import {
  countFailedRuns,
  findQuickest,
  runsIn,
  scenarioAt,
  uncovered,
  countVerdicts,
  groupUndecided,
  describeWarnings,
} from "../search/sweep/result.ts";
import { renderSuite } from "../report/suite/suite-page.ts";
import { buildSweepSuite, type KeptRun } from "./results/swept-runs.ts";
import { commandLine, shellWord } from "../trace/replay-line.ts";
import { writeWhole } from "../report/write-whole.ts";
import { exploreReport } from "./console/explore-report.ts";
import { writing } from "./reports-folder.ts";
import { repeatLine, replayOf, sweepReport, type ReportedSweep } from "./console/sweep-report.ts";
import { cell, formatAnnotations, formatRow } from "./github-text.ts";
import { formatJunit } from "./junit.ts";
import { isForPrograms, isStory, type ReporterChoice, type ReporterName } from "./names.ts";
import type { ReporterEnv, Streams } from "./reporters.ts";
import { createSweepSuites } from "./results/sweep-cases.ts";
import { decideSweep } from "../search/sweep/verdict.ts";
import { join, relative } from "../trace/paths.ts";
import { describeChecked, listSearchedRules } from "./console/checked.ts";
import { findIncidentTable, listShrunkRuns } from "./console/explore-incidents.ts";
import { formatIncidentTable } from "./github-incidents.ts";
import { formatCsv } from "./csv.ts";

/** Reports a sweep in every requested format. A summary for people goes to stderr if another format uses stdout. */
export async function reportSweep(
  told: ReportedSweep,
  { choice, streams, env }: { readonly choice: ReporterChoice; readonly streams: Streams; readonly env: ReporterEnv },
): Promise<void> {
  const isTaken = choice.names.some((name) => isForPrograms(name) && choice.files[name] === undefined);
  const names: readonly ReporterName[] = choice.names.some(isStory) ? choice.names : ["default", ...choice.names];
  for (const name of names) {
    const text = textOf(name, told, { env, file: choice.files[name] });
    const file = choice.files[name];
    if (file !== undefined) await writing(file, () => writeWhole(file, text));
    else if (name === "github" && streams.commands !== undefined) streams.commands.write(text);
    else (isForPrograms(name) || !isTaken ? streams.stdout : streams.stderr).write(text);
  }
  const { GITHUB_STEP_SUMMARY: page = "" } = env;
  if (choice.names.includes("github") && page !== "") await writing(page, () => appendFile(page, sweepSummary(told)));
}

function textOf(
  name: ReporterName,
  told: ReportedSweep,
  { env, file = "index.html" }: { readonly env: ReporterEnv; readonly file: string | undefined },
): string {
  switch (name) {
    case "github":
      return createSweepSuites(told)
        .map((suite) => formatAnnotations(suite, env.GITHUB_WORKSPACE ?? "."))
        .join("");
    case "html":
      return sweepHtml(told, dirname(file));
    case "json":
      return `${JSON.stringify(told.result)}\n`;
    case "jsonl":
      return sweepJsonl(told);
    case "csv":
      return formatCsv(told.result);
    case "junit":
      return sweepJunit(told);
    default:
      return sweepText({ ...told, isVerbose: name === "verbose" });
  }
}

/** Console text of a sweep. */
export function sweepText(told: ReportedSweep): string {
  return told.result.plan.plans === "search" ? exploreReport(told) : sweepReport(told);
}

/** The suite page. @param from  The folder it will be in. */
export function sweepHtml(told: ReportedSweep, from: string): string {
  const { result, reruns = [], warnedRuns = [], isBare = false } = told;
  const commandOf = (run: Pick<Failure, "place" | "seed">): string => repeatLine(result, run);
  const locate = (folder: string): string => relative(from, join(folder, "timeline.html"));
  const shrunk = listShrunkRuns(told, from);
  const whole = reruns.map(({ failure, result: rerun, folder }): KeptRun => {
    const run = { seed: failure.seed, command: replayOf(told, failure), report: locate(folder) };
    const shrinkCommand = commandLine(`shrink ${shellWord(folder)}`);
    return { failure, result: rerun, run, shrinkCommand };
  });
  const warned = new Map(
    warnedRuns.map(({ place, seed, folder }) => [
      place,
      { seed, command: commandLine(`replay ${shellWord(folder)}`), report: locate(folder) },
    ]),
  );
  const suite = buildSweepSuite(result, {
    kept: [...shrunk, ...whole],
    warned,
    commandOf,
    circumstances: told,
    metrics: told.metrics,
  });
  const { text, isGeneric } = describeChecked(
    result.tallies.flatMap(listSearchedRules),
    result.tallies.flatMap(({ expects }) => Object.keys(expects)).length,
  );
  const isWeak = isGeneric && suite.kind === "search" && result.failures.length === 0;
  return renderSuite({ ...suite, checkedOnly: isWeak ? text : undefined }, { isBare });
}

/** A short line of JSON for each scenario, each failed run and each failure signature, and one at the end. */
export function sweepJsonl(told: ReportedSweep): string {
  const { result, exitCode } = told;
  const { plan, tallies, failures, groups, total } = result;
  const lines: object[] = plan.scenarios.map(({ name, path }, i) => {
    const { runs = 0, outcomes = {}, digest = "" } = tallies[i] ?? {};
    return { type: "scenario", scenario: name, path, runs, outcomes, digest };
  });
  for (const row of result.rows ?? []) if (row.settings.length > 0) lines.push({ type: "row", ...row });
  for (const failure of failures) {
    const { place: _, ...rest } = failure;
    const scenario = plan.scenarios[scenarioAt(result, failure)]?.name;
    lines.push({ type: "failure", scenario, ...rest, replay: replayOf(told, failure) });
  }
  for (const run of result.undecided ?? []) {
    const scenario = plan.scenarios[scenarioAt(result, run)]?.name;
    lines.push({
      type: "undecided",
      scenario,
      seed: run.seed,
      message: run.message,
      replay: replayOf({ result }, run),
    });
  }
  for (const [i, { warnings = {} }] of tallies.entries())
    for (const [rule, { runs, seed, note }] of Object.entries(warnings))
      lines.push({ type: "warning", scenario: plan.scenarios[i]?.name, rule, runs, seed, message: note });
  for (const group of groups) lines.push({ type: "way", ...group });
  for (const missing of uncovered(result)) lines.push({ type: "uncovered", ...missing });
  for (const { scenario, ...doubt } of decideSweep(result, told).doubts)
    lines.push({ type: "doubt", scenario: plan.scenarios[scenario]?.name, ...doubt });
  lines.push({ type: "end", runs: runsIn(result), planned: total, failed: countFailedRuns(result), exitCode });
  return lines.map((line) => `${JSON.stringify(line)}\n`).join("");
}

/** JUnit XML with one suite for each scenario. */
export function sweepJunit(told: ReportedSweep): string {
  return formatJunit(createSweepSuites(told));
}

/** Markdown for the page of a CI job: how many passed, what failed, what never happened. */
function sweepSummary(told: ReportedSweep): string {
  const { result } = told;
  const runs = runsIn(result);
  const { passed, inconclusive } = countVerdicts(result);
  const head = `## Faultline: ${passed} of ${runs} runs passed${inconclusive === 0 ? "" : `, ${inconclusive} inconclusive`}\n\n`;
  const open = result.total - runs;
  const notRun = open === 0 ? "" : `${String(open)} of ${String(result.total)} did not run.\n\n`;
  const rows = result.groups.map((group) =>
    formatRow(
      [group.what[0] ?? "", String(group.count), group.first, group.message],
      replayOf(told, findQuickest(result, group)),
    ),
  );
  for (const {
    reason,
    count,
    runs: [first],
  } of result.plan.scenarios.flatMap((_, i) => groupUndecided(result, i)))
    if (first !== undefined)
      rows.push(formatRow(["inconclusive", String(count), first.seed, reason], replayOf({ result }, first)));
  const table =
    rows.length === 0
      ? ""
      : `| what | runs | first seed | why | replay |\n| --- | --- | --- | --- | --- |\n${rows.join("")}\n`;
  const never = uncovered(result).map(({ scenario, kind, name }) => `- ${cell(`${scenario}: ${kind} ${name}`)}\n`);
  const doubts = decideSweep(result, told).doubts.map(
    ({ reason, nextStep }) => `${cell(`Inconclusive: ${reason}. ${nextStep}`)}\n\n`,
  );
  const warnings = result.tallies.flatMap(describeWarnings).map((warning) => `${cell(`Warning of ${warning}`)}\n\n`);
  return `${head}${doubts.join("")}${warnings.join("")}${notRun}${table}${formatIncidentTables(told)}${never.length === 0 ? "" : `Not covered:\n\n${never.join("")}\n`}`;
}

function formatIncidentTables(told: ReportedSweep): string {
  return told.result.plan.scenarios
    .map(({ name }, i) => formatIncidentTable(name, findIncidentTable(told, i)))
    .join("");
}
