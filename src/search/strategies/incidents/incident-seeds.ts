// The runs that go through the list of incidents have seeds of their own. So the numbered seeds keep their runs whatever that list has.
import type { LoadedScenario } from "../../../lab/scenario/model.ts";
import type { Survey } from "../../../survey/survey.ts";
import { chooseSearchedIncidents, type Lengths } from "../../../suite/incidents/choose-incidents.ts";
import { findIncidentBase, type IncidentBase } from "../../../suite/incidents/incident-base.ts";
import { formatLength, type Incident, type PlannedIncident } from "../../../suite/incidents/incident.ts";

/** The incidents of one seed. Stored commands depend on these values. */
const INCIDENTS_MAX = { usual: 8, afterCostlyStartUp: 32 };

/**
 * The numbered seeds before the first run with listed incidents, and before each later one. Clients race in the first few. Incidents that
 * are not early wait until `late` numbered seeds have run, by when most families have had one.
 */
const RUNS_BEFORE_INCIDENTS = {
  usual: { first: 0, later: 1, late: 0 },
  withRaces: { first: 3, later: 3, late: 18 },
} as const;

/** @returns the index of its run; `undefined` for any other seed. */
export function parseIncidentSeed(seed: string): number | undefined {
  const number = /^incidents-([1-9]\d{0,5})$/.exec(seed)?.[1];
  return number === undefined ? undefined : Number(number) - 1;
}

export function nameIncidentSeed(index: number): string {
  return `incidents-${index + 1}`;
}

/** The incidents of each seed. The early ones come first. */
export function divideAmongSeeds(incidents: readonly Incident[], survey: Survey): Incident[][] {
  const possible = incidents.filter(({ obstacle }) => obstacle === undefined);
  return [possible.filter(isEarly), possible.filter((incident) => !isEarly(incident))].flatMap((part) =>
    divide(part, survey),
  );
}

function isEarly({ isEarly = false, own }: Incident): boolean {
  return isEarly || own !== undefined;
}

function divide(possible: readonly Incident[], { service }: Survey): Incident[][] {
  const isAlone = ({ position, own }: Incident): boolean => position === "first" || own !== undefined;
  const shared = possible.filter((incident) => !isAlone(incident));
  const count = Math.ceil(
    shared.length / INCIDENTS_MAX[service?.isMostlyStartUp === true ? "afterCostlyStartUp" : "usual"],
  );
  const size = Math.ceil(shared.length / count);
  return [
    ...Array.from({ length: count }, (_, i) => shared.slice(i * size, (i + 1) * size)),
    ...possible.filter(isAlone).map((incident) => [incident]),
  ];
}

export function planIncidents(base: IncidentBase, lengths?: Lengths): PlannedIncident[] {
  const incidents = chooseSearchedIncidents(base, lengths);
  const groups = divideAmongSeeds(incidents, base.survey);
  return incidents.map((incident) => {
    const { id, name, target, length, nodes, obstacle, isUnused, position, own } = incident;
    const planned = {
      id,
      name,
      target,
      length,
      title: incident.describe(formatLength(length)),
      ...(isUnused === true && { isUnused }),
    };
    if (obstacle !== undefined) return { ...planned, obstacle };
    const kinds = incident.draftFaults("", "").map(({ kind }) => kind);
    const seed = nameIncidentSeed(groups.findIndex((group) => group.includes(incident)));
    return { ...planned, seed, ...(position !== "first" && own === undefined && { nodes, kinds }) };
  });
}

type SurveyedScenario = readonly [LoadedScenario, Survey];

function hasRacesFirst([{ scenario }, { service }]: SurveyedScenario): boolean {
  return scenario.workload.length > 0 && service?.isMostlyStartUp !== true;
}

export function reachesIncidents(surveyed: SurveyedScenario, runCount: number): boolean {
  return !hasRacesFirst(surveyed) || runCount > RUNS_BEFORE_INCIDENTS.withRaces.first;
}

/** The first runs of a search, up to its last incident: the seed of each run with incidents, and the number of each other one. */
export function listOpeningRuns(surveyed: readonly SurveyedScenario[]): (string | number)[] {
  const divided = surveyed.map(([loaded, survey]) => {
    const base = findIncidentBase(loaded, survey);
    return divideAmongSeeds(chooseSearchedIncidents(base), base.survey);
  });
  const earlyCount = Math.max(0, ...divided.map((groups) => groups.filter((group) => group.some(isEarly)).length));
  const { first, later, late } = surveyed.some(hasRacesFirst)
    ? RUNS_BEFORE_INCIDENTS.withRaces
    : RUNS_BEFORE_INCIDENTS.usual;
  let number = 0;
  return Array.from({ length: Math.max(0, ...divided.map(({ length }) => length)) }, (_, i) => {
    const length = i === earlyCount ? Math.max(later, late - number) : i === 0 ? first : later;
    return [...Array.from({ length }, () => ++number), nameIncidentSeed(i)];
  }).flat();
}
