import { canonicalJson, type Plain } from "../../data/plain.ts";
import { toolVersion } from "../../lab/run/tool-version.ts";
import { ScenarioError } from "../../lab/scenario/problems.ts";
import type { Failure } from "../../examine/failure/failure.ts";
import { isReached, listCoverage } from "./coverage.ts";
import {
  countRuns,
  findGaps,
  joinRanges,
  listCycle,
  RunIndex,
  selectShard,
  type RunRange,
  type SweepPlan,
  type SweptScenario,
} from "./plan.ts";
import {
  EMPTY_STATISTICS,
  sortRows,
  sumOutcomes,
  type Outcomes,
  type RunStatistics,
  type NotedRuns,
} from "./statistics.ts";
import { groupFailures, isInGroup, type FailureGroup } from "../findings/groups.ts";
import { isInconclusive } from "../../results/findings.ts";
import { plural } from "../../text/words.ts";
import { listRows, type SweepRow } from "./rows.ts";
import { upgradeSweep } from "./upgrade-sweep.ts";
import { listUnreached } from "../../results/properties.ts";

/** Version of `sweep.json`. */
const SWEEP_VERSION = 1;

/**
 * Result of a sweep or of a part of it. Plain data without wall-clock time: merged shards equal the whole byte for
 * byte.
 */
export interface SweepResult {
  readonly schema: typeof SWEEP_VERSION;
  readonly kind: "sweep";
  readonly tool: { readonly name: string; readonly version: string };
  readonly plan: SweepPlan;
  /** Runs of the whole plan. */
  readonly total: number;
  /** The runs in this result, as sorted, non-adjacent ranges. */
  readonly spans: readonly RunRange[];
  /** Which part this was meant to be, `2/4`; absent for the whole. */
  readonly shard?: string;
  /** One for each scenario of the plan. */
  readonly tallies: readonly RunStatistics[];
  readonly failures: readonly Failure[];
  readonly groups: readonly FailureGroup[];
  /** Outside a search: the verdicts and metrics of each scenario, variant or drawn value. */
  readonly rows?: readonly SweepRow[];
  /** In a search: the runs that a generated fault left undecided, each with its reason as its fingerprint. */
  readonly undecided?: readonly Failure[];
}

export function createSweepResult(
  plan: SweepPlan,
  outcomes: readonly Outcomes[],
  options: { readonly spans: readonly RunRange[]; readonly shard?: string | undefined },
): SweepResult {
  const { tallies: sums, failures, undecided } = sumOutcomes(outcomes);
  const tallies = plan.scenarios.map((_, i) => sums[i] ?? EMPTY_STATISTICS);
  const rows = listRows({ plan, tallies, failures }).map(({ row }) => row);
  return {
    schema: SWEEP_VERSION,
    kind: "sweep",
    tool: { name: "faultline", version: toolVersion() },
    plan,
    total: new RunIndex(plan).total,
    spans: joinRanges(options.spans),
    ...(options.shard === undefined ? {} : { shard: options.shard }),
    tallies,
    failures,
    groups: groupFailures(failures),
    ...(rows.length > 0 && { rows }),
    ...(undecided && { undecided }),
  };
}

/** Number of runs in a result. */
export function runsIn(result: SweepResult): number {
  return countRuns(result.spans);
}

/** Number of runs that did not pass. A run of a search may have several failures. */
export function countFailedRuns({ failures }: Pick<SweepResult, "failures">): number {
  return new Set(failures.map(({ place }) => place)).size;
}

/** True if no requested run is missing. */
export function isWhole({ total, shard, spans }: SweepResult): boolean {
  return findGaps(selectShard(total, shard), spans).length === 0;
}

/** Index of the scenario that a run belongs to. */
export function scenarioAt({ plan, total }: SweepResult, { place }: Pick<Failure, "place">): number {
  if (plan.plans !== "search") return Math.floor((place * plan.scenarios.length) / total);
  const cycle = listCycle(plan.scenarios);
  return cycle[place % cycle.length] as number;
}

/** The quickest run of a failure signature. */
export function findQuickest({ failures }: SweepResult, { quickest, fingerprint }: FailureGroup): Failure {
  return failures.find((one) => one.seed === quickest && isInGroup(one, fingerprint)) as Failure;
}

/** Number of a search's runs that neither passed nor failed. */
export function countUndecidedRuns({ tallies }: SweepResult): number {
  return tallies.flatMap(({ undecided = {} }) => Object.values(undecided)).reduce((sum, runs) => sum + runs, 0);
}

/** The runs as people count them. An inconclusive run of a sweep is in `failures`, and that of a search in `undecided`. */
export function countVerdicts(result: SweepResult): { passed: number; failed: number; inconclusive: number } {
  const failed = countFailedRuns({ failures: result.failures.filter(({ outcome }) => !isInconclusive(outcome)) });
  const inconclusive = countFailedRuns(result) - failed + countUndecidedRuns(result);
  return { passed: runsIn(result) - failed - inconclusive, failed, inconclusive };
}

/** Number of runs in which a rule gave a warning. */
export function countWarnedRuns({ tallies }: SweepResult): number {
  return tallies.reduce((sum, { warned = 0 }) => sum + warned, 0);
}

/** The warnings of a scenario's runs, one line for each rule and each other kind. */
export function describeWarnings({ warnings = {} }: RunStatistics): string[] {
  return sortRows(warnings).map(([rule, noted]) => `${rule}: ${describeNotedRuns(noted)}`);
}

/** The warnings that belong to no row of a rule, by their kind. */
export function listOtherWarnings({ warnings = {}, checkers }: RunStatistics): [string, NotedRuns][] {
  return sortRows(warnings).filter(([label]) => !Object.hasOwn(checkers, label));
}

export function describeNotedRuns({ note, runs, seed }: NotedRuns): string {
  return `${note} (in ${plural(runs, "run")}, first seed ${seed})`;
}

/** Runs of one scenario that were not decided for one reason. */
export interface UndecidedGroup {
  readonly reason: string;
  readonly count: number;
  /** Empty if the result has only counted them. */
  readonly runs: readonly Failure[];
}

/** @param scenario  Its index in the plan. @returns the most frequent reason first. */
export function groupUndecided(result: SweepResult, scenario: number): UndecidedGroup[] {
  const own = result.undecided?.filter((run) => scenarioAt(result, run) === scenario) ?? [];
  return sortRows(result.tallies[scenario]?.undecided ?? {})
    .map(([reason, count]) => {
      const runs = own.filter(({ fingerprint }) => fingerprint === reason);
      return { reason: runs[0]?.message ?? reason, count, runs };
    })
    .sort((a, b) => b.count - a.count);
}

/** Something that a scenario of a sweep asks for and that none of its runs did. */
interface Uncovered {
  readonly scenario: string;
  readonly kind: "sometimes" | "fault";
  /** Name of the event, or of the fault that touched nothing (its kind, if it was drawn). */
  readonly name: string;
}

/**
 * Events and faults that a scenario requests and that happened in no run of a sweep: its `sometimes`, and faults that
 * never touched anything. The package's own probes are shown in the table, but never required.
 */
export function uncovered({ plan, tallies }: SweepResult): Uncovered[] {
  return plan.scenarios.flatMap((swept, i) => listUncovered(swept, tallies[i] ?? EMPTY_STATISTICS));
}

/** The same for one scenario. */
export function listUncovered(swept: SweptScenario, tally: RunStatistics): Uncovered[] {
  const { name: scenario } = swept;
  const { runs, sometimes, faults } = tally;
  if (runs === 0) return [];
  const never = sortRows(sometimes).filter(([, count]) => count === 0);
  const inert = sortRows(faults).filter(([, { touched = 0 }]) => touched === 0);
  return [
    ...never.map(([name]) => ({ scenario, kind: "sometimes" as const, name })),
    ...listUnreached(tally.properties).map(({ name }) => ({ scenario, kind: "sometimes" as const, name })),
    ...inert.map(([name]) => ({ scenario, kind: "fault" as const, name })),
    ...listCoverage(swept, tally).flatMap((row) =>
      isReached(row) ? [] : { scenario, kind: "fault" as const, name: `at ${row.site}` },
    ),
  ];
}

/** The bytes of `sweep.json`. */
export function sweepJson(result: SweepResult): string {
  return canonicalJson(result);
}

/**
 * Reads `sweep.json` back.
 *
 * @param file  Its name, for errors.
 * @throws {ScenarioError} `SWEEP_FILE` when it is none, or of another format.
 */
export function parseSweep(text: string, file: string): SweepResult {
  let value: Plain;
  try {
    value = JSON.parse(text) as Plain;
  } catch (error) {
    throw notASweep(file, "The file is not JSON.", error);
  }
  const { kind, schema } = (value ?? {}) as { kind?: unknown; schema?: unknown };
  if (kind !== "sweep") throw notASweep(file, "The file is not the result of a sweep.");
  if (schema !== SWEEP_VERSION)
    throw notASweep(file, `The result has format ${JSON.stringify(schema)}; this version supports ${SWEEP_VERSION}.`);
  return upgradeSweep(value as unknown as SweepResult);
}

function notASweep(file: string, message: string, cause?: unknown): ScenarioError {
  return new ScenarioError({ code: "SWEEP_FILE", file, message, expected: "a sweep.json" }, { cause });
}
