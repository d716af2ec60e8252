// From the timings of a row to its verdict, its cost and its change.
import { exitCodeOf, worstExitCode } from "../lab/run/outcome.ts";
import { groupBy } from "../trace/maps.ts";
import { selectOutageMetrics, type Measurement } from "../trace/metrics.ts";
import type { IdentifiedFailure } from "../runner/failures/failure-ids.ts";
import { compareVerdicts } from "../runner/failures/incident-outcome.ts";
import { compareCosts, createRange, findFloor, type Comparison } from "./compare.ts";
import type { Accepted, Change, Cost, Margins, PlannedRow, RowResult, TimingOutcome } from "./suite.ts";

const FAILED = exitCodeOf("violated");
const INCONCLUSIVE = exitCodeOf("inconclusive");
export const CHANGE_EXIT_CODES: Partial<Record<Change, number>> = {
  worse: FAILED,
  gone: INCONCLUSIVE,
  incomparable: INCONCLUSIVE,
};

export interface RowContext {
  readonly accepted: Accepted | undefined;
  readonly margins: Margins;
  /** Known failures fail too, and a warning is inconclusive. */
  readonly isStrict: boolean;
  /** Whatever can be accepted passes. */
  readonly isUpdate: boolean;
}

type Verdict = Pick<RowResult, "verdict" | "reason">;

/** @param timings  Those so far, in their order. */
export function judgeRow(row: PlannedRow, timings: readonly TimingOutcome[], context: RowContext): RowResult {
  const named = Object.keys(context.margins.own);
  const outcomes = timings.map((timing) =>
    timing.metrics === undefined ? timing : { ...timing, metrics: selectOutageMetrics(timing.metrics, named) },
  );
  const old = context.accepted?.get(row.name);
  const isWhole = outcomes.length === row.timings;
  const judged = decideVerdict(row, outcomes);
  const failures = outcomes.flatMap((outcome) => outcome.failures);
  const fresh = failures.filter((failure) => old === undefined || !isKnown(failure, { row, old, failures }));
  const refusals = outcomes.flatMap(({ exitCode }) => exitCode ?? []);
  const cost = isWhole && isDecided(judged) && refusals.length === 0 ? measureCost(row, outcomes) : undefined;

  const seen = old?.fails.filter((id) => failures.some(({ known }) => known.includes(id))) ?? [];
  const added = listIds(fresh);
  let comparison: Partial<Omit<Comparison, "change">> & { readonly change?: Change } = {};
  if (old === undefined) comparison = context.accepted !== undefined && isDecided(judged) ? { change: "new" } : {};
  else if (cost !== undefined) comparison = compareCosts(old, { ...cost, fails: [...seen, ...added] }, context.margins);
  else if (added.length > 0)
    comparison = compareCosts(old, { ...old, fails: [...old.fails, ...added] }, context.margins);
  else if (isWhole && compareVerdicts(judged.verdict, "passed") < 0) comparison = { change: "gone" };
  const { change, differences = [], worse = [] } = comparison;

  const worst = findWorst(outcomes, { verdict: judged.verdict, fresh, worse, margins: context.margins });
  const { isStrict, isUpdate } = context;
  const acceptable = [
    fresh.length > 0 || (isStrict && failures.length > 0) ? FAILED : 0,
    isStrict && judged.verdict === "warned" ? INCONCLUSIVE : 0,
    (change && CHANGE_EXIT_CODES[change]) ?? 0,
  ];
  const undecided = judged.verdict === "inconclusive" ? INCONCLUSIVE : 0;
  return {
    ...row,
    verdict: judged.verdict,
    reason: judged.verdict === "failed" ? (worst?.reason ?? judged.reason) : judged.reason,
    ran: outcomes.length,
    failed: outcomes.filter(({ verdict }) => verdict === "failed").length,
    worst,
    workCounts: listWorkCounts([...(worst === undefined ? [] : [worst]), ...outcomes]),
    cost,
    change,
    differences,
    known: listIds(failures.filter((failure) => !fresh.includes(failure))),
    exitCode: worstExitCode([...refusals, undecided, ...(isUpdate ? [] : acceptable)]),
  };
}

function isDecided({ verdict }: Verdict): boolean {
  return verdict === "passed" || verdict === "warned" || verdict === "failed";
}

/** One failing timing fails the row. One that proves nothing leaves it to the others, unless most do. */
function decideVerdict({ obstacle, isUnused }: PlannedRow, outcomes: readonly TimingOutcome[]): Verdict {
  const [worst] = outcomes.toSorted((a, b) => compareVerdicts(b.verdict, a.verdict));
  if (worst === undefined)
    return {
      verdict: isUnused === true ? "not-exercised" : "not-tried",
      reason: obstacle ?? "the command ended first",
    };
  const undecided = outcomes.filter(({ verdict }) => verdict === "inconclusive");
  const [first] = undecided;
  if (worst.verdict === "failed" || first === undefined) return worst;
  if (undecided.length >= outcomes.filter(isDecided).length) return first;
  return {
    verdict: "warned",
    reason: `inconclusive at ${undecided.length} of ${outcomes.length} timings: ${first.reason ?? ""}`,
  };
}

/**
 * A bug that needs luck shows in other rows after any commit. So one that another row has accepted is known here too, unless most
 * timings now have it: a client that used to give up only in a long outage may have begun to do so at every reset.
 */
function isKnown(
  { known }: IdentifiedFailure,
  {
    row,
    old,
    failures,
  }: { readonly row: PlannedRow; readonly old: Cost; readonly failures: readonly IdentifiedFailure[] },
): boolean {
  if (known.some((id) => old.fails.includes(id))) return true;
  const alike = failures.filter((other) => other.known.some((id) => known.includes(id)));
  return known.length > 0 && 2 * alike.length <= row.timings;
}

/** Each kind of count once, as the first of these timings has it. */
function listWorkCounts(outcomes: readonly Pick<TimingOutcome, "workCounts">[]): RowResult["workCounts"] {
  if (outcomes.every(({ workCounts }) => workCounts === undefined)) return undefined;
  const all = outcomes.flatMap(({ workCounts = [] }) => workCounts);
  return [...groupBy(all, ({ metric, check }) => check ?? metric).values()].flatMap(([first]) => first ?? []);
}

function listIds(failures: readonly IdentifiedFailure[]): string[] {
  return [...new Set(failures.map(({ id }) => id))];
}

function measureCost({ length, load, faults }: PlannedRow, outcomes: readonly TimingOutcome[]): Cost {
  const measured = groupBy(outcomes.filter(isDecided).flatMap(listComparable), ([metric]) => metric);
  const metrics = [...measured].map(([metric, entries]) => {
    return [
      metric,
      createRange(
        entries.map(([, { value }]) => value),
        entries[0]?.[1].unit ?? "us",
      ),
    ] as const;
  });
  return {
    length,
    load,
    faults,
    fails: listIds(outcomes.flatMap(({ failures }) => failures)),
    metrics: Object.fromEntries(metrics),
  };
}

/** Where work has stopped for good, a lower bound only says how long the run has waited. */
function listComparable({ metrics = {}, verdict }: TimingOutcome): [string, Measurement][] {
  const all = Object.entries(metrics) as [string, Measurement][];
  return all.filter(([, { isOpen }]) => isOpen !== true || verdict !== "failed");
}

interface Focus extends Pick<Comparison, "worse">, Pick<RowContext, "margins">, Pick<Verdict, "verdict"> {
  readonly fresh: readonly IdentifiedFailure[];
}

function findWorst(outcomes: readonly TimingOutcome[], { verdict, fresh, worse, margins }: Focus): RowResult["worst"] {
  const weigh = (outcome: TimingOutcome): number =>
    listComparable(outcome)
      .filter(([metric]) => worse.length === 0 || worse.includes(metric))
      .reduce((sum, [, { value, unit }]) => sum + value / findFloor(unit, margins), 0);
  const alike = worse.length > 0 ? [] : outcomes.filter((outcome) => outcome.verdict === verdict);
  // One lost order says more than many failed requests.
  const counted = alike.filter(({ workCounts = [] }) => workCounts.length > 0);
  const telling = counted.length > 0 && verdict !== "failed" ? counted : alike;
  const worst =
    outcomes.find(
      ({ failures, exitCode }) => exitCode !== undefined || failures.some((failure) => fresh.includes(failure)),
    ) ??
    (verdict === "failed" ? telling[0] : undefined) ??
    (telling.length > 0 ? telling : outcomes).toSorted((a, b) => weigh(b) - weigh(a))[0];
  if (worst === undefined) return undefined;
  const { failures: _, judged: __, exitCode: ___, ...outcome } = worst;
  return { ...outcome, timing: outcomes.indexOf(worst) + 1 };
}
