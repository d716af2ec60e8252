// The time that faults took from calls. It excuses a failure only if a caller gave up.
import type { Micros } from "../../../trace/record.ts";
import type { StartedFault } from "./fault-log.ts";
import type { Peers } from "./peers.ts";
import type { Exchange } from "./tasks.ts";

/** Time for which a stalled call or holder may leave a queue behind. */
export const BACKLOG: Micros = 5_000_000;
/** Faults must have taken this share of a wait to explain that it was too long. */
const SHARE_MIN = 0.1;

/** Time that one fault took. */
export interface Delay {
  readonly fault: StartedFault;
  readonly length: Micros;
}

export function sumDelays(delays: readonly Delay[]): Micros {
  return delays.reduce((sum, { length }) => sum + length, 0);
}

export function explainsWait(delays: readonly Delay[], wait: Micros, share = SHARE_MIN): boolean {
  return delays.length > 0 && sumDelays(delays) >= wait * share;
}

/** Time in an interval for which faults stalled a node itself. */
export function measureStall(faults: readonly StartedFault[], node: string, from: Micros, to: Micros): Delay[] {
  return faults.flatMap((fault) => {
    const length = fault.harm === "delays" && fault.isOnNode(node) ? fault.measureOverlap(from, to) : 0;
    return length > 0 ? { fault, length } : [];
  });
}

/** The faults that had an effect, and the connections by which they reach other nodes. */
export interface Surroundings {
  readonly faults: readonly StartedFault[];
  readonly peers: Peers;
}

/** Time that faults took from an exchange up to `now`: on its link, at its server, at the holder of a lock, and in the server's own calls. */
export function measureDelays(surroundings: Surroundings, exchange: Exchange, now: Micros): Delay[] {
  const { faults, peers } = surroundings;
  const { from, to, begunAt, call, served, repliedAt = now } = exchange;
  const end = Math.min(now, repliedAt, call?.lost?.time ?? now);
  const receivedAt = Math.min(end, call?.received?.time ?? end);
  const answeredAt = Math.min(end, call?.answered?.time ?? end);
  const holder = call?.waited?.holder;
  const rivals = call?.waited === undefined ? [] : peers.listCallers(to);
  const own = faults.flatMap((fault) => {
    // A lost segment is sent again some time after the fault, so all of its way counts.
    const measureWay = (start: Micros, stop: Micros): Micros =>
      fault.measureOverlap(start, stop) >= 0 ? stop - start : 0;
    let length = 0;
    if (fault.isOnLink(from, to)) length = measureWay(begunAt, receivedAt) + measureWay(answeredAt, end);
    // An answer behind a held one has no record yet.
    const isHeld = fault.isAtStep && fault.harm === "delays" && fault.isOnLink(from, to);
    if (isHeld) length = Math.max(length, fault.measureOverlap(begunAt, end));
    if (holder !== undefined && (fault.isOnLink(holder.from, to) || fault.isOnNode(holder.from)))
      length = Math.max(length, measureWay(begunAt, answeredAt));
    // The holder may itself wait for a lock or for another server, and the lock may pass to another caller.
    if (!fault.isMild && !fault.isOfClocks && rivals.some((rival) => peers.isBehind(rival, fault)))
      length = Math.max(length, fault.measureOverlap(receivedAt, answeredAt));
    return length > 0 ? { fault, length } : [];
  });
  const nested = (served?.exchanges ?? []).filter((one) => one.begunAt > begunAt && one.begunAt < answeredAt);
  return [
    ...own,
    ...measureStall(faults, to, begunAt, end),
    ...nested.flatMap((one) => measureDelays(surroundings, one, answeredAt)),
  ];
}
