// Applies the key `incidents` of a scenario to the built-in list.
import { ScenarioError } from "../../lab/scenario/problems.ts";
import { readIncidentChoice, type OwnIncident } from "../../lab/scenario/suite-schema.ts";
import { measureDisruption } from "../../runner/plans/settling.ts";
import { nearest } from "../../trace/nearest.ts";
import type { Micros } from "../../trace/record.ts";
import type { IncidentBase } from "./incident-base.ts";
import type { FaultDraft, Incident } from "./incident.ts";
import { listIncidents } from "./list/list-incidents.ts";

/** The lengths to use in place of the derived ones, by the names of incidents. */
export type Lengths = ReadonlyMap<string, Micros | undefined>;

/** An incident of the scenario's own replaces a built-in one of its name. @throws {ScenarioError} for a pattern that matches nothing. */
export function chooseIncidents(base: IncidentBase, lengths: Lengths = new Map()): Incident[] {
  const { only = ["*"], skip = [], add = [] } = readIncidentChoice(base.loaded.scenario);
  const { obstacle } = base;
  const builtIn = listIncidents(base);
  const added = add.map((own) => createOwn(own, base));
  // A scenario with an obstacle may not have shown all its work.
  if (obstacle === undefined && builtIn.length > 0) checkPatterns(base, [...builtIn, ...added]);
  const isChosen = (incident: Incident): boolean =>
    only.some((pattern) => matches(incident, pattern)) &&
    !skip.some((pattern) => matches(incident, pattern)) &&
    !add.some(({ name }) => name === incident.name);
  const chosen = builtIn.filter(isChosen).map((incident) => ({
    ...incident,
    length: lengths.get(incident.name) ?? incident.length,
    ...(obstacle !== undefined && { obstacle, isUnused: false }),
  }));
  // Patterns are meant for the built-in list, so only its whole name skips an added incident, unless that replaces a built-in one.
  const isSkipped = ({ name }: Incident): boolean => skip.includes(name) && builtIn.every((row) => row.name !== name);
  return [...chosen, ...added.filter((incident) => !isSkipped(incident))];
}

function createOwn(own: OwnIncident, { template }: IncidentBase): Incident {
  const { name } = own;
  const faults = own.faults as unknown as readonly FaultDraft[];
  const { outage: length } = measureDisruption(faults, template.scenario.catalog);
  return {
    id: `own ${name}`,
    name,
    target: "",
    describe: () => name,
    nodes: [],
    sites: [],
    length,
    draftFaults: () => faults,
    own,
  };
}

function matches({ name, target }: Incident, pattern: string): boolean {
  return pattern === target || matchesName(name, pattern);
}

/** @param pattern  In it, `*` is any text. */
export function matchesName(name: string, pattern: string): boolean {
  const parts = pattern.split(/\*+/).map((part) => part.replace(/[^\w ]/g, "\\$&"));
  return new RegExp(`^${parts.join(".*")}$`).test(name);
}

function checkPatterns({ loaded: { scenario, source } }: IncidentBase, incidents: readonly Incident[]): void {
  const names = incidents.map(({ name }) => name);
  for (const key of ["only", "skip"] as const)
    for (const [index, pattern] of (readIncidentChoice(scenario)[key] ?? []).entries()) {
      if (incidents.some((incident) => matches(incident, pattern))) continue;
      throw new ScenarioError({
        code: "SCENARIO_UNKNOWN_INCIDENT",
        file: source?.path ?? scenario.name,
        path: ["incidents", key, index],
        message: "No incident matches.",
        expected: `a node, or one of: ${names.join(", ")}`,
        got: JSON.stringify(pattern),
        nearest: nearest(pattern, [...names, ...incidents.map(({ target }) => target)]),
      });
    }
}
