import { LostLeadership } from "./lost-leadership.ts";
import type { Micros, StateRecord, TraceRecord } from "../../../../trace/record.ts";
import { rowReader, type RowHead, type RecordPlace } from "../../../../trace/rows.ts";
import { formatSeconds } from "../../../../text/units.ts";
import type { CheckerFold } from "../../../../lab/checkers/checker.ts";
import { blindUntil } from "../../group/views/blindness.ts";
import { intOf, textOf } from "../../../../lab/checkers/views/fields.ts";
import type { Deadline } from "../../../../lab/checkers/views/deadlines.ts";
import { PING, type Ping } from "../../group/views/layouts.ts";
import { QuorumReach } from "../../group/views/quorum-reach.ts";
import { CLAIMS, LEASES, WORLD, CLUSTER_TICKS } from "../../group/views/views.ts";
import { defineClusterRule, needsElection, type ClusterContext } from "../../group/rule.ts";
import { exposeToDelays, ON_TIME } from "../../group/assumptions.ts";
import type { Violation } from "../../../../results/verdict.ts";

/** Rounding of milliseconds and the order of things at one instant. */
const SLACK: Micros = 20_000;
/** Marks a claim that a node has not received. */
const NOT_RECEIVED = -Infinity;

interface Watched {
  /** The pair of standing claims it knows, and since when; `""` for none. */
  pair: string;
  readonly pairDue: Deadline;
  pairSince: Micros;
  /** When its current time for a report began. */
  pairAskedAt: Micros;
  readonly quorumDue: Deadline;
  readonly staleDue: Deadline;
  /** When it last reported two leaders, and stale leadership of any other kind. */
  reportedDual: Micros;
  reportedStale: Micros;
  /** The pair of its last report. Another one may come and go between two polls, which needs no new report. */
  reportedPair: string;
  leaseEnd: Micros;
}

/**
 * Checks three claims. A node that has not reached a quorum, both ways, for longer than the detector's window must not
 * claim one. A leader beyond the end of its lease must have detected that. A node that received two standing leader
 * claims must report them. A claim stands until its claimant makes another, so a leader that fell silent still counts.
 */
export const detectorTruth = defineClusterRule("detector-truth", {
  invariant: "I17",
  title: "The detector's reports are correct",
  headline: "The split-brain detector gave a wrong report",
  rule: "A node that is cut off stops claiming a quorum within 1.5 election timeouts and one round trip.",
  details: [
    "A node also reports when its lease ends, and when it sees a second leader.",
    "With an election other than Raft, a node stops leading once its detector has found a split brain.",
  ],
  takesBound: true,
  assumptions: [ON_TIME],
  triggers: [
    "state:quorum",
    "state:coordinator",
    "state:role",
    "state:lease",
    "point:raft.transfer",
    "point:raft.config",
    "state:process",
    "delivered:detector.ping",
    "point:stale-leadership",
  ],
  premises(run, cluster) {
    if (!cluster.isService) return needsElection(run, cluster);
    return cluster.has("watch") ? undefined : "no SplitBrainDetector watches a fence";
  },
  create: (context) =>
    context.cluster.isService && !context.cluster.has("raft")
      ? new LostLeadership(context)
      : new DetectorTruth(context),
});

class DetectorTruth implements CheckerFold {
  readonly #context: ClusterContext;
  readonly #claims;
  readonly #leases;
  readonly #world;
  readonly #quorums;
  readonly #nodes: readonly Watched[];
  /**
   * Claims known to each node (row): the last claim of every member from its pings, and the node's own; see {@link
   * claimOf}.
   */
  readonly #reported: Float64Array;
  readonly rowReaders = [rowReader(PING, (head, row) => this.#onPing(head, row))];

  constructor(context: ClusterContext) {
    const { views, cluster } = context;
    this.#context = context;
    this.#claims = views.of(CLAIMS);
    this.#leases = views.of(LEASES);
    this.#world = views.of(WORLD);
    this.#quorums = new QuorumReach(context);
    this.#reported = new Float64Array(cluster.size * cluster.size).fill(NOT_RECEIVED);
    this.#nodes = cluster.ids.map((_, member) => ({
      pair: "",
      pairSince: 0,
      pairAskedAt: 0,
      pairDue: views.timetable(CLUSTER_TICKS).create((due) => this.#pairUnreported(member, due)),
      quorumDue: views.timetable(CLUSTER_TICKS).create((due) => this.#quorumPassed(member, due)),
      staleDue: views.timetable(CLUSTER_TICKS).create((due) => this.#staleUnreported(member, due)),
      reportedDual: -1,
      reportedStale: -1,
      reportedPair: "",
      leaseEnd: -1,
    }));
    this.#world.watch({ after: (time) => this.#nodes.forEach((_, member) => this.#armQuorum(member, time)) });
  }

  on(record: TraceRecord): void {
    const member = this.#context.cluster.number(record.node);
    const node = this.#nodes[member];
    if (node === undefined) return;
    if (record.kind === "point" && record.name === "raft.config") this.#armQuorum(member, record.time);
    else if (record.kind === "point") {
      if (record.name === "raft.transfer") {
        // Its lease was not lost but given up, with the leadership: nothing is stale until it has another.
        node.staleDue.cancel();
        return;
      }
      if (textOf(record.fields["reason"]) === "dual-leader") {
        node.reportedDual = record.time;
        node.reportedPair = node.pair;
      }
      node.reportedStale = record.time;
    } else if (record.kind === "state") this.#onState(member, node, record);
  }

  #onState(member: number, node: Watched, record: StateRecord): void {
    const { cluster } = this.#context;
    switch (record.key) {
      case "process":
        if (record.origin !== "world") return;
        // After a stop or a pause, the full time limit applies again.
        node.staleDue.cancel();
        if (record.value === "down") {
          node.reportedPair = "";
          this.#reported.fill(NOT_RECEIVED, member * cluster.size, (member + 1) * cluster.size);
          this.#notePair(member, node, record.time);
        } else if (record.value === "up" && node.pair !== "") this.#armPair(member, node, record.time);
        return;
      case "coordinator":
        return;
      case "quorum":
        // In a service, this state is the program's own, with any meaning.
        if (cluster.isService) return;
        if (record.value === "yes") this.#quorumClaimed(member, record);
        this.#armQuorum(member, record.time);
        return;
      case "role":
        this.#reported[member * cluster.size + member] = claimOf(
          intOf(record.fields["term"]),
          record.value === "leader",
        );
        this.#notePair(member, node, record.time);
        if (record.value !== "leader") node.staleDue.cancel();
        return;
      default:
        if (record.value !== "valid") return;
        node.leaseEnd = this.#leases.deadline(member);
        node.staleDue.arm(node.leaseEnd + SLACK);
    }
  }

  // ---- quorum ---------------------------------------------------------------------------------------------------

  #blindUntil(member: number, reached: Micros): Micros {
    const { cluster, run } = this.#context;
    const bound = (own: Micros): Micros => this.#context.bound(own);
    return blindUntil({
      cluster,
      world: this.#world,
      member,
      reached,
      bound,
      latency: run.network?.latencyUsHigh ?? 0,
    });
  }

  #quorumClaimed(member: number, record: StateRecord): void {
    this.#context.judged();
    const reached = this.#quorums.last(member, record.time);
    if (record.time > this.#blindUntil(member, reached))
      this.#context.violated(this.#describeFalseQuorum(member, record, reached));
  }

  #armQuorum(member: number, time: Micros): void {
    const due = this.#nodes[member]?.quorumDue;
    const isClaimed = this.#claims.value(member, "quorum") === "yes" && !this.#context.cluster.isService;
    if (!isClaimed || !this.#world.isRunning(member)) due?.cancel();
    // A claim that was tolerated during a fault is judged again after it.
    else due?.arm(Math.max(this.#blindUntil(member, this.#quorums.last(member, time)), time + 1));
  }

  #quorumPassed(member: number, due: Micros): void {
    const reached = this.#quorums.last(member, due);
    // It reaches a quorum: asked again at the next change of the world.
    if (this.#blindUntil(member, reached) > due) return;
    this.#context.judged();
    const place = { id: this.#claims.record(member, "quorum"), time: due, node: this.#context.cluster.id(member) };
    this.#context.violated(this.#describeFalseQuorum(member, place, reached), exposeToDelays(place.node));
  }

  #describeFalseQuorum(member: number, { id, time, node }: RecordPlace, reached: Micros): Violation {
    return {
      record: id,
      time,
      nodes: [node],
      message: `${node} claims a quorum at ${formatSeconds(time)}, but its links and peers have allowed it none since ${formatSeconds(reached)}`,
      expected: `quorum=no by ${formatSeconds(this.#blindUntil(member, reached))}`,
      observed: "quorum=yes",
    };
  }

  // ---- a stale leader -------------------------------------------------------------------------------------------

  #staleUnreported(member: number, due: Micros): void {
    const node = this.#nodes[member] as Watched;
    if (!this.#claims.isLeader(member) || this.#claims.value(member, "coordinator") !== "healthy") {
      if (node.reportedStale >= node.leaseEnd - SLACK) this.#context.judged();
      return;
    }
    // It has only just started or woken up, and its time to react is not over.
    const runningSince = this.#world.runningSince(member);
    if (runningSince >= node.leaseEnd - SLACK && this.#world.calmSince(member) < node.leaseEnd - SLACK) return;
    this.#context.judged();
    const id = this.#context.cluster.id(member);
    const term = String(this.#claims.term[member]);
    const violation = {
      record: this.#claims.record(member, "role"),
      time: due,
      nodes: [id],
      message: `${id} still leads term ${term} at ${formatSeconds(due)}, but its lease ended at ${formatSeconds(node.leaseEnd)} and nothing has detected it`,
      expected: "a report that it leads without a quorum, when its lease ends",
      observed: "no detection, coordinator=healthy",
    };
    this.#context.violated(violation, exposeToDelays(id, node.leaseEnd - SLACK));
  }

  // ---- two leaders ----------------------------------------------------------------------------------------------

  #onPing({ member, time, peerMember: from }: RowHead, { term, leads }: Ping): void {
    const { cluster } = this.#context;
    if (from < 0 || typeof leads !== "boolean") return;
    const cell = member * cluster.size + from;
    const known = this.#reported[cell] as number;
    const claim = claimOf(term, leads);
    if (claim === known || termOf(claim) < termOf(known)) return;
    this.#reported[cell] = claim;
    if (leadsIn(known) || leads) this.#notePair(member, this.#nodes[member] as Watched, time);
  }

  #notePair(member: number, node: Watched, time: Micros): void {
    const { size } = this.#context.cluster;
    const reported = this.#reported.subarray(member * size, (member + 1) * size);
    let first = -1;
    let last = -1;
    for (let other = 0; other < size; other++) {
      const claim = reported[other] as number;
      if (!leadsIn(claim)) continue;
      if (first < 0 || claim < (reported[first] as number)) first = other;
      if (last < 0 || claim >= (reported[last] as number)) last = other;
    }
    const pair = first === last ? "" : `${this.#name(first, reported)} and ${this.#name(last, reported)}`;
    if (pair === node.pair) return;
    node.pair = pair;
    node.pairSince = time;
    if (pair === "") node.pairDue.cancel();
    else this.#armPair(member, node, time);
  }

  #armPair(member: number, node: Watched, time: Micros): void {
    node.pairAskedAt = time;
    node.pairDue.arm(time + this.#world.longest(member, 2 * this.#context.cluster.of(member).pollMs) + SLACK);
  }

  #name(member: number, reported: Float64Array): string {
    return `${this.#context.cluster.id(member)} (term ${termOf(reported[member] as number)})`;
  }

  #pairUnreported(member: number, due: Micros): void {
    const node = this.#nodes[member] as Watched;
    // Without a coordinator's word it is still starting. After a pause, its time begins again.
    if (!this.#world.isRunning(member) || this.#claims.value(member, "coordinator") === "") return;
    this.#context.judged();
    if (node.reportedDual >= node.pairSince || node.reportedPair === node.pair) return;
    const id = this.#context.cluster.id(member);
    const violation = {
      record: this.#claims.record(member, "role"),
      time: due,
      nodes: [id],
      message: `${id} has known the leadership claims of ${node.pair} since ${formatSeconds(node.pairSince)}, but has not reported them by ${formatSeconds(due)}`,
      expected: `stale-leadership with reason dual-leader by ${formatSeconds(due)}`,
      observed: "no report",
    };
    this.#context.violated(violation, exposeToDelays(id, node.pairAskedAt));
    // If a fault explains that, the report is still due after it.
    this.#armPair(member, node, due);
  }
}

/** A claim as one number, so that those of all pairs are one flat array: twice its term, and one more when its claimant leads. */
function claimOf(term: number, leads: boolean): number {
  return 2 * term + (leads ? 1 : 0);
}
function termOf(claim: number): number {
  return Math.floor(claim / 2);
}
function leadsIn(claim: number): boolean {
  return claim !== NOT_RECEIVED && claim !== 2 * termOf(claim);
}
