// What happens to a cluster, mostly to its leader. Clients still reach every node.
import { countMinority } from "../../../sim/faults/targets.ts";
import type { IncidentParts } from "../../../lab/pack/incident-kind.ts";
import { ROLLING_RESTART } from "./member-rows.ts";
import type { Row } from "./row.ts";
import type { Cluster } from "./subjects.ts";

const listOthers = ({ victim }: IncidentParts, { nodes }: Cluster): string[] => nodes.filter((node) => node !== victim);

type ClusterRow = Omit<Row<Cluster>, "length" | "aim">;

const ROWS: readonly ClusterRow[] = [
  {
    kind: "leader-isolated",
    name: "the leader of {target} is isolated",
    families: ["partitions"],
    faults: ({ victim, length }) => [{ kind: "partition", shape: "isolate", node: victim, for: length }],
  },
  {
    kind: "leader-in-minority",
    name: "the leader of {target} is in a minority",
    families: ["partitions"],
    faults: (parts, cluster) => {
      const others = listOthers(parts, cluster);
      const companions = others.splice(0, countMinority(cluster.nodes.length) - 1);
      return [
        { kind: "partition", shape: "split", groups: [[parts.victim, ...companions], others], for: parts.length },
      ];
    },
    // In a smaller cluster, the only minority is an isolated node.
    fits: (cluster) => countMinority(cluster.nodes.length) > 1,
  },
  {
    kind: "leader-mute",
    name: "the leader of {target} cannot send",
    families: ["partitions"],
    faults: (parts, cluster) => [
      { kind: "partition", shape: "one-way", a: parts.victim, b: listOthers(parts, cluster), for: parts.length },
    ],
  },
  {
    kind: "leader-deaf",
    name: "the leader of {target} cannot receive",
    families: ["partitions"],
    faults: (parts, cluster) => [
      { kind: "partition", shape: "one-way", a: listOthers(parts, cluster), b: parts.victim, for: parts.length },
    ],
  },
  {
    kind: "leader-behind-bridge",
    name: "the leader of {target} is behind a bridge",
    families: ["partitions"],
    faults: (parts, cluster) => {
      const [bridge = "", ...others] = listOthers(parts, cluster);
      return [{ kind: "partition", shape: "bridge", groups: [[parts.victim], others], bridge, for: parts.length }];
    },
    fits: ({ nodes }) => nodes.length > 2,
  },
  {
    // Some cuts are shorter than a failover, and some are longer.
    kind: "leader-flap",
    name: "the link of the leader of {target} flaps",
    families: ["partitions"],
    faults: ({ victim, length, scale }) => [
      {
        kind: "flap",
        shape: { shape: "isolate", node: victim },
        down: { min: scale(0.02), max: scale(0.3) },
        up: { min: scale(0.02), max: scale(0.1) },
        for: length,
      },
    ],
  },
  {
    kind: "leader-paused",
    name: "the leader of {target} is paused",
    families: ["pauses"],
    faults: ({ victim, length }) => [{ kind: "pause", node: victim, for: length }],
  },
  {
    kind: "leader-killed",
    name: "the leader of {target} is killed",
    families: ["kills"],
    faults: ({ victim, length }) => [{ kind: "kill", node: victim, for: length }],
  },
  {
    kind: "leader-skewed",
    name: "the clock of the leader of {target} is skewed",
    title: "the clock of the leader of {target} is {length} ahead",
    families: ["clocks"],
    faults: ({ victim, length }) => [{ kind: "skew", node: victim, offset: `+${length}`, for: length }],
    fits: ({ readsClock }) => readsClock,
  },
  {
    // A lease on the wall clock then outlasts the election of a successor.
    kind: "leader-isolated-clock-back",
    name: "the leader of {target} is isolated while its clock goes back",
    title: "the leader of {target} is isolated for {length} while its clock goes back",
    families: ["partitions", "clocks"],
    faults: ({ victim, length }) => [
      { kind: "partition", shape: "isolate", node: victim, for: length },
      { kind: "skew", node: victim, offset: `-${length}`, for: length },
    ],
    fits: ({ readsClock }) => readsClock,
  },
  {
    // The answers that are under way still reach the leader. A lease that counts from their arrival then lasts too long.
    kind: "leader-slow-then-cut",
    name: "the leader of {target} is cut off behind slow links",
    title: "the links to the leader of {target} are slow, and then cut",
    families: ["partitions", "delays"],
    faults: (parts, cluster) => {
      const { victim, scale } = parts;
      const others = listOthers(parts, cluster);
      const cut = { kind: "partition", shape: "one-way" };
      return [
        { kind: "delay", links: others.map((node) => [node, victim]), by: scale(0.1), for: scale(0.3) },
        { ...cut, a: victim, b: others, startsAfter: scale(0.2), for: scale(0.8) },
        { ...cut, a: others, b: victim, startsAfter: scale(0.3), for: scale(0.7) },
      ];
    },
  },
  {
    // A rival falls behind and campaigns in vain. The voter then restarts and loses the leader, so it alone has the latest writes
    // and the promise of the lease.
    kind: "voter-restarts",
    name: "a voter of {target} restarts during a cut",
    title: "a voter of {target} restarts during a cut of {length}",
    families: ["partitions", "kills"],
    faults: (parts, cluster) => {
      const [voter = "", ...others] = listOthers(parts, cluster);
      const companions = others.splice(0, countMinority(cluster.nodes.length) - 1);
      const side = [parts.victim, ...companions];
      const startsAfter = parts.scale(0.4);
      return [
        { kind: "partition", shape: "bridge", groups: [side, others], bridge: voter, for: parts.length },
        { kind: "kill", node: voter, startsAfter, for: parts.scale(0.01) },
        { kind: "partition", shape: "split", groups: [side, [voter]], startsAfter, for: parts.scale(0.6) },
      ];
    },
    fits: ({ nodes }) => nodes.length > 2,
  },
  {
    // Each cut is long enough for the follower to campaign, and it then returns with a higher term.
    kind: "follower-flap",
    name: "the link of a follower of {target} flaps",
    families: ["partitions"],
    faults: (parts, cluster) => [
      {
        kind: "flap",
        shape: { shape: "isolate", node: listOthers(parts, cluster).at(-1) ?? "" },
        down: { min: parts.scale(0.3), max: parts.scale(0.4) },
        up: { min: parts.scale(0.05), max: parts.scale(0.1) },
        for: parts.length,
      },
    ],
    sparesLeader: true,
    fits: ({ nodes }) => nodes.length > 2,
  },
  ROLLING_RESTART,
];

export const CLUSTER_ROWS: readonly Row<Cluster>[] = ROWS.map((row) => ({
  title: `${row.name} for {length}`,
  ...row,
  length: ({ pastFailover }) => pastFailover,
  aim: "any-time",
}));
