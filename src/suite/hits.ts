// Rows and storms follow from a guess at the shape of a system. This file says what they have hit, from the faults that have acted.
import type { Scenario } from "../lab/scenario/model.ts";
import { listFirstIds } from "../lab/scenario/nodes.ts";
import { findFamily } from "../plans/fault-family.ts";
import type { FaultOutcome } from "../results/result.ts";
import { countHitsOnce, joinLinks, nameLink, sumHits } from "../results/system.ts";
import type { Harm, KnownSystem, SystemHits, SystemLink, SystemShape } from "../results/system.ts";
import type { SearchFamily } from "../sim/faults/actions.ts";
import type { Survey } from "../survey/survey.ts";
import { listWords } from "../text/words.ts";
import type { FactLine } from "../model/describe.ts";

const NAMES_MAX = 6;

/** Of the faults on processes. The only one among the `errors` of a search is the start of a node that was held back. */
const PROCESS_HARMS: Readonly<Partial<Record<SearchFamily, Harm>>> = {
  kills: "kills",
  "power-loss": "power losses",
  deployments: "deployments",
  pauses: "pauses",
  errors: "late starts",
};

/** The nodes that keep running, the links between them that have traffic without faults, and these facts. */
export function describeSystem(scenario: Scenario, { nodes, sites }: Survey, lines: readonly FactLine[]): KnownSystem {
  const oneOffs = nodes.flatMap(({ id, isOneOff }) => (isOneOff ? id : []));
  const traffic = sites.flatMap(({ from, to }): SystemLink[] =>
    oneOffs.includes(from) || oneOffs.includes(to) ? [] : [[from, to]],
  );
  const { groups, links } = findShape(scenario, traffic);
  return addFacts({ groups: groups.filter((group) => !group.nodes.every((id) => oneOffs.includes(id))), links }, lines);
}

export function addFacts(shape: SystemShape, lines: readonly FactLine[]): KnownSystem {
  return {
    ...shape,
    facts: lines.flatMap(({ text, isUnknown }) => (isUnknown ? [] : text)),
    unjudged: lines.flatMap(({ text, isUnknown }) => (isUnknown ? text : [])),
  };
}

/** @param traffic  Pairs of nodes. */
export function findShape(scenario: Scenario, traffic: readonly SystemLink[]): SystemShape {
  const { groups, clientIds } = scenario.nodeList;
  const members = [...Map.groupBy(groups, ({ label }) => label)].map(([name, own]) => ({
    name,
    nodes: own.flatMap(listFirstIds),
  }));
  const clients = { name: nameClients(scenario), nodes: clientIds, isOfClients: true } as const;
  return {
    groups: clientIds.length === 0 ? members : [clients, ...members],
    links: joinLinks(traffic.flatMap(([from, to]) => linkSides(scenario, [[from], [to]]))),
  };
}

/** No node has a space in its name. */
function nameClients({ nodeList }: Scenario): string {
  return nodeList.groups.some(({ label }) => label === "clients") ? "test clients" : "clients";
}

const groupNames = new WeakMap<Scenario, ReadonlyMap<string, string>>();

/** The name of each node's group, by the node. */
function findGroupNames(scenario: Scenario): ReadonlyMap<string, string> {
  return groupNames.getOrInsertComputed(scenario, ({ nodeList: { groups, clientIds } }) => {
    const ofMembers = groups.flatMap(({ ids, label }) => ids.map((id) => [id, label] as const));
    return new Map([...ofMembers, ...clientIds.map((id) => [id, nameClients(scenario)] as const)]);
  });
}

type Sides = readonly [readonly string[], readonly string[]];

/** The links of groups on which a node of one side reaches another node of the other side. */
function linkSides(scenario: Scenario, sides: Sides): SystemLink[] {
  const names = findGroupNames(scenario);
  const [senders = [], receivers = []] = sides.map((side) => [...Map.groupBy(side, (id) => names.get(id))]);
  return senders.flatMap(([from, fromIds]) =>
    receivers.flatMap(([to, toIds]): SystemLink[] => {
      if (from === undefined || to === undefined) return [];
      if (from === to && new Set([...fromIds, ...toIds]).size === 1) return [];
      return [from < to ? [from, to] : [to, from]];
    }),
  );
}

/** What the faults of one run have hit. */
export function listHits(scenario: Scenario, faults: readonly FaultOutcome[]): SystemHits {
  const names = findGroupNames(scenario);
  const all = faults.flatMap((fault): SystemHits[] => {
    const harm = fault.touched === 0 ? undefined : findHarm(scenario, fault);
    if (harm === undefined) return [];
    const isOnLinks = scenario.catalog.faultKinds.find(fault.kind)?.family === "network";
    const nodes = isOnLinks ? [] : fault.groups.flat();
    const links = isOnLinks ? listSides(scenario, fault).flatMap((sides) => linkSides(scenario, sides)) : [];
    const parts = new Set([...nodes.flatMap((id) => names.get(id) ?? []), ...links.map(nameLink)]);
    return [{ parts: [...parts].map((part) => ({ part, harm, runs: 1 })), nodes }];
  });
  return countHitsOnce(sumHits(all));
}

/** @returns `undefined` for a fault that only changes the load. */
function findHarm({ catalog: { faultKinds } }: Scenario, { kind, spec }: FaultOutcome): Harm | undefined {
  const { family, harm } = faultKinds.find(kind) ?? {};
  const ofSearch = findFamily([{ ...(spec as object), kind }], faultKinds);
  if (family === undefined || ofSearch === "no-faults") return undefined;
  switch (family) {
    case "network":
      if (harm === "delays") return "delays";
      return ofSearch === "partitions" ? "partitions" : "losses";
    case "processes":
      return PROCESS_HARMS[ofSearch] ?? "kills";
    case "clocks":
      return "clock faults";
    case "disks":
      return "disk faults";
    case "services":
      return harm === "delays" ? "delays" : "errors";
  }
}

/** The pairs of sides between which a fault of the network acts. */
function listSides({ nodeList: { memberIds } }: Scenario, { spec, groups }: FaultOutcome): Sides[] {
  const { links, shape } = (spec ?? {}) as { readonly links?: unknown; readonly shape?: unknown };
  // The groups of a fault on links are its senders and receivers in turn.
  if (Array.isArray(links))
    return groups.flatMap((side, i): Sides[] => (i % 2 === 0 ? [[side, groups[i + 1] ?? []]] : []));
  if (groups.length <= 1) return [[groups[0] ?? memberIds, memberIds]];
  const sides = shape === "bridge" ? groups.slice(0, -1) : groups;
  return sides.flatMap((side, i) => sides.slice(i + 1).map((other): Sides => [side, other]));
}

/** @returns a note, unless the rows have stopped every group and broken every link. */
export function describeUnhit({ groups, links }: SystemShape, { parts }: SystemHits): string[] {
  const members = groups.flatMap(({ name, isOfClients }) => (isOfClients ? [] : name));
  const stopping = Object.values(PROCESS_HARMS);
  const running = members.filter((name) => !parts.some(({ part, harm }) => part === name && stopping.includes(harm)));
  // The jitter of a storm lies on every link, and breaks none.
  const whole = links
    .filter((ends) => ends.every((name) => members.includes(name)))
    .map(nameLink)
    .filter((name) => !parts.some(({ part, harm }) => part === name && harm !== "delays"));
  const clauses = [
    ...(running.length === 0 ? [] : [`stopped or paused ${listSome(running)}`]),
    ...(whole.length === 0 ? [] : [`broken the ${whole.length === 1 ? "link" : "links"} ${listSome(whole)}`]),
  ];
  return clauses.length === 0 ? [] : [`Not hit: no row has ${clauses.join(", and none has ")}.`];
}

function listSome(names: readonly string[]): string {
  const more = names.length - NAMES_MAX;
  return listWords(more > 1 ? [...names.slice(0, NAMES_MAX), `${more} more`] : names);
}
