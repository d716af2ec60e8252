// Which nodes are *services*: the programs whose regular work, outages, lost work and locks are analysed.
//
// A `run` node always is one. A `command` node may as well be etcd, whose members have rules and incidents of their own. So it is a
// service only if it says `service: true`, or if the scenario asks for that analysis and does not set it up as a cluster of peers.
//
// Validation writes the answer into the scenario. A baseline, the run of one incident and a saved finding lack the keys `incidents` or
// `checks`, and must still have the same services.
import { readWord } from "../../sim/node/loader/environment.ts";
import { listWords } from "../../text/words.ts";
import type { ParsedScenario, Scenario } from "./model.ts";
import { resolveNodes, type NodeGroup, type Resolved } from "./nodes.ts";
import { hasGenerator } from "./timeline.ts";

type Rules = readonly { readonly name: string; readonly isAboutServices?: boolean }[];

const PEER_PLACEHOLDER = /"each(?:Peer|Member)"|(?<![{$])\{(?:peers|members)\}/;

export function isService({ run, service }: Pick<NodeGroup, "run" | "service">): boolean {
  return run !== undefined || service === true;
}

/** The indices of the entries of `nodes` that run a service as a command, and do not say so. */
export function inferCommandServices(scenario: ParsedScenario, rules: Rules): number[] {
  const isOpen = ({ command, service }: NodeGroup): boolean => command !== undefined && service === undefined;
  // The clients of a generator judge a store by its history.
  if (!scenario.nodes.some(isOpen) || !asksForServices(scenario, rules) || scenario.workload.some(hasGenerator))
    return [];
  const { groups, clusters } = resolveNodes(scenario);
  return [...clusters.values()].flatMap((members) => {
    const alike = groups.filter(({ ids }) => ids.some((id) => members.includes(id)));
    return arePeers(alike) ? [] : alike.flatMap(({ spec, index }) => (isOpen(spec) ? index : []));
  });
}

/** Says what the analysis lacks; empty if no service is a command. */
export function describeCommandServices({ nodeList }: Scenario): string[] {
  const names = nodeList.groups.flatMap(({ spec, label }) => (spec.service === true ? label : []));
  if (names.length === 0) return [];
  return [
    `Only the network calls of ${listWords(names)} are analysed. A command shows no lines of code, timers, async tasks or unfinished request handlers.`,
  ];
}

/** Gives those entries `service: true`. */
export function withServices<Data extends { readonly nodes: readonly object[] }>(
  scenario: Data,
  indices: readonly number[],
): Data {
  if (indices.length === 0) return scenario;
  const nodes = scenario.nodes.map((group, i) => (indices.includes(i) ? { ...group, service: true } : group));
  return { ...scenario, nodes };
}

function asksForServices({ incidents, checks }: ParsedScenario, rules: Rules): boolean {
  const names = [checks].flat().flatMap((entry) => (typeof entry === "string" ? entry : Object.keys(entry)));
  return (
    incidents !== undefined ||
    rules.some(({ name, isAboutServices }) => isAboutServices === true && names.includes(name))
  );
}

/** Peers must be told of each other, while the replicas of a service know only their stores. */
function arePeers(alike: readonly Resolved<NodeGroup>[]): boolean {
  if (alike.some(({ spec }) => declaresPeers(spec))) return true;
  const members = alike.flatMap(({ ids }) => ids);
  return alike.every(({ spec: { command = [], env = {} }, ids }) => {
    const words = [...command, ...Object.values(env)].flatMap((word) => readWord(word).split(/[^\w.-]/));
    return members.some((member) => words.includes(member) && ids.some((id) => id !== member));
  });
}

function declaresPeers({ cluster, protocol, first, operator, command, env, files, init, setup }: NodeGroup): boolean {
  if ((cluster ?? protocol ?? first ?? operator) !== undefined) return true;
  return PEER_PLACEHOLDER.test(JSON.stringify([command, env, files, init, setup]));
}
