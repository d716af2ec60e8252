// The runs that go through the list of incidents have seeds of their own. So the numbered seeds keep their runs whatever that list has.
import type { LoadedScenario } from "../../../lab/scenario/model.ts";
import { withoutWrittenFaults } from "../../../runner/plans/generate-plan.ts";
import type { Survey } from "../../../runner/survey/survey.ts";
import { RUNS_BEFORE_INCIDENTS } from "../shares.ts";
import type { SearchedScenario } from "../sites/variations.ts";
import type { Incident, PlannedIncident } from "./incident.ts";
import { listIncidents } from "./list-incidents.ts";

/** More rounds would keep a worker from its findings for long, and make a replay slow. */
const ROUNDS_MAX = { usual: 8, afterCostlyStartUp: 32 };

/** @returns the index of its run; `undefined` for any other seed. */
export function parseIncidentSeed(seed: string): number | undefined {
  const number = /^incidents-([1-9]\d{0,5})$/.exec(seed)?.[1];
  return number === undefined ? undefined : Number(number) - 1;
}

function nameIncidentSeed(index: number): string {
  return `incidents-${index + 1}`;
}

export function countRoundsMax({ service }: Survey): number {
  return service?.isMostlyStartUp === true ? ROUNDS_MAX.afterCostlyStartUp : ROUNDS_MAX.usual;
}

/** The incidents of each seed. */
export function divideIntoRuns(incidents: readonly Incident[], survey: Survey): Incident[][] {
  const possible = incidents.filter(({ obstacle }) => obstacle === undefined);
  const rounds = possible.filter(({ position }) => position !== "first");
  const count = Math.ceil(rounds.length / countRoundsMax(survey));
  const size = Math.ceil(rounds.length / count);
  return [
    ...Array.from({ length: count }, (_, i) => rounds.slice(i * size, (i + 1) * size)),
    ...possible.filter(({ position }) => position === "first").map((incident) => [incident]),
  ];
}

export function planIncidents(searched: SearchedScenario): PlannedIncident[] {
  const incidents = listIncidents(searched);
  const runs = divideIntoRuns(incidents, searched.survey);
  return incidents.map((incident) => {
    const { id, title, obstacle } = incident;
    if (obstacle !== undefined) return { id, title, obstacle };
    return { id, title, seed: nameIncidentSeed(runs.findIndex((run) => run.includes(incident))) };
  });
}

/** The first runs of a search, up to its last incident: the seed of each run with incidents, and the number of each other one. */
export function listOpeningRuns(surveyed: readonly (readonly [LoadedScenario, Survey])[]): (string | number)[] {
  const counts = surveyed.map(([loaded, survey]) => {
    return divideIntoRuns(listIncidents({ template: withoutWrittenFaults(loaded), survey }), survey).length;
  });
  const racesFirst = surveyed.some(
    ([{ scenario }, { service }]) => scenario.workload.length > 0 && service?.isMostlyStartUp !== true,
  );
  const { first, later } = racesFirst ? RUNS_BEFORE_INCIDENTS.withRaces : RUNS_BEFORE_INCIDENTS.usual;
  let number = 0;
  return Array.from({ length: Math.max(0, ...counts) }, (_, i) => [
    ...Array.from({ length: i === 0 ? first : later }, () => ++number),
    nameIncidentSeed(i),
  ]).flat();
}
