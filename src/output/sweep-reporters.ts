// How `sweep`, `explore` and `merge` are reported. Each of them reports once, when all its runs have ended.
import { countFailedRuns, runsIn, scenarioAt, uncovered } from "../search/sweep/result.ts";
import { decideSweep } from "../search/sweep/verdict.ts";
import { exploreReport } from "./console/explore-report.ts";
import { replayOf, sweepReport, type ReportedSweep } from "./console/sweep-report.ts";
import { formatCsv } from "./csv.ts";
import { formatPage } from "./html.ts";
import { Reporters, type CommandFormats, type OwnName, type ReporterSettings } from "./reporters.ts";
import { fromSweep } from "./results/from-sweep.ts";

const SWEEP_FORMATS: CommandFormats<ReportedSweep> = {
  open: (name) => Promise.resolve({ report: (told) => formatSweep(name, told) }),
  toTests: (told) => Promise.resolve(fromSweep(told)),
};

export async function reportSweep(told: ReportedSweep, settings: ReporterSettings): Promise<void> {
  const reporters = await Reporters.open(SWEEP_FORMATS, { ...settings, isBare: told.isBare });
  await reporters.report(told);
  await reporters.end({ exitCode: told.exitCode, planned: told.result.plan.scenarios.length });
}

function formatSweep(name: OwnName, told: ReportedSweep): string {
  switch (name) {
    case "json":
      return `${JSON.stringify(told.result)}\n`;
    case "jsonl":
      return sweepJsonl(told);
    case "csv":
      return formatCsv(told.result);
    default:
      return sweepText({ ...told, isVerbose: name === "verbose" });
  }
}

/** Console text of a sweep. */
export function sweepText(told: ReportedSweep): string {
  return told.result.plan.plans === "search" ? exploreReport(told) : sweepReport(told);
}

/** The page that a sweep keeps among its own files. @param folder  The folder that it will be in. */
export function sweepHtml(told: ReportedSweep, folder: string): string {
  return formatPage(
    { ...fromSweep(told), planned: told.result.plan.scenarios.length },
    { folder, isBare: told.isBare },
  );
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
    lines.push({ type: "failure", scenario, ...rest, replay: replayOf(told, failure, "folder") });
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
