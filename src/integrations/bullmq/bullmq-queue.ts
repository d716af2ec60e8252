import type { Queue, QueueEvents } from "bullmq";
import type { Redis } from "ioredis";
import type { BatchResult } from "../../search/sweep/statistics.ts";
import { connectionOf, type FleetPackages, openClient, type RedisAddress, within } from "./connect.ts";
import type { BatchJob } from "./sweep-order.ts";
import type { QueueEvent, BatchOutcome, BatchQueue, BatchState } from "./batch-queue.ts";

/** Where every unit of every sweep stands: keys of Redis begin with `faultline:units:`. */
export const QUEUE_NAME = "units";
export const KEY_PREFIX = "faultline";
/** Limit on the queue's event stream, which holds a second copy of each outcome. */
const EVENTS_MAX = 200;
/** Lifetime of stored outcomes for a resumed sweep, s. */
const KEPT_S = 7 * 24 * 3_600;
/** Time limit for closing the connection, in case Redis is away, ms. */
const LEAVE_MS = 2_000;
/** Times a unit is tried that ends with an error; a worker that vanishes is no error of its unit. */
const ATTEMPTS = 2;

/** Rejection of a unit, stored as the progress of its job. */
export interface Refusal {
  readonly worker: string;
  readonly refused: string;
}

const STATES: Readonly<Record<string, BatchState>> = {
  waiting: "waiting",
  delayed: "waiting",
  prioritized: "waiting",
  active: "active",
  completed: "done",
  failed: "failed",
};

/** {@link BatchQueue} on BullMQ: a unit is a job, and its outcome what the job returned. */
export class BullmqQueue implements BatchQueue {
  readonly #queue: Queue<BatchJob, BatchResult>;
  readonly #events: QueueEvents;
  readonly #client: Redis;
  readonly #life = new AbortController();
  readonly #listeners: ((event: QueueEvent) => void)[] = [];

  constructor(address: RedisAddress, packages: FleetPackages) {
    const { bullmq } = packages;
    this.#client = openClient(address, packages, this.#life.signal, (event) => {
      this.#report(event);
    });
    this.#queue = new bullmq.Queue(QUEUE_NAME, {
      connection: this.#client,
      prefix: KEY_PREFIX,
      streams: { events: { maxLen: EVENTS_MAX } },
      defaultJobOptions: {
        attempts: ATTEMPTS,
        removeOnComplete: { age: KEPT_S },
        removeOnFail: { age: KEPT_S },
      },
    });
    // Reading events blocks a connection, so it has one of its own.
    this.#events = new bullmq.QueueEvents(QUEUE_NAME, {
      connection: connectionOf(address, this.#life.signal),
      prefix: KEY_PREFIX,
    });
    this.#events.on("active", ({ jobId }) => this.#report({ type: "taken", id: jobId }));
    this.#events.on("completed", ({ jobId }) => this.#report({ type: "ended", id: jobId }));
    this.#events.on("failed", ({ jobId }) => this.#report({ type: "ended", id: jobId }));
    this.#events.on("progress", ({ jobId, data }) => {
      const { worker, refused } = data as Partial<Refusal>;
      if (worker !== undefined && refused !== undefined)
        this.#report({ type: "refused", id: jobId, worker, reason: refused });
    });
    // Connections report their own errors, and a command's error goes to its caller.
    this.#queue.on("error", () => undefined);
    this.#events.on("error", () => undefined);
  }

  /** Resolves when the subscription is active. Earlier events are not delivered. */
  async ready(): Promise<void> {
    await Promise.all([this.#queue.waitUntilReady(), this.#events.waitUntilReady()]);
  }

  async add(id: string, job: BatchJob): Promise<void> {
    await this.#queue.add("unit", job, { jobId: id });
  }

  async stateOf(id: string): Promise<BatchState> {
    return STATES[await this.#queue.getJobState(id)] ?? "absent";
  }

  async outcomeOf(id: string): Promise<BatchOutcome | undefined> {
    const job = await this.#queue.getJob(id);
    if (job?.finishedOn === undefined) return undefined;
    // The types say that there is always a reason.
    const failure = job.failedReason as string | null | undefined;
    return typeof failure === "string" ? { failure } : { part: job.returnvalue };
  }

  async remove(id: string): Promise<void> {
    await this.#queue.remove(id);
  }

  async abandon(sweep: string): Promise<void> {
    const ids = await this.#queue.getRanges(["waiting", "delayed", "completed", "failed"], 0, -1);
    for (const id of ids) if (id.startsWith(`${sweep}-`)) await this.remove(id);
  }

  listen(listener: (event: QueueEvent) => void): void {
    this.#listeners.push(listener);
  }

  async close(): Promise<void> {
    this.#listeners.length = 0;
    this.#life.abort();
    // Redis may be away.
    await within(LEAVE_MS, Promise.allSettled([this.#events.close(), this.#queue.close()]));
    this.#client.disconnect();
  }

  #report(event: QueueEvent): void {
    for (const listener of this.#listeners) listener(event);
  }
}
