// Applies the key `incidents` of a scenario to the built-in list.
import type { LoadedScenario } from "../../lab/scenario/model.ts";
import { ScenarioError } from "../../lab/scenario/problems.ts";
import { readIncidentChoice, type OwnIncident } from "../../lab/scenario/suite-schema.ts";
import { measureDisruption } from "../../plans/settling.ts";
import { nearest } from "../../text/nearest.ts";
import type { Micros } from "../../trace/record.ts";
import type { IncidentBase } from "./incident-base.ts";
import type { FaultDraft, Incident } from "./incident.ts";
import { listIncidentNames, listIncidents } from "./list/list-incidents.ts";
import { createNodeNames } from "../../lab/scenario/check-calls.ts";
import { createStormIncident } from "./storms.ts";

/** The lengths to use in place of the derived ones, by the names of incidents. */
export type Lengths = ReadonlyMap<
  string,
  { readonly length?: Micros | undefined; readonly lengthMax?: Micros | undefined }
>;

/** An incident of the scenario's own replaces a built-in one of its name. @throws {ScenarioError} for a pattern that matches nothing. */
export function chooseIncidents(base: IncidentBase, lengths: Lengths = new Map()): Incident[] {
  const { only = ["*"], skip = [], add = [] } = readIncidentChoice(base.loaded.scenario);
  const { obstacle } = base;
  const aimed = listIncidents(base);
  const builtIn = [createStormIncident(base), ...aimed];
  const added = add.map((own) => createOwn(own, base));
  // A scenario with an obstacle may not have shown all its work.
  if (obstacle === undefined && aimed.length > 0) checkPatterns(base, [...builtIn, ...added]);
  const isChosen = (incident: Incident): boolean =>
    only.some((pattern) => matches(incident, pattern)) &&
    !skip.some((pattern) => matches(incident, pattern)) &&
    !add.some(({ name }) => name === incident.name);
  const chosen = builtIn.filter(isChosen).map((incident) => ({
    ...incident,
    ...chooseLengths(incident, lengths),
    ...(obstacle !== undefined && { obstacle, isUnused: false }),
  }));
  // Patterns are meant for the built-in list, so only its whole name skips an added incident, unless that replaces a built-in one.
  const isSkipped = ({ name }: Incident): boolean => skip.includes(name) && builtIn.every((row) => row.name !== name);
  return [...chosen, ...added.filter((incident) => !isSkipped(incident))];
}

/** A given length without a range stays a single length. */
function chooseLengths(incident: Incident, lengths: Lengths): Pick<Incident, "length" | "lengthMax"> {
  const { length, lengthMax } = lengths.get(incident.name) ?? {};
  return length === undefined ? { length: incident.length, lengthMax: incident.lengthMax } : { length, lengthMax };
}

/** A search breaks single calls at injection points of its own, and has storms of its own. */
export function chooseSearchedIncidents(base: IncidentBase, lengths?: Lengths): Incident[] {
  return chooseIncidents(base, lengths).filter(({ ways, isStorm }) => (ways ?? isStorm) === undefined);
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
  return toRegExp(pattern).test(name);
}

/** Each `*` becomes a group. */
function toRegExp(pattern: string): RegExp {
  const parts = pattern.split(/\*+/).map((part) => RegExp.escape(part));
  return new RegExp(`^${parts.join("(.*)")}$`);
}

/**
 * Refuses a misspelt name before any run. Only the run without faults shows which of the possible incidents a scenario has.
 *
 * @throws {ScenarioError} for a name that no incident could have.
 */
export function checkIncidentNames(loaded: LoadedScenario): void {
  const { catalog, nodeList } = loaded.scenario;
  if (readIncidentChoice(loaded.scenario).add?.[0] !== undefined) return;
  const templates = listIncidentNames(catalog.packs);
  // Several nodes together may be named by the stem that their ids share.
  const isTarget = (name: string): boolean =>
    nodeList.groups.some(({ label, ids }) => label === name || ids.some((id) => id.startsWith(name)));
  const fits = (pattern: string, template: string): boolean =>
    toRegExp(template.replaceAll("{target}", "*")).exec(pattern)?.slice(1).every(isTarget) === true;
  const isPossible = (pattern: string): boolean =>
    pattern.includes("*") || isTarget(pattern) || templates.some((template) => fits(pattern, template));
  const names = nodeList.groups.flatMap(({ label }) => templates.map((name) => name.replaceAll("{target}", label)));
  refuseUnmatched(loaded, isPossible, (pattern) => ({
    expected: "a node, or the name of an incident in docs/reference/incidents.md",
    nearest: nearest(pattern, [...names, ...nodeList.groups.map(({ label }) => label)]),
  }));
}

/** Every name that an incident of this scenario could have, as far as that is known without a run. */
export function listPossibleNames({ scenario, input }: LoadedScenario): string[] {
  if (input.incidents === undefined) return [];
  const { groups } = scenario.nodeList;
  // Several nodes together may be named by the stem that their ids share.
  const stems = groups.flatMap(({ ids }) => ids.flatMap((id) => Array.from(id, (_, i) => id.slice(0, i + 1))));
  const names = groups.flatMap(({ label, ids }) => [label, ...ids.flatMap(createNodeNames(scenario))]);
  const targets = [...new Set([...names, ...stems])];
  const fill = (name: string): string[] =>
    name.includes("{target}") ? targets.flatMap((target) => fill(name.replace("{target}", () => target))) : [name];
  const { add = [] } = readIncidentChoice(scenario);
  return [...add.map(({ name }) => name), ...listIncidentNames(scenario.catalog.packs).flatMap(fill)];
}

function checkPatterns({ loaded }: IncidentBase, incidents: readonly Incident[]): void {
  const names = incidents.map(({ name }) => name);
  const isMatched = (pattern: string): boolean => incidents.some((incident) => matches(incident, pattern));
  refuseUnmatched(loaded, isMatched, (pattern) => ({
    expected: `a node, or one of: ${names.join(", ")}`,
    nearest:
      incidents.find(({ replaces }) => replaces?.includes(pattern))?.name ??
      nearest(pattern, [...names, ...incidents.map(({ target }) => target)]),
  }));
}

function refuseUnmatched(
  { scenario, source }: LoadedScenario,
  isMatched: (pattern: string) => boolean,
  advise: (pattern: string) => { readonly expected: string; readonly nearest: string | undefined },
): void {
  for (const key of ["only", "skip"] as const)
    for (const [index, pattern] of (readIncidentChoice(scenario)[key] ?? []).entries()) {
      if (isMatched(pattern)) continue;
      throw new ScenarioError({
        code: "SCENARIO_UNKNOWN_INCIDENT",
        file: source?.path ?? scenario.name,
        path: ["incidents", key, index],
        message: "No incident matches.",
        got: JSON.stringify(pattern),
        ...advise(pattern),
      });
    }
}
