import type { Micros } from "../../../../trace/record.ts";
import type { Cluster } from "../cluster.ts";
import type { WorldView } from "./world-view.ts";

/** Rounding of milliseconds and the order of things at one instant. */
const SLACK: Micros = 20_000;

/**
 * Until when a member that last reached a quorum at `reached` may go on believing in one: the detector's window of 1.5·ET, the
 * next ping and the next poll. After a pause of its own it holds what it believed for one more window.
 *
 * An answer that was under way when the links were cut arrives and is evidence all the same. No detector takes one that is older than
 * its window, so that is how late the last one can be where something held messages up; elsewhere it is two ways through the network.
 *
 * @param bound The scenario's bound for window, ping and poll together, where it states one.
 * @param latency The longest way of a message without any fault. Default 0: within the slack of rounding.
 */
export function blindUntil(options: {
  cluster: Cluster;
  world: WorldView;
  member: number;
  reached: Micros;
  bound?: (own: Micros) => Micros;
  latency?: Micros;
}): Micros {
  const { cluster, world, member, reached, latency = 0 } = options;
  const { electionTimeoutMs, heartbeatMs, pollMs } = cluster.of(member);
  const windowMs = Math.ceil(electionTimeoutMs * 1.5);
  const window = world.longest(member, windowMs);
  const own = world.longest(member, windowMs + heartbeatMs + pollMs);
  const awake = world.runningSince(member);
  const held = awake > world.upSince(member) ? awake + window : awake;
  const isHeldUp = world.allCalmSince > reached - window;
  const lastEvidence = reached + (isHeldUp ? window : 2 * latency);
  return Math.max(lastEvidence, held) + (options.bound?.(own) ?? own) + SLACK;
}
