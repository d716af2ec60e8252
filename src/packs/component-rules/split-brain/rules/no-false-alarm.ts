import type { FaultRecord, Micros, RecordId, StateRecord, TraceRecord } from "../../../../trace/record.ts";
import { formatSeconds } from "../../../../text/units.ts";
import type { CheckerFold } from "../../../../lab/checkers/checker.ts";
import { steadinessPrecondition } from "../../raft/rules/leader-exists.ts";
import { disturbedBy } from "../../../../lab/checkers/views/disturbances.ts";
import { intOf, textOf } from "../../../../lab/checkers/views/fields.ts";
import { ShortCuts } from "../../group/views/short-cuts.ts";
import { GROUP, WORLD } from "../../group/views/views.ts";
import { defineClusterRule, type ClusterContext } from "../../group/rule.ts";

const HOUR: Micros = 3_600_000_000;
/** Time for the last effects of a fault to end, such as the return of a fenced node. */
const RECOVERY_TIMEOUTS = 12;

/**
 * While nothing is wrong, every alarm is false. Judging rests from an event that would justify an alarm: a stopped process, a long cut,
 * or any fault that is not mild. It goes on when all of them have ended and the group has had time to recover.
 *
 * Alarms count from two election timeouts after the first leader, because nodes know nothing about each other before.
 */
export const noFalseAlarm = defineClusterRule("no-false-alarm", {
  invariant: "I47",
  unexercised: "no leader long enough",
  title: "No false alarms",
  headline: "A mild delay or loss was taken for a failure",
  rule: "Mild faults cause no suspected peer, isolation, election or detected split.",
  details: [
    "Mild means delays up to one heartbeat, 2 % loss, or cuts that are three heartbeats shorter than a lease.",
    "`bound` is the number of false alarms that are allowed in an hour. By default none is.",
  ],
  takesBound: "count",
  triggers: [
    "fault",
    "state:process",
    "state:link>*",
    "state:role",
    "state:view",
    "state:coordinator",
    "state:isolates>*",
  ],
  premises: steadinessPrecondition,
  create: (context) => new NoFalseAlarm(context),
});

class NoFalseAlarm implements CheckerFold {
  readonly #context: ClusterContext;
  readonly #cuts: ShortCuts;
  readonly #budget: number;
  /** Faults under way that are no premise of the rule, by id. */
  readonly #others = new Map<string, string>();
  /** Members that each member considers available. */
  readonly #views: (readonly string[])[];
  #leader = "";
  #leaderRecord: RecordId = -1;
  #leaderSince: Micros = 0;
  #settledAt: Micros = Infinity;
  #alarms = 0;
  readonly #group;
  readonly #world;
  /** Causes of true alarms that last: faults by id, nodes by name. */
  readonly #causes = new Set<string>();
  /** The first such cause, and when the last one was seen. */
  #disturbance: { readonly reason: string; readonly lastAt: Micros } | undefined;
  #hasJudgedSince = false;

  constructor(context: ClusterContext) {
    const { cluster, run } = context;
    this.#context = context;
    this.#group = context.views.of(GROUP);
    this.#world = context.views.of(WORLD);
    this.#budget = context.bound(0);
    this.#views = cluster.ids.map(() => []);
    const latency = run.network?.latencyUsHigh ?? 0;
    const shortest = Math.min(...cluster.settings.map((one) => Math.min(one.electionTimeoutMs, one.leaseMs)));
    this.#cuts = new ShortCuts({
      limit: 1_000 * shortest - 3 * cluster.heartbeat - 2 * latency,
      gap: 2 * cluster.heartbeat,
    });
  }

  on(record: TraceRecord): void {
    this.#noteCuts(record.time);
    if (this.#disturbance !== undefined && this.#isJudging(record.time)) this.#hasJudgedSince = true;
    if (record.kind === "fault") this.#onFault(record);
    else if (record.kind === "state" && record.origin === "world") this.#onWorld(record);
    else if (record.kind === "state") this.#onClaim(record);
  }

  end(endTime: Micros): void {
    this.#noteCuts(endTime);
    if (this.#disturbance !== undefined && this.#group.version > 0)
      this.#context.unchecked("alarms after the members of the group had changed");
    if (this.#hasJudgedSince || this.#isJudging(endTime)) this.#context.judged();
    else if (this.#disturbance !== undefined) this.#context.notApplicable(this.#disturbance.reason);
  }

  #noteCuts(time: Micros): void {
    const cut = this.#cuts.tooLong(time);
    if (cut === undefined) return;
    this.#disturb(`${cut} was cut for too long to be overlooked`, this.#cuts.takeLongOnesEnd(time));
  }

  #disturb(reason: string, time: Micros): void {
    const { reason: first = reason, lastAt = time } = this.#disturbance ?? {};
    this.#disturbance = { reason: first, lastAt: Math.max(lastAt, time) };
  }

  #isJudging(time: Micros): boolean {
    if (this.#disturbance === undefined) return time >= this.#settledAt;
    // A node that the group has removed may never learn of it, and campaigns for ever.
    if (this.#causes.size > 0 || this.#group.version > 0) return false;
    const { cluster } = this.#context;
    const quietSince = Math.max(this.#disturbance.lastAt, this.#world.allCalmSince);
    if (time < quietSince + RECOVERY_TIMEOUTS * cluster.electionTimeout) return false;
    return this.#leader !== "" && time >= this.#leaderSince + 2 * cluster.electionTimeout;
  }

  #onFault(record: FaultRecord): void {
    if (record.phase === "start") {
      const { cluster } = this.#context;
      const family = cluster.faults.find(({ id }) => id === record.fault)?.family;
      // A mild fault of the network is allowed for; of cuts, the link states give the duration.
      const { whom, nodes } = disturbedBy(record, cluster);
      const isOnMember = nodes.length === 0 || nodes.some((node) => cluster.number(node) >= 0);
      if (isOnMember && (family !== "network" || whom !== "nobody"))
        this.#others.set(record.fault, textOf(record.fields["kind"]));
    } else if (record.phase === "touch" && this.#others.has(record.fault)) {
      this.#causes.add(record.fault);
      this.#disturb(
        `a fault (${String(this.#others.get(record.fault))}) did more than the rule allows for`,
        record.time,
      );
    } else if (record.phase === "stop" && this.#causes.delete(record.fault)) {
      const facts = this.#context.cluster.faults.find(({ id }) => id === record.fault);
      this.#disturb("", record.time + (facts?.disturbs?.messagesLateBy ?? 0));
    }
  }

  #onWorld(record: StateRecord): void {
    const { cluster } = this.#context;
    if (cluster.number(record.node) < 0) return;
    if (record.key === "process") {
      this.#onProcess(record);
      return;
    }
    const to = record.key.slice("link>".length);
    if (cluster.number(to) < 0) return;
    const isOver = this.#cuts.change(`${record.node}>${to}`, record.value === "cut", record.time);
    // A cut that caused no alarm.
    if (isOver && this.#isJudging(record.time)) this.#context.judged();
  }

  #onProcess({ node, value, time }: StateRecord): void {
    if (value === "up") {
      if (this.#causes.delete(`process ${node}`)) this.#disturb("", time);
      return;
    }
    this.#causes.add(`process ${node}`);
    this.#disturb(`the process of ${node} was ${value}`, time);
    if (value !== "down") return;
    this.#views[this.#context.cluster.number(node)] = [];
    if (node === this.#leader) this.#leader = "";
  }

  #onClaim(record: StateRecord): void {
    const { key, value, node } = record;
    if (key.startsWith("isolates>")) {
      if (value === "yes") this.#alarm(record, `${node} cut ${key.slice("isolates>".length)} off`);
      return;
    }
    const member = this.#context.cluster.number(node);
    if (member < 0) return;
    if (key === "role") this.#onRole(record);
    else if (key === "view") this.#onView(member, record);
    else if (value === "split_brain_detected")
      this.#alarm(record, `${node} detected a split (${textOf(record.fields["reason"])})`);
  }

  #onRole(record: StateRecord): void {
    const { node, value, time } = record;
    const term = String(intOf(record.fields["term"]));
    if (value === "leader") {
      if (this.#leader !== "")
        this.#alarm(record, `${node} became leader of term ${term} in the place of ${this.#leader}`);
      if (time < this.#settledAt) this.#settledAt = time + 2 * this.#context.cluster.electionTimeout;
      this.#leader = node;
      this.#leaderSince = time;
      this.#leaderRecord = record.id;
    } else if (value !== "follower")
      this.#alarm(record, `${node} is ${value} in term ${term}, as if there were no leader`);
    else if (node === this.#leader) {
      this.#alarm(record, `${node} leads no more`);
      if (this.#disturbance !== undefined) this.#leader = "";
    }
  }

  #onView(member: number, record: StateRecord): void {
    const before = this.#views[member] ?? [];
    const now = record.value.split(" ").filter((id) => id !== "");
    this.#views[member] = now;
    const kept = new Set(now);
    const gone = before.filter((id) => !kept.has(id));
    if (gone.length > 0) this.#alarm(record, `${record.node} suspects ${gone.join(", ")}`);
  }

  #alarm(record: StateRecord, what: string): void {
    const { node, id, time } = record;
    if (!this.#isJudging(time)) return;
    const since = this.#disturbance === undefined ? "" : `since ${formatSeconds(this.#disturbance.lastAt)} `;
    this.#context.judged();
    this.#alarms++;
    const allowed = this.#budget * Math.ceil(time / HOUR);
    if (this.#alarms <= allowed) return;
    this.#context.violated({
      record: id,
      time,
      nodes: [node],
      message: `${what} at ${formatSeconds(time)}, though ${since}every process ran, no link was cut for longer than ${formatSeconds(this.#cuts.limit)} and no more was late or lost than the rule allows for`,
      expected: `at most ${this.#budget} alarms an hour`,
      observed: `alarm ${this.#alarms}`,
      related: [this.#leaderRecord].filter((related) => related >= 0 && related !== id),
    });
  }
}
