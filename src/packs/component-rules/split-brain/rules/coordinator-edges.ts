import type { Micros, PointRecord, StateRecord, TraceRecord } from "../../../../trace/record.ts";
import { rowReader, type RecordPlace, type RowHead } from "../../../../trace/rows.ts";
import { formatSeconds } from "../../../../text/units.ts";
import type { CheckerFold } from "../../../../lab/checkers/checker.ts";
import { blindUntil } from "../../group/views/blindness.ts";
import { textOf } from "../../../../lab/checkers/views/fields.ts";
import { LEADER_MESSAGE, type TermMessage } from "../../group/views/layouts.ts";
import { CLAIMS, GROUP, LOGS, MARKERS, WORLD, CLUSTER_TICKS } from "../../group/views/views.ts";
import { defineClusterRule, type ClusterContext } from "../../group/rule.ts";
import { Reintegrations } from "../steps/reintegrations.ts";
import { exposeToDelays, ON_TIME } from "../../group/assumptions.ts";

const EDGES = new Set([
  "healthy>split_brain_detected",
  "split_brain_detected>resolved",
  "split_brain_detected>failed",
  "failed>resolved",
  "resolved>healthy",
]);

/** One resolution of one node, from its detection on. */
interface Resolution {
  state: string;
  since: Micros;
  record: number;
  /** Record whose handling detected; what the coordinator itself does in the same breath has the same cause. */
  cause: number;
  wasLeader: boolean;
  hasFenceStep: boolean;
  isFenceSettled: boolean;
  /** Highest term in which the node sent as leader. */
  ledTerm: number;
  /** When it last said itself that it had no quorum; −1 for never in this incarnation. */
  lackedQuorum: Micros;
  /** Up to when its links surely kept it from knowing a quorum. */
  cutUntil: Micros;
  /** Commit index at its last return to healthy; its log must agree up to here. */
  reconciledTo: number;
}

/**
 * RESOLVED is held against disk, messages and role; HEALTHY against links: a node that had not reached a quorum for longer than
 * its detector may go on believing in one cannot have seen a quorum for 2·ET.
 */
export const coordinatorEdges = defineClusterRule("coordinator-edges", {
  invariant: "I16",
  title: "Split-brain is resolved in order",
  headline: "A split brain was resolved in the wrong order",
  rule: "The split-brain coordinator makes only permitted changes of state.",
  details: [
    "It fences a node before it demotes it.",
    "It is healthy again only after two election timeouts with a quorum and with the leader's data.",
  ],
  assumptions: [ON_TIME],
  live: "deadline",
  triggers: [
    "state:coordinator",
    "state:fence",
    "state:role",
    "state:failover",
    "point:failover",
    "point:fence.verified",
    "sent:raft.heartbeat",
    "sent:raft.append",
    "state:process",
  ],
  create: (context) => new CoordinatorEdges(context),
});

class CoordinatorEdges implements CheckerFold {
  readonly #context: ClusterContext;
  readonly #claims;
  readonly #markers;
  readonly #logs;
  readonly #world;
  readonly #group;
  readonly #nodes: readonly Resolution[];
  readonly #reconciled;
  readonly rowReaders = [rowReader(LEADER_MESSAGE, (head, row) => this.#onSent(head, row))];

  constructor(context: ClusterContext) {
    const { views, cluster } = context;
    this.#context = context;
    if (cluster.has("database")) views.addStep(new Reintegrations(context));
    else if (!cluster.isService)
      context.unchecked(
        "a return to healthy against the node's own reports, because no node publishes the event database.config",
      );
    this.#claims = views.of(CLAIMS);
    this.#markers = views.of(MARKERS);
    if (context.run.isLive === true) context.unchecked("the marker files, because the run was live");
    this.#logs = views.of(LOGS);
    this.#world = views.of(WORLD);
    this.#group = views.of(GROUP);
    this.#nodes = cluster.ids.map(() => ({
      state: "",
      since: 0,
      record: -1,
      cause: -1,
      wasLeader: false,
      hasFenceStep: false,
      isFenceSettled: false,
      ledTerm: -1,
      lackedQuorum: -1,
      cutUntil: -1,
      reconciledTo: 0,
    }));
    this.#reconciled = cluster.ids.map((_, member) =>
      views.timetable(CLUSTER_TICKS).create((due) => this.#onReconciled(member, due)),
    );
    this.#world.watch({ before: (time, members) => members.forEach((member) => this.#noteCut(member, time)) });
  }

  on(record: TraceRecord): void {
    const member = this.#context.cluster.number(record.node);
    const node = this.#nodes[member];
    if (node === undefined) return;
    if (record.kind === "point") {
      if (record.name === "fence.verified") node.hasFenceStep = node.isFenceSettled = true;
      else if (textOf(record.fields["type"]) !== "promoted_to_primary")
        this.#onDemotion(node, record, `failover event ${textOf(record.fields["type"])}`);
    } else if (record.kind !== "state") return;
    else if (record.key === "process") {
      if (record.origin === "world" && record.value === "down") {
        node.state = "";
        node.lackedQuorum = -1;
      }
    } else if (record.key === "coordinator") this.#onEdge(member, node, record);
    else if (record.key === "fence") onFence(node, record);
    else if (record.key === "role") this.#onRole(node, record);
    else if (record.value === "replica") this.#onDemotion(node, record, "failover=replica");
  }

  #onEdge(member: number, node: Resolution, record: StateRecord): void {
    const from = node.state;
    const to = record.value;
    if (from === to) return;
    this.#context.judged();
    const began = node.since;
    node.state = to;
    node.since = record.time;
    node.record = record.id;
    if (from !== "" && !EDGES.has(`${from}>${to}`)) {
      this.#violated(
        record,
        `the coordinator of ${record.node} went from ${from}, where it was since ${formatSeconds(began)}, to ${to} at ${formatSeconds(record.time)}`,
        `one of ${[...EDGES].filter((edge) => edge.startsWith(`${from}>`)).join(", ")}`,
        `${from}>${to}`,
      );
    } else if (to === "split_brain_detected") this.#onDetected(member, node, record);
    else if (to === "resolved" && from !== "") this.#onResolved(member, node, record);
    else if (to === "healthy" && from !== "") this.#onHealthy(member, record, began);
  }

  #onDetected(member: number, node: Resolution, record: StateRecord): void {
    node.cause = record.cause;
    if (textOf(record.fields["reason"]) === "elected-without-quorum") node.lackedQuorum = record.time;
    node.wasLeader = this.#claims.isLeader(member);
    const fence = this.#claims.value(member, "fence");
    node.isFenceSettled = fence === "fenced";
    node.hasFenceStep = node.isFenceSettled || fence === "fencing";
  }

  #onResolved(member: number, node: Resolution, record: StateRecord): void {
    const wrong: string[] = [];
    const fence = this.#claims.value(member, "fence");
    const missing = this.#markers.missingEvidence(member);
    // A coordinator may have a resolver of the program's own in place of a fence.
    const { cluster } = this.#context;
    if (fence !== "fenced" && (!cluster.isService || cluster.has("fence"))) wrong.push(`fence=${fence}`);
    else if (missing !== undefined) wrong.push(`fenced in name only, ${missing}`);
    if (this.#claims.isLeader(member)) wrong.push(`role=leader in term ${String(this.#claims.term[member])}`);
    const failover = this.#claims.value(member, "failover");
    if (failover !== "replica" && failover !== "") wrong.push(`failover=${failover}`);
    if (wrong.length === 0) return;
    const detected = node.cause >= 0 ? [node.cause] : [];
    this.#violated(
      record,
      `${record.node} calls the split brain resolved at ${formatSeconds(record.time)}, but ${wrong.join(", ")}`,
      "fence=fenced, not leader, failover=replica",
      wrong.join(", "),
      detected,
    );
  }

  #onHealthy(member: number, record: StateRecord, began: Micros): void {
    this.#noteCut(member, record.time);
    const { cluster } = this.#context;
    if (!cluster.isLeased && !cluster.isService && (cluster.isWeighted || this.#group.version > 0))
      this.#context.unchecked(
        "whether a healthy node could reach a quorum, because the voters have weights or have changed",
      );
    const cutUntil = this.#nodes[member]?.cutUntil ?? -1;
    const quorumNeeded =
      Math.floor(
        (2 * cluster.of(member).electionTimeoutMs * 1_000 * 1_000_000) /
          (1_000_000 + this.#world.fastestPpm(member, began - 2 * cluster.electionTimeout)),
      ) - 2_000;
    if (cutUntil > record.time - quorumNeeded) {
      this.#violated(
        record,
        `${record.node} went back to healthy at ${formatSeconds(record.time)} (resolved at ${formatSeconds(began)}), but it was cut off from every quorum until ${formatSeconds(cutUntil)}`,
        `a quorum seen for ${formatSeconds(quorumNeeded)} before`,
        `${formatSeconds(record.time - cutUntil)} since the links allowed one`,
      );
      return;
    }
    const lackedQuorum = this.#nodes[member]?.lackedQuorum ?? -1;
    if (lackedQuorum > record.time - quorumNeeded) {
      this.#violated(
        record,
        `${record.node} went back to healthy at ${formatSeconds(record.time)}, but it had detected that it has no quorum at ${formatSeconds(lackedQuorum)}`,
        `a quorum seen for ${formatSeconds(quorumNeeded)} before`,
        `${formatSeconds(record.time - lackedQuorum)} since it had none`,
      );
      return;
    }
    const node = this.#nodes[member];
    if (cluster.isService) return;
    if (node !== undefined) node.reconciledTo = this.#findKnownCommit(member, node);
    this.#reconciled[member]?.arm(record.time + cluster.electionTimeout);
  }

  /** A member that has caught up with its successor cannot know what a still later leader has committed. */
  #findKnownCommit(member: number, { ledTerm }: Resolution): number {
    const term = this.#claims.term[member] as number;
    let index = this.#logs.commitMax;
    while (term > ledTerm && index > 0 && this.#logs.committedTerm(index) > term) index--;
    return index;
  }

  /** A reconciliation in memory must be on the disk one election timeout later. */
  #onReconciled(member: number, due: Micros): void {
    const node = this.#nodes[member];
    if (node?.state !== "healthy" || !this.#world.isRunning(member)) return;
    const top = Math.min(this.#logs.length(member), node.reconciledTo);
    const committed = this.#logs.committedTerm(top);
    if (top === 0 || committed === 0 || this.#logs.term(member, top) === committed) return;
    const id = this.#context.cluster.id(member);
    const own = String(this.#logs.term(member, top));
    const violation = {
      record: this.#claims.record(member, "coordinator"),
      time: due,
      nodes: [id],
      message: `${id} went back to healthy at ${formatSeconds(this.#claims.since(member, "coordinator"))}, but at ${formatSeconds(due)} its entry ${top} is of term ${own} and the committed one of term ${committed}`,
      expected: "a log on the leader's chain",
      observed: `another entry ${top}`,
      related: [],
    };
    this.#context.violated(violation, exposeToDelays(id));
  }

  #onRole(node: Resolution, record: StateRecord): void {
    if (record.value !== "leader") this.#onDemotion(node, record, `role=${record.value}`);
    else node.wasLeader = true;
  }

  /** Anything that takes the leadership away while a resolution has not got as far as its fence. */
  #onDemotion(node: Resolution, record: StateRecord | PointRecord, what: string): void {
    if (node.state !== "split_brain_detected" || !node.wasLeader || node.isFenceSettled) return;
    // Raft may step down while the fence waits for the disk. The coordinator must not, and no component may step down
    // before the fence began.
    const isByCoordinator = record.cause === node.cause;
    // In a service, an election that has told the detector of its end may step down in the same turn.
    const { cluster } = this.#context;
    if (cluster.isService ? node.hasFenceStep || !cluster.has("fence") : node.hasFenceStep && !isByCoordinator) return;
    this.#violated(
      record,
      `${record.node} gave up leadership (${what}) at ${formatSeconds(record.time)}, before the fence of the split brain it detected at ${formatSeconds(node.since)}`,
      "the fence first, then demotion and transition",
      `${what} before the fence`,
      [node.record],
    );
  }

  #onSent(record: RowHead, { type, term }: TermMessage): void {
    const node = this.#nodes[record.member] as Resolution;
    if (node.state === "resolved" && term <= node.ledTerm) {
      this.#violated(
        record,
        `${record.node} sent ${type} as leader of term ${term} at ${formatSeconds(record.time)}, but it has called its split brain resolved since ${formatSeconds(node.since)}`,
        "no message as leader of a term it led before",
        `${type} of term ${term}`,
        [node.record],
      );
      return;
    }
    if (node.state !== "resolved") node.ledTerm = Math.max(node.ledTerm, term);
  }

  /** Notes that up to `time` the links of a member have kept it from a quorum longer than any detector may overlook. */
  #noteCut(member: number, time: Micros): void {
    const node = this.#nodes[member];
    const { cluster } = this.#context;
    // With a lease the store is the quorum, and no other member has to be reached. A service decides itself what a quorum is.
    if (cluster.isLeased || cluster.isService) return;
    // Reachability counts the voters as the group was founded, each alike.
    if (cluster.isWeighted || this.#group.version > 0) return;
    const reached = this.#world.lastQuorum(member, time);
    if (node !== undefined && time > blindUntil({ cluster, world: this.#world, member, reached })) node.cutUntil = time;
  }

  #violated(
    record: RecordPlace,
    message: string,
    expected: string,
    observed: string,
    related: readonly number[] = [],
  ): void {
    this.#context.violated({
      record: record.id,
      time: record.time,
      nodes: [record.node],
      message,
      expected,
      observed,
      related,
    });
  }
}

function onFence(node: Resolution, record: StateRecord): void {
  node.hasFenceStep = true;
  if (record.value === "fenced" || record.value === "failed") node.isFenceSettled = true;
}
