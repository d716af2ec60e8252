// The verdict of many runs: the last line and the exit code of `sweep`, `explore` and `merge`, and the result of a search in a test.
// It follows from what was judged, so a search that has tested nothing cannot pass.
import { adviseOnIdleRule, isJudgedBySearch, UNCHECKED_ADVICE } from "../../lab/run/listed-rules.ts";
import { exitCodeOf, worstExitCode } from "../../lab/run/outcome.ts";
import { assert } from "../../ports/errors.ts";
import { ALWAYS_JUDGED, isInconclusive } from "../../results/findings.ts";
import { formatCount, plural } from "../../text/words.ts";
import type { PairReport } from "../../races/pair-model.ts";
import { measureRouteCoverage, type RouteCoverage } from "../strategies/pairs/recorded-flows.ts";
import { isMostlyUndecided, listCoverage } from "./coverage.ts";
import { countRuns, selectShard, type SweptScenario } from "./plan.ts";
import {
  countFailedRuns,
  countUndecidedRuns,
  countVerdicts,
  runsIn,
  uncovered,
  type SweepResult,
  countWarnedRuns,
} from "./result.ts";
import { EMPTY_STATISTICS, type RunStatistics } from "./statistics.ts";

/** Seeds of a search that only its time limits. */
export const UNLIMITED_RUNS = 1_000_000;

/** Facts of the command that the result of its runs does not hold. */
export interface Circumstances {
  /** `--require-coverage`. */
  readonly isCoverageRequired?: boolean | undefined;
  /** True if a time limit could end it. */
  readonly isTimed?: boolean | undefined;
  /** True if it only repeats runs that failed earlier. Those need not judge every rule. */
  readonly isRepeat?: boolean | undefined;
  /** Findings that share their signature with an earlier one, which only shrinking shows. */
  readonly furtherFindings?: number | undefined;
  /** The exit code of what ended it early: 130 or 143 for a signal, 70 for a worker that was lost. */
  readonly cutBy?: number | undefined;
}

/** A reason why runs without a failure are no pass. */
export interface Doubt {
  /** Its index in the plan. */
  readonly scenario: number;
  /** A clause without a full stop. */
  readonly reason: string;
  /** Whole sentences. */
  readonly nextStep: string;
}

export interface SweepVerdict {
  /**
   * `partial`: nothing failed, but some runs were not decided, or the command was cut short, or it had no rule.
   * `warned`: every run passed, some with a warning.
   */
  readonly state: "passed" | "warned" | "partial" | "undecided" | "failed";
  readonly exitCode: number;
  /** One line without a full stop. */
  readonly headline: string;
  readonly doubts: readonly Doubt[];
}

export function decideSweep(result: SweepResult, circumstances: Circumstances = {}): SweepVerdict {
  const { isCoverageRequired = false, cutBy = 0 } = circumstances;
  const hasFailed = result.failures.length > 0;
  const doubts = [...listUnsearchedFlows(result), ...(hasFailed ? [] : listDoubts(result, circumstances))];
  const lacksCoverage = isCoverageRequired && uncovered(result).length > 0;
  const isUndecided = (!hasFailed && doubts.length > 0) || lacksCoverage;
  const exitCode = worstExitCode([
    ...result.failures.map((failure) => failure.exitCode),
    isUndecided ? exitCodeOf("inconclusive") : 0,
    cutBy,
  ]);
  const summary = summarize(result, circumstances) + describeRoutes(result) + describeEarlyEnd(result, circumstances);
  if (hasFailed) {
    const state = countVerdicts(result).failed > 0 ? "failed" : "undecided";
    return { state, exitCode, headline: [summary, ...doubts.map(({ reason }) => reason)].join("; "), doubts };
  }
  if (isUndecided) {
    const reason = doubts[0]?.reason ?? "the required coverage is missing";
    return { state: "undecided", exitCode, headline: `Inconclusive: ${reason} (${summary})`, doubts };
  }
  assert(exitCode === cutBy, "runs without a failure or a doubt pass, unless they were cut short", { exitCode });
  const isWhole = cutBy === 0 && countUndecidedRuns(result) === 0 && hasJudged(result);
  const passed = countWarnedRuns(result) === 0 ? "passed" : "warned";
  return { state: isWhole ? passed : "partial", exitCode, headline: summary, doubts };
}

function listDoubts(result: SweepResult, { isTimed = false, isRepeat = false }: Circumstances): Doubt[] {
  const { plan, tallies, shard, total } = result;
  const moreRuns = isTimed ? "Give --for more time." : "Run the command again, and let it finish.";
  // With more shards than runs, some shards are meant to be empty.
  if (runsIn(result) === 0 && countRuns([selectShard(total, shard)]) > 0)
    return [{ scenario: 0, reason: "no run was finished", nextStep: moreRuns }];
  // The other shards may have the runs and the checks that this one lacks, so `merge` decides those.
  const isPart = shard !== undefined || isRepeat;
  const ofScenarios = plan.scenarios.flatMap((swept, scenario) => {
    const tally = tallies[scenario] ?? EMPTY_STATISTICS;
    const of = plan.scenarios.length === 1 ? "" : ` of ${swept.name}`;
    const doubts: Doubt[] = [];
    const add = (reason: string, nextStep: string): void => void doubts.push({ scenario, reason, nextStep });
    if (tally.runs === 0) {
      if (!isPart) add(`no run${of} was finished`, moreRuns);
      return doubts;
    }
    const isSearch = plan.plans === "search";
    for (const rule of isPart ? [] : listIdleRules(swept, tally)) {
      const advice = isSearch && isJudgedBySearch(rule) ? adviseOnPairs(swept, tally, { rule, isTimed }) : undefined;
      add(`the listed rule ${rule}${of} had nothing to check`, advice ?? adviseOnIdleRule(rule));
    }
    const hasFaults = Object.keys(tally.faults).length > 0;
    if (!isPart && hasFaults && tally.warnings?.["nothing-checked"]?.runs === tally.runs)
      add(`no run${of} checked anything`, UNCHECKED_ADVICE);
    // A search does not fail for a run that is not decided.
    const warned = swept.strict === true ? tally.warned : undefined;
    if (warned !== undefined)
      add(`${plural(warned, "run")}${of} had a warning`, "A strict search passes only without warnings.");
    const hasNoVerdict = shard === undefined && (tally.outcomes["holds"] ?? 0) === 0;
    if (warned === undefined && (hasNoVerdict || isMostlyUndecided(tally)))
      add(`most runs${of} were inconclusive`, "Let clients retry, and go on after an error.");
    return doubts;
  });
  return [...ofScenarios, ...(isPart ? [] : listRecordingDoubts(result))];
}

/** The routes of all scenarios that belong to a recording; `undefined` if none does. */
export function findRouteCoverage({ plan, tallies }: SweepResult): RouteCoverage | undefined {
  return measureRouteCoverage(plan.scenarios.map(({ list }, i) => ({ list, pairs: tallies[i]?.pairs ?? {} })));
}

/** These are named beside findings too, since they may hide further ones. */
function listUnsearchedFlows({ plan }: SweepResult): Doubt[] {
  return plan.scenarios.flatMap(({ name, list }, scenario) => {
    const obstacle = list?.recording?.obstacle;
    if (obstacle === undefined) return [];
    const nextStep = `${obstacle} If the service has changed, run faultline record again.`;
    return { scenario, reason: `${name} could not be searched`, nextStep };
  });
}

/** A single flow without a pair is normal, so a recording is judged as a whole. */
function listRecordingDoubts(result: SweepResult): Doubt[] {
  const coverage = findRouteCoverage(result);
  if (coverage === undefined) return [];
  const { paired, unpaired, leftOut } = coverage;
  const scenario = result.plan.scenarios.findIndex(({ list }) => list?.recording !== undefined);
  if (leftOut.length > paired.length + unpaired.length) {
    const nextStep = "Run faultline record --replay to see the causes.";
    return [{ scenario, reason: "most writing routes of the tests do not replay", nextStep }];
  }
  const nextStep = "A pair needs a request that reads data and then changes it. Record tests that send such requests.";
  return paired.length > 0 ? [] : [{ scenario, reason: "no pair of the recorded requests was checked", nextStep }];
}

function listIdleRules({ requiredRules = [], list }: SweptScenario, { checkers, pairs = {} }: RunStatistics): string[] {
  return requiredRules.filter((rule) => {
    if (list?.recording !== undefined && rule === "serializable") return false;
    if (list !== undefined && isJudgedBySearch(rule))
      return !Object.values(pairs).some((report) => report.rule === rule && isJudged(report));
    if (isJudgedBySearch(rule)) return (checkers[rule]?.["judged"] ?? 0) === 0;
    // An entry such as `never` has no row under its key, and decides each run itself.
    return checkers[rule]?.["judged"] === 0;
  });
}

function isJudged({ verdict }: PairReport): boolean {
  return verdict !== "not-tried" && verdict !== "not-decided";
}

function adviseOnPairs(
  { list }: SweptScenario,
  { pairs = {} }: RunStatistics,
  { rule, isTimed }: { readonly rule: string; readonly isTimed: boolean },
): string {
  if (list === undefined) return "No request was sent. Run faultline run to see why.";
  const tasks = list.batches.flat().filter(({ length }) => length === (rule === "atomic" ? 1 : 2));
  if (tasks.length === 0)
    return rule === "atomic"
      ? "No request of the list writes anything. Add steps that change data, or take the rule off the list under checks."
      : "No two requests of the list can race. Add steps that read and then change the same data, or take the rule off the list under checks.";
  if (tasks.every((task) => Object.hasOwn(pairs, task.join("+"))))
    return "None of its requests could be tried. The report gives the reason for each.";
  return isTimed
    ? "Give --for more time."
    : "Its runs have the seeds pairs-1 and so on. Search without --seeds, and to the end.";
}

/** Such as `21 runs, no finding in 4 of 55 pairs`. */
function summarize(result: SweepResult, { furtherFindings = 0 }: Circumstances): string {
  const runs = runsIn(result);
  const failed = countFailedRuns(result);
  const signatures = result.groups.filter(({ isSecondary }) => isSecondary !== true).length;
  const head = plural(runs, "run");
  const warned = countWarnedRuns(result);
  const warnings = warned === 0 ? "" : `, ${formatCount(warned)} with a warning`;
  if (result.plan.plans !== "search") {
    if (failed > 0) return `${head}, ${describeFailedSweep(result)}`;
    if (!hasJudged(result)) return `${head}, nothing was checked`;
    return warned > 0 ? `${head} passed${warnings}` : `${head}, every run passed`;
  }
  const undecided = countUndecidedRuns(result);
  const passed = runs - undecided - failed;
  const split = undecided === 0 ? "" : `: ${formatCount(passed)} passed, ${formatCount(undecided)} inconclusive`;
  if (failed > 0)
    return `${head}, ${plural(signatures + furtherFindings, "finding")} in ${formatCount(failed)} of them${split}`;
  return `${head}, no finding${describePairs(result)}${split}${warnings}`;
}

/** Such as `31 failed (2 distinct failures), 4 inconclusive`. */
function describeFailedSweep(result: SweepResult): string {
  const { failed, inconclusive } = countVerdicts(result);
  const distinct = new Set(result.failures.flatMap((one) => (isInconclusive(one.outcome) ? [] : one.fingerprint)));
  const parts = [
    ...(failed === 0 ? [] : [`${formatCount(failed)} failed (${plural(distinct.size, "distinct failure")})`]),
    ...(inconclusive === 0 ? [] : [`${formatCount(inconclusive)} inconclusive`]),
  ];
  return parts.join(", ");
}

/** Empty if every pair was judged. */
function describePairs({ plan, tallies }: SweepResult): string {
  const planned = plan.scenarios.flatMap(({ list }) => list?.batches.flat() ?? []).filter(({ length }) => length === 2);
  const all = plan.scenarios.reduce((sum, { list }) => sum + (list?.skipped ?? 0), planned.length);
  const reports = tallies.flatMap(({ pairs = {} }) => Object.values(pairs));
  const judged = reports.filter((report) => report.rule === "serializable" && isJudged(report)).length;
  assert(judged <= all, "only planned pairs are judged", { judged, all });
  return judged === all ? "" : ` in ${formatCount(judged)} of ${plural(all, "pair")}`;
}

/** Empty without a recording. */
function describeRoutes(result: SweepResult): string {
  const coverage = findRouteCoverage(result);
  if (coverage === undefined) return "";
  const { paired, unpaired, leftOut } = coverage;
  const all = paired.length + unpaired.length + leftOut.length;
  return `; ${formatCount(paired.length)} of ${plural(all, "writing route")} paired`;
}

/** Empty if every planned run was made. */
function describeEarlyEnd(result: SweepResult, { isTimed = false, cutBy = 0 }: Circumstances): string {
  const planned = countRuns([selectShard(result.total, result.shard)]);
  const missing = planned - runsIn(result);
  if (missing === 0) return "";
  const isUnlimited = isTimed && result.total >= UNLIMITED_RUNS;
  const extent = isUnlimited
    ? describeTriedFaults(result)
    : `${formatCount(missing)} of ${formatCount(planned)} did not run`;
  if (cutBy !== 0)
    return `; ${cutBy === exitCodeOf("internal-error") ? "a worker was lost" : "interrupted"}, and ${extent}`;
  // `--bail` may have ended it first.
  return isTimed && result.failures.length === 0 ? `; the time ran out, and ${extent}` : `; ${extent}`;
}

function describeTriedFaults({ plan, tallies }: SweepResult): string {
  const sites = plan.scenarios.flatMap((swept, i) => listCoverage(swept, tallies[i] ?? EMPTY_STATISTICS));
  const actions = sites.flatMap((site) => site.actions);
  const tried = actions.filter(({ faults }) => faults > 0).length;
  const groups = tallies.flatMap(({ tactics = {} }) => Object.values(tactics)).reduce((sum, count) => sum + count, 0);
  // The search of a cluster begins with its recipes, whose faults no injection point counts.
  if (tried === 0 && groups > 0) return `${plural(groups, "group")} of faults ${groups === 1 ? "was" : "were"} tried`;
  return `${formatCount(tried)} of ${plural(actions.length, "possible fault")} ${tried === 1 ? "was" : "were"} tried`;
}

/** True if any rule or expectation judged something in any run. */
function hasJudged({ tallies }: SweepResult): boolean {
  return tallies.some(
    ({ checkers, expects }) =>
      Object.keys(expects).length > 0 ||
      Object.entries(checkers).some(([name, { judged = 0 }]) => judged > 0 && name !== ALWAYS_JUDGED),
  );
}
