import type { ConflictResolutionPort, ConflictResolutionStrategy, FailoverPort } from "../../ports/split-brain.ts";
import { requireBoolean, requireRole } from "../../ports/port-answer.ts";

export interface ResolutionOptions {
  readonly resolver: ConflictResolutionPort;
  readonly failover: FailoverPort;
  readonly strategy: ConflictResolutionStrategy;
  /** True for the current attempt. An abandoned attempt takes no further step, because the node may lead again. */
  readonly isCurrent: () => boolean;
}

/** Result of an attempt. */
export interface ResolutionOutcome {
  /** Reason of a failure; `undefined` when the node is fenced, demoted and a replica. */
  readonly failure?: string;
  /** True if the node may still write or lead. A fenced node whose election does not answer is not dangerous. */
  readonly isDangerous: boolean;
}

/**
 * Fences, applies the strategy, demotes, and makes the node a replica, in this order. The later steps run even if one
 * fails. Never rejects; the write gate is closed before the first await.
 */
export async function resolveOnce(options: ResolutionOptions): Promise<ResolutionOutcome> {
  const { resolver, failover, strategy, isCurrent } = options;
  const own: unknown[] = [];
  const election: unknown[] = [];
  const attempt = async (errors: unknown[], step: () => unknown): Promise<void> => {
    if (!isCurrent()) return;
    try {
      await step();
    } catch (error) {
      errors.push(error);
    }
  };
  await attempt(own, () => resolver.fenceWriteAccess());
  await attempt(own, () => resolver.applyResolutionStrategy(strategy));
  await attempt(election, () => failover.leaderElection.demoteFromLeader());
  await attempt(election, () => failover.coordinateTransition());
  const stillLeads = election.length === 0 && leadsStill(failover, election);
  const errors = [...own, ...election];
  if (errors.length === 0 && !stillLeads) return { isDangerous: false };
  return {
    failure: errors.length === 0 ? "still the leader after the demotion" : String(errors[0]),
    isDangerous: own.length > 0 || stillLeads,
  };
}

function leadsStill(failover: FailoverPort, errors: unknown[]): boolean {
  try {
    const isElected = requireBoolean("isLeaderElected()", failover.leaderElection.isLeaderElected());
    return requireRole("state", failover.state) === "primary" || isElected;
  } catch (error) {
    errors.push(error);
    return false;
  }
}
