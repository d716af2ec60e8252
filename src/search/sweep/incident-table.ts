// The table of incidents of a search, which has run the first timing of each.
import type { IncidentTable, SuiteIncident, SuiteRun } from "../../report/suite/suite-model.ts";
import { findTitle } from "../../trace/headline.ts";
import { runLine } from "../../trace/replay-line.ts";
import type { RunResult } from "../../trace/result.ts";
import { findReason, type Failure } from "../../runner/failures/failure.ts";
import { NOT_REACHED } from "../../suite/incidents/incident-base.ts";
import { parseIncidentSeed } from "../strategies/incidents/incident-seeds.ts";
import type { PlannedIncident } from "../../suite/incidents/incident.ts";
import {
  adviseOnUnused,
  adviseOnWork,
  arrangeRows,
  countWords,
  describeCost,
  describeOutcome,
  KNOWN_WORDS,
  VERDICT_WORDS,
} from "../../suite/incidents/row-words.ts";
import { findBySeed, nameTimingSeed } from "../../suite/incidents/timings.ts";
import { RunIndex, type SweptScenario } from "./plan.ts";
import type { SweepResult } from "./result.ts";

export interface ShrunkRun {
  readonly failure: Failure;
  /** Masked. */
  readonly result: RunResult;
  /** Its report and its command. */
  readonly run: SuiteRun;
}

interface TableOptions {
  readonly kept: readonly ShrunkRun[];
  /** Gives the command that repeats a run. */
  readonly commandOf: (run: Pick<Failure, "place" | "seed">) => string;
}

/** @param scenario  Its index in the plan. */
export function buildIncidentTable(
  { plan, tallies }: SweepResult,
  scenario: number,
  { kept, commandOf }: TableOptions,
): IncidentTable {
  const places = new RunIndex(plan);
  const { incidents = [], path, checks, strict } = plan.scenarios[scenario] as SweptScenario;
  const findings = kept.filter(({ failure }) => places.resolveScenario(failure.place) === scenario);
  const seeds = plan.seeds.split(",");
  const all = incidents.map((incident): SuiteIncident => {
    const { id, title, name = "", target = "", obstacle, isUnused } = incident;
    const outcome = tallies[scenario]?.incidents?.[id];
    if (outcome === undefined) {
      const reason =
        obstacle ?? (seeds.includes(incident.seed ?? "") ? NOT_REACHED : "not among the seeds of this search");
      const verdict = isUnused === true && obstacle !== undefined ? "not-exercised" : "not-tried";
      return { title, target, ...VERDICT_WORDS[verdict], reason, metrics: {}, run: undefined };
    }
    const { verdict, timing, chart, isKnown } = outcome;
    const seed = timing === undefined ? outcome.seed : nameTimingSeed(name, timing);
    const command =
      timing === undefined
        ? commandOf({ place: places.findPlace(scenario, 0), seed })
        : runLine({ path, seed, checks, strict });
    const run = { seed, command, report: findings.find(({ failure }) => failure.seed === seed)?.run.report };
    const row = {
      title,
      target,
      ...describeOutcome(outcome),
      ...(isKnown && KNOWN_WORDS),
      advice: outcome.advice,
      metrics: describeCost(outcome),
      chart,
      run,
    };
    const other =
      verdict === "failed" ? undefined : findings.find((finding) => findIncident(incidents, finding) === incident);
    if (other === undefined) return row;
    const headline = findTitle(other.result) ?? findReason(other.result).message;
    return {
      title,
      target,
      ...VERDICT_WORDS.failed,
      reason: `a finding has this fault or a shorter one: ${headline}`,
      metrics: {},
      run: other.run,
    };
  });
  const { rows, notes } = arrangeRows(all);
  const unknown = seeds.filter(
    (seed) =>
      parseIncidentSeed(seed) !== undefined &&
      !plan.scenarios.some((one) => one.incidents?.some((incident) => incident.seed === seed)),
  );
  const hasPass = rows.some(({ state }) => state === "passed");
  return {
    rows: rows.map((row) => (row.state === "passed" ? { ...row, verdictText: "survived one timing" } : row)),
    summary: countWords(all.map(({ verdictText }) => verdictText).sort()),
    notes: [
      ...notes,
      ...unknown.map((seed) => `No incident has the seed ${seed}, so that run had random faults.`),
      ...adviseOnWork(Object.values(tallies[scenario]?.incidents ?? {})),
      ...adviseOnUnused(incidents),
      ...(hasPass
        ? ['With "incidents: all" in the scenario, faultline run tries eight timings of each incident.']
        : []),
    ],
  };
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
