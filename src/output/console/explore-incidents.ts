// The incidents of `explore`: each row as it is played, and the table at the end.
import { maskRun } from "../../catalog/find-secrets.ts";
import type { IncidentTable } from "../../report/suite/suite-model.ts";
import { describeCost, describeOutcome, KNOWN_WORDS } from "../../suite/incidents/row-words.ts";
import { nameTest } from "../../suite/suite.ts";
import { tabulateSearch, type ShrunkRun } from "../../search/sweep/incident-table.ts";
import type { SweepPlan } from "../../search/sweep/plan.ts";
import type { SweepResult } from "../../search/sweep/result.ts";
import type { IncidentEvent, SweepSource } from "../../search/sweep/run-batch.ts";
import { join } from "../../text/paths.ts";
import { commandLine, shellWord } from "../../results/replay-line.ts";
import { formatRowNews } from "./incident-lines.ts";
import { repeatLine, type ReportedSweep } from "./sweep-report.ts";
import { describeBusyLoad } from "../../suite/conditions.ts";

export function listBusyLoads({ plan, scenarios }: SweepSource): string[] {
  const hasIncidents = (index: number): boolean =>
    plan.scenarios[index]?.incidents?.some(({ seed }) => seed !== undefined && plan.seeds.includes(seed)) === true;
  return scenarios.flatMap(({ scenario }, index) => (hasIncidents(index) ? describeBusyLoad(scenario) : []));
}

export function describeIncidentEvent(plan: SweepPlan, { scenario, id, outcome }: IncidentEvent): string {
  const { name = "", incidents } = plan.scenarios[scenario] ?? {};
  const words = { ...describeOutcome(outcome), ...(outcome.isKnown && KNOWN_WORDS) };
  const test = nameTest(name, incidents?.find((incident) => incident.id === id)?.name ?? id);
  return formatRowNews(test, { ...words, metrics: describeCost(outcome) });
}

/** Adds the rows of a seed that an interruption has ended halfway. */
export function withPlayedRows(result: SweepResult, played: readonly IncidentEvent[]): SweepResult {
  const tallies = result.tallies.map((tally, index) => {
    const missing = played.filter(({ scenario, id }) => scenario === index && tally.incidents?.[id] === undefined);
    if (missing.length === 0) return tally;
    return {
      ...tally,
      incidents: { ...tally.incidents, ...Object.fromEntries(missing.map(({ id, outcome }) => [id, outcome])) },
    };
  });
  return { ...result, tallies };
}

/** A failed run that the command ran again or shrank. */
export interface KeptRun extends ShrunkRun {
  /** Number of its faults before it was shrunk; absent if it was not. */
  readonly shrunkFrom?: number | undefined;
  readonly shrinkCommand?: string | undefined;
}

/** Their commands name the folder of the run, which an upload keeps, and not the scenario beside it. */
export function listShrunkRuns({ result, findings = [] }: ReportedSweep): KeptRun[] {
  return findings.map(({ failure, run, files, faultsBefore, isShrunk }) => {
    const command =
      files === undefined ? repeatLine(result, failure) : commandLine(`replay ${shellWord(files.folder)}`);
    const shown = { seed: failure.seed, command, report: files && join(files.folder, "timeline.html") };
    return { failure, result: maskRun(run).result, run: shown, ...(isShrunk && { shrunkFrom: faultsBefore }) };
  });
}

export function findIncidentTable(told: ReportedSweep, scenario: number): IncidentTable {
  const { result } = told;
  const kept = result.plan.scenarios[scenario]?.incidents === undefined ? [] : listShrunkRuns(told);
  return tabulateSearch(result, scenario, { kept, commandOf: (run) => repeatLine(result, run) });
}
