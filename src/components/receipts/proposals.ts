import type { NodeId } from "../../ports/node-id.ts";
import type { Timer, Timers } from "../../ports/timers.ts";
import type { Message, Plain } from "../../ports/transport.ts";
import type { RaftNode } from "../raft/raft-node.ts";
import { BufferUnavailableError } from "./receipt-buffer.ts";
import type { ReceiptAnswer, ReceiptCommand } from "./receipt-command.ts";

/** A command on its way to the leader of a replicated buffer's group. */
export interface BufferPropose extends Message {
  readonly type: "buffer.propose";
  /** Names a line of calls of which one is under way at a time. */
  readonly session: string;
  /** The call's number in its session, from 1: it takes effect once, however often it is proposed. */
  readonly id: number;
  /** Grows with each time the call is sent; a copy that the network made is older than what follows it. */
  readonly attempt: number;
  /** A `ReceiptCommand`. */
  readonly command: Plain;
}

/** `ok`: it is committed, `value` is its answer. `refused`: this attempt will never be. `unknown`: it may be still. */
export interface BufferResult extends Message {
  readonly type: "buffer.result";
  readonly session: string;
  readonly id: number;
  readonly attempt: number;
  readonly outcome: "ok" | "refused" | "unknown";
  /** A `ReceiptAnswer`; `null` unless `ok`. */
  readonly value: Plain;
}

interface BufferCallOptions {
  readonly session: string;
  readonly id: number;
  readonly command: ReceiptCommand;
  readonly timers: Timers;
  readonly timeoutMs: number;
  readonly resendMs: number;
  /** Sends it to the leader once. @returns false without a known leader. */
  attempt(call: BufferCall): boolean;
  resolve(answer: ReceiptAnswer): void;
  reject(error: BufferUnavailableError): void;
}

/** One call of a replicated buffer: tried again until it is answered or its time is over. */
export class BufferCall {
  readonly #options: BufferCallOptions;
  readonly #timer: Timer;
  /** Attempts without a refusal; each may still take effect. */
  readonly #open = new Set<number>();
  #attempts = 0;
  #leftMs: number;
  #isOver = false;

  constructor(options: BufferCallOptions) {
    this.#options = options;
    this.#leftMs = options.timeoutMs;
    this.#timer = options.timers.create("buffer answer", () => {
      if (this.#leftMs === 0) this.giveUp("no answer in time");
      else this.#try();
    });
  }

  get session(): string {
    return this.#options.session;
  }
  get id(): number {
    return this.#options.id;
  }
  get command(): ReceiptCommand {
    return this.#options.command;
  }
  /** Number of the present attempt, from 1. */
  get attempts(): number {
    return this.#attempts;
  }

  start(): void {
    this.#try();
  }

  answered(answer: ReceiptAnswer): void {
    if (this.#end()) this.#options.resolve(answer);
  }

  /** An attempt will certainly never take effect. */
  refused(attempt: number): void {
    this.#open.delete(attempt);
  }

  giveUp(reason: string): void {
    const isDefinite = this.#open.size === 0;
    if (this.#end()) this.#options.reject(new BufferUnavailableError(reason, isDefinite));
  }

  #try(): void {
    const attempt = ++this.#attempts;
    const { resendMs } = this.#options;
    const pauseMs = this.#leftMs < resendMs ? this.#leftMs : resendMs;
    this.#leftMs -= pauseMs;
    this.#timer.arm(pauseMs);
    // Open before it is made: a leader that is this node itself may refuse it at once.
    this.#open.add(attempt);
    if (!this.#options.attempt(this)) this.#open.delete(attempt);
  }

  #end(): boolean {
    if (this.#isOver) return false;
    this.#isOver = true;
    this.#timer.cancel();
    return true;
  }
}

interface Proposal {
  readonly session: string;
  readonly id: number;
  readonly attempt: number;
  readonly command: Plain;
}

type ProposalResult = Pick<BufferResult, "outcome" | "value">;

interface ProposalDeskOptions {
  readonly raft: () => Pick<RaftNode, "propose">;
  /** The answer to a call that has taken effect already. */
  answerTo(session: string, id: number): ReceiptAnswer | undefined;
  send(to: NodeId, message: BufferResult): void;
}

/**
 * Where proposals of a replicated buffer arrive: at most one entry of a call is under way here, and a refused attempt stays refused,
 * however late the network brings its copy.
 */
export class ProposalDesk {
  readonly #options: ProposalDeskOptions;
  readonly #newest = new Map<string, { readonly id: number; readonly attempt: number }>();
  readonly #underWay = new Map<string, number>();

  constructor(options: ProposalDeskOptions) {
    this.#options = options;
  }

  receive(from: NodeId, message: BufferPropose): void {
    const { session, id, attempt } = message;
    const newest = this.#newest.get(session);
    if (newest !== undefined && (id < newest.id || (id === newest.id && attempt <= newest.attempt))) return;
    this.#newest.set(session, { id, attempt });
    this.propose(message, (result) => {
      this.#options.send(from, { type: "buffer.result", session, id, attempt, ...result });
    });
  }

  /**
   * `done` is called at most once: not when the call is under way already, whose first proposer receives the result.
   */
  propose({ session, id, command }: Proposal, done: (result: ProposalResult) => void): void {
    const answer = this.#options.answerTo(session, id);
    if (answer !== undefined) {
      done({ outcome: "ok", value: answer as unknown as Plain });
      return;
    }
    if (this.#underWay.get(session) === id) return;
    this.#underWay.set(session, id);
    this.#options.raft().propose({ command, client: session, seq: id }, (outcome) => {
      if (this.#underWay.get(session) === id) this.#underWay.delete(session);
      if (outcome.status === "committed") done({ outcome: "ok", value: outcome.result });
      else done({ outcome: outcome.status, value: null });
    });
  }
}
