import type { Micros, TraceRecord } from "../../../../trace/record.ts";
import { rowReader, type RecordPlace } from "../../../../trace/rows.ts";
import { formatSeconds } from "../../../../text/units.ts";
import type { CheckerFold } from "../../../../lab/checkers/checker.ts";
import { livenessPrecondition } from "../../raft/rules/leader-exists.ts";
import { canElect } from "../../group/views/electable.ts";
import { COMMIT } from "../../group/views/layouts.ts";
import { CLAIMS, GROUP, LOGS, WORLD, CLUSTER_TICKS } from "../../group/views/views.ts";
import { defineClusterRule, type ClusterContext } from "../../group/rule.ts";

const T_REINTEGRATE: Micros = 5_000_000;

/**
 * A window begins when the last fault has ended, all running members are linked, and no fault disturbs them. Any
 * change of the world or of the group restarts it. Within the bound each running member must be a follower or the
 * leader, with a healthy coordinator, at some moment. It must also know everything that was committed when the window
 * began.
 */
export const healedNodesRejoin = defineClusterRule("healed-nodes-rejoin", {
  invariant: "I43",
  unexercised: "nothing had to rejoin",
  title: "Healed nodes rejoin",
  headline: "A node did not rejoin after the network healed",
  rule: "Within 5 s after the faults end, every node is a follower or the leader, has caught up, and has a healthy split-brain coordinator.",
  takesBound: true,
  triggers: ["state:role", "state:coordinator", "point:raft.commit", "point:raft.config", "point:disk.lost"],
  premises: livenessPrecondition,
  create: (context) => new HealedNodesRejoin(context),
});

class HealedNodesRejoin implements CheckerFold {
  readonly #context: ClusterContext;
  readonly #world;
  readonly #claims;
  readonly #logs;
  readonly #group;
  readonly #limit: Micros;
  readonly #deadline;
  /** 1 once a member has rejoined in this window. */
  readonly #hasRejoined: Uint8Array;
  #since: Micros = Infinity;
  #target = 0;
  /** Of the group, when this window began. */
  #version = 0;
  /** Something was cut, stopped or disturbed since the last judged window. */
  #hasHealed = false;
  #lastRecord = -1;
  readonly rowReaders = [rowReader(COMMIT, (head) => this.#look(head.member, head))];

  constructor(context: ClusterContext) {
    const { views, cluster } = context;
    this.#context = context;
    this.#world = views.of(WORLD);
    this.#claims = views.of(CLAIMS);
    this.#logs = views.of(LOGS);
    this.#group = views.of(GROUP);
    this.#limit = context.bound(Math.max(T_REINTEGRATE, 16 * cluster.electionTimeout));
    this.#deadline = views.timetable(CLUSTER_TICKS).create((due) => this.#judge(due));
    context.awaits(this.#deadline, "the healed nodes to rejoin", () =>
      cluster.ids.every(
        (_, member) => !this.#isAsked(member) || this.#hasRejoined[member] === 1 || this.#missing(member) === undefined,
      ),
    );
    this.#hasRejoined = new Uint8Array(cluster.size);
    this.#world.watch({ after: (time) => this.#begin(time) });
  }

  on(record: TraceRecord): void {
    this.#look(this.#context.cluster.number(record.node), record);
  }

  #look(member: number, record: RecordPlace): void {
    if (this.#group.version !== this.#version) this.#begin(record.time);
    if (member < 0 || this.#since === Infinity || this.#hasRejoined[member] === 1) return;
    this.#lastRecord = record.id;
    if (this.#missing(member) === undefined) this.#hasRejoined[member] = 1;
  }

  #begin(time: Micros): void {
    const { cluster } = this.#context;
    this.#version = this.#group.version;
    const wasWhole = this.#since !== Infinity;
    this.#since = this.#isWhole() ? time : Infinity;
    if (this.#since === Infinity) {
      if (wasWhole || time > 0) this.#hasHealed = true;
      this.#deadline.cancel();
      return;
    }
    if (!this.#hasHealed) return;
    this.#target = this.#logs.commitMax;
    for (let member = 0; member < cluster.size; member++)
      this.#hasRejoined[member] = this.#missing(member) === undefined ? 1 : 0;
    this.#deadline.arm(time + this.#limit);
  }

  #isWhole(): boolean {
    const { cluster } = this.#context;
    const running = cluster.ids.flatMap((_, member) => (this.#isAsked(member) ? [member] : []));
    if (!this.#group.isQuorum((one) => this.#world.isRunning(one))) return false;
    return running.every((one) => this.#world.calmSince(one) !== Infinity) && this.#world.areLinked(running);
  }

  /** A running node that the group has; one that waits to be added has nothing to rejoin. */
  #isAsked(member: number): boolean {
    return this.#world.isRunning(member) && this.#group.has(member);
  }

  /** Missing condition for a member's return; `undefined` if it has rejoined. */
  #missing(member: number): string | undefined {
    const role = this.#claims.value(member, "role");
    if (role !== "follower" && role !== "leader") return `role=${role}`;
    const coordinator = this.#claims.value(member, "coordinator");
    if (coordinator !== "healthy" && coordinator !== "")
      return `a split-brain detector whose coordinator is still "${coordinator}" instead of "healthy"`;
    const commit = this.#logs.commit(member);
    return commit < this.#target ? `commit index ${commit} of ${this.#target}` : undefined;
  }

  #judge(due: Micros): void {
    const { cluster } = this.#context;
    const asked = cluster.ids.flatMap((_, member) => (this.#isAsked(member) ? [member] : []));
    if (!canElect(asked, this.#group, this.#logs)) return;
    this.#hasHealed = false;
    for (const member of asked) {
      this.#context.judged();
      const missing = this.#hasRejoined[member] === 1 ? undefined : this.#missing(member);
      if (missing === undefined) continue;
      const id = cluster.id(member);
      this.#context.violated({
        record: this.#lastRecord,
        time: due,
        nodes: [id],
        message: `${id} has not rejoined by ${formatSeconds(due)} although everything was healed at ${formatSeconds(this.#since)}: ${missing}`,
        expected: `follower or leader, coordinator=healthy, commit index ${this.#target} within ${formatSeconds(this.#limit)}`,
        observed: missing,
      });
      return;
    }
  }
}
