import { startRange } from "../../sim/faults/fault.ts";
import { parseRole, mayBeRole } from "../../sim/faults/targets.ts";
import { parseReference } from "../../sim/faults/relations.ts";
import { isTriggered } from "../../sim/faults/trigger.ts";
import { checkCallPatterns } from "./check-calls.ts";
import { checkExpect } from "./expect-references.ts";
import type { Scenario, ScenarioInput } from "./model.ts";
import { SINGLE_ROLES } from "./plan-schema.ts";
import type { Path, Problem } from "./problems.ts";
import { checkStateRules } from "./check-states.ts";
import { ROLE_NAMES, targetsOf } from "./targets.ts";
import { unknownName } from "./unknown-name.ts";
import { formatDuration } from "../../text/units.ts";

/** Everything a scenario names that must exist in it: nodes, roles, faults; and parts that contradict each other. */
export function checkReferences(scenario: Scenario, input: ScenarioInput, devices: readonly string[]): Problem[] {
  const { memberIds: nodes, clientIds, finalIds, groupNames } = scenario.nodeList;
  const machines = [...nodes, ...clientIds, ...devices];
  const ids = [...machines, ...groupNames.keys()];
  const faults = scenario.faults.map((fault) => fault.id ?? fault.kind);
  return [
    ...checkIds([...machines, ...finalIds]),
    ...checkFaults(scenario, input, ids),
    ...checkPlan(scenario, input, [...nodes, ...groupNames.keys()]),
    ...checkExplore(scenario, input),
    ...scenario.expect.flatMap((expect, i) => checkExpect(expect, ["expect", i], { scenario, faults, ids })),
    ...checkSometimes(scenario, machines),
    ...checkCallPatterns(scenario, ids),
    ...checkStateRules(scenario, ids, faults),
  ];
}

function checkIds(ids: readonly string[]): Problem[] {
  const twice = ids.find((id, i) => ids.indexOf(id) !== i);
  if (twice === undefined) return [];
  const message = `Two nodes have the name "${twice}".`;
  return [
    {
      code: "SCENARIO_DUPLICATE_NODE",
      path: ["nodes"],
      message,
      expected: "names and prefixes that give unique names",
    },
  ];
}

function checkFaults(scenario: Scenario, input: ScenarioInput, ids: readonly string[]): Problem[] {
  const problems: Problem[] = [];
  const clusters = [...scenario.nodeList.clusterNames.keys()];
  scenario.faults.forEach((fault, i) => {
    const base: Path = ["faults", i];
    const name = fault.id ?? fault.kind;
    const earlier = scenario.faults.slice(0, i).map(({ id, kind }) => id ?? kind);
    for (const target of new Set(targetsOf(fault, scenario.catalog.faultKinds).flat())) {
      const path = [...base, ...(pathOf(input.faults?.[i], target) ?? [])];
      const { cluster } = parseRole(target);
      if (cluster !== undefined && !clusters.includes(cluster)) {
        const message = `Fault "${name}" refers to cluster "${cluster}", which is not in the scenario.`;
        problems.push(unknownName("SCENARIO_UNKNOWN_NODE", path, message, cluster, clusters, []));
      }
      const { fault: other } = (!ids.includes(target) && parseReference(target)) || {};
      if (other !== undefined && !earlier.includes(other)) {
        const message = `Fault "${name}" refers to "${target}", but no earlier fault has the id "${other}".`;
        problems.push(unknownName("SCENARIO_UNKNOWN_NODE", path, message, other, earlier, []));
      }
      if (ids.includes(target) || mayBeRole(target)) continue;
      const message = `Fault "${name}" refers to node "${target}", which is not in the cluster.`;
      problems.push(unknownName("SCENARIO_UNKNOWN_NODE", path, message, target, ids, ROLE_NAMES));
    }
    if (!isTriggered(fault) && startRange(fault)[1] >= scenario.duration) {
      problems.push({
        code: "SCENARIO_CONTRADICTION",
        path: [...base, "at"],
        message: `Fault "${name}" starts after the end of the run.`,
        expected: `a time before ${input.duration ?? formatDuration(scenario.duration)}`,
        got: JSON.stringify(input.faults?.[i]?.at),
      });
    }
  });
  for (const found of scenario.catalog.faultKinds.findContradictions(scenario.faults)) {
    const path = ["faults", ...found.path];
    problems.push({ code: "SCENARIO_CONTRADICTION", path, message: found.message, expected: found.expected });
  }
  return problems;
}

const WORKLOAD_TARGETS = ["any", "leader", "all"];

/** Finds targets of workloads that are no node, group or host of the scenario. */
export function checkWorkloadTargets(
  scenario: Scenario,
  workloads: ReadonlyMap<string, { readonly hostOf?: (target: string) => string | undefined }>,
): Problem[] {
  const { memberIds, groupNames, hostNames } = scenario.nodeList;
  return scenario.workload.flatMap(({ kind, target }, i): Problem[] => {
    const path = ["workload", i, "target"];
    const hostOf = workloads.get(kind)?.hostOf;
    if (hostOf === undefined) {
      const names = [...memberIds, ...groupNames.keys()];
      if (WORKLOAD_TARGETS.includes(target) || names.includes(target)) return [];
      const message = `The workload's target "${target}" is not in the cluster.`;
      return [unknownName("SCENARIO_UNKNOWN_NODE", path, message, target, names, WORKLOAD_TARGETS)];
    }
    const hosts = [...hostNames.keys(), ...memberIds];
    const host = hostOf(target);
    if (host === undefined) {
      const expected = `a URL, such as ${kind}://${suggestAddress(target, hosts)}`;
      return [{ code: "SCENARIO_VALUE", path, message: "The workload has no valid target.", expected }];
    }
    if (hosts.some((one) => one.toLowerCase() === host.toLowerCase())) return [];
    return [unknownName("SCENARIO_UNKNOWN_NODE", path, `No node has the host name "${host}".`, host, hosts, [])];
  });
}

/** The host and port for a target that lacks its scheme, such as `api` or `api:8080`. */
function suggestAddress(target: string, hosts: readonly string[]): string {
  const [, name = "", port = "3000"] = /^([^:/]*)(?::(\d+))?/.exec(target) ?? [];
  const host = hosts.find((known) => known.toLowerCase() === name.toLowerCase()) ?? "HOST";
  return `${host}:${port}`;
}

/** Where in plain data a text first stands as a value of its own. */
function pathOf(root: unknown, text: string): (string | number)[] | undefined {
  if (root === text) return [];
  if (typeof root !== "object" || root === null) return undefined;
  for (const [key, value] of Object.entries(root)) {
    const inner = pathOf(value, text);
    if (inner !== undefined) return [Array.isArray(root) ? Number(key) : key, ...inner];
  }
  return undefined;
}

/**
 * Finds parts of a plan that do not fit its scenario: unknown nodes, or a window that leaves no time for recovery.
 */
export function checkPlan(scenario: Scenario, input: ScenarioInput, nodes: readonly string[]): Problem[] {
  const { plan } = scenario;
  if (plan === undefined) return [];
  const strangers = (plan.targets ?? []).flatMap((target, i) => {
    const { role, cluster } = parseRole(target);
    const isKnown = cluster === undefined || scenario.nodeList.clusterNames.has(cluster);
    if (nodes.includes(target) || (isKnown && SINGLE_ROLES.some((one) => one === role))) return [];
    const message = `The plan's target "${target}" is neither a node of the cluster nor a role of one node.`;
    return [unknownName("SCENARIO_UNKNOWN_NODE", ["plan", "targets", i], message, target, nodes, SINGLE_ROLES)];
  });
  return [...strangers, ...checkWindow(scenario, input, "plan")];
}

function checkExplore(scenario: Scenario, input: ScenarioInput): Problem[] {
  const list = scenario.nodeList;
  const strangers = (scenario.explore?.spare ?? []).flatMap((name, i) => {
    if (list.findMembers(name).length > 0) return [];
    const known = [...new Set([...list.memberIds, ...list.groups.map(({ label }) => label)])];
    const message = `"${name}" is neither a node nor a group of the cluster.`;
    return [unknownName("SCENARIO_UNKNOWN_NODE", ["explore", "spare", i], message, name, known, [])];
  });
  return [...strangers, ...checkWindow(scenario, input, "explore")];
}

function checkWindow(scenario: Scenario, input: ScenarioInput, key: "plan" | "explore"): Problem[] {
  const { duration } = scenario;
  const { window } = scenario[key] ?? {};
  if (window === undefined) return [];
  const path: Path = [key, "window"];
  const got = JSON.stringify(input[key]?.window);
  const subject = key === "plan" ? "The plan's window" : "The window";
  const [from, to] = window;
  if (from >= to) {
    const message = `${subject} ends before it begins.`;
    return [{ code: "SCENARIO_CONTRADICTION", path, message, expected: "the earlier time first", got }];
  }
  if (to < duration) return [];
  const message = `${subject} leaves no time for recovery.`;
  return [
    {
      code: "SCENARIO_CONTRADICTION",
      path: [...path, 1],
      message,
      expected: `a time before ${input.duration ?? formatDuration(duration)}`,
      got,
    },
  ];
}

/** Nodes that `sometimes` names, and things that it names twice. */
export function checkSometimes(scenario: Scenario, ids: readonly string[]): Problem[] {
  const names = scenario.sometimes.map((entry) => (typeof entry === "string" ? entry : entry.name));
  return scenario.sometimes.flatMap((entry, i) => {
    const problems: Problem[] = [];
    const name = names[i] ?? "";
    if (names.indexOf(name) !== i) {
      const message = `Two entries of sometimes have the name "${name}".`;
      const expected = "unique names";
      problems.push({ code: "SCENARIO_DUPLICATE_NAME", path: ["sometimes", i], message, expected });
    }
    if (typeof entry === "string" || entry.node === undefined || ids.includes(entry.node)) return problems;
    const message = `"${name}" refers to node "${entry.node}", which is not in the cluster.`;
    const path: Path = ["sometimes", i, "node"];
    return [...problems, unknownName("SCENARIO_UNKNOWN_NODE", path, message, entry.node, ids, [])];
  });
}
