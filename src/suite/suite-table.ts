// The table of incidents, in the words that the console, the page and the summary of a CI job share. `run` and `explore` both use it.
import { exitCodeOf } from "../lab/run/outcome.ts";
import { advisesToSkip } from "./incidents/remedy.ts";
import type { IncidentTable, RowChange, SuiteIncident, RunLink } from "../report/suite/suite-model.ts";
import { runLine } from "../results/replay-line.ts";
import {
  adviseOnIds,
  adviseOnUnused,
  arrangeRows,
  countWords,
  describeCost,
  describeOutcome,
  describeUnmeasured,
  formatAmount,
  KNOWN_WORDS,
  listMeasuredWork,
  nameColumn,
} from "./incidents/row-words.ts";
import {
  isUnfinished,
  labelRow,
  listShownDifferences,
  nameTest,
  type Change,
  type RowResult,
  type SuiteResult,
} from "./suite.ts";
import { findIncidentCount, labelMetric, omitUsualDelay, type Measurement } from "../results/metrics.ts";
import { findShownValues, weighMove } from "./compare.ts";
import { createRange } from "./ranges.ts";
import { nameSite } from "./incidents/call-sweep.ts";
import { listWords, plural } from "../text/words.ts";
import { describeStorms, sumStorms, countStorm, type StormTotals } from "../results/storms.ts";
import { parseTimingSeed } from "./incidents/timings.ts";

type Origin = Pick<SuiteResult, "scenario" | "path" | "flags" | "causes"> & Partial<Pick<SuiteResult, "rows">>;

const EXPENSIVE_ROWS = 3;

/** In the order of a summary. */
const CHANGE_WORDS: Readonly<Record<Change, string>> = {
  worse: "worse",
  gone: "gone",
  incomparable: "not comparable",
  new: "new",
  better: "better",
  same: "unchanged",
};

/** What a search adds to its rows. It runs only the first timing of each, and has no accepted results to compare with. */
export interface SearchedRows {
  /** The run to show for a row, which may be a shrunk finding. */
  readonly findRun: (row: RowResult) => RunLink | undefined;
}

export function buildSuiteTable(
  suite: Origin & Pick<SuiteResult, "rows" | "notes" | "notices" | "update" | "isDataUnjudged">,
  search?: SearchedRows,
): IncidentTable {
  const expensive = search === undefined ? listExpensiveRows(suite.rows) : new Map<RowResult, string>();
  const hasPassed = suite.rows.every(({ exitCode }) => exitCode === 0);
  const described = suite.rows.map((row) =>
    search === undefined
      ? { ...describeRow(row, suite), isExpensive: expensive.has(row) && suite.rows.length > EXPENSIVE_ROWS }
      : describeSearchedRow(row, suite, search),
  );
  const { rows, untried, notes } = arrangeRows(described);
  const counted = suite.rows.map(({ worst, workCounts }) => ({ ...worst, workCounts }));
  const isPartial = suite.rows.some(({ isSample }) => isSample);
  const words = search === undefined ? listSummaryWords(suite) : suite.rows.map(describeOnlyTiming).sort();
  const measured = [...listMeasuredWork(counted), ...describeBreaks(suite.rows)];
  // Beside the promise that writes stay, "lost work: not counted" would read as a contradiction.
  const advice = suite.rows.some(({ promises }) => promises?.includes("kept")) ? [] : adviseOnIds(counted);
  // A reader with accepted results has seen this advice before, and one with a failure has more urgent work.
  const isAdviceDue = hasPassed && suite.rows.every(({ change }) => change === undefined);
  const storms = suite.rows.find(({ isStorm, verdict }) => isStorm && verdict !== "failed");
  const totals = storms && sumRowStorms(storms);
  const unnoticed = describeUnnoticed(suite.rows);
  const unmeasured = describeUnmeasured(counted);
  const missed = hasPassed ? describeMissedBreaks(suite.rows) : [];
  return {
    rows,
    untried,
    gaps: [...unmeasured, ...advice, ...unnoticed, ...missed],
    measured: [...measured, ...(isAdviceDue ? [] : advice)],
    summary: `${countWords(words) || "no incident"}${isPartial ? " in a partial check" : ""}${suite.isDataUnjudged ? "; no data was judged" : ""}`,
    notices: suite.notices,
    notes: [
      ...(hasPassed && expensive.size > 0 ? [`Most expensive: ${[...expensive.values()].join("; ")}.`] : []),
      ...(totals === undefined ? [] : [describeStorms(totals)]),
      ...unnoticed,
      ...notes,
      ...unmeasured,
      ...measured,
      ...missed,
      ...advice,
      ...adviseOnUnused(suite.rows),
      ...suite.notes,
    ],
  };
}

/** @returns `undefined` if no storm of the row has proved anything. */
export function sumRowStorms({ storms = [] }: RowResult): StormTotals | undefined {
  const counted = storms.flatMap(({ faults, ...storm }) =>
    faults === undefined ? [] : countStorm({ ...storm, faults }),
  );
  return counted.length === 0 ? undefined : sumStorms(counted);
}

/** Members without a failure detector never react. The others may only need a longer fault. */
function describeUnnoticed(rows: readonly RowResult[]): string[] {
  const unnoticed = rows.filter(({ isUnnoticed, verdict }) => isUnnoticed && verdict !== "failed");
  if (unnoticed.length === 0) return [];
  const titles = listWords(unnoticed.map(({ title }) => `"${title}"`));
  return [`No other node reacted in ${titles}. If your nodes wait longer for a member, add a longer incident.`];
}

function describeBreaks(rows: readonly RowResult[]): string[] {
  const all = rows.flatMap(({ worst }) => worst?.breaks ?? []);
  const sites = new Set(all.flatMap(({ done }) => done.map(nameSite)));
  return all.length === 0 ? [] : [`${plural(sites.size, "call site")} ${sites.size === 1 ? "was" : "were"} broken.`];
}

/** A row that fails leaves its other breaks out, so only a pass has to admit them. */
function describeMissedBreaks(rows: readonly RowResult[]): string[] {
  const missed = rows.flatMap(({ worst }) => worst?.breaks?.missed ?? []);
  return missed.length === 0 ? [] : [`Not broken in every way: ${missed.join("; ")}.`];
}

/** The rows whose worst timings cost most, each with its largest cost in words. A single row needs no ranking. */
function listExpensiveRows(rows: readonly RowResult[]): Map<RowResult, string> {
  const costs = rows.flatMap((row) =>
    (Object.entries(omitUsualDelay(row.highest ?? row.worst?.metrics ?? {})) as [string, Measurement][])
      .filter(([metric]) => findIncidentCount(metric) === undefined)
      .flatMap(([metric, { value, unit, measuredBy }]) => {
        const after = createRange([value], unit);
        // A long delay matters more than a short downtime, so all times weigh the same.
        const weight = weighMove({ metric: unit === "us" ? "" : metric, before: createRange([0], unit), after });
        const label = measuredBy === undefined ? labelMetric(metric) : metric;
        return after.most > 0 ? { row, weight, text: `${labelRow(row)} (${label} ${formatAmount(value, unit)})` } : [];
      }),
  );
  const expensive = new Map<RowResult, string>();
  for (const { row, text } of rows.length > 1 ? costs.sort((a, b) => b.weight - a.weight) : [])
    if (expensive.size < EXPENSIVE_ROWS && !expensive.has(row)) expensive.set(row, text);
  return expensive;
}

/** One word for each row, and one for each known failure. */
function listSummaryWords(suite: Pick<SuiteResult, "rows" | "update">): string[] {
  const words = suite.update === undefined ? CHANGE_WORDS : { ...CHANGE_WORDS, worse: "worse and accepted" };
  const changes = Object.entries(words).flatMap(([change, word]) =>
    suite.rows.flatMap((row) => (row.change === change ? word : [])),
  );
  const verdicts = suite.rows.flatMap((row) => {
    const { change, verdict, exitCode } = row;
    if (change !== undefined) return [];
    if (verdict === "failed" && exitCode === 0) return "failed and accepted";
    return isUnfinished(row) && verdict !== "failed" ? "unfinished" : describeOutcome(row).verdictText;
  });
  const known = [...new Set(suite.rows.flatMap((row) => row.known))].map(() => KNOWN_WORDS.verdictText);
  return [...changes, ...verdicts.sort(), ...known];
}

function describeSearchedRow(row: RowResult, origin: Origin, { findRun }: SearchedRows): SuiteIncident {
  const described = describeRow(row, origin);
  const verdictText = described.state === "passed" ? "survived one timing" : describeOnlyTiming(row);
  return { ...described, verdictText, run: findRun(row) };
}

function describeOnlyTiming(row: RowResult): string {
  return findState(row) === "known" ? KNOWN_WORDS.verdictText : describeOutcome(row).verdictText;
}

/** True if a row that applies to every system has the same failure. To leave the other row out would then cure nothing. */
function failsUnderUsualFault(row: RowResult, { rows = [] }: Origin): boolean {
  const nameFailure = ({ name, sameFailureAs }: RowResult): string => sameFailureAs ?? name;
  return rows.some(
    (other) =>
      nameFailure(other) === nameFailure(row) && !other.isStorm && other.worst?.advice?.some(advisesToSkip) !== true,
  );
}

export function describeRow(row: RowResult, origin: Origin): SuiteIncident {
  const { scenario, path, flags } = origin;
  const change = describeChange(row, scenario);
  const { title, target, worst, report, sameFailureAs } = row;
  const alike = origin.rows?.find(({ name }) => name === sameFailureAs);
  const findings = [row.change === "worse" ? undefined : row.culprit, row.stormOnBase].flatMap((text) => text ?? []);
  const advice = failsUnderUsualFault(row, origin)
    ? worst?.advice?.filter((text) => !advisesToSkip(text))
    : worst?.advice;
  return {
    title,
    target,
    state: findState(row),
    verdictText: describeVerdict(row),
    reason: describeOutcome(row).reason,
    advice: findings.length === 0 ? advice : [...findings, ...(advice ?? [])],
    metrics: describeCost({ ...worst, ...(row.highest && { metrics: row.highest }) }),
    chart: worst?.chart,
    run: worst && { seed: worst.seed, command: runLine({ path, seed: worst.seed, ...flags }), report },
    ...describeTimings(row, origin),
    ...(alike && { sameFailure: { title: alike.title, report: alike.report } }),
    change: change && { ...change, ...describeCause(row, origin) },
  };
}

/** Names the timing of a row, and the other timings from which it has figures. */
function describeTimings(
  { worst, highest = {}, highestSeeds = {}, otherTimings = [], ran }: RowResult,
  { path, flags }: Origin,
): Pick<SuiteIncident, "timing" | "otherTimings"> {
  if (worst === undefined) return {};
  const numberTiming = (seed: string): number => parseTimingSeed(seed) ?? Number(seed);
  const own = describeCost(worst);
  const shown = describeCost({ metrics: highest });
  // A figure that rounds to that of the row's own timing needs no other. The metrics of single breaks are sums, which no run has.
  const borrowed = Object.entries(highestSeeds)
    .map(([metric, seeds]) => ({ column: nameColumn(metric, highest[metric] ?? {}), seeds }))
    .filter(({ column }) => column in shown && (own[column] !== shown[column] || worst.breaks !== undefined));
  const others = otherTimings.flatMap(({ seed, metrics = {}, chart }) => {
    const columns = borrowed.flatMap(({ column, seeds }) => (seeds.includes(seed) ? column : []));
    const run = { seed, command: runLine({ path, seed, ...flags }) };
    return columns.length === 0
      ? []
      : { timing: numberTiming(seed), columns, metrics: describeCost({ metrics }), chart, run };
  });
  return {
    ...(ran > 1 && { timing: numberTiming(worst.seed) }),
    ...(others.length > 0 && { otherTimings: others.sort((a, b) => a.timing - b.timing) }),
  };
}

function findState(row: RowResult): SuiteIncident["state"] {
  const { exitCode, verdict } = row;
  if (exitCode !== 0) return exitCode === exitCodeOf("inconclusive") ? "inconclusive" : "failed";
  if (row.warnings !== undefined) return "warned";
  return verdict === "failed" ? "known" : describeOutcome(row).state;
}

function describeVerdict(row: RowResult): string {
  const { verdict, change, exitCode, failed, failedAt, ran, timings } = row;
  const { verdictText } = describeOutcome(row);
  if (verdict === "failed") {
    const failure = row.worst?.isEarlyFailure ? `${verdictText} before its fault` : verdictText;
    const words = exitCode === 0 ? KNOWN_WORDS.verdictText : failure;
    const tried = Math.min(ran, timings);
    // A row that has ended early does not know its share.
    return failedAt !== undefined || tried === 1 ? words : `${words} at ${failed} of ${tried} timings`;
  }
  if (change !== undefined && change !== "same" && change !== "new") return CHANGE_WORDS[change];
  if (row.isSample === true && ran === timings) return `${verdictText} in ${ran} timings`;
  return ran > 0 && ran < timings ? `${verdictText}, ${plural(timings - ran, "timing")} to go` : verdictText;
}

function describeChange(row: RowResult, scenario: string): RowChange | undefined {
  const { change, verdict, reason, known, warnings = [] } = row;
  const name = labelRow(row);
  if (change === undefined || change === "same")
    return warnings.length === 0
      ? undefined
      : { title: `${nameTest(scenario, name)} has a warning`, details: warnings };
  const isSaid = change === "gone" || change === "new" || (verdict === "failed" && known.length === 0);
  const details = [...(isSaid && reason !== undefined ? [reason] : []), ...listShownDifferences(row), ...warnings];
  return {
    title: `${nameTest(scenario, name)} ${change === "gone" && verdict === "not-exercised" ? "is no longer exercised" : describeMove(change)}`,
    details,
    ...(change === "better" && warnings.length === 0 && { isGain: true }),
  };
}

function describeCause(
  { name, warnings = [], regressions: [move] = [], worseFailures }: RowResult,
  { causes = [], rows = [] }: Origin,
): Partial<RowChange> {
  const rank = causes.findIndex((cause) => cause.rows.includes(name));
  const cause = causes[rank];
  if (cause === undefined) return {};
  if (cause.rows[0] !== name) return { isRepeat: true };
  const others = cause.rows.slice(1).map((other) => {
    const row = rows.find((own) => own.name === other) as RowResult;
    return `${labelRow(row)}: ${row.worseFailures === undefined ? (row.differences[0] ?? "") : describeVerdict(row)}`;
  });
  const message = { details: [...cause.details, ...warnings], cause: { rank, others, blame: cause.blame } };
  if (move === undefined || worseFailures !== undefined) return message;
  const { from, to } = findShownValues(move);
  return { ...message, growth: { metric: move.label ?? move.metric, acceptedShare: from / to } };
}

/** `got worse` */
export function describeMove(change: Change): string {
  return `${change === "worse" || change === "better" ? "got" : "is"} ${CHANGE_WORDS[change]}`;
}
