// Finds commands and changes of membership that no node of the scenario could carry out.
import { isRole } from "../../sim/faults/targets.ts";
import type { Scenario } from "./model.ts";
import type { NodeGroup, Resolved } from "./nodes.ts";
import { isRequestCommand, KNOWN_OPERATIONS } from "./operator-schema.ts";
import type { Path, Problem } from "./problems.ts";
import { missingFile } from "./run-files.ts";
import { targetsOf } from "./targets.ts";
import { unknownName } from "./unknown-name.ts";
import { editDistance } from "../../text/nearest.ts";

type Group = Resolved<NodeGroup>;

export function checkOperator(scenario: Scenario): Problem[] {
  return [
    ...checkOperationNames(scenario),
    ...checkNextVersions(scenario),
    ...checkTextFiles(scenario),
    ...checkFaults(scenario),
    ...checkFinals(scenario),
  ];
}

/** True for a fault of a built-in kind. A project may have its own kind of that name. */
export function isBuiltIn({ catalog: { faultKinds } }: Scenario, kind: string): boolean {
  return faultKinds.builtIn.includes(faultKinds.find(kind) as never);
}

/** The groups that the targets of a fault may mean. A role may mean any group with a command or a file. */
export function listTargetGroups(scenario: Scenario, fault: Scenario["faults"][number]): Group[] {
  const { groups } = scenario.nodeList;
  const targets = targetsOf(fault, scenario.catalog.faultKinds).flat();
  if (targets.length === 0 || targets.some(isRole))
    return groups.filter(({ spec }) => (spec.command ?? spec.run) !== undefined);
  return groups.filter(({ ids, label }) => targets.some((target) => target === label || ids.includes(target)));
}

/** The nodes on which an entry of `finally` with `exec` may run: those of its `node`, or else of the only group with a command. */
export function listFinalNodes({ nodeList }: Scenario, name: unknown): readonly string[] {
  const commands = nodeList.groups.filter(({ spec }) => spec.command !== undefined);
  if (typeof name !== "string") return commands.length === 1 ? (commands[0] as Group).ids : [];
  const named = commands.find(({ label }) => label === name)?.ids ?? nodeList.findMembers(name);
  return named.filter((id) => commands.some(({ ids }) => ids.includes(id)));
}

/** True if a node with `run` may get a request of its operator. */
export function sendsOperatorRequests({ nodes, faults }: Scenario): boolean {
  const hasOperations = nodes.some(
    ({ run, operator, status }) => run !== undefined && (operator ?? status) !== undefined,
  );
  return hasOperations || faults.some((fault) => fault.kind === "exec" && isRequestCommand(fault.command));
}

/** The port for an operator's request that has only a path: that of the node's `ready`, or else the one that a workload asks. */
export function findServicePort({ nodeList, workload }: Scenario, node: string): string {
  const { spec, label } = nodeList.groups.find(({ ids }) => ids.includes(node)) as Group;
  const { ready = {} } = spec;
  if ("request" in ready && ready.port !== undefined) return String(ready.port);
  const urls = workload.flatMap(({ target }) => (URL.canParse(target) ? new URL(target) : []));
  return urls.find(({ hostname }) => hostname === label || nodeList.findMembers(hostname).includes(node))?.port || "80";
}

/** A misspelt `leave` would be run as a plain command, and would remove members that still count. */
function checkOperationNames({ nodeList }: Scenario): Problem[] {
  return nodeList.groups.flatMap(({ spec, index }) =>
    Object.keys(spec.operator ?? {}).flatMap((name): Problem[] => {
      const isNear = KNOWN_OPERATIONS.some((known) => editDistance(known, name.toLowerCase()) <= 1);
      if (KNOWN_OPERATIONS.includes(name) || !isNear) return [];
      const message = `The operation "${name}" looks like a misspelling of a built-in operation.`;
      return [
        unknownName("SCENARIO_UNKNOWN_KEY", ["nodes", index, "operator", name], message, name, KNOWN_OPERATIONS, []),
      ];
    }),
  );
}

/** Names with swapped letters, such as `jion`. They are valid as plain commands. */
export function listOperatorWarnings({ nodeList }: Scenario): string[] {
  const sortLetters = (name: string): string => name.toLowerCase().split("").sort().join("");
  return nodeList.groups.flatMap(({ spec, label }) =>
    Object.keys(spec.operator ?? {}).flatMap((name) => {
      const meant = KNOWN_OPERATIONS.find((known) => known !== name && sortLetters(known) === sortLetters(name));
      return meant === undefined
        ? []
        : `The operation "${name}" of ${label} is not built in, and runs as a plain command. Did you mean "${meant}"?`;
    }),
  );
}

function checkNextVersions({ nodes }: Scenario): Problem[] {
  return nodes.flatMap(({ image, upgrade }, i): Problem[] => {
    if (upgrade?.run !== undefined) return missingFile(upgrade.run, ["nodes", i, "upgrade", "run"]);
    if (upgrade?.image === undefined || image !== undefined) return [];
    const message = "upgrade.image is set, but the group has no image.";
    return [
      { code: "SCENARIO_UPGRADE_TARGET", path: ["nodes", i, "upgrade", "image"], message, expected: "command or env" },
    ];
  });
}

function checkTextFiles(scenario: Scenario): Problem[] {
  return (["nodes", "workload", "finally"] as const).flatMap((part) =>
    scenario[part].flatMap((entry, i) =>
      Object.entries(entry.files ?? {}).flatMap(([name, source]): Problem[] => {
        if (typeof source === "string" || ("command" in entry && entry.command !== undefined)) return [];
        const message = "Only a node with command or image can have a file with inline text.";
        return [{ code: "SCENARIO_VALUE", path: [part, i, "files", name], message, expected: "the path of a file" }];
      }),
    ),
  );
}

function checkFaults(scenario: Scenario): Problem[] {
  return scenario.faults.flatMap((fault, i): Problem[] => {
    const { kind } = fault;
    if ((kind !== "exec" && kind !== "join" && kind !== "leave") || !isBuiltIn(scenario, kind)) return [];
    const isAble = ({ spec }: Group): boolean =>
      (kind !== "exec" ? spec.operator?.[kind] : isRequestCommand(fault.command) ? spec.run : spec.command) !==
      undefined;
    const targets = targetsOf(fault, scenario.catalog.faultKinds).flat();
    const groups = listTargetGroups(scenario, fault);
    const isNamed = targets.length > 0 && !targets.some(isRole);
    const able = groups.filter(isAble);
    if (kind === "join" && targets.length === 0 && able.length > 1) {
      const message = "Several groups have operator.join, and the fault names none.";
      return [{ code: "SCENARIO_MISSING_KEY", path: ["faults", i], message, expected: "via, with a member of one" }];
    }
    if (isNamed ? able.length === groups.length : able.length > 0) return [];
    const key = kind === "exec" ? (isRequestCommand(fault.command) ? "run" : "command or image") : `operator.${kind}`;
    const lacking = isNamed ? `${groups.find((group) => !isAble(group))?.label ?? ""} has none` : "no group has one";
    const message = `A fault of kind ${kind} needs a group with ${key}, and ${lacking}.`;
    return [{ code: "SCENARIO_FAULT_REFUSED", path: ["faults", i, "kind"], message, expected: `a node with ${key}` }];
  });
}

function checkFinals(scenario: Scenario): Problem[] {
  const known = scenario.nodeList.groups.flatMap(({ spec, label, ids }) => (spec.command ? [label, ...ids] : []));
  return scenario.finally.flatMap(({ exec, fields: { node } }, i): Problem[] => {
    if (exec === undefined || listFinalNodes(scenario, node).length > 0) return [];
    const path: Path = ["finally", i];
    if (typeof node === "string")
      return [
        unknownName(
          "SCENARIO_UNKNOWN_NODE",
          [...path, "node"],
          `No \`command\` node is named "${node}".`,
          node,
          [...new Set(known)],
          [],
        ),
      ];
    const expected = known.length === 0 ? "a node with command or image" : `node: ${known[0] ?? ""}`;
    return [
      {
        code: "SCENARIO_MISSING_KEY",
        path,
        message: "The entry does not say on which node its command runs.",
        expected,
      },
    ];
  });
}
