import { intOf } from "../../../../lab/checkers/views/fields.ts";
import { reportStep } from "../../../../lab/checkers/wrong-step.ts";
import type { TraceListener } from "../../../../trace/listeners.ts";
import type { DeliveredRecord, Micros, SentRecord, StateRecord, TraceRecord } from "../../../../trace/record.ts";
import { rowReader, type RowHead } from "../../../../trace/rows.ts";
import { formatSeconds } from "../../../../text/units.ts";
import type { ClusterContext } from "../../group/rule.ts";
import { type Heard, LEADER_HEARD, REPLY_SENT, type SentReply } from "../../group/views/layouts.ts";
import { CLAIMS, LEASES, WORLD } from "../../group/views/views.ts";

interface Voter {
  /** The newest term of a leader whose message it received, when, and up to which number that leader has called transfers off. */
  heardTerm: number;
  heardAt: Micros;
  revoked: number;
  restartedAt: Micros;
  /** True while delivered messages may wait in front of its Raft. */
  isBehind: boolean;
  /** Send time of the leader's last message, if that arrived after the last one that had to wait; otherwise −1. */
  heardSentAtMs: number;
  /** The last request of each kind from each candidate, with the promise that forbade granting it. */
  readonly requests: Map<string, { readonly term: number; readonly promise: string | undefined }>;
}

/**
 * A lease rests on promises. A member that has received a message of its leader helps no other candidate for one election timeout, unless that leader hands
 * over. A restarted member has forgotten whom it promised, and so waits for as long.
 *
 * Messages queue up behind one whose timestamp waits for the disk of a hybrid clock. A delivery then proves nothing, and the member's
 * promises count again from its answer to a later heartbeat.
 */
export class VoterPromises implements TraceListener {
  readonly triggers = [
    ...LEADER_HEARD.triggers,
    "delivered:raft.vote",
    "delivered:raft.pre-vote",
    "sent:raft.vote-reply",
    "sent:raft.pre-vote-reply",
    "sent:raft.pre-vote",
    "state:process",
    "point:hlc.held",
    ...REPLY_SENT.triggers,
  ];
  readonly rowReaders = [
    rowReader(LEADER_HEARD, (head, row) => this.#onHeard(head, row)),
    rowReader(REPLY_SENT, (head, row) => this.#onReply(head, row)),
  ];
  readonly #context: ClusterContext;
  readonly #claims;
  readonly #leases;
  readonly #world;
  readonly #voters: Voter[];
  /** Before any leader has been heard, a restart forgets no promise. */
  #hasHeardLeader = false;

  constructor(context: ClusterContext) {
    this.#context = context;
    this.#claims = context.views.of(CLAIMS);
    this.#leases = context.views.of(LEASES);
    this.#world = context.views.of(WORLD);
    this.#voters = context.cluster.ids.map(() => newVoter(-Infinity));
  }

  on(record: TraceRecord): void {
    const member = this.#context.cluster.number(record.node);
    const voter = this.#voters[member];
    if (voter === undefined) return;
    if (record.kind === "point" && record.fields["via"] === "receive") {
      voter.isBehind = true;
      voter.heardSentAtMs = -1;
    } else if (record.kind === "delivered") this.#onRequest(member, voter, record);
    else if (record.kind === "sent" && record.message.type === "raft.pre-vote") this.#onCampaign(member, record);
    else if (record.kind === "sent") this.#onAnswer(voter, record);
    else if (record.kind === "state" && isRestart(record))
      this.#voters[member] = newVoter(this.#hasHeardLeader ? record.time : -Infinity);
  }

  #onHeard({ member, time }: RowHead, { term, revoked, sentAtMs }: Heard): void {
    const voter = this.#voters[member] as Voter;
    this.#hasHeardLeader = true;
    const ownTerm = this.#claims.term[member] as number;
    // A member that has no term yet is still reading its disk.
    if (ownTerm < 0 || term < ownTerm) return;
    voter.revoked = term === voter.heardTerm ? Math.max(voter.revoked, revoked) : revoked;
    voter.heardTerm = term;
    voter.heardAt = time;
    voter.heardSentAtMs = sentAtMs;
  }

  #onReply({ member }: RowHead, { type, term, sentAtMs }: SentReply): void {
    const voter = this.#voters[member] as Voter;
    if (!voter.isBehind || type !== "raft.heartbeat-reply") return;
    voter.isBehind = term !== voter.heardTerm || sentAtMs !== voter.heardSentAtMs;
  }

  #onRequest(member: number, voter: Voter, record: DeliveredRecord): void {
    const { type } = record.message;
    const term = intOf(record.message["term"]);
    const key = `${type}-reply ${record.from}`;
    const earlier = voter.requests.get(key);
    // The answer to a vote waits for the disk, and may belong to an earlier copy of the request.
    if (type === "raft.vote" && earlier?.term === term && earlier.promise === undefined) return;
    voter.requests.set(key, { term, promise: this.#findPromise(member, record) });
  }

  #onAnswer(voter: Voter, record: SentRecord): void {
    const { message, to } = record;
    const request = voter.requests.get(`${message.type} ${to}`);
    const term = intOf(message["asked"] ?? message["term"]);
    if (message["granted"] !== true || request?.term !== term || request.promise === undefined) return;
    const vote = message.type === "raft.vote-reply" ? "vote" : "pre-vote";
    reportStep(this.#context, record, {
      did: `gave ${to} its ${vote} for term ${term}`,
      although: request.promise,
      expected: "a refusal until every lease that it supports has ended",
    });
  }

  #onCampaign(member: number, record: SentRecord): void {
    const promise = this.#findPromise(member, record, true);
    if (promise === undefined) return;
    reportStep(this.#context, record, {
      did: `campaigned for term ${intOf(record.message["term"])}`,
      although: promise,
      expected: "no campaign until every lease that it supports has ended",
    });
  }

  /** Describes the promise that forbids supporting this campaign. @param isOwn  The member is the candidate, and no follower any more. */
  #findPromise(member: number, { time, message }: SentRecord | DeliveredRecord, isOwn = false): string | undefined {
    const { heardTerm, heardAt, revoked, restartedAt, isBehind } = this.#voters[member] as Voter;
    if (isBehind) return undefined;
    const promised = this.#world.shortest(member, this.#context.cluster.of(member).electionTimeoutMs);
    if (time - restartedAt < promised) return `it had restarted at ${formatSeconds(restartedAt)}`;
    if (time < this.#leases.deadline(member) && this.#leases.isHeld(member, time)) return "it held a lease itself";
    const isFollower = isOwn || this.#claims.value(member, "role") === "follower";
    if (!isFollower || this.#claims.term[member] !== heardTerm || time - heardAt >= promised) return undefined;
    const transfer = intOf(message["transfer"]);
    const isHandedOver = transfer >= 0 && (transfer > revoked || intOf(message["term"]) > heardTerm + 1);
    return isHandedOver ? undefined : `it had heard the leader of term ${heardTerm} at ${formatSeconds(heardAt)}`;
  }
}

function newVoter(restartedAt: Micros): Voter {
  return {
    heardTerm: -1,
    heardAt: -Infinity,
    revoked: -1,
    restartedAt,
    isBehind: false,
    heardSentAtMs: -1,
    requests: new Map(),
  };
}

function isRestart({ origin, value, fields }: StateRecord): boolean {
  return origin === "world" && value === "up" && fields["reason"] !== "resume" && intOf(fields["incarnation"]) > 1;
}
