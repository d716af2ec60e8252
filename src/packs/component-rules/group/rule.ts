// Rules about the members of a replicated group. Their context has the group's settings.
import {
  completeFold,
  defineChecker,
  type Checker,
  type CheckerContext,
  type CheckerFold,
  type CheckerOptions,
} from "../../../lab/checkers/checker.ts";
import type { RunFacts } from "../../../lab/checkers/facts.ts";
import type { PointRecord } from "../../../trace/record.ts";
import { SERVER_LOSSES } from "../lock/server-losses.ts";
import { ANNOUNCED } from "./announced/announced-view.ts";
import { clusterOf, type Cluster } from "./cluster.ts";
import { byCluster } from "./scopes.ts";

export interface ClusterContext extends CheckerContext {
  readonly cluster: Cluster;
}

export interface ClusterRuleOptions<Context = ClusterContext> extends Omit<CheckerOptions, "premises" | "create"> {
  /**
   * It counts the voters as the group is founded, each alike. A group with weights it cannot judge at all; of one that changes it judges
   * what was before, and its verdict says so.
   */
  readonly countsVoters?: boolean;
  /** Why this run has no subject for the rule (its configuration is of another kind); `undefined` when it has one. */
  premises?(run: RunFacts, cluster: Cluster): string | undefined;
  create(context: Context): CheckerFold;
}

/** Records of a Raft member. */
export const RAFT = ["point:raft.*", "sent:raft.*"];
/** Records of a node of a replicated database. */
export const DATABASE = [
  "state:coordinator",
  "state:coordinator>*",
  "state:fence",
  "state:fence>*",
  "point:store.*",
  "point:repl.*",
  "sent:detector.*",
];

export { clusterOf };

/** A node's log holds another configuration than the founding one, or held one; a member has lost its disk, and with it its vote. */
const GROUP_CHANGES = ["point:raft.config", "point:disk.lost", "point:raft.census"];

/** Defines a rule that judges each cluster by itself, and in it each instance of the components. Without `needs` it needs a replicated database. */
export function defineClusterRule(name: string, options: ClusterRuleOptions): Checker {
  const checker = toChecker(name, { needs: DATABASE, scopes: byCluster, ...options });
  return { ...checker, create: (context) => judgeInstances(checker, context) };
}

function judgeInstances(checker: Checker, context: CheckerContext): CheckerFold {
  const { name, triggers, assumptions = [] } = checker;
  if (assumptions.length > 0) context.views.of(SERVER_LOSSES);
  const announced = context.views.of(ANNOUNCED);
  announced.add({
    context,
    triggers,
    assumptions,
    start: (own) => checker.create(own),
    hasTimeLimit: checker.takesBound === true,
    isAboutRaft: name === "election-safety",
  });
  // The view passes the records to the rule's part for each instance.
  return { ownTriggers: [], on: () => undefined, end: (endTime) => announced.end(endTime) };
}

/** Adapts a rule that takes the cluster to one that the engine runs. */
export function toChecker(name: string, options: ClusterRuleOptions): Checker {
  // eslint-disable-next-line @typescript-eslint/unbound-method -- Only left out of `common`.
  const { premises: _, countsVoters = false, ...common } = options;
  return defineChecker(name, {
    ...common,
    triggers: countsVoters ? [...options.triggers, ...GROUP_CHANGES] : options.triggers,
    create(base) {
      const cluster = clusterOf(base.views);
      const hasWeights = countsVoters && cluster.isWeighted;
      const reason = hasWeights ? "the voters have weights" : options.premises?.(base.run, cluster);
      if (reason !== undefined) {
        base.notApplicable(reason);
        return { on: () => undefined };
      }
      const context = Object.assign({}, base, { cluster });
      const fold = completeFold(name, options.create(context));
      return countsVoters ? untilGroupChanges(fold, context) : fold;
    },
  });
}

function untilGroupChanges(fold: CheckerFold, context: ClusterContext): CheckerFold {
  return {
    rowReaders: fold.rowReaders ?? [],
    ...(fold.onMessage === undefined ? {} : { onMessage: fold.onMessage.bind(fold) }),
    end: (endTime) => fold.end?.(endTime),
    on(record) {
      if (record.kind !== "point" || !GROUP_CHANGES.includes(`point:${record.name}`)) fold.on(record);
      else if (isGroupChange(record) && context.cluster.number(record.node) >= 0)
        context.stopAt(record.time, "the members of the group changed");
    },
  };
}

function isGroupChange({ name, fields }: PointRecord): boolean {
  return name === "raft.config" || fields["what"] === "wipe";
}

/** Premise of rules about leaders that voters elect. */
export function needsElection(_run: RunFacts, cluster: Cluster): string | undefined {
  if (cluster.isService && !cluster.has("raft")) return "no Raft group elects the leader";
  if (cluster.isLeased) return "the lease of a store decides who leads, no votes";
  return cluster.isStatic ? "the primary is designated, not elected" : undefined;
}

/** Premise of rules about the store and the clients of a replicated database. */
export function needsDatabase(_run: RunFacts, cluster: Cluster): string | undefined {
  return cluster.has("database") ? undefined : "no node publishes the event database.config";
}

/** Premise of rules about what clients may see: one disk's word is not a quorum's. */
export function needsQuorum(_run: RunFacts, cluster: Cluster): string | undefined {
  return cluster.isAsync ? "one disk is enough here (durability: async)" : undefined;
}
