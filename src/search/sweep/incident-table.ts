// Turns the incidents of a search into the rows of a suite. A search has run only the first timing of each incident.
import { exitCodeOf } from "../../lab/run/outcome.ts";
import { DEFAULT_TIMINGS } from "../../lab/scenario/suite-schema.ts";
import type { IncidentTable, RunLink } from "../../report/suite/suite-model.ts";
import { findTitle } from "../../results/account.ts";
import { runLine } from "../../results/replay-line.ts";
import type { RunResult } from "../../results/result.ts";
import { findReason, type Failure } from "../../examine/failure/failure.ts";
import { NOT_REACHED } from "../../suite/incidents/incident-base.ts";
import { parseIncidentSeed } from "../strategies/incidents/incident-seeds.ts";
import type { PlannedIncident } from "../../suite/incidents/incident.ts";
import type { IncidentOutcome } from "../../runner/failures/incident-outcome.ts";
import { judgeRow, type RowContext } from "../../suite/judge-row.ts";
import { buildSuiteTable } from "../../suite/suite-table.ts";
import type { RowResult } from "../../suite/suite.ts";
import { findBySeed, nameTimingSeed } from "../../suite/incidents/timings.ts";
import { RunIndex, type SweepPlan, type SweptScenario } from "./plan.ts";
import type { SweepResult } from "./result.ts";

export interface ShrunkRun {
  readonly failure: Failure;
  /** Masked. */
  readonly result: RunResult;
  /** Its report and its command. */
  readonly run: RunLink;
}

interface TableOptions {
  readonly kept: readonly ShrunkRun[];
  /** Gives the command that repeats a run. */
  readonly commandOf: (run: Pick<Failure, "place" | "seed">) => string;
}

/** What a row of a search shows. */
interface Evidence {
  readonly outcome: IncidentOutcome;
  readonly run: RunLink;
}

const MORE_TIMINGS = `With "incidents: all" in the scenario, faultline run tries ${DEFAULT_TIMINGS} timings of each incident.`;

/** @param scenario  Its index in the plan. */
export function tabulateSearch(
  { plan, tallies }: SweepResult,
  scenario: number,
  { kept, commandOf }: TableOptions,
): IncidentTable {
  const places = new RunIndex(plan);
  const { name, incidents = [], path, checks, strict } = plan.scenarios[scenario] as SweptScenario;
  const findings = kept.filter(({ failure }) => places.resolveScenario(failure.place) === scenario);

  const findEvidence = (incident: PlannedIncident): Evidence | undefined => {
    const outcome = tallies[scenario]?.incidents?.[incident.id];
    if (outcome === undefined) return undefined;
    const finding = findings.find((shrunk) => findIncident(incidents, shrunk) === incident);
    if (finding !== undefined && outcome.verdict !== "failed") return citeFinding(finding, outcome);
    // A search of version 0.9 has no seed for a single timing.
    const { timing } = outcome;
    const seed = timing === undefined ? outcome.seed : nameTimingSeed(incident.name ?? "", timing);
    const command =
      timing === undefined
        ? commandOf({ place: places.findPlace(scenario, 0), seed })
        : runLine({ path, seed, checks, strict });
    const report = findings.find(({ failure }) => failure.seed === seed)?.run.report;
    return { outcome, run: { seed, command, report } };
  };

  const seeds = plan.seeds.split(",");
  const runs = new Map(
    incidents.map((incident) => {
      const evidence = findEvidence(incident);
      const row = evidence === undefined ? judgeUntried(incident, seeds) : judgeFirstTiming(incident, evidence.outcome);
      return [row, evidence?.run];
    }),
  );
  const table = buildSuiteTable(
    { scenario: name, path, flags: { checks, strict }, rows: [...runs.keys()], notes: listUnknownSeeds(plan) },
    { findRun: (row) => runs.get(row) },
  );
  const hasPass = table.rows.some(({ state }) => state === "passed");
  const { size } = new Set(Object.values(tallies[scenario]?.incidents ?? {}).map(({ seed }) => seed));
  return { ...table, runs: size, notes: hasPass ? [...table.notes, MORE_TIMINGS] : table.notes };
}

/** An incident has not been survived if another run has failed by the same fault. */
function citeFinding({ result, run }: ShrunkRun, { workCounts }: IncidentOutcome): Evidence {
  const headline = findTitle(result) ?? findReason(result).message;
  const reason = `a finding has this fault or a shorter one: ${headline}`;
  return { outcome: { verdict: "failed", reason, seed: run.seed, workCounts }, run };
}

const WITHOUT_ACCEPTED: RowContext = {
  accepted: undefined,
  margins: { own: {}, requestRate: 0 },
  isStrict: false,
  isUpdate: false,
};

function judgeFirstTiming(incident: PlannedIncident, outcome: IncidentOutcome): RowResult {
  const { id, name = id, title, target = "", isUnused } = incident;
  // A search stores no ids of failures. It has already told the new ones from the known ones, and only a new one fails the row.
  const isNewFailure = outcome.verdict === "failed" && outcome.isKnown !== true;
  const timing = { ...outcome, failures: [], judged: [], ...(isNewFailure && { exitCode: exitCodeOf("violated") }) };
  return judgeRow({ name, title, target, isUnused, timings: 1 }, [timing], WITHOUT_ACCEPTED);
}

/** @param seeds  Those of the search. */
function judgeUntried(incident: PlannedIncident, seeds: readonly string[]): RowResult {
  const { id, name = id, title, target = "", seed = "", obstacle, isUnused } = incident;
  const row = { name, title, target, timings: 0 };
  if (obstacle !== undefined) return judgeRow({ ...row, obstacle, isUnused }, [], WITHOUT_ACCEPTED);
  const reason = seeds.includes(seed) ? NOT_REACHED : "not among the seeds of this search";
  // The incident could have run, so it counts as not tried even if no work uses its target.
  return { ...judgeRow({ ...row, obstacle: reason }, [], WITHOUT_ACCEPTED), isUnused };
}

function listUnknownSeeds({ seeds, scenarios }: SweepPlan): string[] {
  const known = scenarios.flatMap(({ incidents = [] }) => incidents.map(({ seed }) => seed));
  return seeds
    .split(",")
    .filter((seed) => parseIncidentSeed(seed) !== undefined && !known.includes(seed))
    .map((seed) => `No incident has the seed ${seed}, so that run had random faults.`);
}

/** The incident in which a finding was made, or else the shortest one that has the same faults for at least as long. */
function findIncident(
  incidents: readonly PlannedIncident[],
  { failure, result }: Omit<ShrunkRun, "run">,
): PlannedIncident | undefined {
  const faults = result.faults.filter(({ touched }) => touched > 0);
  const fits = ({ kinds = [], nodes = [], length = 0 }: PlannedIncident): boolean =>
    faults.length > 0 &&
    faults
      .map(({ kind }) => kind)
      .sort()
      .join() === kinds.toSorted().join() &&
    faults.every(({ groups: [targets = []], startedAt, stoppedAt }) => {
      return (
        targets.length === 1 &&
        nodes.includes(targets[0] ?? "") &&
        (stoppedAt < 0 ? result.endTime : stoppedAt) - startedAt <= length
      );
    });
  return (
    findBySeed(incidents, failure.seed) ?? incidents.filter(fits).sort((a, b) => (a.length ?? 0) - (b.length ?? 0))[0]
  );
}
