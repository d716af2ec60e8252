// From the timings of a row to its verdict, its cost and its change.
import { exitCodeOf, worstExitCode } from "../lab/run/outcome.ts";
import type { IdentifiedFailure } from "../examine/failure/failure-ids.ts";
import { compareVerdicts } from "../runner/failures/incident-outcome.ts";
import { isDamage } from "../results/damage.ts";
import { plural } from "../text/words.ts";
import { compareCosts, describeMove, type CompareOptions, type Comparison } from "./compare.ts";
import { isAddedSince, precedesPromises, REVISION, type Revision } from "./revisions.ts";
import { listKnownFailures } from "./known-failures.ts";
import { countTimings, describeUncertain, hasOutgrown, sortFailures, type SortedFailures } from "./sort-failures.ts";
import { hasLooseLimit, hasVaryingCost, measureCost } from "./row-cost.ts";
import type {
  Accepted,
  Change,
  Cost,
  Margins,
  Move,
  PlannedRow,
  RowResult,
  StormResult,
  TimingOutcome,
} from "./suite.ts";
import { findHighest, findWorst, readMove } from "./worst-timing.ts";

const FAILED = exitCodeOf("violated");
const INCONCLUSIVE = exitCodeOf("inconclusive");
export const CHANGE_EXIT_CODES: Partial<Record<Change, number>> = {
  worse: FAILED,
  gone: INCONCLUSIVE,
  incomparable: INCONCLUSIVE,
};

/** A row whose costs vary gets this multiple of its timings, when it is accepted or close to its limit. */
const FURTHER_FACTOR = 3;
/** Fewer timings ask for a quick answer, and get no further ones. */
export const TIMINGS_FOR_A_RANGE = 3;
/** A row whose timings have all failed before their fault gets up to so many more, so that its fault is tried. */
const SPARE_TIMINGS = 3;

export interface RowContext {
  readonly accepted: Accepted | undefined;
  /** The row's cost on the base branch. It decides about a cost above its limit, if a release has changed the metric or the row since. */
  readonly onBase?: Cost | undefined;
  readonly margins: Margins;
  /** Known failures fail too, and a warning is inconclusive. */
  readonly isStrict: boolean;
  /** Whatever can be accepted passes. */
  readonly isUpdate: boolean;
  /** A row without an accepted result is inconclusive. */
  readonly requiresAccepted?: boolean | undefined;
  /** The rules of the promises that the scenario does not declare. */
  readonly learnedRules?: readonly string[];
  /** Default: those of this release. */
  readonly revisions?: readonly Revision[];
  readonly definitions?: CompareOptions["definitions"];
}

type Verdict = Pick<RowResult, "verdict" | "reason">;

/** @param played  The timings so far, in their order. */
export function judgeRow(row: PlannedRow, played: readonly TimingOutcome[], context: RowContext): RowResult {
  const timings = countWithSpares(row, played);
  const result = judgeTimings(row, { played, timings }, context);
  const outcomes = played.slice(0, timings);
  const tried = outcomes.filter(({ isEarlyFailure }) => !isEarlyFailure);
  if (result.exitCode === 0 || tried.length === outcomes.length) return result;

  const rest = { played: tried, timings: timings - (outcomes.length - tried.length) };
  const others =
    rest.timings === 0
      ? judgeTimings({ ...row, obstacle: "every timing failed before its fault" }, rest, {
          ...context,
          accepted: undefined,
        })
      : judgeTimings(row, rest, context);
  if (others.verdict === "failed" && others.exitCode !== 0) return result;
  const { worst } = others;
  const timing = outcomes.findIndex(({ seed }) => seed === worst?.seed) + 1;
  return { ...result, withoutEarlyFailures: { ...others, worst: worst && { ...worst, timing } } };
}

function countWithSpares({ timings }: PlannedRow, played: readonly TimingOutcome[]): number {
  const firstTried = played.findIndex(({ isEarlyFailure }) => !isEarlyFailure);
  const needed = (firstTried < 0 ? played.length : firstTried) + 1;
  return timings === 0 ? 0 : Math.max(timings, Math.min(needed, timings + SPARE_TIMINGS));
}

interface Timings {
  readonly played: readonly TimingOutcome[];
  /** The number of those that decide the verdict. */
  readonly timings: number;
}

function judgeTimings(row: PlannedRow, { played, timings }: Timings, context: RowContext): RowResult {
  const all = played.map((outcome) => excuseNewPromises(outcome, context));
  const { accepted, margins, isStrict, isUpdate, requiresAccepted = false } = context;
  const old = accepted?.get(row.name);
  // Further timings only refine the costs.
  const further = all.slice(timings);
  const outcomes = all.slice(0, timings);
  const judged = decideVerdict(row, outcomes);
  const failures = sortFailures(row, outcomes, accepted);
  const unexcused = [...failures.fresh, ...failures.grown.map(({ failure }) => failure), ...failures.uncertain];
  const refusals = outcomes.flatMap(({ exitCode }) => exitCode ?? []);
  const isMeasured = outcomes.length === timings && isDecided(judged) && refusals.length === 0;
  const cost = isMeasured ? measureCost(row, outcomes.filter(isDecided), further.filter(isDecided)) : undefined;

  const comparison = compareRow({ row, outcomes, judged, failures, cost }, context);
  const { change, differences = [], regressions = [], worseFailures = [], notices = [] } = comparison;
  const { rare: [rare] = [], gains = [], uncompared = [] } = comparison;
  const isUnaccepted = requiresAccepted && old === undefined && isDecided(judged);
  const acceptable = worstExitCode([
    failures.fresh.length > 0 || (isStrict && failures.all.length > 0) ? FAILED : 0,
    (isStrict && judged.verdict === "warned") || isUnaccepted ? INCONCLUSIVE : 0,
    (change && CHANGE_EXIT_CODES[change]) ?? 0,
  ]);
  const undecided = judged.verdict === "inconclusive" ? INCONCLUSIVE : 0;
  const exitCode = worstExitCode([...refusals, undecided, isUpdate ? 0 : acceptable]);
  const isExcused =
    !isUpdate && exitCode !== 0 && accepted !== undefined && isAddedSince(row, accepted, context.revisions);
  const warnings = [
    ...listIds(failures.strays).map(
      (id) => `At one timing, it has a failure that only another row has accepted: ${id}`,
    ),
    ...describeFurtherFailures(further, old),
    ...(rare === undefined || change === "worse" || isUpdate ? [] : [describeRare(rare, all)]),
    ...(isExcused ? ["Faultline has added this incident since the last update, so it only warns."] : []),
  ];

  // The build is red whatever further timings show. A failure that any row has accepted is judged by its number of timings.
  const ofFault = outcomes.flatMap((outcome) => (outcome.isEarlyFailure ? [] : outcome.failures));
  const hasNewFailure =
    refusals.length > 0 || failures.fresh.some((own) => own.known.length === 0 && ofFault.includes(own));
  const mayEnd = hasNewFailure && outcomes.length < timings && !isUpdate && !isExcused;
  const endsEarly = mayEnd && !hasGrownCost(row, outcomes, context);
  // Extra timings count towards a row's cost, so the worst timing may be one of them.
  const shown = judged.verdict === "failed" ? outcomes : [...outcomes, ...further];
  const worst = findWorst(regressions.length > 0 ? shown : outcomes, {
    verdict: judged.verdict,
    fresh: unexcused,
    regressions,
    margins,
  });
  return {
    ...row,
    timings,
    verdict: judged.verdict,
    reason: judged.verdict === worst?.verdict ? (worst.reason ?? judged.reason) : judged.reason,
    ran: all.length,
    failed: outcomes.filter(({ verdict }) => verdict === "failed").length,
    ...(endsEarly && { failedAt: outcomes.length }),
    worst,
    ...(worst && findHighest(all.filter(isDecided), worst)),
    ...(uncompared.length > 0 && { uncompared }),
    ...(isUnnoticed(outcomes) && { isUnnoticed: true }),
    ...(row.isStorm && { storms: outcomes.map((outcome) => describeStorm(outcome, unexcused)) }),
    workCounts: listWorkCounts([...(worst === undefined ? [] : [worst]), ...outcomes]),
    cost: endsEarly && refusals.length === 0 ? measureCost(row, outcomes.filter(isDecided)) : cost,
    change,
    differences,
    ...(gains.length > 0 && { gains }),
    ...(regressions.length > 0 && { regressions }),
    ...(worseFailures.length > 0 && { worseFailures }),
    ...(notices.length > 0 && { notices }),
    ...(warnings.length > 0 && { warnings }),
    known: listIds(failures.all).filter((id) => !listIds(unexcused).includes(id)),
    exitCode: isExcused ? 0 : exitCode,
  };
}

/**
 * The number of timings that a row needs. A new failure may end the row. Only a row whose costs vary gets further timings: to find its
 * highest cost before that is stored, or to tell luck from harm and from a gain.
 */
export function countNeededTimings(row: PlannedRow, outcomes: readonly TimingOutcome[], context: RowContext): number {
  const timings = countWithSpares(row, outcomes);
  if (outcomes.length < timings) return judgeRow(row, outcomes, context).failedAt ?? timings;
  if (row.timings < TIMINGS_FOR_A_RANGE) return timings;
  const {
    cost,
    change,
    differences,
    regressions = [],
    worseFailures,
  } = judgeRow(row, outcomes.slice(0, timings), context);
  if (cost === undefined) return timings;
  const { accepted, margins, isUpdate } = context;
  const old = accepted?.get(row.name);
  const { rare = [], hasNarrowGain = false } = old === undefined ? {} : compareCosts(old, cost, margins);
  const isClose = rare.length + regressions.length > 0 || (hasNarrowGain && change === "better");
  const isKept = old?.revision === REVISION && differences.length === 0 && !hasLooseLimit(old, cost, margins);
  const isOpen = isUpdate
    ? isClose || !isKept
    : isClose && worseFailures === undefined && regressions.every(({ isNarrow }) => isNarrow);
  // A few timings may all meet the expensive case of a row that is known to vary.
  const varies = hasVaryingCost(cost, margins) || (!isUpdate && old !== undefined && hasVaryingCost(old, margins));
  return isOpen && varies ? FURTHER_FACTOR * timings : timings;
}

function describeStorm(outcome: TimingOutcome, unexcused: readonly IdentifiedFailure[]): StormResult {
  const { storm, seed, verdict, failures } = outcome;
  const isKnown = failures.length > 0 && failures.every((failure) => !unexcused.includes(failure));
  return { ...storm, seed, verdict, ...(isKnown && { isKnown }) };
}

function isUnnoticed(outcomes: readonly TimingOutcome[]): boolean {
  const reactions = outcomes.flatMap(({ hasReaction }) => hasReaction ?? []);
  return reactions.length > 0 && !reactions.includes(true);
}

/** An upgrade alone must not fail a build. Until the next update, a promise that Faultline has only learned warns. */
function excuseNewPromises(
  outcome: TimingOutcome,
  { accepted, isUpdate, learnedRules = [] }: RowContext,
): TimingOutcome {
  const failures = outcome.failures.filter(({ rule }) => !learnedRules.includes(rule));
  const isNew = failures.length < outcome.failures.length && accepted !== undefined && precedesPromises(accepted);
  if (!isNew || isUpdate) return outcome;
  if (failures.length > 0) return { ...outcome, failures };
  const reason = `${outcome.reason ?? ""} Faultline has begun to judge data since the last update, so this only warns.`;
  return { ...outcome, failures, verdict: "warned", reason };
}

function describeRare(move: Move, outcomes: readonly TimingOutcome[]): string {
  const seeds = outcomes.flatMap((outcome) => ((readMove(outcome, move) ?? 0) > (move.limit ?? 0) ? outcome.seed : []));
  const share = `${seeds.length} of ${outcomes.length} timings`;
  return `Only ${share} cost more than accepted, which may be luck: ${describeMove(move)}. To see one, use --seed ${seeds[0] ?? ""}`;
}

/**
 * True if the timings so far cost more than was accepted. Only all timings can say by how much, so such a row goes on after a failure.
 * An outage without an end has no amount that further timings could refine.
 */
function hasGrownCost(row: PlannedRow, outcomes: readonly TimingOutcome[], { accepted, margins }: RowContext): boolean {
  const old = accepted?.get(row.name);
  if (old === undefined) return false;
  const { regressions } = compareCosts(old, measureCost(row, outcomes.filter(isDecided)), margins);
  return regressions.some(({ after }) => after.isOpen !== true);
}

/** The accepted results have not met the further timings, and `--update` could not accept their failures. So those only warn. */
function describeFurtherFailures(further: readonly TimingOutcome[], old: Cost | undefined): string[] {
  const seen = further.flatMap(({ verdict, failures, reason = "the run failed", seed }) => {
    if (verdict !== "failed") return [];
    const unknown = failures.filter(({ known }) => !known.some((id) => listKnownFailures(old).includes(id)));
    return (failures.length === 0 ? [reason] : listIds(unknown)).map((failure) => ({ failure, seed }));
  });
  return [...Map.groupBy(seen, ({ failure }) => failure)].map(([failure, own]) => {
    const seeds = own.map(({ seed }) => seed).join(", ");
    return `It fails at ${plural(own.length, "further timing")}: ${failure}. To repeat that, use --seed with: ${seeds}`;
  });
}

interface JudgedTimings {
  readonly row: PlannedRow;
  readonly outcomes: readonly TimingOutcome[];
  readonly judged: Verdict;
  readonly failures: SortedFailures;
  readonly cost: Cost | undefined;
}

function compareRow(
  { row, outcomes, judged, failures, cost }: JudgedTimings,
  { accepted, margins, onBase, definitions, revisions }: RowContext,
): Partial<Omit<Comparison, "change">> & { readonly change?: Change } {
  const old = accepted?.get(row.name);
  if (old === undefined) return accepted !== undefined && isDecided(judged) ? { change: "new" } : {};
  const added = listIds(failures.fresh);
  const beyond = {
    grown: failures.grown.map(({ failure: { id }, text }) => ({ id, text })),
    doubts: describeUncertain(failures),
  };
  if (cost === undefined) {
    if (added.length > 0) return compareCosts(old, { ...old, fails: [...old.fails, ...added] }, margins, beyond);
    const isGone = outcomes.length === row.timings && compareVerdicts(judged.verdict, "passed") < 0;
    return isGone ? { change: "gone" } : {};
  }
  if (row.isStorm) {
    const now = { ...cost, fails: [...old.fails, ...added], failedTimings: old.failedTimings ?? {} };
    return compareCosts(old, now, margins, { ...beyond, row: row.name, revisions });
  }
  // A known failure goes by its accepted id, which may have had another name.
  const seen = old.fails.map((id) => [id, countTimings(outcomes, [id])] as const).filter(([, timings]) => timings > 0);
  const now = { ...cost, fails: [...seen.map(([id]) => id), ...added], failedTimings: Object.fromEntries(seen) };
  const isDoubtful = outcomes.some(
    ({ failures: own, metrics = {} }) =>
      own.some(({ id }) => !isDamage(id)) || Object.values(metrics).some((own) => own?.isOpen),
  );
  const comparison = compareCosts(old, now, margins, { ...beyond, isDoubtful, definitions, row: row.name, revisions });
  if (onBase === undefined || comparison.uncompared.length === 0) return comparison;
  // The base has its own amounts, which the accepted ones must not decide.
  const grown = beyond.grown.filter(({ id }) => hasOutgrown(cost.failureScopes?.[id], onBase.failureScopes?.[id]));
  const withBase = compareCosts({ ...onBase, fails: now.fails }, now, margins, {
    ...beyond,
    grown,
    isDoubtful: true,
    definitions,
  });
  const notices = [`Another version of Faultline accepted these results, so their costs were compared with the base.`];
  return { ...withBase, notices };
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

/** Each kind of count once, as the first of these timings has it. */
function listWorkCounts(outcomes: readonly Pick<TimingOutcome, "workCounts">[]): RowResult["workCounts"] {
  if (outcomes.every(({ workCounts }) => workCounts === undefined)) return undefined;
  const all = outcomes.flatMap(({ workCounts = [] }) => workCounts);
  return [...Map.groupBy(all, ({ metric, check }) => check ?? metric).values()].flatMap(([first]) => first ?? []);
}

function listIds(failures: readonly IdentifiedFailure[]): string[] {
  return [...new Set(failures.map(({ id }) => id))];
}
