import type { Micros, PointRecord, TraceRecord } from "../../../../trace/record.ts";
import { formatSeconds } from "../../../../text/units.ts";
import type { CheckerFold } from "../../../../lab/checkers/checker.ts";
import { LeaseHolderStops, STORE_TRIGGERS } from "./lease-holder-stops.ts";
import type { Deadline } from "../../../../lab/checkers/views/deadlines.ts";
import { intOf } from "../../../../lab/checkers/views/fields.ts";
import { QuorumReach } from "../../group/views/quorum-reach.ts";
import { CLAIMS, WORLD, CLUSTER_TICKS } from "../../group/views/views.ts";
import { RAFT_OVER_SOCKETS } from "../../raft/visible-steps.ts";
import { defineClusterRule, needsDatabase, needsElection, type ClusterContext } from "../../group/rule.ts";
import { exposeToDelays, ON_TIME } from "../../group/assumptions.ts";
import type { Violation } from "../../../../results/verdict.ts";
import type { RecordPlace } from "../../../../trace/rows.ts";

const FENCE_LATENCY: Micros = 250_000;
/** From the end of a lease to the word that says so. */
const GRACE: Micros = 20_000;

/**
 * The last moment at which a member had reached a quorum, both ways, is where its last lease can begin; whatever its gate lets in
 * later than one lease after it was let in without a quorum. A pause delays the node's word, not what its gate may do afterwards.
 */
export const cutOffLeaderStops = defineClusterRule("cut-off-leader-stops", {
  invariant: "I42",
  unexercised: "no leader was cut off",
  title: "A cut-off leader stops writing",
  headline: "A leader kept writing after it was cut off",
  rule: "A leader stops accepting writes at most one lease after it last reached a quorum.",
  details: [
    "With leases off, the limit is two election timeouts, plus one poll period, plus 250 ms.",
    "If the lease comes from a store such as Redis, the time starts at the last request that the store answered.",
  ],
  takesBound: true,
  assumptions: [ON_TIME],
  triggers: ["state:writable", "point:store.accept", "point:fence.pass", "point:raft.config", ...STORE_TRIGGERS],
  premises(run, cluster) {
    if (!cluster.isService || !cluster.has("watch"))
      return needsDatabase(run, cluster) ?? (cluster.isStatic ? "the primary is designated, not elected" : undefined);
    // The program's own transport may take another way than the direct link.
    return needsElection(run, cluster) ?? (cluster.seesRaftMessages ? undefined : RAFT_OVER_SOCKETS);
  },
  create: (context) => (context.cluster.isLeased ? new LeaseHolderStops(context) : new CutOffLeaderStops(context)),
});

class CutOffLeaderStops implements CheckerFold {
  readonly #context: ClusterContext;
  readonly #world;
  readonly #quorums;
  readonly #claims;
  readonly #deadlines: readonly Deadline[];
  /** Per member: the moment of its last reach for which this incident was judged. */
  readonly #judgedAt: Float64Array;

  constructor(context: ClusterContext) {
    const { views, cluster } = context;
    this.#context = context;
    this.#world = views.of(WORLD);
    this.#quorums = new QuorumReach(context);
    this.#claims = views.of(CLAIMS);
    this.#deadlines = cluster.ids.map((_, member) =>
      context.awaits(
        views.timetable(CLUSTER_TICKS).create((due) => this.#stillWritable(member, due)),
        "a leader without a quorum to stop writing",
      ),
    );
    this.#judgedAt = new Float64Array(cluster.size).fill(-1);
    this.#world.watch({ after: (time, members) => members.forEach((member) => this.#arm(member, time)) });
  }

  on(record: TraceRecord): void {
    const member = this.#context.cluster.number(record.node);
    if (member < 0) return;
    if (record.kind === "point" && record.name !== "raft.config") this.#onAccept(member, record);
    else if (record.kind === "point" || record.kind === "state") this.#arm(member, record.time);
  }

  /** Maximum time for further writes after a member last reached a quorum. */
  #limit(member: number): Micros {
    const { cluster } = this.#context;
    if (cluster.usesLeases) return this.#context.bound(this.#world.longest(member, cluster.of(member).leaseMs + 1));
    return this.#context.bound(2 * cluster.electionTimeout + cluster.poll + FENCE_LATENCY);
  }

  #onAccept(member: number, record: PointRecord): void {
    const reached = this.#quorums.last(member, record.time);
    if (reached === record.time || reached === Infinity) return;
    // Compat has no clock in its gate: what a paused node missed it may still do until it has run for as long as the bound.
    const from = this.#context.cluster.usesLeases ? reached : Math.max(reached, this.#world.runningSince(member));
    const until = from + this.#limit(member);
    this.#judge(member, reached);
    if (record.time <= until) return;
    const what = `accepted a write of epoch ${intOf(record.fields["epoch"])}`;
    this.#context.violated(this.#describe(record, { reached, until, what }));
  }

  #arm(member: number, time: Micros): void {
    const deadline = this.#deadlines[member];
    const reached = this.#quorums.last(member, time);
    const isCutOff = !this.#quorums.isReached(member, time);
    if (isCutOff && this.#claims.value(member, "writable") === "yes" && this.#world.isRunning(member)) {
      const due = Math.max(reached + this.#limit(member), this.#world.runningSince(member)) + GRACE;
      // A node that was tolerated during a fault is judged again after it.
      deadline?.arm(due > time ? due : time + GRACE);
      return;
    }
    deadline?.cancel();
    // It stopped by its own word before the deadline: that is what is asked of it.
    const hasStopped =
      this.#claims.value(member, "writable") === "no" && this.#claims.since(member, "writable") === time;
    if (isCutOff && hasStopped && time - reached <= this.#limit(member) + GRACE) this.#judge(member, reached);
  }

  #stillWritable(member: number, due: Micros): void {
    const reached = this.#quorums.last(member, due);
    this.#judge(member, reached);
    const place = { id: this.#claims.record(member, "writable"), time: due, node: this.#context.cluster.id(member) };
    const violation = this.#describe(place, { reached, until: due, what: "still says writable=yes" });
    this.#context.violated(violation, exposeToDelays(place.node));
  }

  #judge(member: number, reached: Micros): void {
    if (this.#judgedAt[member] === reached) return;
    this.#judgedAt[member] = reached;
    this.#context.judged();
  }

  #describe({ id, time, node }: RecordPlace, late: { reached: Micros; until: Micros; what: string }): Violation {
    return {
      record: id,
      time,
      nodes: [node],
      message: `${node} ${late.what} at ${formatSeconds(time)}, but it last reached a quorum at ${formatSeconds(late.reached)}`,
      expected: `no write after ${formatSeconds(late.until)}`,
      observed: late.what,
    };
  }
}
