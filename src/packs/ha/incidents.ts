import type { Arbitrary } from "fast-check";
import type { Plain } from "../../trace/plain.ts";
import type { Micros } from "../../trace/record.ts";
import { formatDuration } from "../../trace/units.ts";
import type { Scenario } from "../../lab/scenario/model.ts";
import { lasting, type Draft, type Drafted, type IncidentDrawing } from "../../lab/pack/incident.ts";
import { resolveNodes } from "../../lab/scenario/nodes.ts";

const LEADING: readonly string[] = ["ha-node", "ryw-proxy"];
/** A member that learns everything again is counted as down for so long. */
const LEARNING: Micros = 4_000_000;

type Group = Scenario["nodes"][number];

/** The stores of leases that decide who leads. */
export function leaseStores({ nodes }: Scenario): string[] {
  return nodes.flatMap(({ config }) =>
    config["election"] === "lease" && typeof config["leaseStore"] === "string" ? [config["leaseStore"]] : [],
  );
}

/** Nodes of groups with a leader. */
export function possibleLeaders(scenario: Scenario, isAsked: (group: Group) => boolean = () => true): string[] {
  return resolveNodes(scenario)
    .members.filter(({ group }) => LEADING.includes(group.program) && isAsked(group))
    .map(({ id }) => id);
}

/** True if every group works after the loss of any one disk. Otherwise it correctly waits for an operator. */
function survivesLostDisk(scenario: Scenario): boolean {
  return scenario.nodes.every((group) => {
    const members = possibleLeaders(scenario, (one) => one === group);
    return members.length === 0 || hasVotesToSpare(members, group.config);
  });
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

/** Incidents of a group with a leader. */
export function leaderIncidents(scenario: Scenario, draw: IncidentDrawing): Arbitrary<Drafted>[] {
  const { fc, moment, lengths, last } = draw;
  const handOver = moment(0).map((at): Drafted => ({
    drafts: [ordered({ type: "raft.transfer" }, at)],
    cost: { from: at, to: at, takesDown: 0, endangersQuorum: false },
  }));
  const handOvers = possibleLeaders(scenario).length > 1 ? [handOver] : [];
  const voting = possibleLeaders(scenario, ({ config }) => (config["election"] ?? "raft") === "raft");
  if (voting.length < 3) return handOvers;
  // A fault of the leader waits for one: the successor goes as soon as it is elected, or somewhat later, and the first one comes back
  // with a log that may be longer and is not newer.
  const twoLeaders = fc
    .tuple(moment(3_000_000), lengths(500, 1_200), lengths(250, 800), lengths(500, 1_800))
    .map(([at, away, next, down]): Drafted => ({
      drafts: [
        lasting("partition", { shape: "isolate", node: "leader" }, at, at + away),
        lasting("crash", { node: "leader" }, at + next, at + away + down),
      ],
      cost: { from: at, to: at + away + down, takesDown: 1, endangersQuorum: true },
    }));
  const lostDisk = fc
    .tuple(moment(1_000_000), lengths(50, 1_000), fc.constantFrom("leader", "any-follower"))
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
  return [...handOvers, ...(survivesLostDisk(scenario) ? [lostDisk] : []), replaced, twoLeaders];
}

function ordered(order: Readonly<Record<string, Plain>>, at: Micros): Draft {
  return { kind: "order", node: "leader", order, at: formatDuration(at), optional: true };
}
