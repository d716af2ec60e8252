// Who could reach whom. The map, the lanes and the inspector all ask here.
//
// An example. A partition cuts n1 and n2 from n4 and n5, and n3 bridges them. Nodes whose links have the same states form a *side*,
// so there are three, and that of n3 reaches everybody. If n1 leads, it still has a majority, and only n4 and n5 count as *cut off*.
import { LINK_STATES, type Interval, type LinkState } from "../../trace/annotations.ts";
import type { LinkPeriods, NodeLane, ReportModel } from "./model.ts";
import { bandAt, firstAfter, joinIntervals } from "./state-at.ts";

export type NetworkModel = Pick<ReportModel, "links" | "names" | "nodes" | "endTime">;

/** The state of the link from one name of the model to another. */
export type LinkStates = (sender: number, receiver: number) => LinkState;

/** True if no message arrives for as long as the state lasts. */
export function isBlocked(state: LinkState): boolean {
  return state === "cut" || state === "held";
}

export function findLinksAt({ links, names, endTime }: NetworkModel, at: number): LinkStates {
  const worst = new Map<number, number>();
  for (let row = firstAfter(links.from, at) - 1; row >= 0; row--) {
    if ((links.to[row] as number) <= Math.min(at, endTime - 1)) continue;
    const link = (links.sender[row] as number) * names.length + (links.receiver[row] as number);
    worst.set(link, Math.max(worst.get(link) ?? 0, links.state[row] as number));
  }
  return (sender, receiver) => LINK_STATES[worst.get(sender * names.length + receiver) ?? 0] as LinkState;
}

/** The sides of the nodes, in the order of their first members. A slow or lossy link separates nobody. */
export function findSidesAt(model: NetworkModel, at: number): readonly number[][] {
  const stateOf = findLinksAt(model, at);
  const nodes = [...model.nodes.keys()];
  const describeLinks = (node: number): string =>
    nodes.map((peer) => Number(isBlocked(stateOf(node, peer))) + 2 * Number(isBlocked(stateOf(peer, node)))).join("");
  return [...Map.groupBy(nodes, describeLinks).values()];
}

/** For each name of the model, the times in which its lane is marked. */
export interface LaneMarks {
  readonly cutOff: readonly (readonly Interval[])[];
  /** The same for links that still deliver some messages. */
  readonly degraded: readonly (readonly Interval[])[];
}

const knownMarks = new WeakMap<LinkPeriods, LaneMarks>();

export function findLaneMarks(model: NetworkModel): LaneMarks {
  const marks = knownMarks.get(model.links) ?? {
    cutOff: listMarks(model, isBlocked),
    degraded: listMarks(model, (state) => !isBlocked(state)),
  };
  knownMarks.set(model.links, marks);
  return marks;
}

function listMarks(model: NetworkModel, isMeant: (state: LinkState) => boolean): Interval[][] {
  const { links, names } = model;
  const rows = Array.from(links.state).flatMap((state, row) => (isMeant(LINK_STATES[state] as LinkState) ? row : []));
  const starting = Map.groupBy(rows, (row) => links.from[row] as number);
  const edges = [...new Set([...starting.keys(), ...rows.map((row) => links.to[row] as number)])].sort((a, b) => a - b);
  const marks = names.map((): Interval[] => []);
  let active: number[] = [];
  for (const [i, from] of edges.entries()) {
    const to = edges[i + 1] ?? from;
    active = [...active, ...(starting.get(from) ?? [])].filter((row) => (links.to[row] as number) > from);
    for (const node of listLosers(model, active, to - 1)) marks[node]?.push({ from, to });
  }
  return marks.map((own) => joinIntervals(own));
}

/**
 * Of the two ends of each faulty link, the one that has lost more peers. Among equals it is the one that has lost a leader with a
 * majority, or else both.
 */
function listLosers({ links, nodes }: NetworkModel, rows: readonly number[], at: number): number[] {
  const lost = new Map<number, Set<number>>();
  for (const row of rows) {
    const sender = links.sender[row] as number;
    const receiver = links.receiver[row] as number;
    lost.set(sender, (lost.get(sender) ?? new Set<number>()).add(receiver));
    lost.set(receiver, (lost.get(receiver) ?? new Set<number>()).add(sender));
  }
  const leadsMajority = (lane: NodeLane, node: number): boolean => {
    if (bandAt(lane, lane.mainKey, at)?.tone !== "leader") return false;
    const members = [...nodes.keys()].filter((peer) => nodes[peer]?.cluster === lane.cluster);
    return 2 * members.filter((peer) => lost.get(node)?.has(peer) !== true).length > members.length;
  };
  const leaders = nodes.flatMap((lane, node) => (leadsMajority(lane, node) ? node : []));
  const rateLoss = (node: number): number => {
    const peers = lost.get(node) as Set<number>;
    return 2 * peers.size + Number(leaders.some((leader) => peers.has(leader)));
  };
  return [...lost].flatMap(([node, peers]) =>
    [...peers].some((peer) => rateLoss(peer) <= rateLoss(node)) ? node : [],
  );
}
