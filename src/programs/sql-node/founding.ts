// Decides how a node without a history gets one: it founds a cluster, joins one, waits, or refuses to start.
import type { NodeId } from "../../ports/node-id.ts";
import type { Durability } from "./node-record.ts";
import { baseOf, CONTENT, type History, isRestoredOver, type Origin, yieldsTo } from "./origin.ts";
import type { Offer, Report } from "./peer-reports.ts";

export interface Situation {
  readonly id: NodeId;
  readonly own: Report;
  readonly peers: ReadonlyMap<NodeId, Report>;
  readonly silent: readonly NodeId[];
  readonly awaited: readonly string[];
  /** True once every running peer should have answered, and a leader without a majority has stepped down. */
  readonly isGraceOver: boolean;
  /** True if the operator vouches that no silent peer has the cluster's data. */
  readonly isFirstStart: boolean;
  readonly hasVotes: boolean;
}

export interface Join {
  readonly action: "join";
  readonly origin: Origin;
  /** Node whose image is needed; absent if this node's file has the bytes of the first state. */
  readonly source?: NodeId;
  readonly hasLostDisk: boolean;
  readonly isCatchingUp: boolean;
}

export type Step =
  | { readonly action: "found" }
  | Join
  | { readonly action: "wait"; readonly reason: string }
  | { readonly action: "refuse"; readonly reason: string; readonly awaited: readonly NodeId[] };

interface Cluster extends History {
  readonly members: readonly (readonly [NodeId, Report])[];
}

const CHOOSE =
  "Nothing was changed. Choose one: stop all nodes, run `faultline restore FILE` with that copy on one node, and start them. The other nodes then keep their files under another name.";

const FIRST_START_HINT =
  ". If the cluster has never run, ASSUME_FIRST_START (assumeFirstStart in a config) founds it without them";

export function decideStep(situation: Situation): Step {
  const { id, own, peers } = situation;
  const all = [[id, own] as const, ...peers].sort(([a], [b]) => (a < b ? -1 : 1));
  const clusters = clustersOf(peers).filter((one) => !all.some(([, report]) => replaces(report, one)));
  const led = clusters.filter(({ members }) => members.some(([, { isLeader }]) => isLeader));
  const [cluster, rival] = led.length === 1 ? led : clusters;
  if (cluster !== undefined && rival !== undefined)
    return wait(`a choice between the different databases of ${namesOf(cluster)} and of ${namesOf(rival)}`);
  return cluster === undefined ? decideFounding(situation, all) : decideJoin(situation, cluster);
}

/** The clusters among the peers, without those that are about to yield. */
function clustersOf(peers: ReadonlyMap<NodeId, Report>): Cluster[] {
  const origins = new Map([...peers.values()].flatMap(({ origin }) => (origin === null ? [] : [[origin.id, origin]])));
  const clusters = [...origins.values()].map((origin): Cluster => {
    const members = [...peers].filter(([, report]) => report.origin?.id === origin.id);
    return { origin, members, isWritten: members.some(([, { isWritten }]) => isWritten) };
  });
  return clusters.filter((one) => !clusters.some((other) => yieldsTo(one, other)));
}

/** True if a node will found a cluster to which this one yields. */
function replaces({ restoredAtMs, offer }: Report, { origin, isWritten }: Cluster): boolean {
  if (isRestoredOver(origin, restoredAtMs)) return true;
  return !isWritten && origin.restoredAtMs === 0 && offer !== null && offer.content > origin.content;
}

function decideJoin(situation: Situation, cluster: Cluster): Step {
  const { id, own, silent, awaited, isGraceOver, hasVotes, peers } = situation;
  const { origin, members, isWritten } = cluster;
  const isFirstState = (own.offer?.digest ?? "") === origin.digest && origin.id !== "" && own.stage !== "joining";
  const isChosen = origin.restoredAtMs > 0 && own.restoredAtMs === 0 && (!isWritten || awaited.length > 0);
  const isFormerCopy = own.offer?.formerOrigin === origin.id && own.restoredAtMs === 0;
  const isDifferent = own.offer?.content === CONTENT.rows && !isFirstState && !isChosen && !isFormerCopy;
  const hasLeader = members.some(([, { isLeader }]) => isLeader);
  if (silent.length > 0 && !isGraceOver && (isDifferent || !hasLeader)) return wait(silent.join(", "));
  if (isDifferent)
    return refuse(
      `The database of ${id} differs from that of ${namesOf(cluster)}. To take theirs, move this node's file away. ${CHOOSE}`,
    );
  const voters = members.filter(([, { isCatchingUp }]) => !isCatchingUp).length;
  const hasMajority = 2 * voters > 1 + peers.size + silent.length;
  // This node may have lost acknowledged entries that only a silent node still has, even if no member here has seen a write.
  const isUnused = !isWritten && (silent.length === 0 || situation.isFirstStart || origin.restoredAtMs > 0);
  if (!isUnused && !hasLeader && silent.length > 0 && hasVotes && !hasMajority)
    return wait(`${silent.join(", ")}, which may have newer data than ${namesOf(cluster)}`);
  // A node that the group has yet to add has made no promises.
  const isAdded = members.some(([, report]) => report.voters?.includes(id) === false);
  if (hasVotes && hasLeader && !isAdded && !hasMajority && !isGraceOver) return wait("the end of an election");
  const source = chooseSource(members);
  if (source === undefined) return wait(`a valid copy on ${namesOf(cluster)}`);
  const isCatchingUp = source.txid > baseOf(origin).txid;
  // Without a majority of the others, no leader could admit it as a new voter.
  const hasLostDisk = !isAdded && (hasLeader || (!isUnused && hasMajority));
  // Equal rows are not enough: statistics, and the order of indexes and triggers, change what a statement does.
  const needsImage = !isFirstState || (own.offer === null ? isCatchingUp : own.offer.bytes !== origin.bytes);
  return { action: "join", origin, hasLostDisk, isCatchingUp, ...(needsImage ? { source: source.id } : {}) };
}

/**
 * The durability of a history that a node is about to begin, if its settings name none: that of these peers, or else `quorum`. A peer that
 * reports none at all has the same settings, and runs a release whose default is `async`.
 */
export function chooseDurability(peers: readonly Report[]): Durability {
  return peers.some(({ durability }) => durability === undefined || durability === "async") ? "async" : "quorum";
}

/** The leader, or else the member with the most transactions. */
export function chooseSource(
  members: readonly (readonly [NodeId, Report])[],
): { readonly id: NodeId; readonly txid: bigint } | undefined {
  return members
    .flatMap(([id, { txid, isLeader }]) => (txid === null ? [] : [{ id, isLeader, txid: BigInt(txid) }]))
    .sort((a, b) => Number(b.isLeader) - Number(a.isLeader) || Number(b.txid - a.txid))[0];
}

function decideFounding(situation: Situation, all: readonly (readonly [NodeId, Report])[]): Step {
  const { id, own, silent, awaited, isGraceOver, isFirstStart } = situation;
  if (own.stage === "joining") return wait("a node of the cluster that it began to join");
  const reading = all.filter(([, { stage }]) => stage === "reading").map(([name]) => name);
  if (reading.length > 0) return wait(`${reading.join(", ")} to read an existing database`);
  const candidates = all.filter(([, { stage }]) => stage === "new");
  const best = Math.max(...candidates.map(([, report]) => weightOf(report)));
  const founders = candidates.filter(([, report]) => weightOf(report) === best);
  // A silent peer may have the only copy: it wrote with this node, whose disk was then lost. Only an operator can rule that out.
  const isRestore = best > CONTENT.rows;
  const mayLeaveOut = (peer: NodeId): boolean =>
    isGraceOver && (isRestore || (isFirstStart && !awaited.includes(peer)));
  const missing = silent.filter((peer) => !mayLeaveOut(peer));
  if (missing.length > 0) {
    const hint = isRestore || isFirstStart ? "" : FIRST_START_HINT;
    return wait(`${missing.join(", ")}, which may have a database${hint}`);
  }
  const digests = [...new Set(founders.map(([, { offer }]) => offer?.digest))];
  if (best >= CONTENT.rows && digests.length > 1) {
    const holders = (digest: Offer["digest"] | undefined): string =>
      founders.flatMap(([name, { offer }]) => (offer?.digest === digest ? [name] : [])).join(" and ");
    const copies = digests.map((digest) => `one on ${holders(digest)}`).join(", ");
    const names = founders.map(([name]) => name);
    return refuse(`The nodes have different databases: ${copies}. ${CHOOSE}`, names);
  }
  const founder = founders[0]?.[0];
  return founder === id ? { action: "found" } : wait(`${founder ?? ""} to found the cluster`);
}

function weightOf({ restoredAtMs, offer }: Report): number {
  return restoredAtMs > 0 ? CONTENT.rows + 1 : (offer?.content ?? CONTENT.nothing);
}

function namesOf({ members }: Cluster): string {
  return members
    .map(([id]) => id)
    .sort()
    .join(", ");
}

function wait(what: string): Step {
  return { action: "wait", reason: `This node has no data yet, and waits for ${what}.` };
}

function refuse(reason: string, awaited: readonly NodeId[] = []): Step {
  return { action: "refuse", reason, awaited };
}
