import { seesRaftSteps } from "../visible-steps.ts";
import type { Micros, StateRecord, TraceRecord } from "../../../../trace/record.ts";
import { formatSeconds } from "../../../../text/units.ts";
import type { CheckerFold } from "../../../../lab/checkers/checker.ts";
import { steadinessPrecondition } from "./leader-exists.ts";
import { intOf } from "../../../../lab/checkers/views/fields.ts";
import { COMMITS, CONFIGS, GROUP, WORLD } from "../../group/views/views.ts";
import { defineClusterRule, type ClusterContext } from "../../group/rule.ts";
import { Campaigns } from "../steps/campaigns.ts";

/** The leadership of the newest term. */
interface Reign {
  readonly member: number;
  readonly term: number;
  readonly since: Micros;
  readonly record: number;
  isJudged: boolean;
  /** True if its end is allowed: a later term exists, or the leader hands over or is unhealthy. */
  mayEnd: boolean;
}

/**
 * A leadership is settled once leader and links were stable for 2·ET: the leader ran undisturbed and continuously
 * reached a quorum of other voters. No node may end a settled leadership or start a later term, even when others
 * join, leave or are partly connected. There are three exceptions: a leader that committed nothing for 5·ET although
 * entries wait may be replaced, one that the group removes must step down, and so must one that shuts down.
 */
export const stableLeadership = defineClusterRule("stable-leadership", {
  invariant: "I44",
  unexercised: "no leader long enough",
  title: "A connected leader keeps its term",
  headline: "A healthy leader lost its term",
  rule: "No term changes while a quorum including the leader is connected and healthy, even with partially connected or rejoining nodes.",
  details: [
    "Only a healthy voter campaigns, after its hold-down and with a pre-vote first.",
    "An unhealthy leader steps down.",
  ],
  triggers: ["state:role", "state:health", "state:process", "sent:raft.timeout-now"],
  premises: steadinessPrecondition,
  create: (context) => new StableLeadership(context),
});

class StableLeadership implements CheckerFold {
  readonly #context: ClusterContext;
  readonly #world;
  readonly #commits;
  readonly #configs;
  readonly #group;
  readonly #settle: Micros;
  readonly #idleMax: Micros;
  #reign: Reign | undefined;
  #termMax = -1;
  /** A leader that stepped down. Only the end of its process, in the same instant, shows that it was shutting down. */
  #resignation: { readonly reign: Reign; readonly record: StateRecord } | undefined;

  constructor(context: ClusterContext) {
    this.#context = context;
    if (seesRaftSteps(context, "who campaigns")) context.views.addStep(new Campaigns(context));
    this.#world = context.views.of(WORLD);
    this.#commits = context.views.of(COMMITS);
    this.#configs = context.views.of(CONFIGS);
    this.#group = context.views.of(GROUP);
    this.#settle = 2 * context.cluster.electionTimeout;
    this.#idleMax = 5 * context.cluster.electionTimeout;
    this.#world.watch({ before: (time) => this.#note(time) });
  }

  on(record: TraceRecord): void {
    const member = this.#context.cluster.number(record.node);
    const reign = this.#reign;
    if (record.time > (this.#resignation?.record.time ?? Infinity)) this.#reportResignation();
    if (member < 0) return;
    if (record.kind === "sent") {
      if (reign?.member === member) reign.mayEnd = true;
    } else if (record.kind !== "state") return;
    else if (record.key === "health") {
      if (reign?.member === member && record.value === "unhealthy") reign.mayEnd = true;
    } else if (record.key === "process") {
      if (this.#resignation?.reign.member === member && record.fields["reason"] === "stop")
        this.#resignation = undefined;
    } else this.#onRole(member, record);
  }

  end(endTime: Micros): void {
    this.#reportResignation();
    this.#note(endTime);
  }

  #reportResignation(): void {
    if (this.#resignation === undefined) return;
    const { reign, record } = this.#resignation;
    this.#resignation = undefined;
    this.#broken(
      reign,
      record,
      `${record.node} gave it up (role=${record.value} in term ${intOf(record.fields["term"])})`,
    );
  }

  #onRole(member: number, record: StateRecord): void {
    const term = intOf(record.fields["term"]);
    const reign = this.#reign;
    this.#note(record.time);
    if (reign !== undefined && this.#isSettled(reign, record.time)) {
      if (member === reign.member && (record.value !== "leader" || term !== reign.term))
        this.#resignation ??= { reign, record };
      else if (term > reign.term && member !== reign.member) {
        this.#reportResignation();
        this.#broken(reign, record, `${record.node} is ${record.value} in term ${term}`);
      }
    }
    const isOver = reign?.member === member && record.value !== "leader";
    if (isOver) this.#reign = undefined;
    else if (reign !== undefined && term > reign.term) reign.mayEnd = true;
    if (record.value === "leader" && term >= this.#termMax && !(reign?.member === member && reign.term === term)) {
      this.#reign = { member, term, since: record.time, record: record.id, isJudged: false, mayEnd: false };
    }
    if (term > this.#termMax) this.#termMax = term;
  }

  #isSettled(reign: Reign, time: Micros): boolean {
    const since = time - this.#settle;
    if (reign.mayEnd || reign.since > since) return false;
    if (time - this.#commits.waitingSince >= this.#idleMax) return false;
    if (this.#world.runningSince(reign.member) > since || this.#world.calmSince(reign.member) > since) return false;
    const config = this.#configs.of(reign.member);
    // A leader that is taken out of the group goes once that is committed (Raft, §6).
    if (!config.voters.members.includes(reign.member)) return false;
    // Voters that have received the leader's messages without a gap, and are not disturbed themselves.
    const isSteady = (peer: number): boolean =>
      peer === reign.member ||
      (this.#world.calmSince(peer) <= since && this.#world.reachableSince(reign.member, peer) <= since);
    return this.#group.isQuorum(isSteady, config);
  }

  /** Counts a reign once it is settled; asked before anything may unsettle it. */
  #note(time: Micros): void {
    const reign = this.#reign;
    if (reign === undefined || reign.isJudged || !this.#isSettled(reign, time)) return;
    reign.isJudged = true;
    this.#context.judged();
  }

  #broken(reign: Reign, record: StateRecord, what: string): void {
    const leader = this.#context.cluster.id(reign.member);
    this.#context.violated({
      record: record.id,
      time: record.time,
      nodes: record.node === leader ? [leader] : [leader, record.node],
      message: `${leader} led term ${reign.term} since ${formatSeconds(reign.since)} and has reached a quorum all along, but at ${formatSeconds(record.time)} ${what}`,
      expected: `${leader} stays leader of term ${reign.term}`,
      observed: what,
      related: [reign.record],
      facts: { term: reign.term },
    });
  }
}
