import { parseReference } from "../../sim/faults/relations.ts";
import { isAtCall, readAtCall } from "../../sim/faults/trigger.ts";
import { createNodeMatcher, parseCallPattern, type NodeNames } from "../../trace/calls/pattern.ts";
import { leadsRulesOf, onceRulesOf, rhythmRulesOf } from "./check-schema.ts";
import { LEADS_TO } from "./leads-schema.ts";
import type { Scenario } from "./model.ts";
import { AT_MOST_ONCE } from "./once-schema.ts";
import type { Path, Problem } from "./problems.ts";
import { KEEPS_COMING } from "./rhythm-schema.ts";
import { unknownName } from "./unknown-name.ts";

/** Lists for each node its own name, that of its group, and its aliases. */
export function createNodeNames(scenario: Scenario): NodeNames {
  const { groups, workloads } = scenario.nodeList;
  const names = new Map<string, readonly string[]>();
  for (const { label, ids } of workloads) for (const id of ids) names.set(id, [id, label]);
  for (const { spec, label, ids } of groups) for (const id of ids) names.set(id, [id, label, ...(spec.aliases ?? [])]);
  return (node) => names.get(node) ?? [node];
}

/** Finds patterns of calls that name no node. */
export function checkCallPatterns(scenario: Scenario, ids: readonly string[]): Problem[] {
  const isReference = (name: string, [key]: Path): boolean =>
    key === "faults" && scenario.faults.some(({ id, kind }) => (id ?? kind) === parseReference(name)?.fault);
  const checkPattern = (text: string | undefined, path: Path): Problem[] => {
    const pattern = text === undefined ? undefined : parseCallPattern(text);
    if (pattern === undefined) return [];
    const names = createNodeNames(scenario);
    return [pattern.from, pattern.to]
      .filter((name) => !ids.some(createNodeMatcher(name, names)) && !isReference(name, path))
      .map((name) => {
        const message = `The call "${text ?? ""}" refers to node "${name}", which is not in the cluster. A call is "[FROM ->] TO OPERATION".`;
        return unknownName("SCENARIO_UNKNOWN_NODE", path, message, name, [...new Set(ids.flatMap(names))], []);
      });
  };
  const checkNode = (node: string | undefined, path: Path): Problem[] => {
    const known = [...new Set(ids.flatMap(createNodeNames(scenario)))];
    if (node === undefined || known.includes(node)) return [];
    const message = `The rule refers to node "${node}", which is not in the cluster.`;
    return [unknownName("SCENARIO_UNKNOWN_NODE", path, message, node, known, [])];
  };
  const checks = scenario.checks === "all" ? [] : scenario.checks;
  return [
    ...scenario.faults.flatMap(({ at, until }, i) =>
      Object.entries({ at, until }).flatMap(([key, step]) =>
        isAtCall(step) ? checkPattern(readAtCall(step).text, ["faults", i, key, readAtCall(step).phase]) : [],
      ),
    ),
    ...(scenario.protectedCalls ?? []).flatMap(({ call }, i) => checkPattern(call, ["protectedCalls", i, "call"])),
    ...checks.flatMap((entry, i) =>
      onceRulesOf(entry).flatMap(({ call }) => checkPattern(call, ["checks", i, AT_MOST_ONCE, "call"])),
    ),
    ...checks.flatMap((entry, i) =>
      leadsRulesOf(entry).flatMap(({ from, endings }) => [
        ...checkPattern(from, ["checks", i, LEADS_TO, "from"]),
        ...endings.flatMap(({ call }, n) => checkPattern(call, ["checks", i, LEADS_TO, n === 0 ? "call" : "or"])),
      ]),
    ),
    ...checks.flatMap((entry, i) =>
      rhythmRulesOf(entry).flatMap(({ call, node }) => [
        ...checkPattern(call, ["checks", i, KEEPS_COMING, "call"]),
        ...checkNode(node, ["checks", i, KEEPS_COMING, "node"]),
      ]),
    ),
  ];
}
