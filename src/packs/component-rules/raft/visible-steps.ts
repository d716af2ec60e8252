import type { ClusterContext } from "../group/rule.ts";

/** A message may wait in a queue or a socket at either end, also with `TcpTransport`. So its bytes do not tell when Raft acted. */
export const RAFT_OVER_SOCKETS = "Raft's messages travel over sockets, which hide when Raft sends and handles them";

/**
 * True if the single steps of Raft can be judged: the members run this package's Raft, and its messages are in the records.
 *
 * @param part  The steps, for the report if they cannot.
 */
export function seesRaftSteps(context: ClusterContext, part: string): boolean {
  const { cluster } = context;
  // Such a database has no Raft, so nothing is left unchecked.
  if (!cluster.has("raft") && (cluster.isLeased || cluster.isStatic)) return false;
  if (!cluster.has("raft")) context.unchecked(`${part}, because not every node runs Faultline's RaftNode`);
  else if (!cluster.seesRaftMessages) context.unchecked(`${part}, because ${RAFT_OVER_SOCKETS}`);
  return cluster.has("raft") && cluster.seesRaftMessages;
}
