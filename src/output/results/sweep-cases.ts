import { stripVTControlCharacters } from "node:util";
import {
  findQuickest,
  scenarioAt,
  groupUndecided,
  describeNotedRuns,
  listOtherWarnings,
} from "../../search/sweep/result.ts";
import { EMPTY_STATISTICS, sortRows, type RunStatistics } from "../../search/sweep/statistics.ts";
import { replayOf, type ReportedSweep, describeUndecided } from "../console/sweep-report.ts";
import { CASE_NAMES, warningCase } from "./run-cases.ts";
import { PASSED, type Case } from "./test-result.ts";
import { decideSweep } from "../../search/sweep/verdict.ts";
import { isInGroup, type FailureGroup } from "../../search/findings/groups.ts";
import { formatProblems } from "../console/console-report.ts";

/**
 * Test cases of all runs of one scenario together: one for each rule, expectation, fault and `sometimes`, as
 * `casesOf` gives for one run. Merged shards give the same cases as the whole sweep.
 *
 * @param scenario  Its index in the plan.
 */
export function sweepCases(told: ReportedSweep, scenario: number): Case[] {
  const tally = told.result.tallies[scenario] ?? EMPTY_STATISTICS;
  const ways = new Ways(told, scenario);
  const checkers = sortRows(tally.checkers).map(([name, row]): Case => {
    const noted = tally.warnings?.[name];
    return { ...checkerCase(name, row, ways), ...(noted && { warnings: [describeNotedRuns(noted)] }) };
  });
  const expects = sortRows(tally.expects).map(([text, { failed = 0 }]): Case => {
    const base = { name: CASE_NAMES.expect(text), path: ["expect"] };
    if (failed === 0) return { ...base, ...PASSED };
    return { ...base, ...ways.failed("expectation", base.name, `It failed in ${plural(failed, "run")}.`) };
  });
  const isStrict = told.result.plan.scenarios[scenario]?.strict === true;
  // Missing events and faults that never touched anything count as failures.
  const required = told.isCoverageRequired === true;
  return [
    endCase(tally, ways),
    ...undecidedCases(told, scenario),
    ...doubtCases(told, scenario),
    ...checkers,
    ...expects,
    ...listOtherWarnings(tally).map(([kind, noted]) => warningCase(kind, [describeNotedRuns(noted)], isStrict)),
    ...sortRows(tally.faults).map(([name, row]) => faultCase(name, row, { ways, required })),
    ...sortRows(tally.sometimes).map(([name, runs]) => sometimesCase(name, runs, required)),
  ];
}

function undecidedCases(told: ReportedSweep, scenario: number): Case[] {
  const groups = groupUndecided(told.result, scenario);
  const count = groups.reduce((sum, group) => sum + group.count, 0);
  const details = groups.flatMap((group) => describeUndecided(told, group));
  const message = details.join("\n");
  const name = "every run is decided";
  return count === 0 ? [] : [{ name, path: [], state: "skipped", kind: "inconclusive", message, details: [] }];
}

/** A command that exits with 3 must not look green to a reader of its test cases. */
function doubtCases(told: ReportedSweep, scenario: number): Case[] {
  const doubts = decideSweep(told.result, told).doubts.filter((doubt) => doubt.scenario === scenario);
  const message = doubts.map(({ reason, nextStep }) => `Inconclusive: ${reason}. ${nextStep}`).join("\n");
  const name = "the runs decide the scenario";
  return doubts.length === 0 ? [] : [{ name, path: [], state: "error", kind: "inconclusive", message, details: [] }];
}

function endCase({ outcomes }: RunStatistics, ways: Ways): Case {
  const base = { name: CASE_NAMES.end, path: [] };
  const broken = (["internal-error", "non-deterministic"] as const).filter((kind) => (outcomes[kind] ?? 0) > 0);
  const [kind] = broken;
  const codes = ways.named((what) => /^[A-Z][A-Z_]+$/.test(what));
  if (kind === undefined && codes.length === 0) return { ...base, ...PASSED };
  const count = codes.reduce((sum, group) => sum + group.count, 0);
  const message = `${plural(count, "run")} did not come to an end: ${[...new Set(codes.flatMap(({ what }) => what))].join(", ")}.`;
  return { ...base, state: "error", kind: kind ?? "error", message, details: ways.details(codes) };
}

function checkerCase(name: string, row: Readonly<Record<string, number>>, ways: Ways): Case {
  const base = { name, path: ["checks"] };
  const { violated = 0, inconclusive = 0, holds = 0 } = row;
  if (violated > 0) {
    const seen = ways.named((what) => what === name).find(({ what }) => what.length === 1)?.message;
    const message = `Failed in ${plural(violated, "run")}${seen === undefined ? "." : `: ${seen}`}`;
    return { ...base, ...ways.failed("violated", name, message) };
  }
  if (inconclusive > 0) {
    const told = ways.failed("inconclusive", name, `Inconclusive in ${plural(inconclusive, "run")}.`);
    // An undecided rule fails no run unless the scenario names it.
    return ways.named((what) => what === name).length > 0
      ? { ...base, ...told, state: "error" }
      : { ...base, state: "skipped", kind: "inconclusive", message: told.message, details: [] };
  }
  if (holds > 0) return { ...base, ...PASSED };
  return {
    ...base,
    state: "skipped",
    kind: "not-exercised",
    message: "No run gave it anything to check.",
    details: [],
  };
}

function faultCase(
  name: string,
  { touched = 0, planned = 0 }: Readonly<Record<string, number>>,
  { ways, required }: { readonly ways: Ways; readonly required: boolean },
): Case {
  const base = { name: CASE_NAMES.fault(name), path: ["faults"] };
  const inert = `fault ${name}`;
  if (ways.named((what) => what === inert).length > 0)
    return { ...base, ...ways.failed("inert-fault", inert, `Fault "${name}" had no effect.`) };
  if (touched > 0) return { ...base, ...PASSED };
  const message = `It had no effect in any of ${plural(planned, "run")}.`;
  return { ...base, state: required ? "failed" : "skipped", kind: "never-touched", message, details: [] };
}

function sometimesCase(name: string, runs: number, required: boolean): Case {
  const base = { name: `sometimes ${name}`, path: ["sometimes"] };
  if (runs > 0) return { ...base, ...PASSED };
  const message = "It happened in no run.";
  return { ...base, state: required ? "failed" : "skipped", kind: "never-happened", message, details: [] };
}

/** The ways in which runs of one scenario failed. */
class Ways {
  readonly #groups: readonly FailureGroup[];
  readonly #told: ReportedSweep;

  constructor(told: ReportedSweep, scenario: number) {
    const { groups, failures } = told.result;
    const own = failures.filter((failure) => scenarioAt(told.result, failure) === scenario);
    this.#groups = groups.filter(({ fingerprint }) => own.some((failure) => isInGroup(failure, fingerprint)));
    this.#told = told;
  }

  /** Those of which something is called so. */
  named(isIt: (what: string) => boolean): FailureGroup[] {
    return this.#groups.filter(({ what }) => what.some(isIt));
  }

  failed(kind: string, name: string, message: string): Pick<Case, "state" | "kind" | "message" | "details"> {
    return { state: "failed", kind, message, details: this.details(this.named((what) => what === name)) };
  }

  details(groups: readonly FailureGroup[]): string[] {
    return groups.flatMap((group) => {
      const failure = findQuickest(this.#told.result, group);
      const finding = this.#told.findings?.find((one) => one.failure.fingerprint === group.fingerprint);
      const compared =
        finding?.failure.recipe === undefined ? [] : formatProblems(finding.run).map(stripVTControlCharacters);
      return [
        group.message,
        ...compared,
        `${plural(group.count, "run")}, first seed ${group.first}, shortest run at seed ${group.quickest}, ${group.fingerprint}`,
        `digest ${failure.digest}`,
        `replay ${replayOf(this.#told, failure, "folder")}`,
      ];
    });
  }
}

function plural(count: number, noun: string): string {
  return `${String(count)} ${noun}${count === 1 ? "" : "s"}`;
}
