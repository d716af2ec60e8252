import type { RecordId } from "../../trace/record.ts";
import type { Trace } from "../../trace/trace.ts";
import { DELIVERED, DROPPED, familyAt, faultOf, kindAt, nameAt, nodeAt, subjectAt } from "./columns.ts";

/** A moment at which a node may have acted because messages were missing. */
export interface Moment {
  readonly node: string;
  /** The record that the absence explains. */
  readonly explains: RecordId;
  /** Last record of the moment. */
  readonly at: RecordId;
  /** Only drops after this record count; −1 for those since the link's last delivery. */
  readonly since: RecordId;
  /** Protocol whose drops are preferred: a message type up to the dot; `""` for none. */
  readonly family: string;
}

/** Messages of one link that did not arrive. */
export interface LossBurst {
  readonly moment: Moment;
  /** The last of them. */
  readonly drop: RecordId;
  /** Number of lost messages in a row. */
  readonly count: number;
  /** True if the node of that moment was the receiver; false if it was the sender. */
  readonly isToNode: boolean;
}

interface Link {
  readonly from: number;
  readonly to: number;
  /** The last drop of each type of message. */
  readonly drops: Map<number, RecordId>;
  lastDrop: RecordId;
  lastDelivery: RecordId;
  /** Drops since the last delivery. */
  count: number;
}

/**
 * Finds, for each moment, the links of its node that were losing messages. Drops by a fault come first, then inbound
 * ones, then the latest. It takes one pass over the records for any number of moments.
 */
export function findLossBursts(trace: Trace, moments: readonly Moment[]): LossBurst[] {
  const ordered = [...moments].sort((a, b) => a.at - b.at || a.explains - b.explains);
  const links = new Map<number, Link>();
  const numbers = new Map(trace.strings.map((text, number) => [text, number]));
  const found: LossBurst[] = [];
  let id = 0;
  for (const moment of ordered) {
    for (; id <= moment.at; id++) {
      const kind = kindAt(trace, id);
      if (kind === DELIVERED || kind === DROPPED) note(trace, id, kind === DROPPED, links);
    }
    found.push(...findMomentBursts(trace, moment, links, numbers.get(moment.node) ?? -1));
  }
  return found;
}

function note(trace: Trace, id: RecordId, isDrop: boolean, links: Map<number, Link>): void {
  const from = subjectAt(trace, id);
  const to = nodeAt(trace, id);
  const key = from * 4_194_304 + to;
  let link = links.get(key);
  if (link === undefined)
    links.set(key, (link = { from, to, drops: new Map(), lastDrop: -1, lastDelivery: -1, count: 0 }));
  if (isDrop) {
    link.lastDrop = id;
    link.drops.set(nameAt(trace, id), id);
    link.count++;
  } else {
    link.lastDelivery = id;
    link.count = 0;
  }
}

function findMomentBursts(trace: Trace, moment: Moment, links: ReadonlyMap<number, Link>, node: number): LossBurst[] {
  const bursts: LossBurst[] = [];
  for (const link of links.values()) {
    const { from, to, lastDrop, lastDelivery, count } = link;
    if (from !== node && to !== node) continue;
    const since = moment.since < 0 ? lastDelivery : moment.since;
    if (lastDrop <= since) continue;
    const drop = selectDrop(trace, link, moment.family, since);
    bursts.push({ moment, drop, count: Math.max(1, count), isToNode: to === node });
  }
  const isTaken = (one: LossBurst): number => (faultOf(trace, one.drop) === "" ? 1 : 0);
  return bursts.sort((a, b) => isTaken(a) - isTaken(b) || Number(b.isToNode) - Number(a.isToNode) || b.drop - a.drop);
}

/** The last drop of the given protocol on a link, or else its last drop. */
function selectDrop(trace: Trace, link: Link, family: string, since: RecordId): RecordId {
  let selected = -1;
  for (const drop of link.drops.values())
    if (drop > since && drop > selected && familyAt(trace, drop) === family) selected = drop;
  return selected < 0 ? link.lastDrop : selected;
}
