// The nodes that a fault may act on, as far as that is known before its run. A role such as `leader` may mean any of several nodes.
import { createNodeNames } from "../lab/scenario/check-calls.ts";
import type { Scenario } from "../lab/scenario/model.ts";
import type { FaultSpec } from "../sim/faults/registry.ts";
import { parseReference } from "../sim/faults/relations.ts";
import { countMinority, isRole, parseRole, PRIMARY } from "../sim/faults/targets.ts";
import { isAtCall, isTriggered, parseSign, readAtCall, type Trigger } from "../sim/faults/trigger.ts";
import { findStores } from "../model/storage.ts";
import type { Survey } from "../survey/survey.ts";
import { createNodeMatcher, parseCallPattern } from "../trace/calls/pattern.ts";
import { countVoters } from "./budget.ts";

/** `count` nodes out of `nodes`. */
export interface Candidates {
  readonly nodes: readonly string[];
  readonly count: number;
}

export interface Reach {
  /** The targets of a fault that acts on nodes, or on all their links. */
  readonly nodes: readonly string[];
  /** The senders and the receivers of each link that it names. */
  readonly links: readonly (readonly [readonly string[], readonly string[]])[];
  /** The sides of a partition. */
  readonly sides: readonly Candidates[];
  /** What `ID.node` means. */
  readonly first: Candidates;
}

const AROUND_LEADER = ["leader", PRIMARY, "followers", "any-follower"];
const ONE_SIDED = ["isolate", "deaf", "mute", "majorities-ring", "chain"];
const ENDS = { node: "caller", server: "callee", text: "" } as Trigger;

/** The nodes that a name or a role may mean. */
export function listCandidates(scenario: Scenario, survey: Survey | undefined, target: string): readonly string[] {
  const { nodeList } = scenario;
  const { role, cluster } = parseRole(target);
  const named = nodeList.findMembers(target);
  if (named.length > 0) return named;
  if (cluster !== undefined) return nodeList.clusterNames.get(cluster) ?? [];
  if (role.startsWith("program("))
    return nodeList.members.flatMap(({ id, group }) => (`program(${group.program})` === role ? id : []));
  if (!AROUND_LEADER.includes(role)) return isRole(target) ? nodeList.memberIds : [target];
  const leaders = survey?.nodes.flatMap(({ id, hasLed }) => (hasLed ? id : [])) ?? [];
  const known = leaders.length > 0 ? leaders : (survey?.cluster?.peers ?? [...nodeList.clusters.values()].flat());
  const stores = findStores(scenario);
  return (known.length === 0 ? nodeList.memberIds : listKin(scenario, known)).filter((id) => !stores.includes(id));
}

/** These nodes, and those that can replace them. */
export function listKin({ nodeList }: Scenario, nodes: readonly string[]): string[] {
  const sets = [...nodeList.clusters.values(), ...nodeList.groups.map(({ ids }) => ids)];
  const own = sets.filter((ids) => ids.some((id) => nodes.includes(id))).flat();
  return nodeList.memberIds.filter((id) => own.includes(id));
}

/** @param findEarlier  Returns the reach of an earlier fault by its id. */
export function findReach(
  spec: FaultSpec,
  {
    scenario,
    survey,
    findEarlier,
  }: { scenario: Scenario; survey: Survey | undefined; findEarlier: (id: string) => Reach | undefined },
): Reach {
  const { catalog, nodeList } = scenario;
  const kind = catalog.faultKinds.of(spec);
  const resolve = (target: string): Candidates => {
    const { fault = "", part } = parseReference(target) ?? {};
    const victims = findEarlier(fault)?.first;
    if (victims === undefined) {
      const nodes =
        target === "caller" || target === "callee" ? listEnds(target) : listCandidates(scenario, survey, target);
      return { nodes, count: countNodes(scenario, target, nodes) };
    }
    if (part === "node") return victims;
    const kin = listKin(scenario, victims.nodes);
    const nodes = kin.filter((id) => victims.count < victims.nodes.length || !victims.nodes.includes(id));
    return { nodes, count: part === "peer" ? 1 : kin.length - victims.count };
  };
  const listEnds = (end: "caller" | "callee"): readonly string[] => {
    const { text } = isAtCall(spec.at) ? readAtCall(spec.at) : { text: "" };
    const { from = "*", to = "*", operation = "" } = parseCallPattern(text) ?? {};
    const isOwnStep = /^(disk|point|state)\b/.test(operation);
    const name = parseSign(text)?.node ?? (end === "callee" || isOwnStep ? to : from);
    if (findEarlier(parseReference(name)?.fault ?? "") !== undefined) return resolve(name).nodes;
    const all = name === "*" ? nodeList.memberIds : [...nodeList.memberIds, ...nodeList.clientIds];
    return all.filter(createNodeMatcher(name, createNodeNames(scenario)));
  };
  const aimed = { ...spec, ...(isTriggered(spec) && kind.defaultTargets(spec, ENDS)) };
  const written = kind.groups(aimed);
  const groups = written.map((targets) => join(targets.filter((target) => target !== "rest").map(resolve)));
  const [first = join([])] = groups;
  const none = { nodes: [], links: [], sides: [], first };
  const shape = kind.cuts?.(aimed).shape;
  if (shape === "links" || (shape === undefined && "links" in aimed && Array.isArray(aimed.links))) {
    const pairs = groups.flatMap(({ nodes }, i) => (i % 2 === 0 ? [[nodes, groups[i + 1]?.nodes ?? []] as const] : []));
    return { ...none, links: pairs };
  }
  if (shape === undefined || ONE_SIDED.includes(shape)) {
    const actsOnAll = kind.family === "network" && groups.length === 0;
    return { ...none, nodes: actsOnAll ? nodeList.memberIds : first.nodes };
  }
  const certain = groups.flatMap(({ nodes, count }) => (count === nodes.length ? nodes : []));
  const rest = {
    nodes: nodeList.memberIds.filter((id) => !certain.includes(id)),
    count: nodeList.memberIds.length - join(groups).count,
  };
  const sides = groups.map((side, i) => (written[i]?.includes("rest") === true ? join([side, rest]) : side));
  return { ...none, sides: shape === "bridge" ? sides.slice(0, -1) : sides };
}

function join(parts: readonly Candidates[]): Candidates {
  const nodes = [...new Set(parts.flatMap((part) => part.nodes))];
  return {
    nodes,
    count: Math.min(
      nodes.length,
      parts.reduce((sum, { count }) => sum + count, 0),
    ),
  };
}

function countNodes(scenario: Scenario, target: string, candidates: readonly string[]): number {
  const { role, cluster } = parseRole(target);
  const size = cluster === undefined ? countVoters(scenario) : candidates.length;
  if (!isRole(target) || role === "all" || role.startsWith("program(")) return candidates.length;
  if (role === "followers") return candidates.length - 1;
  const shares: Partial<Record<string, number>> = {
    minority: countMinority(size),
    half: Math.floor(size / 2),
    majority: size - countMinority(size),
  };
  return shares[role] ?? Number(/^random\((\d+)\)$/.exec(role)?.[1] ?? 1);
}
