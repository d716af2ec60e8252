// The named locks of an SQL server. Each belongs to a connection, which may take it several times, and ends with that connection.
import { nameConnection, type Call, type CallEvent, type CallPhase } from "../../../../trace/calls/call.ts";
import type { DeliveredRecord, SentRecord, TraceRecord } from "../../../../trace/record.ts";
import type { LeaseEvent, LeaseSource, LeaseStep } from "../../../../trace/tasks/lease.ts";
import { SqlStatement } from "../statement.ts";
import type { Values } from "../values.ts";
import { listLockUses, type LockFunctions, type LockUse } from "./lock-functions.ts";

export interface SessionLockOptions {
  readonly protocol: string;
  readonly functions: LockFunctions;
  /** Keys that are no locks of the service. */
  readonly ignored?: RegExp;
}

interface Hold {
  readonly step: LeaseStep;
  /** The releases that it still needs. */
  depth: number;
  isInTransaction: boolean;
}

const NONE: readonly LeaseEvent[] = [];

export class SessionLocks implements LeaseSource {
  readonly triggers = ["sent:tcp.end", "sent:tcp.reset", "delivered:tcp.end", "delivered:tcp.reset", "state:process"];
  readonly #options: SessionLockOptions;
  readonly #mention: RegExp;
  readonly #uses = new WeakMap<Call, readonly LockUse[]>();
  /** By connection and key. */
  readonly #sessions = new Map<string, Map<string, Hold>>();
  /** By server and key. */
  readonly #holders = new Map<string, Hold>();
  /** By connection: the locks that ended with it, until the client learns of that. */
  readonly #unnoticed = new Map<string, readonly Hold[]>();
  /** Connections that asked for a key and have not got it, and nodes that lost one. Their code may unlock it to be safe. */
  readonly #doubts = new Set<string>();

  constructor(options: SessionLockOptions) {
    this.#options = options;
    this.#mention = new RegExp([...options.functions.keys()].join("|"), "i");
  }

  isLeaseCall(call: Call): boolean {
    return this.#uses.has(call);
  }

  onCall(call: Call, phase: CallPhase): readonly LeaseEvent[] {
    const { protocol, request, answered } = call;
    if (protocol !== this.#options.protocol || !(request instanceof SqlStatement)) return NONE;
    if (phase === "sent") this.#onSent(call, request);
    const uses = this.#uses.get(call);
    if (phase !== "answered" || answered === undefined || (uses === undefined && this.#holders.size === 0)) return NONE;
    const at = { time: answered.time, record: answered.record };
    const events = uses?.flatMap((use) => this.#onAnswer(call, use, at)) ?? [];
    if (answered.details?.["transaction"] !== "idle") return events;
    for (const hold of this.#sessions.get(nameConnection(call))?.values() ?? []) {
      hold.isInTransaction = false;
      events.push(...this.#releaseIfUnused(hold, call, at));
    }
    return events;
  }

  onRecord(record: TraceRecord): readonly LeaseEvent[] {
    if (this.#holders.size === 0 && this.#unnoticed.size === 0) return NONE;
    const at = { time: record.time, record: record.id };
    if (record.kind === "sent" || record.kind === "delivered")
      return record.type === "tcp.end" || record.type === "tcp.reset" ? this.#onClose(record, at) : NONE;
    if (record.kind !== "state" || record.key !== "process" || record.value !== "down") return NONE;
    const holds = [...this.#holders.values()];
    for (const { step } of holds) if (step.node === record.node) this.#doubts.add(`${step.node} ${step.key}`);
    return holds.flatMap(({ step }) => (step.server === record.node ? this.#disconnect(step.owner, at) : []));
  }

  #onSent(call: Call, statement: SqlStatement): void {
    if (!this.#mention.test(statement.sql)) return;
    const { functions, ignored } = this.#options;
    const uses = listLockUses(statement, functions).filter(({ key }) => ignored?.test(key) !== true);
    if (uses.length > 0) this.#uses.set(call, uses);
  }

  #onAnswer(call: Call, use: LockUse, at: CallEvent): LeaseEvent[] {
    const { action, key } = use;
    const session = nameConnection(call);
    const step = { server: call.to, key, owner: session, node: call.from, at, call };
    const isDone = readSuccess(call, use);
    if (action === "take") {
      if (isDone === true) return this.#take(step, use);
      this.#doubts.add(`${session} ${key}`);
      return isDone === false ? [{ ...step, type: "denied", reason: "busy" }] : [];
    }
    if (isDone === false) return this.#onRefusedRelease(step);
    const holds = isDone === true ? this.#sessions.get(session) : undefined;
    const meant = action === "release" ? [holds?.get(key) ?? []].flat() : [...(holds?.values() ?? [])];
    return meant.flatMap((hold) => {
      hold.depth = action === "release" ? hold.depth - 1 : 0;
      return this.#releaseIfUnused(hold, call, call.sent);
    });
  }

  #take(step: LeaseStep, { isForTransaction = false }: LockUse): LeaseEvent[] {
    const { server, key, owner: session } = step;
    const holds = this.#sessions.getOrInsertComputed(session, () => new Map<string, Hold>());
    const hold = holds.getOrInsertComputed(key, (): Hold => ({ step, depth: 0, isInTransaction: false }));
    if (isForTransaction) hold.isInTransaction = true;
    else hold.depth++;
    this.#doubts.delete(`${session} ${key}`);
    this.#holders.set(`${server} ${key}`, hold);
    if (hold.step !== step) return [];
    return [{ ...step, type: "granted", kind: "lock", evidence: "protocol", scope: "task", session }];
  }

  /** `pool.query` takes any connection, so the lock and its release may get different ones. The server then keeps the lock. */
  #onRefusedRelease({ server, key, owner, node, at, call }: LeaseStep): LeaseEvent[] {
    const holder = this.#holders.get(`${server} ${key}`);
    const isInDoubt = this.#doubts.delete(`${owner} ${key}`) || this.#doubts.delete(`${node} ${key}`);
    if (isInDoubt || holder?.step.node !== node || holder.depth === 0) return [];
    const isKnown = (holder.step.call?.returned?.record ?? Infinity) < (call?.sent.record ?? 0);
    return isKnown ? [{ ...holder.step, type: "misused", how: "wrong-connection", at, call }] : [];
  }

  #releaseIfUnused(hold: Hold, call: Call, at: CallEvent): LeaseEvent[] {
    if (hold.depth > 0 || hold.isInTransaction) return [];
    this.#forget(hold);
    return [{ ...hold.step, type: "released", at, call }];
  }

  /** The record's node has sent or received the end of a connection, as its server or as its client. */
  #onClose(record: SentRecord | DeliveredRecord, at: CallEvent): LeaseEvent[] {
    const { sport, dport } = record.message as unknown as { readonly sport: number; readonly dport: number };
    const isSent = record.kind === "sent";
    const peer = isSent ? record.to : record.from;
    const served = nameConnection({ from: peer, port: isSent ? dport : sport, to: record.node });
    const own = nameConnection({ from: record.node, port: isSent ? sport : dport, to: peer });
    const events = this.#disconnect(served, at);
    for (const { step } of [...(this.#sessions.get(own)?.values() ?? []), ...(this.#unnoticed.get(own) ?? [])]) {
      this.#doubts.add(`${step.node} ${step.key}`);
      events.push({ ...step, type: "noticed", detail: "disconnected", at });
    }
    this.#unnoticed.delete(own);
    return events;
  }

  #disconnect(session: string, at: CallEvent): LeaseEvent[] {
    const holds = [...(this.#sessions.get(session)?.values() ?? [])];
    if (holds.length > 0) this.#unnoticed.set(session, holds);
    for (const hold of holds) this.#forget(hold);
    return holds.map(({ step }) => ({ ...step, type: "ended", reason: "disconnected", at }));
  }

  #forget(hold: Hold): void {
    const { server, key, owner } = hold.step;
    this.#sessions.get(owner)?.delete(key);
    // The answer to the next holder may be recorded first.
    if (this.#holders.get(`${server} ${key}`) === hold) this.#holders.delete(`${server} ${key}`);
  }
}

/** @returns `undefined` for an error, and for a value that says neither. */
function readSuccess({ answered }: Call, { isVoid = false, column }: LockUse): boolean | undefined {
  if (answered?.outcome !== "ok") return undefined;
  const value = (answered.details?.["rows"] as readonly Values[] | undefined)?.[0]?.[column] ?? "";
  if (isVoid || /^(t|true|1|\\x01)$/.test(value)) return true;
  return /^(f|false|0|\\x00)$/.test(value) ? false : undefined;
}
