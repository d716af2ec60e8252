// What happens to the members of any cluster, whether or not one of them leads. Clients still reach every node.
//
// The timings of a row take their victims in turn. A cluster with a leader has most plain faults in `cluster-rows.ts`, aimed at that
// leader, and a group that is also a service has them in `service-rows.ts`.
import type { IncidentParts } from "../../../lab/pack/incident-kind.ts";
import type { Draft } from "../../../lab/pack/incident.ts";
import type { Micros } from "../../../trace/record.ts";
import { offBeat } from "./lengths.ts";
import type { Row, Subject } from "./row.ts";
import type { MemberGroup } from "./subjects.ts";

type MemberRow = Omit<Row<MemberGroup>, "length"> & Partial<Pick<Row<MemberGroup>, "length">>;

/** The failure detectors of membership libraries give up on a member after 5 to 10 s. */
const PAST_DETECTION: Micros = 10_000_000;
/** Long enough for a retry, and too short for a failover. */
const HOLD = { length: "900ms", starts: ["1300ms", "2600ms"] } as const;

/** The other members, from the one after the victim. */
function listOthers({ victim }: IncidentParts, { nodes }: MemberGroup): string[] {
  const place = nodes.indexOf(victim);
  return [...nodes.slice(place + 1), ...nodes.slice(0, Math.max(0, place))];
}

function listLinks(parts: IncidentParts, group: MemberGroup): string[][] {
  const partners = group.hubs.length > 0 ? group.listPartners(parts.victim) : listOthers(parts, group);
  return partners.map((partner) => [parts.victim, partner]);
}

const isolate = ({ victim, length }: IncidentParts): Draft => ({
  kind: "partition",
  shape: "isolate",
  node: victim,
  for: length,
});
const outlastDetection = ({ pastFailover }: MemberGroup): Micros => Math.max(pastFailover, offBeat(PAST_DETECTION));
const lacksPlainRows = ({ hasLeader, isService }: MemberGroup): boolean => !hasLeader && !isService;

export const ROLLING_RESTART: Omit<Row<{ readonly nodes: readonly string[] }>, "length"> = {
  // The victim goes last, as a leader does in an operator's upgrade, and each node has time to catch up.
  kind: "rolling-restart",
  name: "{target} has a rolling restart",
  title: "{target} has a rolling restart",
  families: ["deployments"],
  faults: ({ victim, scale }, { nodes }) => [
    {
      kind: "rolling-restart",
      nodes: [...nodes.filter((node) => node !== victim), victim],
      how: "stop",
      down: scale(0.25),
      gap: scale(0.5),
    },
  ],
};

/** From the first start to the second kill, by timing. The node is then still starting, or its peers are taking it back. */
const UPTIMES_MS = [2_000, 400, 5_000, 1_000];
const REBOOT_MS = 1_300;

export const DOUBLE_REBOOT: Omit<Row<Subject>, "name"> = {
  kind: "double-reboot",
  families: ["kills"],
  length: () => 1_000 * (2 * REBOOT_MS + Math.max(...UPTIMES_MS)),
  faults: ({ victim }, _, timing) => {
    const kill = { kind: "kill", node: victim, for: `${REBOOT_MS}ms` };
    const uptimeMs = UPTIMES_MS[(timing - 1) % UPTIMES_MS.length] ?? 0;
    return [kill, { ...kill, startsAfter: `${REBOOT_MS + uptimeMs}ms` }];
  },
  namesVictim: true,
  timingsMax: UPTIMES_MS.length,
};

const PLAIN_ROWS: readonly MemberRow[] = [
  {
    kind: "member-isolated",
    name: "a member of {target} is isolated",
    awaitsReaction: true,
    families: ["partitions"],
    faults: (parts) => [isolate(parts)],
    fits: ({ hasLeader, hubs }) => !hasLeader && hubs.length === 0,
  },
  {
    // Some cuts are shorter than a failure detector's timeout, and some are longer.
    kind: "member-flap",
    name: "the link of a member of {target} flaps",
    families: ["partitions"],
    faults: ({ victim, length, scale }) => [
      {
        kind: "flap",
        shape: { shape: "isolate", node: victim },
        down: { min: scale(0.04), max: scale(0.3) },
        up: { min: scale(0.02), max: scale(0.1) },
        for: length,
      },
    ],
    fits: lacksPlainRows,
  },
  {
    kind: "halves",
    name: "{target} is split",
    families: ["partitions"],
    faults: (parts, group) => {
      const others = listOthers(parts, group);
      const companions = others.splice(0, Math.floor(group.nodes.length / 2) - 1);
      return [
        { kind: "partition", shape: "split", groups: [[parts.victim, ...companions], others], for: parts.length },
      ];
    },
    // In a smaller cluster, one side is an isolated member.
    fits: ({ hasLeader, nodes }) => !hasLeader && nodes.length > 3,
  },
  {
    kind: "member-paused",
    name: "a member of {target} is paused",
    awaitsReaction: true,
    families: ["pauses"],
    faults: ({ victim, length }) => [{ kind: "pause", node: victim, for: length }],
    fits: lacksPlainRows,
  },
  { ...ROLLING_RESTART, fits: lacksPlainRows, timingsMax: 4 },
];

const DATA_ROWS: readonly MemberRow[] = [
  {
    kind: "member-killed",
    name: "a member of {target} is killed",
    awaitsReaction: true,
    families: ["kills"],
    length: outlastDetection,
    faults: ({ victim, length }) => [{ kind: "kill", node: victim, for: length }],
    fits: ({ hubs }) => hubs.length === 0,
  },
  { ...DOUBLE_REBOOT, name: "a member of {target} reboots twice", title: "a member of {target} reboots twice" },
  {
    // A failed write tells a member that it is alone. Without one, it may go on answering reads.
    kind: "member-only-read",
    name: "a member of {target} is isolated and only read",
    title: "a member of {target} is isolated for {length}, and only read",
    families: ["partitions"],
    faults: (parts) => [{ kind: "reads-only", node: parts.victim, for: parts.length }, isolate(parts)],
    fits: ({ isAudited }) => isAudited,
  },
  {
    // The second failure shows whether the cluster has taken the first member back.
    kind: "members-in-turn",
    name: "two members of {target} fail in turn",
    title: "two members of {target} fail in turn, each for {length}",
    families: ["partitions", "kills"],
    faults: (parts, group) => [
      isolate(parts),
      { kind: "kill", node: listOthers(parts, group)[0] ?? "", startsAfter: parts.scale(1.2), for: parts.length },
    ],
  },
  {
    // Messages wait and then cross, so that writes are concurrent and calls are repeated.
    kind: "member-held",
    name: "messages of a member of {target} are held",
    title: "messages of a member of {target} are held for 0.9 s, three times",
    families: ["delays"],
    length: "none",
    faults: (parts, group) => {
      const hold = { kind: "hold", links: listLinks(parts, group), both: true, for: HOLD.length };
      return [hold, ...HOLD.starts.map((startsAfter) => ({ ...hold, startsAfter }))];
    },
  },
  {
    // TCP keeps the order within one connection, but not between two.
    kind: "member-reordered",
    name: "messages of a member of {target} are reordered",
    families: ["delays"],
    faults: (parts, group) => [
      { kind: "reorder", links: listLinks(parts, group), both: true, rate: "50%", by: "300ms", for: parts.length },
    ],
    fits: ({ hasLeader }) => !hasLeader,
  },
  {
    // Only a heartbeat or a timeout tells the other end that nothing arrives any more.
    kind: "member-dead-connection",
    name: "connections of a member of {target} go dead",
    title: "connections of a member of {target} go dead",
    families: ["losses"],
    length: "none",
    faults: (parts, group, timing) => [
      { kind: "half-open", links: listLinks(parts, group), both: true, end: timing % 2 === 1 ? "server" : "client" },
    ],
    fits: ({ hasLeader, hasConnections }) => !hasLeader && hasConnections,
  },
  {
    // The lease of an owner on the wall clock then outlasts the handover of its keys.
    kind: "member-isolated-clock-back",
    name: "a member of {target} is isolated while its clock goes back",
    title: "a member of {target} is isolated for {length} while its clock goes back",
    families: ["partitions", "clocks"],
    length: outlastDetection,
    faults: (parts) => [
      isolate(parts),
      { kind: "skew", node: parts.victim, offset: `-${parts.length}`, for: parts.length },
    ],
    fits: ({ hasLeader, readsClock }) => !hasLeader && readsClock,
    unless: "its clocks never go back that far",
  },
  {
    kind: "member-clock",
    name: "the clock of a member of {target} jumps",
    title: "the clock of a member of {target} jumps by 1 h and back for {length}",
    families: ["clocks"],
    faults: ({ victim, length }) => [{ kind: "strobe", node: victim, offset: "+1h", every: "900ms", for: length }],
    fits: ({ readsClock }) => readsClock,
    unless: "its clocks never jump that far",
  },
  {
    // The first loss tears a write. The second start reads what was appended behind the torn record.
    kind: "power-loss",
    name: "all of {target} loses power twice",
    title: "all of {target} loses power twice",
    families: ["power-loss"],
    faults: ({ scale }, { nodes }) => [
      { kind: "disk-torn-write", nodes, for: scale(1.5) },
      { kind: "crash", nodes, for: "300ms" },
      { kind: "crash", nodes, startsAfter: scale(1), for: "300ms" },
    ],
    sites: ({ syncs }) => syncs,
    aim: "before-write",
    // Without a disk, nothing can be expected to survive.
    fits: ({ hasDisk }) => hasDisk,
  },
];

/** The faults of two control runs. They give the evidence if a change loses fresh reads or durability. */
const CONTROL_ROWS: readonly MemberRow[] = [
  {
    kind: "slow-links",
    name: "the links within {target} are slow",
    title: "the links within {target} take 100 ms longer for {length}",
    families: ["delays"],
    faults: ({ length }, { nodes, hubs, listPartners }) => [
      {
        kind: "delay",
        links: nodes.flatMap((node) => listPartners(node).map((partner) => [node, partner])),
        ...(hubs.length > 0 && { both: true }),
        by: "100ms",
        for: length,
      },
    ],
    fits: ({ isAudited }) => isAudited,
    timingsMax: 2,
  },
  {
    kind: "full-restart",
    name: "all of {target} restarts",
    title: "all of {target} restarts",
    families: ["deployments"],
    length: () => offBeat(1_000_000),
    faults: ({ length }, { nodes }) => [{ kind: "stop", nodes, for: length }],
    fits: ({ isAudited, hasDisk }) => isAudited && hasDisk,
    timingsMax: 2,
  },
];

/** The second `{target}` of a name is a controller. */
export const MEMBER_NAMES: readonly string[] = [
  ...[...PLAIN_ROWS, ...DATA_ROWS, ...CONTROL_ROWS].map(({ name }) => name),
  "a member of {target} is cut from {target}",
];

export function listMemberRows({ controllers, hubs }: MemberGroup): Row<MemberGroup>[] {
  const ofControllers = [...controllers, ...hubs].map(({ name, nodes }): MemberRow => ({
    // The member still reaches its peers, and acts on what the controller last told it.
    kind: `member-cut-from-${name}`,
    name: `a member of {target} is cut from ${name}`,
    awaitsReaction: true,
    families: ["partitions"],
    faults: ({ victim, length }) => [{ kind: "partition", shape: "split", groups: [[victim], nodes], for: length }],
  }));
  return [...PLAIN_ROWS, ...DATA_ROWS, ...ofControllers, ...CONTROL_ROWS].map((row) => ({
    title: `${row.name} for {length}`,
    length: ({ pastFailover }) => pastFailover,
    aim: "any-time",
    takesTurns: true,
    ...row,
  }));
}
