import type { Micros, TraceRecord } from "../../../../trace/record.ts";
import { formatSeconds } from "../../../../text/units.ts";
import type { CheckerFold } from "../../../../lab/checkers/checker.ts";
import type { Cluster } from "../../group/cluster.ts";
import type { RunFacts } from "../../../../lab/checkers/facts.ts";
import { findClique } from "../../group/views/clique.ts";
import { canElect } from "../../group/views/electable.ts";
import { CLAIMS, GROUP, LOGS, WORLD, CLUSTER_TICKS } from "../../group/views/views.ts";
import { defineClusterRule, needsElection, type ClusterContext } from "../../group/rule.ts";
import { describeOpenObligation } from "../../../../lab/checkers/views/deadlines.ts";

/** Why bounds on time cannot be asked of this run; `undefined` when they can. */
export function livenessPrecondition(run: RunFacts, cluster: Cluster): string | undefined {
  const isTimed = cluster.has("database") || cluster.evidence?.raft !== undefined;
  if (!isTimed) return "no node reports when its Raft starts";
  return needsElection(run, cluster) ?? networkPrecondition(run, cluster);
}

/** Why this run may have elections without any fault; `undefined` if it may not. */
export function steadinessPrecondition(run: RunFacts, cluster: Cluster): string | undefined {
  const raft = cluster.isService ? cluster.evidence?.raft : undefined;
  if (raft?.isDirect === false) return "the program may delay Raft's messages";
  if (raft?.isDirected === true) return "the program asks its leader to step down or to hand over";
  return livenessPrecondition(run, cluster);
}

/** Why no bound holds on this run's network, without any fault; `undefined` when they do. */
export function networkPrecondition({ network }: RunFacts, cluster: Cluster): string | undefined {
  if (network === undefined) return undefined;
  const shortest =
    1_000 * Math.min(...cluster.settings.map((one) => Math.min(one.electionTimeoutMs - one.leaseMs, one.heartbeatMs)));
  if (network.latencyUsHigh > shortest)
    return `the network's latency reaches ${formatSeconds(network.latencyUsHigh)}, more than the time bounds allow for`;
  if (network.lossPpm > 20_000)
    return `the network loses ${network.lossPpm / 10_000} % of all messages by itself; bounds are stated for up to 2 %`;
  return undefined;
}

/**
 * A window is a set of voters, a quorum, all running and each linked to each other both ways, that lasts; it starts again when one
 * of its members is disturbed, and with every change of the group, while which nothing is asked. A leader is a member that claims to lead and reaches a quorum.
 */
export const leaderExists = defineClusterRule("leader-exists", {
  invariant: "I41",
  title: "A connected quorum has a leader",
  headline: "A connected majority elected no leader",
  rule: "Once a majority of the nodes is running and can reach each other, there is a leader within ten election timeouts.",
  details: ["A member that has no log and has met no leader counts only while it can reach all voters."],
  takesBound: true,
  triggers: ["state:role", "point:raft.config", "point:disk.lost", "point:raft.census"],
  premises: (run, cluster) =>
    livenessPrecondition(run, cluster) ?? (cluster.isWeighted ? "the voters have weights" : undefined),
  create: (context) => new LeaderExists(context),
});

class LeaderExists implements CheckerFold {
  readonly #context: ClusterContext;
  readonly #world;
  readonly #claims;
  readonly #group;
  readonly #logs;
  readonly #deadline;
  readonly #limit: Micros;
  #quorum: readonly number[] = [];
  /** Of the group, when the quorum was looked for. */
  #version = 0;
  #quorumSince: Micros = Infinity;
  /** Since when the window has had no leader; `Infinity` while it has one. */
  #leaderlessSince: Micros = Infinity;
  /** Members without a log, which vote only once they have heard from all founders. */
  readonly #inCensus = new Set<number>();
  #lastRole = -1;
  #hasHadLeader = false;

  constructor(context: ClusterContext) {
    const { views, cluster } = context;
    this.#context = context;
    this.#world = views.of(WORLD);
    this.#claims = views.of(CLAIMS);
    this.#group = views.of(GROUP);
    this.#logs = views.of(LOGS);
    this.#limit = context.bound(10 * cluster.electionTimeout);
    this.#deadline = views.timetable(CLUSTER_TICKS).create((due) => this.#leaderless(due));
    // The first election is no outage.
    context.awaits(this.#deadline, "a leader", () => this.#hasHadLeader || !this.#isWaiting());
    this.#world.watch({ after: (time) => this.#update(time) });
  }

  on(record: TraceRecord): void {
    const member = this.#context.cluster.number(record.node);
    if (member < 0) return;
    if (record.kind === "state") this.#lastRole = record.id;
    else if (record.kind === "point" && record.name === "raft.census") {
      if (record.fields["result"] === "waiting") this.#inCensus.add(member);
      else this.#inCensus.delete(member);
    } else if (this.#group.version === this.#version) return;
    this.#update(record.time);
  }

  end(endTime: Micros): void {
    if (this.#hasHadLeader && this.#isWaiting())
      this.#context.outageAtEnd(describeOpenObligation("a leader", endTime, this.#deadline.due));
  }

  #isWaiting(): boolean {
    return this.#deadline.due < Infinity && canElect(this.#quorum, this.#group, this.#logs);
  }

  #update(time: Micros): void {
    if (!this.#isWindow(this.#quorum)) this.#begin(this.#findElecting() ?? this.#findQuorum(() => true), time);
    else if (!canElect(this.#quorum, this.#group, this.#logs)) {
      const electing = this.#findElecting();
      if (electing !== undefined) this.#begin(electing, time);
    }
    if (this.#quorumSince === Infinity) return;
    const hasLeader = this.#hasLeader();
    this.#hasHadLeader ||= hasLeader;
    if (hasLeader && this.#leaderlessSince !== Infinity) {
      // A window that begins with its leader, one change of many at this instant, has asked nothing yet.
      if (time > this.#leaderlessSince) this.#context.judged();
      this.#leaderlessSince = Infinity;
      this.#deadline.cancel();
    } else if (!hasLeader && this.#leaderlessSince === Infinity) {
      this.#leaderlessSince = time;
      this.#deadline.arm(time + this.#limit);
    }
  }

  #begin(quorum: readonly number[], time: Micros): void {
    this.#version = this.#group.version;
    this.#quorum = quorum;
    this.#quorumSince = quorum.length > 0 ? time : Infinity;
    this.#leaderlessSince = this.#quorumSince;
    this.#deadline.arm(this.#quorumSince + this.#limit);
  }

  #findQuorum(isWanted: (member: number) => boolean): readonly number[] {
    return findClique({
      size: this.#context.cluster.size,
      wanted: this.#group.quorum ?? Infinity,
      isMember: (one) => this.#isUsable(one) && isWanted(one),
      isLinked: (a, b) => this.#world.isLinked(a, b),
    });
  }

  /** With witnesses, not every quorum has a member that can win. Looks for one around each possible leader. */
  #findElecting(): readonly number[] | undefined {
    if (!this.#group.hasWitnesses) return undefined;
    for (let candidate = 0; candidate < this.#context.cluster.size; candidate++) {
      if (!this.#group.mayLead(candidate) || !this.#isUsable(candidate)) continue;
      const quorum = this.#findQuorum((one) => one === candidate || this.#world.isLinked(one, candidate));
      if (canElect(quorum, this.#group, this.#logs)) return quorum;
    }
    return undefined;
  }

  #reachesAllVoters(member: number): boolean {
    const isReached = (peer: number): boolean => this.#world.isRunning(peer) && this.#world.isLinked(member, peer);
    return this.#context.cluster.ids.every(
      (_, peer) => peer === member || !this.#group.isVoter(peer) || isReached(peer),
    );
  }

  #isUsable(member: number): boolean {
    if (this.#inCensus.has(member) && !this.#reachesAllVoters(member)) return false;
    return this.#group.isVoter(member) && this.#world.isRunning(member) && this.#world.calmSince(member) !== Infinity;
  }

  #isWindow(members: readonly number[]): boolean {
    if (members.length === 0 || this.#group.version !== this.#version) return false;
    return members.every((one) => this.#isUsable(one)) && this.#world.areLinked(members);
  }

  #hasLeader(): boolean {
    const reaches = (leader: number): boolean =>
      this.#group.isQuorum((peer) => peer === leader || this.#world.reaches(leader, peer));
    for (let member = 0; member < this.#context.cluster.size; member++)
      if (this.#claims.isLeader(member) && this.#world.isRunning(member) && reaches(member)) return true;
    return false;
  }

  #leaderless(due: Micros): void {
    if (!canElect(this.#quorum, this.#group, this.#logs)) {
      this.#leaderlessSince = due;
      this.#deadline.arm(due + this.#limit);
      return;
    }
    const members = this.#quorum.map((one) => this.#context.cluster.id(one));
    this.#context.judged();
    this.#context.violated({
      record: this.#lastRole,
      time: due,
      nodes: members,
      message: `${members.join(", ")} have been connected with each other since ${formatSeconds(this.#quorumSince)}, but there was no leader from ${formatSeconds(this.#leaderlessSince)} to ${formatSeconds(due)}`,
      expected: `a leader within ${formatSeconds(this.#limit)}`,
      observed: `none for ${formatSeconds(due - this.#leaderlessSince)}`,
    });
  }
}
