import type { LockPort } from "../../components/lock/lock-port.ts";
import { type LockAnswer, type LockRequest, LockTable } from "../../components/raft/lock-table.ts";
import { LockProposalError, proposeLock, RaftLock } from "../../components/raft/raft-lock.ts";
import { RaftNode } from "../../components/raft/raft-node.ts";
import { ReplicatedReceiptBuffer } from "../../components/receipts/replicated-receipt-buffer.ts";
import type { NodeEnv, NodeId } from "../../ports/node.ts";
import type { Timer, Timers } from "../../ports/timers.ts";
import type { Message, Plain } from "../../ports/transport.ts";
import { given } from "../../components/receipts/adapter.ts";
import type { PosAdapterConfig } from "./config.ts";

/** This adapter's member of the group that keeps the shared buffer and, where Redis does not, the lock. */
export class ReplicatedBufferHost {
  readonly buffer: ReplicatedReceiptBuffer;
  /** The group's own lock. */
  readonly lock: LockPort;
  readonly #raft: RaftNode;
  readonly #post: LockPost;

  constructor(env: NodeEnv, config: PosAdapterConfig) {
    const { id, timers, random, observer, transport } = env;
    const send = (to: NodeId, message: Message): void => {
      transport.send(to, message);
    };
    this.buffer = new ReplicatedReceiptBuffer({
      id,
      timers,
      random,
      observer,
      send,
      raft: () => this.#raft,
      ...given({ capacity: config.capacity }),
    });
    const table = new LockTable(env);
    const session = `${id}/${String(env.incarnation)}.${random.uint32().toString(16)}`;
    this.#post = new LockPost({ raft: () => this.#raft, table, timers, session, send });
    this.lock = new RaftLock({ ...env, propose: (request) => this.#post.propose(request) });
    const { electionTimeoutMs, heartbeatMs, leaseMs, snapshotEntries } = config;
    this.#raft = new RaftNode({
      ...env,
      send,
      config: given({ electionTimeoutMs, heartbeatMs, leaseMs, snapshotEntries }),
      apply: (entry) => (LockTable.isLockCommand(entry.command) ? table.apply(entry) : this.buffer.apply(entry)),
      snapshot: () => [table.snapshot(), this.buffer.snapshot()],
      restore: (state) => {
        const [locks, receipts] = state as [Plain, Plain];
        table.restore(locks);
        this.buffer.restore(receipts);
      },
    });
  }

  async open(): Promise<void> {
    await this.#raft.open();
  }

  stop(): void {
    this.#raft.demote("stopped");
  }

  receive(from: NodeId, message: Message): void {
    if (message.type.startsWith("raft.")) this.#raft.receive(from, message);
    else if (message.type.startsWith("buffer.")) this.buffer.receive(from, message);
    else if (message.type.startsWith("lock.")) this.#post.receive(from, message);
  }
}

/** A request for the group's lock on its way to the leader. */
interface LockAsk extends Message {
  readonly type: "lock.ask";
  /** Names the asker's life: `id` counts within it. */
  readonly session: string;
  readonly id: number;
  readonly request: LockRequest & Message["request"];
}

/** The leader's answer; without an `outcome` the request was not taken, `definite` or not. */
interface LockReply extends Message {
  readonly type: "lock.reply";
  readonly session: string;
  readonly id: number;
  readonly outcome: LockAnswer["outcome"] | "";
  readonly fencing: string;
  readonly definite: boolean;
}

interface Pending {
  readonly timer: Timer;
  readonly settle: (answer: LockAnswer | LockProposalError) => void;
}

/** Well below a third of the shortest sensible grant: a lost question costs one renewal, not the lock. */
const ANSWER_MS = 500;

interface LockPostOptions {
  readonly raft: () => RaftNode;
  readonly table: LockTable;
  readonly timers: Timers;
  /** A name that no earlier life of this node had. */
  readonly session: string;
  send(to: NodeId, message: Message): void;
}

/** Sends lock requests to the group's leader, and serves those of other nodes while this node leads. */
class LockPost {
  readonly #parts: LockPostOptions;
  readonly #pending = new Map<number, Pending>();
  #asked = 0;

  constructor(parts: LockPostOptions) {
    this.#parts = parts;
  }

  /** For `RaftLockOptions.propose`. */
  propose(request: LockRequest): Promise<LockAnswer> {
    const { timers, session } = this.#parts;
    const raft = this.#parts.raft();
    return new Promise((resolve, reject) => {
      const id = ++this.#asked;
      const settle = (answer: LockAnswer | LockProposalError): void => {
        this.#pending.delete(id);
        timer.cancel();
        if (answer instanceof LockProposalError) reject(answer);
        else resolve(answer);
      };
      const timer = timers.create("lock answer", () =>
        settle(new LockProposalError("no answer in time", { definite: false })),
      );
      timer.arm(ANSWER_MS);
      this.#pending.set(id, { timer, settle });
      if (raft.isLeader || raft.leader === "") this.#atLeader(request).then(settle, settle);
      else this.#parts.send(raft.leader, { type: "lock.ask", session, id, request: { ...request } });
    });
  }

  /** Takes `lock.ask` and `lock.reply`. */
  receive(from: NodeId, message: Message): void {
    if (message.type === "lock.ask") {
      const { session, id, request } = message as LockAsk;
      const reply = (answer: Pick<LockReply, "outcome" | "fencing" | "definite">): void =>
        this.#parts.send(from, { type: "lock.reply", session, id, ...answer });
      this.#atLeader(request).then(
        ({ outcome, fencing }) => reply({ outcome, fencing, definite: true }),
        (error: unknown) => {
          const definite = error instanceof LockProposalError && error.definite;
          reply({ outcome: "", fencing: "", definite });
        },
      );
    } else if (message.type === "lock.reply") {
      const { session, id, outcome, fencing, definite } = message as LockReply;
      if (session !== this.#parts.session) return;
      const refusal = new LockProposalError("the node that was asked does not lead", { definite });
      this.#pending.get(id)?.settle(outcome === "" ? refusal : { outcome, fencing });
    }
  }

  #atLeader(request: LockRequest): Promise<LockAnswer> {
    return proposeLock({ raft: this.#parts.raft(), table: this.#parts.table }, request);
  }
}
