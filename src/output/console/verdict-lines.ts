// The end of the output of `sweep`, `explore` and `merge`. Its last line is always the verdict.
import { uncovered, type SweepResult } from "../../search/sweep/result.ts";
import { decideSweep, findRouteCoverage, type Circumstances, type SweepVerdict } from "../../search/sweep/verdict.ts";
import { capitalize, plural } from "../../text/words.ts";
import { pc } from "./output.ts";
import { describeMissedBug, isThin } from "../../search/sweep/progress.ts";

export interface SweepEnding extends Circumstances {
  readonly result: SweepResult;
  /** Real time it took and the runs it made in it; absent where nothing ran, as in a merge. */
  readonly timing?: { readonly wallMs: number; readonly done: number } | undefined;
  readonly writtenTo?: string | undefined;
  /** The page about it, where one was written. */
  readonly page?: string | undefined;
}

const MARKS: Readonly<Record<SweepVerdict["state"], () => string>> = {
  passed: () => pc.green("✓"),
  warned: () => pc.yellow("!"),
  partial: () => pc.yellow("?"),
  undecided: () => pc.yellow("?"),
  failed: () => pc.red("✗"),
};

export function formatVerdict(report: SweepEnding): string[] {
  const { result, writtenTo, page } = report;
  const { state, headline, doubts } = decideSweep(result, report);
  return [
    ...formatMissingCoverage(report),
    ...formatMissingRoutes(result),
    ...doubts.map(({ reason, nextStep }) => `${pc.yellow("?")} ${capitalize(reason)}. ${nextStep}`),
    ...(result.shard === undefined ? [] : [`  shard ${result.shard} of ${plural(result.total, "run")}`]),
    ...(writtenTo === undefined ? [] : [`  result ${writtenTo}`]),
    ...(page === undefined ? [] : [`  report ${page}`]),
    `${MARKS[state]()} ${pc.bold(headline)}${state === "failed" || state === "undecided" ? "" : formatThinness(result)}${formatTiming(report)}`,
  ];
}

function formatThinness(result: SweepResult): string {
  const missed = isThin(result) ? describeMissedBug(result) : undefined;
  return missed === undefined ? "" : pc.yellow(` (${missed})`);
}

function formatMissingCoverage({ result, isCoverageRequired }: SweepEnding): string[] {
  const missing = isCoverageRequired ? uncovered(result) : [];
  if (missing.length === 0) return [];
  return [
    "Not covered, but required by --require-coverage:",
    ...missing.map(({ scenario, kind, name }) =>
      kind === "fault"
        ? `  ${scenario}: fault ${name} had no effect in any run`
        : `  ${scenario}: no run had "${name}"`,
    ),
    "  Run more seeds. If that does not help, change the scenario.",
  ];
}

function formatMissingRoutes(result: SweepResult): string[] {
  const { unpaired = [], leftOut = [] } = findRouteCoverage(result) ?? {};
  const format = (title: string, routes: readonly string[]): string[] =>
    routes.length === 0 ? [] : [`${pc.yellow("!")} ${title}: ${routes.join(", ")}.`];
  return [...format("These writing routes were in no pair", unpaired), ...format("These do not replay", leftOut)];
}

function formatTiming({ result, timing }: SweepEnding): string {
  if (timing === undefined || timing.wallMs === 0) return "";
  const seconds = timing.wallMs / 1_000;
  const rate = result.plan.plans === "search" ? "" : `, ${(timing.done / seconds).toFixed(1)} runs/s`;
  return `  ${pc.dim(`${seconds.toFixed(1)} s${rate}`)}`;
}
