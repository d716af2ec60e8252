import type { DeliveredRecord, PointRecord, StateRecord, TraceRecord } from "../../../../trace/record.ts";
import { rowReader, type RecordPlace, type RowHead } from "../../../../trace/rows.ts";
import { formatSeconds } from "../../../../text/units.ts";
import type { CheckerFold } from "../../../../lab/checkers/checker.ts";
import { sideWithoutQuorum, weightOf, type VoterSide } from "../../group/views/config-view.ts";
import { intOf, textOf } from "../../../../lab/checkers/views/fields.ts";
import { COMMIT, type Commit } from "../../group/views/layouts.ts";
import { CLAIMS, CONFIGS, CONTACTS, LOGS, WORLD } from "../../group/views/views.ts";
import { RAFT_OVER_SOCKETS } from "../../raft/visible-steps.ts";
import { defineClusterRule, needsElection, type ClusterContext, RAFT } from "../../group/rule.ts";

/**
 * Counts the evidence itself: votes delivered to the candidate, logs with the durable entry, and answers that reached
 * the leader after its lease began. A node's own counts are ignored.
 *
 * Uses the configuration in force at the node that needs the quorum: first that of the scenario, then those in its
 * log. Each configuration must be a legal step from the previous one, and equal on all nodes.
 */
export const quorumLegality = defineClusterRule("quorum-legality", {
  invariant: "I06",
  title: "Every quorum is a majority",
  headline: "A decision was made without a majority",
  rule: "Each election, commit and lease is backed by more than half of the votes.",
  details: [
    "While the members change, it needs that majority of both the old and the new members.",
    "An entry that a node had stored before its disk was wiped still counts, until the leader has had an answer from the new disk. The rule cannot see that answer if Raft's messages travel over sockets.",
  ],
  needs: RAFT,
  triggers: [
    "delivered:raft.vote-reply",
    "state:role",
    "state:lease",
    "state:process",
    "point:raft.commit",
    "point:raft.vote",
    "point:raft.config",
  ],
  premises: needsElection,
  create: (context) => new QuorumLegality(context),
});

class QuorumLegality implements CheckerFold {
  readonly #context: ClusterContext;
  readonly #claims;
  readonly #logs;
  readonly #contacts;
  readonly #configs;
  readonly #world;
  /** For each member as candidate: the term it gathers votes for, who granted one, and the disk that remembers it. */
  readonly #granted: { term: number; readonly by: Map<number, string> }[];
  readonly rowReaders = [rowReader(COMMIT, (head, row) => this.#onCommit(head, row))];

  constructor(context: ClusterContext) {
    this.#context = context;
    if (!context.cluster.seesRaftMessages) context.unchecked(`leases, because ${RAFT_OVER_SOCKETS}`);
    this.#claims = context.views.of(CLAIMS);
    this.#logs = context.views.of(LOGS);
    this.#contacts = context.views.of(CONTACTS);
    this.#configs = context.views.of(CONFIGS);
    this.#world = context.views.of(WORLD);
    this.#granted = context.cluster.ids.map(() => ({ term: -1, by: new Map<number, string>() }));
  }

  on(record: TraceRecord): void {
    const member = this.#context.cluster.number(record.node);
    if (member < 0) return;
    if (record.kind === "delivered") this.#onVote(member, record);
    else if (record.kind === "point" && record.name === "raft.vote") this.#onStoredVote(member, record);
    else if (record.kind === "point") this.#onConfig(member, record);
    else if (record.kind !== "state") return;
    else if (record.key === "role") this.#onRole(member, record);
    else if (record.key === "lease") this.#onLease(member, record);
    else if (record.origin === "world" && record.value === "down") this.#votes(member, -1);
  }

  #onVote(member: number, record: DeliveredRecord): void {
    const voter = this.#context.cluster.number(record.from);
    if (voter < 0 || record.message["granted"] !== true) return;
    const term = intOf(record.message["term"]);
    const held = this.#granted[member];
    if (held !== undefined && term >= held.term) this.#votes(member, term).set(voter, textOf(record.message["disk"]));
  }

  /** Without the messages, a vote counts from the moment at which its voter has stored it. */
  #onStoredVote(voter: number, { fields }: PointRecord): void {
    const { cluster } = this.#context;
    const candidate = cluster.number(textOf(fields["candidate"]));
    const term = intOf(fields["term"]);
    if (!cluster.seesRaftMessages && term >= (this.#granted[candidate]?.term ?? Infinity))
      this.#votes(candidate, term).set(voter, "");
  }

  /** Only messages name the disk of their sender. */
  #isOnDisk(named: string | undefined, disk: string): boolean {
    return this.#context.cluster.seesRaftMessages ? named === disk : named !== undefined;
  }

  #onRole(member: number, record: StateRecord): void {
    const term = intOf(record.fields["term"]);
    // A leader without a term is not one of Raft.
    if (record.value !== "leader" || term < 0) return;
    const votes = this.#votes(member, term);
    const has = (voter: number, disk: string): boolean => voter === member || this.#isOnDisk(votes.get(voter), disk);
    this.#judge(record, member, has, {
      what: "votes",
      term,
      message: () => {
        const names = this.#namesOf(member, has);
        return `${record.node} became leader of term ${term} at ${formatSeconds(record.time)} with the votes of ${names.join(", ") || "nobody"}`;
      },
    });
  }

  #onCommit(record: RowHead, { index, entryTerm: term }: Commit): void {
    const { member } = record;
    if (!this.#claims.isLeader(member)) return;
    const has = (voter: number, disk: string): boolean =>
      this.#logs.mayHaveStored(voter, index, term) &&
      (voter === member || this.#isOnDisk(this.#contacts.diskOf(member, voter), disk));
    this.#judge(record, member, has, {
      what: "durable copies",
      term,
      message: (count, voters) =>
        `${record.node} committed entry ${index} of term ${term} at ${formatSeconds(record.time)} while ${count} of ${voters} voters held it durably`,
    });
  }

  /** A lease that is valid for `leftMs` more began `leaseMs − leftMs` ago: since then a majority must have answered. */
  #onLease(member: number, record: StateRecord): void {
    const { leaseMs, leases } = this.#context.cluster.of(member);
    if (record.value !== "valid" || leases === "off" || !this.#context.cluster.seesRaftMessages) return;
    const term = intOf(record.fields["term"]);
    const leftMs = intOf(record.fields["leftMs"]);
    const began = record.time - this.#world.longest(member, leaseMs - leftMs + 1);
    const beganMs = intOf(record.fields["untilMs"]) - leaseMs;
    // A voter's promise begins no later than its answer is sent, which may be long before it arrives.
    const hasPromised = (voter: number): boolean => {
      const sentAtMs = this.#contacts.answeredSentAtMs(member, voter);
      return this.#contacts.hasAnswered(member, voter, term, began) && (sentAtMs < 0 || sentAtMs >= beganMs);
    };
    const has = (voter: number, disk: string): boolean =>
      voter === member || (hasPromised(voter) && this.#contacts.diskOf(member, voter) === disk);
    this.#judge(record, member, has, {
      what: "answers",
      term,
      message: (count, voters) =>
        `${record.node} took a lease of term ${term} at ${formatSeconds(record.time)} with ${leftMs} ms left of ${leaseMs}, while ${count} of ${voters} voters had answered since ${formatSeconds(began)}`,
    });
  }

  #onConfig(member: number, record: PointRecord): void {
    this.#context.judged();
    const fault = this.#configs.lastFault ?? this.#findHaste(member);
    if (fault === undefined) return;
    const { fields, node, time } = record;
    const describe = `voters ${textOf(fields["voters"])}${textOf(fields["old"]) === "" ? "" : `, before ${textOf(fields["old"])}`}`;
    this.#context.violated({
      record: record.id,
      time,
      nodes: [node],
      message: `${node} put the configuration of entry ${intOf(fields["index"])} of term ${intOf(fields["term"])} in force at ${formatSeconds(time)} (${describe}): ${fault}`,
      expected: "the same entry everywhere, and voters that change only by way of a joint configuration",
      observed: fault,
      facts: { index: intOf(fields["index"]), term: intOf(fields["term"]) },
    });
  }

  /** §6: a leader appends a configuration only after it has committed the last one. */
  #findHaste(member: number): string | undefined {
    const before = this.#configs.left(member).at(-1)?.config.index ?? 0;
    const isOwn = this.#claims.isLeader(member) && this.#configs.of(member).term === this.#claims.term[member];
    return isOwn && before > this.#logs.commit(member) ? `that of entry ${before} was not committed yet` : undefined;
  }

  #judge(
    record: RecordPlace,
    member: number,
    has: (voter: number, disk: string) => boolean,
    certificate: { what: string; term: number; message: (count: number, voters: number) => string },
  ): void {
    const config = this.#configs.of(member);
    this.#context.judged();
    const side = sideWithoutQuorum(config, has);
    if (side === undefined) return;
    const { what, term } = certificate;
    const count = weightOf(side, has);
    const quorum = Math.floor(side.total / 2) + 1;
    this.#context.violated({
      record: record.id,
      time: record.time,
      nodes: [record.node],
      message: `${certificate.message(count, side.total)}${this.#sideName(side, config.old)}`,
      expected: `${what} of at least ${quorum} of ${side.total} voters`,
      observed: `${what} of ${count}`,
      facts: { term, count, quorum },
    });
  }

  #sideName(side: VoterSide, old: VoterSide | undefined): string {
    const names = side.members.map((member) => this.#context.cluster.id(member)).join(", ");
    if (old === undefined) return this.#configs.hasChanged ? ` (the voters are ${names})` : "";
    return ` (while the group changes, of the voters ${side === old ? "before" : "after"}: ${names})`;
  }

  /** Voters of either side of whom `has` is true, in the order of the run's nodes. */
  #namesOf(member: number, has: (voter: number, disk: string) => boolean): string[] {
    const { voters, old } = this.#configs.of(member);
    const numbers = new Set<number>();
    for (const side of [old, voters])
      side?.members.forEach((voter, i) => {
        if (has(voter, side.disks[i] as string)) numbers.add(voter);
      });
    return [...numbers].sort((a, b) => a - b).map((one) => this.#context.cluster.id(one));
  }

  /** Votes of a member's candidacy in `term`; those of an earlier one are void. */
  #votes(member: number, term: number): Map<number, string> {
    const held = this.#granted[member] as { term: number; readonly by: Map<number, string> };
    if (held.term !== term) held.by.clear();
    held.term = term;
    return held.by;
  }
}
