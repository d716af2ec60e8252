// From the rows of a suite to its result. One command and the merge of its shards both call this, so their results are equal.
import { adviseOnIdleRule } from "../lab/run/listed-rules.ts";
import { exitCodeOf, worstExitCode } from "../lab/run/outcome.ts";
import { WRITTEN_ROW } from "../lab/scenario/suite-schema.ts";
import { compareVerdicts } from "../runner/failures/incident-outcome.ts";
import type { Blame } from "../results/regression.ts";
import { plural, shortSeconds } from "../text/words.ts";
import { TIMINGS_FOR_A_RANGE } from "./judge-row.ts";
import { groupByCause } from "./causes.ts";
import { isUnfinished, SUITE_VERSION, type Cause, type RowResult, type SuiteResult } from "./suite.ts";
import { describeUnhit } from "./hits.ts";
import { sumHits, type SystemHits } from "../results/system.ts";
import { linkTimelines, listExplainedRows } from "./timelines.ts";
import { type Property, sumProperties, listUnreached } from "../results/properties.ts";
import type { ShrunkTimeline } from "../report/suite/suite-model.ts";

/** What is known of a suite apart from its rows. Plain data. */
export interface SuiteFacts extends Pick<
  SuiteResult,
  "scenario" | "path" | "flags" | "accepted" | "update" | "margins" | "notes" | "isDataUnjudged" | "system"
> {
  /** The number of all its rows, whether or not the command has chosen them. */
  readonly rowCount: number;
  /** See {@link SuitePlan.shouldHitAll}. */
  readonly shouldHitAll?: boolean | undefined;
  /** Absent without the key `incidents`. */
  readonly incidents?: {
    /** True if any row is expected to meet work. */
    readonly areUsed: boolean;
    /** The rules that the scenario lists, and that must have checked something in some row. */
    readonly requiredRules: readonly string[];
  };
  /** The `sometimes` that the accepted results have reached. */
  readonly reached?: readonly string[] | undefined;
  /** `--require-coverage`. */
  readonly requiresCoverage?: boolean | undefined;
  /** With `--require-accepted`: the file that must have every row. */
  readonly requiredFile?: string | undefined;
  /** A sentence about accepted results that seem to be those of this scenario under an old name. */
  readonly orphanDoubt?: string | undefined;
}

/** A row with all that the result of its suite needs. Plain data. */
export interface JudgedRow {
  /** Its index among all rows of the suite. */
  readonly place: number;
  readonly result: RowResult;
  readonly isAccepted: boolean;
  /** The rules that have judged something. */
  readonly checked: readonly string[];
  readonly properties?: readonly Property[] | undefined;
  /** Absent in the shards of earlier versions. */
  readonly hits?: SystemHits;
  /** What has changed, if it got worse. */
  readonly details: readonly string[];
  readonly blame?: Blame | undefined;
  /** Present if its timeline is that of a shrunk run. */
  readonly shrunk?: ShrunkTimeline | undefined;
}

export interface SuiteParts {
  readonly facts: SuiteFacts;
  readonly rows: readonly JudgedRow[];
}

export interface Coverage {
  /** True if other commands run the other rows. */
  readonly isShard: boolean;
}

export function judgeSuite(judged: SuiteParts, coverage: Coverage): SuiteResult {
  const parts = { ...judged, rows: reportEarlyFailuresOnce(judged.rows) };
  const { scenario, path, flags, accepted, update, margins, notes, isDataUnjudged } = parts.facts;
  const rows = linkTimelines(parts.rows.map(({ result }) => result));
  const checked = [...new Set(parts.rows.flatMap((row) => row.checked))];
  const mayPass = rows.every((row) => row.exitCode === 0 && !isUnfinished(row));
  const properties = sumProperties(parts.rows.map((row) => row.properties));
  const isWhole = !coverage.isShard && rows.length === parts.facts.rowCount && !rows.some(({ isSample }) => isSample);
  const unreached = mayPass && !coverage.isShard ? listUnreached(properties).map(({ name }) => name) : [];
  const required = parts.facts.requiresCoverage === true ? unreached : [];
  const lost = isWhole ? unreached.filter((name) => parts.facts.reached?.includes(name)) : [];
  const doubts = [
    ...(mayPass ? listDoubts(parts, coverage) : []),
    ...required.map((name) => `No run has reached "${name}", which --require-coverage demands.`),
  ];
  const { system, shouldHitAll = false } = parts.facts;
  const hits = sumHits(parts.rows.flatMap((row) => row.hits ?? []));
  const unhit = mayPass && isWhole && shouldHitAll && system !== undefined ? describeUnhit(system, hits) : [];
  const notices = [
    ...listUnaccepted(parts),
    ...lost.map((name) => `No run reaches "${name}" any more. The accepted results did.`),
    ...rows.flatMap((row) => row.notices ?? []),
  ];
  return {
    schema: SUITE_VERSION,
    kind: "suite",
    scenario,
    path,
    flags,
    accepted,
    update,
    margins,
    rows,
    causes: listCauses(parts.rows),
    doubts,
    // A fault that is too short weakens only a pass.
    notes: [...notes, ...describeFewTimings(rows, update), ...(mayPass ? describeOutgrown(rows) : []), ...unhit],
    notices: update === undefined ? [...new Set(notices)] : [],
    checked,
    ...(properties.length > 0 && { properties }),
    system: system && { ...system, unjudged: [...system.unjudged, ...unhit] },
    hits,
    isDataUnjudged,
    exitCode: worstExitCode([
      ...rows.map(({ exitCode }) => exitCode),
      doubts.length > 0 ? exitCodeOf("inconclusive") : 0,
    ]),
  };
}

/** A failure that needs no fault may strike any row. The row that has its timeline keeps it, and the others show what their faults did. */
function reportEarlyFailuresOnce(rows: readonly JudgedRow[]): JudgedRow[] {
  const explained = listExplainedRows(rows.map(({ result }) => result));
  return rows.map((row) => {
    const { withoutEarlyFailures, ...result } = row.result;
    const isRepeat = withoutEarlyFailures !== undefined && !explained.includes(row.result);
    return { ...row, result: isRepeat ? withoutEarlyFailures : result };
  });
}

/** One or two timings say little about the range of a cost, so a harmless change can leave it. */
function describeFewTimings(rows: readonly RowResult[], update: SuiteResult["update"]): string[] {
  const timings = Math.max(0, ...rows.map(({ cost }) => cost?.timings ?? 0));
  const isDue = update === "written" || rows.some(({ regressions }) => regressions !== undefined);
  if (!isDue || timings === 0 || timings >= TIMINGS_FOR_A_RANGE) return [];
  return [
    `With ${plural(timings, "timing")} for each row, a harmless change can make a row worse. For a gate, set incidents.timings to ${TIMINGS_FOR_A_RANGE} or more.`,
  ];
}

function listCauses(rows: readonly JudgedRow[]): Cause[] {
  return groupByCause(rows.map(({ result }) => result)).map((group) => {
    const judged = group.map((row) => rows.find(({ result }) => result === row) as JudgedRow);
    const blames = judged.flatMap(({ blame }) => blame ?? []);
    return {
      rows: group.map(({ name }) => name),
      details: judged[0]?.details ?? [],
      // Each shard has searched for the lines behind its own worst row.
      blame: blames.find(({ status }) => status !== "none") ?? blames[0],
    };
  });
}

function listUnaccepted({ facts: { requiredFile, accepted }, rows }: SuiteParts): string[] {
  const lacking = rows.filter(
    ({ result, isAccepted }) => (result.cost ?? result.failedAt) !== undefined && !isAccepted,
  );
  if (requiredFile === undefined || lacking.length === 0) return [];
  const what = accepted === undefined ? "does not exist" : `lacks ${plural(lacking.length, "row")}`;
  return [`Accepted results are required, but ${requiredFile} ${what}.`];
}

/** The reasons why a suite whose rows all pass is inconclusive. */
function listDoubts({ facts, rows }: SuiteParts, { isShard }: Coverage): string[] {
  const { orphanDoubt, incidents, rowCount } = facts;
  if (orphanDoubt !== undefined) return [orphanDoubt];
  if (incidents === undefined) return [];
  // The written faults say nothing about incidents that could not be tried.
  const ofIncidents = rows.filter(({ result }) => result.name !== WRITTEN_ROW);
  const isExercised = isShard
    ? incidents.areUsed
    : (ofIncidents.length > 0 ? ofIncidents : rows).some(
        ({ result: { verdict, change } }) => compareVerdicts(verdict, "passed") >= 0 || change === "gone",
      );
  if (!isExercised) return ["No incident was exercised."];
  if (rows.length < rowCount || rows.some(({ result }) => result.isSample)) return [];
  const idle = incidents.requiredRules.filter((rule) => rows.every(({ checked }) => !checked.includes(rule)));
  return idle.map((rule) => `The listed rule ${rule} had nothing to check. ${adviseOnIdleRule(rule)}`);
}

function describeOutgrown(rows: readonly RowResult[]): string[] {
  const [first, ...others] = rows.filter(({ outgrown }) => outgrown !== undefined);
  if (first?.outgrown === undefined) return [];
  const { length, longestTimer } = first.outgrown;
  const more = others.length === 0 ? "" : ` The same holds for ${plural(others.length, "more row")}.`;
  return [
    `The fault of "${first.name}" keeps its accepted length of ${shortSeconds((first.isStorm ? first.lengthMax : first.length) ?? 0)}. The longest ${longestTimer} now, so the fault would last ${shortSeconds(length)}.${more} To use the new length, delete the row's "length" from the accepted results, and run --update.`,
  ];
}
