// The fields that rules read of the most frequent records. dist/reference/records.md has their meaning.
import type { RowLayout } from "../../../../trace/rows.ts";
import { intOf, textOf } from "../../../../lab/checkers/views/fields.ts";

type RowOf<Layout> = Layout extends RowLayout<infer Row> ? Readonly<Row> : never;

const layout = <Row>(declared: RowLayout<Row>): RowLayout<Row> => declared;

/** An entry is durable at a member. */
export const APPEND = layout({
  triggers: ["point:raft.append"],
  rowOf: (fields) => ({
    index: intOf(fields["index"]),
    term: intOf(fields["term"]),
    prevTerm: intOf(fields["prevTerm"]),
    hash: intOf(fields["hash"]),
    type: textOf(fields["type"]),
  }),
});
export type Append = RowOf<typeof APPEND>;

/** A member decided or learned a commit. */
export const COMMIT = layout({
  triggers: ["point:raft.commit"],
  rowOf: (fields) => ({
    index: intOf(fields["index"]),
    term: intOf(fields["term"]),
    entryTerm: intOf(fields["entryTerm"]),
  }),
});
export type Commit = RowOf<typeof COMMIT>;

/** A member applied an entry. */
export const APPLY = layout({
  triggers: ["point:raft.apply"],
  rowOf: (fields) => ({
    index: intOf(fields["index"]),
    term: intOf(fields["term"]),
    hash: intOf(fields["hash"]),
    client: textOf(fields["client"]),
    seq: intOf(fields["seq"]),
    hasEffect: fields["effect"] !== false,
  }),
});
export type Apply = RowOf<typeof APPLY>;

/** A write took effect in a member's store. */
export const STORE_COMMIT = layout({
  triggers: ["point:store.commit"],
  rowOf: (fields) => ({
    index: intOf(fields["index"]),
    epoch: intOf(fields["epoch"]),
    maxEpoch: intOf(fields["maxEpoch"]),
    client: textOf(fields["client"]),
    seq: intOf(fields["seq"]),
    key: textOf(fields["key"]),
    value: fields["value"] ?? null,
  }),
});
export type StoreCommit = RowOf<typeof STORE_COMMIT>;

/** A file is durable. */
export const SYNC = layout({
  triggers: ["point:disk.sync"],
  rowOf: (fields) => ({ path: textOf(fields["path"]) }),
});

/** A member sends a message as leader. */
export const LEADER_MESSAGE = layout({
  triggers: ["sent:raft.append", "sent:raft.heartbeat"],
  rowOf: (fields) => ({
    type: textOf(fields["type"]),
    term: intOf(fields["term"]),
    sentAtMs: intOf(fields["sentAtMs"]),
    commit: intOf(fields["commit"]),
  }),
});
export type TermMessage = Pick<RowOf<typeof LEADER_MESSAGE>, "type" | "term">;

/** A leader's message reaches a member. Only a heartbeat has `leaderCommit`. */
export const LEADER_HEARD = layout({
  triggers: ["delivered:raft.append", "delivered:raft.heartbeat"],
  rowOf: (fields) => ({
    term: intOf(fields["term"]),
    revoked: intOf(fields["revoked"]),
    leaderCommit: intOf(fields["leaderCommit"]),
    sentAtMs: intOf(fields["sentAtMs"]),
  }),
});
export type Heard = RowOf<typeof LEADER_HEARD>;

/** A member answers its leader. */
export const REPLY_SENT = layout({
  triggers: ["sent:raft.append-reply", "sent:raft.heartbeat-reply"],
  rowOf: (fields) => ({
    type: textOf(fields["type"]),
    term: intOf(fields["term"]),
    matchIndex: intOf(fields["matchIndex"]),
    disk: textOf(fields["disk"]),
    sentAtMs: intOf(fields["sentAtMs"]),
  }),
});
export type SentReply = RowOf<typeof REPLY_SENT>;

/** An answer reaches a leader. */
export const REPLY = layout({
  triggers: ["delivered:raft.append-reply", "delivered:raft.heartbeat-reply"],
  rowOf: (fields) => ({
    term: intOf(fields["term"]),
    disk: textOf(fields["disk"]),
    sentAtMs: intOf(fields["sentAtMs"]),
  }),
});
export type Reply = RowOf<typeof REPLY>;

/** A replica acknowledges its primary's transactions, or that it has them all for a handover. */
export const STREAM_ACK = layout({
  triggers: ["sent:repl.ack", "sent:lease.ready"],
  rowOf: (fields) => ({ position: textOf(fields["position"]) }),
});

/** A member pings its peers. */
export const PING_SENT = layout({
  triggers: ["sent:detector.ping"],
  joinsCopies: true,
  rowOf: (fields) => ({ seq: intOf(fields["seq"]) }),
});

/** A ping arrives with its sender's claim. */
export const PING = layout({
  triggers: ["delivered:detector.ping"],
  rowOf: (fields) => ({ term: intOf(fields["term"]), leads: fields["leads"] }),
});
export type Ping = RowOf<typeof PING>;

/** A ping's acknowledgement arrives. */
export const ACK = layout({
  triggers: ["delivered:detector.ack"],
  rowOf: (fields) => ({ seq: intOf(fields["seq"]) }),
});
