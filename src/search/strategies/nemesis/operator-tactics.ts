// Tactics with the operator's own commands: changes of membership, upgrades, and the other operations that a group names.
// Each fits only a group that has the key which it needs.
import type { Scenario } from "../../../lab/scenario/model.ts";
import type { NodeGroup, Resolved } from "../../../lab/scenario/nodes.ts";
import { listOperations } from "../../../lab/scenario/operator-schema.ts";
import { fillNode } from "../../../lab/stack/operator/node-words.ts";
import type { Plain } from "../../../data/plain.ts";
import type { Micros } from "../../../trace/record.ts";
import { formatDuration } from "../../../text/units.ts";
import { pick } from "../../../plans/pick.ts";
import { listLinks, nameNodes, shuffle } from "./faults.ts";
import type { Aim, DrawnFault, FaultDefinition, Fields, MoveFault } from "./faults.ts";
import type { MoveChoices, Tactic } from "./tactic.ts";

const MS: Micros = 1_000;
/** Down time of a node in its upgrade. */
const DOWN: Micros = 200 * MS;

function findGroup(node: string, { nodeList }: Scenario): Resolved<NodeGroup> {
  return nodeList.groups.find(({ ids }) => ids.includes(node)) as Resolved<NodeGroup>;
}

function hasKey(read: (group: NodeGroup) => unknown): (node: string, scenario: Scenario) => boolean {
  return (node, scenario) => read(findGroup(node, scenario).spec) !== undefined;
}

const OPERATION = { family: "deployments", needs: "mayStall", on: "nodes", isMoment: true } as const;

/** Its victim is the member that gets the command. */
const JOIN: FaultDefinition = {
  ...OPERATION,
  kind: "join",
  fits: hasKey(({ operator }) => operator?.join),
  draw: ({ victims: [via = ""] }) => [{ via }],
};

const LEAVE: FaultDefinition = {
  ...OPERATION,
  kind: "leave",
  fits: hasKey(({ operator }) => operator?.leave),
  draw: ({ victims: [node = ""] }) => [{ node }],
};

const LEAVE_AND_RETURN: FaultDefinition = {
  ...LEAVE,
  draw: ({ victims: [node = ""], length }) => [{ node, returnsAfter: formatMilliseconds(length / 2) }],
};

/** Its victim gets the command, and another member leaves. */
const REMOVE_OTHER: FaultDefinition = {
  ...LEAVE,
  draw: (aim) =>
    listOtherMembers(aim)
      .slice(0, 1)
      .map((node) => ({ node, via: aim.victims[0] ?? "" })),
};

/** Its victim is asked to remove each of the others, one after another. The operator does not repeat these commands. */
const REMOVE_ALL_OTHERS: FaultDefinition = {
  ...OPERATION,
  kind: "exec",
  fits: hasKey(({ operator }) => operator?.leave?.exec),
  includes: ["reset"],
  draw: (aim) => {
    const { victims, others, scenario, length, failover } = aim;
    const [via = ""] = victims;
    const { spec, ids } = findGroup(via, scenario);
    const { memberIds } = scenario.nodeList;
    const removals = listOtherMembers(aim).map((node, i, all): DrawnFault => {
      const command = fillNode(spec.operator?.leave?.exec ?? [], { node, group: ids, machines: memberIds }) as Plain;
      // All come before the victim notices that it has lost its majority.
      const delay = Math.ceil(((i + 1) * failover) / (3 * all.length * MS)) * MS;
      return { node: via, command, timeout: formatMilliseconds(length / 2), timing: [delay, 0] };
    });
    // A request that waited in a connection would reach the majority after the cut, and rightly take effect.
    return [...removals, { kind: "reset", links: listLinks(victims, others), timing: [length - 10 * MS, 0] }];
  },
};

const COMMAND: FaultDefinition = {
  ...OPERATION,
  kind: "exec",
  fits: hasKey((group) => listOperations(group)[0]),
  draw: (aim) => {
    const {
      victims: [node = ""],
      scenario,
      random,
    } = aim;
    const { spec, ids } = findGroup(node, scenario);
    const { memberIds } = scenario.nodeList;
    const subject = { node: listOtherMembers(aim)[0] ?? node, group: ids, machines: memberIds };
    return [{ node, command: fillNode(pick(random, listOperations(spec)).exec, subject) as Plain }];
  },
};

/** Its victims return as the next version at the same time. */
const UPGRADE: FaultDefinition = {
  ...OPERATION,
  kind: "restart",
  needs: "mayEnd",
  fits: hasKey(({ upgrade }) => upgrade),
  draw: ({ victims, scenario, random }) => {
    const [first = ""] = victims;
    const nodes = victims.filter((node) => findGroup(first, scenario).ids.includes(node));
    const how = pick(random, ["stop", "stop", "kill"]);
    return [{ ...nameNodes(nodes), how, down: formatDuration(DOWN), ...readVersion(first, scenario) }];
  },
};

/** Only members with files may follow each other so closely. */
const UPGRADE_IN_TURN: FaultDefinition = {
  ...UPGRADE,
  kind: "rolling-restart",
  on: "disks",
  draw: (aim) => {
    const {
      victims: [first = ""],
      scenario,
      length,
    } = aim;
    const nodes = [...listOtherMembers(aim), first];
    const version = { how: "stop", down: formatDuration(DOWN), ...readVersion(first, scenario) };
    const spares = findGroup(first, scenario).ids.filter((id) => !nodes.includes(id));
    // A spare stays down, and has the new version when it joins.
    const ofSpares = spares.length === 0 ? [] : [{ kind: "restart", nodes: spares, ...version }];
    return [{ nodes, gap: formatMilliseconds(length / nodes.length - DOWN), ...version }, ...ofSpares];
  },
};

/** The other members of the victim's group, in a random order. */
function listOtherMembers({ victims: [victim = ""], others, scenario, random }: Aim): string[] {
  const { ids } = findGroup(victim, scenario);
  return shuffle(
    random,
    others.filter((id) => ids.includes(id)),
  );
}

function readVersion(node: string, scenario: Scenario): Fields {
  return (findGroup(node, scenario).spec.upgrade ?? {}) as Fields;
}

function formatMilliseconds(time: number): string {
  return formatDuration(Math.max(1, Math.round(time / MS)) * MS);
}

const ENDS: readonly MoveFault[] = ["power-loss", "power-loss", "kill"];
const CUTS: readonly MoveFault[] = ["cut", "minority", "cut-from-some", "bridge"];
const STRIKE: MoveChoices = {
  trigger: ["reaction", "reaction", "during"],
  victim: ["sender", "receiver", "leader", "majority", "all"],
  fault: ENDS,
  length: ["instant", "shorter"],
};

// prettier-ignore
const ROWS: readonly Tactic[] = [
  { name: "add a member, and cut links", moves: [
    { victim: "any", fault: JOIN, length: "longer" },
    { trigger: "healing", victim: ["leader", "any"], fault: CUTS, length: "longer" },
  ] },
  { name: "upgrade all members in turn", moves: [
    { victim: "leader", fault: UPGRADE_IN_TURN, length: "longest" },
  ] },
  { name: "remove a member", moves: [
    { victim: ["leader", "follower"], fault: LEAVE, length: "longer" },
  ] },
  { name: "run an operation, and end a node within it", moves: [
    { victim: ["leader", "any"], fault: COMMAND, length: "shorter" },
    STRIKE,
  ] },
  { name: "change the members while the leader is cut off", moves: [
    { victim: "leader", fault: ["cut", "mute", "cut-from-some"], length: "longer" },
    { trigger: ["now", "during", "takeover"], victim: ["same", "other"], fault: [JOIN, REMOVE_OTHER], length: "longer" },
  ] },
  { name: "cut the power within a change of members", moves: [
    { victim: ["leader", "any"], fault: [JOIN, JOIN, LEAVE, REMOVE_OTHER], length: "shorter" },
    STRIKE,
  ] },
  { name: "upgrade a member, and strike while versions differ", title: "upgrade a member, and inject a fault while versions differ", moves: [
    { victim: ["leader", "follower"], fault: UPGRADE, length: "equal" },
    { trigger: ["healing", "recovery"], victim: ["same", "other", "leader"], fault: [...ENDS, ...CUTS], length: ["instant", "longer"] },
  ] },
  { name: "upgrade all members at once", moves: [
    { trigger: "acknowledgement", victim: "all", fault: UPGRADE, length: "equal" },
  ] },
  { name: "let a removed member return", moves: [
    { victim: ["leader", "follower"], fault: LEAVE_AND_RETURN, length: "longer" },
    { trigger: "healing", victim: ["leader", "any"], fault: [...CUTS, ...ENDS], length: "longer" },
  ] },
  { name: "replace a member that has fallen behind", moves: [
    { victim: "any", fault: JOIN, length: "longer" },
    { trigger: "healing", victim: "follower", fault: ["cut", "power-loss"], length: "longer" },
    { trigger: "during", victim: ["same", "other"], fault: LEAVE, length: "longer" },
  ] },
  { name: "upgrade all members while links are cut", moves: [
    { victim: "any", fault: UPGRADE_IN_TURN, length: "longest" },
    { trigger: "during", victim: ["leader", "any"], fault: CUTS, length: ["equal", "longer"] },
  ] },
];

export const OPERATOR_TACTICS: readonly Tactic[] = ROWS.map((tactic) => ({ ...tactic, isOperation: true }));

/** A leader that removes its peers without their consent becomes a majority by itself, while they elect another one. */
export const REMOVALS_WITHOUT_MAJORITY: Tactic = {
  name: "ask a member that is cut off to remove the others",
  needsSubject: true,
  needsFailover: true,
  excludesOperations: true,
  mayStopVictims: true,
  countEpisodes: () => 1,
  moves: [
    { victim: "leader", fault: "cut-from-peers", length: "longest" },
    { trigger: "now", victim: "same", fault: REMOVE_ALL_OTHERS, length: "as-before" },
  ],
};
