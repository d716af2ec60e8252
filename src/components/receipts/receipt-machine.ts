import type { Observer } from "../../ports/observer.ts";
import type { Timers } from "../../ports/timers.ts";
import type { Plain } from "../../ports/transport.ts";
import type { LogEntry } from "../raft/raft-log.ts";
import type { Applied } from "../raft/state-machine-port.ts";
import { BufferUnavailableError } from "./receipt-buffer.ts";
import type { ReceiptAnswer, ReceiptCommand } from "./receipt-command.ts";
import { observeChange, observeRecovery, ReceiptTable, type TableSnapshot } from "./receipt-table.ts";

interface Session {
  readonly seq: number;
  readonly answer: ReceiptAnswer;
}

interface MachineSnapshot {
  readonly table: TableSnapshot;
  readonly sessions: readonly (readonly [client: string, seq: number, answer: ReceiptAnswer])[];
}

/**
 * The receipt table as a state machine of a replicated log. Each (client, seq) takes effect once, however often it is
 * proposed.
 *
 * A client has one open call. A number below its last one belongs to an abandoned call, and has no effect any more.
 */
export class ReceiptMachine {
  readonly #observer: Observer;
  #table: ReceiptTable;
  #sessions = new Map<string, Session>();

  constructor(options: { readonly observer: Observer }) {
    this.#observer = options.observer;
    this.#table = this.#newTable();
  }

  /** The table as it is now: a snapshot puts another in its place. */
  get table(): ReceiptTable {
    return this.#table;
  }

  apply({ client, seq, command }: LogEntry): Applied & { readonly answer: ReceiptAnswer } {
    const session = this.#sessions.get(client);
    if (session !== undefined && seq <= session.seq) {
      const answer: ReceiptAnswer = seq === session.seq ? session.answer : { is: "superseded" };
      return { answer, result: answer as unknown as Plain, hasEffect: false };
    }
    const before = this.table.version;
    const answer = this.table.step(command as unknown as ReceiptCommand);
    this.#sessions.set(client, { seq, answer });
    return { answer, result: answer as unknown as Plain, hasEffect: this.table.version !== before };
  }

  snapshot(): Plain {
    const sessions = [...this.#sessions].map(([client, { seq, answer }]) => [client, seq, answer] as const);
    const snapshot: MachineSnapshot = { table: this.table.snapshot(), sessions };
    return snapshot as unknown as Plain;
  }

  /** Every receipt is recorded as read back. */
  restore(state: Plain): void {
    const { table, sessions } = state as unknown as MachineSnapshot;
    this.#table = this.#newTable();
    this.#table.load(table);
    this.#sessions = new Map(sessions.map(([client, seq, answer]) => [client, { seq, answer }]));
    for (const receipt of table.receipts) observeRecovery(this.#observer, receipt);
  }

  /** The answer of a call that has taken effect here and was its client's last. */
  answerTo(client: string, seq: number): ReceiptAnswer | undefined {
    const session = this.#sessions.get(client);
    return session?.seq === seq ? session.answer : undefined;
  }

  #newTable(): ReceiptTable {
    return new ReceiptTable({
      onChange: (change) => {
        observeChange(this.#observer, change);
      },
    });
  }
}

/** A look that waits for calls of which the answer is known and the effect is not here yet. */
interface Waiter {
  readonly sessions: Set<string>;
  look(): void;
}

/** Lets a node read its own writes: a write that the leader confirmed is in this copy before a read. */
export class OwnWrites {
  readonly #timers: Timers;
  readonly #timeoutMs: number;
  /** Calls that were answered from elsewhere and are not applied here, by session. */
  readonly #ahead = new Map<string, number>();
  readonly #waiters = new Set<Waiter>();

  constructor(options: { readonly timers: Timers; readonly timeoutMs: number }) {
    this.#timers = options.timers;
    this.#timeoutMs = options.timeoutMs;
  }

  /** The leader confirmed a call to this node. */
  answered(session: string, id: number): void {
    this.#ahead.set(session, id);
  }

  /** The copy was replaced by another one, which may have more. @param has  Whether a call took effect in it. */
  restored(has: (session: string, id: number) => boolean): void {
    for (const [session, id] of [...this.#ahead]) if (has(session, id)) this.applied(session, id);
  }

  /** A call took effect here. */
  applied(session: string, id: number): void {
    const ahead = this.#ahead.get(session);
    if (ahead === undefined || id < ahead) return;
    this.#ahead.delete(session);
    for (const waiter of this.#waiters) {
      waiter.sessions.delete(session);
      if (waiter.sessions.size === 0) waiter.look();
    }
  }

  /** Looks when every call that was answered before is applied here. @throws {BufferUnavailableError} definite, when that takes too long. */
  read<T>(look: () => T): Promise<T> {
    if (this.#ahead.size === 0) return Promise.resolve(look());
    return new Promise((resolve, reject) => {
      const timer = this.#timers.create("buffer copy", () => {
        this.#waiters.delete(waiter);
        reject(new BufferUnavailableError("this node's copy is behind its own writes", true));
      });
      const waiter: Waiter = {
        sessions: new Set(this.#ahead.keys()),
        look: () => {
          this.#waiters.delete(waiter);
          timer.cancel();
          resolve(look());
        },
      };
      this.#waiters.add(waiter);
      timer.arm(this.#timeoutMs);
    });
  }
}
