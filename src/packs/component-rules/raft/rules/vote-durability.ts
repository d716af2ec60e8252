import { seesRaftSteps } from "../visible-steps.ts";
import type { Message } from "../../../../data/plain.ts";
import type { Micros, PointRecord, TraceRecord } from "../../../../trace/record.ts";
import { rowReader, type RecordPlace, type RowHead } from "../../../../trace/rows.ts";
import { formatSeconds } from "../../../../text/units.ts";
import type { CheckerFold } from "../../../../lab/checkers/checker.ts";
import { intOf, textOf } from "../../../../lab/checkers/views/fields.ts";
import { LEADER_MESSAGE, REPLY_SENT, SYNC, type TermMessage } from "../../group/views/layouts.ts";
import { defineClusterRule, type ClusterContext, RAFT } from "../../group/rule.ts";
import { DurableAnswers } from "../steps/durable-answers.ts";
import { DurableNames } from "../steps/durable-names.ts";
import type { Assumption, Exposure } from "../../../../lab/checkers/assumption.ts";

/** A message that left. */
interface Reported extends RecordPlace {
  readonly peer: string;
  readonly message: Message;
}

interface Vote {
  readonly candidate: string;
  readonly record: number;
  readonly time: number;
}

/** A candidate's request as its voter first got it. */
interface Asked {
  readonly time: number;
  /** Syncs of the voter's disk until then. */
  readonly syncs: number;
}

const VOTER_KEEPS_DISK: Assumption = {
  text: "A voter keeps its disk, which has its term and its vote.",
  brokenBy: ["wipe"],
  coveredBy: ["election-safety"],
};

interface Voter {
  readonly votes: Map<number, Vote>;
  readonly asked: Map<string, Asked>;
  /** Highest term in a message of this node, and where. */
  term: number;
  termRecord: number;
  termTime: number;
  /** The highest term it showed before its last restart. */
  termBefore: number;
  /** Syncs of its disk so far; 0 for a program without one. */
  syncs: number;
  /** What it had promised before its disk was last wiped. */
  former?: Voter;
}

/**
 * Judged on messages: a granted `raft.vote-reply` is a vote for its receiver, a `raft.vote` is a vote for its sender. A
 * vote must be durable before it is sent, so between the request and the reply the voter's disk must have synced
 * something. A node whose disk was wiped can keep no promise that it made before.
 */
export const voteDurability = defineClusterRule("vote-durability", {
  invariant: "I05",
  title: "Votes and terms are durable",
  headline: "A node forgot its vote or its term, or voted twice",
  rule: "A node's term never decreases, even across restarts.",
  details: [
    "It votes for at most one candidate in a term, and writes its vote and its entries to disk before it answers.",
  ],
  assumptions: [VOTER_KEEPS_DISK],
  needs: RAFT,
  triggers: [
    "sent:raft.*",
    "delivered:raft.vote",
    "point:raft.vote",
    "point:disk.sync",
    "point:disk.sync-dir",
    "point:disk.lost",
    "state:process",
  ],
  create: (context) => new VoteDurability(context),
});

class VoteDurability implements CheckerFold {
  readonly #context: ClusterContext;
  readonly #voters: Voter[];
  readonly rowReaders = [
    rowReader(LEADER_MESSAGE, (head, row) => this.#onTerm(head, row)),
    rowReader(REPLY_SENT, (head, row) => this.#onTerm(head, row)),
    rowReader(SYNC, ({ member }) => synced(this.#voters[member] as Voter)),
  ];

  constructor(context: ClusterContext) {
    this.#context = context;
    const part = "that entries and terms are on the disk before an answer";
    if (context.cluster.evidence?.raft?.hasDisk === false)
      context.unchecked(`${part}, because Raft has no simulated disk`);
    else {
      if (seesRaftSteps(context, part)) context.views.addStep(new DurableAnswers(context));
      if (context.cluster.has("raft")) context.views.addStep(new DurableNames(context, ["raft"]));
    }
    this.#voters = context.cluster.ids.map(newVoter);
  }

  on(record: TraceRecord): void {
    const member = this.#context.cluster.number(record.node);
    const voter = this.#voters[member];
    if (voter === undefined) return;
    if (record.kind === "sent") this.#onSent(voter, readReported(record, record.to, record.message));
    else if (record.kind === "delivered") ask(voter, record.from, intOf(record.message["term"]), record.time);
    else if (record.kind === "point" && record.name === "disk.lost") {
      const former = voter.term < 0 ? voter.former : voter;
      if (record.fields["what"] === "wipe") this.#voters[member] = { ...newVoter(), ...(former && { former }) };
    } else if (record.kind === "point" && record.name === "raft.vote") this.#onStoredVote(voter, record);
    else if (record.kind === "point") synced(voter);
    else if (record.kind === "state" && record.origin === "world" && record.value === "down")
      voter.termBefore = voter.term;
  }

  /** Without the messages, a vote is known by its voter's word. */
  #onStoredVote(voter: Voter, record: PointRecord): void {
    if (this.#context.cluster.seesRaftMessages) return;
    const candidate = textOf(record.fields["candidate"]);
    const term = intOf(record.fields["term"]);
    this.#vote(voter, readReported(record, candidate, { type: record.name, term }), term, candidate);
  }

  /** Nearly every message is of the term that its sender has shown already. */
  #onTerm(head: RowHead, message: TermMessage): void {
    const voter = this.#voters[head.member] as Voter;
    if (message.term !== voter.term) this.#onSent(voter, readReported(head, head.peer, message));
  }

  #onSent(voter: Voter, record: Reported): void {
    const { type } = record.message;
    const term = intOf(record.message["term"]);
    if (term < 0 || type === "raft.pre-vote" || type === "raft.pre-vote-reply") return;
    // A reply may be on its way out, waiting for the disk, while its node learns of a newer term; only a lost term makes it a lie.
    if (term < voter.term && (term < voter.termBefore || !type.endsWith("-reply"))) {
      this.#wentBack(voter, record);
      return;
    }
    const { former } = voter;
    if (voter.term < 0 && former !== undefined && term < former.term)
      this.#wentBack(former, record, { assumption: VOTER_KEEPS_DISK, nodes: [record.node], from: former.termTime });
    if (term > voter.term) {
      voter.term = term;
      voter.termRecord = record.id;
      voter.termTime = record.time;
      this.#context.judged();
    }
    if (type === "raft.vote") this.#vote(voter, record, term, record.node);
    else if (type === "raft.vote-reply" && record.message["granted"] === true) {
      this.#vote(voter, record, term, record.peer);
      this.#needsSync(voter, record, term);
    }
  }

  #vote(voter: Voter, record: Reported, term: number, candidate: string): void {
    const remembered = voter.votes.get(term);
    if (remembered === undefined) {
      voter.votes.set(term, { candidate, record: record.id, time: record.time });
      this.#context.judged();
    }
    const first = remembered ?? voter.former?.votes.get(term);
    if (first === undefined || first.candidate === candidate) return;
    const t = String(term);
    this.#context.violated(
      {
        record: record.id,
        time: record.time,
        nodes: [record.node, first.candidate, candidate],
        message: `${record.node} voted for ${candidate} in term ${t} at ${formatSeconds(record.time)}, but it had voted for ${first.candidate} in term ${t} at ${formatSeconds(first.time)}`,
        expected: `one vote of ${record.node} in term ${t}, for ${first.candidate}`,
        observed: `a second vote, for ${candidate}`,
        related: [first.record],
        facts: { term },
      },
      { assumption: VOTER_KEEPS_DISK, nodes: [record.node], from: first.time },
    );
  }

  #needsSync(voter: Voter, record: Reported, term: number): void {
    const asked = voter.asked.get(askedKey(record.peer, term));
    if (this.#context.cluster.evidence?.raft?.hasDisk === false) return;
    if (voter.syncs === 0 || asked === undefined || asked.syncs < voter.syncs) return;
    this.#context.violated({
      record: record.id,
      time: record.time,
      nodes: [record.node],
      message: `${record.node} sent ${record.peer} its vote in term ${term} at ${formatSeconds(record.time)}, but nothing became durable on its disk since it was asked at ${formatSeconds(asked.time)}`,
      expected: "a sync between the request and the vote",
      observed: "no sync",
      facts: { term },
    });
  }

  #wentBack(voter: Voter, record: Reported, ...exposures: Exposure[]): void {
    const term = intOf(record.message["term"]);
    this.#context.judged();
    this.#context.violated(
      {
        record: record.id,
        time: record.time,
        nodes: [record.node],
        message: `${record.node} sent ${record.message.type} of term ${term} at ${formatSeconds(record.time)}, but it had been in term ${voter.term} at ${formatSeconds(voter.termTime)}`,
        expected: `no term below ${voter.term}`,
        observed: `term ${term}`,
        related: [voter.termRecord],
        facts: { term, earlierTerm: voter.term },
      },
      ...exposures,
    );
  }
}

function readReported({ id, time, node }: RecordPlace, peer: string, message: Reported["message"]): Reported {
  return { id, time, node, peer, message };
}

function synced(voter: Voter): void {
  voter.syncs++;
}

function newVoter(): Voter {
  return {
    votes: new Map<number, Vote>(),
    asked: new Map<string, Asked>(),
    term: -1,
    termRecord: -1,
    termTime: 0,
    termBefore: -1,
    syncs: 0,
  };
}

/** Requests of older terms can no longer be granted. */
const ASKED_KEPT = 64;

function ask(voter: Voter, candidate: string, term: number, time: Micros): void {
  const key = askedKey(candidate, term);
  if (voter.asked.has(key)) return;
  voter.asked.set(key, { time, syncs: voter.syncs });
  if (voter.asked.size > ASKED_KEPT) voter.asked.delete(voter.asked.keys().next().value as string);
}

function askedKey(candidate: string, term: number): string {
  return `${candidate}/${term}`;
}
