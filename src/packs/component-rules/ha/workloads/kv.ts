import { z } from "zod";
import { FaultlineError } from "../../../../ports/errors.ts";
import type { NodeEnv, NodeId, Program, RunningProgram } from "../../../../ports/node.ts";
import type { Outcome } from "../../../../ports/observer.ts";
import type { Timer } from "../../../../ports/timers.ts";
import type { Message, Plain } from "../../../../ports/transport.ts";
import type { KvReply } from "../../../../programs/kv/protocol.ts";
import { findUntilMs, nodeFor, ms, percent, type ClientConfig, type Workload } from "../../../../lab/pack/workload.ts";
import { formatMilliseconds } from "../../../../text/units.ts";

const DEFAULTS = { readPercent: 20, attemptTimeoutMs: 250, operationTimeoutMs: 1_000 };

const kvConfig = z.strictObject({
  readPercent: percent.optional().describe(`Percentage of reads. Default ${DEFAULTS.readPercent}.`),
  attemptTimeoutMs: ms()
    .optional()
    .describe(
      `Time without an answer after which an operation is repeated at another node. Default ${formatMilliseconds(DEFAULTS.attemptTimeoutMs)}.`,
    ),
  operationTimeoutMs: ms()
    .optional()
    .describe(`Time limit for an operation. Default ${formatMilliseconds(DEFAULTS.operationTimeoutMs)}.`),
});

/** Settings of a KV client. Times are integer ms. */
export type KvClientConfig = ClientConfig & z.infer<typeof kvConfig>;

/**
 * A client of the key-value store that records what it saw.
 *
 * One operation at a time, numbered; an attempt without an answer is repeated with the same number, so that it takes effect at
 * most once. An operation none of whose attempts can have happened ends `fail`; one that may have happened ends `info`.
 */
export const kvClient: Program<KvClientConfig> = {
  name: "kv-client",
  ambient: "refuse",
  start(env: NodeEnv, config: KvClientConfig): RunningProgram {
    new KvClient(env, config).start();
    return {};
  },
};

export const kv: Workload = {
  name: "kv",
  live: true,
  serves: "ha-node",
  config: kvConfig,
  waits: true,
  countRoundSteps: () => 1,
  program: kvClient,
};

interface Operation {
  readonly id: number;
  readonly seq: number;
  readonly operation: "read" | "write";
  readonly key: string;
  readonly value: Plain;
  readonly deadlineMs: number;
  /** True if an attempt may have taken effect. */
  mayHaveHappened: boolean;
  /** Attempt under way; a reply to another is late. */
  attempt: number;
  /** Nodes that refused it since the last pause. */
  refusers: NodeId[];
}

/** Pause before a node that just refused is asked again: without it, nodes that name each other as leader would stop virtual time. */
const RETRY_MS = 50;

/** Attempts of one life: an answer to a former one has a smaller number. */
const ATTEMPTS_MAX = 1_000_000_000;

class KvClient {
  readonly #env: NodeEnv;
  readonly #config: KvClientConfig;
  readonly #next: Timer;
  readonly #attemptEnd: Timer;
  readonly #retry: Timer;
  readonly #keys: string[] = [];
  #operation: Operation | undefined;
  #seq = 0;
  #attempts: number;
  /** Attempts up to this one belong to earlier operations. */
  #attemptsBefore: number;
  #nextAtMs = 0;
  #target: NodeId;
  /** A client that starts again counts its operations from 1 again: it must not be taken for its former self. */
  readonly #session: string;

  constructor(env: NodeEnv, config: KvClientConfig) {
    this.#env = env;
    this.#session = env.incarnation === 1 ? env.id : `${env.id}#${env.incarnation}`;
    this.#config = config;
    this.#attempts = this.#attemptsBefore = (env.incarnation - 1) * ATTEMPTS_MAX;
    this.#target = config.nodes[config.client % config.nodes.length] as NodeId;
    this.#next = env.timers.create("next operation", () => {
      this.#begin();
    });
    this.#attemptEnd = env.timers.create("attempt timeout", () => {
      this.#onTimeout();
    });
    this.#retry = env.timers.create("retry", () => {
      this.#try();
    });
  }

  start(): void {
    this.#env.transport.subscribe((from, message) => {
      this.#receive(from, message);
    });
    // Clients of one workload are spread over the interval, so that their operations interleave.
    const offset = Math.floor((this.#config.client * this.#config.intervalMs) / this.#config.clients);
    this.#nextAtMs = this.#now() + this.#config.fromMs + offset;
    this.#next.arm(this.#config.fromMs + offset);
  }

  #begin(): void {
    const { random, observer } = this.#env;
    const { keys, readPercent = DEFAULTS.readPercent, operationTimeoutMs = DEFAULTS.operationTimeoutMs } = this.#config;
    const now = this.#now();
    if (now >= findUntilMs(this.#config)) return;
    const seq = ++this.#seq;
    const operation = random.integer(0, 99) < readPercent ? "read" : "write";
    const key = this.#keyOf(random.integer(0, keys - 1));
    // Written values are distinct in the whole run, which makes histories cheap to judge.
    const value = operation === "write" ? `${this.#session}-${seq}` : null;
    const id = observer.invoke(
      operation === "write" ? { name: operation, key, value: { value } } : { name: operation, key },
    );
    this.#operation = {
      id,
      seq,
      operation,
      key,
      value,
      deadlineMs: now + operationTimeoutMs,
      mayHaveHappened: false,
      attempt: 0,
      refusers: [],
    };
    // Clients of the leader stay with the last one they found.
    if (this.#config.target !== "leader") this.#target = nodeFor(this.#config, random);
    this.#try();
  }

  /** The same text for each use of a key: maps of stores and rules then need not hash it again. */
  #keyOf(number: number): string {
    return (this.#keys[number] ??= `k${number}`);
  }

  #try(): void {
    const current = this.#operation;
    if (current === undefined) return;
    const left = current.deadlineMs - this.#now();
    if (left <= 0) {
      this.#end(current.mayHaveHappened ? "info" : "fail", null);
      return;
    }
    const id = ++this.#attempts;
    current.attempt = id;
    const { seq, operation, key, value } = current;
    const { attemptTimeoutMs = DEFAULTS.attemptTimeoutMs } = this.#config;
    this.#attemptEnd.arm(left < attemptTimeoutMs ? left : attemptTimeoutMs);
    this.#env.transport.send(this.#target, {
      type: "kv.request",
      id,
      client: this.#session,
      seq,
      operation,
      key,
      value,
    });
  }

  #receive(from: NodeId, message: Message): void {
    const current = this.#operation;
    if (message.type !== "kv.reply" || current === undefined) return;
    const reply = checkedReply(from, message);
    if (reply.outcome === "ok") {
      // An answer to any attempt of this operation answers it; one to an earlier operation does not.
      if (reply.id <= this.#attemptsBefore) return;
      this.#end("ok", current.operation === "read" ? (reply.value ?? null) : null);
      return;
    }
    if (reply.id !== current.attempt) return;
    this.#attemptEnd.cancel();
    if (reply.outcome === "info" && current.operation === "write") current.mayHaveHappened = true;
    // A store that knows no leader may say so with null.
    const leader = (reply.leader as string | null | undefined) ?? "";
    const { refusers } = current;
    refusers.push(from);
    this.#redirect(from, leader);
    const isNamed = leader !== "" && leader !== from;
    if (isNamed && !refusers.includes(this.#target)) {
      this.#retry.arm(0);
      return;
    }
    current.refusers = [];
    this.#retry.arm(RETRY_MS);
  }

  #onTimeout(): void {
    const current = this.#operation;
    if (current === undefined) return;
    if (current.operation === "write") current.mayHaveHappened = true;
    this.#redirect(this.#target, "");
    this.#try();
  }

  /** Where to go next: to the leader that was named, else to the next node in order. A client of one node stays with it. */
  #redirect(from: NodeId, leader: string): void {
    const { target, nodes } = this.#config;
    if (target !== "any" && target !== "leader") return;
    if (leader !== "" && leader !== from) this.#target = leader;
    else this.#target = nodes[(nodes.indexOf(this.#target) + 1) % nodes.length] as NodeId;
  }

  #end(outcome: Outcome, value: Plain): void {
    const current = this.#operation as Operation;
    this.#operation = undefined;
    this.#attemptsBefore = this.#attempts;
    this.#attemptEnd.cancel();
    this.#retry.cancel();
    this.#env.observer.complete(current.id, outcome, value);
    const now = this.#now();
    this.#nextAtMs += this.#config.intervalMs;
    // An operation that took longer than the interval does not lead to a burst afterwards.
    if (this.#nextAtMs < now) this.#nextAtMs = now;
    this.#next.arm(this.#nextAtMs - now);
  }

  #now(): number {
    return this.#env.clock.monotonic();
  }
}

type CheckedReply = Pick<KvReply, "id" | "outcome"> & Partial<KvReply>;

/**
 * The answer of any program, with the fields that the client depends on.
 *
 * @throws {FaultlineError} `KV_REPLY` when one of them is missing or wrong: a client that guessed would record a wrong history.
 */
function checkedReply(from: NodeId, message: Message): CheckedReply {
  const { id, outcome } = message;
  const isRight = typeof id === "number" && (outcome === "ok" || outcome === "fail" || outcome === "info");
  if (isRight) return message as unknown as CheckedReply;
  const expected = 'the "id" of the request and an "outcome" of "ok", "fail" or "info"';
  throw new FaultlineError(
    "KV_REPLY",
    `Invalid kv.reply from ${from}: ${JSON.stringify(message)}; expected ${expected}.`,
    {
      node: from,
    },
  );
}
