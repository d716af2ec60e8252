// A run gets one of two explanations. A service's shows requests and lines of code, and a cluster's shows nodes and their operations.
import type { Explanation } from "../../results/explanation.ts";
import { isProcessRecord } from "../../trace/process-ends.ts";
import type { Verdict } from "../../results/verdict.ts";
import { CRASH_RULES } from "../../results/findings.ts";
import { hasMessages } from "./broken-streams.ts";
import type { ClusterRun } from "./cluster-run.ts";
import { isPowerLoss } from "./power-losses.ts";
import type { Tenure } from "./roles.ts";
import { describeBackoff } from "./tcp-backoff.ts";
import { describeUnreadable } from "./unreadable.ts";

/** Rules that a service breaks by its own code, also during the failover of its database. */
const SERVICE_RULES = /^(requests-end|recovers|no-uncaught-exception|no-failed-exit|at-most-once|leads-to)/;

/** Rules that compare the states of several nodes. */
const SHARED_STATE_RULES = /^(at-most-one|nodes-agree|nodes-converge) /;

interface Failure {
  readonly verdict: Verdict;
  readonly service: Explanation | undefined;
  readonly leaders: readonly Tenure[];
}

export function isClusterFailure(run: ClusterRun, { verdict, service, leaders }: Failure): boolean {
  const { members } = run;
  const hasAnomaly = verdict.violation?.anomaly !== undefined;
  const hasLostPower = members.some((node) => run.statesOf(node).some(isPowerLoss));
  const isLoss = verdict.violation?.anomaly?.kind === "lost-write";
  const wasKilled = members.some((node) =>
    run.statesOf(node).some((state) => isProcessRecord(state) && state.fields["reason"] === "kill"),
  );
  if (hasLostPower && describeUnreadable(run) !== undefined) return true;
  // A single service has its lines of code to show, unless it has lost data in a stop.
  if (hasAnomaly && service?.pattern === undefined)
    return service === undefined || members.length > 1 || hasLostPower || (isLoss && wasKilled);
  if (isBeyondRequests(run, verdict, service)) return true;
  if (members.every((node) => run.isOwnCode(node)))
    return (hasAnomaly && members.length > 1) || members.some((node) => isMember(run, node) || isHub(run, node));

  const inCluster = members.filter((node) => isMember(run, node));
  if (service === undefined) return inCluster.length > 0 || hasLostPower;
  // Beside a database, one file in two groups is a service and its worker.
  const isReplica = (node: string): boolean => run.topology.listGroupPeers(node).length > 0;
  if (service.columns.some(({ node }) => isReplica(node))) return true;
  // The code of a service is not to blame for data that its database lost in a failover.
  const hasFailover = new Set(leaders.map(({ node }) => node)).size > 1 || run.discards.length > 0;
  const isCut = run.links.some(({ node, key }) => run.topology.listPeers(node).includes(key.slice("link>".length)));
  return (
    inCluster.some((node) => !run.isOwnCode(node)) &&
    (hasFailover || (isCut && service.pattern === undefined)) &&
    !SERVICE_RULES.test(verdict.checker)
  );
}

/** True for a failure that no request explains, because it lies in messages, in TCP, or in the states of several nodes. */
function isBeyondRequests(run: ClusterRun, { checker, violation }: Verdict, service: Explanation | undefined): boolean {
  const { pattern, rows = [] } = service ?? {};
  if (violation === undefined || (pattern !== undefined && pattern !== "effect-twice")) return false;
  const hasCalls = rows.some(({ type, number }) => type === "call" && number !== undefined);
  if (!hasCalls && hasMessages(run, violation.nodes) && !CRASH_RULES.includes(checker)) return true;
  if (pattern !== undefined || SERVICE_RULES.test(checker)) return false;
  const lacksFault = run.faults.length > 0 && !rows.some(({ type }) => type === "fault");
  if (SHARED_STATE_RULES.test(checker) && (!hasCalls || lacksFault)) return true;
  return !hasCalls && describeBackoff(violation, run) !== undefined;
}

/** True for a node that has peers, or that has a role which others have too. */
function isMember(run: ClusterRun, node: string): boolean {
  const hasRole = (one: string): boolean => run.statesOf(one).some(({ key }) => key === "role");
  return run.topology.listPeers(node).length > 0 || (hasRole(node) && run.members.filter(hasRole).length > 1);
}

/** True for a node that calls several nodes of one program, as a coordinator does, or a node that also calls it. */
function isHub(run: ClusterRun, node: string): boolean {
  const called = run.topology.listCalled(node);
  return called.some(
    (one) =>
      run.topology.listCalled(one).includes(node) ||
      called.some((other) => other !== one && run.topology.areAlike(one, other)),
  );
}
