import type { Arbitrary } from "fast-check";
import type { Plain } from "../../../data/plain.ts";
import type { Micros } from "../../../trace/record.ts";
import { formatDuration } from "../../../text/units.ts";
import type { Scenario } from "../../../lab/scenario/model.ts";
import { lasting, type Draft, type Drafted, type IncidentDrawing } from "../../../lab/pack/incident.ts";
import { type NodeList } from "../../../lab/scenario/nodes.ts";

/** The programs that are a replicated database, and those whose nodes may be voters of a Raft group. */
const HA_PROGRAMS = ["ha-node", "ryw-proxy"];
const RAFT_PROGRAMS = [...HA_PROGRAMS, "pos-adapter"];

/** A member that learns everything again is counted as down for so long. */
const LEARNING: Micros = 4_000_000;

type Member = NodeList["members"][number];

/** The stores of leases that decide who leads. */
export function leaseStores({ nodes }: Scenario): string[] {
  return nodes.flatMap(({ config }) =>
    config["election"] === "lease" && typeof config["leaseStore"] === "string" ? [config["leaseStore"]] : [],
  );
}

/** Nodes of the first database: they lose power together. */
export function firstDatabase(scenario: Scenario): string[] {
  return findDatabases(scenario)[0]?.map(({ id }) => id) ?? [];
}

/** The members of each cluster that is a replicated database. */
function findDatabases(scenario: Scenario): Member[][] {
  const { members, clusters } = scenario.nodeList;
  return [...clusters.keys()]
    .map((name) => members.filter(({ group, cluster }) => cluster === name && HA_PROGRAMS.includes(group.program)))
    .filter((database) => database.length > 0);
}

/** True if every entry of a database works after the loss of any one disk. Otherwise it correctly waits for an operator. */
function survivesLostDisk(members: readonly Member[]): boolean {
  return members.every(({ group }) =>
    hasVotesToSpare(
      members.flatMap((one) => (one.group === group ? one.id : [])),
      group.config,
    ),
  );
}

/**
 * True if the possible leaders are a majority without the heaviest of them. A witness alone cannot know what was
 * written.
 */
function hasVotesToSpare(members: readonly string[], config: Readonly<Record<string, Plain>>): boolean {
  const has = (key: string, id: string): boolean =>
    (config[key] as readonly string[] | undefined)?.includes(id) === true;
  const weights = config["weights"] as Readonly<Record<string, number>> | undefined;
  const weigh = (ids: readonly string[]): number[] => ids.map((id) => weights?.[id] ?? 1);
  const sum = (all: readonly number[]): number => all.reduce((total, one) => total + one, 0);
  const voters = members.filter((id) => (config["voters"] === undefined ? !has("learners", id) : has("voters", id)));
  const leading = weigh(voters.filter((id) => !has("witnesses", id)));
  return 2 * (sum(leading) - Math.max(0, ...leading)) > sum(weigh(voters));
}

/** Incidents of each replicated database. */
export function leaderIncidents(scenario: Scenario, draw: IncidentDrawing): Arbitrary<Drafted>[] {
  const voting = scenario.nodeList.members.filter(({ group }) => RAFT_PROGRAMS.includes(group.program));
  const isAlone = new Set(voting.map(({ cluster }) => cluster)).size === 1;
  return findDatabases(scenario).flatMap((members) =>
    databaseIncidents(members, isAlone ? "" : `(${members[0]?.cluster ?? ""})`, draw),
  );
}

/** @param of  Follows each role, to name the cluster. */
function databaseIncidents(members: readonly Member[], of: string, draw: IncidentDrawing): Arbitrary<Drafted>[] {
  const { fc, moment, lengths, last } = draw;
  const leader = `leader${of}`;
  const ordered = (order: Readonly<Record<string, Plain>>, at: Micros): Draft => ({
    kind: "order",
    node: leader,
    order,
    at: formatDuration(at),
    optional: true,
  });
  const handOver = moment(0).map((at): Drafted => ({
    drafts: [ordered({ type: "raft.transfer" }, at)],
    cost: { from: at, to: at, takesDown: 0, endangersQuorum: false },
  }));
  const handOvers = members.length > 1 ? [handOver] : [];
  const voting = members.filter(({ group }) => (group.config["election"] ?? "raft") === "raft").map(({ id }) => id);
  if (voting.length < 3) return handOvers;
  // A fault of the leader waits for one: the successor goes as soon as it is elected, or somewhat later, and the first one comes back
  // with a log that may be longer and is not newer.
  const twoLeaders = fc
    .tuple(moment(3_000_000), lengths(500, 1_200), lengths(250, 800), lengths(500, 1_800))
    .map(([at, away, next, down]): Drafted => ({
      drafts: [
        lasting("partition", { shape: "isolate", node: leader }, at, at + away),
        lasting("crash", { node: leader }, at + next, at + away + down),
      ],
      cost: { from: at, to: at + away + down, takesDown: 1, endangersQuorum: true },
    }));
  const lostDisk = fc
    .tuple(moment(1_000_000), lengths(50, 1_000), fc.constantFrom(leader, `any-follower${of}`))
    .map(([at, length, node]): Drafted => ({
      drafts: [lasting("wipe", { node }, at, at + length)],
      cost: { from: at, to: at + length + LEARNING, takesDown: 1, endangersQuorum: true },
    }));
  const replaced = fc
    .tuple(moment(4_000_000), lengths(500, 4_000), fc.constantFrom(...voting))
    .map(([at, length, id]): Drafted => ({
      drafts: [
        ordered({ type: "raft.reconfigure", remove: [id] }, at),
        ordered({ type: "raft.reconfigure", addVoters: [id] }, at + length),
        // The leader may have been unable to do it, so an operator tries again.
        ordered({ type: "raft.reconfigure", addVoters: [id] }, last),
      ],
      cost: { from: at, to: at + length + LEARNING, takesDown: 1, endangersQuorum: true },
    }));
  return [...handOvers, ...(survivesLostDisk(members) ? [lostDisk] : []), replaced, twoLeaders];
}
