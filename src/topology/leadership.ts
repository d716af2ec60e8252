// Finds the leader of a cluster from its records, also if no node says that it leads.
//
// There are three kinds of *evidence*, from strong to weak:
//
//   role              a node has the state role=leader or role=primary
//   acknowledgements  clients ask several nodes, and one at a time acknowledges their writes
//   messages          one node takes part in clearly more messages between members than any other
import { findRole } from "../history/models/list.ts";
import type { TraceListener } from "../trace/listeners.ts";
import type { Plain } from "../data/plain.ts";
import type {
  CompleteRecord,
  InvokeRecord,
  Micros,
  RecordId,
  SentRecord,
  StateRecord,
  TraceRecord,
} from "../trace/record.ts";

export type LeaderEvidence = "role" | "acknowledgements" | "messages";

const LEADING_ROLES = ["leader", "primary", "master"];
/** Messages count for so long. It spans the usual intervals of heartbeats. */
export const RECENT: Micros = 1_500_000;
/** In a star of three nodes, the hub has twice the messages of the others. */
const HUB_RATIO = 1.4;
/** The centre of a star sends or receives nearly every message. */
const CENTRE_SHARE = 0.9;
/** Fewer messages show no pattern. */
const MESSAGES_MIN = 4;
/** Fewer acknowledgements may all come from one node by chance. */
const ACKNOWLEDGEMENTS_MIN = 8;
/** Without a leader, most acknowledgements come from another node than the one before. */
const CHANGES_PER_ACKNOWLEDGEMENT_MAX = 0.15;

/** A write that a node acknowledged. */
export interface Acknowledgement {
  readonly node: string;
  readonly beganAt: Micros;
  readonly time: Micros;
}

export interface LeaderWatchOptions {
  /** False saves time where stronger evidence is certain. */
  readonly readsMessages?: boolean;
  /** The model's list, which grows with the run. Without it, only operations that name their server count, as those of built-in clients do. */
  readonly acknowledgements?: readonly Acknowledgement[] | undefined;
}

export class LeaderWatch implements TraceListener {
  readonly triggers: readonly string[];
  readonly acknowledgements: readonly Acknowledgement[];
  /** Those that the records of operations show. */
  readonly #recorded: Acknowledgement[] = [];
  readonly #members: ReadonlySet<string>;
  /** The nodes that claim to lead, with their terms, in the order of their claims. */
  readonly #claims = new Map<string, number>();
  readonly #writes = new Map<RecordId, InvokeRecord>();
  /** The nodes to which clients sent writes. */
  readonly #asked = new Set<string>();
  readonly #messages: SentRecord[] = [];
  /** For each node: the last time at which it gave up its claim. */
  readonly #stepDowns = new Map<string, Micros>();
  #hasRoles = false;

  constructor(members: readonly string[], { readsMessages = true, acknowledgements }: LeaderWatchOptions = {}) {
    const ofOperations = acknowledgements === undefined ? ["invoke", "complete"] : [];
    this.#members = new Set(members);
    this.acknowledgements = acknowledgements ?? this.#recorded;
    this.triggers = ["state:role", "state:process", ...ofOperations, ...(readsMessages ? ["sent"] : [])];
  }

  on(record: TraceRecord): void {
    if (record.kind === "sent") this.#onSent(record);
    else if (record.kind === "state") this.#onState(record);
    else if (record.kind === "invoke" && isWrite(record)) this.#writes.set(record.id, record);
    else if (record.kind === "complete") this.#onComplete(record);
  }

  /** The strongest evidence that the records so far have; `undefined` for a cluster without a leader. */
  findEvidence(now: Micros): LeaderEvidence | undefined {
    if (this.#hasRoles) return "role";
    const all = this.acknowledgements;
    const changes = all.filter(({ node }, i) => i > 0 && node !== all[i - 1]?.node).length;
    const isExclusive = all.length >= ACKNOWLEDGEMENTS_MIN && changes <= CHANGES_PER_ACKNOWLEDGEMENT_MAX * all.length;
    if (isExclusive && this.#asked.size > 1) return "acknowledgements";
    return this.findLeader("messages", now) === undefined ? undefined : "messages";
  }

  /** The node that leads now by this evidence, if one does. */
  findLeader(evidence: LeaderEvidence, now: Micros): string | undefined {
    if (evidence === "acknowledgements")
      return this.acknowledgements.findLast(({ node }) => this.#members.has(node))?.node;
    if (evidence === "role") return [...this.#claims].sort(([, a], [, b]) => a - b).at(-1)?.[0];
    return findHub(this.#countMessages(now));
  }

  hasSteppedDown(node: string, since: Micros): boolean {
    return (this.#stepDowns.get(node) ?? -1) >= since;
  }

  get hasRoles(): boolean {
    return this.#hasRoles;
  }

  /** The only node that claims to lead, or without roles the only centre of all messages so far. Shards have several leaders. */
  findSoleLeader(): string | undefined {
    const hasMessages = this.#messages.length >= MESSAGES_MIN;
    const centres = hasMessages ? [...this.#members].filter((node) => this.isCentre(node)) : [];
    const [leader, other] = this.#hasRoles ? this.#claims.keys() : centres;
    return other === undefined ? leader : undefined;
  }

  /** True if the other members hardly talk to each other, as followers do. A busy node of a chain is a hub too, but leads none. */
  isCentre(hub: string): boolean {
    const own = this.#messages.filter(({ node, to }) => node === hub || to === hub);
    return own.length >= CENTRE_SHARE * this.#messages.length;
  }

  #countMessages(now: Micros): Map<string, number> {
    this.#messages.splice(0, this.#messages.findLastIndex(({ time }) => time < now - RECENT) + 1);
    const counts = new Map<string, number>();
    for (const { node, to } of this.#messages)
      for (const end of [node, to]) counts.set(end, (counts.get(end) ?? 0) + 1);
    return counts;
  }

  #onSent(record: SentRecord): void {
    const { node, to, type } = record;
    const isUpkeep = type.startsWith("tcp.") && type !== "tcp.data";
    if (!isUpkeep && node !== to && this.#members.has(node) && this.#members.has(to)) this.#messages.push(record);
  }

  #onState({ node, key, value, fields, time }: StateRecord): void {
    if (!this.#members.has(node) || (key !== "role" && (key !== "process" || value !== "down"))) return;
    const leads = key === "role" && isLeadingRole(value);
    if (this.#claims.delete(node) && !leads) this.#stepDowns.set(node, time);
    if (!leads) return;
    this.#hasRoles = true;
    this.#claims.set(node, Number(fields["term"]) || 0);
  }

  #onComplete(record: CompleteRecord): void {
    const invoke = this.#writes.get(record.invoke);
    this.#writes.delete(record.invoke);
    const node = invoke && (readServer(invoke.value) ?? readServer(record.value));
    if (invoke === undefined || node === undefined || !this.#members.has(node)) return;
    this.#asked.add(node);
    if (record.outcome === "ok") this.#recorded.push({ node, beganAt: invoke.time, time: record.time });
  }
}

export function isLeadingRole(role: string): boolean {
  return LEADING_ROLES.includes(role.toLowerCase());
}

/** The node that takes part in clearly more messages than any other. @param counts  By node. */
function findHub(counts: ReadonlyMap<string, number>): string | undefined {
  const [[node, most] = ["", 0], [, next] = ["", 0]] = [...counts].sort(([, a], [, b]) => b - a);
  return most >= MESSAGES_MIN && most >= HUB_RATIO * next ? node : undefined;
}

/** True for every invoked operation whose name is not known as that of a read. */
export function isWrite({ name }: InvokeRecord): boolean {
  return findRole(name) !== "read";
}

/** The server that the value of an `invoke` or a `complete` names. */
export function readServer(value: Plain): string | undefined {
  const node = typeof value === "object" && value !== null ? (value as Readonly<Record<string, Plain>>)["node"] : null;
  return typeof node === "string" ? node : undefined;
}
