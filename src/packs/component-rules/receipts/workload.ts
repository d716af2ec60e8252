import { z } from "zod";
import type { NodeEnv, NodeId, Program, RunningProgram } from "../../../ports/node.ts";
import type { Timer } from "../../../ports/timers.ts";
import type { Message } from "../../../ports/transport.ts";
import type { PosCreated, PosSynced } from "../../../programs/pos-adapter/protocol.ts";
import { findUntilMs, nodeFor, type ClientConfig, type Workload } from "../../../lab/pack/workload.ts";

const moments = z.array(z.int().min(0), { error: "a list of times, such as [5s, 10s]" });

const receiptsConfig = z.strictObject({
  receipts: z
    .int()
    .min(0)
    .optional()
    .describe("Total number of receipts created at the workload's rate. Default unlimited, or none with createAt."),
  createAtMs: moments.optional().describe("Times at which each client creates an additional receipt."),
  syncAtMs: moments.optional().describe("Times at which each client requests a manual sync."),
});

/** Settings of a client of tills. Times are integer ms. */
export type ReceiptsClientConfig = ClientConfig & z.infer<typeof receiptsConfig>;

/** A question that is not answered is asked again after this, and after twice as long each time, under its number. */
const RESEND_MS = 200;
const RESEND_MS_MAX = 2_000;
/** A receipt that is neither stored nor refused after this ends as unknown. */
const GIVE_UP_MS = 30_000;

/** Questions of one life. */
const QUESTIONS_MAX = 1_000_000_000;

/**
 * A cashier: creates receipts one after the other, and requests manual syncs. Operations: `create` (key = the
 * receipt's name, value of `ok` = its stamp) and `sync` (value of `ok` = `{ result, synced }`).
 *
 * A refused receipt is requested again under its name, so it is stored at most once.
 */
export const receiptsClient: Program<ReceiptsClientConfig> = {
  name: "receipts-client",
  ambient: "refuse",
  start(env: NodeEnv, config: ReceiptsClientConfig): RunningProgram {
    new ReceiptsClient(env, config).start();
    return {};
  },
};

export const receipts: Workload = {
  name: "receipts",
  live: true,
  serves: "pos-adapter",
  config: receiptsConfig,
  countRoundSteps: () => 1,
  program: receiptsClient,
};

/** One question, asked until it is answered or given up. */
interface Question {
  readonly operation: number;
  readonly to: NodeId;
  readonly message: Message;
  readonly giveUpAtMs: number;
  readonly timer: Timer;
  /** True if the last request was answered. */
  isAnswered: boolean;
  /** True if a request had no answer, or the answer "unknown"; it may have taken effect. */
  isUnknown: boolean;
}

class ReceiptsClient {
  readonly #env: NodeEnv;
  readonly #config: ReceiptsClientConfig;
  readonly #questions = new Map<number, Question>();
  /** Receipts yet to be made at the workload's rate. */
  #atRate: number;
  /** A client that starts again makes new receipts, and takes no answer to its former self. */
  readonly #session: string;
  #asked: number;
  #made = 0;

  constructor(env: NodeEnv, config: ReceiptsClientConfig) {
    this.#env = env;
    this.#config = config;
    this.#session = env.incarnation === 1 ? env.id : `${env.id}#${env.incarnation}`;
    this.#asked = (env.incarnation - 1) * QUESTIONS_MAX;
    const { client, clients, receipts = config.createAtMs === undefined ? Infinity : 0 } = config;
    // Receipts that do not divide evenly are the first clients'.
    this.#atRate =
      receipts === Infinity ? Infinity : Math.floor(receipts / clients) + (client < receipts % clients ? 1 : 0);
  }

  start(): void {
    const { transport, timers } = this.#env;
    const { fromMs, intervalMs, client, clients, createAtMs = [], syncAtMs = [] } = this.#config;
    transport.subscribe((_, message) => this.#receive(message));
    const next = timers.create("next receipt", () => {
      if (this.#env.clock.monotonic() >= findUntilMs(this.#config) || this.#atRate-- <= 0) return;
      next.arm(intervalMs);
      this.#create();
    });
    // Clients of one workload are spread over the interval, so that their receipts interleave.
    if (this.#atRate > 0) next.arm(fromMs + Math.floor((client * intervalMs) / clients));
    for (const atMs of createAtMs) timers.create("receipt", () => this.#create()).arm(atMs);
    for (const atMs of syncAtMs) timers.create("manual sync", () => this.#sync()).arm(atMs);
  }

  #create(): void {
    const name = `${this.#session}:${++this.#made}`;
    const operation = this.#env.observer.invoke({ name: "create", key: name });
    const payload = `receipt ${name}`;
    this.#ask(nodeFor(this.#config, this.#env.random), operation, { type: "pos.create", receipt: name, payload });
  }

  #sync(): void {
    const to = nodeFor(this.#config, this.#env.random);
    this.#ask(to, this.#env.observer.invoke({ name: "sync", key: to }), { type: "pos.sync" });
  }

  #ask(to: NodeId, operation: number, body: Message): void {
    const { timers, clock, transport } = this.#env;
    const id = ++this.#asked;
    const message: Message = { ...body, id };
    let pauseMs = RESEND_MS;
    const timer = timers.create("ask again", () => {
      if (clock.monotonic() >= question.giveUpAtMs) {
        this.#end(id, question.isUnknown || !question.isAnswered ? "info" : "fail", null);
        return;
      }
      if (!question.isAnswered) question.isUnknown = true;
      question.isAnswered = false;
      pauseMs = Math.min(2 * pauseMs, RESEND_MS_MAX);
      timer.arm(pauseMs);
      transport.send(to, message);
    });
    const giveUpAtMs = clock.monotonic() + GIVE_UP_MS;
    const question: Question = { operation, to, message, giveUpAtMs, timer, isAnswered: false, isUnknown: false };
    this.#questions.set(id, question);
    timer.arm(pauseMs);
    transport.send(to, message);
  }

  #receive(message: Message): void {
    if (message.type === "pos.created") {
      const { id, outcome, receiptHlc } = message as PosCreated;
      const question = this.#questions.get(id);
      if (question === undefined) return;
      if (outcome === "ok") {
        this.#end(id, "ok", receiptHlc);
        return;
      }
      // Asked again after a while, since the till may be full or its buffer away for now.
      question.isAnswered = true;
      if (outcome === "info") question.isUnknown = true;
    } else if (message.type === "pos.synced") {
      const { id, result, synced } = message as PosSynced;
      this.#end(id, "ok", { result, synced });
    }
  }

  #end(id: number, outcome: "ok" | "fail" | "info", value: string | null | { result: string; synced: number }): void {
    const question = this.#questions.get(id);
    if (question === undefined) return;
    this.#questions.delete(id);
    question.timer.cancel();
    this.#env.observer.complete(question.operation, outcome, value);
  }
}
