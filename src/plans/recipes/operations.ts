// Recipes with the operator's own commands: changes of membership, upgrades, and the other operations that a group names.
// Each fits only a group that has the key which it needs.
import type { Plain } from "../../data/plain.ts";
import type { NodeGroup, Resolved } from "../../lab/scenario/nodes.ts";
import { listOperations } from "../../lab/scenario/operator-schema.ts";
import { fillNode } from "../../lab/stack/operator/node-words.ts";
import { formatMs, listLinks } from "../draw.ts";
import type { FaultRef } from "../fault-list.ts";
import { shuffle } from "../pick.ts";
import type { Cast } from "./cast.ts";
import type { Episode, Fields, Recipe, Way } from "./episode.ts";
import { MS, SECOND } from "../../text/units.ts";

const DOWN = "200ms";
const CUTS: readonly Way[] = ["cut", "cut", "link", "mute"];

type Key = (group: NodeGroup) => unknown;

const JOIN: Key = ({ operator }) => operator?.join;
const LEAVE: Key = ({ operator }) => operator?.leave;
const UPGRADE: Key = ({ upgrade }) => upgrade;
const COMMAND: Key = (group) => listOperations(group)[0];

function findGroup({ scenario }: Cast, key: Key): Resolved<NodeGroup> | undefined {
  return scenario.nodeList.groups.find(({ spec }) => key(spec) !== undefined);
}

const has =
  (...keys: readonly Key[]) =>
  (cast: Cast): boolean =>
    keys.every((key) => findGroup(cast, key) !== undefined);

/** The first members of the group with that key, beginning with the one whose turn it is. */
function open(episode: Episode, key: Key): Resolved<NodeGroup> & { readonly nodes: string[] } {
  const group = findGroup(episode.cast, key) as Resolved<NodeGroup>;
  const members = group.ids.filter((id) => episode.cast.members.includes(id));
  const first = members[episode.ordinal % members.length] as string;
  return {
    ...group,
    nodes: [
      first,
      ...shuffle(
        episode.random,
        members.filter((id) => id !== first),
      ),
    ],
  };
}

function fill(
  episode: Episode,
  command: Parameters<typeof fillNode>[0],
  node: string,
  group: readonly string[],
): Plain {
  return fillNode(command, { node, group, machines: episode.cast.scenario.nodeList.memberIds }) as Plain;
}

/** A node ends at an unusual step of an operation, or else soon after its start. */
function strike(episode: Episode, operation: FaultRef): void {
  const start = episode.atUnusual(operation.start, { within: episode.failover });
  const nodes = episode.pick(["caller"], ["caller"], [episode.leader()], episode.cast.peers);
  episode.bounce(nodes, { ...start, at: { ...(start["at"] as Fields), since: "1ms" } });
}

function cutAfter(episode: Episode, start: Fields, ways: readonly Way[] = CUTS): void {
  const victim = [episode.pick(episode.leader(), episode.named())];
  episode.away(victim, episode.way(victim, ...ways), "served", start);
}

function join(episode: Episode, start = episode.start): FaultRef {
  return episode.next({ kind: "join", ...start });
}

function leave(episode: Episode, fields: Fields = episode.start): FaultRef {
  const [named = ""] = open(episode, LEAVE).nodes;
  return episode.next({
    kind: "leave",
    node: episode.hasRoles ? episode.pick("leader", "any-follower") : named,
    ...fields,
  });
}

function upgrade(episode: Episode, count: number): FaultRef {
  const { nodes, spec } = open(episode, UPGRADE);
  const how = episode.pick("stop", "stop", "kill");
  return episode.next({
    kind: "restart",
    nodes: nodes.slice(0, count),
    how,
    down: DOWN,
    ...(spec.upgrade as Fields),
    ...episode.start,
  });
}

/** A spare stays down, and has the new version when it joins. */
function upgradeInTurn(episode: Episode): FaultRef {
  const { nodes, ids, spec } = open(episode, UPGRADE);
  const version = { how: "stop", down: DOWN, ...(spec.upgrade as Fields) };
  const rolling = episode.next({
    kind: "rolling-restart",
    nodes,
    gap: formatMs(episode.failover + SECOND),
    ...version,
    ...episode.start,
  });
  episode.ride({ kind: "restart", nodes: ids.filter((id) => !nodes.includes(id)), ...version, since: rolling.start });
  return rolling;
}

/** Only members with files may follow each other so closely. */
const canRoll = (cast: Cast): boolean => findGroup(cast, UPGRADE)?.ids.some((id) => cast.durable.includes(id)) === true;

export const OPERATION_RECIPES: readonly Recipe[] = [
  {
    name: "add a member, and cut links",
    about: "The cut comes when the new member is ready.",
    fits: has(JOIN),
    write: (episode) => cutAfter(episode, { since: join(episode).stop }),
  },
  {
    name: "upgrade all members in turn",
    about: "Links may be cut meanwhile.",
    weight: 2,
    fits: canRoll,
    write: (episode) => {
      const rolling = upgradeInTurn(episode);
      if (episode.ordinal % 2 === 1)
        cutAfter(episode, { since: rolling.start, at: formatMs(episode.failovers(0.2, 3)) });
      episode.last = rolling.isKept ? rolling : episode.last;
    },
  },
  {
    name: "remove a member",
    about: "It may return with its old disk, before another fault.",
    weight: 2,
    fits: has(LEAVE),
    write: (episode) => {
      const returns = episode.ordinal % 2 === 1;
      const left = leave(episode, { ...episode.start, ...(returns && { returnsAfter: formatMs(episode.failover) }) });
      if (returns)
        cutAfter(episode, { since: left.stop, at: formatMs(2 * episode.failover) }, [...CUTS, "crash", "kill"]);
    },
  },
  {
    name: "run an operation, and end a node within it",
    about: "The command is one of the other entries of `operator`.",
    fits: has(COMMAND),
    write: (episode) => {
      const { nodes, ids, spec } = open(episode, COMMAND);
      const [node = "", other = node] = nodes;
      const command = fill(episode, episode.pick(...listOperations(spec)).exec, other, ids);
      strike(episode, episode.next({ kind: "exec", node, command, ...episode.start }));
    },
  },
  {
    name: "change the members while the leader is cut off",
    about: "The command goes to either side.",
    fits: has(JOIN, LEAVE),
    write: (episode) => {
      const cut = episode.away([episode.leader()], episode.pick("cut", "mute"), 1.5 * episode.failover + 3 * SECOND);
      const start = {
        via: episode.pick(cut.node, cut.peer),
        since: cut.start,
        at: formatMs(episode.failovers(0.01, 1.5)),
      };
      return episode.chance(0.5) ? join(episode, start) : leave(episode, { ...start, node: cut.peer, via: cut.node });
    },
  },
  {
    name: "cut the power within a change of members",
    about: "It comes at an unusual step of that change.",
    fits: (cast) => has(JOIN)(cast) || has(LEAVE)(cast),
    write: (episode) => {
      const mayJoin = has(JOIN)(episode.cast) && (!has(LEAVE)(episode.cast) || episode.chance(0.5));
      strike(episode, mayJoin ? join(episode) : leave(episode));
    },
  },
  {
    name: "upgrade a member, and take a node away while versions differ",
    about:
      "A node ends or is cut off while one member has the next version. Members without files first get time to copy their data.",
    fits: has(UPGRADE),
    write: (episode) => {
      const { stop } = upgrade(episode, 1);
      // Without files, the next episode strikes.
      if (canRoll(episode.cast)) cutAfter(episode, episode.whenServed(stop), [...CUTS, "crash", "crash", "kill"]);
    },
  },
  {
    name: "upgrade all members at once",
    about: "Only their files carry the data to the next version.",
    fits: canRoll,
    write: (episode) => upgrade(episode, Infinity),
  },
  {
    name: "replace a member that has fallen behind",
    about: "A new member joins, and one that is away is then removed.",
    fits: has(JOIN, LEAVE),
    write: (episode) => {
      const absence = episode.away(
        [episode.follower()],
        episode.pick("cut", "crash"),
        1.5 * episode.failover + 3 * SECOND,
        { since: join(episode).stop },
      );
      leave(episode, {
        node: episode.pick(absence.node, absence.peer),
        since: absence.start,
        at: formatMs(episode.failovers(0.1, 1.5)),
      });
    },
  },
  {
    // A leader that removes its peers without their consent becomes a majority by itself, while they elect another one.
    name: "ask a member that is cut off to remove the others",
    about: "The operator does not repeat these commands.",
    weight: 3,
    repeats: () => 1,
    mayStopVictims: true,
    isForSearch: true,
    fits: (cast) => cast.peers.length > 2 && has(({ operator }) => operator?.leave?.exec)(cast),
    write: (episode) => {
      const { nodes, ids, spec } = open(episode, LEAVE);
      const [via = "", ...others] = nodes;
      const length = episode.failovers(2, 3) + 3 * SECOND;
      const cut = episode.away([via], "cut", length);
      for (const [i, node] of others.entries()) {
        // All come before the victim notices that it has lost its majority.
        const at = formatMs(((i + 1) * episode.failover) / (3 * others.length));
        const command = fill(episode, spec.operator?.leave?.exec ?? [], node, ids);
        episode.beside({ kind: "exec", node: via, command, timeout: formatMs(length / 2), since: cut.start, at });
      }
      // A request that waited in a connection would reach the majority after the cut, and rightly take effect.
      episode.beside({
        kind: "reset",
        links: listLinks([via], others),
        since: cut.start,
        at: formatMs(length - 10 * MS),
      });
    },
  },
];
