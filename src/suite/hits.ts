// Rows follow from a guess at the shape of a system. This file says what a table has left alone, from the faults that have acted.
//
// Replicas replace each other, so it counts the entries of `nodes`, and not single machines.
import type { Scenario } from "../lab/scenario/model.ts";
import type { FaultOutcome } from "../results/result.ts";
import type { Survey } from "../survey/survey.ts";
import { listWords } from "../text/words.ts";

const NAMES_MAX = 6;

/** Plain data. */
export interface SystemParts {
  readonly nodes: readonly string[];
  /** Such as `api – db`. */
  readonly links: readonly string[];
}

/** The nodes that keep running, and the links between them that have traffic without faults. */
export function listSystemParts(scenario: Scenario, { nodes, sites }: Survey): SystemParts {
  const running = nodes.flatMap(({ id, isOneOff }) => (isOneOff ? [] : id));
  const used = sites.filter(({ from, to }) => from !== to && running.includes(from) && running.includes(to));
  return nameParts(
    scenario,
    running,
    used.map(({ from, to }) => [from, to]),
  );
}

/** The nodes whose process a fault has stopped or paused, and the links that one has broken. */
export function listHits(scenario: Scenario, faults: readonly FaultOutcome[]): SystemParts {
  const { memberIds } = scenario.nodeList;
  const nodes: string[] = [];
  const links: Link[] = [];
  for (const { kind, groups, touched } of faults) {
    const { family, harm } = scenario.catalog.faultKinds.find(kind) ?? {};
    if (touched === 0) continue;
    if (family === "processes") nodes.push(...groups.flat());
    // The jitter of a storm lies on every link, and breaks none.
    if (family !== "network" || harm === "delays") continue;
    const [only = []] = groups;
    const sides = groups.length === 1 ? [only, memberIds] : groups;
    for (const [i, side] of sides.entries())
      for (const other of sides.slice(i + 1).flat()) links.push(...side.map((node): Link => [node, other]));
  }
  return nameParts(scenario, nodes, links);
}

type Link = readonly [string, string];

function nameParts({ nodeList }: Scenario, nodes: readonly string[], links: readonly Link[]): SystemParts {
  const listLabels = (ids: readonly string[]): string[] =>
    ids.flatMap((id) => nodeList.groups.find((group) => group.ids.includes(id))?.label ?? []);
  const pairs = links.flatMap(([one, other]) => (one === other ? [] : [listLabels([one, other]).sort()]));
  return {
    nodes: [...new Set(listLabels(nodes))],
    links: [...new Set(pairs.flatMap((ends) => (ends.length === 2 ? ends.join(" – ") : [])))],
  };
}

export function joinHits(all: readonly SystemParts[]): SystemParts {
  return {
    nodes: [...new Set(all.flatMap(({ nodes }) => nodes))],
    links: [...new Set(all.flatMap(({ links }) => links))],
  };
}

/** @returns a note, unless the rows have hit everything. */
export function describeUnhit(system: SystemParts, hits: SystemParts): string[] {
  const nodes = system.nodes.filter((node) => !hits.nodes.includes(node));
  const links = system.links.filter((link) => !hits.links.includes(link));
  const clauses = [
    ...(nodes.length === 0 ? [] : [`stopped or paused ${listSome(nodes)}`]),
    ...(links.length === 0 ? [] : [`broken the ${links.length === 1 ? "link" : "links"} ${listSome(links)}`]),
  ];
  return clauses.length === 0 ? [] : [`Not hit: no row has ${clauses.join(", and none has ")}.`];
}

function listSome(names: readonly string[]): string {
  const more = names.length - NAMES_MAX;
  return listWords(more > 1 ? [...names.slice(0, NAMES_MAX), `${more} more`] : names);
}
