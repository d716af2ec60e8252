// The end of the output of `sweep`, `explore` and `merge`. Its last line is always the verdict.
import { countUndecidedRuns, runsIn, uncovered, type SweepResult } from "../../search/sweep/result.ts";
import { decideSweep, findRouteCoverage, type Circumstances, type SweepVerdict } from "../../search/sweep/verdict.ts";
import { plural } from "../../text/words.ts";
import { pc } from "./output.ts";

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

/** A search with fewer runs than this says how little they show. */
const THIN_RUNS = 100;
/** The chance of a miss that still counts as "can miss". */
const MISS_CHANCE = 0.05;

/** The largest share of runs in which a bug may show, and yet in none of these. A search of pairs counts its pairs instead. */
function formatThinness(result: SweepResult): string {
  const { plans, scenarios } = result.plan;
  const runs = runsIn(result) - countUndecidedRuns(result);
  const isThin = plans === "search" && runs > 0 && runs < THIN_RUNS && result.shard === undefined;
  if (!isThin || scenarios.some(({ list }) => list !== undefined)) return "";
  const percent = Math.round(100 * (1 - MISS_CHANCE ** (1 / runs)));
  return pc.yellow(` (too few runs to rule out a bug that shows in up to ${percent}% of runs)`);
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

function capitalize(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}
